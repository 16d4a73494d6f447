// Tests which comparisons of protocols and third-party systems are refused, and what is said of the others.

import { expect, test } from 'vitest';
import { LabError } from '../../errors.ts';
import { parseExperiment } from '../../experiment/experiment.ts';
import { makePlans } from '../../experiment/plan.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { checkConditions, type Permission } from './equal-conditions.ts';

const { registry } = await loadPlugins([]);
const FALLBACK: Permission = { isRunnerChosen: false, kernelRemedy: 'run the build' };
const CHOSEN: Permission = { isRunnerChosen: true, kernelRemedy: null };

function plansOf(protocols: string, more: string, runner = 'local') {
  const experiment = parseExperiment(`name: a\nprotocols: [${protocols}]\nnodes: 3\n${more}`, 'x.yaml', registry);
  return makePlans(experiment, { runner, shaper: runner === 'local' ? 'userspace' : 'tc', supports: new Set() });
}

function outcomeOf(...words: Parameters<typeof checkConditions>): string {
  try {
    return checkConditions(...words).join('\n');
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return `error: ${error.message}; hint: ${error.hint}`;
  }
}

test.each([
  'network: { wan: aws-5 }',
  'network: { rtt: 2 }',
  'network: { loss: 0.1% }',
  'network: { jitter: 1ms }',
  'network: { bandwidth: 1gbit }',
  'network: { links: { n1 -> n2: { duplicate: 1% } } }',
  'network: { schedule: [{ at: 1s, links: n1 - n2, delay: 50ms }] }',
  'sweep: { network.loss: [0%, 1%] }',
])('without netem, %s is refused, unless the user chose loopback', (more) => {
  const plans = plansOf('etcd, raft', more);
  expect(outcomeOf(plans, FALLBACK)).toMatch(/^error: unequal .* of etcd, but does so for raft; hint: run the build/);
  expect(outcomeOf(plans, CHOSEN)).toMatch(/^warning: unequal conditions/);
  expect(outcomeOf(plansOf('etcd, raft', more, 'netns'), CHOSEN)).toBe('');
});

test('on a plain LAN nothing is unequal, and systems alone get a warning', () => {
  expect(outcomeOf(plansOf('etcd, raft', ''), FALLBACK)).toBe('');
  expect(outcomeOf(plansOf('etcd, nats', 'network: { rtt: 50 }'), FALLBACK)).toMatch(/^warning: .* of etcd, nats, so/);
});

test.each([
  ['clocks: { n3: { drift: 200ppm } }', 'leave out --drift'],
  ['disk: { fsync: 5ms }', 'leave out disk.fsync'],
])('%s is unequal on every runner', (more, hint) => {
  expect(outcomeOf(plansOf('raft, etcd', more, 'netns'), CHOSEN)).toContain(`for raft; hint: ${hint}`);
  expect(outcomeOf(plansOf('etcd', more, 'netns'), CHOSEN)).toMatch(/^warning: /);
});

test('the plan of a system has the links and clocks that it really meets', () => {
  const [etcd, raft] = plansOf('etcd, raft', 'network: { rtt: 300 }\nclocks: { drift: 9ppm }');
  const seen = [etcd, raft].map((plan) => [plan?.links['n1']?.['n2']?.delayMs, plan?.nodes[0]?.clock.driftPpm]);
  expect(seen).toEqual([
    [undefined, 0],
    [150, 9],
  ]);
  expect(etcd?.links['dc1']?.['n2']?.delayMs).toBe(150);
  expect(etcd?.options).toMatchObject({ election: 1000 });
});

test('failureDetection sets the timeouts of systems, and those that keep theirs are named', () => {
  const plans = plansOf(
    'etcd, zookeeper, nats, { etcd: { heartbeat: 5, election: 50 }, as: own }',
    'failureDetection: 333ms',
  );
  expect(plans[0]?.options).toMatchObject({ election: 333, heartbeat: 33 });
  expect(plans[1]?.options).toMatchObject({ tick: 67 });
  expect(outcomeOf(plans, FALLBACK)).toMatch(/^warning: failureDetection does not change the timeouts of nats, own /);
  expect(plansOf('zookeeper', '')[0]?.options).toMatchObject({ tick: 2000 });
});
