// Redundancy: a protocol that keeps what it claims while a minority of its nodes lose their disks must store a command
// on more nodes than that minority before it commits it. So a vote that was counted wrongly is caught at the commit,
// and no further fault has to follow.
//
// What a node has stored counts for ever: whether it was durable, events do not tell. A new node counts as
// soon as it is asked to join, because it may vote before that is committed. After that commit nothing is judged.

import type { CommandId, NodeId } from '../../node/contract.ts';
import type { Check, LabEvent } from '../kinds.ts';
import { membersOf } from '../members.ts';
import { Complaints, counted } from './complaints.ts';

export const NAME = { check: 'redundancy', claim: 'durability' } as const;

class Redundancy {
  readonly complaints = new Complaints();
  /** The last slot that any node has committed. */
  committed = 0;
  #changed = false;
  readonly #nodes: ReadonlyMap<NodeId, { committed: number; readonly placed: Map<number, CommandId | null> }>;
  readonly #voters: Set<NodeId>;
  readonly #least: number;

  constructor(nodes: readonly NodeId[], members: readonly NodeId[]) {
    this.#voters = new Set(members);
    this.#nodes = new Map(nodes.map((id) => [id, { committed: 0, placed: new Map<number, CommandId | null>() }]));
    this.#least = Math.floor((members.length - 1) / 2) + 1;
  }

  observe(event: LabEvent): void {
    if (event.type === 'submitted') for (const id of event.command.op.add) this.#voters.add(id);
    const node = this.#nodes.get(event.node);
    if (node === undefined || this.#changed) return;
    if (event.type === 'placed') node.placed.set(event.at.slot, event.id);
    else if (event.type === 'restored') node.committed = Math.max(node.committed, event.at.slot);
    else if (event.type === 'committed') {
      const { command, at, atMs } = event;
      node.committed = Math.max(node.committed, at.slot);
      if (command?.op.type === 'reconfigure') this.#changed = true;
      else if (at.slot > this.committed && command !== null) this.#judge(command.id, at.slot, event.node, atMs);
      this.committed = Math.max(this.committed, at.slot);
      node.placed.delete(at.slot);
    }
  }

  #judge(id: CommandId, slot: number, node: NodeId, atMs: number): void {
    const holders = [...this.#nodes].flatMap(([holder, { committed, placed }]) =>
      this.#voters.has(holder) && (committed >= slot || placed.get(slot) === id) ? holder : [],
    );
    if (holders.length >= this.#least) return;
    this.complaints.add(() => ({
      because:
        `${node} committed ${id} at slot ${slot} while only ${holders.join(' and ')} had stored it: it would be lost ` +
        `with ${counted(holders.length, 'disk')}`,
      witness: { atMs, node, id, slot, holders },
    }));
  }
}

/** Only for protocols that survive lost disks with the options of the plan. */
export const redundancy: Check = {
  name: NAME.check,
  summary: 'a committed command is stored by more nodes than may lose their disks, where the protocol survives that',
  claim: NAME.claim,
  begin(plan) {
    const check = new Redundancy(
      plan.nodes.map(({ id }) => id),
      membersOf(plan),
    );
    return {
      observe: (event) => check.observe(event),
      finish: () => check.complaints.verdict(NAME, `enough nodes stored each of ${counted(check.committed, 'slot')}`),
    };
  },
};
