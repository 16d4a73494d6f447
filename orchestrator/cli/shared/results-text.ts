// What commands print of runs for people: rows of one table as runners finish, then a sentence for each protocol, what
// nobody may miss, and where the report page is. --details adds the rest.

import { wrapped } from '../../format/text.ts';
import type { Plan, Summary } from '../../kinds.ts';
import { renderAgreement } from '../../report/agreement/agreement.ts';
import { renderPhases } from '../../report/phases.ts';
import { renderDurability } from '../../report/terminal/durability-lines.ts';
import { renderDetails, renderPredictions } from '../../report/terminal/run-details.ts';
import { renderNotes } from '../../report/terminal/run-notes.ts';
import { sentencesOf } from '../../report/terminal/run-sentences.ts';
import { runTable, type RunTable } from '../../report/terminal/run-table.ts';
import { terminalColumns, toStdout } from './terminal.ts';

export class TablePrinter {
  readonly #plans: readonly Plan[];
  #table: RunTable | null = null;

  constructor(plans: readonly Plan[]) {
    this.#plans = plans;
  }

  print(summaries: readonly Summary[]): void {
    if (summaries.length === 0) return;
    if (this.#table === null) {
      this.#table = runTable(this.#plans, summaries, terminalColumns());
      toStdout(`${this.#table.head}\n`);
    }
    toStdout(`${this.#table.rows(summaries)}\n`);
  }
}

/** The paragraphs below the table, without empty ones. */
export function textBelow(summaries: readonly Summary[], details: boolean): string {
  const width = terminalColumns();
  const sentences = sentencesOf(summaries).map((sentence) => wrapped(sentence, width, 2));
  return [
    renderPhases(summaries),
    sentences.join('\n'),
    [renderNotes(summaries, width), renderDurability(summaries, width)].filter((text) => text !== '').join('\n'),
    renderPredictions(summaries),
    ...(details ? [renderDetails(summaries, width), renderAgreement(summaries)] : []),
  ]
    .filter((text) => text !== '')
    .map((text) => `\n${text}\n`)
    .join('');
}
