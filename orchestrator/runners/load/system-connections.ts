// The connections to the members of a system. Each carries one command at a time, and another one opens whenever none
// is free, so that no command waits for another's answer. Only in the closed loop do commands share one, where the
// system's client can.

import type { Command, KeyOperation, NodeId } from '../../../node/contract.ts';
import type { Reply } from '../../../node/ports.ts';
import { nearestFirst } from '../../load/route.ts';
import type { ClientSpec } from '../../systems/spec.ts';
import { clientOf } from '../systems/clients/all.ts';
import type { MemberClient } from '../systems/clients/member-client.ts';
import type { LoadConfig } from './config.ts';

/** At the start there are connections for all commands that arrive within this time. */
const AHEAD_MS = 500;
const MOST_AHEAD = 64;
/** A read of this key opens a connection before the load begins. */
const OPENING: KeyOperation = { type: 'get', key: 'lab-ready' };

type SourceOf = (region: string, to: NodeId) => string | undefined;

export class SystemConnections {
  readonly #config: LoadConfig;
  readonly #spec: ClientSpec;
  readonly #sourceOf: SourceOf;
  readonly #now: () => number;
  readonly #free = new Map<string, MemberClient[]>();
  readonly #shared = new Map<string, MemberClient>();
  readonly #isShared: boolean;
  readonly #all = new Set<MemberClient>();
  /** Answers so far: the search for a legal order tries this one first. */
  #answered = 0;

  constructor(config: LoadConfig, spec: ClientSpec, sourceOf: SourceOf, now: () => number) {
    this.#now = now;
    this.#config = config;
    this.#spec = spec;
    const { load, system } = config.plan;
    // A cluster that was there before may stand behind a proxy that knows only the usual client.
    this.#isShared = load.ratePerSecond === null && system?.addresses === undefined && 'openShared' in clientOf(spec);
    this.#sourceOf = sourceOf;
  }

  openAhead(): void {
    const { plan } = this.#config;
    const { load } = plan;
    const perClient = (load.ratePerSecond ?? 0) / load.clients.length;
    const count = Math.min(MOST_AHEAD, Math.ceil((perClient * AHEAD_MS) / 1_000));
    for (const { region } of load.clients)
      for (const id of nearestFirst(plan, region).slice(0, load.target === 'nearest' ? 1 : Infinity))
        for (let index = 0; index < count; index++) {
          const client = this.#open(region, id);
          void client
            .submit(OPENING, load.timeoutMs)
            .then((answer) => this.#giveBack(region, id, client, answer.outcome));
        }
  }

  async submit(region: string, to: NodeId, commands: readonly Command[]): Promise<readonly Reply[]> {
    return Promise.all(commands.map(({ op }) => this.#submitOne(region, to, op as KeyOperation)));
  }

  async #submitOne(region: string, to: NodeId, op: KeyOperation): Promise<Reply> {
    const key = keyOf(region, to);
    const client = this.#shared.get(key) ?? this.#free.get(key)?.pop() ?? this.#open(region, to);
    const { plan, keyPrefix = '' } = this.#config;
    const answer = await client.submit({ ...op, key: keyPrefix + op.key }, plan.load.timeoutMs);
    if (!this.#isShared) this.#giveBack(region, to, client, answer.outcome);
    return answer.outcome === 'ok' ? { ...answer, at: { epoch: 0, slot: this.#nextRank() } } : answer;
  }

  /** Several generators have only the clock in common. */
  #nextRank(): number {
    const isAlone = (this.#config.moreEventsFiles ?? []).length === 0;
    return isAlone ? ++this.#answered : Math.max(0, Math.round(this.#now() * 1_000));
  }

  #open(region: string, to: NodeId): MemberClient {
    const from = this.#sourceOf(region, to);
    const { addresses, token } = this.#config;
    const place = { id: to, address: addresses?.[to] ?? '', token, ...(from === undefined ? {} : { from }) };
    const kind = clientOf(this.#spec);
    const shared = this.#isShared ? kind.openShared?.(place, this.#spec) : undefined;
    if (shared !== undefined) this.#shared.set(keyOf(region, to), shared);
    const client = shared ?? kind.open(place, this.#spec);
    this.#all.add(client);
    return client;
  }

  /** A connection whose last command has no answer may still bring one. */
  #giveBack(region: string, to: NodeId, client: MemberClient, outcome: Reply['outcome']): void {
    if (outcome === 'unknown') {
      this.#all.delete(client);
      client.close();
      return;
    }
    const key = keyOf(region, to);
    const free = this.#free.get(key);
    if (free === undefined) this.#free.set(key, [client]);
    else free.push(client);
  }

  close(): Promise<void> {
    for (const client of this.#all) client.close();
    return Promise.resolve();
  }
}

function keyOf(region: string, to: NodeId): string {
  return `${region} ${to}`;
}
