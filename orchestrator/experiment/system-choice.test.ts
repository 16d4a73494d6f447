// What a system of others meets on each runner, and what planning refuses to do to it.

import { expect, test } from 'vitest';
import { BUILTINS } from '../builtins.ts';
import { LabError } from '../errors.ts';
import type { Plan } from '../kinds.ts';
import { readSystem } from '../systems/system-file.ts';
import { systemOf } from '../systems/system.ts';
import { ExperimentDocument } from './document.ts';
import { parseExperiment } from './experiment.ts';
import { makePlans, type PlanRequest } from './plan.ts';

const SYSTEM = systemOf(readSystem(ExperimentDocument.parse('system: s\nstart: x\nclient: etcd\n', 's.yaml')));
const UNDELAYED = /^links in user space delay only what clients send/;

/** The plan, or the error with which planning ends. */
function planned(more: string, on: Pick<PlanRequest, 'runner' | 'shaper'>): Plan | string {
  const experiment = parseExperiment(`name: a\nprotocols: [s]\nnodes: 3\n${more}\n`, 'x.yaml', {
    ...BUILTINS,
    systems: [SYSTEM],
  });
  try {
    return makePlans(experiment, { ...on, supports: new Set(['cut', 'limit', 'crash', 'restart']) })[0] as Plan;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return error.message;
  }
}

test.each([
  ['local', 'userspace', false],
  ['docker', 'userspace', false],
  ['docker', 'tc', true],
  ['netns', 'tc', true],
])('on %s by %s, the links of a system are shaped, and can be cut: %s', (runner, shaper, isShaped) => {
  const warnings = (planned('', { runner, shaper }) as Plan).warnings.filter((warning) => UNDELAYED.test(warning));
  expect(warnings).toHaveLength(isShaped ? 0 : 1);
  const cut = planned('faults: [{ at: 1s, partition: n1 | n2 n3, for: 1s }]', { runner, shaper });
  if (isShaped) expect(cut).toMatchObject({ label: 's' });
  else expect(cut).toMatch(/s sends past the links that are made in user space/);
});

test('its data is on the disk of the machine, so no container limits it', () => {
  expect(planned('limits: { disk: 5MiB }', { runner: 'docker', shaper: 'tc' })).toMatch(
    /^x\.yaml:4:17: limits\.disk: s has its data on the disk of the machine/,
  );
});

const NETNS = { runner: 'netns', shaper: 'tc' };

test.each([
  ['faults: [{ at: 4s, crash: all, disk: lose-unsynced, for: 1s }]', /^crash at 4s: disk: lose-unsynced is not inj/],
  ['phases: [{ name: a, for: 3s, faults: [{ crash: n1, disk: lose-unsynced }] }]', /lose-unsynced is not injected/],
  ['disk: { fsync: 20ms }', /^disk.fsync is not injected/],
  ['disk: { compactAfter: 1MiB }\ncpu: { message: 1ms }', /^disk.compactAfter, cpu: not applied/],
  ['network: { frame: 1400B, parity: 3% }', /^network.frame, network.parity: not applied/],
  ['load: { path: udp, batch: 4, atFollower: redirect }', /^load.path, load.batch, load.atFollower: not applied/],
  ['load: { retry: 1s }', /^load.retry: not applied/],
])('what it does not get is said: %s', (asked, warning) => {
  expect((planned(asked, NETNS) as Plan).warnings).toContainEqual(expect.stringMatching(warning));
});

test('a plain crash asks for nothing that it does not get', () => {
  expect((planned('faults: [{ at: 4s, crash: all, for: 1s }]', NETNS) as Plan).warnings).toEqual([]);
});
