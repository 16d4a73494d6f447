// Runs experiments in the simulator and judges them, for tests of figures.

import type { Registry } from '../orchestrator/builtins.ts';
import { named } from '../orchestrator/builtins.ts';
import { parseExperiment } from '../orchestrator/experiment/experiment.ts';
import { makePlans, type PlanRequest } from '../orchestrator/experiment/plan.ts';
import { judge } from '../orchestrator/judge.ts';
import type { LabEvent, Plan, Summary } from '../orchestrator/kinds.ts';
import { NODE_BYTES } from '../orchestrator/runners/bytes.ts';
import { createSimulator } from '../orchestrator/simulate.ts';

export function simulatorOf(registry: Registry): {
  readonly plansOf: (text: string, request?: Partial<PlanRequest>) => readonly Plan[];
  readonly run: (plan: Plan, seen?: (event: LabEvent) => void) => Promise<Summary>;
} {
  const simulator = createSimulator(NODE_BYTES, () => Promise.resolve(), registry);
  return {
    plansOf: (text, request = {}) =>
      makePlans(parseExperiment(text, 'a.yaml', registry), { runner: 'sim', supports: simulator.supports, ...request }),
    run: async (plan, seen = () => undefined) => {
      const judgement = judge(plan, {
        protocol: named(registry.protocols, plan.protocol, 'protocol'),
        workload: named(registry.workloads, plan.load.workload, 'workload'),
        checks: [],
      });
      await simulator.run(plan, {
        folder: '',
        stop: { requested: false },
        progress: () => undefined,
        emit: (event) => {
          judgement.observe(event);
          seen(event);
        },
      });
      return judgement.finish(false);
    },
  };
}
