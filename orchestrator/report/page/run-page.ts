// The report: a single HTML page for all runs of a command, which needs no other file. The same runs always give the
// same bytes. First stands what every reader wants; what only some ask for is folded below it.

import { latencyMetricsOf } from '../../format/latency-metrics.ts';
import type { Summary } from '../../kinds.ts';
import { axesOf } from '../../studies/compare/curves.ts';
import { type Entry, type Subject, subjectsOf as subjectsOfSides } from '../../studies/compare/subjects.ts';
import { countedRuns } from '../../studies/excluded-runs.ts';
import type { Chart } from '../charts/chart.ts';
import { documentOf } from '../html/document.ts';
import { html, type Html, theirs } from '../html/html.ts';
import { foldedLast, section, type Section } from '../html/section.ts';
import { phasesSection } from '../phases.ts';
import type { RunRecord } from '../record/run-record.ts';
import { SPACE_TIME_STYLE } from '../space-time/page.ts';
import { runGroups } from './run-group.ts';
import { agreementSection } from './sections/agreement.ts';
import { curveSection, type CurveSection, curveSections } from './sections/curves.ts';
import { figureTable, optimumTable, originDetails, predictionTable } from './sections/details.ts';
import { faultCosts } from './sections/fault-costs.ts';
import { faultSummary, headline, trustLine } from './sections/headline.ts';
import { machinesSection } from './sections/machines.ts';
import { networkSection } from './sections/network.ts';
import { drawn, overTime, panels } from './sections/over-time.ts';
import { overview } from './sections/overview.ts';
import { passedChecks, remarks, violations } from './sections/safety.ts';
import { type Sweep, sweepOf, sweepSentence, sweepTable } from './sections/sweep.ts';

/** The whole document, for at least one run. */
export function renderPage(records: readonly RunRecord[]): string {
  const groups = runGroups(records);
  const summaries = records.map(({ summary }) => summary);
  const names = [...new Set(summaries.map(({ plan }) => plan.experiment))].join(', ');
  const sweep = sweepIn(summaries);
  const along = curvesIn(summaries);
  const { latency, clocks, links, roles, distributions, throughput, pending, parts } = overTime(
    groups,
    drawn(groups),
    sweep !== null,
  );
  return documentOf({
    title: names,
    scripted: true,
    style: SPACE_TIME_STYLE,
    header: html`<h1><b>${theirs(names)}</b> · ${conditions(records)}</h1>
<p class="headline">${headline(groups, sweep === null ? null : sweepSentence(sweep))}</p>\
${faultSummary(groups)}<p class="trust">${trustLine(groups)}</p>`,
    main: html`${sweep === null ? overview(groups) : sweepAsAWhole(sweep, along, summaries)}
${foldedLast([
  violations(groups),
  remarks(groups),
  phasesSection(summaries),
  section({ title: 'Predicted and measured', about: ABOUT.predictions }, predictionTable(groups)),
  ...(sweep === null ? [] : otherCurves(sweep, along)),
  sweep === null ? null : section({ title: 'Every set-up', folded: true }, overview(groups)),
  latency,
  clocks,
  links,
  faultCosts(groups, sweep !== null),
  roles,
  distributions,
  agreementSection(summaries),
  throughput,
  pending,
  parts,
  section(
    { title: 'Measured latency and optimum by region', about: ABOUT.optimum, folded: true },
    optimumTable(groups),
  ),
  machinesSection(groups),
  networkSection(groups),
  passedChecks(groups),
  section({ title: 'Every figure', about: ABOUT.figures, folded: true }, figureTable(groups)),
  section({ title: 'Environment and plans', folded: true }, originDetails(groups)),
])}`,
    footer:
      `Made by consensus-lab from the events of ${records.length === 1 ? 'one run' : `${records.length} runs`}; ` +
      'the raw events and histories lie beside this page.',
  });
}

/** What stands below the titles of the sections. */
const ABOUT = {
  predictions:
    'What the experiment says that its figures will be. Of repeated runs the median with their range; of a share of ' +
    'runs the interval that holds the true share in 95 of 100 such experiments.',
  optimum:
    'The optimum is the lowest median that the protocol can reach on this network, by a formula for its messages. ' +
    'Measured are the commands before the first fault or change of the links. The standard error says how far chance ' +
    'alone may move a median of so few samples.',
  figures: 'Of repeated runs the median. Point at the name of a figure to see what it means.',
};

function subjectsOf(summaries: readonly Summary[]): readonly Subject[] {
  const entries = summaries.map((summary): Entry => ({ summary, node: '', folder: '' }));
  return subjectsOfSides([{ name: '', entries }]);
}

/** The curves of a single experiment. Runs that do not count are not part of one. */
function curvesIn(summaries: readonly Summary[]): readonly CurveSection[] {
  return isOneExperiment(summaries)
    ? curveSections(subjectsOf(countedRuns(summaries)), latencyMetricsOf(summaries))
    : [];
}

function sweepIn(summaries: readonly Summary[]): Sweep | null {
  const subjects = subjectsOf(countedRuns(summaries));
  return isOneExperiment(summaries) ? sweepOf(subjects, axesOf(subjects), latencyMetricsOf(summaries)) : null;
}

function isOneExperiment(summaries: readonly Summary[]): boolean {
  return new Set(summaries.map(({ plan }) => plan.experiment)).size === 1;
}

/** How many charts of a sweep stand above its table. */
const LEADING = 2;

function sweepAsAWhole(sweep: Sweep, along: readonly CurveSection[], summaries: readonly Summary[]): Html {
  const charts = along.find(({ axis }) => axis.name === sweep.axis.name)?.charts ?? [];
  return html`${panels(charts.slice(0, LEADING))}${sweepTable(subjectsOf(summaries), sweep)}`;
}

function otherCurves(sweep: Sweep, along: readonly CurveSection[]): readonly (Section | null)[] {
  return along.map(({ axis, charts, section: whole }) =>
    axis.name === sweep.axis.name ? curveSection(axis.head, charts.slice(LEADING)) : whole,
  );
}

/** The conditions that all runs share, in one line. */
function conditions(records: readonly RunRecord[]): string {
  const plans = records.map(({ summary }) => summary.plan);
  const shared = (part: (plan: (typeof plans)[number]) => string) => {
    const texts = new Set(plans.map(part));
    return texts.size === 1 ? [...texts] : [];
  };
  return [
    ...shared(({ nodes }) => `${nodes.length} nodes`),
    ...shared(
      ({ network }) =>
        `network ${network.profile}${network.conditions === undefined ? '' : ` (${network.conditions})`}`,
    ),
    ...shared(({ load }) => load.workload),
    ...shared(({ load }) => (load.ratePerSecond === null ? 'closed loop' : `${load.ratePerSecond} commands/s`)),
    ...shared(({ measureMs }) => `${measureMs / 1000} s measured`),
  ].join(' · ');
}

/** All charts of the page of these runs. */
export function chartsOf(records: readonly RunRecord[]): readonly Chart[] {
  return [
    ...curvesIn(records.map(({ summary }) => summary)).flatMap(({ charts }) => charts),
    ...Object.values(drawn(runGroups(records))).flat(),
  ];
}
