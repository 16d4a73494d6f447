// Runs `lab gate --sim` in a folder with one small experiment, if wanted with a text of the sources replaced.

import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { runLab } from './lab-in-process.ts';
import type { Replacement } from './planting.ts';
import { ROOT } from './tree.ts';

export const SEEDS = 6;
export const EXPERIMENT = `
name: small
protocols: [raft]
nodes: 5
network: { wan: aws-5 }
load: { rate: 50/s, keys: 20, timeout: 1s }
run: { warmup: 2s, measure: 2s, settle: 1s }
`;

type Finding = {
  readonly label: string;
  readonly figure: string;
  readonly kind: string;
  readonly call: string;
  readonly share: number | null;
};

/** Adds a flush to each commit. */
export const FSYNC: Replacement = {
  file: '/node/protocols/raft/log.ts',
  from: '    while (this.commitIndex < index) {',
  to:
    '    if (this.commitIndex < index) this.env.persist({ truncateFrom: this.lastIndex + 1 });\n    ' +
    'while (this.commitIndex < index) {',
};

const PRELOAD = `--import=${join(import.meta.dirname, 'plant-preload.ts')}`;

/** begin() makes the baseline from SEEDS runs of EXPERIMENT with unchanged sources. */
export function openGate() {
  const folder = mkdtempSync(join(tmpdir(), 'lab-gate-'));
  const place = (name: string) => join(folder, name);

  /** The plant reaches only the processes that simulate, not this one. */
  const lab = (argv: readonly string[], plant: Replacement | null = null) => {
    // A process that never loads the file would run without the plant.
    if (plant !== null) expect(readFileSync(join(ROOT, plant.file), 'utf8')).toContain(plant.from);
    return runLab(folder, argv, plant === null ? {} : { LAB_PLANT: JSON.stringify([plant]), NODE_OPTIONS: PRELOAD });
  };

  const gate = (argv: readonly string[], plant: Replacement | null = null) =>
    lab(['gate', '--sim', '--experiments', 'experiments', '--baselines', 'baselines', ...argv], plant);

  const findings = async (
    plant: Replacement | null,
    argv: readonly string[] = [],
  ): Promise<{
    readonly code: number;
    readonly verdict: string;
    readonly all: readonly Finding[];
    readonly called: (call: string) => readonly string[];
  }> => {
    const { code, stdout, stderr } = await gate(['--json', ...argv], plant);
    expect(stderr).not.toMatch(/bug:|error:/);
    const { verdict, findings: all } = JSON.parse(stdout) as {
      readonly verdict: string;
      readonly findings: readonly Finding[];
    };
    return {
      code,
      verdict,
      all,
      called: (call) => all.filter((finding) => finding.call === call).map(({ figure }) => figure),
    };
  };

  const begin = async () => {
    mkdirSync(place('experiments'));
    writeFileSync(place('experiments/small.yaml'), EXPERIMENT);
    const { code, stderr } = await gate(['--update', '--seeds', String(SEEDS), '--because', 'the first one', '--json']);
    expect(code, stderr).toBe(0);
  };
  return { folder, place, lab, gate, findings, begin };
}
