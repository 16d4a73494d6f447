// manifest.json holds the checksum of every file of a run, and the version of the lab. It is written last, so a
// folder without one belongs to a run that did not end.

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { open, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labVersion } from './environment.ts';
import { damaged, EVENTS_FILE, readDocument, readRun, type RecordedRun } from './read-run.ts';

export const MANIFEST = 'manifest.json';
/** The files of every finished run. */
export const RUN_FILES = [
  'plan.json',
  'environment.json',
  'events.ndjson',
  'history.ndjson',
  'samples.parquet',
  'histograms.json',
  'clock-error.csv',
  'summary.json',
  'summary.csv',
] as const;

const READ_BYTES = 256 * 1024;

export type Manifest = {
  readonly version: 1;
  readonly lab: string;
  readonly files: { readonly [name: string]: { readonly bytes: number; readonly sha256: string } };
};

export async function writeManifest(folder: string): Promise<void> {
  const names = await readdir(folder);
  const present = RUN_FILES.filter((name) => names.includes(name));
  const files = Object.fromEntries(
    await Promise.all(present.map(async (name) => [name, await sealOf(join(folder, name))] as const)),
  );
  const manifest: Manifest = { version: 1, lab: labVersion(), files };
  await writeFile(join(folder, MANIFEST), `${JSON.stringify(manifest, null, 2)}\n`);
}

/** Reads into one buffer: those of a stream pile up to tens of megabytes before they are collected. */
export async function sealOf(path: string): Promise<Manifest['files'][string]> {
  const hash = createHash('sha256');
  const buffer = Buffer.allocUnsafe(READ_BYTES);
  const file = await open(path);
  try {
    for (let bytes = 0; ;) {
      const { bytesRead } = await file.read(buffer);
      if (bytesRead === 0) return { bytes, sha256: hash.digest('hex') };
      hash.update(buffer.subarray(0, bytesRead));
      bytes += bytesRead;
    }
  } finally {
    await file.close();
  }
}

/** Whether the lab of this run was killed, or could not write its results. */
export function isUnfinished(run: string): boolean {
  return !existsSync(join(run, 'summary.json')) && !existsSync(join(run, MANIFEST));
}

/**
 * Reads a run whose results are to be shown. Throws a LabError when the summary was edited or events are missing. A
 * run without a manifest did not end, and is not checked.
 */
export async function readWholeRun(folder: string): Promise<RecordedRun> {
  const run = await readRun(folder);
  if (existsSync(join(folder, MANIFEST))) {
    const { files } = (await readDocument(folder, MANIFEST, { files: 'object' }, 1)) as unknown as Manifest;
    const [summary, events] = [join(folder, 'summary.json'), join(folder, EVENTS_FILE)];
    const isEdited = (await sealOf(summary)).sha256 !== files['summary.json']?.sha256;
    const isCut = existsSync(events) && (await stat(events)).size !== files[EVENTS_FILE]?.bytes;
    if (isEdited || isCut)
      throw damaged(
        `${isEdited ? summary : events} is not as the run wrote it`,
        'lab verify says what differs; run the plan again',
      );
  }
  return run;
}
