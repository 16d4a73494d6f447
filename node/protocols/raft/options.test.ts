// Tests of Raft's options and of its latency formula.

import { describe, expect, test } from 'vitest';
import { facts } from '../../../test/three-places.ts';
import type { ExpectedLoad, Facts } from '../../contract.ts';
import { advice, DEFAULTS, election, expected, readsDiffer, resolve } from './options.ts';

const near = facts({ oneWayMs: {} });

describe('the election timeout', () => {
  test("is the paper's where the network allows it, else derived from the largest round trip", () => {
    expect(resolve(DEFAULTS, near)).toEqual({
      options: { ...DEFAULTS, electionTimeoutMs: [150, 300], windowBytes: 2 ** 20 },
      problems: [],
    });
    expect(resolve(DEFAULTS, facts()).options.electionTimeoutMs).toEqual([455, 910]);
    expect(resolve(DEFAULTS, facts({ oneWayMs: {}, fsyncMs: 40 })).options.electionTimeoutMs).toEqual([200, 400]);
  });

  test('runs as given when it is too short, with a warning that names the right one', () => {
    const { options, problems } = resolve({ ...DEFAULTS, electionTimeoutMs: [150, 300] }, facts());
    expect(options.electionTimeoutMs).toEqual([150, 300]);
    expect(problems).toEqual([
      {
        level: 'warning',
        option: 'electionTimeoutMs',
        message: expect.stringMatching(/150 ms .*\(91 ms .* auto takes \[455, 910\]/),
      },
    ]);
    expect(resolve({ ...DEFAULTS, electionTimeoutMs: [500, 600] }, facts()).problems).toEqual([]);
  });

  test('is long enough with exactly five of the largest round trips, and may be as short as a millisecond', () => {
    const slow = facts({ oneWayMs: {}, fsyncMs: 30 });
    expect(resolve({ ...DEFAULTS, electionTimeoutMs: [150, 300] }, slow).problems).toEqual([]);
    expect(resolve({ ...DEFAULTS, electionTimeoutMs: [149, 300] }, slow).problems).toHaveLength(1);
    expect(resolve({ ...DEFAULTS, electionTimeoutMs: [1, 2] }, facts({ oneWayMs: {}, fsyncMs: 0 })).problems).toEqual(
      [],
    );
  });

  test.each([[[300, 150]], [[150, 150]], [[0, 100]], [[150]], ['fast'], [150], [['150', '300']], [null]])(
    'is refused when it is %j',
    (given) => {
      const { problems } = resolve({ ...DEFAULTS, electionTimeoutMs: given as never }, near);
      expect(problems.map(({ level, option }) => [level, option])).toEqual([['error', 'electionTimeoutMs']]);
    },
  );
});

test('PreVote is on or off', () => {
  expect(resolve({ ...DEFAULTS, preVote: false }, near).problems).toEqual([]);
  expect(resolve({ ...DEFAULTS, preVote: 'no' as unknown as boolean }, near).problems).toMatchObject([
    { level: 'error', option: 'preVote' },
  ]);
});

describe('the pinned leader', () => {
  test("is the experiment's", () => {
    expect(resolve(DEFAULTS, { ...near, leader: 'n2' })).toEqual({
      options: { ...DEFAULTS, electionTimeoutMs: [150, 300], windowBytes: 2 ** 20, leader: 'n2' },
      problems: [],
    });
    expect(resolve({ ...DEFAULTS, leader: 'n2' }, { ...near, leader: 'n2' }).problems).toEqual([]);
  });

  test.each([
    ['n3', 'n2'],
    ['n3', null],
    [7, null],
  ])('an option %j contradicts the experiment that pins %j', (leader, pinned) => {
    const { problems } = resolve({ ...DEFAULTS, leader: leader as never }, { ...near, leader: pinned });
    expect(problems.map(({ level, option }) => [level, option])).toEqual([['error', 'leader']]);
    expect(problems[0]?.message).toContain(
      pinned === null ? 'the experiment pins none' : `the experiment pins ${pinned}`,
    );
  });
});

describe('the expected latency', () => {
  const load: ExpectedLoad = { client: 'paris', entry: 'n2', leader: 'n1', atFollower: 'forward', ratePerSecond: 10 };
  const pointOf = (more: Partial<ExpectedLoad>, of: Facts = facts()) => expected(DEFAULTS, of, { ...load, ...more });
  const point = (atMs: number) => [{ weight: 1, fromMs: atMs, toMs: atMs }];

  test('adds the round trips to entry node and leader, and the time until a majority has stored it', () => {
    expect(pointOf({ entry: 'n1' })).toEqual(point(6 + 21));
    expect(pointOf({})).toEqual(point(2 + 20 + 21));
    expect(pointOf({ leader: 'n3' })).toEqual(point(2 + 90 + 81));
  });

  test('a redirected client goes to the leader itself', () => {
    expect(pointOf({ atFollower: 'redirect' })).toEqual(point(2 + 6 + 21));
    expect(pointOf({ atFollower: 'redirect', entry: 'n1' })).toEqual(point(6 + 21));
  });

  test('is unknown without a leader, and waits for nobody in a cluster of one', () => {
    expect(pointOf({ leader: null })).toBeNull();
    expect(pointOf({ entry: 'n1' }, facts({ members: ['n1'] }))).toEqual(point(6 + 1));
  });

  test('includes the wait for group commit at a high rate', () => {
    const mixture = pointOf({ entry: 'n1', ratePerSecond: 100 }) ?? [];
    expect(mixture.map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([
      [27, 27],
      [27, 28],
    ]);
  });
});

describe('reads', () => {
  const read = (options: Partial<typeof DEFAULTS>, more: Partial<ExpectedLoad> = {}) =>
    expected({ ...DEFAULTS, ...options }, facts({ leader: 'n1' }), {
      client: 'paris',
      entry: 'n2',
      leader: 'n1',
      atFollower: 'forward',
      ratePerSecond: null,
      operation: 'read',
      ...more,
    })?.map(({ fromMs }) => fromMs);

  test('cost what a write does, or the answers of a majority, or only the way to the leader', () => {
    expect(read({ reads: 'log' })).toEqual([2 + 20 + 21]);
    expect(read({ reads: 'index' })).toEqual([2 + 20 + 20]);
    expect(read({ reads: 'lease' })).toEqual([2 + 20]);
    expect(read({ reads: 'lease' }, { operation: 'write' })).toEqual([2 + 20 + 21]);
  });

  test('at a follower are served there by index, so nobody is sent on to the leader', () => {
    expect(read({ reads: 'index' }, { atFollower: 'redirect' })).toEqual([2 + 20 + 20]);
    expect(read({ reads: 'lease' }, { atFollower: 'redirect' })).toEqual([2 + 6]);
  });

  test('by lease get its length and the error of the clocks from the plan', () => {
    const resolved = (given: Partial<typeof DEFAULTS>, clockErrorMs: number) => {
      const { options, problems } = resolve({ ...DEFAULTS, reads: 'lease', ...given }, { ...near, clockErrorMs });
      return [options.leaseMs, options.clockErrorMs, problems.map(({ message }) => message)];
    };
    expect(resolved({}, 20)).toEqual([300, 20, []]);
    expect(resolved({}, 150)).toEqual([300, 150, [expect.stringMatching(/300 ms never holds .* more than 300 ms/)]]);
    expect(resolved({ clockErrorMs: 5 }, 20)).toEqual([300, 5, [expect.stringMatching(/20 ms off, which is more/)]]);
    expect(resolved({ leaseMs: -1 }, 0)[2]).toEqual(['is auto or milliseconds, not -1']);
  });
});

test('regions that should lead become their nodes, and unknown ones are named', () => {
  const regions = { n1: 'oslo', n2: 'rome', n3: 'rome' };
  const preferred = (preferredLeaders: readonly string[]) =>
    resolve({ ...DEFAULTS, preferredLeaders }, { ...near, regions });
  expect(preferred(['rome', 'n1']).options.preferredLeaders).toEqual(['n2', 'n3', 'n1']);
  expect(preferred(['bonn']).problems).toEqual([
    { level: 'error', option: 'preferredLeaders', message: 'names bonn; there are n1, n2, n3, oslo, rome' },
  ]);
});

test.each([['n1'], [[1]]])('preferred leaders are a list of names, not %j', (given) => {
  expect(resolve({ ...DEFAULTS, preferredLeaders: given as never }, near).problems).toMatchObject([
    { level: 'error', message: 'is a list of nodes or regions such as [n1, n2], best first' },
  ]);
});

test("advice offers the paper's timeouts and two narrower ranges", () => {
  expect(advice(near).map(({ options, because }) => [options.electionTimeoutMs, because.includes('paper')])).toEqual([
    ['auto', true],
    [[150, 225], false],
    [[150, 188], false],
  ]);
});

test('reads and changes of membership take only their own words, and reads outside the log cost something else', () => {
  const { problems } = resolve({ ...DEFAULTS, reads: 'never' as 'log' }, facts());
  expect(problems).toMatchObject([{ level: 'error', option: 'reads' }]);
  expect([readsDiffer(DEFAULTS), readsDiffer({ ...DEFAULTS, reads: 'index' })]).toEqual([false, true]);
});

test('an election needs a majority', () => {
  expect(election(DEFAULTS, facts()).votes).toBe(2);
});

describe('the window', () => {
  // The largest round trip is 91 ms, so 91 commands of 10,024 bytes are in flight.
  const busy = facts({ load: { ratePerSecond: 1000, connections: null, commandBytes: 10_000 } });

  test('has room for four times what the load keeps in flight', () => {
    expect(resolve(DEFAULTS, busy)).toMatchObject({ options: { windowBytes: 4 * 912_184 }, problems: [] });
    const closed = facts({ load: { ratePerSecond: null, connections: 91, commandBytes: 10_000 } });
    expect(resolve(DEFAULTS, closed).options.windowBytes).toBe(4 * 912_184);
  });

  test.each([
    [912_184, []],
    [912_183, [{ level: 'warning', option: 'windowBytes' }]],
    [1_023, [{ level: 'error', option: 'windowBytes' }]],
    [2_000_000.5, [{ level: 'error', option: 'windowBytes' }]],
  ])('of %d bytes has the problems %j', (windowBytes, problems) => {
    expect(resolve({ ...DEFAULTS, windowBytes }, busy).problems).toMatchObject(problems);
  });
});
