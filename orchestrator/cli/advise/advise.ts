// `lab advise`: recommends a protocol, its leader, quorums and timeouts for clients in given places. Formulas
// choose candidates, and simulated runs rank them: some without faults, and some in which the leader crashes.

import { stringify } from 'yaml';
import { EXIT, LabError } from '../../errors.ts';
import { NODE_BYTES } from '../../runners/bytes.ts';
import { filesBeside } from '../../runners/experiment-files.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { openPool, type Run } from '../../runners/simulations/pool.ts';
import { createSimulator } from '../../simulate.ts';
import { labelOf, renderAdvice } from '../../studies/advice/advice-table.ts';
import {
  candidatesOf,
  type Candidate,
  type Chosen,
  type Conditions,
  experimentFor,
  type Goal,
  outageOf,
  plansOf,
  type Planner,
  shortlist,
} from '../../studies/advice/candidates.ts';
import { type Advised, lowestMeasured, measuredBy, ranked } from '../../studies/advice/confirmed.ts';
import { finalistsOf, rivalsOf, type Tried } from '../../studies/advice/finalists.ts';
import {
  clientsOf,
  conditionsOf,
  LAN,
  type LinkConditions,
  nodesOf,
  placesByRtt,
  type Wish,
} from '../../studies/advice/wish.ts';
import { readRate } from '../../units.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson, saveFile } from '../shared/output.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';
import { chosenNetwork } from '../wan/wan.ts';

export type AdviseFlags = LinkConditions & {
  readonly wan?: string;
  readonly nodes?: string;
  readonly tolerate: number;
  readonly clients?: string;
  readonly rate: string;
  readonly for: Goal;
  readonly out?: string;
  readonly plugin: readonly string[];
  readonly json: boolean;
};

const STEADY: Conditions = { name: 'advice', measure: '20s', repeat: 1, crash: false };
const CRASHES: Conditions = { name: 'advice', measure: '20s', repeat: 3, crash: true };

/** Returns the exit code. */
export async function advise(flags: AdviseFlags, stop: Stop): Promise<number> {
  const { registry, modules } = await loadPlugins(flags.plugin);
  const wish = wishOf(flags);
  const { supports } = createSimulator(NODE_BYTES, () => Promise.resolve(), registry);
  const planner: Planner = { wish, registry, readFile: filesBeside('here'), supports };
  const { all, leftOut } = candidatesOf(planner);
  if (all.length === 0)
    throw new LabError(
      'bad-command-line',
      `no protocol is both safe and known for this: ${leftOut.join('; ')}`,
      'tolerate fewer, or bring one with --plugin',
    );
  const advised = await simulated(
    planner,
    all,
    flags.for,
    modules.map(({ path }) => path),
    stop,
  );
  if (advised === null) {
    toStderr('interrupted: nothing was confirmed\n');
    return EXIT.interrupted;
  }
  const best = lowestMeasured(advised.slice(0, 1), flags.for);
  printAdvice(wish, advised, best, leftOut, all.length, flags);
  if (flags.out !== undefined) saveBest(flags.out, wish, best, flags.for);
  if (advised.some(({ measured }) => measured.violated.length > 0)) return EXIT.claimViolated;
  return best === null || advised.some(({ measured }) => measured.invalid.length > 0) ? EXIT.missed : EXIT.ok;
}

function wishOf(flags: AdviseFlags): Wish {
  const { wan = LAN, tolerate, rate } = flags;
  if (flags.wan === undefined && flags.rtt === undefined)
    throw new LabError('bad-command-line', 'no network is given', 'give --wan aws-5 (see lab wan), or --rtt 12,70,80');
  const { conditions, members } = conditionsOf(flags);
  const named = chosenNetwork(wan, undefined).profile;
  const isByRtt = wan === LAN && flags.rtt !== undefined;
  const profile = isByRtt ? placesByRtt(flags.nodes, members ?? 2 * tolerate + 1, named) : named;
  const read = readRate(rate);
  if (!('value' in read)) throw new LabError('bad-command-line', `--rate: ${read.problem}`, read.remedy);
  const nodes = nodesOf(flags.nodes ?? members?.toString(), tolerate, profile);
  if (members !== null && members !== nodes.length)
    throw new LabError(
      'bad-command-line',
      `--rtt has the pairs of ${members} nodes, and --nodes has ${nodes.length}`,
      'give one round trip for each pair of nodes, or one for all',
    );
  const clients = clientsOf(flags.clients, nodes, profile);
  return { wan, ...(Object.keys(conditions).length === 0 ? {} : { conditions }), nodes, tolerate, clients, rate };
}

