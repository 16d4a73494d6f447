// Tests of how messages are checked, of ballots, and of how values are divided into messages.

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Json } from '../../contract.ts';
import { pageOf } from '../../kit/pages.ts';
import { ballotAbove, messageFrom, rangesOf } from './messages.ts';
import type { Message } from './messages.ts';
import type { Proposal } from './values.ts';

const value: Proposal = { slot: 1, epoch: 1024, command: { id: 'c1:1', op: { type: 'put', key: 'k', value: 'v' } } };
/** One message of each type, as n2 sends it. */
const MESSAGES: readonly Message[] = [
  { type: 'prepare', ballot: 1025, from: 1 },
  {
    type: 'promise',
    ballot: 1024,
    from: 1,
    next: null,
    compactedTo: 0,
    votes: [
      { ...value, ballot: null },
      { ...value, slot: 2, command: null, ballot: 1026 },
    ],
  },
  { type: 'propose', ballot: 2049, decidedTo: 0, values: [value] },
  {
    type: 'accept',
    ballot: 1024,
    slots: [
      [1, 3],
      [7, 7],
    ],
  },
  { type: 'nack', ballot: 1024, promised: 2050 },
  { type: 'decided', ballot: 1025, decidedTo: 4 },
  { type: 'heartbeat', ballot: 1025, decidedTo: 4 },
  { type: 'heartbeatReply', ballot: 1024, decidedTo: 4 },
  { type: 'gossip', decidedTo: 0, asks: true },
  { type: 'learn', from: 1, bytes: 8192, askedMs: 0 },
  { type: 'learnReply', decidedTo: 1, askedMs: 0, part: 0, parts: 1, more: false, values: [value] },
  { type: 'state', decidedTo: 9, id: 'n1.9.1', slot: 9, part: 1, text: '{"at":' },
  { type: 'fetch', id: 'f00d', parts: [1, 2] },
];

describe('a message from the network', () => {
  test.each(MESSAGES)('$type is accepted unchanged', (message) => {
    expect(messageFrom('n2', message)).toBe(message);
  });

  test.each(MESSAGES)('$type is dropped when one of its fields is missing', (message) => {
    for (const name of Object.keys(message)) {
      const rest = Object.fromEntries(Object.entries(message).filter(([key]) => key !== name)) as Json;
      expect(messageFrom('n2', rest)).toBeNull();
    }
  });

  test.each(MESSAGES)('$type is dropped when its sender is no node', (message) => {
    for (const stranger of ['c1', 'n0', 'n1025', 'n2x', '']) expect(messageFrom(stranger, message)).toBeNull();
  });

  test.each([
    [{ base: 0, members: [], change: 1 }],
    [{ base: -1 }],
    [{ members: ['n1', 'n1'] }],
    [{ change: { id: 'lab1:1', op: { type: 'get', key: 'k' } } }],
    [null],
  ])('a configuration with %j is malformed', (wrong) => {
    const right = {
      base: 0,
      members: ['n1'],
      change: { id: 'lab1:1', op: { type: 'reconfigure', add: [], remove: ['n2'] } },
    };
    const proposing = (configuration: unknown) =>
      messageFrom('n2', {
        type: 'propose',
        ballot: 1025,
        decidedTo: 0,
        values: [{ slot: 1, epoch: 1025, command: null, configuration }],
      } as Json);
    expect(proposing(right)).not.toBeNull();
    expect(proposing(wrong === null ? null : { ...right, ...wrong })).toBeNull();
  });

  test.each(MESSAGES.filter(({ type }) => ['prepare', 'propose', 'decided', 'heartbeat'].includes(type)))(
    "$type is dropped when it uses another proposer's ballot",
    (message) => {
      expect(messageFrom('n1', message)).toBeNull();
      expect(messageFrom('n3', message)).toBeNull();
    },
  );

  test.each([
    [{ type: 'prepare', ballot: 1, from: 1 }],
    [{ type: 'prepare', ballot: 2 ** 52 + 1, from: 1 }],
    [{ type: 'learn', from: 0, bytes: 8192, askedMs: 0 }],
    [{ type: 'learn', from: 1, bytes: -1, askedMs: 0 }],
    [{ type: 'learn', from: 1, bytes: 8192, askedMs: 0, gaps: [[2, 1]] }],
    [{ type: 'accept', ballot: 1024, slots: [[3, 1]] }],
    [{ type: 'accept', ballot: 1024, slots: [[1, 1_000_000]] }],
    [{ type: 'accept', ballot: 1024, slots: [[1]] }],
    [{ type: 'accept', ballot: 1024, slots: [[1, 2, 3]] }],
    [{ type: 'accept', ballot: 1024, slots: [7] }],
    [{ type: 'accept', ballot: 1024, slots: [[1, 65_537]] }],
    [{ type: 'accept', ballot: 2 ** 50, slots: [[1, 1]] }],
    [{ type: 'prepare', ballot: 1025, from: 0 }],
    [{ type: 'propose', ballot: 1025, decidedTo: 0, values: [{ ...value, slot: 0 }] }],
    [{ type: 'propose', ballot: 1025, decidedTo: 0, values: [{ ...value, command: { id: 'c1' } }] }],
    [{ type: 'state', decidedTo: 0, id: 'f', slot: 9, part: 1e9, text: '' }],
    [{ type: 'fetch', id: 'f', parts: [-1] }],
    [{ type: 'constructor' }],
    [null],
    [7],
    ['prepare'],
    [[]],
  ])('%j is no message', (json) => {
    expect(messageFrom('n2', json as Json)).toBeNull();
  });

  test('the largest allowed values are accepted', () => {
    for (const message of [
      { type: 'accept', ballot: 1024, slots: [[1, 65_536]] },
      { type: 'accept', ballot: 2 ** 50 - 1, slots: [[1, 1]] },
    ])
      expect(messageFrom('n2', message)).toBe(message);
  });

  test('no JSON value throws', () => {
    const types = fc.constantFrom(...MESSAGES.map(({ type }) => type));
    const fields = fc.record({
      type: types,
      ballot: fc.jsonValue(),
      from: fc.jsonValue(),
      votes: fc.jsonValue(),
      values: fc.jsonValue(),
      slots: fc.jsonValue(),
    });
    fc.assert(
      fc.property(fc.oneof(fc.jsonValue(), fields), (json) => {
        const read = messageFrom('n2', json);
        expect(read === null || read === json).toBe(true);
      }),
      { seed: 1 },
    );
  });
});

