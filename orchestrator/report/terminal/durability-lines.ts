// The two durability verdicts of each third-party system, below the table: its `ok` says nothing about power loss.

import { groupsOf, planOf } from '../../format/groups.ts';
import { wrapped } from '../../format/text.ts';
import type { Summary } from '../../kinds.ts';
import { durabilityInWords } from '../../systems/durability.ts';

/** Systems with the same verdicts share a line; '' without any system. */
export function renderDurability(summaries: readonly Summary[], width: number): string {
  const isOnOneRunner = new Set(summaries.map(({ plan }) => plan.runner)).size === 1;
  const byWords = Map.groupBy(groupsOf(summaries), ({ runs }) => durabilityInWords(runs));
  return [...byWords]
    .flatMap(([words, groups]) => {
      const names = groups.map((group) => (isOnOneRunner ? group.label : `${group.label} on ${planOf(group).runner}`));
      return words === null ? [] : wrapped(`safety   ${[...new Set(names)].join(', ')}: ${words}`, width);
    })
    .join('\n');
}
