// `lab check`: judges histories for linearizability. A file is one history. A folder holds one in each file whose
// name fits the format, or one in each run of this lab, which is judged by the model of its workload.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { EXIT, LabError } from '../../errors.ts';
import { visible } from '../../format/text.ts';
import type { Model } from '../../kinds.ts';
import type { CounterexampleRow } from '../../report/counterexample/page.ts';
import { didYouMeanPath } from '../../runners/near-path.ts';
import { FORMATS, formatOf } from '../../verification/histories/formats.ts';
import type { History, HistoryFormat } from '../../verification/histories/history.ts';
import { explainingInitial } from '../../verification/histories/initial-value.ts';
import { judgeHistory, type JudgedHistory } from '../../verification/histories/judge.ts';
import { ndjson } from '../../verification/histories/ndjson.ts';
import type { JsonDocuments } from '../json-documents.ts';
import { durationOf } from '../shared/duration.ts';
import { refusalText } from '../shared/failure.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson, saveFile } from '../shared/output.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';
import { textOfHistory } from './history-file.ts';

export type CheckFlags = {
  /** undefined: each file shows its own. */
  readonly format?: string;
  /** undefined: registers start as the format says. */
  readonly initial?: string;
  readonly json: boolean;
  readonly page?: string;
  readonly steps: number;
  readonly time: string;
  readonly plugin: readonly string[];
};

/** format, model: null where the file decides. */
type Source = {
  readonly path: string;
  readonly format: HistoryFormat | null;
  // oxlint-disable-next-line typescript/no-explicit-any -- any workload's model
  readonly model: Model<any> | null;
};
type Refused = { readonly path: string; readonly format: string; readonly refused: LabError };
type Row =
  | {
      readonly path: string;
      readonly format: string;
      // oxlint-disable-next-line typescript/no-explicit-any -- any workload's model
      readonly model: Model<any>;
      readonly judged: JudgedHistory;
      readonly tookMs: number;
      /** The value of --initial under which a violated history is linearizable. */
      readonly explainedBy: string | null;
    }
  | Refused;

export async function checkHistories(paths: readonly string[], flags: CheckFlags, stop: Stop): Promise<number> {
  const format = FORMATS.find(({ name }) => name === flags.format) ?? null;
  const mostMs = durationOf('--time', flags.time);
  const sources: (Source | Refused)[] = [];
  for (const path of paths) sources.push(...(await sourcesOf(path, format, flags.plugin)));
  if (flags.initial !== undefined && sources.some((source) => 'model' in source && source.model !== null))
    throw new LabError(
      'bad-command-line',
      '--initial does not apply to runs of this lab: their workload says how keys start',
      'leave it out, or name the history.ndjson of the run',
    );
  const rows: Row[] = [];
  const drawn: CounterexampleRow[] = [];
  for (const source of sources) {
    if (stop.requested) return EXIT.interrupted;
    const row = 'refused' in source ? source : checkOne(source, flags, mostMs);
    rows.push(row);
    if (!flags.json) print(row);
    if (flags.page !== undefined && 'judged' in row) drawn.push({ name: row.path, model: row.model, ...row.judged });
  }
  if (flags.json) printJson<'check'>({ histories: rows.map(toJson) });
  else if (rows.length > 1) toStdout(`${summaryOf(rows)}\n`);
  if (flags.page !== undefined) await writePage(flags.page, drawn, flags.json);
  return exitCodeOf(rows);
}

/** A refused file counts first: nobody knows what it would have shown. */
function exitCodeOf(rows: readonly Row[]): number {
  if (rows.some((row) => 'refused' in row)) return EXIT.badInput;
  if (rows.some((row) => 'judged' in row && row.judged.linearizable === false)) return EXIT.claimViolated;
  return rows.some((row) => 'judged' in row && row.judged.linearizable === 'unknown') ? EXIT.missed : EXIT.ok;
}

async function sourcesOf(
  path: string,
  format: HistoryFormat | null,
  plugins: readonly string[],
): Promise<readonly (Source | Refused)[]> {
  if (!existsSync(path))
    throw new LabError(
      'bad-command-line',
      `${path}: there is no such file or folder`,
      didYouMeanPath(path, 'give a file with a history, or a folder of such files'),
    );
  if (!statSync(path).isDirectory()) return [{ path, format, model: null }];
  const entries = readdirSync(path, { withFileTypes: true });
  if (entries.some(({ name }) => name === 'plan.json' || existsSync(join(path, name, 'plan.json'))))
    return runsOf(path, plugins);
  const files = entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name);
  const names = historiesAmong(files, format);
  if (names.length === 0)
    throw new LabError(
      'bad-command-line',
      `${path} holds no file that ends with ${(format?.endings ?? ENDINGS).join(', ')}`,
      'name the files, or another --format',
    );
  return names.toSorted().map((name) => ({ path: join(path, name), format, model: null }));
}

const ENDINGS = [...new Set(FORMATS.flatMap(({ endings }) => endings))];

/** A test of Jepsen stores one history in several files, beside others that are none. */
function historiesAmong(files: readonly string[], format: HistoryFormat | null): readonly string[] {
  const ending = (endings: readonly string[]) => files.filter((name) => endings.includes(extname(name).toLowerCase()));
  if (format !== null) return ending(format.endings);
  const ofJepsen = ['history.edn', 'history.txt'].find((name) => files.includes(name));
  if (ofJepsen !== undefined) return [ofJepsen];
  const ofLab = ending(ndjson.endings);
  return ofLab.length > 0 ? ofLab : ending(ENDINGS);
}

