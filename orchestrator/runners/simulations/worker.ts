// A worker process that runs plans in the simulator. It reads a plan from each line of stdin, writes its figures as a
// line to stdout, and ends at the end-of-file. Arguments: the modules of plug-ins.

import { createInterface } from 'node:readline';
import { named } from '../../builtins.ts';
import { LabError } from '../../errors.ts';
import { isViolation, judge } from '../../judge.ts';
import type { Plan } from '../../kinds.ts';
import { ElectionTimes } from '../../metrics/elections/election-times.ts';
import { createSimulator } from '../../simulate.ts';
import type { Swap } from '../../spool/spool.ts';
import { valueOf } from '../../studies/gate/figures.ts';
import { NODE_BYTES } from '../bytes.ts';
import { heapMemory } from '../heap.ts';
import { loadPlugins } from '../plugins/with-sinks.ts';
import { withSwap } from '../swap-file.ts';
import type { WorkerLine } from './pool.ts';

const { registry } = await loadPlugins(process.argv.slice(2));
const simulator = createSimulator(NODE_BYTES, () => Promise.resolve(), registry, heapMemory);

async function measure(planned: Plan, swap: Swap): Promise<WorkerLine> {
  // No figure needs every message. Only the attribution of latency does, which nobody asks for here.
  const plan: Plan = { ...planned, detail: 'sampled' };
  const judgement = judge(plan, {
    protocol: named(registry.protocols, plan.protocol, 'protocol'),
    workload: named(registry.workloads, plan.load.workload, 'workload'),
    checks: registry.checks,
    swap,
  });
  const elections = new ElectionTimes();
  await simulator.run(plan, {
    folder: '',
    stop: { requested: false },
    progress: () => undefined,
    emit: (event) => {
      judgement.observe(event);
      elections.observe(event);
    },
  });
  const { metrics, verdicts, baseline, missed, reasons = [] } = judgement.finish(false);
  const violated = verdicts.filter(isViolation).map(({ check, because }) => `${check}: ${because}`);
  return {
    figures: Object.fromEntries(Object.entries(metrics).map(([name, figure]) => [name, valueOf(figure)])),
    violated,
    invalid: violated.length > 0 ? [] : [...baseline.because, ...missed],
    newlyInvalid: reasons.filter(({ code }) => code === 'below-optimum').map(({ text }) => text),
    electionsMs: elections.finish().map((ms) => (Number.isFinite(ms) ? ms : null)),
  };
}

function failed(error: unknown): WorkerLine {
  if (error instanceof LabError) return { refused: { code: error.code, message: error.message, hint: error.hint } };
  return { bug: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}

for await (const line of createInterface({ input: process.stdin })) {
  const answer = await withSwap((swap) => measure(JSON.parse(line) as Plan, swap)).catch(failed);
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
