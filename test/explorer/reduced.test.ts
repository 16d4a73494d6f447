// Compares a reduced exploration with a plain one over the same bounds: it covers each state of the plain one and finds
// the same violations. A reduction that leaves out too much is noticed.

import { describe, expect, test } from 'vitest';
import type { AnyProtocol, Json } from '../../node/contract.ts';
import { PROTOCOLS } from '../../node/protocols.ts';
import { toy } from '../../node/protocols/toy.ts';
import { BUDGET, CRASH, TIMER } from '../../orchestrator/verification/explore/bounds.ts';
import type { Bounds } from '../../orchestrator/verification/explore/bounds.ts';
import { Covering } from '../../orchestrator/verification/explore/covering.ts';
import { explorationOf } from '../../orchestrator/verification/explore/exploration.ts';
import { LocalStates } from '../../orchestrator/verification/explore/local-states.ts';
import { safetyMonitor } from '../../orchestrator/verification/explore/monitor.ts';
import { PlainStates } from '../../orchestrator/verification/explore/plain-states.ts';
import { Successors } from '../../orchestrator/verification/explore/successors.ts';
import { sampleOf } from '../sample.ts';
import { tellingBeforeDurable } from '../tamper.ts';
import { NO_BOUNDS } from './no-bounds.ts';

const ONE_COMMAND: Bounds = { ...NO_BOUNDS, commands: 1 };
type Asked = { readonly options?: Json; readonly bounds: Partial<Bounds>; readonly depth?: number };
type States = Covering | PlainStates;

/** Explores all states up to the depth, but none behind a violation. Returns the violations. */
function expandAll(
  successors: Successors,
  states: States,
  depth: number,
  met: (words: Int32Array, length: number) => void = () => undefined,
): ReadonlySet<string> {
  const violations = new Set<string>();
  const words = new Int32Array(4_096);
  expect(successors.first()).toBeNull();
  states.add(successors.next, successors.length, 0);
  let [steps, levelEnd] = [-1, 0];
  for (let state = states.shift(words); state !== null; state = states.shift(words)) {
    if (state.number >= levelEnd) {
      steps++;
      levelEnd = states.size;
    }
    if (steps < depth) {
      successors.each(words, state.length, (_, violation) => {
        if (violation === null) states.add(successors.next, successors.length, state.number);
        else violations.add(`${violation.claim}: ${violation.because}`);
      });
    }
    met(words, state.length);
  }
  return violations;
}

/** Indexes into the words of a state of three nodes. */
const BUDGETS = 4;
const FIRST_MESSAGE = 5;
/**
 * A state is also judged with the budgets for crashes, for timers or for both used up, because then fewer of its parts
 * can matter.
 */
const SPENT = [0, BUDGET * CRASH, BUDGET * TIMER, BUDGET * (CRASH | TIMER)];

/** Removes too much from a state, and returns its new length. */
type Careless = (words: Int32Array, length: number) => number;

function compared(
  protocol: AnyProtocol,
  { options = {}, bounds, depth = 1_000 }: Asked,
  careless: Careless = (_, length) => length,
) {
  const { setting, bounds: all } = explorationOf({
    protocol,
    options,
    nodes: 3,
    leader: null,
    bounds: { ...ONE_COMMAND, ...bounds },
    maxMessageBytes: 60_000,
    disks: {},
  });
  const locals = new LocalStates(setting, safetyMonitor(setting.commands.map(({ id }) => id)), all);
  const reducing = new Successors(locals, all, false);
  const [covering, plain, judge] = [new Covering(3), new PlainStates(), new Covering(3)];
  const add = covering.add.bind(covering);
  covering.add = (words, length, parent) => add(words, careless(words, length), parent);
  const found = expandAll(reducing, covering, depth, (words, length) => {
    for (const spent of SPENT) {
      const state = words.slice(0, length);
      state[BUDGETS] = (state[BUDGETS] as number) & ~spent;
      reducing.forget(state);
      judge.add(state, length, 0);
    }
  });
  let uncovered = 0;
  const expected = expandAll(new Successors(locals, all, true), plain, depth, (words, length) => {
    reducing.forget(words);
    if (judge.add(words, length, 0) >= 0) uncovered++;
  });
  return { uncovered, found, expected, states: [covering.size, plain.size] as const };
}

const named = (name: string) => PROTOCOLS.find((protocol) => protocol.name === name) as AnyProtocol;
const STICK = { roundMs: 1_000, phaseTwo: 'event' };
const AT_ONCE = ['hello', 'forward', 'fetch', 'catchup'];

const CASES: readonly (readonly [title: string, protocol: AnyProtocol, asked: Asked])[] = [
  ['the toy with a crash', toy, { bounds: { crashes: 1, timers: 1 } }],
  ['a toy that forks', tellingBeforeDurable(toy), { bounds: { commands: 2, crashes: 1, timers: 1 }, depth: 8 }],
  ['a slow disk', tellingBeforeDurable(toy), { bounds: { crashes: 1, slowDisks: 1 }, depth: 8 }],
  ['raft', named('raft'), { bounds: { timers: 1, crashes: 1 }, depth: 10 }],
  ['messages in one turn', named('raft'), { bounds: { timers: 1, crashes: 1, together: 2 }, depth: 9 }],
  ['paxos', named('paxos'), { bounds: { timers: 1, crashes: 1 }, depth: 9 }],
  ['yasp', named('yasp'), { bounds: { timers: 1, crashes: 1 }, depth: 7 }],
  [
    'stick, report',
    named('stick'),
    { options: { ...STICK, variant: 'report' }, bounds: { clockMs: 2_000, atOnce: AT_ONCE } },
  ],
  [
    'stick, ack, with messages that come again',
    named('stick'),
    { options: { ...STICK, variant: 'ack' }, bounds: { clockMs: 2_000, atOnce: AT_ONCE, duplicates: true } },
  ],
  [
    'stick, report, with a crash',
    named('stick'),
    { options: { ...STICK, variant: 'report' }, bounds: { clockMs: 1_001, crashes: 1, atOnce: AT_ONCE }, depth: 7 },
  ],
  [
    'stick as it is written',
    named('stick'),
    { options: { variant: 'literal' }, bounds: { clockMs: 3_000, atOnce: ['consensus'] }, depth: 17 },
  ],
];

describe('a reduced exploration', () => {
  test.each(sampleOf(5, CASES))('leaves out nothing: %s', (_, protocol, asked) => {
    const {
      uncovered,
      found,
      expected,
      states: [reduced, plain],
    } = compared(protocol, asked);
    expect([uncovered, found]).toEqual([0, expected]);
    expect(reduced).toBeLessThanOrEqual(plain);
  });

  test.each<readonly [title: string, careless: Careless]>([
    ['a message on the way', (_, length) => Math.max(length - 1, FIRST_MESSAGE)],
    [
      'a crash that can still come',
      (words, length) => {
        words[BUDGETS] = (words[BUDGETS] as number) & ~(BUDGET * CRASH);
        return length;
      },
    ],
  ])('is noticed when it leaves out too much: %s', (_, careless) => {
    const { uncovered, found, expected } = compared(
      tellingBeforeDurable(toy),
      { bounds: { commands: 2, crashes: 1, timers: 1 }, depth: 7 },
      careless,
    );
    expect(uncovered).toBeGreaterThan(0);
    expect(found.size).toBeLessThan(expected.size);
  });
});
