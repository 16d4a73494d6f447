// What one fault did in one run, for a row of a table or an annotation.

import { listed } from '../../format/text.ts';
import type { Figure, Summary, TimelineFault } from '../../kinds.ts';
import { longestOutage } from '../../metrics/timeline/timeline.ts';
import { faultName, slowdownInWords } from './fault-words.ts';
import { durationInWords } from './spread.ts';

/** The longest outage that is charged to this fault. One with several causes counts once, for the first. */
export function downtimeOf({ timeline }: Summary, index: number): Figure {
  return longestOutage(timeline?.outages.filter(({ causes }) => causes[0] === index) ?? []);
}

export function effectInWords(summary: Summary, { index, effect, slowdown, outages: count }: TimelineFault): string {
  const all = summary.timeline?.outages ?? [];
  const names = (indexes: readonly number[]) =>
    listed([...new Set(indexes)].filter((other) => other !== index).map((other) => faultName([summary], other)));
  if (effect === 'outage') {
    const own = all.filter(({ causes }) => causes.includes(index));
    const [others, earlier] = [
      names(own.flatMap(({ causes }) => causes)),
      names(own.flatMap((each) => each.contributing)),
    ];
    const what = count === 1 ? 'an outage of' : `${count} outages, the longest of`;
    return [
      `${own.length > 0 && own.every(({ byEnd }) => byEnd) ? 'its end ' : ''}caused ${
        own.length === 0 ? `${count} shorter outages` : `${what} ${durationInWords(longestOutage(own))}`
      }`,
      ...(others === '' ? [] : [`together with ${others}`]),
      ...(earlier === '' ? [] : [`on top of ${earlier}`]),
    ].join(', ');
  }
  const helped = names(all.filter(({ contributing }) => contributing.includes(index)).flatMap(({ causes }) => causes));
  const later = helped === '' ? '' : `; without it ${helped} would have done less harm`;
  if (slowdown !== undefined) return `${slowdownInWords(slowdown, summary)}${later}`;
  if (effect === 'harmless') return 'harmless';
  if (effect === 'contributed') return `harmless alone${later || ', but not together with a later fault'}`;
  return `caused no outage${later || '; its effect on latency could not be measured'}`;
}
