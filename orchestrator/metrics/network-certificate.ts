// The certificate of a run's network, made from its events, and what follows from it: whether the run is invalid,
// whether it can be a baseline, and which delays the closed form uses.

import type { Breach, Certificate } from '../../netem/certificate.ts';
import { Certifier } from '../../netem/certifier.ts';
import type { LabEvent, Plan, Summary } from '../kinds.ts';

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

export function certificateReasons(certificate: Certificate | null): {
  readonly invalid: readonly string[];
  /** Signs that the machine was too busy for a baseline. */
  readonly busy: readonly string[];
} {
  const of = (bars: Breach['bars']) => certificate?.breaches.filter((breach) => breach.bars === bars) ?? [];
  return {
    invalid: reasons('the network is not as configured', of('run'), MAX_REASONS),
    busy: reasons('links are late', of('baseline'), 1),
  };
}

function reasons(what: string, breaches: readonly Breach[], most: number): readonly string[] {
  // One breach stands for each link: its first one.
  const links = [
    ...new Map(breaches.toReversed().map((breach) => [`${breach.from} ${breach.to}`, breach])).values(),
  ].toReversed();
  const left = links.length - most;
  return links
    .slice(0, most)
    .map(
      ({ text }, index) =>
        `${what}: ` +
        `${text}${left > 0 && index === most - 1 ? `, and ${left} more ${left === 1 ? 'link' : 'links'}` : ''}`,
    );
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
