// A cluster of real processes to try by hand. It has no load and no planned faults: commands and faults arrive one by
// one, and faults may overlap. A node that dies is reported, and can be restarted.

import { LinkOverlays } from '../../../netem/overlay.ts';
import type { LinkControl, Shaper } from '../../../netem/shaper.ts';
import type { NodeId, KeyOperation } from '../../../node/contract.ts';
import { roleOf } from '../../../node/leads.ts';
import { named } from '../../builtins.ts';
import { LabError } from '../../errors.ts';
import { leaderOf } from '../../faults/targets.ts';
import { faultInWords } from '../../format/fault-words.ts';
import type { Action, LabEvent, Plan } from '../../kinds.ts';
import { membersOf } from '../../members.ts';
import type { Cluster, ClusterSetup } from '../cluster/cluster.ts';
import { FaultActions } from '../faults/actions.ts';
import { ActiveFaults, type FaultRow } from '../faults/active-faults.ts';
import { FaultSchedule } from '../faults/nemesis.ts';
import { type Child, endWithin, startChild } from '../processes/children.ts';
import { monotonicNs, openRunClock } from '../run/clock.ts';
import type { ClusterStatus, FaultBegun, Healed, Submitted } from './control-protocol.ts';
import { type Ask, askLab, submitTo } from './submit.ts';

const GRACE_MS = 3_000;
const FLUSHES_WITHIN_MS = 15_000;

export type LiveClusterParts = {
  readonly name: string;
  readonly plan: Plan;
  readonly setup: Pick<ClusterSetup, 'folder' | 'plugins' | 'token'>;
  readonly open: (setup: ClusterSetup) => Promise<Cluster>;
  readonly shaper: Shaper;
  /** Prints a line in the terminal of the cluster. */
  readonly say: (line: string) => void;
};

type Schedule = Plan['schedule'];
/** A live cluster, in this process or in an agent. */
export type HeldCluster = Pick<LiveCluster, 'plan' | 'status' | 'submit' | 'fault' | 'heal' | 'close'>;

export class LiveCluster {
  readonly plan: Plan;
  readonly #parts: LiveClusterParts;
  readonly #cluster: Cluster;
  readonly #links: LinkControl;
  readonly #faults: FaultSchedule;
  readonly #now: () => number;
  readonly #activeFaults: ActiveFaults;
  readonly #ended = new AbortController();
  /** Aborted by heal(), which cancels the later steps of active faults. */
  #unhealed = new AbortController();
  #guard: Child | null = null;
  #faultCount = 0;
  #commands = 0;

  /** Resolves when every node has started and is released. */
  static async open(parts: LiveClusterParts): Promise<LiveCluster> {
    const { plan } = parts;
    const originNs = monotonicNs();
    let live: LiveCluster | null = null;
    const cluster = await parts.open({
      ...parts.setup,
      originNs: () => originNs,
      died: (error) => live?.say(error.message),
    });
    live = new LiveCluster(parts, plan, cluster, openRunClock(originNs).now);
    try {
      await Promise.all(membersOf(plan).map((id) => cluster.start(id)));
      await live.#links.apply(plan.links, cluster.sites);
      await cluster.settle?.();
      await Promise.all(membersOf(plan).map((id) => cluster.release(id)));
    } catch (error) {
      await live.close();
      throw error;
    }
    live.#changeLinks();
    return live;
  }

