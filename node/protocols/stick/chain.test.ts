// Tests of the hash chain, its configurations, the choice of leaders, and the readers of messages.

import { describe, expect, test } from 'vitest';
import type { Command, Json, Reconfigure } from '../../contract.ts';
import { sha256 } from '../../kit/hash.ts';
import { Chain, consensusOf, proposalOf, refOf, refTo, slotsOf } from './chain.ts';
import type { Configuration, Consensus } from './chain.ts';
import { Configurations, haveMajorities, unionOf } from './configurations.ts';
import { leaderOf, Leaders } from './leaders.ts';
import { isBelow, parse } from './messages.ts';

type Fields = { readonly [key: string]: Json | undefined };

const GENESIS = { round: 0, hash: sha256('') };
const put = (id: string): Command => ({ id, op: { type: 'put', key: 'k', value: id } });
const change: Command<Reconfigure> = { id: 'lab1:1', op: { type: 'reconfigure', add: ['n4'], remove: [] } };
const configuration: Configuration = { members: ['n1', 'n2', 'n3', 'n4'], change };

function consensus(round: number, last: Consensus | null, more: Partial<Consensus> = {}): Consensus {
  return {
    round,
    leader: 'n1',
    last_consensus: last === null ? GENESIS : refTo(last),
    log_entries: [put(`c1:${round}`)],
    confirmed: GENESIS,
    ...more,
  };
}
const first = consensus(2, null);
const second = consensus(3, first, { log_entries: [put('c1:3'), put('c1:4')], configuration });
const third = consensus(5, second);

function chainOf(...consensuses: readonly Consensus[]): Chain {
  const chain = new Chain();
  for (const each of consensuses) chain.append(each);
  return chain;
}

/** Variants of an object: without this field, and with each of these values in it. */
const spoilt = (good: Fields, field: string, ...values: readonly Json[]) => [
  Object.fromEntries(Object.entries(good).filter(([name]) => name !== field)),
  ...values.map((value) => ({ ...good, [field]: value })),
];

