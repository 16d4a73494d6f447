// Tests what a failure of the power leaves of a node's disk, with a model of what Linux makes durable. A file's name
// is durable once its folder is flushed. After a failed flush the written pages count as clean: they can still be read,
// but no later flush writes them.

import fs from 'node:fs';
import type { NoParamCallback } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { clusterFile } from '../../orchestrator/runners/services/cluster-file.ts';
import type { Json } from '../contract.ts';
import { textsOf } from '../outbox.ts';
import { nextConfig } from './compose-config.ts';
import { openDisk } from './disk.ts';
import { recover } from './log-record.ts';

type Pages = { durable: Buffer; dirty: (readonly [from: number, to: number])[] };

const { openSync, mkdirSync, renameSync, rename, writeSync, write, fsyncSync, fdatasync, fsync } = fs;
const REAL = { openSync, mkdirSync, renameSync, rename, writeSync, write, fsyncSync, fdatasync, fsync };

/** The files of a folder. */
type Files = { readonly [name: string]: Buffer };

class Machine {
  readonly folder = fs.mkdtempSync(join(tmpdir(), 'lab-power-'));
  /** Names that a failure of the power would take away. */
  readonly fleeting = new Set<string>();
  /** The number of flushes from now on that fail, of those that write something. */
  failing = 0;
  /** Called after each change that a failure of the power may catch. */
  changed: () => void = () => undefined;
  readonly #paths = new Map<number, string>();
  /** By inode. */
  readonly #files = new Map<bigint, Pages>();
  /** What the folder itself holds durably. */
  #names: ReadonlyMap<string, bigint> = new Map();

  constructor() {
    fs.openSync = (path, ...rest) => {
      const name = resolve(String(path));
      if (!fs.existsSync(name)) this.fleeting.add(name);
      const isNew = !fs.existsSync(name);
      const fd = REAL.openSync(path, ...rest);
      this.#paths.set(fd, name);
      // The inode may have belonged to another file.
      if (isNew) this.#files.delete(fs.fstatSync(fd, { bigint: true }).ino);
      return fd;
    };
    fs.mkdirSync = ((path: string, options: fs.MakeDirectoryOptions) => {
      for (let name = resolve(path); !fs.existsSync(name); name = dirname(name)) this.fleeting.add(name);
      return REAL.mkdirSync(path, options);
    }) as typeof fs.mkdirSync;
    fs.renameSync = (from, to) => {
      REAL.renameSync(from, to);
      this.fleeting.delete(resolve(String(from)));
      this.fleeting.add(resolve(String(to)));
      this.changed();
    };
    fs.rename = ((from: string, to: string, done: NoParamCallback) => {
      fs.renameSync(from, to);
      setImmediate(done, null);
    }) as typeof fs.rename;
    fs.writeSync = ((fd: number, buffer: Buffer, offset: number, length: number, position: number) => {
      this.#pagesOf(fd).dirty.push([position, position + length]);
      return REAL.writeSync(fd, buffer, offset, length, position);
    }) as typeof fs.writeSync;
    fs.write = ((
      fd: number,
      buffer: Buffer,
      offset: number,
      length: number,
      position: number,
      done: (error: Error | null, bytes: number) => void,
    ) => {
      setImmediate(done, null, fs.writeSync(fd, buffer, offset, length, position));
      this.changed();
    }) as typeof fs.write;
    fs.fsyncSync = (fd) => this.#flush(fd);
    const flush = (fd: number, done: (error: Error | null) => void) => {
      try {
        this.changed();
        this.#flush(fd);
        this.changed();
        setImmediate(done, null);
      } catch (error) {
        setImmediate(done, error as Error);
      }
    };
    fs.fdatasync = flush as typeof fs.fdatasync;
    fs.fsync = flush as typeof fs.fsync;
    syncBuiltinESMExports();
  }

