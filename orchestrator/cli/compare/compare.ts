// `lab compare`: compares the finished runs of several folders, or the protocols of one, in a table and on a page.

import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { LabError } from '../../errors.ts';
import { comparedCharts, renderComparePage } from '../../report/page/compare-page.ts';
import type { RunRecord } from '../../report/record/run-record.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { readWholeRun } from '../../runners/results/manifest.ts';
import { EVENTS_FILE, findRuns } from '../../runners/results/read-run.ts';
import { type Comparison, doubtsIn, renderComparison } from '../../studies/compare/comparison-table.ts';
import { replacedMetrics, rowsOf } from '../../studies/compare/rank-rows.ts';
import {
  differencesOf,
  type Entry,
  obstaclesOf,
  pairsOf,
  type Side,
  subjectsOf,
} from '../../studies/compare/subjects.ts';
import { exclusionOf } from '../../studies/excluded-runs.ts';
import type { JsonDocuments } from '../json-documents.ts';
import { printJson, saveFile } from '../shared/output.ts';
import { type PictureFlags, writePictures } from '../shared/pictures.ts';
import { inOrder, readRecord } from '../shared/report-page.ts';
import { terminalColumns, toStderr, toStdout } from '../shared/terminal.ts';

export type CompareFlags = {
  readonly force: boolean;
  readonly json: boolean;
  readonly page?: string;
  readonly plugin: readonly string[];
} & PictureFlags;

/** The table names each side by a letter. */
const MOST_SIDES = 26;

type Read = { readonly sides: readonly Side[]; readonly excluded: Comparison['excluded'] };

async function readSides(folders: readonly string[]): Promise<Read> {
  if (folders.length > MOST_SIDES)
    throw new LabError('bad-command-line', `${folders.length} folders`, `compare at most ${MOST_SIDES} at once`);
  const twice = folders.find((folder, index) => folders.indexOf(folder) < index);
  if (twice !== undefined)
    throw new LabError('bad-command-line', `${twice} is given twice`, 'a folder is the same as itself');
  const excluded: { readonly folder: string; readonly because: string }[] = [];
  const sides: Side[] = [];
  for (const folder of folders) {
    const entries: Entry[] = [];
    for (const run of inOrder(await findRuns(folder))) {
      const entry = await readEntry(run);
      const because = typeof entry === 'string' ? entry : exclusionOf(entry.summary);
      if (because === null) entries.push(entry as Entry);
      else excluded.push({ folder: run, because });
    }
    if (entries.length === 0)
      throw new LabError(
        'bad-result',
        `${folder} has no run that counts: ${excluded.at(-1)?.because ?? ''}`,
        'repeat it; lab report shows what was wrong',
      );
    sides.push({ name: basename(folder), entries });
  }
  return { sides, excluded };
}

/** A text says why the run is left out: it cannot be read, or its figures cannot be checked. */
async function readEntry(run: string): Promise<Entry | string> {
  if (!((statSync(join(run, EVENTS_FILE), { throwIfNoEntry: false })?.size ?? 0) > 0))
    return `it has no raw data (${EVENTS_FILE}), by which its figures could be checked`;
  try {
    const { summary, environment } = await readWholeRun(run);
    return { summary, node: environment.node, folder: run };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return error.message;
  }
}

export async function compareFolders(folders: readonly string[], flags: CompareFlags): Promise<void> {
  const { sides, excluded } = await readSides(folders);
  const subjects = subjectsOf(sides);
  const found = pairsOf(subjects, sides);
  const rows = rowsOf(found);
  const pairs = found.map((pair, index) => {
    const obstacles = obstaclesOf(pair);
    if (obstacles.length > 0 && !flags.force)
      throw new LabError(
        'bad-command-line',
        `these are different measurements: ${obstacles.join(', ')}`,
        'measure both in the same way, or compare them all the same with --force, which says so',
      );
    return { ...pair, forced: obstacles, differences: differencesOf(pair), rows: rows[index] ?? [] };
  });
  const comparison: Comparison = { sides, excluded, pairs };
  if (flags.json) printJson<'compare'>(documentOf(comparison));
  else toStdout(renderComparison(comparison, terminalColumns()));
  if (flags.page !== undefined || flags.svg !== undefined || flags.png !== undefined)
    await writeCharts(comparison, subjects, flags);
}

type Subjects = ReturnType<typeof subjectsOf>;

function documentOf(comparison: Comparison): JsonDocuments['compare'] {
  const inShort = ({ side, label, point, world, entries }: Subjects[number]) => ({
    side,
    label,
    point,
    world,
    runs: entries.map(({ folder }) => folder),
  });
  const replaced = rowsOf(comparison.pairs, replacedMetrics);
  return {
    sides: comparison.sides.map(({ name, entries }) => ({ name, runs: entries.length })),
    excluded: comparison.excluded,
    doubts: doubtsIn(comparison),
    pairs: comparison.pairs.map(({ base, other, forced, differences, rows }, index) => ({
      base: inShort(base),
      other: inShort(other),
      forced,
      differences,
      rows: [...rows, ...(replaced[index] ?? [])],
    })),
  };
}

async function writeCharts(comparison: Comparison, subjects: Subjects, flags: CompareFlags): Promise<void> {
  const { registry } = await loadPlugins(flags.plugin);
  const recorded: { readonly subject: Subjects[number]; readonly records: readonly RunRecord[] }[] = [];
  for (const subject of subjects) {
    const records: RunRecord[] = [];
    for (const { folder } of subject.entries) records.push(await readRecord(folder, registry.protocols));
    recorded.push({ subject, records });
  }
  if (flags.page !== undefined) {
    saveFile(flags.page, renderComparePage(comparison, recorded));
    toStderr(`page: ${flags.page}\n`);
  }
  for (const picture of await writePictures(comparedCharts(comparison, recorded), flags))
    toStderr(`picture: ${picture}\n`);
}
