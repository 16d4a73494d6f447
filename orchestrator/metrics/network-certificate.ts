// The certificate of a run's network, made from its events, and what follows from it: whether the run is invalid,
// whether it can be a baseline, and which delays the closed form uses.

import type { Breach, Certificate } from '../../netem/certificate.ts';
import { Certifier } from '../../netem/certifier.ts';
import { counted } from '../format/text.ts';
import type { LabEvent, Plan, Reason, Summary } from '../kinds.ts';

/** How many links are named; the others are only counted. */
const MAX_REASONS = 5;

export class NetworkCertificate {
  readonly #certifier: Certifier;

  constructor(plan: Pick<Plan, 'links' | 'seed' | 'shaper' | 'time'>) {
    this.#certifier = new Certifier({
      links: plan.links,
      seed: plan.seed,
      shaper: plan.shaper,
      time: plan.time ?? 'real',
    });
  }

  observe(event: LabEvent & { readonly type: 'certificate' | 'counters' | 'machines' }): void {
    if (event.type === 'machines') this.#certifier.clocks(event.clockBoundMs);
    else if (event.type === 'counters') this.#certifier.counted(event.links);
    else this.#certifier[event.phase](event);
  }

  /** Returns null where the events have no probes, as those of early labs. */
  finish(): Certificate | null {
    return this.#certifier.finish();
  }
}

/**
 * What the machine can be blamed for. never: time is virtual. delays: a busy machine delays most probes, but hardly the
 * quickest. all: the processes of the run were late too, which also explains a late minimum and missing probes.
 */
export type Blame = 'never' | 'delays' | 'all';

/** A reason for each link that is not as configured. */
export function networkReasons(certificate: Certificate | null, blame: Blame): readonly Reason[] {
  const links = byLink(certificate, 'run');
  const isExplained = ({ late, figure }: Breach) =>
    late === true && (blame === 'all' || (blame === 'delays' && figure !== 'min' && figure !== 'loss'));
  return links.slice(0, MAX_REASONS).map((breaches, index): Reason => {
    const [{ from, to, figure, text }] = breaches;
    const covered = index === MAX_REASONS - 1 ? links.slice(index) : [breaches];
    const evidence = `${text}${andMore(covered.length - 1)}`;
    const isBusy = covered.flat().every(isExplained);
    return {
      code: isBusy ? 'machine-busy' : 'network-mismatch',
      effect: 'invalid',
      text: `the network is not as configured: ${evidence}`,
      data: { from, to, figure, links: covered.length, ...(isBusy ? { sign: `links are late: ${evidence}` } : {}) },
    };
  });
}

/** One reason for all links that are as configured, but too late for a baseline. */
export function lateLinks(certificate: Certificate | null): readonly Reason[] {
  const links = byLink(certificate, 'baseline');
  return links.slice(0, 1).map(([{ from, to, figure, text }]) => ({
    code: 'machine-busy',
    effect: 'noisy',
    text: `links are late: ${text}${andMore(links.length - 1)}`,
    data: { from, to, figure, links: links.length },
  }));
}

/** Links are in the order of their last breaches. */
function byLink(certificate: Certificate | null, bars: Breach['bars']): readonly (readonly [Breach, ...Breach[]])[] {
  const breaches = certificate?.breaches.filter((breach) => breach.bars === bars) ?? [];
  const links = Map.groupBy(breaches.toReversed(), ({ from, to }) => `${from} ${to}`);
  return [...links.values()].map((own) => own.toReversed() as [Breach, ...Breach[]]).toReversed();
}

function andMore(links: number): string {
  return links === 0 ? '' : `, and ${counted(links, 'more link')}`;
}

/**
 * The worst certificate of several runs. null where there is none, or where the runs were simulated, which makes links
 * exact.
 */
export function networkOf(
  runs: readonly Summary[],
): { readonly verdict: Certificate['verdict']; readonly worstMs: number | null } | null {
  const certificates = runs.flatMap(({ plan, certificate }) =>
    certificate === undefined || plan.shaper === 'sim' ? [] : [certificate],
  );
  if (certificates.length === 0) return null;
  const has = (wanted: Certificate['verdict']) => certificates.some(({ verdict }) => verdict === wanted);
  const medians = certificates.flatMap(({ worstMs }) => worstMs ?? []);
  return {
    verdict: has('out') ? 'out' : has('unverified') ? 'unverified' : 'ok',
    worstMs: medians.length === 0 ? null : Math.max(...medians),
  };
}

/** A busy host delays most requests by tens of ms, but the quickest hardly. */
const MOST_ABOVE_LEAST_MS = 1;

/**
 * How far each way was off from its configured delay before the run, while it was idle, in ms. Virtual links are exact.
 * older: as labs up to release 0.1.0 had it, which took the median of requests on a busy host too.
 */
export function idleErrorMs(
  certificate: Certificate | null,
  shaper: string,
  older = false,
): (from: string, to: string) => number {
  const errors = new Map<string, number>();
  if (certificate !== null && shaper !== 'sim') {
    for (const { from, to, trip, errorMs } of certificate.rows) {
      if (errorMs === null) continue;
      const mostMs = older || trip === 'one-way' ? Infinity : Math.max(0, errorMs.min) + MOST_ABOVE_LEAST_MS;
      const ms = Math.min(errorMs.p50, mostMs);
      errors.set(`${from} ${to}`, trip === 'round' ? ms / 2 : ms);
      if (trip === 'round') errors.set(`${to} ${from}`, ms / 2);
    }
  }
  return (from, to) => errors.get(`${from} ${to}`) ?? 0;
}
