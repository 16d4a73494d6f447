// The world of CCF's scenario files: nodes whose messages wait in outboxes until the file delivers them, and whose
// clocks stand still until it moves them. The order of nodes is that of their names.

import type { NodeId } from '../../../../node/contract.ts';
import { randomStream } from '../../../../node/kit/random.ts';
import { Consensus } from '../../../../node/protocols/ccf/consensus.ts';
import type { ConsensusHost } from '../../../../node/protocols/ccf/host.ts';
import { Invariants } from '../../../../node/protocols/ccf/invariants.ts';
import type { ConsensusMessage, Entry } from '../../../../node/protocols/ccf/messages.ts';

type Letter = { readonly to: NodeId; readonly message: ConsensusMessage };
export type ScenarioNode = {
  readonly id: NodeId;
  readonly consensus: Consensus;
  readonly invariants: Invariants;
  outbox: Letter[];
  nowMs: number;
};

/** The periods that scenario files count on: 10 moves a heartbeat, 100 an election. */
const TIMES = { messageTimeoutMs: 10, electionTimeoutMs: 100 };
const MOST_ROUNDS = 5;
const UNSIGNED = { node: '', key: '', root: '', signature: '' };

/** What the files append, so that equal entries are equal texts. */
export function entryOf(term: number, text: string, more: Partial<Entry> = {}): Entry {
  return { term, command: { id: `${text}:0`, op: { type: 'put', key: 'text', value: text } }, ...more };
}

export const signatureOf = (term: number): Entry => entryOf(term, 'signature', { signature: UNSIGNED });

export class ScenarioCluster {
  nodes = new Map<NodeId, ScenarioNode>();
  readonly connections = new Set<string>();
  preVote: boolean;

  readonly leaderStickiness: boolean;

  constructor(preVote: boolean, leaderStickiness: boolean) {
    this.leaderStickiness = leaderStickiness;
    this.preVote = preVote;
  }

  /** Returns undefined if there is no such node. */
  node(id: NodeId): ScenarioNode | undefined {
    return this.nodes.get(id);
  }

  get all(): readonly ScenarioNode[] {
    return [...this.nodes.values()];
  }

  add(id: NodeId): ScenarioNode {
    const random = randomStream('scenario', id);
    const host: ConsensusHost = {
      self: id,
      now: () => this.nodes.get(id)?.nowMs ?? 0,
      random,
      send: (to, message) => node.outbox.push({ to, message }),
      roomTo: () => Infinity,
      // As long as the JSON with the text in base64 that CCF's driver appends.
      bytesOf: ({ command }) => 30 + 4 * Math.ceil((command?.id.length ?? 0) / 3),
      verifies: () => true,
      committed: () => undefined,
      rolledBack: () => undefined,
    };
    const settings = {
      ...TIMES,
      preVote: this.preVote,
      leaderStickiness: this.leaderStickiness,
      checkQuorum: true,
      mostBytes: Infinity,
      firstBatch: 0,
    };
    const node: ScenarioNode = {
      id,
      consensus: new Consensus(host, settings),
      invariants: new Invariants(),
      outbox: [],
      nowMs: 0,
    };
    node.consensus.startTicking();
    this.nodes = new Map([...this.nodes, [id, node] as const].sort(([a], [b]) => (a < b ? -1 : 1)));
    return node;
  }

  connect(a: NodeId, b: NodeId): void {
    this.connections.add(`${a}→${b}`).add(`${b}→${a}`);
  }

  disconnect(a: NodeId, b: NodeId): void {
    this.connections.delete(`${a}→${b}`);
    this.connections.delete(`${b}→${a}`);
  }

  others(id: NodeId): readonly NodeId[] {
    return [...this.nodes.keys()].filter((other) => other !== id);
  }

  periodic(node: ScenarioNode, ms: number): void {
    node.nowMs += ms;
    node.consensus.tick();
  }

