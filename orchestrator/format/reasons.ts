// Why a run is invalid or noisy, for every view of it. Programs decide by the code of a reason, never by its text.

import type { Reason, ReasonCode, Summary } from '../kinds.ts';
import { legacyReasons } from './legacy-reasons.ts';

export const BUSY = 'the machine was busy';

/** From this share of failed requests on, the failures are the first thing to say about a run. */
const MANY_FAILED = 0.05;

/**
 * A cause comes before its symptoms. A node or a load generator that needs a whole core is late on any machine, while a
 * busy machine makes healthy nodes fall behind the rate and lose their leader.
 */
const CAUSES_FIRST: readonly ReasonCode[] = [
  'network-mismatch',
  'node-overload',
  'generator-overload',
  'machine-busy',
  'overload',
];
const EFFECTS: readonly Reason['effect'][] = ['invalid', 'noisy', 'warning'];

export function rootCauseFirst(reasons: readonly Reason[]): readonly Reason[] {
  const rank = ({ code }: Reason) => (CAUSES_FIRST.includes(code) ? CAUSES_FIRST.indexOf(code) : CAUSES_FIRST.length);
  return reasons.toSorted((a, b) => EFFECTS.indexOf(a.effect) - EFFECTS.indexOf(b.effect) || rank(a) - rank(b));
}

/** A text in `invalid` that has no code still counts, so that no view takes such a run for valid. */
export function reasonsOf(summary: Summary, effect: Reason['effect']): readonly Reason[] {
  const coded = summary.reasons ?? rootCauseFirst(legacyReasons(summary));
  const uncoded = summary.invalid
    .filter((text) => coded.every((reason) => reason.text !== text))
    .map((text): Reason => ({ code: 'other', effect: 'invalid', text, data: {} }));
  return [...coded, ...uncoded].filter((reason) => reason.effect === effect);
}

/** Returns null for a valid run. */
export function rootCauseOf(summary: Summary): Reason | null {
  return reasonsOf(summary, 'invalid')[0] ?? null;
}

/** The root cause in one line; null for a valid run. */
export function invalidInWords(summary: Summary): string | null {
  const cause = rootCauseOf(summary);
  if (cause === null) return null;
  return cause.code === 'machine-busy' ? `${BUSY}: ${cause.data['sign'] ?? cause.text}` : cause.text;
}

/** Returns null unless many of the requests failed. */
export function failedRequests(runs: readonly Pick<Summary, 'metrics'>[]): Reason | null {
  const total = (name: string) => runs.reduce((sum, { metrics }) => sum + (metrics[name]?.value ?? 0), 0);
  const [failed, requests] = [total('errors'), total('samples')];
  if (requests === 0 || failed < MANY_FAILED * requests) return null;
  // Rounded down, so that 100 % means all of them.
  const percent = Math.floor((100 * failed) / requests);
  return {
    code: 'requests-failed',
    effect: 'warning',
    text: `${percent} % of the requests failed or timed out (${failed} of ${requests})`,
    data: { failed, requests, percent },
  };
}

/** Over all these runs together; null unless many requests failed. */
export function failuresOf(runs: readonly Summary[]): string | null {
  return failedRequests(runs)?.text ?? null;
}