test('two proposers never share a ballot, and a new ballot is higher', () => {
  fc.assert(
    fc.property(fc.nat(1_000_000), fc.nat(1023), fc.nat(1023), (above, one, other) => {
      const ballot = ballotAbove(above, one);
      expect(ballot).toBeGreaterThan(above);
      expect(ballot % 1024).toBe(one);
      expect(ballot === ballotAbove(above, other)).toBe(one === other);
    }),
    { seed: 1 },
  );
});

test('ranges contain exactly the given slots, whatever their order and however often they occur', () => {
  fc.assert(
    fc.property(fc.array(fc.nat(60)), (slots) => {
      const ascending = [...new Set(slots)].sort((a, b) => a - b);
      const ranges = rangesOf(slots, 60_000).flat();
      expect(
        ranges.flatMap(([first, last]) => Array.from({ length: last - first + 1 }, (_, index) => first + index)),
      ).toEqual(ascending);
      for (const [index, [first]] of ranges.entries())
        expect(first).toBeGreaterThan((ranges[index - 1]?.[1] ?? -2) + 1);
    }),
    { seed: 1 },
  );
});

test('ranges are divided into messages of limited size without losing any', () => {
  const slots = Array.from({ length: 500 }, (_, index) => 2 ** 52 - 2 * index);
  const pages = rangesOf(slots, 2_048);
  for (const page of pages)
    expect(Buffer.byteLength(JSON.stringify({ type: 'accept', ballot: 2 ** 50, slots: page }))).toBeLessThanOrEqual(
      2_048,
    );
  expect(pages.flat().map(([slot]) => slot)).toEqual([...slots].reverse());
  expect(rangesOf([], 2_048)).toEqual([]);
});

test('values are divided into messages of limited size without losing any', () => {
  const values = Array.from({ length: 40 }, (_, index): Proposal => ({
    slot: index + 1,
    epoch: 1024,
    command: { id: `c${index}:1`, op: { type: 'put', key: 'k', value: 'ü'.repeat(index * 7) } },
  }));
  let first = 0;
  let messages = 0;
  for (; first < values.length; messages++) {
    const count = pageOf(values, 1500, first).length;
    const bytes = Buffer.byteLength(
      JSON.stringify({
        type: 'propose',
        ballot: 2 ** 50,
        decidedTo: 2 ** 50,
        values: values.slice(first, first + count),
      }),
    );
    expect(count).toBeGreaterThan(0);
    expect(bytes).toBeLessThanOrEqual(1500);
    first += count;
  }
  expect(first).toBe(values.length);
  expect(messages).toBeGreaterThan(5);
});

test('a message may be filled to the last byte, and always holds one value', () => {
  const values: readonly Proposal[] = [value, { ...value, slot: 2 }];
  const bytes = 2 * (Buffer.byteLength(JSON.stringify(value)) + 1);
  expect([bytes + 512, bytes + 511, 0].map((most) => pageOf(values, most, 0).length)).toEqual([2, 1, 1]);
});
