// The current state of each node: the role that it reports, or 'down' or 'paused' after an action on it.

import type { NodeId } from '../../node/contract.ts';
import { leads, roleOf } from '../../node/leads.ts';
import type { LabEvent } from '../kinds.ts';

/** state: a role, 'down' or 'paused'. */
export type NodeState = {
  readonly state: string;
  readonly role: string;
  /** Whether its last status says that it leads. */
  readonly leads: boolean;
  readonly epoch: number;
  readonly life: number;
  readonly downLife: number;
};

export class NodeStates {
  readonly #now = new Map<NodeId, NodeState>();

  /** Takes events in order of atMs. turned: called for each node that reported a status or was acted on. */
  observe(event: LabEvent, turned: (node: NodeId, state: NodeState) => void): void {
    if (event.type === 'status') {
      const now = this.#now.get(event.node);
      // This status can be from a process that has died since.
      if (now !== undefined && event.life <= now.downLife) return;
      const { epoch } = event.status;
      const role = roleOf(event.node, event.status);
      this.#turn(
        event.node,
        {
          state: now?.state === 'paused' ? 'paused' : role,
          epoch,
          role,
          leads: leads(event.node, event.status),
          life: event.life,
        },
        turned,
      );
    } else if (event.type === 'action') {
      for (const node of event.nodes) this.#act(event.action.type, node, turned);
    }
  }

  #act(type: string, node: NodeId, turned: (node: NodeId, state: NodeState) => void): void {
    const now = this.#now.get(node);
    if (now === undefined) return;
    // A restart ends the current life; the next life reports when it is back.
    if (type === 'crash' || type === 'stop' || type === 'restart')
      this.#turn(node, { state: 'down', downLife: now.life }, turned);
    else if (type === 'pause') this.#turn(node, { state: 'paused' }, turned);
    else if (type === 'resume' && now.state === 'paused') this.#turn(node, { state: now.role }, turned);
  }

  #turn(node: NodeId, change: Partial<NodeState>, turned: (node: NodeId, state: NodeState) => void): void {
    const after = {
      state: '',
      epoch: 0,
      life: 0,
      downLife: 0,
      role: '',
      leads: false,
      ...this.#now.get(node),
      ...change,
    };
    this.#now.set(node, after);
    turned(node, after);
  }
}
