// Why a valid run is too noisy to serve as a baseline: the generator or a node was a bottleneck at times, the load kept
// in phase with the protocol, or the network was late. Every view that shows the run's metrics shows these reasons.

import type { Reason, ReasonCode, Summary } from '../kinds.ts';
import { BUSY, reasonsOf } from './reasons.ts';
import { counted } from './text.ts';

/** A busy machine shows in many places at once, so all signs are one reason. The metrics of the run tell the others. */
export function busyReason(signs: readonly Reason[]): readonly Reason[] {
  const [first, ...more] = signs;
  if (first === undefined) return [];
  return [
    { ...first, text: `${BUSY}: ${first.text}${more.length === 0 ? '' : `; ${counted(more.length, 'more sign')}`}` },
  ];
}

export type Doubt = { readonly run: string; readonly code: ReasonCode; readonly because: string };

/** run: its name in the output. */
export function doubtsAbout(summary: Summary, run: string): readonly Doubt[] {
  return reasonsOf(summary, 'noisy').map(({ code, text }) => ({ run, code, because: text }));
}

/** The doubts about the runs of one output, in which a busy machine is told once. */
export function toldOnce(doubts: readonly Doubt[]): readonly Doubt[] {
  const busy = doubts.filter(({ code }) => code === 'machine-busy');
  const [first] = busy;
  if (first === undefined || busy.length === 1) return doubts;
  const all = { ...first, run: `${first.run} and ${counted(busy.length - 1, 'more run')}` };
  return doubts.flatMap((doubt) => (doubt === first ? [all] : busy.includes(doubt) ? [] : [doubt]));
}

export function doubtsOf(summary: Summary): readonly string[] {
  return reasonsOf(summary, 'noisy').map(({ text }) => text);
}
