// Makes the files of a run that follow from its plan and events. They are written when the run ends, and made again
// when it is verified. Equal events give equal files.

import { csvLine } from '../../format/csv.ts';
import type { LabEvent, Plan, Summary } from '../../kinds.ts';
import { summaryCsv } from '../../report/summary-csv.ts';
import type { Swap } from '../../spool/spool.ts';
import { encodeHistograms } from './histograms.ts';
import { Samples } from './samples.ts';

export class Derived {
  readonly samples: Samples;
  readonly #clockErrors: string[] = [csvLine(['atMs', 'node', 'life', 'errorMs'])];

  constructor(plan: Plan, swap: Swap) {
    this.samples = new Samples(plan, swap);
  }

  observe(event: LabEvent): void {
    this.samples.observe(event);
    if (event.type === 'clock') this.#clockErrors.push(csvLine([event.atMs, event.node, event.life, event.errorMs]));
  }

  /**
   * The texts by file name. samples.parquet is not among them, because its bytes may change with the library that
   * writes it.
   */
  async texts(summary: Summary): Promise<{ readonly [name: string]: string }> {
    return {
      'summary.json': `${JSON.stringify(summary, null, 2)}\n`,
      'summary.csv': summaryCsv(summary),
      'histograms.json': await encodeHistograms(this.samples.rows),
      'clock-error.csv': `${this.#clockErrors.join('\n')}\n`,
    };
  }
}
