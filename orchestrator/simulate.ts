// The runner `sim`: carries out a whole plan in virtual time. Nodes, links, disks and clocks are simulated; clients and
// faults are the same code as on real processes. The seed fixes every byte of the event stream.

import { LinkSteps } from '../netem/schedule.ts';
import type { NodeId } from '../node/contract.ts';
import type { Reply } from '../node/ports.ts';
import type { Bytes } from '../node/wire.ts';
import { World } from '../sim/world.ts';
import { BUILTINS, named, type Registry } from './builtins.ts';
import { LabError } from './errors.ts';
import { COMMON_ACTIONS, Nemesis } from './faults/nemesis.ts';
import type { NemesisPorts } from './faults/nemesis.ts';
import type { ResolvedAction, View } from './faults/targets.ts';
import { Triggers } from './faults/triggers.ts';
import type { ClientEvent, Plan, RunContext, RunEvent, Runner } from './kinds.ts';
import { openClientDelay } from './load/client-delay.ts';
import { checkRoom, type Memory } from './load/room.ts';
import { Sessions } from './load/sessions.ts';
import type { ClientPorts } from './load/sessions.ts';
import { membersOf, replicaConfigOf } from './members.ts';
import { simulatedProbes } from './probing.ts';

/** How often the simulator checks whether the run is over. */
const SLICE_MS = 250;
/** At the highest load a slice takes minutes, but Ctrl-C must be heard within seconds. */
const STEP_MS = 5;
const EVENTS_PER_BREATH = 1_000;

type RunRegistry = Pick<Registry, 'protocols' | 'workloads'>;

function simulatedFsyncMs(plan: Plan): number {
  if (plan.fsyncMs === 'real')
    throw new LabError(
      'bad-experiment',
      'this plan asks for a real disk, which the simulator has not',
      'give disk.fsync a duration, or run it with --on local',
    );
  return plan.fsyncMs;
}

const ENDLESS: Memory = { usedBytes: 0, limitBytes: Infinity };

/**
 * breathe: gives the event loop of the host a turn, so that progress is shown and Ctrl-C is heard. memory: a run that
 * does not fit into it is ended.
 */
export function createSimulator(
  bytes: Bytes,
  breathe: () => Promise<void>,
  registry: RunRegistry = BUILTINS,
  memory: () => Memory = () => ENDLESS,
): Runner {
  return {
    name: 'sim',
    summary: 'deterministic simulator in virtual time: no sockets, no processes, the same bytes for the same seed',
    supports: new Set(COMMON_ACTIONS),
    probe: () => Promise.resolve({ ok: true }),
    async run(plan, context) {
      const run = new SimulatedRun(plan, bytes, context.emit, registry);
      const endMs = plan.warmupMs + plan.measureMs + plan.settleMs;
      let events = EVENTS_PER_BREATH;
      while (!run.finished && run.world.nowMs < endMs && !context.stop.requested) {
        const untilMs = Math.min(endMs, run.world.nowMs + SLICE_MS);
        while (run.world.nowMs < untilMs && !context.stop.requested) {
          events += run.world.advance(Math.min(untilMs, run.world.nowMs + STEP_MS));
          if (events < EVENTS_PER_BREATH) continue;
          events = 0;
          checkRoom(plan, run.commands, run.world.nowMs, memory());
          await breathe();
        }
        context.progress('virtual time', run.world.nowMs / endMs);
      }
      run.close();
    },
    certify(plan, { emit }) {
      for (const [sequence, probes] of simulatedProbes(plan).entries())
        emit({ atMs: 0, node: 'lab', life: 0, sequence, type: 'certificate', phase: 'idle', ...probes });
      return Promise.resolve();
    },
  };
}

class SimulatedRun {
  readonly world: World;
  readonly #plan: Plan;
  readonly #emit: RunContext['emit'];
  readonly #sessions: Sessions;
  readonly #nemesis: Nemesis;
  /** What will happen in the next flush of each node. */
  readonly #inFlush = new Map<NodeId, (() => void)[]>();
  /** Invoked until now. */
  commands = 0;
  #sequence = 0;

