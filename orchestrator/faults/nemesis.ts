// Decides what breaks when, for simulated nodes and for real processes alike: it is told the time and what the nodes
// report, and answers through its ports with actions on named nodes and with the events that record them.

import type { NodeId } from '../../node/contract.ts';
import { randomStream } from '../../node/kit/random.ts';
import type { Reply } from '../../node/ports.ts';
import type { Action, Aim, Plan } from '../kinds.ts';
import { submitChange } from './reconfigure.ts';
import type { SubmissionPorts } from './reconfigure.ts';
import { Resolver } from './targets.ts';
import type { ResolvedAction, View } from './targets.ts';
import { awaitSuccessor } from './transfer.ts';

type Entry = Plan['schedule'][number];
type Resolved<T extends ResolvedAction['type']> = Extract<ResolvedAction, { type: T }>;

/** What every runner can do. */
export const COMMON_ACTIONS: readonly Action['type'][] = [
  'crash',
  'stop',
  'start',
  'restart',
  'pause',
  'resume',
  'cut',
  'links',
  'clock',
  'disk',
  'reconfigure',
  'transfer',
  'load',
];

/** The place where the nodes run. Each port may call back at once. */
export type NemesisPorts = SubmissionPorts & {
  /** Calls back inside the next flush of the node, in whichever life that is. */
  readonly inFlush: (node: NodeId, strike: () => void) => void;
  /** ok false: the later actions of the same fault must not happen. */
  readonly perform: (action: ResolvedAction, done: () => void) => void;
  /** The nodes that clients should ask from now on. */
  readonly membersAre: (members: readonly NodeId[]) => void;
};

type Progress = {
  /** Actions that have begun and are not done. */
  running: number;
  /** From the first action on that waits for a flush or an answer, there is one at a time; the others wait here. */
  inOrder: boolean;
  readonly waiting: (() => void)[];
  /** How long a crash waited for its flush: what follows it comes as much later. */
  lateMs: number;
  /** An action was not done: no later one happens. */
  abandoned: boolean;
  refusal: Reply | null;
};

/** Who is kept apart by a cut, or who hands over to whom; null: the nodes say enough. */
function sidesOf(action: ResolvedAction): string | null {
  if (action.type === 'transfer')
    return action.nodes.length === 0 ? null : `${action.nodes.join(' ')} -> ${action.to ?? 'any'}`;
  return action.type === 'cut' ? action.sides : null;
}

export class Nemesis {
  readonly #resolver: Resolver;
  /** By the index of the fault. */
  readonly #progress = new Map<number, Progress>();
  #changes = 0;

  constructor(plan: Plan) {
    this.#resolver = new Resolver(plan, randomStream(plan.seed, 'selectors'));
  }

  /** What a change of membership by this fault was answered instead of ok; null: nothing else. */
  refusalOf(index: number): Reply | null {
    return this.#progress.get(index)?.refusal ?? null;
  }

  /** To be called at the planned time of an entry. settled: it is done, or will never happen. */
  act(entry: Entry, view: View, ports: NemesisPorts, settled: () => void = () => undefined): void {
    const { action, atMs, fault } = entry;
    const progress = this.#progressOf(fault.index);
    const done = (ok: boolean): void => {
      progress.running--;
      progress.abandoned ||= !ok;
      settled();
      if (progress.running === 0) progress.waiting.shift()?.();
    };
    const begin = (current: View): void => {
      if (progress.abandoned) done(false);
      else this.#begin(entry, this.#resolver.resolve(entry, current), ports, done);
    };
    const beginLate = (): void => {
      progress.running++;
      ports.at(atMs + progress.lateMs, begin);
    };
    progress.inOrder ||= action.type === 'reconfigure' || (action.type === 'crash' && action.during !== undefined);
    if (progress.inOrder && progress.running > 0) progress.waiting.push(beginLate);
    else if (progress.lateMs > 0) beginLate();
    else {
      progress.running++;
      begin(view);
    }
  }

  /** A trigger has chosen this node: the fault means it by `any`, and its actions keep their distances. */
  strike(
    { aim, entries }: { readonly aim: Aim; readonly entries: readonly Entry[] },
    node: NodeId,
    ports: NemesisPorts,
  ): void {
    const plannedMs = entries[0]?.atMs ?? 0;
    for (const entry of entries) {
      this.#resolver.bind(entry.fault.index, node);
      const atMs = ports.now() + (aim.afterMs + (entry.atMs - plannedMs));
      if (atMs < aim.untilMs) ports.at(atMs, (view) => this.act(entry, view, ports));
    }
  }

  #progressOf(index: number): Progress {
    const known = this.#progress.get(index);
    if (known !== undefined) return known;
    const fresh = { running: 0, inOrder: false, waiting: [], lateMs: 0, abandoned: false, refusal: null };
    this.#progress.set(index, fresh);
    return fresh;
  }

  #begin(entry: Entry, action: ResolvedAction, ports: NemesisPorts, done: (ok: boolean) => void): void {
    const { name, index, phase } = entry.fault;
    const { nodes } = action;
    if (action.type === 'crash' && action.during !== undefined && nodes.length > 0) {
      this.#crashInFlush(entry, action, ports, done);
      return;
    }
    const sides = sidesOf(action);
    if (phase === 'begin')
      ports.emit({ type: 'fault', phase, name, index, nodes, ...(sides === null ? {} : { sides }) });
    ports.emit({ type: 'action', action: entry.action, plannedMs: entry.atMs, nodes });
    const end = (ok: boolean): void => {
      if (ok && phase === 'end') ports.emit({ type: 'fault', phase, name, index, nodes });
      done(ok);
    };
    if (action.type === 'transfer' && nodes.length > 0)
      ports.perform(action, () =>
        awaitSuccessor(nodes[0], ports, (isLed) => {
          ports.emit({ type: 'fault', phase: 'end', name, index, nodes });
          done(isLed);
        }),
      );
    else if (action.type !== 'reconfigure') ports.perform(action, () => end(true));
    else if (nodes.length > 0) this.#change(action, index, ports, end);
    // No node fits the change. Then the node that it should replace must not be stopped.
    else done(false);
  }

  /** Each node in its next flush; the fault begins with the first. */
  #crashInFlush(
    { action, atMs, fault: { name, index } }: Entry,
    { nodes, disk }: Resolved<'crash'>,
    ports: NemesisPorts,
    done: (ok: boolean) => void,
  ): void {
    let struck = 0;
    let crashed = 0;
    for (const node of nodes)
      ports.inFlush(node, () => {
        if (struck++ === 0) ports.emit({ type: 'fault', phase: 'begin', name, index, nodes });
        ports.emit({ type: 'action', action, plannedMs: atMs, nodes: [node] });
        this.#progressOf(index).lateMs = ports.now() - atMs;
        ports.perform({ type: 'crash', nodes: [node], disk }, () => {
          if (++crashed === nodes.length) done(true);
        });
      });
  }

  #change(
    { type, add, remove, learn }: Resolved<'reconfigure'>,
    index: number,
    ports: NemesisPorts,
    done: (ok: boolean) => void,
  ): void {
    const op = { type, add, remove, ...(learn === undefined ? {} : { learn }) };
    const command = { id: `lab${++this.#changes}:1`, op };
    submitChange(command, ports, (reply) => {
      if (reply.outcome === 'ok') {
        this.#resolver.changed({ ...op, slot: reply.at.slot });
        ports.membersAre(this.#resolver.members);
      } else this.#progressOf(index).refusal = reply;
      done(reply.outcome === 'ok');
    });
  }
}