  /** Returns false for a message that is lost, or whose entries the sender has dropped since. */
  deliver(from: ScenarioNode, { to, message }: Letter): boolean {
    const receiver = this.nodes.get(to);
    if (receiver === undefined || !this.connections.has(`${from.id}→${to}`)) return false;
    const { ledger } = from.consensus;
    if (message.type === 'appendEntries') {
      if (message.index > ledger.lastIndex) return false;
      const entries = ledger.all.slice(message.prevIndex, message.index);
      receiver.consensus.receive(from.id, message, entries);
    } else receiver.consensus.receive(from.id, message);
    return true;
  }

  /** Empties an outbox. Only messages that arrive count towards `most`. */
  dispatch(node: ScenarioNode, most = Infinity): void {
    for (let count = 0; count < most;) {
      const letter = node.outbox.shift();
      if (letter === undefined) return;
      if (this.deliver(node, letter)) count++;
    }
  }

  /** Delivers what waits now, and not what that leads to. */
  dispatchAllOnce(): void {
    const waiting = this.all.map((node) => [node, node.outbox.length] as const);
    for (const [node, count] of waiting) this.dispatch(node, count);
  }

  dispatchAll(): void {
    for (let round = 0; round < MOST_ROUNDS && this.all.some(({ outbox }) => outbox.length > 0); round++)
      this.dispatchAllOnce();
  }

  dispatchSingle(from: ScenarioNode, to: NodeId): void {
    const index = from.outbox.findIndex((letter) => letter.to === to);
    const [letter] = index < 0 ? [] : from.outbox.splice(index, 1);
    if (letter !== undefined) this.deliver(from, letter);
  }

  /** The node that leads in this view, or with null the one with the latest view. */
  primary(view: number | null): ScenarioNode | undefined {
    const primaries = this.all.filter(({ consensus }) => consensus.isLeader);
    if (view !== null) return primaries.find(({ consensus }) => consensus.view === view);
    return primaries.sort((a, b) => a.consensus.view - b.consensus.view).at(-1);
  }

  append(primary: ScenarioNode, entry: Entry): void {
    primary.consensus.replicate(entry);
  }

  /** How each of these nodes differs from the first one. */
  differences(nodes: readonly ScenarioNode[]): readonly string[] {
    const [first, ...others] = nodes;
    if (first === undefined) return [];
    const factsOf = ({ consensus: { view, ledger } }: ScenarioNode) => [
      ['view', view],
      ['last entry', ledger.lastIndex],
      ['commit index', ledger.commitIndex],
      ['entries', JSON.stringify(ledger.all)],
    ];
    const wanted = factsOf(first);
    return others.flatMap((node) =>
      factsOf(node)
        .filter(([, value], index) => value !== wanted[index]?.[1])
        .map(([what, value]) =>
          what === 'entries'
            ? `node ${node.id} has other entries than node ${first.id}`
            : `the ${what} of node ${node.id} is ${value}, and that of node ${first.id} is ` +
              `${wanted.find(([name]) => name === what)?.[1]}`,
        ),
    );
  }

  /** Returns the first invariant of a node that does not hold, or null. */
  violation(): string | null {
    for (const { id, consensus, invariants } of this.all) {
      const violation = invariants.violationOf(consensus);
      if (violation !== null) return `node ${id} ${violation}`;
    }
    return null;
  }

  /** Whether what this node has committed is on a majority of each committed configuration in force. */
  isCommitSafe({ consensus: { ledger, configurations } }: ScenarioNode): boolean {
    const prefixOf = (entries: readonly Entry[]) => JSON.stringify(entries.slice(0, ledger.commitIndex));
    const committed = prefixOf(ledger.all);
    const has = (id: NodeId) => prefixOf(this.nodes.get(id)?.consensus.ledger.all ?? []) === committed;
    return configurations.active
      .filter(({ index }) => index <= ledger.commitIndex)
      .every(({ nodes }) => nodes.filter(has).length > nodes.length / 2);
  }
}
