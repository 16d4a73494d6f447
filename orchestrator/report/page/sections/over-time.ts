// Everything that is drawn over the time of a run, and the distribution of its latency: the charts, and the sections
// that they stand in.

import type { Chart } from '../../charts/chart.ts';
import { linkCharts } from '../../charts/link-chart.ts';
import { pendingChart } from '../../charts/pending-chart.ts';
import { roleChart } from '../../charts/role-chart.ts';
import {
  clockChart,
  distributionChart,
  distributionScale,
  latencyChart,
  latencyScale,
  type Series,
  throughputChart,
  throughputScale,
} from '../../charts/run-charts.ts';
import { html, type Html } from '../../html/html.ts';
import { section, type Section } from '../../html/section.ts';
import type { RunRecord } from '../../record/run-record.ts';
import { type RunGroup, titleOf } from '../run-group.ts';
import { attributionCharts, attributionSection } from './attribution.ts';

/** Only this many set-ups have charts, which keeps the page small. Tables show all of them. */
const MAX_CHARTED = 16;

/** All charts of these runs but the curves of a sweep, in the order of the page. */
export type Drawn = {
  readonly [
    section in 'latency' | 'clocks' | 'links' | 'roles' | 'distributions' | 'throughput' | 'pending' | 'parts'
  ]: readonly Chart[];
};

export function drawn(all: readonly RunGroup[]): Drawn {
  const groups = all.slice(0, MAX_CHARTED);
  const series = groups.map((group) => seriesOf(group, group.shown));
  const records = groups.map(({ shown }) => shown);
  const latency = latencyScale(records);
  const throughput = throughputScale(records);
  return {
    latency: latency === null ? [] : series.map((each) => latencyChart(each, latency)),
    clocks: series.map(clockChart).filter((each) => each !== null),
    links: series.flatMap(linkCharts),
    roles: series.map(roleChart),
    distributions: distributions(groups),
    throughput: series.map((each) => throughputChart(each, throughput)),
    pending: series.map(pendingChart).filter((each) => each !== null),
    parts: attributionCharts(series),
  };
}

export type OverTime = { readonly [section in keyof Drawn]: Section | null };

/** folded: whether the reader sees a sweep as a whole first, and single runs only when asked for. */
export function overTime(all: readonly RunGroup[], charts: Drawn, folded: boolean): OverTime {
  const groups = all.slice(0, MAX_CHARTED);
  const records = groups.map(({ shown }) => shown);
  const hasFaults = records.some(({ faults }) => faults.length > 0);
  const left = all.length - groups.length;
  return {
    latency: section(
      { title: 'Latency over time', about: aboutLatency(records, left), folded },
      panels(charts.latency) ?? html`<p>No command was answered.</p>`,
    ),
    clocks: section(
      { title: 'Clock error', about: 'The clock of each node against true time.', folded },
      panels(charts.clocks),
    ),
    links: section(
      {
        title: 'Links over time',
        about: 'As network.schedule changes them. Links that change together share a line.',
        folded,
      },
      panels(charts.links),
    ),
    roles: section(
      { title: 'Who led when', about: aboutRoles(records), folded: folded || !hasFaults },
      panels(charts.roles),
    ),
    distributions: section(
      { title: 'Latency distribution', about: aboutDistributions(groups), folded },
      panels(charts.distributions),
    ),
    throughput: section(
      { title: 'Throughput over time', about: 'Answers per second; dotted: commands sent per second.', folded: true },
      panels(charts.throughput),
    ),
    pending: section(
      { title: 'In the log, not committed', about: aboutPending(records), folded },
      panels(charts.pending),
    ),
    parts: attributionSection(groups, charts.parts),
  };
}

export function panels(each: readonly Html[]): Html | null {
  return each.length === 0 ? null : html`<div class="panels">${each}</div>`;
}

/** left: how many set-ups have no charts. */
function aboutLatency(records: readonly RunRecord[], left: number): string {
  const dots = records.every(({ samples }) => samples.length > 0)
    ? 'Each dot is a command, at the time when it was to be sent.'
    : 'The line is the median of each moment; the bars behind it reach from the least to the largest.';
  const signs = records.some(({ lost }) => lost.length > 0) ? ' ✕ failed, ? no answer.' : '';
  const shaded = records.some(({ faults }) => faults.length > 0) ? ' Shaded: faults.' : '';
  const more = left > 0 ? ` The first ${MAX_CHARTED} set-ups are drawn; the tables also show the other ${left}.` : '';
  return `${dots}${signs}${shaded} Time counts from the end of the warm-up.${more}`;
}

function aboutPending(records: readonly RunRecord[]): string {
  const ticks = [...new Set(records.flatMap(({ pending }) => (pending === null ? [] : [pending.tick])))];
  return `Slots that stood in the log and waited for a ${ticks.join(' or ')}.`;
}

function aboutRoles(records: readonly RunRecord[]): string {
  const states = new Set(records.flatMap(({ roles }) => roles.map(({ state }) => state)));
  const legend = ['down', 'paused']
    .filter((state) => states.has(state))
    .map((state) => ` ${state === 'down' ? 'Framed in red' : 'Framed with dashes'}: ${state}.`);
  return `A bar while a node believed that it was the leader.${legend.join('')}`;
}

function aboutDistributions(groups: readonly RunGroup[]): string {
  const lines = groups.some(({ runs }) => runs.length > 1) ? ' A line for each run.' : '';
  const dashed = groups.some(({ shown }) => shown.closedForm !== null)
    ? ' Dashed: the theoretical optimum, without faults.'
    : '';
  return `Share of all commands that were answered within this time.${lines}${dashed}`;
}

function distributions(groups: readonly RunGroup[]): readonly Chart[] {
  const x = distributionScale(groups.flatMap(({ runs }) => runs));
  if (x === null) return [];
  return [...new Set(groups.map(({ runner }) => runner))].map((runner) => {
    const of = groups.filter((group) => group.runner === runner);
    return distributionChart(
      runner,
      `all-${runner}`,
      of.flatMap((group) =>
        [group.shown, ...group.runs.filter((run) => run !== group.shown)].map((run) => seriesOf(group, run)),
      ),
      x,
    );
  });
}

function seriesOf(group: RunGroup, record: RunRecord): Series {
  const { plan } = record.summary;
  return {
    label: group.label,
    name: titleOf(group, record),
    file: `${plan.label}-${plan.runner}-${plan.repetition}`,
    hue: group.hue,
    record,
  };
}
