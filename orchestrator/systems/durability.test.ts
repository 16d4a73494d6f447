// Surviving SIGKILL and surviving a power loss are two verdicts, and the second is never a pass.

import { expect, test } from 'vitest';
import type { Summary } from '../kinds.ts';
import { renderDurability } from '../report/terminal/durability-lines.ts';
import { durabilityInWords, durabilityOf } from './durability.ts';

function runOf(valid: boolean | 'unknown' | null, plan: object = {}): Summary {
  const verdicts = valid === null ? [] : [{ check: 'durability', claim: 'durability', valid, because: 'read back' }];
  return {
    plan: { label: 'etcd', runner: 'netns', system: {}, schedule: [], nodes: [], ...plan },
    verdicts,
  } as unknown as Summary;
}

test.each([
  [true, 'ok'],
  [false, 'violated'],
  ['unknown', 'unknown'],
  [null, 'not-checked'],
] as const)('a read-back that is valid: %s is %s after SIGKILL, and says nothing of power loss', (valid, outcome) => {
  expect(durabilityOf(runOf(valid))).toMatchObject([
    { against: 'sigkill', outcome },
    { against: 'power-loss', outcome: 'not-checked' },
  ]);
});

test('the worst repetition counts, and what was not checked has its reason', () => {
  expect(durabilityInWords([runOf(true), runOf(false)])).toMatch(/SIGKILL: violated; after power loss: not checked \(/);
  expect(durabilityInWords([runOf(null, { runner: 'attached' })])).toMatch(/SIGKILL: not checked \(.*attached/);
});

test('systems with the same verdicts share a line, and a protocol of the lab has none', () => {
  const runs = [runOf(true), runOf(true, { label: 'nats' }), runOf(true, { label: 'raft', system: undefined })];
  expect(renderDurability(runs, 200)).toMatch(
    /^safety {3}etcd, nats: durability after SIGKILL: ok; after power[^\n]*$/,
  );
  expect(renderDurability(runs.slice(2), 200)).toBe('');
});
