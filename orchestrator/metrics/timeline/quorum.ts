// Which faults keep a leader from a majority. The model is only asked to explain harm that was measured, so it does not
// matter that a protocol with smaller quorums can survive more.

import type { NodeId } from '../../../node/contract.ts';
import type { Impairment } from './impairments.ts';

export type QuorumQuestion = {
  readonly members: readonly NodeId[];
  /** In force at that moment. */
  readonly active: readonly Impairment[];
  /** null: any node may lead. */
  readonly leader: NodeId | null;
  /** Slow nodes and links count as missing. */
  readonly strict: boolean;
};

/**
 * The faults without any one of which there would be a majority. Where several would each be enough, those. Empty where
 * there is a majority.
 */
export function blockingFaults(question: QuorumQuestion): readonly number[] {
  const { active } = question;
  const blocks = (keeps: (fault: number) => boolean) =>
    !hasMajority({ ...question, active: active.filter(({ fault }) => keeps(fault)) });
  if (!blocks(() => true) || blocks(() => false)) return [];
  const faults = [...new Set(active.map(({ fault }) => fault))];
  const needed = faults.filter((fault) => !blocks((other) => other !== fault));
  if (needed.length > 0) return needed;
  const enough = faults.filter((fault) => blocks((other) => other === fault));
  if (enough.length > 0) return enough;
  // More is broken than it takes, such as four nodes of five: drop the latest faults that make no difference.
  return faults.reduceRight(
    (kept, fault) => (blocks((other) => other !== fault && kept.includes(other)) ? without(kept, fault) : kept),
    faults as readonly number[],
  );
}

function without(faults: readonly number[], fault: number): readonly number[] {
  return faults.filter((other) => other !== fault);
}

function hasMajority({ members, active, leader, strict }: QuorumQuestion): boolean {
  const voters = active.reduce((now, { change }) => {
    if (change === undefined) return now;
    return [...now.filter((id) => !change.remove.includes(id) && !change.add.includes(id)), ...change.add];
  }, members);
  const has = (id: NodeId, test: (impairment: Impairment) => boolean) =>
    active.some((each) => each.nodes.includes(id) && test(each));
  const isDown = (id: NodeId) => has(id, ({ kind }) => kind === 'down' || (strict && kind === 'slow-node'));
  // A leader with a very slow disk can still commit with the votes of others.
  const canVote = (id: NodeId) =>
    !isDown(id) && !has(id, ({ kind, isSevere }) => kind === 'slow-node' && isSevere === true);
  const isLinked = (a: NodeId, b: NodeId) =>
    a === b ||
    !active.some(
      ({ kind, links, isSevere }) =>
        (kind === 'cut' || (kind === 'slow-link' && (strict || isSevere === true))) &&
        (links?.has(`${a} ${b}`) === true || links?.has(`${b} ${a}`) === true),
    );
  const canLead = (id: NodeId) =>
    !isDown(id) && 2 * voters.filter((other) => canVote(other) && isLinked(id, other)).length > voters.length;
  return leader === null ? voters.some(canLead) : canLead(leader);
}
