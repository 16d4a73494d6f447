// What became of the mutants of one protocol: counts of those that were killed, and a table of those that live.

import { rowOf } from '../page-sections.ts';
import { type Fate, KILLERS } from './kill.ts';
import type { Mutant } from './mutate.ts';
import { explanationOf } from './survivors.ts';

/** killers: how many of KILLERS have tried this mutant. */
export type Tried = { readonly mutant: Mutant; readonly fate: Fate; readonly killers: number };

/** At most so many mutants, spread evenly over all. */
export function sampleOf(all: readonly Mutant[], most: number): readonly Mutant[] {
  if (all.length <= most) return all;
  return Array.from({ length: most }, (_, index) => all[Math.floor((index * all.length) / most)] as Mutant);
}

const isAlive = ({ fate }: Pick<Tried, 'fate'>) => fate.killer === null;

export function verdictOf(tried: readonly Tried[]): { readonly killed: number; readonly unexplained: number } {
  const alive = tried.filter(isAlive);
  return {
    killed: tried.length - alive.length,
    unexplained: alive.filter(({ mutant }) => explanationOf(mutant) === null).length,
  };
}

const short = (text: string) => {
  const line = text.replaceAll(/\s+/g, ' ');
  return line.length <= 100 ? line : `${line.slice(0, 97)}…`;
};

/** Does nothing take the place of what was removed? */
const isRemoval = ({ kind }: Mutant) => /deleted|dropped/.test(kind);

/** For a line of progress. */
export function inWords({ mutant, fate }: Omit<Tried, 'killers'>): string {
  const place = `${mutant.file.replace('/node/protocols/', '')}:${mutant.line}`;
  const change = isRemoval(mutant) ? short(mutant.from) : `${short(mutant.from)} → ${short(mutant.to)}`;
  const outcome = fate.killer === null ? 'lives' : `${fate.killer}: ${short(fate.how)}`;
  return `${place} ${mutant.kind}: ${change}: ${outcome}`;
}

/** One row for each kind of mutant, one column for each killer that killed any. */
function countsOf(tried: readonly Tried[]): readonly string[] {
  const kinds = [...new Set(tried.map(({ mutant }) => mutant.kind))].sort();
  const killers = [...new Set(tried.map(({ fate }) => fate.killer))].filter((killer) => killer !== null).sort();
  return [
    rowOf(['mutants', 'tried', ...killers, 'alive']),
    `|${'---|'.repeat(killers.length + 3)}`,
    ...kinds.map((kind) => {
      const same = tried.filter(({ mutant }) => mutant.kind === kind);
      const counts = [...killers, null].map((killer) => same.filter(({ fate }) => fate.killer === killer).length);
      return rowOf([kind, ...[same.length, ...counts].map(String)]);
    }),
  ];
}

/** Names the killers that have not tried every living mutant yet. */
function untriedOf(alive: readonly Tried[]): string {
  return KILLERS.map(({ name }, index) => ({ name, count: alive.filter(({ killers }) => killers <= index).length }))
    .map(({ name, count }) => (count === 0 ? '' : ` Not yet tried on ${count} that live: ${name}.`))
    .join('');
}

function aliveRowOf({ mutant }: Tried): string {
  const { file, kind, from, to } = mutant;
  const explained = explanationOf(mutant);
  return rowOf([
    file.replace('/node/protocols/', ''),
    `\`${short(explained?.code ?? mutant.code)}\``,
    isRemoval(mutant) ? kind : `${kind}: \`${short(from)}\` → \`${short(to)}\``,
    explained?.why ?? 'not explained yet',
  ]);
}

/** all: how many mutants the protocol has, tried or not. */
export function tableOf(tried: readonly Tried[], all: number): readonly string[] {
  const { killed } = verdictOf(tried);
  const alive = tried.filter(isAlive);
  const part = tried.length === all ? `all ${all} mutants` : `a sample of ${tried.length} of ${all} mutants`;
  return [
    `Tried: ${part}; killed: ${killed} (${((100 * killed) / tried.length).toFixed(1)} %).${untriedOf(alive)}`,
    '',
    ...countsOf(tried),
    '',
    ...(alive.length === 0 ? [] : [rowOf(['file', 'code', 'change', 'why it lives']), '|---|---|---|---|']),
    ...alive.map(aliveRowOf),
  ];
}