  constructor(plan: Plan, bytes: Bytes, emit: RunContext['emit'], registry: RunRegistry) {
    this.#plan = plan;
    this.#emit = emit;
    const protocol = named(registry.protocols, plan.protocol, 'protocol');
    this.#nemesis = new Nemesis(plan);
    const ports = this.#nemesisPorts();
    const triggers = new Triggers(plan.schedule, (fault, node) => this.#nemesis.strike(fault, node, ports));
    this.world = new World(
      {
        protocol,
        bytes,
        seed: plan.seed,
        epochMs: plan.epochMs,
        links: plan.links,
        detail: plan.detail,
        replicas: plan.nodes.map(({ id }) => replicaConfigOf(plan, id)),
        clocks: Object.fromEntries(plan.nodes.map(({ id, clock }) => [id, clock])),
        fsyncMs: simulatedFsyncMs(plan),
        ...(plan.turnMs === undefined ? {} : { turnMs: plan.turnMs }),
        cpu: plan.cpu,
        requestTimeoutMs: plan.load.timeoutMs,
      },
      emit,
      (node, moment) => {
        if (moment === 'flush') this.#flushes(node);
        triggers.see(node, moment, this.world.nowMs);
      },
    );
    const workload = named(registry.workloads, plan.load.workload, 'workload');
    this.#sessions = new Sessions(plan, workload, this.#clientPorts());
    for (const probes of simulatedProbes(plan)) this.#record('lab', { type: 'certificate', phase: 'idle', ...probes });
    for (const id of membersOf(plan)) this.world.start(id);
    this.#nextLinks(new LinkSteps(plan.links, plan.linkSchedule?.tracks ?? []));
    for (const entry of plan.schedule)
      if (entry.aim === undefined) this.world.at(entry.atMs, () => this.#nemesis.act(entry, this.#view(), ports));
    this.world.at(0, () => this.#sessions.start());
  }

  get finished(): boolean {
    return this.world.nowMs >= this.#plan.warmupMs + this.#plan.measureMs && this.#sessions.finished;
  }

  close(): void {
    const { opened, capped } = this.#sessions;
    this.#record('load', { type: 'generator', sendLagMs: 0, loopDelayMs: 0, cpuPct: 0, sessions: opened, capped });
    this.world.close();
  }

  #record(node: 'load' | 'lab', event: ClientEvent | RunEvent): void {
    this.#emit({ atMs: this.world.nowMs, node, life: 0, sequence: this.#sequence++, ...event });
  }

  /** The links change before any fault of the same instant. */
  #nextLinks(steps: LinkSteps): void {
    if (steps.nextMs === Infinity) return;
    this.world.at(steps.nextMs, () => {
      const { plannedMs, skipped, links } = steps.advance(this.world.nowMs);
      this.world.schedule(links);
      this.#record('lab', { type: 'scheduled-links', plannedMs, skipped });
      this.#nextLinks(steps);
    });
  }

  #view(): View {
    return new Map(this.#plan.nodes.map(({ id }) => [id, { status: this.world.status(id), up: this.world.isUp(id) }]));
  }

  #clientPorts(): ClientPorts {
    const now = () => this.world.nowMs;
    const delay = openClientDelay(this.#plan);
    return {
      now,
      at: (atMs, run) => this.world.at(Math.max(atMs, now()), run),
      request: (region, to, commands, answer) => {
        const replies: Reply[] = [];
        let answered = 0;
        // A batch is answered together with its last command.
        const back = (index: number) => (reply: Reply) => {
          replies[index] = reply;
          if (++answered === commands.length) this.world.at(now() + delay(to, region, now()), () => answer(replies));
        };
        this.world.at(now() + delay(region, to, now()), () => {
          for (const [index, command] of commands.entries()) this.world.request(to, command, back(index));
        });
      },
      emit: (event) => {
        if (event.type === 'invoke') this.commands++;
        this.#record('load', event);
      },
    };
  }

  #nemesisPorts(): NemesisPorts {
    const now = () => this.world.nowMs;
    return {
      now,
      at: (atMs, run) => {
        if (atMs <= now()) run(this.#view());
        else this.world.at(atMs, () => run(this.#view()));
      },
      inFlush: (node, strike) => this.#inFlush.set(node, [...(this.#inFlush.get(node) ?? []), strike]),
      perform: (action, done) => {
        if (action.type === 'stop') this.#stop(action, done);
        else {
          this.#perform(action);
          done();
        }
      },
      ask: (node, command, answer) => this.world.request(node, command, answer),
      membersAre: (members) => this.#sessions.membersAre(members),
      emit: (event) => this.#record('lab', event),
    };
  }

  #flushes(node: NodeId): void {
    const strikes = this.#inFlush.get(node) ?? [];
    this.#inFlush.delete(node);
    for (const strike of strikes) strike();
  }

  /** Calls back when the last node has ended. */
  #stop({ nodes, graceMs }: Extract<ResolvedAction, { type: 'stop' }>, done: () => void): void {
    let up = nodes.length;
    if (up === 0) done();
    for (const node of nodes)
      this.world.stop(node, graceMs, () => {
        if (--up === 0) done();
      });
  }

  #perform(action: ResolvedAction): void {
    const { world } = this;
    switch (action.type) {
      case 'crash':
        for (const node of action.nodes) world.crash(node, action.disk);
        return;
      case 'transfer':
        for (const node of action.nodes) world.transferLeadership(node, action.to);
        return;
      case 'start':
      case 'restart':
      case 'pause':
      case 'resume':
        for (const node of action.nodes) world[action.type](node);
        return;
      case 'cut':
        world.cut(action.overlay, action.pairs);
        return;
      case 'links':
        world.links(action.overlay, action.links);
        return;
      case 'clock':
        for (const node of action.nodes) world.clock(node, action.change);
        return;
      case 'disk':
        for (const node of action.nodes) world.disk(node, action.change);
        return;
      default:
      // Planning refuses what needs containers, and the arrivals follow the schedule by themselves.
    }
  }
}
