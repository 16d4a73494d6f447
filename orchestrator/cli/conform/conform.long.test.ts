// `lab conform` with options: what a protocol cannot do on a few nodes is left out, and said.

import { expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';

test('a scene whose nodes are too few for the options is left out, and the others run with them', async () => {
  // This seed draws more new members than these quorums allow.
  const argv = ['conform', 'paxos', '--set', 'q1=4', '--set', 'q2=2', '--seed', '12', '--json'];
  const { code, stdout } = await runLab('.', argv);
  expect(code).toBe(0);
  const { rows } = JSON.parse(stdout) as { readonly rows: readonly { readonly leftOut?: string }[] };
  const leftOut = rows.flatMap((row) => row.leftOut ?? []);
  expect(leftOut).toHaveLength(3);
  expect(leftOut[0]).toBe('paxos: q1: is auto or a whole number from 1 to 1 (the nodes), not 4');
  expect(rows.length).toBeGreaterThan(12);
});

test.each([
  ['q1=9', 'paxos: q1: is auto or a whole number from 1 to 5 (the nodes), not 9'],
  ['nope=1', 'paxos: nope: unknown option'],
])('--set %s is refused', async (set, message) => {
  const { code, stderr } = await runLab('.', ['conform', 'paxos', '--set', set]);
  expect([code, stderr]).toEqual([3, expect.stringContaining(`error: ${message}`)]);
});
