// Tests what runs on which of several machines, and what a plan knows of links that are not shaped.

import { expect, test } from 'vitest';
import { BUILTINS, createRegistry } from '../builtins.ts';
import { COMMON_ACTIONS } from '../faults/nemesis.ts';
import type { Machines, Plan } from '../kinds.ts';
import { parseExperiment } from './experiment.ts';
import { makePlans } from './plan.ts';

function planOf(text: string, machines: Machines | undefined, shaper = 'userspace'): Plan {
  const experiment = parseExperiment(`name: m\nprotocols: [raft]\n${text}\n`, 'm.yaml', createRegistry([BUILTINS]));
  const request = { runner: 'docker', supports: new Set(COMMON_ACTIONS), shaper, ...(machines && { machines }) };
  return makePlans(experiment, request)[0] as Plan;
}

const on = (names: string): Machines => ({ names: names.split('') });
const HIGH = 'nodes: 3\nload: { rate: 9000/s }';

test.each([
  ['nodes: 5', 'abc', 'abcab', 'c'],
  ['nodes: 3', 'abcde', 'abc', 'd'],
  [HIGH, 'abc', 'abc', 'c'],
  [HIGH, 'abcd', 'abc', 'dd'],
  [HIGH, 'abcdef', 'abc', 'def'],
  ['nodes: 3\nload: { generators: 3 }', 'abcde', 'abc', 'ded'],
  ['nodes: 3\nload: { rate: max, connections: 500 }', 'abcde', 'abc', 'd'],
  ['nodes: 3\nmachines: { a: [load] }', 'abc', 'bcb', 'a'],
  ['nodes: 3\nmachines: { c: [n1, load], b: [load] }', 'abc', 'caa', 'cb'],
])('%j on %s: nodes on %s, generators on %s', (text, names, nodes, load) => {
  const { machines } = planOf(text, on(names));
  expect([Object.values(machines?.nodes ?? {}).join(''), machines?.load.join('')]).toEqual([nodes, load]);
});

test('with tc all generators are on one machine', () => {
  expect(planOf(HIGH, on('abcdef'), 'tc').machines?.load).toEqual(['d', 'd']);
});

test.each([
  ['machines: { x: [n1] }', /m\.yaml:3:\d+: machines\.x: --machines has no "x"/],
  ['machines: { a: [n9] }', /there is no node "n9"/],
  ['machines: { a: [n1], b: [n1] }', /n1 is placed twice/],
])('%s is refused', (text, message) => {
  expect(() => planOf(text, on('ab'))).toThrow(message);
});

test('without --machines the key is only a warning', () => {
  expect(planOf('machines: { a: [n1] }', undefined).warnings.join()).toContain('holds only for');
});

test('real distances replace the network of the experiment, and timeouts follow them', () => {
  const oneWayMs = [
    [0, 150],
    [150, 0],
  ];
  const plan = planOf('nodes: 3\nnetwork: { wan: aws-5 }', { ...on('ab'), oneWayMs }, 'none');
  expect(plan.links['n1']).toMatchObject({ n2: { delayMs: 150 }, n3: { delayMs: 0 }, 'us-east-1': { delayMs: 150 } });
  expect(plan.warnings.join()).toContain('aws-5 is not emulated');
  expect((plan.options as { electionTimeoutMs: number[] }).electionTimeoutMs[0]).toBeGreaterThan(300);
});
