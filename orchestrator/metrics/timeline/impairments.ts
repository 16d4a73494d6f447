// What was wrong with the cluster at each moment, and through which fault. It follows from the lab's own actions, so it
// is known for third-party systems and for the faults of plug-ins too.

import type { LinkChange } from '../../../netem/overlay.ts';
import type { CommandId, NodeId, Reconfigure } from '../../../node/contract.ts';
import { selectorsOf } from '../../faults/targets.ts';
import type { Action, LabEvent, Plan, Selector, Side } from '../../kinds.ts';
import { membersOf } from '../../members.ts';
import type { Leaders } from '../leaders.ts';

export type Impairment = {
  readonly fault: number;
  /** noisy-link: it only duplicates or reorders. change: of the members, from the moment a leader took it up. */
  readonly kind: 'down' | 'cut' | 'slow-node' | 'slow-link' | 'noisy-link' | 'clock' | 'load' | 'transfer' | 'change';
  readonly nodes: readonly NodeId[];
  /** 'n1 n2' is the link from n1 to n2. */
  readonly links?: ReadonlySet<string>;
  readonly clock?: { readonly offsetMs: number; readonly driftPpm: number };
  readonly change?: Reconfigure;
  /** Of a slow node or link: so slow that it is as good as gone. */
  readonly isSevere?: boolean;
  readonly fromMs: number;
  toMs: number;
};

/** A membership change that the lab asked for. */
export type Submission = {
  readonly fault: number;
  readonly change: Reconfigure;
  /** The last reason that a leader gave for not making it. */
  refusal: string | null;
  answer: { readonly atMs: number; readonly isOk: boolean } | null;
};

type ActionEvent = LabEvent & { readonly type: 'action' };
type Details = Pick<Impairment, 'links' | 'clock' | 'change' | 'isSevere'>;

const SEVERE = { lossPct: 50, delayMs: 500 };

export class Impairments {
  /** In the order in which they began. */
  readonly all: Impairment[] = [];
  readonly submissions = new Map<CommandId, Submission>();
  readonly #plan: Plan;
  readonly #leaders: Leaders;
  /** Those that last, by what ends them. */
  readonly #open = new Map<string, Impairment[]>();
  /** Who led when each fault first acted. */
  readonly #leaderAt = new Map<number, NodeId | null>();
  readonly #entries: Map<number, Plan['schedule'][number][]>;
  #lastFault = 0;

  constructor(plan: Plan, leaders: Leaders) {
    this.#plan = plan;
    this.#leaders = leaders;
    this.#entries = new Map();
    for (const entry of plan.schedule) this.#entries.set(entry.atMs, [...(this.#entries.get(entry.atMs) ?? []), entry]);
  }

