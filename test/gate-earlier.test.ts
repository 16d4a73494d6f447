// `lab gate --sim` with baselines of an earlier version (earlier-gate/, written by commit cf668f3): the lab's
// changes since then fail nothing, and a user's regression still does.

import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Replacement } from './planting.ts';
import { openGate } from './simulated-gate.ts';

const { folder, place, gate, findings } = openGate();
cpSync(join(import.meta.dirname, 'earlier-gate'), folder, { recursive: true });
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let plugins = 0;
/** The flags for the plug-in, with one text in it replaced. */
function plugin(from = 'timer() {}', to = from): readonly string[] {
  const text = readFileSync(place('primary.txt'), 'utf8');
  expect(text).toContain(from);
  const file = `primary-${++plugins}.ts`;
  writeFileSync(place(file), text.replace(from, to));
  return ['--plugin', file];
}

test('unchanged code passes, is credited with nothing, and is told what changed and how to renew', async () => {
  const { code, stdout } = await gate(plugin());
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^ok: /m)]);
  expect(stdout).toMatch(/^far-apart-regions primary +\d+ identical$/m);
  expect(stdout).toMatch(/baseline is of an earlier version of the lab/);
  expect(stdout).toMatch(/^note {2}raft: the lab has since changed/m);
  expect(stdout).toMatch(/on unchanged code: lab gate --sim .*--plugin primary-1.ts --update --because/);
});

test("a plug-in's longer messages fail, though they are smaller than what the frame header has lost", async () => {
  const { code, called } = await findings(
    null,
    plugin("send('n1', { slot })", "send('n1', { slot, pad: 'xxxxxxxx' })"),
  );
  expect([code, called('regressed')]).toEqual([2, ['bytesPerCommit']]);
});

test('a built-in protocol fails where its latency has left the optimum', async () => {
  const allMustAnswer: Replacement = {
    file: '/node/kit/quorum.ts',
    from: 'return held[quorum - 1] ?? 0;',
    to: 'return held.at(-1) ?? 0;',
  };
  const { code, called } = await findings(allMustAnswer, plugin());
  expect([code, called('regressed')]).toEqual([2, expect.arrayContaining(['commit.p50'])]);
});

test('once renewed, the baselines are compared like any other', async () => {
  const renewed = [...plugin(), '--baselines', 'renewed'];
  cpSync(place('baselines'), place('renewed'), { recursive: true });
  expect((await gate([...renewed, '--update', '--because', 'a new lab'])).code).toBe(0);
  const { code, stdout } = await gate(renewed);
  expect(code).toBe(0);
  expect(stdout).not.toMatch(/note|within|beyond/);
});
