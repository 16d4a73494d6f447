// The sentence at the top of the page, made from the data alone. With a fault it says how long each protocol stopped
// committing or how many rounds it lost, otherwise how fast it committed. Many set-ups share one sentence. A second one
// says whether the figures can be trusted.

import { counted } from '../../../format/text.ts';
import { isViolation } from '../../../judge.ts';
import type { Figure, Outage, Plan } from '../../../kinds.ts';
import { violatedClaims } from '../../../studies/excluded-runs.ts';
import { formatNumber } from '../../charts/scale.ts';
import { html, type Html } from '../../html/html.ts';
import { latencyFiguresOf } from '../latency-figures.ts';
import type { RunGroup } from '../run-group.ts';

/** Only a gap that is this many times as long as the steady one counts as an outage. */
const NOTICEABLE = 1.5;
const ENOUGH_LABELS = 4;

/** sweep: the sentence of a sweep, which stands for all its set-ups. */
export function headline(groups: readonly RunGroup[], sweep: Html | null): Html {
  const labels = [...new Set(groups.map(({ label }) => label))];
  if (sweep === null && labels.length <= ENOUGH_LABELS) return eachLabel(groups, labels);
  const broken = groups.filter((group) => kindOf(group) === 'void');
  const named = broken.slice(0, ENOUGH_LABELS);
  const more = broken.length > named.length ? `; ${broken.length - named.length} more broke theirs` : '';
  const violations =
    broken.length === 0 ? null : html`${clausesOf(named.map((group) => clauseOf([group], false)))}${more}. `;
  return html`${violations}${sweep ?? fromLeastToMost(groups.filter((group) => !broken.includes(group)))}`;
}

function eachLabel(groups: readonly RunGroup[], labels: readonly string[]): Html {
  const clauses = labels.map((label) => groups.filter((group) => group.label === label));
  const causes = clauses.flat().map(causeOf);
  const common = causes.every((cause) => cause !== null && cause === causes[0]) ? (causes[0] ?? null) : null;
  const cause = common === null ? '' : `${common.charAt(0).toUpperCase()}${common.slice(1)}, `;
  return html`${cause}${clausesOf(clauses.map((some) => clauseOf(some, common === null)))}.`;
}

function clausesOf(clauses: readonly Html[]): Html {
  return html`${clauses.map((clause, index) => html`${index === 0 ? null : '; '}${clause}`)}`;
}

/** For many set-ups that have no axis in common. */
function fromLeastToMost(groups: readonly RunGroup[]): Html | null {
  const summaries = groups.map(({ shown }) => shown.summary);
  const hasOutages = summaries.some(({ outages }) => outages.length > 0);
  const metric = hasOutages ? 'outage' : latencyFiguresOf(summaries).p50;
  const known = groups
    .flatMap(({ label, shown }) => {
      const figure = shown.summary.metrics[metric];
      const value = figure?.value ?? null;
      return value === null ? [] : [{ label, value, figure }];
    })
    .sort((a, b) => a.value - b.value);
  const [least, most] = [known[0], known.at(-1)];
  if (least === undefined || most === undefined) return null;
  const what = hasOutages ? 'Outages last' : 'Commits take';
  const [from, to] = [least, most].map(({ label, figure }) => html`${inWords(figure)} (<strong>${label}</strong>)`) as [
    Html,
    Html,
  ];
  return html`${what} from ${from} to ${to}.`;
}

/** Where several runners ran the same protocol, the figure of the first one is followed by those of the others. */
function clauseOf(groups: readonly RunGroup[], withCause: boolean): Html {
  const [first, ...others] = groups as [RunGroup, ...RunGroup[]];
  const cause = withCause ? causeOf(first) : null;
  const verb = verbOf(first);
  const elsewhere = others
    .filter((group) => verbOf(group) === verb)
    .map((group) => `${kindOf(group) === 'latency' ? latencyOf(group) : figureOf(group)} on ${group.runner}`);
  const middle = first.runs.length > 1 && kindOf(first) !== 'void' ? ` (median of ${first.runs.length} runs)` : '';
  const where = elsewhere.length > 0 ? ` (${elsewhere.join(', ')})` : '';
  const result = `${verb} ${figureOf(first)}${middle}${where}${cause === null ? '' : ` ${cause}`}`;
  return html`<strong>${first.label}</strong> ${result}`;
}

type Kind = 'void' | 'rounds' | 'outage' | 'no outage' | 'latency' | 'nothing';

function kindOf({ runs, shown }: RunGroup): Kind {
  if (runs.some(({ summary }) => summary.verdicts.some(isViolation))) return 'void';
  if (shown.summary.outages.length === 0)
    return shown.summary.metrics['commit.p50']?.value === null ? 'nothing' : 'latency';
  if (shown.rounds !== null) return 'rounds';
  const { outageMs, steadyMs, window } = worst(shown.summary.outages);
  // The commit step of a fault is missing where its longest gap is an ordinary one, but also where no commit ended the
  // gap.
  const ordinary = window?.committedMs === null && shown.summary.metrics['outage']?.bound !== '>';
  return ordinary || outageMs < NOTICEABLE * (steadyMs ?? 0) ? 'no outage' : 'outage';
}

