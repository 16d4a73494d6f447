// Verifies a run: the checksum of every file, and every number and verdict, which are made again from the plan and
// the events. A file that cannot be read is refused with a LabError.

import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { Registry } from '../../builtins.ts';
import type { LabEvent, Plan, Summary } from '../../kinds.ts';
import { measureWindow } from '../../metrics/commands.ts';
import { Derived } from '../../sinks/run-files/derived-files.ts';
import { compareLines, compareValues, type Difference, shown } from '../../sinks/run-files/differences.ts';
import { isObject } from '../../sinks/run-files/event-shape.ts';
import { History } from '../../sinks/run-files/history.ts';
import { decodeSamples, type Sample } from '../../sinks/run-files/samples.ts';
import type { Spool } from '../../spool/spool.ts';
import { SwapFile } from '../swap-file.ts';
import type { Environment } from './environment.ts';
import { MANIFEST, RUN_FILES, sealOf } from './manifest.ts';
import { asRecorded } from './older-labs.ts';
import { damaged, readDocument, readRun, unreadable } from './read-run.ts';
import { rejudge } from './rejudge.ts';

export type Verified = {
  readonly differences: readonly Difference[];
  /** Made again from the events. */
  readonly summary: Summary;
  /** The version of the lab that wrote the run. */
  readonly lab: Environment['lab'];
};

function checkPartial({ partial }: Summary, folder: string): void {
  if (typeof partial !== 'boolean')
    throw damaged(`${join(folder, 'summary.json')} is damaged: partial is ${shown(partial)}`, 'run the plan again');
}

export async function verifyRun(folder: string, registry: Registry): Promise<Verified> {
  const manifest = await readDocument(folder, MANIFEST, { lab: 'value', files: 'object' }, 1);
  const seals = await compareSeals(folder, manifest['files'] as Seals);
  const { plan, summary, environment } = await readRun(folder);
  checkPartial(summary, folder);
  const swap = new SwapFile();
  const derived = new Derived(plan, swap);
  const history = new HistoryComparison(join(folder, 'history.ndjson'));
  let lastMs = 0;
  try {
    const judged = await rejudge(folder, plan, summary, registry, (event) => {
      lastMs = event.atMs;
      derived.observe(event);
      history.observe(event);
    });
    const again = asRecorded(judged, summary);
    const found = [
      ...seals,
      ...compareValues(MANIFEST, manifest['lab'], environment.lab.version, 'lab'),
      ...compareValues('summary.json', summary, JSON.parse(JSON.stringify(again))),
      ...comparePartial(plan, summary, lastMs),
      ...(await compareTexts(folder, derived, again)),
      ...history.finish(),
      ...(await compareSamples(folder, derived.samples.rows)),
    ];
    return { differences: found, summary: again, lab: environment.lab };
  } finally {
    history.close();
    swap.close();
  }
}

type Seals = { readonly [name: string]: unknown };

/** Compares the checksum of each file with the manifest. */
async function compareSeals(folder: string, seals: Seals): Promise<readonly Difference[]> {
  const differences: Difference[] = [];
  for (const name of RUN_FILES) {
    const path = join(folder, name);
    const sealed = seals[name];
    if (!isObject(sealed))
      throw damaged(`${join(folder, MANIFEST)} is damaged: it has no checksum of ${name}`, 'run the plan again');
    const { bytes, sha256 } = await sealOf(path).catch((cause: unknown) => {
      throw unreadable(path, cause);
    });
    if (sha256 !== sealed['sha256'] || bytes !== sealed['bytes'])
      differences.push({
        file: name,
        place: 'sha256',
        recorded: `${shown(sha256)} (${bytes} bytes)`,
        expected: `${shown(sealed['sha256'])} (${shown(sealed['bytes'])} bytes) by ${MANIFEST}`,
      });
  }
  return differences;
}

/** An interrupted run looks like a whole one, unless its events end too early. */
function comparePartial(plan: Plan, { partial }: Summary, lastMs: number): readonly Difference[] {
  const { toMs } = measureWindow(plan);
  if (partial || lastMs >= toMs) return [];
  return [
    {
      file: 'summary.json',
      place: 'partial',
      recorded: 'false',
      expected: `true: the events end at ${lastMs} ms, the measure window at ${toMs} ms`,
    },
  ];
}

async function compareTexts(folder: string, derived: Derived, again: Summary): Promise<readonly Difference[]> {
  return Object.entries(await derived.texts(again)).flatMap(([name, text]) =>
    name === 'summary.json' ? [] : compareLines(name, readFileSync(join(folder, name), 'utf8'), text),
  );
}

async function compareSamples(folder: string, rows: Spool<Sample>): Promise<readonly Difference[]> {
  const file = 'samples.parquet';
  const bytes = readFileSync(join(folder, file));
  const expected = rows[Symbol.iterator]();
  let count = 0;
  let found: readonly Difference[] = [];
  try {
    for await (const some of decodeSamples(bytes))
      for (const recorded of some) {
        count++;
        if (found.length === 0) found = compareValues(file, recorded, expected.next().value, `row ${count}`);
      }
  } catch (cause) {
    throw damaged(
      `${join(folder, file)} is no Parquet file (${(cause as Error).message.split('\n')[0] ?? ''})`,
      'it was cut short or edited: run the plan again',
      cause,
    );
  }
  if (count === rows.length) return found.slice(0, 1);
  return [{ file, place: 'number of rows', recorded: String(count), expected: String(rows.length) }];
}

/** Compares the history with the events line by line, since neither may fit into memory. */
class HistoryComparison {
  readonly #file: number;
  readonly #lines: Iterator<string, void>;
  readonly #history: History;
  #number = 0;
  #difference: Difference | null = null;

  constructor(path: string) {
    this.#file = openSync(path, 'r');
    this.#lines = linesOf(this.#file);
    this.#history = new History((line) => this.#compare(JSON.stringify(line)));
  }

  observe(event: LabEvent): void {
    this.#history.observe(event);
  }

  /** Returns the first line that differs. */
  finish(): readonly Difference[] {
    this.#history.finish();
    this.#compare(undefined);
    return this.#difference === null ? [] : [this.#difference];
  }

  close(): void {
    closeSync(this.#file);
  }

  #compare(expected: string | undefined): void {
    if (this.#difference !== null) return;
    const next = this.#lines.next();
    const recorded = next.done === true ? undefined : next.value;
    this.#number++;
    if (recorded !== expected)
      this.#difference = {
        file: 'history.ndjson',
        place: `line ${this.#number}`,
        recorded: shown(recorded),
        expected: shown(expected),
      };
  }
}

function* linesOf(file: number): Generator<string, void> {
  const buffer = Buffer.alloc(256 * 1024);
  const decoder = new TextDecoder();
  let rest = '';
  for (let bytes = readSync(file, buffer); bytes > 0; bytes = readSync(file, buffer)) {
    const lines = (rest + decoder.decode(buffer.subarray(0, bytes), { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') yield rest;
}
