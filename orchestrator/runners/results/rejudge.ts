// Judges a recorded run again, as it was judged when it ran.

import { join } from 'node:path';
import type { AnySubject } from '../../../node/contract.ts';
import { type Registry, subjectOf } from '../../builtins.ts';
import { LabError } from '../../errors.ts';
import { judge } from '../../judge.ts';
import type { LabEvent, Plan, Summary } from '../../kinds.ts';
import { withSwap } from '../swap-file.ts';
import { isOlder } from './older-labs.ts';
import { damaged, readRunEvents } from './read-run.ts';

/**
 * recorded: the summary of that time. also: called with every event, after the judge. pause: awaited every few thousand
 * events.
 */
export async function rejudge(
  folder: string,
  plan: Plan,
  recorded: Summary,
  registry: Registry,
  also: (event: LabEvent) => void,
  pause?: () => Promise<void>,
): Promise<Summary> {
  const used = protocolAndWorkload(plan, registry, folder);
  return await withSwap(async (swap) => {
    const judgement = orDamaged(join(folder, 'plan.json'), () =>
      judge(plan, { ...used, checks: registry.checks, swap }, isOlder(recorded)),
    );
    const events = join(folder, 'events.ndjson');
    let line = 0;
    await readRunEvents(
      folder,
      (event) => {
        line++;
        orDamaged(`${events}:${line}`, () => judgement.observe(event));
        also(event);
      },
      undefined,
      pause,
    );
    return orDamaged(folder, () => judgement.finish(recorded.partial));
  });
}

/** What the run used. Throws a LabError when a plug-in is missing that brings it. */
export function protocolAndWorkload(
  plan: Plan,
  registry: Registry,
  folder: string,
): { readonly protocol: AnySubject; readonly workload: Registry['workloads'][number] } {
  return {
    protocol:
      plan.system === undefined
        ? known(registry.protocols, plan.protocol, 'protocol', folder)
        : subjectOf(plan, registry),
    workload: known(registry.workloads, plan.load.workload, 'workload', folder),
  };
}

/** The judge trusts the events of a runner. If it fails on recorded ones, somebody changed the file. */
function orDamaged<T>(place: string, judged: () => T): T {
  try {
    return judged();
  } catch (error) {
    // An error in the check of a plug-in says nothing about the file.
    if (error instanceof LabError) throw error;
    throw damaged(
      `${place} cannot be judged: ${(error as Error).message.split('\n')[0] ?? ''}`,
      'it was edited after the run, or another lab wrote it: run the plan again',
      error,
    );
  }
}

function known<T extends { readonly name: string }>(
  items: readonly T[],
  name: string,
  kind: string,
  folder: string,
): T {
  const found = items.find((item) => item.name === name);
  if (found === undefined) throw unknownHere(folder, kind, name);
  return found;
}

function unknownHere(folder: string, kind: string, name: string): LabError {
  return damaged(
    `${folder}: its ${kind} ${JSON.stringify(name)} is not known here`,
    'give the module that brings it with --plugin',
  );
}
