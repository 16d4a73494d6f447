// Checks liveness from the events of a run. Once all faults are over, every command has to be answered within a bound.
// After all nodes lost power together, with no writes to follow, every node has to commit all acknowledged commands
// again.

import type { CommandId, Json, NodeId, Status } from '../../../node/contract.ts';
import { DISK_TRACES } from '../../../node/disk-fault.ts';
import { counted } from '../../checks/complaints.ts';
import type { LabEvent, Verdict } from '../../kinds.ts';

export type Phases = {
  readonly healMs: number;
  readonly powerMs: number;
  readonly endMs: number;
  readonly writesAfterPower: boolean;
  /** Time from healing, or from the loss of power, until clients have to be answered. */
  readonly boundMs: number;
  /** Time in which a healthy cluster answers. */
  readonly timeoutMs: number;
  /** Whether clients ask until they are answered, also for what they asked for during the faults. */
  readonly patient: boolean;
  readonly restartable: boolean;
  /** Whether the protocol may stand still while a node is missing. That is then a finding, and no violation. */
  readonly blocking: boolean;
  /**
   * Whether there is capacity for every command, so that all must be answered. Otherwise, and where nodes are lost for
   * good, it is enough that something is committed.
   */
  readonly everyCommand: boolean;
};

const NAME = { check: 'liveness', claim: null } as const;
/** okMs: when it was answered with ok; Infinity: never. refused: the client was told that it will never happen. */
type Call = { readonly atMs: number; okMs: number; refused: boolean };
type Window = { readonly name: string; readonly fromMs: number; readonly toMs: number };

export class Liveness {
  readonly #phases: Phases;
  readonly #nodes: readonly NodeId[];
  readonly #calls = new Map<CommandId, Call>();
  readonly #lost = new Set<NodeId>();
  /** Nodes whose clocks were ahead by more than the bound. They have to wait until that time has come. */
  readonly #ahead = new Set<NodeId>();
  /** Last slot that each node has reached since the loss of power. */
  readonly #reached = new Map<NodeId, number>();
  #status: Status | null = null;
  /** The members that each node reported since the loss of power. */
  readonly #membersAfter = new Map<NodeId, readonly NodeId[]>();
  #changes = 0;
  #acknowledged = 0;
  /** When each slot was first committed by any node. */
  readonly #firstCommits: number[] = [];
  #lastSlot = 0;

  /** nodes: the members at the start. */
  constructor(phases: Phases, nodes: readonly NodeId[]) {
    this.#phases = phases;
    this.#nodes = nodes;
  }

