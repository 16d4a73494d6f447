// Draws the heat map of docs/envelope.md:
//
//   ./lab run experiments/envelope --repeat 3 --json | node bench/envelope.ts > docs/images/envelope.svg

import { readFileSync } from 'node:fs';
import type { Summary } from '../orchestrator/kinds.ts';
import { medianOfSorted } from '../orchestrator/metrics/statistics.ts';
import { html } from '../orchestrator/report/html/html.ts';

type Experiment = { readonly experiment: string; readonly summaries: readonly Summary[] };

const BASELINE = 'clean';
const METRICS = ['normal.p50', 'normal.p99'];
/** The ratio from which each colour applies. */
const COLORS: readonly (readonly [ratio: number, color: string])[] = [
  [3, '#f08a5d'],
  [2, '#fbb982'],
  [1.3, '#fde0b2'],
  [1.1, '#fff4dd'],
  [0, '#f2f5f7'],
];
const CELL = { width: 84, height: 26 };
const [LEFT, TOP, GAP] = [130, 66, 20];

const { experiments } = JSON.parse(readFileSync(0, 'utf8')) as { readonly experiments: readonly Experiment[] };
const baseline = experiments.find(({ experiment }) => experiment === BASELINE);
if (baseline === undefined) throw new Error(`the results have no experiment called ${BASELINE}`);
const others = experiments.filter((each) => each !== baseline);
const rows = [
  baseline,
  ...others.toSorted((a, b) => a.experiment.localeCompare(b.experiment, 'en', { numeric: true })),
];
const labels = [...new Set(baseline.summaries.map(({ plan }) => plan.label))];
const panelWidth = labels.length * CELL.width + GAP;

function medianMs({ summaries }: Experiment, label: string, metric: string): number {
  const runs = summaries.filter(({ plan }) => plan.label === label);
  const values = runs.map(({ metrics }) => (metrics[metric]?.bound === '=' ? metrics[metric].value : null) ?? Infinity);
  return medianOfSorted(values.toSorted((a, b) => a - b));
}

const column = (metric: string, label: string, x: number) => html`
  <text x="${x + CELL.width / 2}" y="${TOP - 8}" text-anchor="middle" font-weight="bold">${label}</text>
  ${rows.map((row, index) => {
    const ms = medianMs(row, label, metric);
    const ratio = ms / medianMs(baseline, label, metric);
    const y = TOP + index * CELL.height;
    const color = COLORS.find(([from]) => ratio >= from)?.[1] ?? 'none';
    const shown = ms === Infinity ? 'timeouts' : `${ratio.toFixed(1)}×`;
    return html`<rect x="${x}" y="${y}" width="${CELL.width - 2}" height="${CELL.height - 2}" fill="${color}" />
      <text x="${x + 6}" y="${y + 17}" font-weight="bold">${shown}</text>
      <text x="${x + CELL.width - 8}" y="${y + 17}" text-anchor="end">${ms === Infinity ? '' : Math.round(ms)}</text>`;
  })}`;

const [width, height] = [LEFT + METRICS.length * panelWidth, TOP + rows.length * CELL.height + 8];
const picture = html`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}"
  font-family="sans-serif" font-size="13">
  <rect width="${width}" height="${height}" fill="white" />
  ${rows.map(({ experiment }, index) => html`<text x="8" y="${TOP + index * CELL.height + 17}">${experiment}</text>`)}
  ${METRICS.map((metric, panel) => {
    const x = LEFT + panel * panelWidth;
    return html`<text x="${x}" y="26" font-size="15">${metric}: multiple of the row "${BASELINE}", and ms</text>
      ${labels.map((label, index) => column(metric, label, x + index * CELL.width))}`;
  })}
</svg>`;
console.log(picture.html.replaceAll(/>\s+</g, '><'));
