// What each fault cost over the repetitions of a set-up: its outage beside the expected one, the steps until clients
// were served again, and the commands that it affected, also for each client region and each run.

import { extremesOf, formatMs, NOTHING } from '../../../format/figures.ts';
import { formatNumber, grouped } from '../../charts/scale.ts';
import { downtimeOf, effectInWords } from '../../conclusions/fault-effect.ts';
import { faultName, unmetInWords } from '../../conclusions/fault-words.ts';
import { withOwnOutages } from '../../conclusions/own-outages.ts';
import { medianOf, rangeInWords as durationsInWords } from '../../conclusions/spread.ts';
import { faultRanges } from '../../experiment-summary.ts';
import { rangeInWords } from '../../fault-sentences.ts';
import { html, type Html } from '../../html/html.ts';
import { section, type Section } from '../../html/section.ts';
import { number, table, words } from '../../html/table.ts';
import { countedOf, type RunGroup, runNameOf } from '../run-group.ts';
import { expectedOutage, outageTable } from './details.ts';

const STEPS = ['detected', 'elected', 'committed', 'recovered'] as const;
const OPERATIONS = ['failed', 'stalled'] as const;
/** Prefix of the figures that belong to a region. */
const OUTAGE = 'outage ';

type Row = readonly (Html | string)[];

/** Returns null where there was no fault. */
export function faultCosts(groups: readonly RunGroup[], folded: boolean): Section | null {
  const [effects, steps, byRun] = [effectTable(groups), faultTable(groups), outageTable(groups)];
  const parts = [
    effects,
    steps === null ? null : html`<p>${ABOUT_STEPS}</p>${steps}`,
    byRun === null ? null : html`<details><summary>Of each run</summary><p>${ABOUT_RUNS}</p>${byRun}</details>`,
  ].filter((part) => part !== null);
  const about = effects === null ? ABOUT_OLDER : ABOUT;
  return section({ title: 'What each fault cost', about, folded }, parts.length === 0 ? null : html`${parts}`);
}

const ABOUT =
  'An outage is a time in which requests waited and none was committed, clearly longer than the normal gap. It is ' +
  'charged once, to the fault that caused it. The effect is that of the run that the charts show; downtime is the ' +
  'median and range of all runs.';
const ABOUT_OLDER = 'These results record no causes: a gap is listed under every fault that it overlaps.';
const ABOUT_STEPS =
  'The steps of each outage, in ms after the fault began. Expected: the mean of 10,000 simulated elections, and the ' +
  'range of nine out of ten. Failed: commands that were not answered with ok; stalled: clearly slower than any ' +
  'command of their region before the first fault.';
const ABOUT_RUNS = 'Usual gap: the longest time without a commit that overlaps no fault.';

/** Returns null where there is no timeline, as in the results of earlier versions. */
function effectTable(groups: readonly RunGroup[]): Html | null {
  const rows = groups.flatMap((group) => {
    const { summary } = group.shown;
    const { faults = [], normalGapMs = null, detection = null } = summary.timeline ?? {};
    return faults.map((fault): Row => {
      const figures = countedOf(group.runs).map((run) => downtimeOf(run.summary, fault.index));
      const extremes = extremesOf(figures);
      const range = extremes === null ? null : { median: medianOf(figures), ...extremes };
      const unmet = fault.unmet === undefined ? '' : `${unmetInWords(fault.unmet)}; `;
      return [
        runNameOf(group, null),
        `${fault.index + 1}.\u00a0${faultName([summary], fault.index).replace(/^the | \(fault \d+\)$/g, '')}`,
        formatNumber((fault.fromMs - summary.plan.warmupMs) / 1000),
        twoLines(rangeInWords(range, ms, { known: figures.length, runs: figures.length }) ?? NOTHING),
        normalGapMs === null ? NOTHING : ms(normalGapMs),
        detection === null ? NOTHING : `${detection.name} ${durationsInWords(detection.fromMs, detection.toMs)}`,
        `${unmet}${effectInWords(summary, fault)}`,
      ];
    });
  });
  const heads = [words('protocol'), words('fault'), ...['at (s)', 'downtime (ms)', 'normal gap (ms)'].map(number)];
  return rows.length === 0
    ? null
    : table('What each fault did', [...heads, words('failure detection'), words('effect')], rows);
}

/** Returns null where no fault has such figures, as in runs of older labs. */
function faultTable(groups: readonly RunGroup[]): Html | null {
  const steps: Row[] = [];
  const regions: Row[] = [];
  for (const group of groups) {
    for (const { fault, index, figures, known, runs } of faultRanges(
      countedOf(group.runs).map(({ summary }) => withOwnOutages(summary)),
    )) {
      if ((known['failed'] ?? 0) === 0) continue;
      const cell = (name: string, format: (value: number) => string) =>
        twoLines(rangeInWords(figures[name], format, { known: known[name] ?? 0, runs }) ?? NOTHING);
      const of = [runNameOf(group, null), `${index + 1}.\u00a0${fault}`];
      const outage = group.shown.summary.outages.find((each) => each.index === index);
      steps.push([
        ...of,
        cell('outage', ms),
        outage === undefined ? NOTHING : twoLines(expectedOutage(outage)),
        ...STEPS.map((name) => cell(name, ms)),
        ...OPERATIONS.map((name) => cell(name, String)),
      ]);
      for (const name of Object.keys(figures).filter((each) => each.startsWith(OUTAGE))) {
        const region = name.slice(OUTAGE.length);
        regions.push([
          ...of,
          region,
          cell(name, ms),
          ...OPERATIONS.map((operation) => cell(`${operation} ${region}`, String)),
        ]);
      }
    }
  }
  if (steps.length === 0) return null;
  const operations = [number('failed'), number('stalled')];
  const first = [words('protocol'), words('fault')];
  const stepHeads = [
    'gap between commits (ms)',
    'expected (ms)',
    'noticed',
    'new leader',
    'first commit',
    'as before',
  ].map(number);
  const regionHeads = [words('clients in'), number('longest without an answer (ms)')];
  const byRegion = table(
    'What each fault cost the clients of each region',
    [...first, ...regionHeads, ...operations],
    regions,
  );
  return html`${table('What each fault cost', [...first, ...stepHeads, ...operations], steps)}
<details><summary>Of each client region</summary>${byRegion}</details>`;
}

function ms(value: number): string {
  return value === 0 ? '0' : grouped(formatMs(value));
}

/** Puts the range on a line below the median. */
function twoLines(text: string): Html {
  const at = text.search(/ \(| in /);
  return at < 0 ? html`${text}` : html`${text.slice(0, at)}<br><small>${text.slice(at + 1)}</small>`;
}
