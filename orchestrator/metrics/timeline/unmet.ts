// Faults that did not do what was asked: a membership change that was not made while the load ran, a new node that
// never took part, a leadership transfer that was given up.

import type { FaultInterval, SilentNode, Unmet } from '../../kinds.ts';
import type { Leaders } from '../leaders.ts';
import type { Impairments, Submission } from './impairments.ts';

export type Aftermath = {
  readonly impairments: Impairments;
  readonly leaders: Leaders;
  readonly silentNodes: readonly SilentNode[];
  /** When the load ended. */
  readonly endMs: number;
};

/** The leader may report itself a little later than the followers that the lab asked. */
const REPORTED_MS = 100;

export function unmetOf(fault: FaultInterval, after: Aftermath): Unmet | null {
  const { all, submissions } = after.impairments;
  if (all.some((each) => each.fault === fault.index && each.kind === 'transfer')) return transferOf(fault, after);
  const changes = [...submissions.values()];
  const own = changes.filter((submission) => submission.fault === fault.index);
  return own.map((submission) => changeOf(submission, changes, after)).find((unmet) => unmet !== null) ?? null;
}

function transferOf({ sides = '', nodes, fromMs, toMs }: FaultInterval, { leaders, endMs }: Aftermath): Unmet | null {
  const target = sides.split(' -> ')[1] ?? 'any';
  const untilMs = toMs === null ? endMs : toMs + REPORTED_MS;
  const successors = leaders.reigns().filter((reign) => reign.fromMs >= fromMs && reign.fromMs <= untilMs);
  if (successors.some(({ node }) => (target === 'any' ? node !== null && node !== nodes[0] : node === target)))
    return null;
  const leader = leaders.at(untilMs);
  return {
    asked: 'transfer',
    node: target === 'any' ? null : target,
    outcome: 'given-up',
    ...(leader === null ? {} : { leader }),
  };
}

function changeOf(submission: Submission, all: readonly Submission[], { silentNodes, endMs }: Aftermath): Unmet | null {
  const { change, refusal, answer } = submission;
  const [joining] = [...change.add, ...(change.learn ?? [])];
  const [leaving] = change.remove;
  const wasLearner = all.some((other) => other !== submission && other.change.learn?.includes(change.add[0] ?? ''));
  const asked =
    leaving === undefined ? (wasLearner ? 'promotion' : 'join') : joining === undefined ? 'removal' : 'replacement';
  const what = { asked, node: leaving ?? joining ?? null } as const;
  const reason = refusal === null ? {} : { reason: refusal };
  if (answer?.isOk !== true) return { ...what, outcome: refusal === null ? 'unanswered' : 'refused', ...reason };
  if (answer.atMs > endMs) return { ...what, outcome: 'late', ...reason };
  const silent = silentNodes.find(({ node }) => node === joining);
  return silent === undefined ? null : { asked: 'join', node: silent.node, outcome: 'silent' };
}
