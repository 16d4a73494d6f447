// `lab doctor`: says what this machine has for the lab. For what is missing it says what needs it, and how to get it.

import { existsSync } from 'node:fs';
import { EXIT } from '../../errors.ts';
import { wrapped } from '../../format/text.ts';
import { findCompose } from '../../runners/services/compose.ts';
import type { Examined } from '../json-documents.ts';
import { printJson } from '../shared/output.ts';
import { terminalColumns, toStdout } from '../shared/terminal.ts';
import { examineDocker, otherContexts } from './docker.ts';
import { type Finding, findingOf, ok } from './finding.ts';
import {
  examineCores,
  examineDisk,
  examineLoopback,
  examineNode,
  examineReceiveBuffer,
  examineTimers,
} from './machine.ts';
import { examineMachines } from './machines.ts';
import { examineIproute, examineNamespaces, examineNetem, examineVirtualTime } from './namespaces.ts';

export type DoctorFlags = { readonly out: string; readonly json: boolean; readonly machines?: string };

type Look = {
  readonly name: string;
  readonly neededFor: string;
  readonly look: (out: string) => Finding | Promise<Finding>;
};

const BROWSERS = [
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

async function examineCompose(): Promise<Finding> {
  try {
    return ok(`version ${(await findCompose()).version}`);
  } catch (error) {
    return findingOf(error);
  }
}

function examineBrowser(): Finding {
  const path = BROWSERS.find((candidate) => existsSync(candidate));
  return path === undefined
    ? {
        state: 'warning',
        found: 'not found',
        remedy: 'Debian: apt install chromium, Ubuntu: snap install chromium; any browser opens a report',
      }
    : ok(path);
}

const looks = (): readonly Look[] => [
  { name: 'Node.js', neededFor: 'everything', look: examineNode },
  { name: 'cores', neededFor: 'figures of real processes', look: examineCores },
  { name: 'timers', neededFor: 'figures of real processes', look: examineTimers },
  { name: 'loopback', neededFor: '--on local, lab cluster', look: examineLoopback },
  { name: 'disk fsync', neededFor: 'figures of real processes', look: examineDisk },
  { name: 'receive buffer', neededFor: 'high rates', look: examineReceiveBuffer },
  { name: 'iproute2', neededFor: '--on netns', look: examineIproute },
  { name: 'namespaces', neededFor: '--on netns', look: examineNamespaces },
  { name: 'netem', neededFor: '--on netns, links shaped by the kernel', look: examineNetem },
  { name: 'virtual time', neededFor: '--on netns --virtual-time', look: examineVirtualTime },
  { name: 'Docker', neededFor: '--on docker', look: () => examineDocker() },
  ...otherContexts().map((name) => ({
    name: `context ${name}`,
    neededFor: '--on docker there',
    look: () => examineDocker(name),
  })),
  { name: 'Docker Compose', neededFor: 'lab up', look: examineCompose },
  { name: 'Chromium', neededFor: "the report page's own tests", look: examineBrowser },
];

/** One after the other, so that no measurement disturbs another. */
async function examine(out: string): Promise<readonly Examined[]> {
  const examined: Examined[] = [];
  for (const { name, neededFor, look } of looks()) examined.push({ name, neededFor, ...(await look(out)) });
  return examined;
}

/** Returns the exit code: `machineLacks` when something is missing without which runs fail. */
export async function showMachine({ out, json, machines }: DoctorFlags): Promise<number> {
  const examined = await (machines === undefined ? examine(out) : examineMachines(machines));
  const wide = Math.max(...examined.map(({ name }) => name.length));
  if (json) printJson<'doctor'>({ examined });
  else {
    for (const { name, neededFor, state, found, remedy } of examined) {
      const indent = wide + 11;
      const lines = [
        `${state.padEnd(7)}  ${name.padEnd(wide)}  ${found}`,
        ...(remedy === null ? [] : [`${' '.repeat(indent)}for ${neededFor}: ${remedy}`]),
      ];
      for (const line of lines) toStdout(`${wrapped(line, terminalColumns(), indent)}\n`);
    }
  }
  return examined.some(({ state }) => state === 'missing') ? EXIT.machineLacks : EXIT.ok;
}
