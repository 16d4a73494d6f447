// What a Raft server allows in each state, as the table in docs/protocols/raft.md says: every cell is tried.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { raft } from '../node/protocols/raft.ts';
import { runScenario } from './scenario.ts';

type Message = { readonly [field: string]: unknown };
const from = (sender: string, message: Message) => `message ${sender}->n1 ${JSON.stringify(message)}`;
const append = (term: number, entries: readonly Message[] = [], sender = 'n2') =>
  from(sender, {
    type: 'appendEntries',
    term,
    prevLogIndex: entries.length === 0 ? 1 : 0,
    prevLogTerm: entries.length === 0 ? 1 : 0,
    entries,
    leaderCommit: 1,
  });
const following = (configuration?: Message) => [
  'start n1',
  append(1, [{ term: 1, command: null, ...(configuration === undefined ? {} : { configuration }) }]),
];
const campaigning = [
  ...following(),
  'timer n1 election',
  from('n2', { type: 'preVoteReply', term: 2, voteGranted: true }),
];

/** How n1 comes there, of n1, n2 and n3, and its term then. n2 leads the first term. */
const STATES: { readonly [state: string]: { readonly term: number; readonly way: readonly string[] } } = {
  follower: { term: 1, way: following() },
  candidate: { term: 2, way: campaigning },
  leader: {
    term: 2,
    way: [
      ...campaigning,
      from('n2', { type: 'requestVoteReply', term: 2, voteGranted: true }),
      ...['n2', 'n3'].map((id) => from(id, { type: 'appendEntriesReply', term: 2, success: true, matchIndex: 2 })),
    ],
  },
  recovering: { term: 1, way: ['start n1', 'wipe n1', ...following()] },
  learner: { term: 1, way: following({ members: ['n2', 'n3'], learners: ['n1'] }) },
  removed: { term: 1, way: following({ members: ['n2', 'n3'] }) },
};

const vote = (type: string, term: number, sender: string, lastLogIndex: number) =>
  from(sender, { type, term, lastLogIndex, lastLogTerm: lastLogIndex === 0 ? 0 : term - 1 });

/** By the first cell of a row. term: that of n1. */
const ASKED: { readonly [row: string]: (term: number) => string } = {
  'a command': () => 'command n1 c1:1',
  'a change of members': () => 'reconfigure n1 lab1:1 +n4',
  'to hand leadership over': () => 'transfer n1 n3',
  '`preVote`': (term) => vote('preVote', term + 1, 'n3', 9),
  '`requestVote` of a later term': (term) => vote('requestVote', term + 1, 'n3', 9),
  '… by a server whose log is behind': (term) => vote('requestVote', term + 1, 'n3', 0),
  '… by a server that is no member': (term) => vote('requestVote', term + 1, 'n4', 9),
  '`appendEntries` of its term': (term) => append(term),
  '… of a later term': (term) => append(term + 1, [], 'n3'),
  '… of an earlier term': (term) => append(term - 1, [], 'n3'),
  '`confirmLeader`': (term) => from('n2', { type: 'confirmLeader', term, round: 1 }),
  '`readIndex`': (term) => from('n3', { type: 'readIndex', term, read: 1 }),
  '`timeoutNow` by its leader': (term) => from('n2', { type: 'timeoutNow', term, lastLogIndex: 1 }),
  '… by another server': (term) => from('n3', { type: 'timeoutNow', term, lastLogIndex: 1 }),
};

/** The first that fits the outcome. A node keeps a command that is rejected without a leader until it knows one. */
const REACTIONS: readonly (readonly [word: string, sign: RegExp])[] = [
  ['passes it on', /rejects .*, leader n2/],
  ['keeps it', /rejects .*: not-leader/],
  ['does it', /persists {term=\d+ command=|sends n4: appendEntries|sends n3: timeoutNow/],
  ['votes', /voteGranted=true/],
  ['refuses', /voteGranted=false|success=false/],
  ['accepts', /success=true/],
  ['answers', /sends .*: confirmLeader/],
  ['campaigns', /sends .*: requestVote /],
  ['ignores', /^$/],
];

function reaction(state: string, asked: string): string {
  const { term, way } = STATES[state] ?? { term: 0, way: [] };
  const probe = ASKED[asked]?.(term) ?? '';
  const told = runScenario(raft, ['cluster nodes=3 joining=1', ...way, probe].join('\n\n'))
    .trimEnd()
    .split('----\n');
  const effects = (told.at(-1) ?? '').split('\n').slice(1).join('\n');
  return REACTIONS.find(([, sign]) => sign.test(effects))?.[0] ?? effects;
}

const page = readFileSync(join(import.meta.dirname, '../docs/protocols/raft.md'), 'utf8');
const section = page.slice(page.indexOf('## What a server allows'));
const [head = [], , ...rows] = section
  .slice(section.indexOf('|'), section.indexOf('\n\n', section.indexOf('|')))
  .split('\n')
  .map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );

describe('the table of what a server allows', () => {
  test('has every state and everything that can be asked', () => {
    expect(head.slice(1)).toEqual(Object.keys(STATES));
    expect(rows.map(([asked]) => asked)).toEqual(Object.keys(ASKED));
  });

  test.each(rows.map(([asked = '', ...cells]) => ({ asked, cells })))('$asked', ({ asked, cells }) => {
    expect(head.slice(1).map((state) => `${state}: ${reaction(state, asked)}`)).toEqual(
      cells.map((cell, index) => `${head[index + 1]}: ${cell}`),
    );
  });
});
