// Makes the certificate of a network from its probes: during the run, and again from the stored samples when the run is
// verified. Pure.

import type { Breach, Certificate, CertificateRow, Probes } from './certificate.ts';
import {
  FEWEST_EVENTS,
  FEWEST_SAMPLES,
  FIGURES,
  Findings,
  lateIf,
  limitsOf,
  losesNothing,
  shown,
  within,
} from './findings.ts';
import type { Draft } from './findings.ts';
import { PERFECT_LINK } from './link.ts';
import type { Link, LinkMatrix } from './link.ts';
import { delaysOf, disorderOf, distributionOf, duplicateShare, lossesOf, medianSpreadMs } from './probe-statistics.ts';
import type { Distribution } from './probe-statistics.ts';
import type { LinkCounters } from './shaper.ts';
import { toleranceOf, UNSHAPED } from './tolerance.ts';
import type { Range, Tolerance } from './tolerance.ts';

export type CertifiedNetwork = {
  readonly links: LinkMatrix;
  /** The seed of the run, which determines the scheduled jitter. */
  readonly seed: string;
  readonly shaper: string;
  readonly time: 'real' | 'virtual';
};

/** Collects the probes of one run. */
export class Certifier {
  readonly #network: CertifiedNetwork;
  readonly #tolerance: Tolerance;
  readonly #idle = new Map<string, Draft>();
  /** `unjudged` holds the errors since the last check, `errorsMs` all of them. */
  readonly #during = new Map<string, { readonly errorsMs: number[]; unjudged: number[] }>();
  readonly #changes: Breach[] = [];
  readonly #errors: { readonly ms: number; readonly from: string; readonly to: string }[] = [];
  readonly #counters: Breach[] = [];
  #clockBoundMs: number | null = null;

  constructor(network: CertifiedNetwork) {
    this.#network = network;
    this.#tolerance = toleranceOf(network.shaper, network.time);
  }

  /** To be called before any probe where senders and receivers have different clocks, which agree within this bound. */
  clocks(boundMs: number): void {
    this.#clockBoundMs = boundMs;
  }