  #pagesOf(fd: number): Pages {
    const { ino } = fs.fstatSync(fd, { bigint: true });
    const pages = this.#files.get(ino) ?? { durable: Buffer.alloc(0), dirty: [] };
    this.#files.set(ino, pages);
    return pages;
  }

  #flush(fd: number): void {
    const pages = this.#pagesOf(fd);
    const dirty = pages.dirty.splice(0);
    if (this.failing > 0 && dirty.length > 0) {
      this.failing--;
      throw Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO', syscall: 'fsync' });
    }
    const path = this.#paths.get(fd) ?? '';
    for (const name of this.fleeting) if (dirname(name) === path) this.fleeting.delete(name);
    if (path === this.folder) this.#names = this.#namesNow();
    if (dirty.length === 0) return;
    const before = pages.durable;
    pages.durable = Buffer.alloc(fs.fstatSync(fd).size);
    before.copy(pages.durable);
    for (const [from, to] of dirty) fs.readSync(fd, pages.durable, from, to - from, from);
  }

  /** What the disk itself holds of the log. */
  get durableEntries(): readonly Json[] {
    const { ino } = fs.statSync(join(this.folder, 'log'), { bigint: true });
    const found = recover(this.#files.get(ino)?.durable ?? Buffer.alloc(0));
    return 'entries' in found ? found.entries : [];
  }

  #namesNow(): ReadonlyMap<string, bigint> {
    const inodeOf = (name: string) => fs.statSync(join(this.folder, name), { bigint: true }).ino;
    return new Map(fs.readdirSync(this.folder).map((name) => [name, inodeOf(name)]));
  }

  /**
   * What a failure of the power may leave now. The kernel may have written names, pages or both before it was asked to.
   */
  get possible(): readonly Files[] {
    const now = this.#namesNow();
    const whole = new Map([...now].map(([name, inode]) => [inode, fs.readFileSync(join(this.folder, name))]));
    const durable = (inode: bigint) => this.#files.get(inode)?.durable ?? Buffer.alloc(0);
    return [this.#names, now].flatMap((names) =>
      [durable, (inode: bigint) => whole.get(inode) ?? durable(inode)].map((content) =>
        Object.fromEntries([...names].map(([name, inode]) => [name, Buffer.from(content(inode))])),
      ),
    );
  }

  end(): void {
    Object.assign(fs, REAL);
    syncBuiltinESMExports();
    fs.rmSync(this.folder, { recursive: true });
  }
}

async function onMachine(run: (machine: Machine) => Promise<void> | void): Promise<void> {
  const machine = new Machine();
  try {
    await run(machine);
  } finally {
    machine.end();
  }
}

function open(folder: string) {
  let failed: () => void = () => undefined;
  const { disk, entries } = openDisk({
    node: 'n1',
    folder,
    growthBytes: 4_096,
    minimumMs: 0,
    change: () => null,
    now: () => performance.now(),
    flushed: () => undefined,
    inFlush: () => undefined,
    settled: () => undefined,
    trace: () => undefined,
    failed: () => failed(),
  });
  /** Resolves to whether it was reported durable. */
  const write = (how: 'append' | 'replace', ...batch: readonly Json[]) =>
    new Promise<boolean>((report) => {
      failed = () => report(false);
      disk[how](textsOf(batch), () => report(true));
      disk.flush();
    });
  return { disk, entries, write };
}

const LARGE = 'x'.repeat(5_000);

test.each([
  ['append', 0],
  ['append', 1],
  ['replace', 0],
] as const)('after a failed flush (%s) and %i in the next life, entries are durable before they are used', (...given) =>
  onMachine(async (machine) => {
    const [how, failing] = given;
    const left = how === 'append' ? ['told', LARGE] : ['told'];
    const first = open(machine.folder);
    expect(await first.write('append', 'told')).toBe(true);
    machine.failing = 1;
    expect(await first.write(how, LARGE)).toBe(false);
    machine.failing = failing;
    if (failing > 0) expect(() => open(machine.folder)).toThrow('EIO');
    const { disk, entries, write } = open(machine.folder);
    expect(entries).toEqual(left);
    expect(machine.durableEntries).toEqual(left);
    expect(await write('append', 'more')).toBe(true);
    expect(machine.durableEntries).toEqual([...left, 'more']);
    await disk.close();
  }),
);

