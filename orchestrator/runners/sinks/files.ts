// The sink `files` writes the results of a run: its events, and what follows from them (operations, histograms, clock
// errors and the summary), and at last the checksums of all files. Everything else that shows results reads these
// files.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Sink } from '../../kinds.ts';
import { History } from '../../sinks/run-files/history.ts';
import { writeManifest } from '../results/manifest.ts';
import { LineFile } from '../run/event-file.ts';
import { SwapFile } from '../swap-file.ts';

export const files: Sink = {
  name: 'files',
  summary: 'events, history, samples, histograms, summary (JSON and CSV) and checksums in the run folder',
  async open(plan, folder) {
    // Imported late, because every process of the lab loads this sink, and few open it.
    const { Derived } = await import('../../sinks/run-files/derived-files.ts');
    const events = new LineFile(join(folder, 'events.ndjson'));
    const lines = new LineFile(join(folder, 'history.ndjson'));
    const history = new History((line) => lines.write(line));
    const swap = new SwapFile(folder);
    const derived = new Derived(plan, swap);
    return {
      write(event) {
        events.write(event);
        history.observe(event);
        derived.observe(event);
      },
      async close(summary) {
        history.finish();
        events.close();
        lines.close();
        const { fileWriter } = await import('hyparquet-writer');
        await derived.samples.write(fileWriter(join(folder, 'samples.parquet')));
        for (const [name, text] of Object.entries(await derived.texts(summary)))
          writeFileSync(join(folder, name), text);
        swap.close();
        await writeManifest(folder);
      },
    };
  },
};
