// Times the faults of real processes. faults/nemesis.ts decides which nodes a fault strikes. This file asks the nodes
// for their statuses, waits, and hands the actions to a performer: one that is far away gets them before their time.

import type { NodeId } from '../../../node/contract.ts';
import type { Reply } from '../../../node/ports.ts';
import { Nemesis } from '../../faults/nemesis.ts';
import type { NemesisPorts } from '../../faults/nemesis.ts';
import { selectorsOf, type View } from '../../faults/targets.ts';
import type { LabEvent, Plan, RunEvent, Selector } from '../../kinds.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { untilAborted, untilTime } from '../run/clock.ts';
import type { Performer } from './actions.ts';

/** The nodes are asked for their statuses this long before a fault, which would otherwise be late. */
const ASKED_BEFORE_MS = 50;

type Entry = Plan['schedule'][number];
type Asked = Pick<Cluster, 'status' | 'isUp' | 'reconfigure'>;

export type FaultPorts = {
  readonly now: () => number;
  /** The nodes that clients should ask from now on. */
  readonly membersAre: (members: readonly NodeId[]) => void;
  readonly emit: (event: LabEvent) => void;
};

export class FaultSchedule {
  readonly #plan: Plan;
  readonly #cluster: Asked;
  readonly #performer: Performer;
  readonly #ports: FaultPorts;
  readonly #nemesis: Nemesis;
  #sequence = 0;

  constructor(plan: Plan, cluster: Asked, performer: Performer, ports: FaultPorts) {
    this.#plan = plan;
    this.#cluster = cluster;
    this.#performer = performer;
    this.#ports = ports;
    this.#nemesis = new Nemesis(plan);
  }

  /**
   * Performs the faults and the link changes of the plan, or only the faults that are given. Ends when the last is
   * done, and fails with the first that cannot be done.
   */
  async perform(ended: AbortSignal, faults?: Plan['schedule']): Promise<void> {
    const failed = Promise.withResolvers<never>();
    const done = [
      this.#timeline(faults ?? this.#plan.schedule, ended, failed.reject),
      ...(faults === undefined ? [this.#performer.changeLinks(ended, (event) => this.#record(event))] : []),
    ];
    await Promise.race([Promise.all(done), failed.promise]);
  }

  async #timeline(schedule: Plan['schedule'], ended: AbortSignal, fail: (error: unknown) => void): Promise<void> {
    const work: Promise<void>[] = [];
    const run = (step: Promise<void>) => work.push(step.catch(fail));
    const settled: Promise<void>[] = [];
    let due = Promise.resolve(true);
    for (const entry of schedule) {
      const view = await this.#viewAt(entry.atMs - this.#leadOf(entry), ended);
      if (view === null) return;
      let ports = this.#nemesisPorts(entry.atMs, ended, run);
      if (this.#performer.leadMs !== undefined) {
        due = due.then(() => untilTime(this.#ports.now, entry.atMs, ended));
        ports = { ...ports, emit: this.#recordWhen(due, entry.atMs) };
      }
      // The next fault does not wait until this one is done: a process takes a while to start.
      const over = Promise.withResolvers<void>();
      this.#nemesis.act(entry, view, ports, over.resolve);
      settled.push(over.promise);
    }
    await untilAborted(ended, Promise.all(settled));
    // This takes back what nodes were told to do in their next flush.
    if (ended.aborted) await Promise.all(work);
  }

  /** An action whose nodes the plan itself names is handed over as soon as those before it are. */
  #leadOf({ action }: Entry): number {
    const { leadMs } = this.#performer;
    const isDialogue =
      action.type === 'reconfigure' ||
      action.type === 'transfer' ||
      (action.type === 'crash' && action.during !== undefined);
    if (leadMs === undefined || isDialogue) return 0;
    const { nodes, schedule } = this.#plan;
    const membersStay = schedule.every((entry) => entry.action.type !== 'reconfigure');
    const isNamed = (selector: Selector) =>
      typeof selector !== 'string' || selector === 'all' ? membersStay : nodes.some(({ id }) => id === selector);
    return selectorsOf(action).every(isNamed) ? Infinity : leadMs;
  }

  /** What is handed over early happens at its planned time, or never if the run ends first. */
  #recordWhen(due: Promise<boolean>, plannedMs: number): (event: RunEvent) => void {
    return (event) => {
      const atMs = Math.max(plannedMs, this.#ports.now());
      void due.then((isDue) => isDue && this.#record(event, atMs));
    };
  }

  /** Nothing calls back once the faults have ended. */
  #nemesisPorts(plannedMs: number, ended: AbortSignal, run: (step: Promise<void>) => void): NemesisPorts {
    const performer = this.#performer;
    return {
      now: this.#ports.now,
      at: (atMs, use) => run(this.#viewAt(atMs, ended).then((view) => (view === null ? undefined : use(view)))),
      inFlush: (node, strike) =>
        run(performer.haltInFlush(node, ended).then((halted) => (halted ? strike() : undefined))),
      perform: (action, done) => run(performer.perform(action, Math.max(plannedMs, this.#ports.now())).then(done)),
      ask: (node, command, answer) =>
        run(this.#cluster.reconfigure(node, command).then((reply) => (ended.aborted ? undefined : answer(reply)))),
      membersAre: this.#ports.membersAre,
      emit: (event) => this.#record(event),
    };
  }

  /** The answer that refused a change of membership by this fault; null: none did. */
  refusalOf(index: number): Reply | null {
    return this.#nemesis.refusalOf(index);
  }

  /** Waits until this time, and returns what the nodes reported just before; null: the faults ended first. */
  async #viewAt(atMs: number, ended: AbortSignal): Promise<View | null> {
    if (!(await untilTime(this.#ports.now, atMs - ASKED_BEFORE_MS, ended))) return null;
    const view = await this.#view();
    return (await untilTime(this.#ports.now, atMs, ended)) ? view : null;
  }

  async #view(): Promise<View> {
    const ids = this.#plan.nodes.map(({ id }) => id);
    const statuses = await Promise.all(ids.map((id) => this.#cluster.status(id)));
    return new Map(ids.map((id, index) => [id, { status: statuses[index] ?? null, up: this.#cluster.isUp(id) }]));
  }

  #record(event: RunEvent, atMs = this.#ports.now()): void {
    this.#ports.emit({ atMs, node: 'lab', life: 0, sequence: this.#sequence++, ...event });
  }
}
