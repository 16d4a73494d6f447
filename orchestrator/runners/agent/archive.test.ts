// Tests that files arrive as they were, and that no archive writes outside its folder.

import { randomBytes } from 'node:crypto';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { filesBelow, readArchive, writeArchive } from './archive.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lab-archive-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function archiveOf(header: object): Buffer {
  return gzipSync(`${JSON.stringify({ size: 4, ...header })}\ntext`);
}

test('programs, empty files and long names arrive, and links stay behind', async () => {
  const [from, to, long] = [join(folder, 'from'), join(folder, 'to'), 'ü'.repeat(100)];
  const program = randomBytes(3 << 20);
  mkdirSync(join(from, long), { recursive: true });
  writeFileSync(join(from, long, 'program'), program, { mode: 0o700 });
  writeFileSync(join(from, 'empty'), '');
  symlinkSync('empty', join(from, 'link'));
  const wire = new PassThrough();
  await Promise.all([writeArchive(from, [...filesBelow(from)], wire), readArchive(wire, to, () => true)]);
  expect(readdirSync(to)).toEqual(['empty', long]);
  expect(readFileSync(join(to, long, 'program')).equals(program)).toBe(true);
  expect(statSync(join(to, long, 'program')).mode & 0o777).toBe(0o755);
});

test.each([{ name: 'logs/../../out' }, { name: 'logs/huge', size: 2 ** 40 }, { name: 'summary.json' }])(
  '%o is refused',
  async (header) => {
    const reading = readArchive(Readable.from([archiveOf(header)]), join(folder, 'run'), (name) =>
      name.startsWith('logs/'),
    );
    await expect(reading).rejects.toMatchObject({ code: 'bad-result' });
    expect(readdirSync(folder)).toEqual([]);
  },
);

test('an archive that breaks off is not taken for a whole one', async () => {
  const half = archiveOf({ name: 'events' }).subarray(0, -4);
  await expect(readArchive(Readable.from([half]), folder, () => true)).rejects.toThrow('unexpected end');
  const short = archiveOf({ name: 'events', size: 5 });
  await expect(readArchive(Readable.from([short]), folder, () => true)).rejects.toThrow('half a file');
});
