// Who is a member, and what a plan tells each replica. Only the number of its life is missing: the runner counts lives.

import type { NodeId, Reconfigure } from '../node/contract.ts';
import type { ReplicaConfig } from '../node/replica-config.ts';
import { LabError } from './errors.ts';
import type { Plan } from './kinds.ts';

/** The members at the start of the run. The other nodes are spares. */
export function membersOf({
  nodes,
}: {
  readonly nodes: readonly { readonly id: NodeId; readonly joining?: true }[];
}): readonly NodeId[] {
  return nodes.flatMap(({ id, joining }) => (joining === true ? [] : id));
}

/** A change of membership that was answered with ok, and the slot at which it was committed. */
export type Change = Omit<Reconfigure, 'type'> & { readonly slot: number };

/**
 * The members after these changes, without those that only learn. Changes apply in the order of their slots, because an
 * answer may come later than that to the next change.
 */
export function membersAfter(members: readonly NodeId[], changes: readonly Change[]): readonly NodeId[] {
  return after(members, changes, ({ add }) => add);
}

/** The nodes that learn after these changes. */
export function learnersAfter(changes: readonly Change[]): readonly NodeId[] {
  return after([], changes, ({ learn = [] }) => learn);
}

function after(
  nodes: readonly NodeId[],
  changes: readonly Change[],
  joining: (change: Change) => readonly NodeId[],
): readonly NodeId[] {
  return changes
    .toSorted((a, b) => a.slot - b.slot)
    .reduce((now, change) => {
      const { add, remove, learn = [] } = change;
      const moved = new Set([...add, ...remove, ...learn]);
      return [...now.filter((id) => !moved.has(id)), ...joining(change)];
    }, nodes);
}

/**
 * The address of each node. Protocols order nodes by address, so that two nodes with the same one would take themselves
 * for each other. Throws a LabError.
 */
function addressesOf({ id: run, nodes }: Plan): { readonly [id: NodeId]: string } {
  nodes.forEach(({ id, address }, index) => {
    const first = nodes.slice(0, index).find((node) => node.address === address);
    if (first !== undefined)
      throw new LabError(
        'bad-experiment',
        `the plan ${run} gives ${first.id} and ${id} the same address, ${address}`,
        'give each node an address of its own',
      );
  });
  return Object.fromEntries(nodes.map(({ id, address }) => [id, address]));
}

export function replicaConfigOf(plan: Plan, self: NodeId): Omit<ReplicaConfig, 'life'> {
  return {
    self,
    members: membersOf(plan),
    joining: !membersOf(plan).includes(self),
    addresses: addressesOf(plan),
    options: plan.options,
    maxMessageBytes: plan.maxMessageBytes,
    frameBytes: plan.frameBytes,
    ...(plan.parity === undefined ? {} : { parity: plan.parity }),
    atFollower: plan.load.atFollower,
    ...(plan.resendsForwards === undefined ? {} : { resendsForwards: plan.resendsForwards }),
    run: plan.id,
    ...(plan.compactAfterBytes === undefined ? {} : { compactAfterBytes: plan.compactAfterBytes }),
  };
}