/** The best candidates of each protocol, the best of all first; null when interrupted. */
async function simulated(
  planner: Planner,
  all: readonly Candidate[],
  goal: Goal,
  plugins: readonly string[],
  stop: Stop,
): Promise<readonly Advised[] | null> {
  const favourites = shortlist(planner, all);
  const pool = openPool(favourites.length * CRASHES.repeat, plugins);
  const steady = new Map<Candidate, Run>();
  const runAll = (some: readonly Pick<Chosen, 'candidate'>[], conditions: Conditions, what: string) => {
    const plans = some.flatMap(({ candidate }) => plansOf(planner, candidate, conditions));
    return pool.run(plans, stop, (count) => toStderr(`sim: ${count} of ${plans.length} runs ${what}\n`));
  };
  const measure = async (some: typeof favourites, what: string): Promise<readonly Tried[]> =>
    ((await runAll(some, STEADY, what)) ?? []).map((run, index) => {
      const one = some[index] as Tried;
      steady.set(one.candidate, run);
      return { ...one, measured: measuredBy([run]) };
    });
  try {
    const first = await measure(favourites, 'without faults');
    const rivals = rivalsOf(all, first, goal).map((candidate) => ({ candidate, bestOf: [] }));
    const finalists = finalistsOf([...first, ...(await measure(rivals, 'of other leaders and options'))]);
    const crashes = await runAll(finalists, CRASHES, 'with a crash');
    if (crashes === null || stop.requested) return null;
    const advised = finalists.map(({ candidate, bestOf }, index) => {
      const own = crashes.slice(index * CRASHES.repeat, (index + 1) * CRASHES.repeat);
      const measured = measuredBy([steady.get(candidate) as Run, ...own]);
      return { candidate, bestOf, outage: outageOf(planner, candidate), measured };
    });
    return ranked(advised, goal);
  } finally {
    pool.close();
  }
}

function printAdvice(
  wish: Wish,
  advised: readonly Advised[],
  best: Advised | null,
  leftOut: readonly string[],
  tried: number,
  flags: AdviseFlags,
): void {
  if (flags.json) {
    const advice = advised.map(({ candidate: { plan, ...candidate }, ...one }) => ({
      ...candidate,
      options: candidate.options,
      resolved: plan.options,
      ...one,
    }));
    printJson<'advise'>({ wish, tried, advice, best: best === null ? null : advised.indexOf(best), leftOut });
    return;
  }
  const region = best?.candidate.leaderRegion ?? null;
  const last =
    best === null
      ? `nothing is recommended: no choice has a ${flags.for} of runs that all count`
      : `for the lowest measured ${flags.for}: ${labelOf(best)}${region === null ? '' : `, led from ${region}`}`;
  toStdout(`${renderAdvice(wish, advised, leftOut, tried)}\n\n${last}\n`);
}

/** Writes an experiment that repeats the best choice. */
function saveBest(out: string, wish: Wish, best: Advised | null, goal: Goal): void {
  if (best === null) {
    toStderr(`${out} is not written: nothing is recommended\n`);
    return;
  }
  const { candidate } = best;
  const comment =
    `# ${candidate.because}: the lowest ${goal} that lab advise found with ${candidate.protocol} among its choices.\n` +
    '# Its leader is killed two seconds into the measure window: what that costs is in the table.\n';
  saveFile(out, comment + stringify(experimentFor(wish, candidate, { ...CRASHES, measure: '30s', repeat: 1 })));
  toStderr(`experiment: ${out}\n`);
}
