// Knows which faults of a cluster are on, and what would undo them. A fault is on as long as something that it took
// away has not been given back: by its own end, by another fault such as restart, or by healing.

import type { Command, NodeId, Reconfigure } from '../../../node/contract.ts';
import type { Action, LabEvent } from '../../kinds.ts';

/** A fault that is on. */
export type FaultRow = {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  /** Of a partition, such as 'n1 n2 | n3', or of a replacement: 'n2 -> n4'. */
  readonly sides?: string;
  readonly sinceMs: number;
};

type Undo = { readonly index: number; readonly action: Action };

/** The actions that give back what an action took away, each under a key for that thing. */
function undoOf(action: Action, nodes: readonly NodeId[]): readonly (readonly [string, Action])[] {
  switch (action.type) {
    case 'crash':
      return nodes.map((node) => [`up ${node}`, { type: 'restart', node }]);
    case 'stop':
      return nodes.map((node) => [`up ${node}`, { type: 'start', node }]);
    case 'disk': {
      if (action.change === null) return [];
      const repairs: readonly (readonly [string, Action])[] = nodes.map((node) => [
        `disk ${node}`,
        { type: 'disk', node, change: null },
      ]);
      // A failing disk ends its node sooner or later.
      return action.change.fault === undefined
        ? repairs
        : [...repairs, ...nodes.map((node): readonly [string, Action] => [`up ${node}`, { type: 'start', node }])];
    }
    case 'limit': {
      const cpus =
        (action.cpus ?? null) === null
          ? []
          : nodes.map((node): readonly [string, Action] => [`cpus ${node}`, { type: 'limit', node, cpus: null }]);
      if ((action.memoryBytes ?? null) === null) return cpus;
      // Too little memory may end the node.
      return [
        ...cpus,
        ...nodes.flatMap((node): readonly (readonly [string, Action])[] => [
          [`memory ${node}`, { type: 'limit', node, memoryBytes: null }],
          [`up ${node}`, { type: 'start', node }],
        ]),
      ];
    }
    case 'detach':
      return nodes.map((node) => [`network ${node}`, { type: 'attach', node }]);
    case 'pause':
      return nodes.map((node) => [`awake ${node}`, { type: 'resume', node }]);
    case 'clock':
      return action.change === null
        ? []
        : nodes.map((node) => [`clock ${node}`, { type: 'clock', node, change: null }]);
    case 'cut':
      return action.cuts === null
        ? []
        : [[`overlay ${action.overlay}`, { type: 'cut', overlay: action.overlay, cuts: null }]];
    case 'links':
      return action.changes === null
        ? []
        : [[`overlay ${action.overlay}`, { type: 'links', overlay: action.overlay, changes: null }]];
    default:
      return [];
  }
}

/** The keys of the things that an action gives back. */
function givenBack(action: Action, nodes: readonly NodeId[]): readonly string[] {
  switch (action.type) {
    case 'start':
      return nodes.map((node) => `up ${node}`);
    case 'restart':
    case 'stop':
    case 'crash':
      // A node that was killed is no longer paused.
      return nodes.flatMap((node) => [`up ${node}`, `awake ${node}`]);
    case 'attach':
      return nodes.map((node) => `network ${node}`);
    case 'limit':
      return nodes.flatMap((node) => [
        ...(action.cpus === null ? [`cpus ${node}`] : []),
        ...(action.memoryBytes === null ? [`memory ${node}`] : []),
      ]);
    case 'resume':
      return nodes.map((node) => `awake ${node}`);
    case 'clock':
      return action.change === null ? nodes.map((node) => `clock ${node}`) : [];
    case 'cut':
      return action.cuts === null ? [`overlay ${action.overlay}`] : [];
    case 'links':
      return action.changes === null ? [`overlay ${action.overlay}`] : [];
    case 'disk':
      return action.change === null ? nodes.map((node) => `disk ${node}`) : [];
    default:
      return [];
  }
}

export class ActiveFaults {
  readonly #begun = new Map<number, FaultRow>();
  readonly #undo = new Map<string, Undo>();
  /** Who leaves with each change of membership, by the id of its command; and who has left. */
  readonly #changes = new Map<string, readonly NodeId[]>();
  readonly #left = new Set<NodeId>();
  readonly #restartable: boolean;
  #index = 0;

  /** restartable: false where a node that has ended never returns, so that nothing undoes its end. */
  constructor(restartable = true) {
    this.#restartable = restartable;
  }

  observe(event: LabEvent): void {
    if (event.type === 'fault' && event.phase === 'begin') {
      this.#index = event.index;
      const { name, nodes, sides, atMs } = event;
      this.#begun.set(event.index, { name, nodes, ...(sides === undefined ? {} : { sides }), sinceMs: atMs });
    } else if (event.type === 'submitted') this.#submitted(event.command);
    else if (event.type === 'answered' && event.reply.outcome === 'ok') {
      for (const node of this.#changes.get(event.id) ?? []) {
        this.#left.add(node);
        this.#undo.delete(`up ${node}`);
      }
    } else if (event.type === 'action') {
      for (const key of givenBack(event.action, event.nodes)) this.#undo.delete(key);
      // Nothing starts a node again that has left the members.
      for (const [key, action] of undoOf(
        event.action,
        event.nodes.filter((node) => !this.#left.has(node)),
      ))
        if (this.#restartable || !key.startsWith('up ')) this.#undo.set(key, { index: this.#index, action });
    }
  }

  /** A replacement begins at the spare, so only its change of membership tells who leaves. */
  #submitted({ id, op: { add, remove } }: Command<Reconfigure>): void {
    this.#changes.set(id, remove);
    const row = this.#begun.get(this.#index);
    if (row !== undefined && row.sides === undefined && row.nodes.includes(add[0] ?? '') && remove.length > 0)
      this.#begun.set(this.#index, { ...row, sides: `${remove.join(' ')} -> ${add.join(' ')}` });
  }

  /** null: it has not begun. */
  rowOf(index: number): FaultRow | null {
    return this.#begun.get(index) ?? null;
  }

  rows(): readonly FaultRow[] {
    const on = new Set([...this.#undo.values()].map(({ index }) => index));
    return [...this.#begun].flatMap(([index, row]) => (on.has(index) ? [row] : []));
  }

  undo(): readonly Action[] {
    return [...this.#undo.values()].map(({ action }) => action);
  }
}
