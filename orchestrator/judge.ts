// Turns the events of a run into its summary: figures, outages, verdicts and missed thresholds. It reads events only,
// and does not know whether time was virtual. A violated claim voids the figures; a violation of what the protocol does
// not claim is only a finding.

import type { AnySubject, Claim } from '../node/contract.ts';
import { CHECKS, isTraffic } from './checks/all.ts';
import { EXIT } from './errors.ts';
import type { Check, LabEvent, Plan, Summary, Verdict, Workload } from './kinds.ts';
import { Measurement } from './metrics/measurement.ts';
import { missedThresholds } from './metrics/thresholds.ts';
import type { Swap } from './spool/spool.ts';
import { durabilityOf, POWER_LOSS } from './systems/durability.ts';
import { ATTACHED } from './systems/spec.ts';

export type JudgeRegistry = {
  /** A protocol or a system. */
  readonly protocol: AnySubject;
  readonly workload: Workload;
  readonly checks: readonly Check[];
  /** Without it, all that is remembered of the commands stays in memory. */
  readonly swap?: Swap;
};

export interface Judge {
  /** In order of atMs. */
  observe(event: LabEvent): void;
  /** partial: the run was interrupted, and the figures cover what there was. Later calls return the same summary. */
  finish(partial: boolean): Summary;
}

const ALL_CLAIMS: readonly Claim[] = ['agreement', 'validity', 'linearizability', 'durability', 'one-leader-per-epoch'];

/** older: a lab up to release 0.1.0 recorded the run, and its figures have to come out as they did then. */
export function judge(plan: Plan, registry: JudgeRegistry, older = false): Judge {
  // Members of a system report nothing of themselves, and some are never restarted.
  const restarts = plan.runner !== ATTACHED && plan.system?.durable !== false;
  const isAble = ({ reads, claim }: Check) =>
    plan.system === undefined || (reads === 'clients' && (restarts || claim !== 'durability'));
  const left = registry.checks.filter((check) => !isAble(check));
  const checks = registry.checks
    .filter(isAble)
    .map((check) => check.begin(plan, registry.workload.model, registry.swap));
  const readsTraffic = registry.checks.some((check) => !CHECKS.includes(check));
  const measurement = new Measurement(plan, registry.protocol, older, registry.swap);
  const claims = registry.protocol.claims?.(plan.options) ?? ALL_CLAIMS;
  let summary: Summary | null = null;
  return {
    observe(event) {
      if (readsTraffic || !isTraffic(event)) for (const check of checks) check.observe(event);
      measurement.observe(event);
    },
    finish(partial) {
      if (summary !== null) return summary;
      const verdicts = checks.map((check): Verdict => {
        const verdict = check.finish();
        const unclaimed = verdict.valid === false && verdict.claim !== null && !claims.includes(verdict.claim);
        return unclaimed ? { ...verdict, finding: true } : verdict;
      });
      const { attribution, certificate, leader, noBaseline, ...measured } = measurement.finish(partial);
      summary = {
        version: 1,
        plan,
        partial,
        publishable: !partial && measured.invalid.length === 0 && !verdicts.some(isViolation),
        invalid: measured.invalid,
        reasons: measured.reasons,
        baseline: baselineOf(partial, verdicts, noBaseline),
        metrics: measured.metrics,
        regions: measured.regions,
        ...(measured.phases === undefined ? {} : { phases: measured.phases }),
        expected: measured.expected,
        ...(measured.normalExpected === undefined ? {} : { normalExpected: measured.normalExpected }),
        ...(leader === undefined ? {} : { leader }),
        outages: measured.outages,
        timeline: measured.timeline,
        silentNodes: measured.silentNodes,
        ...(attribution === null ? {} : { attribution }),
        ...(certificate === undefined ? {} : { certificate }),
        ...(measured.machines === undefined ? {} : { machines: measured.machines }),
        verdicts,
        ...(plan.system === undefined
          ? {}
          : {
              notChecked: [...left.map(({ name }) => name), POWER_LOSS],
              durability: durabilityOf({ plan, verdicts }),
            }),
        missed: missedThresholds(plan.thresholds, measured.metrics),
      };
      return summary;
    },
  };
}

/** Later runs should not be compared with figures of a wrong run, or with those of a machine that was too slow. */
function baselineOf(
  partial: boolean,
  verdicts: readonly Verdict[],
  bottlenecks: readonly string[],
): Summary['baseline'] {
  const because = [
    ...(partial ? ['the run was interrupted'] : []),
    ...verdicts.filter(isViolation).map(({ check }) => `${check} is violated`),
    ...verdicts.filter(({ valid }) => valid === 'unknown').map(({ check }) => `${check} is not decided`),
    ...bottlenecks,
  ];
  return { fit: because.length === 0, because };
}

/** What is violated was claimed by the protocol, or is required of every run. */
export function isViolation(verdict: Verdict): boolean {
  return verdict.valid === false && verdict.finding !== true;
}

/** One exit code for all runs: a violated claim counts before missed thresholds and invalid runs. */
export function exitCodeOf(summaries: readonly Summary[]): 0 | 1 | 2 {
  if (summaries.some(({ verdicts }) => verdicts.some(isViolation))) return EXIT.claimViolated;
  return summaries.some(({ missed, invalid }) => missed.length > 0 || invalid.length > 0) ? EXIT.missed : EXIT.ok;
}
