// Tests of limits in the parts of both variants of YASP: messages, channels, pages, restarts and log
// lines.

import { expect, test } from 'vitest';
import type { Command, Env, Json } from '../../contract.ts';
import { pageOf } from '../../kit/pages.ts';
import { Channel } from './literal/channel.ts';
import { ConsensusHandler as LiteralConsensus } from './literal/consensus-handler.ts';
import { messageFrom as literalFrom } from './literal/messages.ts';
import { DEFAULTS } from './options.ts';
import { ConsensusHandler } from './safe/consensus-handler.ts';
import { fits, messageFrom } from './safe/messages.ts';
import type { Entry, Message, Value } from './safe/messages.ts';

const members = ['n1', 'n2', 'n3'];
const command = (number: number): Command => ({ id: `c${number}:1`, op: { type: 'put', key: 'k', value: 'v' } });
const valueAt = (slot: number): Value => ({ slot, epoch: 0, command: command(slot) });

function environment(dataSize: number | null = null, maxMessageBytes = 10_000_000) {
  const seen = {
    persisted: [] as Entry[],
    committed: [] as number[],
    traced: [] as string[],
    compacted: [] as Entry[][],
  };
  const env = {
    self: 'n1',
    members,
    maxMessageBytes,
    options: { ...DEFAULTS, dataSize, interval: 10 },
    place: () => undefined,
    persist: (...entries: Entry[]) => seen.persisted.push(...entries),
    commit: (_: Command | null, { slot }: { slot: number }) => {
      seen.committed.push(slot);
    },
    trace: (name: string) => seen.traced.push(name),
    snapshot: () => ({ state: [...seen.committed], at: { epoch: 0, slot: seen.committed.at(-1) ?? 0 } }),
    restore: (state: readonly number[]) => seen.committed.splice(0, Infinity, ...state),
    compact: (entries: Entry[]) => seen.compacted.push(entries),
  } as unknown as Env<Message, Entry, typeof DEFAULTS>;
  return { env, ...seen };
}

function consensus(dataSize: number | null = null, maxMessageBytes = 10_000_000) {
  const { env, ...seen } = environment(dataSize, maxMessageBytes);
  return { subject: new ConsensusHandler(env), ...seen };
}

const LONGEST = Array.from({ length: 65_536 }, () => 1);

test('the largest allowed values are accepted, and nothing beyond', () => {
  const taken = (json: Json, from = 'n1') => messageFrom(from, json, members) !== null;
  const ack = (slots: readonly Json[], round = 0): Json => ({ type: 'ack', round, slots });
  expect(
    [ack(LONGEST), ack([...LONGEST, 1]), ack([1], 2 ** 50 - 1), ack([1], 2 ** 50), ack([0])].map((json) => taken(json)),
  ).toEqual([true, false, true, false, false]);
  const proposing = (value: Json): Json => ({ type: 'propose', round: 0, committed: 0, values: [value] });
  expect(
    [valueAt(1), null, { ...valueAt(1), slot: 0 }, { ...valueAt(1), epoch: -1 }, { ...valueAt(1), command: 7 }].map(
      (value) => taken(proposing(value as Json)),
    ),
  ).toEqual([true, false, false, false, false]);
  expect([taken(ack([1]), 'n9'), taken(null), taken(7)]).toEqual([false, false, false]);
});

test('the literal variant limits rounds and lists too, and a part must exist', () => {
  const taken = (json: Json, from = 'n1') => literalFrom(from, json, members) !== null;
  const gather = (part: number, parts: number, history: readonly Json[]): Json => ({
    type: 'gather',
    round: 0,
    seq: 0,
    part,
    parts,
    history,
  });
  const instance = { slot: 0, command: command(1) };
  expect(
    [
      gather(0, 1, [instance]),
      gather(1, 1, [instance]),
      gather(0, 1, [null]),
      gather(
        0,
        1,
        LONGEST.map(() => instance),
      ),
      gather(0, 1, [instance, ...LONGEST.map(() => instance)]),
    ].map((json) => taken(json)),
  ).toEqual([true, false, false, true, false]);
  expect([2 ** 30 - 1, 2 ** 30].map((round) => taken({ type: 'read', round, seq: 0, part: 0 }))).toEqual([true, false]);
  expect([taken({ type: 'decide', round: 0, seq: 0 }, 'n9'), taken(null), taken(7)]).toEqual([false, false, false]);
});

