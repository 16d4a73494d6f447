// `lab calibrate`: saturates real processes with values of three sizes, and fits the simulator to the smallest and the
// largest. The size between them shows how well the model holds.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CpuCosts } from '../../../sim/processor.ts';
import { named, type Registry } from '../../builtins.ts';
import { EXIT, LabError } from '../../errors.ts';
import { parseExperiment } from '../../experiment/experiment.ts';
import { makePlans } from '../../experiment/plan.ts';
import { type Group, groupsOf, planOf, valueOf } from '../../format/groups.ts';
import { alignedRows } from '../../format/plain-table.ts';
import { judge } from '../../judge.ts';
import type { Plan, RunContext, Runner, Summary } from '../../kinds.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { protocolAndWorkload } from '../../runners/results/rejudge.ts';
import type { Calibration } from '../../studies/calibration.ts';
import { fitCosts } from '../../studies/calibration.ts';
import { exclusionOf, violatedClaims } from '../../studies/excluded-runs.ts';
import { chosenRunners } from '../run/choose.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson } from '../shared/output.ts';
import { type Report, showProgress } from '../shared/progress.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';

export type CalibrateFlags = {
  readonly repeat: number;
  readonly json: boolean;
  readonly set: readonly string[];
  readonly plugin: readonly string[];
};

const SIZES = ['16B', '1KiB', '4KiB'];
const EXPERIMENT = {
  name: 'calibration',
  nodes: 3,
  network: { wan: 'lan', scale: 0 },
  load: { rate: 'max', connections: 64, path: 'udp', target: 'leader', keys: 100, reads: '0%' },
  run: { warmup: '3s', measure: '3s' },
  sweep: { 'load.value': SIZES },
};
/** The simulator needs no time to warm up, and has no noise. */
const SIMULATED = { runner: 'sim', shaper: 'sim', warmupMs: 300, measureMs: 1500 };

/** Returns the exit code. */
export async function calibrate(protocols: readonly string[], flags: CalibrateFlags, stop: Stop): Promise<number> {
  const plugins = await loadPlugins(flags.plugin);
  const { registry } = plugins;
  for (const name of protocols) named(registry.protocols, name, 'protocol');
  const [sim, local] = chosenRunners({ on: 'sim,local' }, plugins) as [Runner, Runner];
  const experiment = parseExperiment(JSON.stringify({ ...EXPERIMENT, protocols }), 'calibration', registry, flags.set);
  const plans = makePlans(experiment, { runner: local.name, supports: local.supports, repeat: flags.repeat });
  const summaries: Summary[] = [];
  // In turn, so that a busy minute does not fall on one size alone.
  const steps = plans
    .sort((a, b) => a.repetition - b.repetition)
    .map((plan) => ({
      title: `${plan.label} (repetition ${plan.repetition})`,
      run: async (progress: Report) => {
        if (!stop.requested) summaries.push(await measure(plan, local, registry, { stop, progress }));
      },
    }));
  await showProgress(steps, process.stdout.isTTY && !flags.json, true);
  if (stop.requested) return EXIT.interrupted;
  for (const run of summaries) if (!run.publishable) toStderr(`warning: ${run.plan.label}: ${exclusionOf(run)}\n`);
  const isViolated = violatedClaims(summaries).length > 0;
  const simulate = async (group: Group, cpu: CpuCosts) => {
    const plan = { ...planOf(group), ...SIMULATED, fsyncMs: valueOf(group, 'fsync.p50') ?? 0, cpu };
    const { metrics } = await measure(plan, sim, registry, { stop, progress: () => undefined });
    return Math.max(1, metrics['throughput']?.value ?? 0);
  };
  const calibrations: Calibration[] = [];
  for (const protocol of isViolated ? [] : protocols) {
    const found = await fitted(groupsOf(summaries.filter(({ plan }) => plan.protocol === protocol)), simulate);
    if (stop.requested) return EXIT.interrupted;
    calibrations.push(found);
    if (!flags.json) toStdout(textOf(found));
  }
  if (flags.json) printJson<'calibrate'>({ calibrations });
  return isViolated ? EXIT.claimViolated : EXIT.ok;
}

/** groups: one for each size. */
async function fitted(
  groups: readonly Group[],
  simulate: (group: Group, cpu: CpuCosts) => Promise<number>,
): Promise<Calibration> {
  const [small, large] = [groups[0], groups.at(-1)] as [Group, Group];
  const realOf = (group: Group) => valueOf(group, 'throughput') ?? 0;
  const idle = groups.find((group) => realOf(group) === 0);
  if (idle !== undefined)
    throw new LabError(
      'machine-lacks',
      `${idle.label} committed nothing on real processes`,
      'end other work on this machine, or --set load.connections=8',
    );
  const costs = await fitCosts({ small: realOf(small), large: realOf(large) }, async (cpu) => ({
    small: await simulate(small, cpu),
    large: await simulate(large, cpu),
  }));
  const sizes: Calibration['sizes'][number][] = [];
  for (const group of groups) {
    const use = group === small || group === large ? 'fitted' : 'predicted';
    sizes.push({ label: group.label, real: realOf(group), simulated: await simulate(group, costs), use });
  }
  return { protocol: planOf(small).protocol, costs, sizes };
}

function textOf({ costs, sizes }: Calibration): string {
  const rows = [['commits/s', 'real', 'simulated', 'ratio', '']];
  for (const { label, real, simulated, use } of sizes)
    rows.push([label, real.toFixed(0), simulated.toFixed(0), (simulated / real).toFixed(2), use]);
  const inUs = (ms: number) => `${(1000 * ms).toFixed(1)}us`;
  const line = `cpu: { message: ${inUs(costs.messageMs)}, kilobyte: ${inUs(costs.kilobyteMs)} }`;
  return `${[...alignedRows(rows, (column) => column > 0 && column < 4), line].join('\n')}\n\n`;
}

/** Keeps no file: with large values, the events of all runs would take gigabytes. */
async function measure(
  plan: Plan,
  runner: Runner,
  registry: Registry,
  context: Pick<RunContext, 'stop' | 'progress'>,
): Promise<Summary> {
  const folder = mkdtempSync(join(tmpdir(), 'lab-calibrate-'));
  const judgement = judge(plan, { ...protocolAndWorkload(plan, registry, folder), checks: registry.checks });
  try {
    await runner.run(plan, { ...context, folder, emit: (event) => judgement.observe(event) });
    return judgement.finish(context.stop.requested);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