describe('reading', () => {
  const good = { round: 3, leader: 'n1', last_consensus: refTo(first), log_entries: [put('c1:3')] } as const;
  const proposal = { ...good, log_entries: [], confirmed: refTo(first), configuration } as unknown as Fields;

  test('a reference needs a round and a hash', () => {
    expect(refOf({ round: 2, hash: 'x', more: 1 })).toEqual({ round: 2, hash: 'x' });
    expect([null, 'x', { round: -1, hash: 'x' }, { round: 2, hash: 2 }, { hash: 'x' }].map(refOf)).toEqual([
      null,
      null,
      null,
      null,
      null,
    ]);
  });

  test('a consensus needs all fields, an entry, and a parent of an earlier round', () => {
    expect(consensusOf({ ...good, confirmed: GENESIS, more: 1 })).toEqual(good);
    const bad = [
      ...spoilt(good, 'round', 2, 1.5),
      ...spoilt(good, 'leader', 1),
      ...spoilt(good, 'last_consensus', 'x'),
      ...spoilt(good, 'log_entries', [], [1]),
    ];
    expect(bad.filter((each) => consensusOf(each) !== null)).toEqual([]);
  });

  test('a proposal may have no entries, and names what was decided before it', () => {
    expect(proposalOf(proposal)).toEqual(proposal);
    const { configuration: _, ...without } = proposal;
    expect(proposalOf({ ...without, more: 1 })).toEqual(without);
    const bad = [
      ...spoilt(proposal, 'confirmed', { round: 3, hash: 'x' }),
      ...spoilt(proposal, 'round', 2),
      ...[
        {},
        { members: [], change },
        { members: 'n1', change },
        { members: ['n1'] },
        { members: ['n1'], change: put('c1:1') },
      ].map((wrong) => ({ ...proposal, configuration: wrong as Json })),
    ];
    expect(bad.filter((each) => proposalOf(each) !== null)).toEqual([]);
  });

  const head = { round: 2, leader: 'n1', hash: 'x' };
  const answer = { round: 3, voter: 'n2', hash: 'x' };
  const wanted = { round: 2, hash: 'x' };
  test.each([
    ['hello', { round: 3, confirmed: GENESIS }, { round: 3, confirmed: GENESIS }],
    ['report', { round: 3, accepted: head }, { round: 3, accepted: head }],
    ['refusal', { round: 3, accepted: head }, { round: 3, accepted: head }],
    ['forward', { round: 3, log_entries: [put('c1:1')] }, { round: 3, commands: [put('c1:1')] }],
    ['vote', answer, answer],
    ['ack', answer, answer],
    ['confirmation', wanted, wanted],
    ['fetch', { from: [GENESIS], to: wanted }, { from: [GENESIS], to: wanted }],
    [
      'catchup',
      { consensuses: [proposal], confirmed: GENESIS, left: 0 },
      { to: null, consensuses: [proposal], confirmed: GENESIS, left: 0 },
    ],
  ] as const)('a %s needs all of its fields, each well-formed', (name, message: Fields, as) => {
    const read = (json: Json) => parse(json)?.body ?? null;
    expect(read({ [name]: message })).toEqual(as);
    const bad = Object.keys(message).flatMap((field) => spoilt(message, field, { wrong: true }));
    expect(bad.filter((each) => read({ [name]: each }) !== null)).toEqual([]);
    expect([null, 'x', [], {}, { other: message }, { [name]: null }, { [name]: 'x' }].map(read)).toEqual(
      Array.from({ length: 7 }, () => null),
    );
  });

  test('a head needs a leader, and a fetch may name no goal', () => {
    expect(parse({ report: { round: 3, accepted: { round: 2, hash: 'x' } } })).toBeNull();
    expect(parse({ fetch: { from: [], to: null } })?.body).toEqual({ from: [], to: null });
    const catchup = { to: wanted, consensuses: [], confirmed: GENESIS, left: 2 };
    expect(parse({ catchup })?.body).toEqual(catchup);
    expect([{ protoconsensus: proposal }, { consensus: proposal }, { toString: proposal }].map(parse)).toEqual([
      { type: 'protoconsensus', body: proposal },
      { type: 'consensus', body: proposal },
      null,
    ]);
  });

  test('ballots are compared by round, then by address', () => {
    const below = (a: readonly [number, string], b: readonly [number, string]) =>
      isBelow({ round: a[0], leader: a[1] }, { round: b[0], leader: b[1] });
    expect([
      below([1, 'n2'], [2, 'n1']),
      below([2, 'n1'], [1, 'n2']),
      below([2, 'n1'], [2, 'n2']),
      below([2, 'n2'], [2, 'n1']),
      below([2, 'n1'], [2, 'n1']),
    ]).toEqual([true, false, true, false, false]);
  });
});

describe('the chain', () => {
  test('accepts only what continues it', () => {
    const chain = chainOf(first, second, third);
    expect([chain.length, chain.slots, chain.head, [...chain.ids]]).toEqual([
      3,
      5,
      refTo(third),
      ['c1:2', 'c1:3', 'c1:4', 'c1:5'],
    ]);
    expect([slotsOf(first), slotsOf(second)]).toEqual([1, 3]);
    expect(() => chain.append(first)).toThrow('does not continue the chain at round 5');
  });

  test('returns what follows a known consensus, up to a length', () => {
    const chain = chainOf(first, second, third);
    expect([chain.after(GENESIS, 2), chain.after(refTo(first), 3), chain.after({ round: 2, hash: 'x' }, 3)]).toEqual([
      [first, second],
      [second, third],
      [],
    ]);
    expect([chain.refAt(0), chain.refAt(1), chain.refAt(3)]).toEqual([GENESIS, refTo(first), refTo(third)]);
  });

  test('is as before after its end was removed', () => {
    const chain = chainOf(first, second, third);
    chain.truncate(1);
    expect(chain).toEqual(chainOf(first));
    chain.truncate(0);
    expect(chain).toEqual(new Chain());
  });
});

