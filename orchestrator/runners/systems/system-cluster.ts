// The members of a system as programs, each beside an agent: a node of the lab that is never released. The agents
// measure the links, and the system itself is only started, struck, watched and ended.

import { copyFileSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Site } from '../../../netem/shaper.ts';
import { assert } from '../../../node/assert.ts';
import type { KeyOperation, NodeId, Status } from '../../../node/contract.ts';
import type { DiskKept } from '../../../node/disk-fault.ts';
import type { NodeEvent, Reply } from '../../../node/ports.ts';
import { LabError } from '../../errors.ts';
import type { ClientEvent, LimitChange, RunEvent } from '../../kinds.ts';
import { isCarried } from '../../systems/client-spec.ts';
import { type MemberPlace, startOf, type SystemPlan } from '../../systems/member.ts';
import type { Cluster, ClusterSetup, LoadSetup } from '../cluster/cluster.ts';
import { type Child, endWithin } from '../processes/children.ts';
import { farOriginNs, openRunClock } from '../run/clock.ts';
import { LineFile } from '../run/event-file.ts';
import { Observer } from './observer-client.ts';
import { addressesOf, type SystemPlaces } from './places.ts';
import { lastWords } from './program.ts';
import { SystemWatch, type WatchedMembers } from './system-watch.ts';
import { usageOf } from './usage.ts';
import { isSameStatus } from './views.ts';

const USAGE_EVERY_MS = 1_000;
const GRACE_MS = 3_000;

type Member = {
  readonly id: NodeId;
  readonly folder: string;
  readonly place: MemberPlace;
  readonly events: LineFile;
  sequence: number;
  life: number;
  child: Child | null;
  ended: Promise<unknown>;
  paused: boolean;
  /** A fault has taken its network device away. */
  detached: boolean;
  /** A fault limits the memory, so the member may end for want of it. */
  memoryLimited: boolean;
  /** As the observer last saw it, and as it was last recorded. */
  seen: Status | null;
  status: Status | null;
};

export class SystemCluster implements Cluster, WatchedMembers {
  readonly load: LoadSetup;
  readonly #plan: SystemPlan;
  /** Its messages travel through the agents, at which its clients ask too. */
  readonly #carried: boolean;
  readonly #setup: ClusterSetup;
  readonly #agents: Cluster;
  readonly #places: SystemPlaces;
  readonly #members: ReadonlyMap<NodeId, Member>;
  /** null: other members run on other machines, and the lab watches all. */
  readonly #watch: SystemWatch | null;
  readonly #clock = openRunClock(farOriginNs());
  #usage: NodeJS.Timeout | undefined;
  #released = false;
  #closed = false;

  constructor(plan: SystemPlan, setup: ClusterSetup, agents: Cluster, places: SystemPlaces) {
    this.#plan = plan;
    this.#carried = isCarried(plan.system.client);
    this.#setup = setup;
    this.#agents = agents;
    this.#places = places;
    const own = [...places.members].filter(([id]) => places.here?.includes(id) ?? true);
    this.#members = new Map(
      own.map(([id, place]) => {
        const folder = dirname(place.data);
        const member: Member = {
          id,
          folder,
          place,
          events: new LineFile(join(folder, 'events.ndjson')),
          sequence: 0,
          life: 0,
          child: null,
          ended: Promise.resolve(),
          paused: false,
          detached: false,
          memoryLimited: false,
          seen: null,
          status: null,
        };
        return [id, member];
      }),
    );
    this.load = { ...agents.load, addresses: addressesOf(places.members) };
    this.#watch =
      places.here === undefined
        ? new SystemWatch(plan, this, new Observer(places.observe, agents.load.token), this.#clock.now)
        : null;
  }

  get sites(): readonly Site[] {
    return this.#agents.sites;
  }

  url(node: NodeId): string {
    return this.#agents.url(node);
  }

  isUp(node: NodeId): boolean {
    const { child, paused } = this.#memberOf(node);
    return child !== null && !paused;
  }

  isDown(node: NodeId): boolean {
    return this.#memberOf(node).child === null;
  }

