// The advice as a table with reasons: what the closed forms predict for the given clients, beside what the simulator
// measured.

import type { Json } from '../../../node/contract.ts';
import { formatMs, lowerMedian, NOTHING } from '../../format/figures.ts';
import { alignedRows } from '../../format/plain-table.ts';
import { numberOf, type Value } from '../gate/figures.ts';
import { ALIKE_MS, type Chosen, CLOCKS, GOALS } from './candidates.ts';
import { type Advised, isConfirmed, lowestMeasured } from './confirmed.ts';
import { LAN, type Wish } from './wish.ts';

export function labelOf({ candidate: { protocol, options } }: Pick<Chosen, 'candidate'>): string {
  const words = Object.entries(options).map(([name, value]) => `${name} ${valueText(value)}`);
  return words.length === 0 ? protocol : `${protocol} ${words.join(', ')}`;
}

function valueText(value: Json): string {
  return Array.isArray(value) ? value.join('…') : typeof value === 'string' ? value : JSON.stringify(value);
}

/**
 * The median, with values that are not numbers above all others. Of an even number it is the lower one in the middle.
 */
function medianOf(values: readonly Value[]): Value {
  const rank = (value: Value) => numberOf(value) ?? Infinity;
  const sorted = [...values].sort((a, b) => (rank(a) < rank(b) ? -1 : Number(rank(a) > rank(b))));
  return lowerMedian(sorted) ?? null;
}

function ms(value: Value | undefined): string {
  if (value === null || value === undefined) return NOTHING;
  const number = numberOf(value);
  return number === null ? String(value) : `${typeof value === 'string' ? '> ' : ''}${formatMs(number)}`;
}

function reasonsOf({ candidate, bestOf, measured }: Advised, all: readonly Advised[]): string {
  if (!isConfirmed({ measured }))
    return `not recommended: ${measured.violated.length > 0 ? 'it violates a claim' : 'a run is invalid'}`;
  const firsts = GOALS.flatMap((goal) => {
    const [ms, leastMs] = [measured[`${goal}Ms`], lowestMeasured(all, goal)?.measured[`${goal}Ms`]];
    if (typeof ms !== 'number') return [];
    if (ms <= Number(leastMs) + ALIKE_MS) return `lowest ${goal} of all`;
    return bestOf.includes(goal) ? `${candidate.protocol}'s lowest ${goal}` : [];
  });
  return firsts.length === 0 ? candidate.because : `${firsts.join(', ')}: ${candidate.because}`;
}

const HEAD = [
  ['', '', 'commit', '', 'commit', '', 'downtime', '', 'timeout or', ''],
  ['', 'led from', 'p50 ms', 'formula', 'p99 ms', 'formula', 'ms', 'formula', 'period ms', 'why'],
];

function networkOf({ wan, conditions = {} }: Wish): string {
  const words = Object.entries(conditions).map(([name, value]) => `${name} ${value}`);
  return [...(wan === LAN && 'rtt' in conditions ? [] : [wan]), ...words].join(', ');
}

export function renderAdvice(wish: Wish, all: readonly Advised[], leftOut: readonly string[], tried: number): string {
  const { nodes, tolerate, clients, rate } = wish;
  const weight = Object.values(clients).reduce((sum, each) => sum + each, 0);
  const from = Object.entries(clients)
    .map(([region, each]) => `${region} ${Math.round((100 * each) / weight)} %`)
    .join(', ');
  const rows = [
    ...HEAD,
    ...all.map((one, index) => {
      const { candidate, outage, measured } = one;
      return [
        `${index + 1}. ${labelOf(one)}`,
        candidate.leaderRegion ?? 'by turns',
        ms(measured.p50Ms),
        ms(candidate.p50Ms),
        ms(measured.p99Ms),
        ms(candidate.p99Ms),
        ms(medianOf(measured.downtimesMs)),
        ms(outage?.meanMs),
        candidate.timesMs.map((time) => String(Math.round(time))).join('…'),
        reasonsOf(one, all),
      ];
    }),
  ];

  const wrong = all.flatMap((one) => [
    ...one.measured.violated.map((text) => `VIOLATED ${labelOf(one)}: ${text}`),
    ...one.measured.invalid.map((text) => `invalid  ${labelOf(one)}: ${text}`),
  ]);
  return [
    `${networkOf(wish)}: nodes in ${nodes.join(', ')}; ${tolerate} may be down; ${rate} from ${from}`,
    '',
    ...alignedRows(rows, (column) => column >= 2 && column <= 8),
    '',
    ...wrong,
    `latency: measured in one simulated run without faults; clocks within ${CLOCKS}, 1 ms for a durable write`,
    `formula: the prediction, which ignores loss for latency; it chose the ones to simulate from ${tried} candidates`,
    'downtime: median of 3 simulated crashes of the leader (where nodes lead by turns, of n1); its formula is the ' +
      'mean of 10,000 elections',
    ...leftOut.map((text) => `left out: ${text}`),
  ].join('\n');
}
