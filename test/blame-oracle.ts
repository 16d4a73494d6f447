// An oracle for the cause of an outage. It draws two faults with pinned times and targets, and simulates the run with
// both and with each alone. Where removing exactly one of them removes the outage, that one is the cause.

import { randomStream } from '../node/kit/random.ts';
import { BUILTINS } from '../orchestrator/builtins.ts';
import type { Summary, Timeline } from '../orchestrator/kinds.ts';
import { simulatorOf } from './simulated.ts';

export type Pair = { readonly setup: string; readonly faults: readonly [string, string] };
/**
 * cause: the index of the fault without which there is no outage; null: there is no outage, or no such single fault.
 * isRight: the timeline names it. blamesOther: it names the innocent fault too.
 */
export type Trial = {
  readonly cause: number | null;
  readonly isRight: boolean;
  readonly blamesOther: boolean;
  readonly timeline: Timeline;
};

const { plansOf, run } = simulatorOf(BUILTINS);
const PROTOCOLS = ['raft', 'paxos', 'stick', 'ccf'];
/** The oracle's own idea of an outage: a gap between commits of this many times the longest one without faults. */
const CLEARLY = { factor: 1.6, moreMs: 200 };

export function drawPair(seed: number): Pair {
  const random = randomStream(String(seed), 'pairs');
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const protocol = PROTOCOLS[seed % PROTOCOLS.length] as string;
  const ids = pick([3, 3, 5]) === 3 ? ['n1', 'n2', 'n3'] : ['n1', 'n2', 'n3', 'n4', 'n5'];
  const fault = (node: string, atMs: number) => {
    const others = ids.filter((id) => id !== node);
    const lasts = `for: ${pick([1_500, 2_500, 4_000])}ms`;
    // Nodes of CCF never restart.
    const returns = protocol === 'ccf' ? '' : `, ${lasts}`;
    const harsh = [
      `crash: ${node}${returns}`,
      `crash: ${node}`,
      `stop: ${node}${returns}`,
      `pause: ${node}, ${lasts}`,
      `disk-error: ${node}${returns}`,
      `partition: "${node} | ${others.join(' ')}", ${lasts}`,
      `partition: "${node} -> ${others.join(' ')}", ${lasts}`,
      `flapping: ${node}, every: 1500ms, for: 3s`,
      `slow-disk: ${node}, fsync: 1200ms, ${lasts}`,
      `flaky-link: "${node} - *", loss: 90%, ${lasts}`,
      ...(protocol === 'ccf' ? [] : [`restart: ${node}`]),
      ...(protocol === 'stick' ? [`clock-offset: ${node}, offset: 900ms, ${lasts}`] : [`remove-node: ${node}`]),
    ];
    const mild = [
      `clock-drift: ${node}, drift: 200ppm`,
      `clock-offset: ${node}, offset: ${pick([2, 300])}ms, ${lasts}`,
      `partition: "${node} | ${pick(others)}", ${lasts}`,
      `flaky-link: "${node} - ${pick(others)}", loss: 5%, delay: 10ms, ${lasts}`,
      `slow-disk: ${node}, fsync: 20ms, ${lasts}`,
      `duplicate: 20%, ${lasts}`,
      `overload: 2, ${lasts}`,
    ];
    return `{ at: ${Math.round(atMs)}ms, ${pick(random() < 0.7 ? harsh : mild)} }`;
  };
  const firstMs = 2_000 + 1_000 * random();
  const times = [firstMs, firstMs + pick([0, 300, 1_500, 3_000]) * random()];
  const faults = (random() < 0.5 ? times : times.toReversed()).map((atMs, index) =>
    fault(index === 0 && random() < 0.7 ? 'n1' : pick(ids), atMs),
  );
  const setup = `name: pair
protocols: [${protocol}]
nodes: ${ids.length}
${protocol === 'stick' ? '' : 'leader: n1'}
network: { wan: ${pick(['lan', 'aws-5'])} }
load: { rate: 30/s, reads: ${pick([0, 30])}%, target: ${pick(['leader', 'nearest'])} }
run: { warmup: 3s, measure: 12s, seed: ${seed} }`;
  return { setup, faults: faults as [string, string] };
}

/** The times of the first commits of client commands, taken from the events and not from the timeline. */
async function simulate(setup: string, faults: readonly string[]): Promise<{ summary: Summary; timesMs: number[] }> {
  const [plan] = plansOf(`${setup}\nfaults: [${faults.join(', ')}]\n`);
  const timesMs: number[] = [];
  let slot = 0;
  const summary = await run(plan!, (event) => {
    if (event.type !== 'committed' || event.at.slot <= slot) return;
    slot = event.at.slot;
    if (event.command !== null && event.command.op.type !== 'reconfigure') timesMs.push(event.atMs);
  });
  return { summary, timesMs: [...timesMs, Math.max(timesMs.at(-1) ?? 0, plan!.warmupMs + plan!.measureMs)] };
}

function longestGap(timesMs: readonly number[], fromMs: number, toMs: number): { fromMs: number; ms: number } {
  return timesMs
    .slice(1)
    .map((atMs, index) => ({ fromMs: timesMs[index]!, ms: atMs - timesMs[index]! }))
    .filter((gap) => gap.fromMs < toMs && gap.fromMs + gap.ms > fromMs)
    .reduce((most, gap) => (gap.ms > most.ms ? gap : most), { fromMs, ms: 0 });
}

export async function tryPair({ setup, faults }: Pair): Promise<Trial> {
  const both = await simulate(setup, faults);
  const timeline = both.summary.timeline!;
  const usualMs = longestGap(both.timesMs, 3_000, 4_000).ms;
  const limitMs = CLEARLY.factor * usualMs + CLEARLY.moreMs;
  const gap = longestGap(both.timesMs, 5_000, 15_000);
  const undecided = { cause: null, isRight: true, blamesOther: false, timeline };
  if (gap.ms <= limitMs) return undecided;
  const leftMs: number[] = [];
  for (const kept of faults.toReversed())
    leftMs.push(longestGap((await simulate(setup, [kept])).timesMs, gap.fromMs, gap.fromMs + gap.ms).ms);
  const removing = [0, 1].filter((index) => leftMs[index]! <= limitMs);
  const [cause] = removing;
  if (cause === undefined || removing.length > 1) return undecided;
  const charged = timeline.outages.find(
    ({ fromMs, toMs }) => fromMs < gap.fromMs + gap.ms && toMs > gap.fromMs + limitMs,
  );
  const named = [...(charged?.causes ?? []), ...(charged?.contributing ?? [])];
  // The other fault is rightly named too if it made the outage longer.
  const isProlonged = leftMs[1 - cause]! < gap.ms - usualMs;
  return { cause, isRight: named.includes(cause), blamesOther: named.includes(1 - cause) && !isProlonged, timeline };
}
