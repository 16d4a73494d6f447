// The tests that try to kill mutants, cheapest first: recorded conversations, the unit tests of the changed file, the
// conformance scenes, hunted seeds, the tests of the whole protocol. Each gets only the mutants that those before it
// left alive.

import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  noticed,
  runPlantJob,
  type PlantAnswer,
  type PlantCase,
  type PlantJob,
  type PlantTrial,
} from '../plant-jobs.ts';
import type { Replacement } from '../planting.ts';
import { conversations, runs, unitTests as unitTestsOf } from '../records.ts';
import { projectFiles, ROOT } from '../tree.ts';
import { optionsOf } from './options.ts';

const HUNTED_SEEDS = 30;
/** Several times what a protocol without a mutant needs. */
const MOST_CPU_SECONDS = { scenarios: 12, tests: 20, conformance: 30, hunt: 60, simulated: 200 };

/** killer null: the mutant lives. how: the scenario, test, scene or seed that noticed. */
export type Fate = {
  readonly killer: 'scenario' | 'unit test' | 'conformance' | 'hunt' | 'time limit' | 'crash' | 'load' | null;
  readonly how: string;
};
type Kill = (
  protocol: string,
  mutants: readonly Replacement[],
  onFate: (index: number, fate: Fate) => void,
) => Promise<void>;

function fateOf(answers: readonly PlantAnswer[]): Fate {
  const answer = answers.find(noticed);
  if (answer === undefined) return { killer: null, how: '' };
  switch (answer.by) {
    case 'scenarios':
      return { killer: 'scenario', how: answer.differing.join(' ').replaceAll('.txt', '') };
    case 'conformance':
      return { killer: 'conformance', how: answer.failing ?? '' };
    case 'tests':
      return { killer: 'unit test', how: answer.failing ?? '' };
    case 'hunt':
      return {
        killer: 'hunt',
        how: `${answer.found?.checks.join(', ')} in seed ${answer.found?.seed}: ${answer.found?.because}`,
      };
    case 'clock':
      return { killer: 'time limit', how: 'does not come to an end' };
    default:
      return { killer: answer.by, how: answer.because };
  }
}

/** Runs the tests once without a mutant first: tests that fail anyway would kill every mutant. */
async function trySoundly(
  job: Omit<PlantJob, 'untilNoticed'>,
  untouched: PlantCase,
  onFate: (index: number, fate: Fate) => void,
): Promise<void> {
  let unsound: string | null = null;
  await runPlantJob({ ...job, cases: [untouched, ...job.cases], untilNoticed: true }, (index, answers) => {
    const fate = fateOf(answers);
    // A mutant that could not be planted would count as killed, too.
    const isMisplaced = fate.killer === 'load' && /text to replace|not loaded/.test(fate.how);
    if (isMisplaced) unsound = fate.how;
    else if (index === 0 && fate.killer !== null) unsound = `fails without any mutant: ${fate.how}`;
    else if (index > 0 && unsound === null) onFate(index - 1, fate);
  });
  if (unsound !== null) throw new Error(unsound);
}

const tried =
  (trial: PlantTrial): Kill =>
  (protocol, mutants, onFate) => {
    const cases = mutants.map((mutant) => ({ replacements: [mutant], options: optionsOf(mutant) }));
    const mostCpuSeconds = MOST_CPU_SECONDS[trial.by];
    return trySoundly({ protocol, cases, trials: [trial], mostCpuSeconds }, { replacements: [] }, onFate);
  };

/** The unit tests in the protocol's folder that import the mutated file (more than its types). */
function testsOf(protocol: string, { file }: Replacement): readonly string[] {
  // Parts are also tested through the machine that makes them.
  const imports = new RegExp(`^import (?!type).*/(${basename(file)}|server.ts|process.ts|machine.ts)'`, 'm');
  return projectFiles().filter(
    (test) =>
      test.startsWith(`node/protocols/${protocol}/`) &&
      test.endsWith('.test.ts') &&
      imports.test(readFileSync(join(ROOT, test), 'utf8')),
  );
}

/** The tests of the whole protocol in the simulator. */
function simulatedTestsOf(protocol: string): readonly string[] {
  return projectFiles().filter((test) => test === `node/protocols/${protocol}.test.ts`);
}

const byTests =
  (select: typeof testsOf, mostCpuSeconds: number): Kill =>
  (protocol, mutants, onFate) => {
    const cases = mutants.map((mutant) => ({ replacements: [mutant], tests: select(protocol, mutant) }));
    const untouched = { replacements: [], tests: [...new Set(cases.flatMap(({ tests }) => tests))] };
    return trySoundly({ protocol, cases, trials: [{ by: 'tests' }], mostCpuSeconds }, untouched, onFate);
  };

/** basis: a hash of everything that its verdict depends on. */
export const KILLERS: readonly {
  readonly name: string;
  readonly kill: Kill;
  readonly basis: (protocol: string) => string;
}[] = [
  { name: 'scenarios', kill: tried({ by: 'scenarios' }), basis: conversations },
  { name: 'unit tests of the file', kill: byTests(testsOf, MOST_CPU_SECONDS.tests), basis: unitTestsOf },
  { name: 'conformance scenes', kill: tried({ by: 'conformance' }), basis: runs },
  {
    name: `hunts of ${HUNTED_SEEDS} seeds`,
    kill: tried({ by: 'hunt', seeds: HUNTED_SEEDS, cpuSeconds: MOST_CPU_SECONDS.hunt }),
    basis: runs,
  },
  { name: 'tests in the simulator', kill: byTests(simulatedTestsOf, MOST_CPU_SECONDS.simulated), basis: unitTestsOf },
];
