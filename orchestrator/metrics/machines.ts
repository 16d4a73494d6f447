// What the machines of a run that was spread over several did, and what their clocks cannot resolve.

import { formatMs } from '../format/figures.ts';
import type { Figure, LabEvent, MachineRow, Plan, Reason } from '../kinds.ts';
import { measureWindow } from './commands.ts';

type Event<Type> = Extract<LabEvent, { readonly type: Type }>;
type Figures = { readonly [name: string]: Figure };

/** A fault that takes effect later than this is not where the plan has it. */
const MOST_LATE_MS = 20;
/** A time between two machines is rough unless it is so many times the bound of their clocks. */
const TIMES_THE_BOUND = 10;
/** The figures that begin on one machine and may end on another. */
const ACROSS = ['apply.p50', 'apply.p99', 'outage'];

export class Machines {
  readonly #plan: Plan;
  readonly #busyPct = new Map<string, number[]>();
  readonly #lateMs = new Map<string, number>();
  #first: Event<'machines'> | null = null;

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  observe(event: Event<'machines' | 'machine' | 'effect'>): void {
    const { fromMs, toMs } = measureWindow(this.#plan);
    if (event.type === 'machines') {
      this.#first = event;
      for (const { name } of event.machines) this.#busyPct.set(name, []);
    } else if (event.type === 'effect')
      this.#lateMs.set(event.name, Math.max(this.#lateMs.get(event.name) ?? 0, event.atMs - event.plannedMs));
    else if (event.atMs > fromMs && event.atMs <= toMs) this.#busyPct.get(event.name)?.push(event.busyPct);
  }

  /** Whether the clocks agree well enough to take this time apart. */
  resolves(ms: number | null): boolean {
    return ms === null || ms >= TIMES_THE_BOUND * (this.#first?.clockBoundMs ?? 0);
  }

  /** A figure within the bound of the clocks has no value, and one near it is uncertain. */
  limited(figures: Figures): Figures {
    const boundMs = this.#first?.clockBoundMs ?? 0;
    const limit = (figure: Figure): Figure =>
      (figure.value ?? 0) < boundMs ? { ...figure, value: null } : { ...figure, uncertain: true };
    return Object.fromEntries(
      Object.entries(figures).map(([name, figure]) => [
        name,
        ACROSS.includes(name) && boundMs > 0 && !this.resolves(figure.value) ? limit(figure) : figure,
      ]),
    );
  }

  /** null: the run was on one machine. */
  rows(): readonly MachineRow[] | null {
    const { nodes = {}, load = [] } = this.#plan.machines ?? {};
    return (
      this.#first?.machines.map(({ name, cpu, clockBoundMs }) => {
        const busy = this.#busyPct.get(name) ?? [];
        const mean = busy.reduce((sum, pct) => sum + pct, 0) / busy.length;
        return {
          name,
          hosts: [...Object.keys(nodes).filter((id) => nodes[id] === name), ...(load.includes(name) ? ['load'] : [])],
          cpu,
          busyPct: busy.length === 0 ? null : { mean, max: Math.max(...busy) },
          clockBoundMs,
          lateMs: this.#lateMs.get(name) ?? null,
        };
      }) ?? null
    );
  }

  reasons(): readonly Reason[] {
    return [...this.#lateMs]
      .filter(([, lateMs]) => lateMs > MOST_LATE_MS)
      .map(([name, lateMs]) => ({
        code: 'injected-late',
        effect: 'noisy',
        text: `a fault took effect ${formatMs(lateMs)} ms late on ${name}`,
        data: { machine: name, lateMs },
      }));
  }
}