  eventFiles(): readonly string[] {
    return [...this.#members.values()].map(({ folder }) => join(folder, 'events.ndjson'));
  }

  async start(node: NodeId): Promise<void> {
    const member = this.#memberOf(node);
    await member.ended;
    if (this.#closed) return;
    if (member.life === 0) await this.#agents.start(node);
    // It can only start at its address.
    else if (member.detached) await (await this.attach(node))();
    if (this.#closed) return;
    member.life++;
    mkdirSync(member.place.data, { recursive: true, mode: 0o700 });
    const talk = this.#carried ? await this.#agents.openProgram?.(node) : undefined;
    const child = this.#places.start(node, {
      start: startOf(this.#plan, this.#places.members, node),
      spec: this.#plan.system,
      folder: member.place.data,
      log: logOf(member),
      talk,
    });
    member.child = child;
    member.ended = child.exited;
    void child.exited.then(({ code, signal }) => {
      if (member.child !== child) return;
      member.child = null;
      if (signal === 'SIGKILL' && member.memoryLimited) return;
      this.#setup.died(
        new LabError(
          'node-died',
          `${this.#plan.label} on ${node} ended by itself (${signal ?? `exit code ${code}`}): ` +
            lastWords(logOf(member)),
          'its whole log is kept with the results, under logs/',
        ),
      );
    });
  }

  async moveOrigin(node: NodeId): Promise<void> {
    this.#clock.moveOrigin(this.#setup.originNs());
    await this.#agents.moveOrigin(node);
  }

  /** The agents are never released: they would begin to vote. */
  release(node: NodeId): Promise<void> {
    this.#released = true;
    this.#usage ??= setInterval(() => this.#members.forEach((member) => this.#reportUsage(member)), USAGE_EVERY_MS);
    this.#report(this.#memberOf(node));
    return Promise.resolve();
  }

  async settle(): Promise<void> {
    await this.#watch?.settle();
  }

  isReachable(node: NodeId): boolean {
    return this.isUp(node) && !this.#memberOf(node).detached;
  }

  saw(node: NodeId, status: Status | null): void {
    const member = this.#memberOf(node);
    member.seen = status;
    this.#report(member);
  }

  /** Records a status that has changed. */
  #report(member: Member): void {
    const status = member.seen;
    if (!this.#released || this.#closed || status === null) return;
    if (isSameStatus(member.status, status)) return;
    member.status = status;
    this.#record(member, { type: 'status', status });
  }

  #reportUsage(member: Member): void {
    const usage = member.child === null || !this.#released || this.#closed ? null : usageOf(member.child.pid);
    if (usage !== null) this.#record(member, usage);
  }

  #record(member: Member, event: NodeEvent): void {
    const { id, life } = member;
    member.events.write({ atMs: this.#clock.now(), node: id, life, sequence: member.sequence++, ...event });
    member.events.flush();
  }

  async status(node: NodeId): Promise<Status | null> {
    return (await this.#watch?.status(node)) ?? null;
  }

  /** What the kernel has taken from the program survives: only the program dies. */
  async kill(node: NodeId, kept: DiskKept): Promise<number | null> {
    const member = this.#memberOf(node);
    const pid = await this.#end(member, 'SIGKILL', GRACE_MS);
    if (kept === 'wipe') rmSync(member.place.data, { recursive: true, force: true });
    return pid;
  }

  stop(node: NodeId, graceMs: number): Promise<number | null> {
    return this.#end(this.#memberOf(node), this.#plan.system.stop, graceMs);
  }

  async #end(member: Member, signal: NodeJS.Signals, graceMs: number): Promise<number | null> {
    const { child } = member;
    if (child === null) return null;
    member.child = null;
    if (member.paused) child.signal('SIGCONT');
    member.paused = false;
    member.status = null;
    child.signal(signal);
    await endWithin(child, graceMs);
    return child.pid;
  }

  freeze(node: NodeId): number | null {
    const member = this.#memberOf(node);
    member.child?.signal('SIGSTOP');
    member.paused = member.child !== null;
    return member.child?.pid ?? null;
  }

  thaw(node: NodeId): number | null {
    const member = this.#memberOf(node);
    member.paused = false;
    member.child?.signal('SIGCONT');
    return member.child?.pid ?? null;
  }

  async readBack(keys: readonly string[], emit: (event: ClientEvent | RunEvent) => void): Promise<void> {
    await this.#watch?.readBack(keys, emit);
  }

  submit(node: NodeId, op: KeyOperation, withinMs: number): Promise<Reply> {
    assert(this.#watch !== null, 'only a part of the system is here');
    return this.#watch.submit(node, op, withinMs);
  }

  control(node: NodeId, path: `/control/${string}`, body: unknown): Promise<unknown> {
    return this.#agents.control(node, path, body);
  }

  async limit(node: NodeId, change: LimitChange): Promise<void> {
    if (change.memoryBytes !== undefined) this.#memberOf(node).memoryLimited = change.memoryBytes !== null;
    await this.#places.limit?.(node, change);
  }

  detach(node: NodeId): Promise<void> {
    this.#memberOf(node).detached = true;
    return this.#agents.detach(node);
  }

  attach(node: NodeId): Promise<() => Promise<void>> {
    this.#memberOf(node).detached = false;
    return this.#agents.attach(node);
  }

  changeDisk(): Promise<void> {
    return unplanned('the disk');
  }

  inFlush(): Promise<void> {
    return unplanned('a flush');
  }

  reconfigure(): Promise<Reply> {
    return unplanned('the membership');
  }

  async close(): Promise<void> {
    this.#closed = true;
    clearInterval(this.#usage);
    await this.#watch?.close();
    await Promise.all([...this.#members.values()].map((member) => this.#end(member, this.#plan.system.stop, GRACE_MS)));
    const kept = join(this.#setup.folder, '..', 'logs');
    for (const member of this.#members.values()) {
      member.events.close();
      if (!existsSync(logOf(member))) continue;
      mkdirSync(kept, { recursive: true });
      copyFileSync(logOf(member), join(kept, `${member.id}.log`));
    }
    await this.#agents.close();
  }

  #memberOf(node: NodeId): Member {
    const member = this.#members.get(node);
    assert(member !== undefined, `${node} is no member of this plan`);
    return member;
  }
}

function logOf({ folder }: Member): string {
  return join(folder, 'log');
}

/** Planning refuses faults that a system cannot be struck by. */
function unplanned(what: string): Promise<never> {
  return Promise.reject(new Error(`assertion: no fault changes ${what} of a system`));
}
