// The messages around the path of a commit: those to and from the followers that did not close the quorum.

import type { NodeId } from '../../../node/contract.ts';
import type { Beside, Segment } from '../../kinds.ts';
import type { Recorded } from './records.ts';
import type { Told } from './told.ts';
import type { Trail } from './trail.ts';

const MAX_BESIDE = 24;

/**
 * For each pair of nodes the first message that has the same name as one on the path and was under way between the
 * departure from the leader and the decision.
 */
export function messagesBeside(
  trail: Trail,
  told: Told,
  placed: Recorded | null,
  path: readonly Segment[],
): readonly Beside[] {
  const hops = path.filter(({ part }) => part === 'network-out' || part === 'network-back');
  const [first, final] = [hops[0], hops.at(-1)];
  if (first === undefined || final === undefined) return [];
  const names = new Set(hops.map(({ message = '' }) => message));
  const taken = new Map<NodeId, (NodeId | null)[]>();
  const take = (from: NodeId, to: NodeId | null) => taken.set(from, [...(taken.get(from) ?? []), to]);
  const isFree = (from: NodeId, to: NodeId) => taken.get(from)?.includes(to) !== true;
  for (const { from, to } of hops) take(from, to);
  const found: Beside[] = [];
  const add = (sent: Recorded | null): void => {
    const peer = sent?.peer ?? null;
    if (
      sent === null ||
      peer === null ||
      !names.has(sent.name ?? '') ||
      !isFree(sent.node, peer) ||
      found.length >= MAX_BESIDE
    )
      return;
    take(sent.node, peer);
    found.push({
      from: sent.node,
      to: peer,
      fromMs: sent.atMs,
      toMs: sent.other?.atMs ?? null,
      message: sent.name ?? '',
    });
  };
  const within = ({ atMs }: Recorded) => atMs >= first.fromMs && atMs <= final.toMs;
  for (let at = placed; at !== null && at.atMs <= first.fromMs; at = trail.after(at))
    if (at.kind === 'sent' && within(at)) add(at);
  told.each(isFree, (received) => {
    const sent = received.other;
    if (sent !== null && within(sent) && within(received)) add(sent);
    return received.atMs > final.toMs;
  });
  return found;
}