  observe(event: LabEvent): void {
    switch (event.type) {
      case 'invoke':
        this.#calls.set(event.command.id, { atMs: event.atMs, okMs: Infinity, refused: false });
        return;
      case 'reply': {
        const call = this.#calls.get(event.id);
        if (call === undefined) return;
        call.refused = event.reply.outcome === 'fail';
        if (event.reply.outcome !== 'ok') return;
        call.okMs = event.atMs;
        if (event.atMs < this.#phases.powerMs) this.#acknowledged = Math.max(this.#acknowledged, event.reply.at.slot);
        return;
      }
      case 'committed':
        if (event.at.slot > this.#lastSlot) {
          this.#lastSlot = event.at.slot;
          this.#firstCommits.push(event.atMs);
        }
        this.#reach(event.node, event.at.slot, event.atMs);
        return;
      case 'restored':
        this.#reach(event.node, event.at.slot, event.atMs);
        return;
      case 'status':
        this.#configured(event);
        return;
      case 'submitted':
        this.#changes++;
        return;
      case 'clock':
        if (event.errorMs > this.#phases.boundMs) this.#ahead.add(event.node);
        return;
      case 'trace':
        if (event.name === DISK_TRACES.damaged) this.#lost.add(event.node);
        return;
      case 'action':
        if (!this.#phases.restartable && event.action.type === 'crash')
          for (const id of event.nodes) this.#lost.add(id);
        return;
      default:
    }
  }

  finish(): Verdict {
    const unjudged = this.#unjudged();
    if (unjudged !== null) return { ...NAME, valid: 'unknown', because: unjudged };
    const { healMs, powerMs, endMs, boundMs, timeoutMs, restartable, writesAfterPower } = this.#phases;
    const windows: readonly Window[] = [
      { name: 'healing', fromMs: healMs + boundMs, toMs: Math.max(healMs + boundMs, powerMs - timeoutMs) },
      ...(restartable && writesAfterPower
        ? [{ name: 'the loss of power', fromMs: powerMs + boundMs, toMs: endMs - timeoutMs }]
        : []),
    ];
    for (const window of windows) {
      const problem = this.#unanswered(window) ?? this.#passedOver(window);
      if (problem !== null) return this.#violated(problem);
    }
    const behind = restartable
      ? this.#lastMembers().filter((id) => !this.#lost.has(id) && (this.#reached.get(id) ?? 0) < this.#acknowledged)
      : [];
    const [first] = behind;
    if (first !== undefined) {
      const reached = this.#reached.get(first) ?? 0;
      return this.#violated(
        `${endMs - powerMs} ms after all nodes lost power ${first} has committed up to slot ${reached}, but slot ` +
          `${this.#acknowledged} was acknowledged before`,
        { behind, reached, acknowledged: this.#acknowledged },
      );
    }
    return {
      ...NAME,
      valid: true,
      because: `clients were answered within ${Math.round(boundMs)} ms of healing, and nothing was lost with the power`,
    };
  }

  #violated(because: string, witness?: Json): Verdict {
    const verdict = { ...NAME, valid: false, because, ...(witness === undefined ? {} : { witness }) };
    const missing = [...new Set([...this.#lost, ...this.#ahead])].sort();
    return this.#phases.blocking && missing.length > 0
      ? { ...verdict, because: `it stands still without ${missing.join(' and ')}: ${because}`, finding: true }
      : verdict;
  }

  #configured({ node, status, atMs }: LabEvent & { readonly type: 'status' }): void {
    const newest = status.configurations.at(-1);
    if (newest === undefined) return;
    this.#status = status;
    if (atMs > this.#phases.powerMs) this.#membersAfter.set(node, newest.members);
  }

  /** The current members, according to the node that has committed the most. */
  #lastMembers(): readonly NodeId[] {
    if (this.#changes === 0) return this.#nodes;
    const [furthest] = [...this.#membersAfter.keys()].sort(
      (a, b) => (this.#reached.get(b) ?? 0) - (this.#reached.get(a) ?? 0),
    );
    return this.#membersAfter.get(furthest ?? '') ?? this.#nodes;
  }

  #reach(node: NodeId, slot: number, atMs: number): void {
    if (atMs > this.#phases.powerMs) this.#reached.set(node, Math.max(slot, this.#reached.get(node) ?? 0));
  }

  /** Why nothing can be expected in this case; null where liveness is required. */
  #unjudged(): string | null {
    const { healMs, powerMs, endMs, boundMs } = this.#phases;
    if (powerMs - healMs < boundMs || endMs - powerMs < boundMs)
      return 'the case ends before anything could be expected';
    const members = this.#status?.configurations.at(-1)?.members ?? this.#nodes;
    // These nodes were a minority when the case was drawn.
    if (this.#changes > 0 && members.filter((id) => !this.#ahead.has(id)).length * 2 <= members.length)
      return 'the members have changed, and those left whose clocks were not far ahead are no majority';
    const lost = this.#lost.size;
    if (lost === 0) return null;
    if (this.#changes > 0) return `${counted(lost, 'node')} cannot come back, and the members have changed`;
    if (!this.#phases.everyCommand)
      return `${counted(lost, 'node')} cannot come back, and quorums may be others than majorities`;
    const left = members.filter((id) => !this.#lost.has(id)).length;
    return left * 2 > members.length ? null : `no majority can be up: ${counted(lost, 'node')} cannot come back`;
  }

  #unanswered({ name, fromMs, toMs }: Window): string | null {
    const asked = [...this.#calls].filter(([, { atMs }]) => atMs >= fromMs && atMs <= toMs);
    const open = asked.filter(([, { atMs, okMs }]) => okMs > atMs + this.#phases.timeoutMs);
    const [first] = open;
    const hasCapacity = this.#phases.everyCommand && this.#lost.size === 0;
    if (first === undefined || (!hasCapacity && this.#firstCommits.some((atMs) => atMs >= fromMs && atMs <= toMs)))
      return null;
    return (
      `${open.length} of ${counted(asked.length, 'command')} asked for later than ` +
      `${Math.round(this.#phases.boundMs)} ms after ${name} were not answered with ok: ${first[0]} at ` +
      `${Math.round(first[1].atMs)} ms is the first`
    );
  }

  /** Earlier commands whose clients still ask, while everything that was asked for later has been answered. */
  #passedOver({ name, fromMs, toMs }: Window): string | null {
    const { patient, timeoutMs } = this.#phases;
    const isOpen = ({ okMs, refused }: Call) => okMs > toMs + timeoutMs && !refused;
    const later = [...this.#calls.values()].filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
    if (!patient || later.length === 0 || later.some(isOpen)) return null;
    const open = [...this.#calls].filter(([, call]) => call.atMs < fromMs && isOpen(call));
    const [first] = open;
    if (first === undefined) return null;
    return (
      `${open.length === 1 ? 'a command is' : `${open.length} commands are`} never answered, though clients go on ` +
      `asking and all ${later.length} that were asked for later than ${Math.round(this.#phases.boundMs)} ms after ` +
      `${name} are answered: ${first[0]} of ${Math.round(first[1].atMs)} ms is the first`
    );
  }
}
