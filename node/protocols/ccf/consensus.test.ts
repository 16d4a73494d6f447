// What a backup keeps of its ledger when the primary goes silent or changes, and how batches grow.

import { expect, test } from 'vitest';
import { Batches } from './batches.ts';
import { Consensus } from './consensus.ts';
import type { ConsensusMessage, Entry } from './messages.ts';

const SIGNATURE = { node: 'n1', key: '', root: '', signature: '' };
const TIMEOUT_MS = 1_000;

/** A backup of three nodes with five entries of view 2 from n1, of which the third is a signature. */
function backup({ mostSent = Infinity, leaderStickiness = true } = {}) {
  const sent: ConsensusMessage[] = [];
  let nowMs = 0;
  const consensus = new Consensus(
    {
      self: 'n2',
      now: () => nowMs,
      random: () => 0,
      send: (_to, message) => sent.push(message),
      roomTo: () => (sent.length < mostSent ? Infinity : 0),
      bytesOf: () => 100,
      verifies: () => true,
      committed: () => undefined,
      rolledBack: () => undefined,
    },
    {
      messageTimeoutMs: 100,
      electionTimeoutMs: TIMEOUT_MS,
      preVote: true,
      checkQuorum: true,
      mostBytes: 10_000,
      firstBatch: 10,
      leaderStickiness,
    },
  );
  consensus.configure(0, ['n1', 'n2', 'n3']);
  consensus.startTicking();
  const append = (prevIndex: number, entries: readonly Entry[]) =>
    consensus.receive(
      'n1',
      {
        type: 'appendEntries',
        term: 2,
        prevIndex,
        prevTerm: prevIndex === 0 ? 0 : 2,
        index: prevIndex + entries.length,
        termOfIndex: 2,
        leaderCommit: 0,
      },
      entries,
    );
  const entry: Entry = { term: 2, command: null };
  append(0, [entry, entry, { ...entry, signature: SIGNATURE }, entry, entry]);
  const wait = (ms: number) => {
    nowMs += ms;
    consensus.tick();
  };
  return { consensus, sent, append, entry, wait };
}

test('a backup that asks whether it may campaign keeps what it told the primary to have', () => {
  const { consensus, sent, append, entry, wait } = backup();
  wait(TIMEOUT_MS);
  expect(consensus.role).toBe('PreVoteCandidate');
  append(5, [entry]);
  expect(consensus.role).toBe('Follower');
  expect(sent.at(-1)).toEqual({ type: 'appendEntriesResponse', term: 2, index: 6, success: true });
});

test('a backup refuses a pre-vote while it knows a primary, unless leaderStickiness is off', () => {
  const grants = (leaderStickiness: boolean, silentMs: number) => {
    const { consensus, sent, wait } = backup({ leaderStickiness });
    wait(silentMs);
    consensus.receive('n3', { type: 'requestPreVote', term: 2, lastCommittable: 3, termOfLastCommittable: 2 });
    return sent.at(-1);
  };
  expect([grants(true, 0), grants(true, TIMEOUT_MS), grants(false, 0)]).toMatchObject(
    [false, true, true].map((voteGranted) => ({ type: 'requestPreVoteResponse', voteGranted })),
  );
});

test('who hears of a new view drops what is not signed', () => {
  const { consensus } = backup();
  consensus.receive('n3', { type: 'requestVote', term: 3, lastCommittable: 0, termOfLastCommittable: 0 });
  expect(consensus.ledger.lastIndex).toBe(3);
});

test('one who is far behind gets no more messages than the host has room for', () => {
  const { consensus, sent, append, entry } = backup({ mostSent: 2 });
  append(
    5,
    Array.from({ length: 50 }, () => entry),
  );
  sent.length = 0;
  consensus.sendFrom('n3', 1);
  expect(sent).toMatchObject([{ index: 20 }, { index: 40 }]);
});

test('a batch is full at 20,000 bytes, and the next ones hold as many entries as fit on average', () => {
  const batches = new Batches(10);
  const full = Array.from({ length: 200 }, () => batches.add(100));
  expect(full.indexOf(true)).toBe(199);
  for (let times = 0; times < 1_000; times++) batches.update();
  // 200 entries of 100 bytes, and the average is rounded down.
  expect(batches.most).toBeGreaterThanOrEqual(199);
  expect(batches.most).toBeLessThanOrEqual(200);
});
