// The sentences below the table of `lab run`: faults that did not do what was asked, the result of each protocol, how
// they compare, and the leader that they began with, since its place decides more than the protocol does.

import type { Summary } from '../../kinds.ts';
import {
  comparisonSentences,
  MOST_GROUPS,
  resultSentences,
  toldGroups,
  unmetSentences,
} from '../conclusions/conclusions.ts';
import { leaderSentences } from '../run-facts.ts';

export function sentencesOf(summaries: readonly Summary[]): readonly string[] {
  const groups = toldGroups(summaries);
  const leaders = leaderSentences(groups);
  return [
    ...unmetSentences(summaries),
    ...(groups.length <= MOST_GROUPS ? [...resultSentences(groups), ...comparisonSentences(groups)] : []),
    ...(leaders.length <= MOST_GROUPS ? leaders : []),
  ];
}
