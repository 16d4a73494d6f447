// Baselines of earlier versions of the lab. A change of the lab must not fail a user's gate, and a regression of theirs
// still must. Each change is therefore undone for the comparison where that is possible: defaults are planned as they
// were, and the old frame header is taken out of the baseline's bytes. Only what cannot be undone is excused.

import { REWORKED } from '../../../node/registry.ts';
import { runTag } from '../../../node/wire.ts';
import type { Registry } from '../../builtins.ts';
import type { Experiment, Variant } from '../../experiment/experiment.ts';
import { makePlansAsGiven, type PlanRequest } from '../../experiment/plan.ts';
import type { Plan } from '../../kinds.ts';
import type { Baseline, Measurement } from './baseline.ts';
import { numberOf } from './figures.ts';
import type { Finding, Verdict } from './verdict.ts';

/** The latency of a reworked protocol has regressed where it is also this much further above its optimum. */
const LEAST_RISE_OF_RATIO = 0.05;
/** A baseline has ten digits of each value. */
const ROUNDING = 1e-8;
const LATENCIES = ['commit.p50', 'commit.mean', 'commit.p99', 'apply.p50'];
const TRAFFIC = ['messagesPerCommit', 'bytesPerCommit'];

export function isEarlier(baseline: Baseline | null): boolean {
  return baseline !== null && baseline.model === undefined;
}

export function plansAsBefore(experiment: Experiment, request: PlanRequest): readonly Plan[] {
  const variants = experiment.variants.map(withEarlierYcsb);
  return makePlansAsGiven({ ...experiment, variants }, request).map((planned) => {
    const { parity: _, ...plan } = planned;
    return { ...plan, resendsForwards: false };
  });
}

/** A number of keys meant zipf(0.99), and `{ count }` alone meant uniform. */
function withEarlierYcsb(variant: Variant): Variant {
  const { settings, document } = variant;
  if (settings.load.workload !== 'ycsb') return variant;
  const { keys = 1_000 } = (document.data as { readonly load: { readonly keys?: number | { count: number } } }).load;
  const params = {
    ...(settings.load.params as object),
    keys: typeof keys === 'number' ? keys : { distribution: 'uniform', ...keys },
  };
  return { ...variant, settings: { ...settings, load: { ...settings.load, params } } };
}

/** Each datagram carried the id of its plan, where it now has a tag. */
export function withPresentHeader(baseline: Baseline, plans: readonly Plan[], now: Measurement): Baseline {
  const protocols = Object.entries(baseline.protocols).map(([label, measured]) => {
    const { bytesPerCommit, messagesPerCommit } = measured.figures;
    if (bytesPerCommit === undefined) return [label, measured] as const;
    const bytes = bytesPerCommit.map((value, index) => {
      const id = plans.find((plan) => plan.label === label && plan.seed === baseline.seeds[index])?.id;
      const datagrams = numberOf(messagesPerCommit?.[index] ?? null);
      if (typeof value !== 'number' || id === undefined || datagrams === null) return value;
      const adjusted = value + datagrams * (runTag(id).length - id.length);
      const measuredNow = now.protocols[label]?.figures['bytesPerCommit']?.[index];
      return typeof measuredNow === 'number' && Math.abs(adjusted / measuredNow - 1) < ROUNDING
        ? measuredNow
        : adjusted;
    });
    return [label, { ...measured, figures: { ...measured.figures, bytesPerCommit: bytes } }] as const;
  });
  return { ...baseline, protocols: Object.fromEntries(protocols) };
}

/** An experiment whose baseline is of an earlier version. */
export type Earlier = { readonly baseline: Baseline; readonly plans: readonly Plan[]; readonly registry: Registry };

/** Also a plug-in that wraps such a protocol: it has the same defaults, or has gained the same options. */
function isReworked({ baseline, registry }: Earlier, { protocol, label }: Plan): boolean {
  const defaultsOf = (wanted: string) => registry.protocols.find(({ name }) => name === wanted)?.defaults as object;
  const own = defaultsOf(protocol);
  const before = Object.keys(baseline.protocols[label]?.options ?? {});
  return REWORKED.map(defaultsOf).some((builtIn) => {
    const names = Object.keys(builtIn);
    return own === builtIn || (names.every((name) => name in own) && names.some((name) => !before.includes(name)));
  });
}

/** kit/state-transfer.ts now sends smaller parts. A node needs it after a lost disk, a join or a compaction. */
function mayTransferState({ schedule, compactAfterBytes }: Plan): boolean {
  return (
    compactAfterBytes !== undefined ||
    schedule.some(({ action }) => action.type === 'reconfigure' || (action.type === 'crash' && action.disk === 'wipe'))
  );
}

/** Differences that the lab may have caused are neither regressions nor improvements. */
export function withLabChangesExcused(verdict: Verdict, earlier: readonly Earlier[]): Verdict {
  const isExcused = (finding: Finding): boolean => {
    const { experiment, label, figure, call } = finding;
    const of = earlier.find(({ baseline }) => baseline.experiment === experiment);
    const plan = of?.plans.find((each) => each.label === label);
    if (of === undefined || plan === undefined) return false;
    if (!isReworked(of, plan)) return TRAFFIC.includes(figure) && mayTransferState(plan);
    const ratio = verdict.findings.find(
      (each) => each.experiment === experiment && each.label === label && each.figure === 'optimum.ratio',
    );
    const leftOptimum =
      ratio?.kind === 'beyond' && (ratio.now ?? 0) >= (1 + LEAST_RISE_OF_RATIO) * Math.max(1, ratio.before ?? Infinity);
    return !(call === 'regressed' && LATENCIES.includes(figure) && leftOptimum);
  };
  const findings = verdict.findings.map((finding): Finding =>
    finding.worse !== null && finding.call !== 'same' && isExcused(finding)
      ? { ...finding, call: 'moved', byLab: true }
      : finding,
  );
  return { ...verdict, findings };
}

/** update: the command that renews baselines. */
export function remarksOnEarlier(earlier: readonly Earlier[], update: string): readonly string[] {
  if (earlier.length === 0) return [];
  const labelsWhere = (holds: (of: Earlier, plan: Plan) => boolean) => [
    ...new Set(earlier.flatMap((of) => of.plans.filter((plan) => holds(of, plan)).map(({ label }) => label))),
  ];
  const reworked = labelsWhere(isReworked);
  const transferring = labelsWhere((of, plan) => !isReworked(of, plan) && mayTransferState(plan));
  return [
    `${earlier.map(({ baseline }) => baseline.experiment).join(', ')}: the baseline is of an earlier version of the ` +
      "lab, so the runs used that version's client retries, YCSB skew and forwarding, and no parity frames; the " +
      "baseline's bytesPerCommit is adjusted to today's frame header",
    ...(reworked.length === 0
      ? []
      : [
          `${reworked.join(', ')}: the lab has since changed the loss repair, windows and messages of its built-in ` +
            'protocols, so only latency that has also moved away from the optimum can fail the gate',
        ]),
    ...(transferring.length === 0
      ? []
      : [`${transferring.join(', ')}: traffic is not guarded where state transfers can occur, as they changed`]),
    `to guard every metric under today's defaults, run on unchanged code: ${update}`,
  ];
}