  observe(event: LabEvent): void {
    switch (event.type) {
      case 'fault':
        if (event.phase === 'begin') this.#lastFault = event.index;
        else this.#end(`transfer ${event.index}`, event.atMs);
        return;
      case 'action':
        return this.#act(event);
      case 'submitted': {
        const { id, op: change } = event.command;
        this.submissions.set(id, { fault: this.#lastFault, change, refusal: null, answer: null });
        // A new member has to catch up first. Systems do not report when it has.
        if (change.add.length === 0 || this.#plan.system !== undefined) this.#takenUp(id, event.atMs);
        return;
      }
      case 'placed':
        return this.#takenUp(event.id, event.atMs);
      case 'status':
        return this.#configured(event);
      case 'rejected':
        return this.#refused(event.id, event.reason);
      case 'answered':
        return this.#answered(event);
    }
  }

  #takenUp(id: CommandId, atMs: number): void {
    const submission = this.submissions.get(id);
    if (submission === undefined || this.#open.has(`change ${id}`)) return;
    const { fault, change } = submission;
    this.#begin(`change ${id}`, { fault, kind: 'change', nodes: [...change.add, ...change.remove], change }, atMs);
  }

  #refused(id: CommandId, reason: string): void {
    const submission = this.submissions.get(id);
    if (submission === undefined || reason === 'not-leader') return;
    submission.refusal = reason;
    // While one attempt is being carried out, the next is refused as busy.
    if (reason === 'busy') return;
    for (const impairment of this.#open.get(`change ${id}`) ?? []) this.all.splice(this.all.indexOf(impairment), 1);
    this.#open.delete(`change ${id}`);
  }

  #configured({ status, atMs }: LabEvent & { readonly type: 'status' }): void {
    const members = status.configurations.at(-1)?.members ?? [];
    for (const [id, { change, answer }] of this.submissions) {
      const isMade =
        change.add.every((node) => members.includes(node)) && !change.remove.some((node) => members.includes(node));
      if (answer === null && members.length > 0 && isMade) this.#takenUp(id, atMs);
    }
  }

  #answered({ id, reply, atMs }: LabEvent & { readonly type: 'answered' }): void {
    const submission = this.submissions.get(id);
    if (submission === undefined) return;
    submission.answer = { atMs, isOk: reply.outcome === 'ok' };
    if (reply.outcome === 'ok') this.#takenUp(id, atMs);
    if (reply.outcome !== 'fail') return;
    this.#refused(id, reply.reason);
    this.#end(`change ${id}`, atMs);
  }

  #act(event: ActionEvent): void {
    const { action, nodes, atMs } = event;
    const fault = (this.#lastFault = this.#faultOf(event));
    if (!this.#leaderAt.has(fault)) this.#leaderAt.set(fault, this.#leaders.at(atMs));
    const begin = (key: string, kind: Impairment['kind'], details: Details = {}) =>
      this.#begin(key, { fault, kind, nodes, ...details }, atMs);
    switch (action.type) {
      case 'cut':
        this.#end(action.overlay, atMs);
        if (action.cuts !== null) begin(action.overlay, 'cut', { links: this.#links(action.cuts, event, fault) });
        return;
      case 'links':
        this.#end(action.overlay, atMs);
        if (action.changes !== null)
          begin(action.overlay, linkKindOf(action.changes), {
            links: this.#links(action.changes, event, fault),
            isSevere: action.changes.every(({ change }) => isSevere(change)),
          });
        return;
      case 'load':
        this.#end(`load ${fault}`, atMs);
        if (action.factor > 1) begin(`load ${fault}`, 'load');
        return;
      case 'transfer':
        if (nodes.length > 0) begin(`transfer ${fault}`, 'transfer');
        return;
      case 'reconfigure':
        return;
      default:
        for (const node of nodes) this.#actOn(node, action, fault, atMs);
    }
  }

  #actOn(node: NodeId, action: Action, fault: number, atMs: number): void {
    const begin = (key: string, kind: Impairment['kind'], details: Details = {}) =>
      this.#begin(`${key} ${node}`, { fault, kind, nodes: [node], ...details }, atMs);
    const end = (...keys: readonly string[]) => keys.forEach((key) => this.#end(`${key} ${node}`, atMs));
    switch (action.type) {
      case 'crash':
      case 'stop':
        end('pause');
        return begin('process', 'down');
      case 'restart':
        if (!this.#open.has(`process ${node}`)) begin('process', 'down');
        return end('process', 'pause');
      case 'start':
        return end('process');
      case 'pause':
      case 'detach':
        return begin(action.type, 'down');
      case 'resume':
        return end('pause');
      case 'attach':
        return end('detach');
      case 'disk':
        if (action.change === null) return end('disk');
        if (action.change.fault !== undefined) return begin('process', 'down');
        return begin('disk', 'slow-node', { isSevere: (action.change.fsyncMs ?? 0) >= SEVERE.delayMs });
      case 'limit':
        return (action.cpus ?? action.memoryBytes ?? null) === null ? end('limit') : begin('limit', 'slow-node');
      case 'clock': {
        if (action.change === null) return end('clock');
        const { stepMs = 0, asymmetryMs = 0, driftPpm = 0 } = action.change;
        const offsetMs = Math.abs(stepMs) + Math.abs(asymmetryMs ?? 0) / 2;
        return begin('clock', 'clock', { clock: { offsetMs, driftPpm: Math.abs(driftPpm) } });
      }
    }
  }

  #begin(key: string, what: Omit<Impairment, 'fromMs' | 'toMs'>, fromMs: number): void {
    const impairment = { ...what, fromMs, toMs: Infinity };
    this.all.push(impairment);
    const open = this.#open.get(key);
    if (open === undefined) this.#open.set(key, [impairment]);
    else open.push(impairment);
  }

  #end(key: string, atMs: number): void {
    for (const impairment of this.#open.get(key) ?? []) impairment.toMs = atMs;
    this.#open.delete(key);
  }

  /** An action event does not name its fault, but its entry in the schedule does. Each entry acts once. */
  #faultOf({ action, plannedMs }: ActionEvent): number {
    const entries = this.#entries.get(plannedMs) ?? [];
    const place = entries.findIndex((entry) => JSON.stringify(entry.action) === JSON.stringify(action));
    return (place < 0 ? undefined : entries.splice(place, 1)[0])?.fault.index ?? this.#lastFault;
  }

  /** The event lists the nodes that the selectors meant, but not which selector meant which. */
  #links(sides: readonly Side[], { action, nodes }: ActionEvent, fault: number): ReadonlySet<string> {
    const ids = this.#plan.nodes.map(({ id }) => id);
    const fixed = (selector: Selector): readonly NodeId[] => {
      if (typeof selector !== 'string')
        return this.#plan.nodes.flatMap(({ id, region }) => (region === selector.region ? id : []));
      return selector === 'all' ? membersOf(this.#plan) : ids.filter((id) => id === selector);
    };
    const selectors = selectorsOf(action);
    const named = selectors.filter((selector) => selector !== 'all').flatMap(fixed);
    const chosen = nodes.filter((id) => !named.includes(id));
    const known = this.#leaderAt.get(fault) ?? null;
    const leader = known !== null && nodes.includes(known) ? [known] : (chosen.length > 0 ? chosen : nodes).slice(0, 1);
    const resolve = (selector: Selector): readonly NodeId[] => {
      if (selector === 'leader') return leader;
      if (fixed(selector).length > 0) return fixed(selector);
      return chosen.filter((id) => !selectors.includes('leader') || !leader.includes(id));
    };
    return new Set(
      sides.flatMap(({ from, to }) => {
        const senders = from.flatMap(resolve);
        const receivers = to === 'others' ? ids.filter((id) => !senders.includes(id)) : to.flatMap(resolve);
        return senders.flatMap((sender) => receivers.map((receiver) => `${sender} ${receiver}`));
      }),
    );
  }
}

function isSevere({ lossPct = 0, corruptPct = 0, addedDelayMs = 0 }: LinkChange): boolean {
  return Math.max(lossPct, corruptPct) >= SEVERE.lossPct || addedDelayMs >= SEVERE.delayMs;
}

function linkKindOf(changes: NonNullable<Extract<Action, { type: 'links' }>['changes']>): Impairment['kind'] {
  if (changes.every(({ change }) => change.lossPct === 100 || change.corruptPct === 100)) return 'cut';
  const isNoise = changes.every(({ change }) => Object.keys(change).every((key) => /^(duplicate|reorder)/.test(key)));
  return isNoise ? 'noisy-link' : 'slow-link';
}
