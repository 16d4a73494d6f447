// What the primary knows of the other nodes.

import type { NodeId } from '../../contract.ts';
import type { Configurations } from './configurations.ts';

export type Peer = { sentIndex: number; matchIndex: number; heardMs: number };

/** The node with the longest ledger. Among equal ones, the latest configuration decides. */
export function successorAmong(peers: ReadonlyMap<NodeId, Peer>, { active }: Configurations): NodeId | undefined {
  const latestOf = (id: NodeId) => active.findLast(({ nodes }) => nodes.includes(id))?.index ?? 0;
  const [successor] = [...peers].sort(
    ([a, { matchIndex: x }], [b, { matchIndex: y }]) => y - x || latestOf(b) - latestOf(a),
  );
  return successor?.[0];
}
