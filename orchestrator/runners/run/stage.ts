// Where the links and the faults of a run take effect. On one machine it applies what the plan and the faults make of
// the links, and remembers which links always were as planned.

import { PERFECT_LINK } from '../../../netem/link.ts';
import { LinkOverlays } from '../../../netem/overlay.ts';
import {
  type LinkControl,
  type LinkCounters,
  LinkFailure,
  type Shaper,
  type ShaperRun,
} from '../../../netem/shaper.ts';
import type { NodeId } from '../../../node/contract.ts';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { type ActionPorts, FaultActions, type Performer } from '../faults/actions.ts';

export interface Stage {
  readonly performer: Performer;
  /** Grows whenever links may have changed. */
  readonly changes: number;
  /** Whether a link is as planned at this moment, while no fault is on. */
  isAsPlanned(from: NodeId, to: NodeId): boolean;
  applyLinks(): Promise<void>;
  /** What the kernel has counted on the links that always were as planned; null: no kernel counts. */
  counters(): Promise<readonly LinkCounters[] | null>;
  close(): Promise<void>;
}

export type StagePorts = Pick<ActionPorts, 'now' | 'tellLoad'> & Pick<ShaperRun, 'failed'>;

export class LocalStage implements Stage {
  readonly performer: FaultActions;
  changes = 0;
  readonly #plan: Plan;
  readonly #cluster: Cluster;
  readonly #overlays: LinkOverlays;
  readonly #control: LinkControl;
  /** 'FROM TO' of the links that a fault has changed. */
  readonly #changed = new Set<string>();
  #applied = Promise.resolve();

  constructor(plan: Plan, cluster: Cluster, shaper: Shaper, { now, tellLoad, failed }: StagePorts) {
    const overlays = new LinkOverlays(plan.links);
    this.#plan = plan;
    this.#cluster = cluster;
    this.#overlays = overlays;
    this.#control = shaper.open({ seed: plan.seed, now, failed });
    this.performer = new FaultActions(plan, cluster, { now, tellLoad, overlays, applyLinks: () => this.applyLinks() });
  }

  /** Applies one state after the other, so that an older matrix cannot overtake a newer one. */
  applyLinks(): Promise<void> {
    const { sites } = this.#cluster;
    this.changes++;
    this.#applied = this.#applied.then(() => {
      const matrix = this.#overlays.matrix();
      for (const [from, row] of Object.entries(matrix))
        for (const to of Object.keys(row)) if (!this.isAsPlanned(from, to)) this.#changed.add(`${from} ${to}`);
      return this.#control.apply(matrix, sites);
    });
    return this.#applied;
  }

  isAsPlanned(from: NodeId, to: NodeId): boolean {
    return this.#overlays.link(from, to) === (this.#plan.links[from]?.[to] ?? PERFECT_LINK);
  }

  async counters(): Promise<readonly LinkCounters[] | null> {
    const ids = this.#plan.nodes.map(({ id }) => id);
    const sites = this.#cluster.sites.filter(({ id }) => !ids.includes(id) || this.#cluster.isUp(id));
    const counted = await this.#control.counters?.(sites);
    return counted?.filter(({ from, to }) => !this.#changed.has(`${from} ${to}`)) ?? null;
  }

  close(): Promise<void> {
    return this.#control.close();
  }
}

/** The shapers know nothing of the lab's errors. */
export function asLabError(error: unknown): unknown {
  if (!(error instanceof LinkFailure)) return error;
  return new LabError(error.kind === 'refused' ? 'not-supported' : 'machine-lacks', error.message, error.hint, error);
}
