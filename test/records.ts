// Keeps the findings of this folder's long commands, in one file for each protocol under results/. An interrupted
// command continues where it was, and whatever depends on a changed source is tried again.

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { projectFiles, ROOT } from './tree.ts';

/** Sources that a simulated run depends on, without those that only read its figures. */
const LAB =
  '(sim/|netem/[^/]+$|node/(?!protocols/|host/)|' +
  'orchestrator/((checks|faults|load|verification/(conformance|hunt)|workloads)/|(experiment/schedule|simulate)[.]ts))';
const UNIT_TESTS = /\.test\.ts$/;

function hashOf(files: readonly string[]): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(file).update(readFileSync(join(ROOT, file)));
  return hash.digest('hex').slice(0, 16);
}

const matching = (pattern: string) => projectFiles().filter((file) => new RegExp(`^${pattern}`).test(file));
const withoutTests = (files: readonly string[]) => files.filter((file) => !UNIT_TESTS.test(file));

/** Returns the hash of one file. Its path may begin with a slash. */
export function contentOf(file: string): string {
  return hashOf([file.replace(/^\//, '')]);
}

/**
 * Returns the hash of everything that decides the outcome of a simulated run except the plants: the protocol, the
 * simulator, the checks and the hunt.
 */
export function runs(protocol: string): string {
  return hashOf(withoutTests(matching(`(${LAB}|node/protocols/${protocol}[./])`)));
}

/** Returns the hash of everything that decides what the explorer finds. */
export function explorations(protocol: string): string {
  return hashOf(
    withoutTests(
      matching(`(sim|node/(?!protocols/|host/)|orchestrator/verification/explore/|node/protocols/${protocol}[./])`),
    ),
  );
}

/** Returns the hash of everything that decides the outcome of the recorded conversations. */
export function conversations(protocol: string): string {
  return hashOf([
    ...withoutTests(matching(`(node/(?!protocols/|host/)|node/protocols/(scenarios/)?${protocol}[./])`)),
    'test/scenario.ts',
    'test/scenario-env.ts',
    'test/scenario-play.ts',
  ]);
}

/** Returns the hash of everything that decides the outcome of a protocol's unit tests. */
export function unitTests(protocol: string): string {
  return hashOf(matching(`(${LAB}|node/protocols/${protocol}[./])`));
}

function keyOf(what: unknown): string {
  return createHash('sha256').update(JSON.stringify(what)).digest('hex').slice(0, 24);
}

export class Records<T> {
  readonly path: string;
  readonly kept: { [key: string]: T };

  /** `kind` names the command. The file is results/KIND/PROTOCOL.json. */
  constructor(kind: string, protocol: string) {
    this.path = join(ROOT, 'results', kind, `${protocol}.json`);
    try {
      this.kept = JSON.parse(readFileSync(this.path, 'utf8')) as { [key: string]: T };
    } catch {
      this.kept = {};
    }
  }

  /** `what` is everything that the finding depends on. */
  get(what: unknown): T | undefined {
    return this.kept[keyOf(what)];
  }

  set(what: unknown, found: T): void {
    this.kept[keyOf(what)] = found;
    mkdirSync(dirname(this.path), { recursive: true });
    writeFileSync(`${this.path}.new`, `${JSON.stringify(this.kept, null, 1)}\n`);
    renameSync(`${this.path}.new`, this.path);
  }
}