async function runsOf(folder: string, plugins: readonly string[]): Promise<readonly (Source | Refused)[]> {
  // Loading protocols and workloads takes longer than judging fifty files, so other histories do without them.
  const [{ loadPlugins }, { damaged, findRuns, readRun }] = await Promise.all([
    import('../../runners/plugins/with-sinks.ts'),
    import('../../runners/results/read-run.ts'),
  ]);
  const { registry } = await loadPlugins(plugins);
  const sourceOf = async (run: string): Promise<Source | Refused> => {
    const path = join(run, 'history.ndjson');
    try {
      const {
        plan: {
          load: { workload },
        },
      } = await readRun(run);
      const known = registry.workloads.find(({ name }) => name === workload);
      if (known === undefined)
        throw damaged(
          `${run} has the workload ${JSON.stringify(workload)}, which is unknown here`,
          'give the module that brings it with --plugin',
        );
      return { path, format: ndjson, model: known.model };
    } catch (error) {
      return { path, format: ndjson.name, refused: refusalOf(error) };
    }
  };
  return Promise.all((await findRuns(folder)).map(sourceOf));
}

function checkOne(source: Source, { steps: maxSteps, initial }: CheckFlags, mostMs: number): Row {
  const { path } = source;
  const startMs = performance.now();
  let format = source.format ?? ndjson;
  try {
    const text = textOfHistory(path);
    format = source.format ?? formatOf(text) ?? ndjson;
    const history = parsed(format, { place: path, text });
    const { stateOf = (given) => given } = format;
    const model =
      source.model ?? (initial === undefined ? format.model : { ...format.model, initial: stateOf(initial) });
    const limits = { maxSteps, outOfTime: () => performance.now() - startMs > mostMs };
    const judged = judgeHistory(history, model, limits);
    const tookMs = performance.now() - startMs;
    const mayStartOtherwise = judged.linearizable === false && source.model === null;
    const explainedBy = mayStartOtherwise ? explainingInitial(history, model, judged, limits) : null;
    return { path, format: format.name, model, judged, tookMs, explainedBy };
  } catch (error) {
    return { path, format: format.name, refused: refusalOf(error) };
  }
}

/** A refusal names the format that would fit. */
function parsed(format: HistoryFormat, file: { readonly place: string; readonly text: string }): History {
  try {
    return format.parse(file);
  } catch (error) {
    const refused = refusalOf(error);
    const found = formatOf(file.text);
    if (found !== null && (found === format || !canRead(found, file))) throw refused;
    const remedy =
      found === null
        ? `give a history in one of the formats ${FORMATS.map(({ name }) => name).join(', ')}`
        : `it can be read with --format ${found.name}`;
    throw new LabError(refused.code, refused.message, remedy, refused);
  }
}

function canRead(format: HistoryFormat, file: { readonly place: string; readonly text: string }): boolean {
  try {
    return format.parse(file).calls.length > 0;
  } catch {
    return false;
  }
}

/** A history that is refused does not stop the others. Rethrows any other error. */
function refusalOf(error: unknown): LabError {
  if (error instanceof LabError && (error.code === 'bad-history' || error.code === 'bad-result')) return error;
  throw error;
}

const WORDS = new Map<boolean | 'unknown', string>([
  [true, 'ok'],
  [false, 'violated'],
  ['unknown', 'unknown'],
]);

function print(row: Row): void {
  if ('refused' in row) return toStderr(refusalText(row.refused));
  const verdict = WORDS.get(row.judged.linearizable) ?? '';
  toStdout(`${verdict.padEnd(9)} ${visible(`${row.path}: ${row.judged.because}`)}\n`);
  if (row.explainedBy !== null) toStdout(`  hint: ${visible(hintAt(row.explainedBy))}\n`);
}

function hintAt(initial: string): string {
  const quoted = /^[\w.-]+$/.test(initial) ? initial : `'${initial.replaceAll("'", String.raw`'\''`)}'`;
  return `it is linearizable if every register starts at ${quoted}; if they do, pass --initial ${quoted}`;
}

function summaryOf(rows: readonly Row[]): string {
  const counts = [...WORDS].map(
    ([verdict, word]) =>
      `${rows.filter((row) => 'judged' in row && row.judged.linearizable === verdict).length} ${word}`,
  );
  const refused = rows.filter((row) => 'refused' in row).length;
  return `${rows.length} histories: ${[...counts, ...(refused > 0 ? [`${refused} refused`] : [])].join(', ')}`;
}

function toJson(row: Row): JsonDocuments['check']['histories'][number] {
  const { path, format } = row;
  if ('refused' in row)
    return {
      path,
      format,
      linearizable: null,
      error: { code: row.refused.code, message: row.refused.message, hint: row.refused.hint },
    };
  const {
    linearizable,
    because,
    judged: { operations, keys, steps, culprit },
  } = row.judged;
  const dead = linearizable === false && culprit !== null ? culprit : null;
  return {
    path,
    format,
    linearizable,
    because,
    operations,
    keys,
    steps,
    tookMs: Math.round(row.tookMs * 10) / 10,
    ...(row.explainedBy === null ? {} : { linearizableWithInitial: row.explainedBy }),
    ...(dead === null
      ? {}
      : {
          counterexample: {
            key: dead.key,
            legalPrefix: dead.search.deepest.order.map(({ id }) => id),
            state: dead.search.deepest.state,
            stuck: dead.search.deepest.stuck.map(({ id, op, value }) => ({ id, op, value })),
          },
        }),
  };
}

async function writePage(path: string, rows: readonly CounterexampleRow[], quiet: boolean): Promise<void> {
  const { counterexamplePage } = await import('../../report/counterexample/page.ts');
  const title = rows.length === 1 ? basename(rows[0]?.name ?? '') : `${rows.length} histories`;
  saveFile(path, counterexamplePage(rows, title), 'give another place with --page');
  if (!quiet) toStdout(`page: ${path}\n`);
}