  private constructor(parts: LiveClusterParts, plan: Plan, cluster: Cluster, now: () => number) {
    this.plan = plan;
    this.#parts = parts;
    this.#activeFaults = new ActiveFaults(plan.restartable);
    this.#cluster = cluster;
    this.#now = now;
    this.#links = parts.shaper.open({ seed: plan.seed, now, failed: (error) => this.say(String(error)) });
    const overlays = new LinkOverlays(plan.links);
    let applied = Promise.resolve();
    // Matrices are applied in order, so that an older one cannot overwrite a newer one.
    const apply = () => {
      applied = applied.catch(() => undefined).then(() => this.#links.apply(overlays.matrix(), cluster.sites));
      return applied;
    };
    const tellLoad = (line: string) => this.#tellGuard(line);
    const actions = new FaultActions(plan, cluster, { now, overlays, applyLinks: apply, tellLoad });
    this.#faults = new FaultSchedule(plan, cluster, actions, {
      now,
      // Commands go to any node that is up, so nobody needs the members.
      membersAre: () => undefined,
      emit: (event) => this.#heard(event),
    });
  }

  say(line: string): void {
    if (!this.#ended.signal.aborted) this.#parts.say(`${(this.#now() / 1000).toFixed(1)} s  ${line}`);
  }

  async status(): Promise<ClusterStatus> {
    const { plan } = this;
    const statuses = await Promise.all(plan.nodes.map(({ id }) => this.#cluster.status(id)));
    const view = new Map(
      plan.nodes.map(({ id }, index) => [id, { status: statuses[index] ?? null, up: this.#cluster.isUp(id) }]),
    );
    return {
      cluster: this.#parts.name,
      protocol: plan.label,
      network: plan.network.profile,
      upMs: this.#now(),
      leader: leaderOf(view),
      nodes: plan.nodes.map(({ id, region }, index) => {
        const status = statuses[index] ?? null;
        return {
          id,
          region,
          url: this.#urlOf(id),
          up: this.#cluster.isUp(id),
          role: status === null ? null : roleOf(id, status),
          leader: status?.leader ?? null,
          epoch: status?.epoch ?? null,
          lastSlot: plan.system === undefined ? (status?.lastSlot ?? null) : null,
          commitSlot: plan.system === undefined ? (status?.commitSlot ?? null) : null,
        };
      }),
      faults: this.#activeFaults.rows(),
    };
  }

  /** Where clients of the node reach it. */
  #urlOf(node: NodeId): string {
    const { system } = this.plan;
    const address = this.#cluster.load.addresses?.[node];
    return system === undefined || address === undefined || !('port' in system.client)
      ? this.#cluster.url(node)
      : `http://${address}:${system.client.port}`;
  }

  /** Each command is a session of its own. */
  async submit(op: KeyOperation, at: NodeId | null): Promise<Submitted> {
    const nodes = this.plan.nodes.map(({ id }) => ({ name: id }));
    if (at !== null) named(nodes, at, 'node');
    const id = `play${++this.#commands}:1`;
    const inTurn = async () => {
      const leader = at === null ? (await this.status()).leader : at;
      const up = nodes.map(({ name }) => name).filter((node) => (at === null ? this.#cluster.isUp(node) : node === at));
      return up.sort((left, right) => Number(right === leader) - Number(left === leader));
    };
    const ask: Ask = (node, withinMs) =>
      this.#cluster.submit?.(node, op, withinMs) ??
      askLab(this.#cluster.url(node), { id, op }, withinMs, this.#cluster.load.token);
    return submitTo(inTurn, ask, this.plan.system === undefined);
  }

  /** Resolves when the fault has begun. Its later steps follow in the background. planned: from time 0. */
  async fault(words: readonly string[], planned: Schedule): Promise<FaultBegun> {
    const entries = this.#fromNow(planned);
    const { name, index } = (entries[0] as Schedule[number]).fault;
    const firstMs = (entries[0] as Schedule[number]).atMs;
    const endsAfterMs = Math.round(Math.max(...entries.map(({ atMs }) => atMs)) - firstMs);
    const first = entries.filter(({ atMs }) => atMs === firstMs);
    const inFlush = first.some(({ action }) => action.type === 'crash' && action.during !== undefined);
    const unflushed = inFlush ? AbortSignal.timeout(FLUSHES_WITHIN_MS) : null;
    await this.#faults.perform(
      unflushed === null ? this.#ended.signal : AbortSignal.any([this.#ended.signal, this.#unhealed.signal, unflushed]),
      first,
    );
    const reply = this.#faults.refusalOf(index);
    if (reply !== null)
      throw new LabError(
        'not-supported',
        `lab fault ${words.join(' ')}: the members were not changed: ${reply.outcome === 'ok' ? '' : reply.reason}`,
        reply.outcome !== 'ok' && reply.reason === 'malformed'
          ? 'only members can leave, only others can join, and one member has to stay; lab status shows them'
          : 'lab status shows which are up and who leads; a change needs a majority, and they are made one at a time',
      );
    const row = this.#activeFaults.rowOf(index);
    const nodes = row?.nodes ?? [];
    if (nodes.length === 0 && unflushed?.aborted === true)
      throw new LabError(
        'not-supported',
        `lab fault ${words.join(' ')}: no flush has begun within ${FLUSHES_WITHIN_MS / 1_000} s`,
        'lab put makes one, from another terminal',
      );
    if (nodes.length === 0 && entries.some(({ action }) => action.type === 'reconfigure' && action.add.length > 0)) {
      throw new LabError(
        'not-supported',
        `lab fault ${words.join(' ')}: no spare is left`,
        'start the cluster with more, such as --set spares=3',
      );
    }
    if (nodes.length === 0 && entries.some(({ action }) => 'node' in action)) {
      const isTransfer = entries[0]?.action.type === 'transfer';
      throw new LabError(
        'not-supported',
        `lab fault ${words.join(' ')}: ` +
          (isTransfer ? 'it leads already, is down or has no vote' : 'no node fits at this moment'),
        'lab status shows which are up and who leads; name a node',
      );
    }
    const sides = await this.#sidesOf(entries, words, row);
    this.#background(
      entries.filter(({ atMs }) => atMs > firstMs),
      name,
    );
    return { name, nodes, ...sides, endsAfterMs: endsAfterMs === 0 ? null : endsAfterMs };
  }

  /** Of a transfer of leadership: from whom to whom. Refuses one that was given up. */
  async #sidesOf(
    entries: Schedule,
    words: readonly string[],
    row: FaultRow | null,
  ): Promise<Pick<FaultBegun, 'sides'>> {
    if (entries[0]?.action.type !== 'transfer') return row?.sides === undefined ? {} : { sides: row.sides };
    const [from] = row?.nodes ?? [];
    const { leader } = await this.status();
    if (leader !== from) return { sides: `${from} -> ${leader ?? 'nobody yet'}` };
    throw new LabError(
      'not-supported',
      `lab fault ${words.join(' ')}: ${from} leads still: the other node was not ready in time`,
      'lab status shows how far each node is; try again, or name no node for the one that is ready first',
    );
  }

  /** Ends every active fault. */
  async heal(): Promise<Healed> {
    // Otherwise a periodic fault would begin again.
    this.#unhealed.abort();
    this.#unhealed = new AbortController();
    const undo = this.#activeFaults.undo();
    const faults = this.#activeFaults.rows();
    const fault = { name: 'heal', index: this.#faultCount++, phase: 'middle' } as const;
    await this.#faults.perform(
      this.#ended.signal,
      undo.map((action) => ({ atMs: this.#now(), action, fault })),
    );
    for (const fault of faults) this.say(`healed ${faultInWords(fault)}`);
    return { undone: undo.map(wordsOf), faults };
  }

  async close(): Promise<void> {
    this.#ended.abort();
    await this.#links.close();
    await this.#cluster.close();
    if (this.#guard === null) return;
    this.#guard.closeInput();
    await endWithin(this.#guard, GRACE_MS);
  }

  #fromNow(schedule: Schedule): Schedule {
    const index = this.#faultCount++;
    const atMs = this.#now();
    return schedule.map((entry) => ({
      atMs: atMs + entry.atMs,
      fault: { ...entry.fault, index },
      // Each fault has its own overlay, so that ending one leaves the others.
      action:
        'overlay' in entry.action ? { ...entry.action, overlay: `${entry.action.overlay}-${index}` } : entry.action,
    }));
  }

  #background(entries: Schedule, name: string): void {
    this.#faults
      .perform(AbortSignal.any([this.#ended.signal, this.#unhealed.signal]), entries)
      .catch((error: unknown) => {
        this.say(`${name} could not be ended: ${error instanceof Error ? error.message : String(error)}`);
      });
  }

  #changeLinks(): void {
    this.#faults
      .perform(this.#ended.signal)
      .catch((error: unknown) =>
        this.say(`the links do not change any more: ${error instanceof Error ? error.message : String(error)}`),
      );
  }

  #heard(event: LabEvent): void {
    this.#activeFaults.observe(event);
    if (event.type === 'fault')
      this.say(
        `${event.phase === 'end' ? 'ended ' : ''}${faultInWords(this.#activeFaults.rowOf(event.index) ?? event)}`,
      );
  }

  #tellGuard(line: string): void {
    // Paused containers are removed by their agent.
    if (this.plan.runner !== 'local') return;
    this.#guard ??= startChild('the guard', 'orchestrator/runners/live-cluster/guard.ts', [this.#parts.setup.folder]);
    this.#guard.writeLine(line);
  }
}

function wordsOf(action: Action): string {
  const selector = 'node' in action ? action.node : '';
  const subject = 'overlay' in action ? action.overlay : typeof selector === 'string' ? selector : selector.region;
  return `${action.type} ${subject}`.trimEnd();
}
