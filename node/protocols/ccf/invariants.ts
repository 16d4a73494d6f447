// What CCF's specification in TLA+ demands of a single node, checked after each of its steps. What it demands of
// several nodes together is left to the checks of a run, and to the player of scenario files.

import type { NodeId } from '../../contract.ts';
import type { Consensus } from './consensus.ts';
import { statusOf, type TransactionStatus } from './transactions.ts';

export class Invariants {
  view = 0;
  commitIndex = 0;
  /** What the node knew of the others after its last step, if it was the primary then. */
  matches: Map<NodeId, number> | null = null;

  /** Returns what does not hold since the last call, or null. */
  violationOf(node: Consensus): string | null {
    const violation = ofState(node) ?? this.ofStep(node) ?? ofStatus(node);
    this.view = node.view;
    this.commitIndex = node.ledger.commitIndex;
    this.matches = node.isLeader ? new Map([...node.peers].map(([id, peer]) => [id, peer.matchIndex])) : null;
    return violation;
  }

  ofStep({ view, ledger, peers, isLeader }: Consensus): string | null {
    const { commitIndex } = ledger;
    if (view < this.view) return `went back from view ${this.view} to ${view}`;
    if (commitIndex < this.commitIndex) return `had committed ${this.commitIndex}, and now only ${commitIndex}`;
    if (this.matches === null || !isLeader || view !== this.view) return null;
    if (commitIndex > this.commitIndex && ledger.termAt(commitIndex) !== view)
      return `leads in view ${view}, and committed ${commitIndex} of view ${ledger.termAt(commitIndex)}`;
    for (const [id, { matchIndex }] of peers)
      if (matchIndex < (this.matches.get(id) ?? 0))
        return `knew that ${id} has ${this.matches.get(id)} entries, and now only of ${matchIndex}`;
    return null;
  }
}

function ofState({ view, role, ledger, configurations, isRetiredCommitted }: Consensus): string | null {
  const { commitIndex, lastIndex, all, entries } = ledger;
  if (commitIndex > lastIndex) return `has committed ${commitIndex}, but its ledger ends at ${lastIndex}`;
  if (commitIndex > 0 && all[commitIndex - 1]?.signature === undefined)
    return `has committed ${commitIndex}, which is no signature`;
  if (entries.lastTerm > view) return `is in view ${view}, and has an entry of view ${entries.lastTerm}`;
  if (role === 'Candidate' && entries.lastTerm === view) return `campaigns for view ${view}, which has entries already`;
  if (isRetiredCommitted && role !== 'None' && role !== 'Follower') return `has retired for good, but is ${role}`;
  const stray = configurations.active.find(
    ({ index, nodes }) => index > 0 && all[index - 1]?.nodes?.join() !== nodes.join(),
  );
  return stray === undefined ? null : `follows a configuration ${stray.index} that its ledger does not have`;
}

/**
 * A final answer must follow from committed entries alone. Those are compared among all nodes, so then no two nodes
 * contradict each other. Asks on both sides of the commit point, where any view from the committed one on may follow.
 */
function ofStatus({ view: latest, ledger }: Consensus): string | null {
  const { commitIndex } = ledger;
  const first = ledger.termAt(commitIndex);
  const unless = (view: number, seqno: number, ...allowed: TransactionStatus[]) => {
    const status = statusOf({ view, seqno }, ledger);
    return allowed.includes(status)
      ? null
      : `has committed ${first}.${commitIndex}, and calls ${view}.${seqno} ${status}`;
  };
  return (
    unless(first, commitIndex, 'Committed') ??
    unless(first + 1, commitIndex, 'Invalid') ??
    unless(first, commitIndex + 1, 'Pending', 'Unknown') ??
    unless(latest, commitIndex + 1, 'Pending', 'Unknown')
  );
}
