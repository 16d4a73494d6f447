// The name of an experiment and the label of a protocol are no input of a run.

import { expect, test } from 'vitest';
import { REGISTRY } from './run-plan.ts';
import { simulatorOf } from './simulated.ts';

const { plansOf, run } = simulatorOf(REGISTRY);

test.each(['raft', 'stick'])(
  'renaming leaves all metrics of %s identical, on slow and lossy links',
  async (protocol) => {
    const metricsUnder = async (name: string, label: string) => {
      const [plan] = plansOf(`
      name: ${name}
      protocols: [{ ${protocol}: {}, as: ${label} }]
      network: { wan: aws-5, links: { "* - *": { loss: 3%, rate: 5mbit } } }
      load: { rate: 50/s, value: 1200B }
      run: { warmup: 2s, measure: 3s }
      faults: [{ at: 1s, crash: any, for: 1s }]`);
      return (await run(plan!)).metrics;
    };
    expect(await metricsUnder('a-much-longer-name-than-the-other', 'with-a-label')).toEqual(
      await metricsUnder('x', 'y'),
    );
  },
);