test('a message may be filled to the last byte, and always holds one item', () => {
  const bytes = JSON.stringify(command(1)).length;
  expect([bytes + 512, bytes + 511].map((most) => fits(command(1), most))).toEqual([true, false]);
  const items = [command(1), command(2)];
  expect([2 * (bytes + 1) + 512, 2 * (bytes + 1) + 511, 0].map((most) => pageOf(items, most).length)).toEqual([
    2, 1, 1,
  ]);
});

test('a restarted node commits what its records say, and no further acceptance', () => {
  const accepted = consensus();
  accepted.subject.restore([1, 2].map((slot) => ({ type: 'accept', round: 3, committed: 0, values: [valueAt(slot)] })));
  expect([accepted.committed, accepted.subject.promised]).toEqual([[], 3]);
  const fetched = consensus();
  fetched.subject.restore([{ type: 'learned', round: 2, committed: 0, values: [valueAt(1), valueAt(2)] }]);
  expect(fetched.committed).toEqual([1, 2]);
  const learned = consensus();
  learned.subject.restore([
    { type: 'learned', round: 2, committed: 0, values: [valueAt(1), valueAt(2)] },
    { type: 'accept', round: 3, committed: 2, values: [valueAt(3)] },
    { type: 'accept', round: 3, committed: 3, values: [valueAt(4)] },
  ]);
  expect([learned.committed, learned.subject.heard]).toEqual([[1, 2, 3], 2]);
});

test('proposals too far ahead are dropped, and committed slots only acknowledged', () => {
  const { subject, persisted } = consensus();
  expect(subject.accept(0, [valueAt(65_536), valueAt(65_537)])).toEqual([65_536]);
  const other = consensus();
  other.subject.accept(0, [valueAt(1)]);
  other.subject.commit(0, 1);
  expect(other.subject.accept(4, [valueAt(1)])).toEqual([1]);
  expect(other.persisted.map(({ type }) => type)).toEqual(['accept', 'promise']);
  expect(persisted).toHaveLength(1);
});

test('fetched values are learned from the next slot on, and others are not written', () => {
  const { subject, committed, persisted } = consensus();
  const fetched = (...slots: readonly number[]) =>
    subject.learn({ type: 'fetched', round: 1, committed: 9, values: slots.map(valueAt) });
  expect([fetched(), fetched(1, 2, 4), fetched(2)]).toEqual([false, true, false]);
  expect([committed, persisted.length]).toEqual([[1, 2], 1]);
});

test('fetched values that overtook others wait for them', () => {
  const { subject, committed } = consensus();
  for (const slot of [3, 2, 3, 5]) subject.learn({ type: 'fetched', round: 1, committed: 99, values: [valueAt(slot)] });
  expect(committed).toEqual([]);
  subject.learn({ type: 'fetched', round: 1, committed: 99, values: [valueAt(1)] });
  expect([committed, [...subject.early.keys()]]).toEqual([[1, 2, 3], [5]]);
});

test('what was accepted behind a gap commits once the gap is filled, as far as its own round was announced', () => {
  const { subject, committed } = consensus();
  subject.accept(0, [valueAt(2), valueAt(4)]);
  subject.commit(0, 2);
  subject.accept(1, [valueAt(3)]);
  subject.commit(1, 4);
  subject.learn({ type: 'fetched', round: 1, committed: 4, values: [valueAt(1)] });
  expect([committed, subject.isDecided(4)]).toEqual([[1, 2, 3], false]);
});

test('a gather has at most 1,024 values and names the next page, and a history is divided into messages', () => {
  const gathered = (count: number) => {
    const { subject } = consensus();
    subject.accept(
      0,
      Array.from({ length: count }, (_, index) => valueAt(index + 1)),
    );
    const { values, next } = subject.gather(1, 1);
    subject.commit(0, count);
    return [values.length, next];
  };
  expect([gathered(1024), gathered(1025)]).toEqual([
    [1024, null],
    [1024, 1025],
  ]);
  const { subject } = consensus(null, 1_000);
  subject.accept(
    0,
    Array.from({ length: 50 }, (_, index) => valueAt(index + 1)),
  );
  subject.commit(0, 50);
  const history = subject.history(1, 8);
  expect([history.length > 1, history.flat().map(({ slot }) => slot), subject.history(51, 8)]).toEqual([
    true,
    [1, 2, 3, 4, 5, 6, 7, 8],
    [],
  ]);
});

