// Watches a system as a whole through its observer, wherever its members run: waits until it serves, finds who leads,
// and reads its keys back.

import { setTimeout as sleep } from 'node:timers/promises';
import type { KeyOperation, NodeId, Status } from '../../../node/contract.ts';
import type { Reply } from '../../../node/ports.ts';
import { LabError } from '../../errors.ts';
import type { ClientEvent, RunEvent } from '../../kinds.ts';
import { membersOf } from '../../members.ts';
import { abilitiesOf, isCarried } from '../../systems/client-spec.ts';
import type { SystemPlan } from '../../systems/member.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { View } from './clients/member-client.ts';
import type { Observer } from './observer-client.ts';
import { leaderIn, statusIn } from './views.ts';

const LOOK_WITHIN_MS = 1_000;
const LOOK_EVERY_MS = 200;
/** Each look costs every member a request. */
const WATCH_EVERY_MS = 500;
const SETTLE_WITHIN_MS = 90_000;
const LEAD_WITHIN_MS = 20_000;
const READ_WITHIN_MS = 10_000;
const READS_AT_ONCE = 16;
const READ_ATTEMPTS = 6;

export type WatchedMembers = Pick<Cluster, 'start' | 'kill'> & {
  /** Whether it runs, and has its network. */
  isReachable(node: NodeId): boolean;
  /** Is told the result of each look. */
  saw(node: NodeId, status: Status | null): void;
};

export class SystemWatch {
  readonly #plan: SystemPlan;
  readonly #ids: readonly NodeId[];
  readonly #members: WatchedMembers;
  readonly #observer: Observer;
  readonly #now: () => number;
  #views: ReadonlyMap<NodeId, View> = new Map();
  #silence: string | null = null;
  #looking: Promise<void> | null = null;
  #closed = false;

  constructor(plan: SystemPlan, members: WatchedMembers, observer: Observer, now: () => number) {
    this.#plan = plan;
    this.#ids = membersOf(plan);
    this.#members = members;
    this.#observer = observer;
    this.#now = now;
  }

  async settle(): Promise<void> {
    await this.#untilServing();
    const { leader } = this.#plan;
    if (leader !== null) await this.#place(leader);
    void this.#watch();
  }

  async #untilServing(): Promise<void> {
    const { label } = this.#plan;
    const untilMs = performance.now() + SETTLE_WITHIN_MS;
    for (let attempt = 0; !this.#closed; attempt++) {
      const problem = await this.#unready(attempt);
      if (problem === null) break;
      if (performance.now() > untilMs)
        throw new LabError(
          'node-died',
          `${label} did not serve within ${SETTLE_WITHIN_MS / 1_000} s: ${problem}`,
          'the logs of its members are kept with the results, under logs/',
        );
      await sleep(LOOK_EVERY_MS);
    }
  }

  /** Why the system does not serve yet; null: it does. */
  async #unready(attempt: number): Promise<string | null> {
    const unprepared = await this.#observer.ask({ ask: 'prepare', owned: true });
    if (unprepared !== null) return unprepared;
    await this.#look();
    const leader = this.#leaderId();
    if (leader === null && abilitiesOf(this.#plan.system.client).tellsLeader)
      return this.#silence === null
        ? 'no member leads'
        : `no member leads, and one does not say who does: ${this.#silence}`;
    const ids = this.#ids;
    const answer = await this.#observer.ask({
      ask: 'submit',
      node: leader ?? ids[attempt % ids.length] ?? '',
      op: { type: 'put', key: 'lab-ready', value: '1' },
      withinMs: READ_WITHIN_MS,
    });
    if (answer.outcome === 'fail' && answer.reason === 'malformed')
      throw new LabError(
        'not-supported',
        `${this.#plan.label} takes no writes: ${answer.error ?? answer.reason}`,
        isCarried(this.#plan.system.client)
          ? 'lab conform plays the workloads that it answers'
          : 'correct client in the system file',
      );
    return answer.outcome === 'ok' ? null : `a first write has no success: ${answer.error ?? answer.reason}`;
  }

  /** Gives up after a while: the report names who led. */
  async #place(leader: NodeId): Promise<void> {
    for (const untilMs = performance.now() + LEAD_WITHIN_MS; performance.now() < untilMs && !this.#closed;) {
      if (this.#leaderId() === leader) return;
      await this.#observer.ask({ ask: 'lead', to: leader });
      await sleep(LOOK_EVERY_MS);
      await this.#look();
    }
  }

  async #watch(): Promise<void> {
    while (!this.#closed) {
      await sleep(WATCH_EVERY_MS);
      await this.#look().catch(() => undefined);
    }
  }

  /** One look serves all who ask meanwhile. */
  #look(): Promise<void> {
    this.#looking ??= (async () => {
      const nodes = this.#ids.filter((id) => this.#members.isReachable(id));
      const { views, silence } = await this.#observer.ask({ ask: 'look', nodes, withinMs: LOOK_WITHIN_MS });
      this.#silence = silence;
      this.#views = new Map(views);
      for (const id of this.#ids) this.#members.saw(id, statusIn(this.#views, id));
    })().finally(() => {
      this.#looking = null;
    });
    return this.#looking;
  }

  #leaderId(): NodeId | null {
    return leaderIn(this.#views);
  }

  async status(node: NodeId): Promise<Status | null> {
    await this.#look();
    return statusIn(this.#views, node);
  }

  async readBack(keys: readonly string[], emit: (event: ClientEvent | RunEvent) => void): Promise<void> {
    const ids = this.#ids;
    await Promise.all(ids.map((id) => this.#members.kill(id, 'keep')));
    await Promise.all(ids.map((id) => this.#members.start(id)));
    await this.#untilServing();
    emit({ type: 'read-back', nodes: ids });
    const left = [...keys.entries()];
    const read = async (): Promise<void> => {
      for (let next = left.pop(); next !== undefined; next = left.pop()) {
        const [index, key] = next;
        const [client, id] = [`back${index}`, `back${index}:1`];
        const op = { type: 'get', key } as const;
        const place = { client, region: '', intendedMs: this.#now() };
        emit({ type: 'invoke', ...place, command: { id, op } });
        emit({ type: 'reply', client, id, reply: await this.#readAgain(op) });
      }
    };
    await Promise.all(Array.from({ length: READS_AT_ONCE }, read));
  }

  /** A read may be repeated, and members that have just restarted may lose one. */
  async #readAgain(op: KeyOperation): Promise<Reply> {
    const ids = this.#ids;
    let reply: Reply = { outcome: 'unknown', reason: 'timeout' };
    for (let attempt = 0; attempt < READ_ATTEMPTS && reply.outcome !== 'ok' && !this.#closed; attempt++)
      reply = await this.submit(ids[attempt % ids.length] ?? '', op, READ_WITHIN_MS / 2);
    return reply;
  }

  async submit(node: NodeId, op: KeyOperation, withinMs: number): Promise<Reply> {
    const answer = await this.#observer.ask({ ask: 'submit', node, op, withinMs });
    return answer.outcome === 'ok' ? { ...answer, at: { epoch: 0, slot: 0 } } : answer;
  }

  close(): Promise<void> {
    this.#closed = true;
    return this.#observer.close();
  }
}
