// The links and faults of a run on several machines. Every agent keeps the links of its own nodes, follows their
// schedule, and fires the actions that it was handed, all by its own clock.

import type { LinkCounters } from '../../../netem/shaper.ts';
import type { NodeId } from '../../../node/contract.ts';
import type { ResolvedAction } from '../../faults/targets.ts';
import type { Plan, RunEvent } from '../../kinds.ts';
import type { Performer } from '../faults/actions.ts';
import type { Stage } from '../run/stage.ts';
import type { FarClock } from './far-clock.ts';
import { type Machine, onEach } from './machine.ts';

type Holder = { readonly name: string; readonly machine: Machine; readonly hosts: readonly string[] };

export class SpreadStage implements Stage, Performer {
  readonly performer = this;
  changes = 0;
  readonly #holders: readonly Holder[];
  readonly #clock: FarClock;
  /** 'FROM TO' of the links that change over time. */
  readonly #scheduled: ReadonlySet<string>;

  constructor({ linkSchedule }: Plan, holders: readonly Holder[], clock: FarClock) {
    this.#holders = holders;
    this.#clock = clock;
    this.#scheduled = new Set(linkSchedule?.tracks.flatMap(({ links }) => links.map(([from, to]) => `${from} ${to}`)));
  }

  get leadMs(): number {
    return this.#clock.leadMs;
  }

  isAsPlanned(from: NodeId, to: NodeId): boolean {
    return !this.#scheduled.has(`${from} ${to}`);
  }

  async applyLinks(): Promise<void> {
    await onEach(this.#holders, ({ machine }) => machine.askPart('applyLinks', null));
  }

  async perform(action: ResolvedAction, atMs: number): Promise<void> {
    const isOfLinks = action.type === 'cut' || action.type === 'links';
    const concerned = this.#holders.filter(({ hosts }) => isOfLinks || action.nodes.some((id) => hosts.includes(id)));
    await onEach(concerned, ({ machine }) => machine.askPart('perform', { action, atMs }));
    this.changes++;
  }

  async haltInFlush(node: NodeId): Promise<boolean> {
    return (
      (await this.#holders.find(({ hosts }) => hosts.includes(node))?.machine.askPart('haltInFlush', node)) ?? false
    );
  }

  /** The agents record the changes. When the faults end, they drop the actions that are not due yet. */
  async changeLinks(ended: AbortSignal): Promise<void> {
    ended.addEventListener('abort', () => {
      for (const { machine } of this.#holders) void machine.askPart('endFaults', null).catch(() => undefined);
    });
    await onEach(this.#holders, ({ machine }) => machine.askPart('changeLinks', null));
  }

  /** All agents follow the same schedule of links, so the steps of the one with the first node stand for all. */
  isRecorded({ hosts }: Holder, { type }: RunEvent): boolean {
    return type !== 'scheduled-links' || hosts.includes('n1');
  }

  async counters(): Promise<readonly LinkCounters[] | null> {
    const counted = await onEach(this.#holders, ({ machine }) => machine.askPart('counters', null));
    return counted.every((links) => links === null) ? null : counted.flatMap((links) => links ?? []);
  }

  /** Each part closes its own. */
  close(): Promise<void> {
    return Promise.resolve();
  }
}
