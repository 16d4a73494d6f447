// A simulated run that cannot fit into memory ends early with the reason; one that fits is left alone.

import { expect, test } from 'vitest';
import { simulatorOf } from '../../test/simulated.ts';
import { BUILTINS } from '../builtins.ts';
import { NODE_BYTES } from '../runners/bytes.ts';
import { createSimulator } from '../simulate.ts';
import { checkRoom } from './room.ts';

const planOf = (load: string) => {
  const [plan] = simulatorOf(BUILTINS).plansOf(
    `name: a\nprotocols: [raft]\nnodes: 3\nload: { ${load} }\nrun: { warmup: 0s, measure: 10s }\n`,
  );
  if (plan === undefined) throw new Error('no plan');
  return plan;
};
const LIMIT = 110e6;
const heap = (usedBytes: number) => ({ usedBytes, limitBytes: LIMIT });

test('a closed loop is refused as soon as its speed shows that its commands cannot fit', () => {
  const plan = planOf('rate: max, connections: 1000');
  // 12,000 answers in 50 ms are 2.4 million in 10 s.
  expect(() => checkRoom(plan, 13_000, 50, heap(0))).toThrow(
    'raft on sim: about 2,400,000 commands are coming, and memory has room for 1,100,000',
  );
  expect(() => checkRoom(plan, 13_000, 500, heap(0))).not.toThrow();
  // The first command of each connection says nothing about the speed.
  expect(() => checkRoom(plan, 10_900, 1, heap(0))).not.toThrow();
});

test('an open loop is refused at once by what it plans', () => {
  expect(() => checkRoom(planOf('rate: 200000/s'), 0, 5, heap(0))).toThrow('about 2,000,000 commands are coming');
  expect(() => checkRoom(planOf('rate: 50000/s'), 0, 5, heap(0))).not.toThrow();
});

test('a run ends while enough memory is left to write what it recorded', () => {
  const plan = planOf('rate: 100/s');
  expect(() => checkRoom(plan, 500, 5_000, heap(0.7 * LIMIT))).not.toThrow();
  expect(() => checkRoom(plan, 500, 5_000, heap(0.8 * LIMIT))).toThrow(
    'memory is used up after 500 commands, at 5.0 s of the run; what was recorded until then is kept',
  );
});

test('the simulator asks while it runs', async () => {
  const small = createSimulator(
    NODE_BYTES,
    () => Promise.resolve(),
    BUILTINS,
    () => ({
      usedBytes: 0,
      limitBytes: 5_000_000,
    }),
  );
  const types = new Set<string>();
  const context = { folder: '', stop: { requested: false }, progress: () => undefined };
  await expect(
    small.run(planOf('rate: max, connections: 100'), { ...context, emit: ({ type }) => void types.add(type) }),
  ).rejects.toMatchObject({ code: 'machine-lacks', hint: expect.stringContaining('fewer load.connections') });
  expect(types).toContain('committed');
});
