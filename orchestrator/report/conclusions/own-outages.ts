// `Summary.outages` has the longest gap that overlaps each fault, whatever caused it. Views that show the steps of an
// outage keep only the rows whose gap is the fault's own.

import type { Summary } from '../../kinds.ts';
import { lengthOf } from '../../metrics/timeline/stalls.ts';

export function withOwnOutages(summary: Summary): Summary {
  const { timeline, outages } = summary;
  if (timeline === undefined) return summary;
  const own = outages.filter(({ index, atMs }) => {
    const endMs = timeline.faults.find((fault) => fault.index === index)?.toMs ?? Infinity;
    const overlapping = timeline.outages.filter(({ fromMs, toMs }) => fromMs <= endMs && toMs >= atMs);
    return overlapping.toSorted((a, b) => lengthOf(b) - lengthOf(a))[0]?.causes[0] === index;
  });
  return { ...summary, outages: own };
}