  /** Adds all probes of a pair from before the run. */
  idle(probes: Probes): void {
    this.#idle.set(
      `${probes.from} ${probes.to}`,
      probes.trip === 'round' ? this.#roundTrip(probes) : this.#oneWay(probes),
    );
  }

  /** Adds some probes of a pair from during the run, taken while its links were as planned. */
  during({ from, to, bytes, samples }: Probes): void {
    const key = `${from} ${to}`;
    const pair = this.#during.get(key) ?? { errorsMs: [], unjudged: [] };
    this.#during.set(key, pair);
    const { errorsMs } = delaysOf(this.#link(from, to), this.#network.seed, from, to, bytes, samples);
    pair.errorsMs.push(...errorsMs);
    pair.unjudged.push(...errorsMs);
    // Checked in batches, because in a single minimum over the whole run the early probes would hide a change.
    if (pair.unjudged.length < FEWEST_EVENTS) return;
    this.#changes.push(...this.#changesOf(from, to, distributionOf(pair.unjudged) as Distribution));
    pair.unjudged = [];
  }

  /** Checks the counters of links that were as planned all the time. */
  counted(counters: readonly LinkCounters[]): void {
    for (const { from, to, packets, drops, backlogPackets, limitPackets } of counters) {
      const breach = (figure: string, text: string) =>
        this.#counters.push({ from, to, figure, bars: 'run', text: `${from} → ${to}: ${text}` });
      if (losesNothing(this.#link(from, to))) {
        if (drops > 0)
          breach('drops', `its queue dropped ${drops} of ${packets + drops} packets, on a link without loss`);
      } else if (backlogPackets > limitPackets / 2)
        breach(
          'backlog',
          `its queue of ${limitPackets} packets held ${backlogPackets}: what it drops cannot be told from its loss`,
        );
    }
  }

  /** Returns null if there were no probes. */
  finish(): Certificate | null {
    if (this.#idle.size === 0) return null;
    const drafts = [...this.#idle.values()];
    const roundTrips = this.#roundTrips();
    const breaches = [
      ...drafts.flatMap((draft) => draft.breaches),
      ...roundTrips,
      ...this.#together(),
      ...this.#changes,
      ...this.#counters,
    ];
    const rows = drafts.map(({ breaches: _own, delayShown: _shown, ...draft }): CertificateRow => {
      const out = breaches.some(({ from, to, bars }) => bars === 'run' && from === draft.from && to === draft.to);
      const duringMs = this.#during.get(`${draft.from} ${draft.to}`)?.errorsMs ?? [];
      const errors = distributionOf(duringMs);
      const during =
        errors === null ? null : { samples: duringMs.length, minErrorMs: errors.min, p50ErrorMs: errors.p50 };
      return { ...draft, during, verdict: out ? 'out' : draft.unverified.length > 0 ? 'unverified' : 'ok' };
    });
    const medians = rows.flatMap(({ trip, errorMs }) =>
      trip === 'one-way' && errorMs !== null ? [Math.abs(errorMs.p50)] : [],
    );
    const shown = drafts.some(({ delayShown }) => delayShown);
    return {
      verdict: breaches.some(({ bars }) => bars === 'run') ? 'out' : shown ? 'ok' : 'unverified',
      worstMs: medians.length === 0 ? null : Math.max(...medians, this.#clockBoundMs ?? 0),
      ...(this.#clockBoundMs === null ? {} : { clockBoundMs: this.#clockBoundMs }),
      rows,
      breaches,
    };
  }

  #link(from: string, to: string): Link {
    return this.#network.links[from]?.[to] ?? PERFECT_LINK;
  }

  #oneWay({ from, to, bytes, sent, samples }: Probes): Draft {
    const link = this.#link(from, to);
    const { shaper, seed } = this.#network;
    const { ms, errorsMs, ahead } = delaysOf(link, seed, from, to, bytes, samples);
    if (link.order === 'keep') for (const ms of errorsMs) this.#errors.push({ ms, from, to });
    const { late, duplicates } = disorderOf(samples);
    const draft = this.#draft({ from, to, trip: 'one-way', sent }, link, ms, errorsMs, late, duplicates);
    const report = new Findings(draft, link);
    if (draft.errorMs === null || errorsMs.length < FEWEST_SAMPLES) {
      report.delayUnverified(ms.length === 0 ? 'no probe arrived' : 'too few probes arrived');
    } else {
      const spreadMs = medianSpreadMs(link, errorsMs.length) + (this.#clockBoundMs ?? 0);
      report.limits(draft.errorMs, this.#tolerance.run, 'run', spreadMs);
      if (link.delayMs >= this.#tolerance.leastMs)
        report.limits(draft.errorMs, this.#tolerance.baseline, 'baseline', spreadMs);
      else report.delayUnverified(`${shaper} does not keep less than ${this.#tolerance.leastMs} ms exactly`);
      report.spread(draft.errorMs.sd);
    }
    if (shaper !== UNSHAPED) report.losses(lossesOf(link, shaper, sent, ms.length));
    if (link.reorderPct > 0 && (link.delayMs < 4 || link.jitterMs > link.delayMs / 4))
      report.unverified('reordered: what is sent ahead cannot be told from what is delayed');
    else report.share('reordered', ahead, ms.length, link.reorderPct / 100);
    report.share('duplicated', duplicates, ms.length, duplicateShare(link, shaper));
    return draft;
  }

  #roundTrip({ from, to, sent, samples }: Probes): Draft {
    const delayMs = this.#link(from, to).delayMs + this.#link(to, from).delayMs;
    const ms = samples.map(([, , each]) => each);
    const link = { ...PERFECT_LINK, delayMs };
    const draft = this.#draft(
      { from, to, trip: 'round', sent },
      link,
      ms,
      ms.map((each) => each - delayMs),
      0,
      0,
    );
    const report = new Findings(draft, link);
    if (draft.errorMs === null) report.delayUnverified('no request was answered');
    else {
      report.limits(draft.errorMs, this.#tolerance.http.run, 'run', 0);
      report.limits(draft.errorMs, this.#tolerance.http.baseline, 'baseline', 0);
    }
    return draft;
  }

  #draft(
    pair: Pick<Draft, 'from' | 'to' | 'trip' | 'sent'>,
    { delayMs, jitterMs, lossPct, lossBurst }: Link,
    ms: readonly number[],
    errorsMs: readonly number[],
    late: number,
    duplicates: number,
  ): Draft {
    return {
      ...pair,
      configured: { delayMs, jitterMs, lossPct, lossBurst },
      arrived: ms.length,
      delayMs: distributionOf(ms),
      errorMs: distributionOf(errorsMs),
      late,
      duplicates,
      unverified: [],
      breaches: [],
      delayShown: true,
    };
  }

  /** Checks the sum of both directions of each pair. */
  #roundTrips(): readonly Breach[] {
    const breaches: Breach[] = [];
    for (const there of this.#idle.values()) {
      const back = this.#idle.get(`${there.to} ${there.from}`);
      if (
        back === undefined ||
        there.from > there.to ||
        there.errorMs === null ||
        back.errorMs === null ||
        there.trip === 'round'
      )
        continue;
      for (const [figure, range] of limitsOf(this.#tolerance.roundTrip)) {
        const got = there.errorMs[figure] + back.errorMs[figure];
        const spreadMs =
          medianSpreadMs(this.#link(there.from, there.to), there.arrived) +
          medianSpreadMs(this.#link(back.from, back.to), back.arrived);
        if (got >= range[0] - spreadMs && got <= range[1] + spreadMs) continue;
        const asked = there.configured.delayMs + back.configured.delayMs;
        const worse = there.errorMs[figure] >= back.errorMs[figure] === got > range[1] ? there : back;
        breaches.push({
          from: worse.from,
          to: worse.to,
          figure,
          bars: 'run',
          text:
            `${there.from} ↔ ${there.to}: ${FIGURES[figure]} of both ways ${shown(asked + got)} ms, asked ` +
            `${shown(asked)} ms (${within(range)})`,
          ...lateIf(got > range[1]),
        });
      }
    }
    return breaches;
  }

  /** Checks the probes of all links together. A breach names the link with the worst probe. */
  #together(): readonly Breach[] {
    const together = distributionOf(this.#errors.map(({ ms }) => ms));
    if (together === null) return [];
    return limitsOf(this.#tolerance.all).flatMap(([figure, range]): readonly Breach[] => {
      const got = together[figure];
      if (got >= range[0] && got <= range[1]) return [];
      const { from, to, ms } = this.#errors.reduce((worst, each) =>
        Math.abs(each.ms) > Math.abs(worst.ms) ? each : worst,
      );
      return [
        {
          from,
          to,
          figure,
          bars: 'run',
          text:
            `${from} → ${to}: the ${FIGURES[figure]} of all probes was ${shown(got)} ms off (${within(range)}), ` +
            `its own worst ${shown(ms)} ms`,
        },
      ];
    });
  }

  #changesOf(from: string, to: string, errorMs: Distribution): readonly Breach[] {
    const link = this.#link(from, to);
    // Independent draws of jitter may lie far below and above.
    const spreadMs = (link.order === 'reorder' ? 4 * link.jitterMs : 0) + (this.#clockBoundMs ?? 0);
    return limitsOf(this.#tolerance.during).flatMap(([figure, [low, high]]): readonly Breach[] => {
      const got = errorMs[figure];
      // On a link with a rate, probes rightly queue behind the traffic of the protocol.
      const range: Range = [low, link.rateKbit === null ? high : Infinity];
      if (got >= range[0] - spreadMs && got <= range[1] + spreadMs) return [];
      return [
        {
          from,
          to,
          figure,
          bars: 'run',
          text:
            `${from} → ${to}: while the run went its ${FIGURES[figure]} was ${shown(link.delayMs + got)} ms, asked ` +
            `${shown(link.delayMs)} ms (${within(range)}): the network changed`,
          ...lateIf(got > range[1]),
        },
      ];
    });
  }
}
