// The tables that not every reader asks for: the outages of each run, the measured latency beside the optimum, all
// figures, the environment, and the plan. Predictions are among them, but whoever made some asks for them first.

import { formatFigure, formatMs, medianFigure, NOTHING } from '../../../format/figures.ts';
import { regionRowsOf } from '../../../format/latency-metrics.ts';
import type { Outage } from '../../../kinds.ts';
import { METRICS } from '../../../metrics/names.ts';
import { nameOf } from '../../charts/chart.ts';
import { formatNumber, grouped } from '../../charts/scale.ts';
import { withOwnOutages } from '../../conclusions/own-outages.ts';
import { html, type Html } from '../../html/html.ts';
import { number, table, words } from '../../html/table.ts';
import { unexpectedInWords } from '../../link-sentences.ts';
import { comparisonsOf, inWords } from '../../predictions.ts';
import type { RunRecord } from '../../record/run-record.ts';
import { rowName } from '../../run-facts.ts';
import { figuresOf, type RunGroup, runNameOf, titleOf } from '../run-group.ts';

const MAX_PLAN_CHARS = 60_000;

function milliseconds(value: number | null): string {
  return value === null ? NOTHING : grouped(formatMs(value));
}

/** The mean of many simulated elections, and the range of nine out of ten. */
export function expectedOutage({ expected }: Outage): string {
  return expected === undefined
    ? NOTHING
    : `${milliseconds(expected.meanMs)} (${milliseconds(expected.p5Ms)} … ${milliseconds(expected.p95Ms)})`;
}

/** Returns null where there was no fault. */
export function outageTable(groups: readonly RunGroup[]): Html | null {
  const rows = groups.flatMap((group) =>
    group.runs.flatMap((run) =>
      withOwnOutages(run.summary).outages.map((outage) => [
        runNameOf(group, run),
        `${outage.index + 1}.\u00a0${outage.fault}`,
        outage.nodes.join(' '),
        formatNumber((outage.atMs - run.summary.plan.warmupMs) / 1000),
        milliseconds(outage.outageMs),
        expectedOutage(outage),
        milliseconds(outage.steadyMs),
        milliseconds(outage.recoveredMs),
        outage.leaderAfter ?? NOTHING,
        run.rounds === null ? NOTHING : `${run.rounds.lost} of ${run.rounds.all}`,
      ]),
    ),
  );
  if (rows.length === 0) return null;
  return table(
    'Outages of each run',
    [
      words('run'),
      words('fault'),
      words('nodes'),
      number('at (s)'),
      number('gap between commits (ms)'),
      number('expected (ms)'),
      number('usual gap (ms)'),
      number('as before after (ms)'),
      words('new leader'),
      number('rounds lost'),
    ],
    rows,
  );
}

export function optimumTable(groups: readonly RunGroup[]): Html | null {
  const rows = groups.flatMap((group) =>
    regionRowsOf(group.shown.summary).map((row) => [
      runNameOf(group, group.shown),
      rowName(row),
      row.entry === '*' ? 'all in turn' : row.entry,
      row.leader ?? NOTHING,
      milliseconds(row.expectedP50Ms),
      milliseconds(row.measuredP50Ms),
      row.measuredP50Ms === null || row.expectedP50Ms === 0
        ? NOTHING
        : (row.measuredP50Ms / row.expectedP50Ms).toFixed(3),
      row.samplingErrorMs === null ? NOTHING : `± ${formatMs(row.samplingErrorMs)}`,
      String(row.samples),
    ]),
  );
  if (rows.length === 0) return null;
  const rough = unexpectedInWords(groups.map(({ shown }) => shown.summary));
  const optimum = table(
    'Measured latency and theoretical optimum of each client region',
    [
      words('run'),
      words('clients in'),
      words('ask'),
      words('leader'),
      number('optimum p50 (ms)'),
      number('measured p50 (ms)'),
      number('measured / optimum'),
      number('standard error (ms)'),
      number('samples'),
    ],
    rows,
  );
  return rough === null ? optimum : html`${optimum}<p>${rough}</p>`;
}

/** Returns null where the experiments predict nothing. */
export function predictionTable(groups: readonly RunGroup[]): Html | null {
  const rows = groups.flatMap((group) =>
    comparisonsOf(group.runs.map(({ summary }) => summary)).map((comparison) => {
      const { figure, predicted, measured, difference, range } = inWords(comparison);
      return [nameOf({ name: titleOf(group, null), hue: group.hue }), figure, predicted, measured, difference, range];
    }),
  );
  return rows.length === 0
    ? null
    : table(
        'Predicted and measured',
        [
          words('protocol'),
          words('figure'),
          number('predicted'),
          number('measured'),
          number('difference'),
          words('range'),
        ],
        rows,
      );
}

/** file: where all of the text is. */
export function limited(text: string, most: number, file: string): string {
  return text.length > most ? `${text.slice(0, most)}\n… (all of it is in ${file})` : text;
}

export function figureTable(groups: readonly RunGroup[]): Html {
  const shown = METRICS.filter(({ name }) =>
    groups.some(({ runs }) =>
      figuresOf(runs, name).some(
        ({ value, bound }) => bound === 'failed' || (value !== null && (value !== 0 || !name.startsWith('errors.'))),
      ),
    ),
  );
  const rows = shown.map(({ name, unit, meaning }) => [
    html`<abbr title="${meaning}">${name}</abbr>${unit === '' ? null : html` <small>${unit}</small>`}`,
    ...groups.map(({ runs }) => formatFigure(medianFigure(figuresOf(runs, name)), formatNumber)),
  ]);
  return table('Every figure', [words('figure'), ...groups.map((group) => number(titleOf(group, null)))], rows);
}

/** Shows every different environment once, and the plan of each group. */
export function originDetails(groups: readonly RunGroup[]): Html {
  const environments = new Set(
    groups.flatMap(({ runs }) => runs.map(({ environment }) => JSON.stringify(withoutTime(environment), null, 2))),
  );
  const folded = (title: string, texts: readonly string[]) =>
    html`<details><summary>${title}</summary>${texts.map((text) => html`<pre>${text}</pre>`)}</details>`;
  return html`${folded('Environment', [...environments])}
${groups.map((group) => folded(`Plan of ${titleOf(group, group.shown)}`, [planText(group.shown)]))}`;
}

/** Leaves out the fields that differ between the runs of one command. */
function withoutTime(environment: unknown): unknown {
  if (typeof environment !== 'object' || environment === null) return environment;
  const {
    startedAt: _startedAt,
    loadAverage: _loadAverage,
    startUp: _startUp,
    ...rest
  } = environment as { readonly [name: string]: unknown };
  return rest;
}

/** Writes the links in one line for each node: the whole matrix would take up most of the page. */
function planText({ summary: { plan } }: RunRecord): string {
  const { links, ...rest } = plan;
  const rows = Object.entries(links)
    .map(([from, row]) => `  "${from}": ${JSON.stringify(row)}`)
    .join(',\n');
  const text = `${JSON.stringify(rest, null, 2).slice(0, -2)},\n  "links": {\n${rows}\n  }\n}`;
  return limited(text, MAX_PLAN_CHARS, 'plan.json');
}