test('a compaction forgets the values of the one before it, and not those that an offered state needs', () => {
  const { subject, compacted } = consensus();
  const known = () => [...subject.accepted.keys()];
  const commit = (slot: number) => {
    subject.accept(0, [valueAt(slot)]);
    subject.commit(0, slot);
  };
  for (const slot of [1, 2]) commit(slot);
  subject.shorten(Infinity);
  expect([known(), subject.forgottenTo]).toEqual([[1, 2], 0]);
  for (const slot of [3, 4]) commit(slot);
  subject.shorten(1);
  expect([known(), subject.forgottenTo]).toEqual([[2, 3, 4], 1]);
  subject.shorten(Infinity);
  expect(known()).toEqual([2, 3, 4]);
  commit(5);
  subject.shorten(Infinity);
  expect([known(), subject.index.has('c4:1'), subject.index.has('c5:1')]).toEqual([[5], false, true]);
  expect(compacted.at(-1)).toEqual([
    { type: 'state', at: { epoch: 0, slot: 5 }, state: [1, 2, 3, 4, 5], round: 0, returns: [] },
    { type: 'promise', round: 0 },
  ]);
});

test('a state brings the round and the lost disks that its sender knew of', () => {
  const { subject } = consensus();
  subject.accept(0, [valueAt(1), valueAt(10)]);
  subject.install({ at: { epoch: 3, slot: 9 }, state: [9], round: 7, returns: [4] });
  expect([subject.committed, subject.round, [...subject.returns], [...subject.accepted.keys()]]).toEqual([
    9,
    7,
    [4],
    [10],
  ]);
  subject.commit(0, 10);
  subject.shorten(Infinity);
  expect([subject.forgottenTo, subject.checkpointAt]).toEqual([9, 10]);
});

test('the log has lines for data that leaders make, and none for commands of clients', () => {
  const lines = (dataSize: number | null) => {
    const { subject, traced } = consensus(dataSize);
    subject.accept(0, [valueAt(1)]);
    subject.commit(0, 1);
    subject.learn({ type: 'fetched', round: 1, committed: 2, values: [valueAt(2)] });
    const { env, traced: literally } = environment(dataSize);
    const literal = new LiteralConsensus(env);
    literal.propose(1, command(1));
    literal.commit(1);
    return [traced, literally];
  };
  expect([lines(8), lines(null)]).toEqual([
    [
      ['generate', 'commit', 'generate', 'commit'],
      ['generate', 'commit'],
    ],
    [[], []],
  ]);
});

test('the literal variant commits only what was proposed, and divides its history into messages', () => {
  const { env, committed } = environment(null, 512 + 2 * (JSON.stringify({ slot: 1, command: command(1) }).length + 1));
  const subject = new LiteralConsensus(env);
  subject.commit(4);
  expect(committed).toEqual([]);
  const history = [1, 2, 3, 4, 5].map((slot) => ({ slot, command: command(slot) }));
  expect(subject.parts(history).map((part) => part.length)).toEqual([2, 2, 1]);
  expect(
    subject
      .parts([{ slot: 1, command: { ...command(1), op: { type: 'put', key: 'k', value: 'v'.repeat(600) } } }])
      .map((part) => part.length),
  ).toEqual([1]);
  expect(subject.parts([])).toEqual([[]]);
});

test('a channel holds 64 messages, skips older rounds, and keeps a newer one for later', () => {
  const channel = new Channel();
  const envelope = (round: number, seq: number) => ({ from: 'n2', message: { type: 'commit', round, seq } as const });
  for (let count = 0; count < 65; count++) channel.write(envelope(1, 0));
  expect(channel.envelopes).toHaveLength(64);
  channel.envelopes = [envelope(1, 0), envelope(2, 3), envelope(3, 0)];
  expect(channel.read(2, 3)).toEqual(envelope(2, 3));
  expect([channel.read(2, 3), [...channel.envelopes], channel.read(3, 1), channel.read(3, 0)]).toEqual([
    'mismatch',
    [envelope(3, 0)],
    'mismatch',
    null,
  ]);
});
