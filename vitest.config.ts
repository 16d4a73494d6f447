// The test run: every *.test.ts beside its source, and test/. No retries: a flaky test is a bug.

import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, parseCLI, type TestSpecification } from 'vitest/node';
import { ClosingLine } from './test/closing-line.ts';

const TESTS = '{node,netem,sim,orchestrator,test}/**/*.test.ts';
/**
 * A word before .test.ts says what makes a file no part of `npm test`: it is long, or needs docker, netem, influx, …
 * `npm run test:all` has it too, and whoever names a file on the command line gets it.
 */
const MARKED = '**/*.*.test.ts';
/** `npm test` tries only some cases of the tests that import one of these. */
const SAMPLED = /\/(sample|conformance)\.ts'/;
const FOLDERS = ['node', 'netem', 'sim', 'orchestrator', 'test'];

/** What a CI run that has begun with `npm test` still has to do: all that this leaves out, or tries in part. */
function rest(): string[] {
  const files = FOLDERS.flatMap((folder) =>
    (readdirSync(join(import.meta.dirname, folder), { recursive: true }) as string[]).map((file) => join(folder, file)),
  );
  return files.filter(
    (file) =>
      file.endsWith('.test.ts') &&
      (/\.[a-z-]+\.test\.ts$/.test(file) || SAMPLED.test(readFileSync(join(import.meta.dirname, file), 'utf8'))),
  );
}

const { filter } = parseCLI(['vitest', ...process.argv.slice(2)]);

/**
 * They take minutes in few lines. Where no times are on record vitest begins with the largest files, and these would
 * end the run alone.
 */
const SLOWEST = [
  'boards.influx-grafana',
  'crash-cycles.long',
  'local-faults.long',
  'package.long',
  'planted-',
  'readme.long',
];

class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isSlow = ({ moduleId }: TestSpecification) => SLOWEST.some((name) => moduleId.includes(`/test/${name}`));
    return [...sorted.filter(isSlow), ...sorted.filter((file) => !isSlow(file))];
  }
}

export default defineConfig({
  test: {
    include: process.env['LAB_TESTS'] === 'rest' ? rest() : [TESTS],
    exclude: filter.length === 0 && process.env['LAB_TESTS'] === undefined ? [MARKED] : [],
    reporters: ['default', new ClosingLine()],
    retry: 0,
    setupFiles: ['test/seeded.ts'],
    // What ./lab sets for itself; many tests start its parts without it.
    env: { NODE_COMPILE_CACHE: join(import.meta.dirname, '.cache/compile') },
    // Ends tests that hang; none comes near it, however slow the machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // Many tests wait for processes and clocks.
    maxWorkers: 2 * availableParallelism(),
    pool: 'forks',
    // A process for each of 250 files costs minutes. So a file takes back what it has mocked.
    isolate: false,
    // Plug-ins that tests write are imported by Node.js itself, as in the lab, so that its hooks and stacks apply.
    server: { deps: { external: [new RegExp(`^${join(tmpdir(), 'lab-')}`)] } },
    sequence: { sequencer: SlowestFirst },
  },
});
