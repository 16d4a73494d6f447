// What commits cost in the measure window: datagrams, bytes, flushes and processor time. Nodes report the totals of
// their current life about once a second, and totals at the edges of the window are interpolated between two reports. A
// life that begins inside the window starts at zero; one that ends inside it counts up to its last report.

import type { NodeId } from '../../node/contract.ts';
import type { Figure, LabEvent, Plan } from '../kinds.ts';
import { count, measureWindow } from './commands.ts';
import type { Window } from './commands.ts';

const QUANTITIES = ['datagrams', 'bytes', 'fsyncs', 'cpuMs'] as const;
type Quantity = (typeof QUANTITIES)[number];
/** The totals of one life for one kind of report: those of the last report, and the part inside the window. */
type Meter = { atMs: number; totals: readonly number[]; readonly gathered: number[] };

export class Costs {
  readonly #window: Window;
  /** Whether processors take any time. */
  readonly #processors: boolean;
  readonly #meters = new Map<string, Meter>();
  readonly #began = new Map<string, number>();
  /** The last total of each life. */
  readonly #corrupt = new Map<string, number>();

  constructor(plan: Plan) {
    this.#window = measureWindow(plan);
    this.#processors = plan.time === undefined;
  }

  observe(event: LabEvent): void {
    if (event.type === 'status') this.#begin(`${event.node}/${event.life}`, event.atMs);
    else if (event.type === 'traffic') {
      this.#report('traffic', event, [event.sent, event.bytes, event.fsyncs]);
      this.#corrupt.set(`${event.node}/${event.life}`, event.corrupt);
    } else if (event.type === 'usage' && this.#processors)
      this.#report('usage', event, [event.cpuUserMs + event.cpuSystemMs]);
  }

  figures(commits: number): { readonly [name: string]: Figure } {
    const per = (quantity: Quantity, unit: Figure['unit']): Figure => {
      const total = this.#total(quantity);
      return { value: total === null || commits === 0 ? null : total / commits, unit, bound: '=' };
    };
    return {
      messagesPerCommit: per('datagrams', ''),
      corruptDatagrams: count(
        this.#corrupt.size === 0 ? null : [...this.#corrupt.values()].reduce((sum, corrupt) => sum + corrupt, 0),
      ),
      bytesPerCommit: per('bytes', 'bytes'),
      fsyncsPerCommit: per('fsyncs', ''),
      // Milliseconds per commit are seconds per 1,000 commits.
      cpuSecondsPer1000Commits: per('cpuMs', 's'),
    };
  }

  /** Processor time of each node in the window, in ms; empty in the simulator and in virtual time. */
  cpuMs(): ReadonlyMap<NodeId, number> {
    const used = new Map<NodeId, number>();
    for (const [key, { gathered }] of this.#meters) {
      const [kind, node] = key.split('/') as [string, NodeId];
      if (kind === 'usage') used.set(node, (used.get(node) ?? 0) + (gathered[0] ?? 0));
    }
    return used;
  }

  #begin(life: string, atMs: number): void {
    if (!this.#began.has(life)) this.#began.set(life, atMs);
  }

  #report(kind: 'traffic' | 'usage', { node, life, atMs }: LabEvent, totals: readonly number[]): void {
    const key = `${kind}/${node}/${life}`;
    let meter = this.#meters.get(key);
    if (meter === undefined) {
      this.#meters.set(
        key,
        (meter = {
          atMs: this.#began.get(`${node}/${life}`) ?? atMs,
          totals: totals.map(() => 0),
          gathered: totals.map(() => 0),
        }),
      );
    }
    const { fromMs, toMs } = this.#window;
    const spanMs = atMs - meter.atMs;
    const insideMs = Math.max(0, Math.min(atMs, toMs) - Math.max(meter.atMs, fromMs));
    const share = spanMs > 0 ? insideMs / spanMs : Number(atMs >= fromMs && atMs <= toMs);
    for (const [index, total] of totals.entries()) {
      meter.gathered[index] = (meter.gathered[index] ?? 0) + share * (total - (meter.totals[index] ?? 0));
    }
    meter.atMs = atMs;
    meter.totals = totals;
  }

  /** null where no node reported it, or where processors take no time. */
  #total(quantity: Quantity): number | null {
    const kind = quantity === 'cpuMs' ? 'usage' : 'traffic';
    const index = kind === 'usage' ? 0 : QUANTITIES.indexOf(quantity);
    let total: number | null = null;
    for (const [key, { gathered }] of this.#meters)
      if (key.startsWith(`${kind}/`)) total = (total ?? 0) + (gathered[index] ?? 0);
    return kind === 'usage' && total === 0 ? null : total;
  }
}
