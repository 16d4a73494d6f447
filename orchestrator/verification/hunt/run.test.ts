// Tests that a hunt repeats a case exactly, finds what a protocol does wrong, and makes the case smaller.

import { expect, test } from 'vitest';
import { protocol } from '../../../node/contract.ts';
import type { AnyProtocol, Command, Env, Json } from '../../../node/contract.ts';
import { toy } from '../../../node/protocols/toy.ts';
import { BUILTINS } from '../../builtins.ts';
import { NODE_BYTES } from '../../runners/bytes.ts';
import { drawCase } from './draw.ts';
import { huntCase, runCase, type Sighting } from './run.ts';
import { shrink } from './shrink.ts';

const { faults } = BUILTINS;

/** The toy protocol in an environment that behaves differently. */
function planted(name: string, change: () => Partial<Env<Json, Command, { readonly resendMs: number }>>): AnyProtocol {
  return protocol<Json, Command, { readonly resendMs: number }>({
    ...toy,
    name,
    create: (env) => toy.create({ ...env, ...change() }),
  });
}
const forgetful = planted('forgetful', () => ({ persist: () => undefined }));
const deaf = planted('deaf', () => ({ setTimer: () => undefined }));

test('the same case gives the same bytes, from its seed and from its file', async () => {
  const record = async (hunted: ReturnType<typeof drawCase>) => {
    const lines: string[] = [];
    await runCase(NODE_BYTES, toy, hunted, { detail: 'messages', see: (event) => lines.push(JSON.stringify(event)) });
    return lines.join('\n');
  };
  for (const seed of ['1', '2']) {
    const hunted = drawCase(toy, {}, seed, faults);
    const first = await record(hunted);
    expect(first.length).toBeGreaterThan(10_000);
    expect((await record(JSON.parse(JSON.stringify(hunted)) as typeof hunted)) === first).toBe(true);
  }
});

test('the toy keeps what it claims', async () => {
  for (const seed of ['1', '2', '3']) {
    const { violations } = await huntCase(NODE_BYTES, toy, {}, seed);
    expect([seed, violations]).toEqual([seed, []]);
  }
});

test('the toy is found to stand still without its first member, but not without another one', async () => {
  const hunted = drawCase(toy, {}, '1', faults);
  const without = (node: string, protocol: AnyProtocol = toy) =>
    runCase(NODE_BYTES, protocol, {
      ...hunted,
      options: {},
      faults: [{ atMs: 2_000, name: 'crash', params: { value: node, disk: 'flip-bit', for: '1s' } }],
    });
  const checks = (sightings: readonly Sighting[]) => sightings.map(({ check }) => check);
  const still = await without('n1');
  expect([checks(still.violations), checks(still.findings)]).toEqual([[], ['liveness']]);
  // One that does not say that it is blocking is expected to go on.
  const silent = await without('n1', { ...toy, blocking: false });
  expect([checks(silent.violations), checks(silent.findings)]).toEqual([['liveness'], []]);
  const other = await without('n2');
  expect([other.violations, other.findings]).toEqual([[], []]);
});

test('one that forgets is found, and what is left of its case is small and still fails', async () => {
  const hunted = await huntCase(NODE_BYTES, forgetful, {}, '2');
  const [first] = hunted.violations;
  expect(hunted.violations.map(({ check }) => check)).toContain('prefix-agreement');
  const check = first?.check ?? '';
  const small = await shrink(hunted.hunted, check, 40, (candidate) => runCase(NODE_BYTES, forgetful, candidate));
  expect(small.runs).toBeLessThanOrEqual(40);
  expect(small.hunted.violations.map((violation) => violation.check)).toContain(check);
  expect(small.hunted.hunted.faults.length).toBeLessThanOrEqual(3);
  expect(small.hunted.hunted.nodes).toBeLessThanOrEqual(hunted.hunted.nodes);
  expect(
    (
      await runCase(
        NODE_BYTES,
        forgetful,
        JSON.parse(JSON.stringify(small.hunted.hunted)) as typeof small.hunted.hunted,
      )
    ).violations,
  ).toEqual(small.hunted.violations);
});

test('a node that loses its disk stays a minority while its case is made smaller', async () => {
  const failed = await huntCase(NODE_BYTES, forgetful, {}, '2');
  const nodesLeft = async (disk: string) => {
    const faults = [{ atMs: 1, name: 'crash', params: { value: 'n1', disk } }];
    const large = { ...failed.hunted, nodes: 5, spares: 0, faults };
    const small = await shrink(large, 'prefix-agreement', 40, (hunted) =>
      Promise.resolve({ ...failed, hunted, violations: hunted.faults.length > 0 ? failed.violations : [] }),
    );
    return small.hunted.hunted.nodes;
  };
  expect([await nodesLeft('keep'), await nodesLeft('wipe')]).toEqual([1, 3]);
});

test('one that does not go on is found', async () => {
  const seen = await Promise.all(['1', '2'].map((seed) => huntCase(NODE_BYTES, deaf, {}, seed)));
  expect(seen.flatMap(({ violations }) => violations.map(({ check }) => check))).toContain('liveness');
});

test('a violation of what is not claimed is a finding', async () => {
  const humble: AnyProtocol = { ...forgetful, claims: () => [] };
  const { violations, findings } = await huntCase(NODE_BYTES, humble, {}, '2');
  expect(violations).toEqual([]);
  expect(findings.map(({ check }) => check)).toContain('prefix-agreement');
});

test('a machine that throws is a violation, and options that cannot be are refused', async () => {
  const thrower: AnyProtocol = {
    ...toy,
    name: 'thrower',
    create: () => {
      throw new Error('boom');
    },
  };
  expect((await huntCase(NODE_BYTES, thrower, {}, '1')).violations).toMatchObject([
    { check: 'assertion', because: expect.stringContaining('boom') as string },
  ]);
  await expect(huntCase(NODE_BYTES, toy, { resendsMs: 3 }, '1')).rejects.toThrow(/toy: resendsMs: unknown option/);
});
