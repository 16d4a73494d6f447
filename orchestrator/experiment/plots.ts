// The pictures that an experiment asks `lab plot` for.

import { z } from 'zod';
import type { Json } from '../../node/contract.ts';
import { didYouMean } from '../format/suggest.ts';
import { figuresOf, isSameValue } from '../report/plots/choices.ts';
import { PLOT_KINDS, type PlotRequest } from '../report/plots/request.ts';
import { shown } from '../units.ts';
import { type ExperimentDocument, fail } from './document.ts';
import { section } from './sections.ts';

export const plotsSchema = z
  .array(
    section({
      kind: z.enum(PLOT_KINDS),
      name: z
        .string()
        .regex(/^[a-z0-9][a-z0-9-]{0,39}$/, 'this is no name\nuse up to 40 of a-z, 0-9 and -')
        .optional(),
      figure: z.string().optional(),
      x: z.string().optional(),
      y: z.string().optional(),
      where: z.record(z.string(), z.unknown()).optional(),
      width: z.enum(['column', 'page']).optional(),
    }),
  )
  .max(100);

type Around = {
  readonly sweep: { readonly [path: string]: readonly unknown[] };
  readonly phases?: readonly unknown[] | undefined;
};

/** Refuses before the runs what could not be drawn after them. */
export function plotsOf(
  document: ExperimentDocument,
  plots: z.output<typeof plotsSchema>,
  { sweep, phases = [] }: Around,
): readonly PlotRequest[] {
  const swept = Object.keys(sweep);
  for (const [index, { kind, figure, x, y, where = {} }] of plots.entries()) {
    const refuse = (key: string, problem: string, remedy: string) =>
      fail(document, ['plots', index, key], problem, remedy);
    const figures = figuresOf(kind);
    if (figure !== undefined && !figures.includes(figure))
      refuse(
        'figure',
        `${kind} cannot show ${shown(figure)}`,
        figures.length === 0 ? 'leave it out' : didYouMean(figure, figures),
      );
    for (const [key, path] of [
      ['x', x],
      ['y', y],
      ...Object.keys(where).map((each) => ['where', each] as const),
    ] as const)
      if (path !== undefined && !swept.includes(path))
        refuse(key, `${shown(path)} is not swept`, swept.length === 0 ? 'add it to a sweep' : didYouMean(path, swept));
    for (const [path, value] of Object.entries(where))
      if (sweep[path]?.some((each) => isSameValue(each as Json, value as Json)) !== true)
        refuse('where', `no run has ${path}: ${shown(value)}`, `take one of ${shown(sweep[path])}`);
    const needed = kind === 'surface' ? 2 : Number(kind === 'sweep' || kind === 'throughput-latency');
    if (swept.filter((path) => !(path in where)).length < needed)
      refuse('kind', `${kind} needs ${needed === 1 ? 'a swept value' : 'two swept values'}`, 'add to the sweep');
    if (kind === 'phases' && phases.length === 0) refuse('kind', 'there are no phases', 'add phases to the experiment');
  }
  return plots as readonly PlotRequest[];
}
