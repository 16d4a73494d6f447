// Tests which answers of a system stand for its commits.

import { expect, test } from 'vitest';
import { BUILTINS } from '../builtins.ts';
import { ExperimentDocument } from '../experiment/document.ts';
import { parseExperiment } from '../experiment/experiment.ts';
import { makePlans } from '../experiment/plan.ts';
import type { LabEvent, Plan } from '../kinds.ts';
import { readSystem } from '../systems/system-file.ts';
import { systemOf } from '../systems/system.ts';
import { Measurement } from './measurement.ts';

test('the restart before the last reads is no gap between commits', () => {
  const system = systemOf(readSystem(ExperimentDocument.parse('system: s\nstart: x\nclient: etcd\n', 's.yaml')));
  const text = 'name: a\nprotocols: [s]\nrun: { warmup: 0s, measure: 1s }\n';
  const experiment = parseExperiment(text, 'a.yaml', { ...BUILTINS, systems: [system] });
  const [plan] = makePlans(experiment, { runner: 'local', supports: new Set() });
  const measurement = new Measurement(plan as Plan, system, false);
  const see = (atMs: number, event: object) =>
    measurement.observe({ atMs, node: 'load', life: 0, sequence: 0, ...event } as LabEvent);
  const read = (atMs: number) => {
    const [client, id] = ['c', `c:${atMs}`];
    see(atMs, {
      type: 'invoke',
      client,
      region: 'lan',
      intendedMs: atMs,
      command: { id, op: { type: 'get', key: 'k' } },
    });
    see(atMs, { type: 'reply', client, id, reply: { outcome: 'ok', value: null, at: { epoch: 0, slot: atMs } } });
  };
  for (let atMs = 0; atMs < 1_000; atMs += 100) read(atMs);
  see(3_000, { type: 'read-back', nodes: [] });
  read(3_000);
  expect(measurement.finish(false).metrics['outage.steady']?.value).toBe(100);
});
