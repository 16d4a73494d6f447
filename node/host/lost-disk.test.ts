// Tests that a node finds out that it has lost its disk, also if it ends before it has written anything.

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { damageLog } from './crash-damage.ts';
import { FILE } from './log-file.ts';
import { isDiskLost } from './lost-disk.ts';

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'lab-lost-disk-'));
});
afterEach(() => fs.rmSync(folder, { recursive: true }));

/** Every life that gets as far as its protocol leaves a log. */
function begins(life: number): boolean {
  const lost = isDiskLost('n1', join(folder, 'data'), life);
  fs.mkdirSync(join(folder, 'data'), { recursive: true });
  fs.appendFileSync(join(folder, 'data', FILE), '');
  return lost;
}

test('a log that was there is missed, and not forgotten by the next life', () => {
  expect([begins(1), begins(2)]).toEqual([false, false]);
  damageLog(join(folder, 'data'), 'wipe', () => 0);
  expect([begins(3), begins(4)]).toEqual([true, true]);
});

test('a deleted folder is missed too, as long as the starts are counted', () => {
  begins(1);
  fs.rmSync(join(folder, 'data'), { recursive: true });
  expect(begins(2)).toBe(true);
  fs.rmSync(join(folder, 'data'), { recursive: true });
  expect(begins(1)).toBe(false);
});

test('a folder that cannot be written is named', () => {
  fs.writeFileSync(join(folder, 'data'), '');
  expect(() => isDiskLost('n1', join(folder, 'data'), 2)).toThrow(/^n1: .*log\.lost cannot be written \(E/);
});
