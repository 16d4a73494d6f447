// Derives load.retry and load.timeout from the expected latency, where the experiment leaves them out.
//
// A retry that fires before a healthy commit can finish measures the client, not the protocol. But after a fault, tail
// latency and errors depend on both settings, so each protocol having its own would rank them by their clients. All
// protocols at one point of a sweep therefore get the settings that the slowest of them needs.

import { subjectOf } from '../builtins.ts';
import type { Experiment, Variant } from '../experiment/experiment.ts';
import type { Plan } from '../kinds.ts';
import { slowestCommit, type SlowestCommit } from './slowest-commit.ts';

const LEAST_TIMEOUT_MS = 5_000;
const ATTEMPTS_PER_TIMEOUT = 4;
/** Derived times are rounded up to this, so that a small change of the network leaves the clients as they are. */
const STEP_MS = 250;

type Commit = SlowestCommit & { readonly label: string; readonly isSystem: boolean };

/** plansOf: the plans of an experiment with its settings as they are; once: of one repetition. */
export function planWithClientDefaults(
  experiment: Experiment,
  plansOf: (experiment: Experiment, once: boolean) => readonly Plan[],
): Plan[] {
  const drafts = experiment.variants.map((variant) => ({
    variant,
    commits: plansOf({ ...experiment, variants: [variant] }, true).map((plan) => ({
      ...slowestCommit(plan, subjectOf(plan, experiment.registry)),
      label: plan.label,
      isSystem: plan.system !== undefined,
    })),
  }));
  const byLabel = new Map(
    drafts.flatMap((draft) => draft.commits.map((commit) => [commit.label, { ...draft, commit }])),
  );
  const variants = drafts.map(({ variant, commits }) => withClientTimes(variant, commits));
  return plansOf({ ...experiment, variants }, false).map((plan) => {
    const draft = byLabel.get(plan.label);
    const warnings = draft === undefined ? [] : warningsOf(plan, draft.variant, draft.commit, draft.commits);
    return { ...plan, load: { ...plan.load, avoid: 'silent' }, warnings: [...plan.warnings, ...warnings] };
  });
}

function givesTimeout({ document, settings }: Variant): boolean {
  const { load } = document.data as { readonly load?: { readonly timeout?: unknown } };
  return load?.timeout !== undefined || settings.load.timeout !== LEAST_TIMEOUT_MS;
}

function slowestOf(commits: readonly Commit[]): Commit {
  return commits.reduce((slowest, commit) => (commit.allowedMs > slowest.allowedMs ? commit : slowest));
}

function withClientTimes(variant: Variant, commits: readonly Commit[]): Variant {
  const { load, run } = variant.settings;
  const neededMs = Math.ceil(slowestOf(commits).allowedMs / STEP_MS) * STEP_MS;
  const timeout = givesTimeout(variant)
    ? load.timeout
    : Math.min(run.settle ?? Infinity, Math.max(LEAST_TIMEOUT_MS, ATTEMPTS_PER_TIMEOUT * neededMs));
  const retry = load.retry ?? Math.min(timeout, Math.max(timeout / ATTEMPTS_PER_TIMEOUT, neededMs));
  return { ...variant, settings: { ...variant.settings, load: { ...load, timeout, retry } } };
}

function warningsOf({ load, schedule }: Plan, given: Variant, own: Commit, all: readonly Commit[]): readonly string[] {
  const inSeconds = (ms: number) => `${Number((ms / 1000).toPrecision(3))} s`;
  const healthy = `a commit without any fault can take ${inSeconds(own.expectedMs ?? 0)}`;
  if ((own.expectedMs ?? 0) > load.timeoutMs) {
    const key = givesTimeout(given) ? 'load.timeout' : 'run.settle';
    return [`clients give up after ${inSeconds(load.timeoutMs)}, but ${healthy}: raise ${key}, or leave it out`];
  }
  if ((own.expectedMs ?? 0) > load.retryMs)
    return [`clients retry after ${inSeconds(load.retryMs)}, but ${healthy}: raise load.retry, or leave it out`];
  if (own.isSystem && (given.settings.load.retry ?? Infinity) < load.timeoutMs)
    return ['load.retry: not applied to a third-party system, which cannot deduplicate a request'];
  if (schedule.length === 0 || own.isSystem || load.retryMs >= load.timeoutMs) return [];
  const systems = all.filter(({ isSystem }) => isSystem).map(({ label }) => label);
  if (systems.length === 0) return [];
  return [
    `clients retry an unanswered request after ${inSeconds(load.retryMs)}, but not those of ${systems.join(', ')}, ` +
      `which cannot deduplicate it; for equal clients during faults, set load.retry to ${load.timeoutMs}ms`,
  ];
}
