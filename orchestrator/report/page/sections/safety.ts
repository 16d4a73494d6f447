// What the checks say: violated properties with their evidence, which are never folded, and those that hold. Beside
// them stands whatever else a reader of the figures has to know about a run.

import type { Json } from '../../../../node/contract.ts';
import { doubtsAbout, toldOnce } from '../../../format/doubts.ts';
import { invalidInWords, reasonsOf } from '../../../format/reasons.ts';
import { isViolation } from '../../../judge.ts';
import type { Summary, Verdict } from '../../../kinds.ts';
import { durabilityInWords } from '../../../systems/durability.ts';
import { formatNumber } from '../../charts/scale.ts';
import { html, type Html } from '../../html/html.ts';
import { section, type Section } from '../../html/section.ts';
import { table, words } from '../../html/table.ts';
import { linksInWords } from '../../link-sentences.ts';
import { notCheckedInWords } from '../../run-facts.ts';
import { type RunGroup, runNameOf, titleOf } from '../run-group.ts';
import { limited } from './details.ts';

const MAX_WITNESS_CHARS = 4_000;

type Judged = { readonly run: Html; readonly verdict: Verdict };

function judged(groups: readonly RunGroup[], wanted: (verdict: Verdict) => boolean): readonly Judged[] {
  return groups.flatMap((group) =>
    group.runs.flatMap((run) =>
      run.summary.verdicts.filter(wanted).map((verdict) => ({ run: runNameOf(group, run), verdict })),
    ),
  );
}

function outcomeOf(verdict: Verdict): string {
  if (isViolation(verdict))
    return verdict.claim === null ? '✕ violated (required of every run)' : `✕ violated (it claims ${verdict.claim})`;
  if (verdict.finding === true) return `! finding (it does not claim ${verdict.claim})`;
  return '? unknown';
}

function evidence(value: Json | undefined): Html | null {
  if (value === undefined) return null;
  const text = limited(JSON.stringify(value, null, 1), MAX_WITNESS_CHARS, 'summary.json');
  return html`<details><summary>evidence</summary><pre>${text}</pre></details>`;
}

/** A list, since the sentences are long and have to be read on a phone too. Null where there is nothing to list. */
export function violations(groups: readonly RunGroup[]): Section | null {
  const items = judged(groups, ({ valid }) => valid !== true).map(
    ({
      run,
      verdict,
    }) => html`<li>${run} · ${verdict.check}: <b class="${isViolation(verdict) ? 'void' : 'unclaimed'}">\
${outcomeOf(verdict)}</b><br>${verdict.because}${evidence(verdict.witness)}</li>`,
  );
  for (const group of groups) {
    const durability = durabilityInWords(group.runs.map(({ summary }) => summary));
    if (durability !== null) items.push(html`<li>${titleOf(group, null)} · ${durability}</li>`);
  }
  return section({ title: 'Safety' }, items.length === 0 ? null : html`<ul class="verdicts">${items}</ul>`);
}

export function passedChecks(groups: readonly RunGroup[]): Section | null {
  const rows = judged(groups, ({ valid }) => valid === true).map(({ run, verdict }) => [
    run,
    verdict.check,
    verdict.because,
  ]);
  const title = `Safety checks that passed (${rows.length})`;
  const columns = [words('run'), words('check'), words('because')];
  return section({ title, folded: true }, rows.length === 0 ? null : table(title, columns, rows));
}

/** Why runs are invalid, or no baselines for later ones, missed thresholds, and warnings. */
export function remarks(groups: readonly RunGroup[]): Section | null {
  const lines = groups.flatMap((group) =>
    group.runs.flatMap(({ summary }, index) => {
      const name = titleOf(group, group.runs[index] ?? null);
      return [
        ...reasonsOf(summary, 'warning').map(({ text }) => `${name}: ${text}`),
        ...invalidLines(summary).map((line) => `Invalid, ${name}: ${line}`),
        ...summary.missed.map((line) => `Threshold missed, ${name}: ${line}`),
        ...(summary.notChecked === undefined ? [] : [`${group.label}: ${notCheckedInWords(summary.notChecked)}`]),
        ...silentNodes(summary).map((line) => `${name}: ${line}`),
        ...[linksInWords(summary)].flatMap((line) => (line === null ? [] : [`${name}: ${line}`])),
        ...summary.plan.warnings.map((line) => `${group.label}: ${line}`),
      ];
    }),
  );
  const doubts = groups.flatMap((group) => group.runs.flatMap((run) => doubtsAbout(run.summary, titleOf(group, run))));
  lines.push(...toldOnce(doubts).map(({ run, because }) => `No baseline, ${run}: ${because}`));
  const list = html`<ul>${[...new Set(lines)].map((line) => html`<li>${line}</li>`)}</ul>`;
  return section({ title: 'What to know about these runs' }, lines.length === 0 ? null : list);
}

/** The root cause, and then the other reasons. */
function invalidLines(summary: Summary): readonly string[] {
  const cause = invalidInWords(summary);
  const others = reasonsOf(summary, 'invalid').slice(1);
  return cause === null ? [] : [cause, ...others.map(({ text }) => text)];
}

function silentNodes({ silentNodes: silent = [], plan }: Summary): readonly string[] {
  return silent.map(
    ({ node, sinceMs }) =>
      `${node} has committed nothing since it started at ${formatNumber((sinceMs - plan.warmupMs) / 1000)} s`,
  );
}