test('the name of a new log is durable before anything in it is reported, and so are the folders above it', () =>
  onMachine(async (machine) => {
    const { disk, write } = open(join(machine.folder, 'runs/data/n1'));
    expect(await write('append', 'vote')).toBe(true);
    // The mark of the durable length need not survive.
    expect([...machine.fleeting]).toEqual([join(machine.folder, 'runs/data/n1/log.durable')]);
    await disk.close();
  }));

test('a folder that a killed life has made is not taken for durable', () =>
  onMachine(async (machine) => {
    fs.mkdirSync(join(machine.folder, 'n1'), { recursive: true });
    const { disk } = open(join(machine.folder, 'n1'));
    expect([...machine.fleeting]).toEqual([join(machine.folder, 'n1/log.durable')]);
    await disk.close();
  }));

test('the count of lives is durable before a life begins', () =>
  onMachine(({ folder, fleeting }) => {
    const place = { secrets: join(folder, 'secrets'), kept: join(folder, 'kept') };
    fs.mkdirSync(place.secrets);
    for (const name of ['cluster-token', 'cluster-key']) fs.writeFileSync(join(place.secrets, name), 'a secret');
    fs.writeFileSync(join(place.secrets, 'cluster.json'), JSON.stringify(clusterFile('raft')));
    for (const life of [1, 2]) {
      expect(nextConfig('n1', 'n1=198.19.248.11', place).seat.life).toBe(life);
      expect([...fleeting].filter((name) => name.startsWith(place.kept))).toEqual([]);
    }
  }));

test('a bad last record is the torn tail of a flush only where it was never durable', () =>
  onMachine(async ({ folder }) => {
    const { disk, write } = open(folder);
    for (const word of ['first', 'last']) expect(await write('append', word)).toBe(true);
    await disk.close();
    const path = join(folder, 'log');
    const log = fs.readFileSync(path);
    log[log.indexOf('last')] = 0x4c;
    fs.writeFileSync(path, log);
    expect(() => open(folder)).toThrow(/log is damaged at byte 32: it was durable up to byte 56.*replace-node n1/);
    expect(fs.readFileSync(path)).toEqual(log);
    fs.rmSync(join(folder, 'log.durable'));
    const next = open(folder);
    expect(next.entries).toEqual(['first']);
    await next.disk.close();
  }));

test('whenever the power fails during a compaction, the next life has all that was reported', async () => {
  const found = new Map<string, { readonly reported: number; readonly files: Files }>();
  await onMachine(async (machine) => {
    const { disk } = open(machine.folder);
    let reported = 0;
    machine.changed = () => {
      for (const files of machine.possible) {
        const key = Object.entries(files).map(([name, content]) => `${name} ${crc32(content)}`);
        found.set(key.join(), { reported, files });
      }
    };
    const compactions = { begun: 0, done: 0 };
    await new Promise<void>((resolve) => {
      const persist = (next: number) => {
        if (next % 4 === 0 && compactions.begun === compactions.done) {
          disk.compact([{ upTo: next - 1 }, LARGE], () => compactions.done++);
          compactions.begun++;
        }
        disk.append(textsOf([next]), () => {
          reported = next;
          if (compactions.done < 2) persist(next + 1);
          else resolve();
        });
      };
      persist(1);
      disk.flush();
    });
    await disk.close();
  });
  const short = new Set<number>();
  for (const { reported, files } of found.values()) {
    const folder = fs.mkdtempSync(join(tmpdir(), 'lab-power-'));
    for (const [name, content] of Object.entries(files)) fs.writeFileSync(join(folder, name), content);
    const { disk, entries } = open(folder);
    await disk.close();
    fs.rmSync(folder, { recursive: true });
    const upTo = (entries[0] as { readonly upTo?: number } | undefined)?.upTo ?? 0;
    const later = entries.slice(upTo > 0 ? 2 : 0);
    expect(later).toEqual(later.map((_, index) => upTo + 1 + index));
    expect(upTo + later.length).toBeGreaterThanOrEqual(reported);
    short.add(upTo);
  }
  expect(short.size).toBe(3);
});