describe('configurations', () => {
  function along(): Configurations {
    const configurations = new Configurations(['n1', 'n2', 'n3']);
    const chain = new Chain();
    for (const each of [first, second, third]) {
      chain.append(each);
      configurations.append(each, chain.slots);
    }
    return configurations;
  }
  /** first, second and third are of the rounds 2, 3 and 5. */
  const rounds = (confirmed: number, round: number) =>
    along()
      .inForce(confirmed, round)
      .map((each) => each.round);

  test('apply from their consensus on, together with earlier ones until it is confirmed', () => {
    expect(along().newest).toEqual({ round: 3, slot: 2, members: configuration.members, change });
    expect([rounds(0, 2), rounds(0, 3), rounds(2, 5), rounds(3, 3), rounds(3, 2), rounds(5, 5)]).toEqual([
      [0],
      [0, 3],
      [0, 3],
      [3],
      [3],
      [3],
    ]);
  });

  test('are removed with the end of the chain', () => {
    const configurations = along();
    configurations.truncate(3);
    expect(configurations.newest.round).toBe(3);
    configurations.truncate(2);
    expect(configurations.newest.round).toBe(0);
  });

  test('each need a majority', () => {
    const both = [{ members: ['n1', 'n2', 'n3'] }, { members: ['n3', 'n4', 'n5', 'n6'] }];
    const are = (...voters: readonly string[]) => haveMajorities(both, (id) => voters.includes(id));
    expect([
      are('n2', 'n3', 'n4', 'n5'),
      are('n1', 'n2', 'n4', 'n5'),
      are('n3', 'n4', 'n5'),
      are('n1', 'n2', 'n4', 'n5', 'n6'),
    ]).toEqual([true, false, false, true]);
    expect(unionOf(both)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'n6']);
  });
});

describe('the leader', () => {
  const address = (id: string) => `10.0.0.${id.slice(1)}`;
  const five = ['n1', 'n2', 'n3', 'n4', 'n5'];

  test('has the lowest hash, whatever the order of the members', () => {
    expect([1, 2, 3, 4].map((round) => leaderOf(round, five, address))).toEqual(['n3', 'n2', 'n5', 'n5']);
    expect([1, 2, 3, 4].map((round) => leaderOf(round, five.toReversed(), address))).toEqual(['n3', 'n2', 'n5', 'n5']);
  });

  test('is computed from the addresses of the members, once for each list', () => {
    const leaders = new Leaders();
    let asked = 0;
    const counted = (id: string) => {
      asked++;
      return address(id);
    };
    expect([1, 1, 2].map((round) => leaders.of(round, five, counted))).toEqual(['n3', 'n3', 'n2']);
    const others = ['n1', 'n4'];
    expect([leaders.of(2, others, counted), leaders.of(2, five, counted), asked]).toEqual([
      leaderOf(2, others, address),
      'n2',
      12,
    ]);
  });
});

test('a consensus is hashed only once', () => {
  expect(refTo(first)).toBe(refTo(first));
});

test('a proposal names a node that has returned by its name and number, or is none', () => {
  const read = (returned: Json) => proposalOf({ ...first, returned });
  expect(read({ node: 'n2', recovery: 7 })?.returned).toEqual({ node: 'n2', recovery: 7 });
  expect(read({ node: 'n2' })).toBeNull();
});

test('a chain forgets a change of members together with its consensus', () => {
  const chain = chainOf(first, consensus(3, first, { log_entries: [change] }));
  expect(chain.changes).toEqual([{ id: change.id, length: 2 }]);
  chain.truncate(1);
  expect(chain.changes).toEqual([]);
});