function verbOf(group: RunGroup): string {
  const words: { readonly [kind in Kind]: string } = {
    void: 'broke what it claims:',
    rounds: 'lost',
    outage: 'committed nothing for',
    'no outage': 'kept committing, with no gap longer than',
    latency: 'commits in',
    nothing: 'answered',
  };
  return words[kindOf(group)];
}

function figureOf(group: RunGroup): string {
  const { shown, runs } = group;
  switch (kindOf(group)) {
    case 'void':
      return violatedClaims(runs.map(({ summary }) => summary)).join(', ');
    case 'rounds':
      return `${shown.rounds?.lost === 0 ? 'none' : shown.rounds?.lost} of ${shown.rounds?.all} rounds`;
    case 'outage':
    case 'no outage': {
      const atLeast = shown.summary.metrics['outage']?.bound === '>' ? 'more than ' : '';
      return `${atLeast}${milliseconds(worst(shown.summary.outages).outageMs)}`;
    }
    case 'latency': {
      const median = latencyOf(group);
      const optimum = shown.summary.metrics['optimum.p50']?.value ?? null;
      if (optimum === null) return median;
      return milliseconds(optimum) === median
        ? `${median}, the optimum`
        : `${median} (optimum ${milliseconds(optimum)})`;
    }
    case 'nothing':
      return 'no command';
  }
}

function latencyOf({ shown: { summary } }: RunGroup): string {
  return inWords(summary.metrics[latencyFiguresOf([summary]).p50]);
}

function inWords(figure: Figure | undefined): string {
  return `${figure?.bound === '>' ? 'more than ' : ''}${milliseconds(figure?.value ?? 0)}`;
}

function milliseconds(ms: number): string {
  return `${formatNumber(ms >= 10 ? Math.round(ms) : ms)} ms`;
}

function worst(outages: readonly Outage[]): Outage {
  return outages.reduce((most, each) => (each.outageMs > most.outageMs ? each : most));
}

/**
 * 'when the leader crashed at 5.3 s' or 'under 2 faults'; null without a fault, and where a violation is all that
 * matters.
 */
function causeOf(group: RunGroup): string | null {
  const { plan, outages } = group.shown.summary;
  if (outages.length === 0 || kindOf(group) === 'void') return null;
  // An outage belongs to a single fault; lost rounds, or the lack of an outage, belong to all of them together.
  if (outages.length > 1 && kindOf(group) !== 'outage') return `under ${outages.length} faults`;
  const { fault, index, nodes, atMs } = worst(outages);
  const at = `at ${formatNumber((atMs - plan.warmupMs) / 1000)} s`;
  return `when ${whatHappened(plan, fault, index, nodes)} ${at}`;
}

const DONE: { readonly [action: string]: string } = {
  crash: 'crashed',
  pause: 'was paused',
  stop: 'was stopped',
  restart: 'was restarted',
};

function whatHappened(plan: Plan, fault: string, index: number, nodes: readonly string[]): string {
  const begin = plan.schedule.find((entry) => entry.fault.index === index && entry.fault.phase === 'begin')?.action;
  const done = begin === undefined ? undefined : DONE[begin.type];
  if (begin === undefined || done === undefined || !('node' in begin)) return `the fault ${fault} began`;
  return `${begin.node === 'leader' ? 'the leader' : nodes.join(' and ')} ${done}`;
}

/** Says in one sentence whether the figures can be trusted. */
export function trustLine(groups: readonly RunGroup[]): string {
  const summaries = groups.flatMap(({ runs }) => runs.map(({ summary }) => summary));
  const verdicts = summaries.flatMap((summary) => summary.verdicts);
  const violations = verdicts.filter(isViolation).length;
  const findings = verdicts.filter(({ finding }) => finding === true).length;
  const unknown = verdicts.filter(({ valid }) => valid === 'unknown').length;
  const invalid = summaries.filter((summary) => summary.invalid.length > 0).length;
  const parts = [
    violations > 0
      ? `${counted(violations, 'safety claim')} violated: the figures of such runs are void`
      : verdicts.length > 0
        ? 'No safety claim was violated'
        : 'Safety was not checked',
    findings > 0 ? `${counted(findings, 'finding')}: violated, but the protocol does not claim it` : [],
    unknown > 0 ? `${counted(unknown, 'check')} of unknown outcome` : [],
    invalid > 0 ? `${counted(invalid, 'run')} invalid as a measurement` : [],
    summaries.some(({ partial }) => partial) ? 'interrupted: figures cover a part' : [],
  ].flat();
  const repeated = summaries.length > groups.length ? ` of ${counted(groups.length, 'set-up')}` : '';
  return `${parts.join('; ')}. ${counted(summaries.length, 'run')}${repeated}.`;
}
