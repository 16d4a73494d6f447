// `lab gate --sim`: runs each gate experiment with the seeds of its baseline, and reports the figures that moved.
// They are compared only if every run was safe and valid. With --update, the measurement becomes the baseline.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canonicalJson } from '../../../node/kit/hash.ts';
import type { Registry } from '../../builtins.ts';
import { EXIT, LabError, systemCode } from '../../errors.ts';
import { type Experiment, parseExperiment } from '../../experiment/experiment.ts';
import { ELECTED } from '../../experiment/first-leader.ts';
import { makePlans, type PlanRequest } from '../../experiment/plan.ts';
import type { Plan } from '../../kinds.ts';
import { NODE_BYTES } from '../../runners/bytes.ts';
import { textOfExperiment } from '../../runners/decoded-text.ts';
import { filesBeside } from '../../runners/experiment-files.ts';
import { didYouMeanPath } from '../../runners/near-path.ts';
import { loadPlugins } from '../../runners/plugins/with-sinks.ts';
import { labVersion } from '../../runners/results/environment.ts';
import { openPool, type Pool, type Run } from '../../runners/simulations/pool.ts';
import { createSimulator } from '../../simulate.ts';
import { remarksOn, subjectsOf } from '../../studies/gate/baseline-differences.ts';
import {
  type Baseline,
  baselineOf,
  hashOf,
  type Measured,
  type Measurement,
  MODEL,
  parseBaseline,
} from '../../studies/gate/baseline.ts';
import {
  isEarlier,
  plansAsBefore,
  remarksOnEarlier,
  withLabChangesExcused,
  withPresentHeader,
} from '../../studies/gate/earlier-labs.ts';
import type { Value } from '../../studies/gate/figures.ts';
import { describe, renderVerdict } from '../../studies/gate/verdict-report.ts';
import { judgeSubjects, type Verdict } from '../../studies/gate/verdict.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson } from '../shared/output.ts';
import { showProgress, type Step } from '../shared/progress.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';
import { gateCommand, PLACES, updateCommand } from './recommended-command.ts';

/** undefined: not given. */
export type GateFlags = {
  readonly sim: boolean;
  readonly seeds?: number;
  readonly update: boolean;
  readonly because?: string;
  readonly experiments?: string;
  readonly baselines?: string;
  readonly plugin: readonly string[];
  readonly json: boolean;
};

type Settings = GateFlags & typeof PLACES;
type Job = {
  readonly experiment: Experiment;
  readonly file: string;
  readonly baseline: Baseline | null;
  /** As in the baseline that is compared with, or that is written. */
  readonly leader: Baseline['leader'];
  readonly plans: readonly Plan[];
  /** The plans have the defaults of the earlier version that measured the baseline. */
  readonly asBefore: boolean;
};
type Done = {
  readonly job: Job;
  readonly measurement: Measurement;
  readonly violated: readonly string[];
  readonly invalid: readonly string[];
};

const DEFAULT_SEEDS = 20;
const MOST_REASON_CHARACTERS = 1_000;
const MOST_PROBLEMS = 10;

/** Returns the exit code. */
export async function runGate(given: GateFlags, stop: Stop): Promise<number> {
  const flags = { ...PLACES, ...given };
  checkFlags(flags);
  const plugins = await loadPlugins(flags.plugin);
  const jobs = readJobs(flags, plugins.registry);
  const measured = await measureAll(jobs, plugins.files, stop, process.stdout.isTTY && !flags.json);
  if (measured === null) {
    toStderr('interrupted: nothing was compared\n');
    return EXIT.interrupted;
  }
  const violated = measured.flatMap((done) => done.violated);
  const invalid = measured.flatMap((done) => done.invalid);
  if (violated.length > 0 || invalid.length > 0) {
    printProblems(violated, invalid, flags.json);
    return violated.length > 0 ? EXIT.claimViolated : EXIT.missed;
  }
  const subjects = measured.flatMap(({ job: { baseline, plans, asBefore }, measurement }) =>
    subjectsOf(asBefore && baseline !== null ? withPresentHeader(baseline, plans, measurement) : baseline, measurement),
  );
  const earlier = jobs.flatMap(({ baseline, plans, asBefore }) =>
    asBefore && baseline !== null ? [{ baseline, plans, registry: plugins.registry }] : [],
  );
  const seeds = Math.max(...measured.map(({ measurement }) => measurement.seeds.length));
  const verdict = withLabChangesExcused(judgeSubjects(subjects, seeds), earlier);
  const remarks = [
    ...measured.flatMap(({ job, measurement }) => remarksOn(job.baseline, measurement)),
    ...orphansIn(flags.baselines, jobs),
    ...remarksOnEarlier(earlier, updateCommand(flags)),
  ];
  if (flags.update) return update(measured, verdict, flags);
  printVerdict(verdict, remarks, measured, flags);
  return verdict.findings.some(({ call }) => call === 'regressed') ? EXIT.missed : EXIT.ok;
}

function checkFlags(flags: Settings): void {
  const { sim, update, because } = flags;
  const refuse = (message: string, hint: string): never => {
    throw new LabError('bad-command-line', message, hint);
  };
  if (!sim)
    refuse(
      'nothing says what to compare',
      `write ${gateCommand(flags)}, or lab gate --base HEAD~1 --head HEAD --on local`,
    );
  if (update && (because ?? '').trim() === '')
    refuse('a baseline is replaced for a reason', 'write --update --because "why these figures are right"');
  if (!update && because !== undefined)
    refuse('--because belongs to --update', 'write --update --because "…", or leave it out');
  if ((because ?? '').length > MOST_REASON_CHARACTERS)
    refuse(`a reason of ${because?.length} characters`, `use at most ${MOST_REASON_CHARACTERS}`);
}

function readJobs(flags: Settings, registry: Registry): readonly Job[] {
  const jobs = experimentFiles(flags.experiments).map((path): Job => {
    const experiment = parseExperiment(
      textOfExperiment(readFileSync(path), path),
      path,
      registry,
      [],
      filesBeside(path),
    );
    const file = join(flags.baselines, `${experiment.name}.json`);
    const baseline = readBaseline(file, flags);
    if (baseline !== null && !flags.update) checkComparable(baseline, experiment, file, flags);
    if (baseline === null && !flags.update)
      throw new LabError('bad-result', `${path} has no baseline ${file}`, `make one with ${updateCommand(flags)}`);
    const leader = baseline === null || flags.update ? 'drawn' : baseline.leader;
    const request: Pick<PlanRequest, 'leader'> = leader === undefined ? { leader: ELECTED } : {};
    const asBefore = !flags.update && isEarlier(baseline);
    const plans = (asBefore ? plansAsBefore : makePlans)(experiment, {
      ...requestOf(flags, baseline, file),
      ...request,
    });
    return { experiment, file, baseline, leader, plans, asBefore };
  });
  jobs.forEach(({ experiment }, index) => {
    const first = jobs.findIndex((job) => job.experiment.name === experiment.name);
    if (first < index)
      throw new LabError(
        'bad-experiment',
        `${experiment.file}: the name ${experiment.name} is that of ${jobs[first]?.experiment.file}`,
        'each gate experiment has a name and a baseline of its own',
      );
  });
  return jobs;
}

function experimentFiles(folder: string): readonly string[] {
  let names: readonly string[];
  try {
    names = readdirSync(folder)
      .filter((name) => /\.ya?ml$/.test(name))
      .sort();
  } catch (cause) {
    throw new LabError(
      'bad-command-line',
      `${folder} cannot be read (${systemCode(cause)})`,
      didYouMeanPath(folder, 'give the folder of the gate experiments with --experiments'),
      cause,
    );
  }
  if (names.length === 0)
    throw new LabError(
      'bad-command-line',
      `${folder} holds no experiment`,
      'put *.yaml files there, or give another folder with --experiments',
    );
  return names.map((name) => join(folder, name));
}

function readBaseline(file: string, flags: Settings): Baseline | null {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT') return null;
    throw new LabError(
      'bad-result',
      `${file} cannot be read (${code ?? String(cause)})`,
      'make it a readable file',
      cause,
    );
  }
  return parseBaseline(text, file, updateCommand(flags));
}

function checkComparable(baseline: Baseline, experiment: Experiment, file: string, flags: Settings): void {
  if (baseline.experiment !== experiment.name)
    throw new LabError(
      'bad-result',
      `${file} is the baseline of ${baseline.experiment}, not of ${experiment.name}`,
      'give it back its name',
    );
  if (baseline.experimentHash === hashOf(experiment)) return;
  throw new LabError(
    'bad-result',
    `${file} was measured with another text of ${experiment.file}`,
    `undo the change of the experiment, or run ${updateCommand(flags)}`,
  );
}

function requestOf(flags: Settings, baseline: Baseline | null, file: string): PlanRequest {
  const { name, supports } = createSimulator(NODE_BYTES, () => Promise.resolve());
  const repeat = flags.seeds ?? baseline?.seeds.length ?? DEFAULT_SEEDS;
  if (baseline !== null && !flags.update && repeat > baseline.seeds.length) {
    throw new LabError(
      'bad-command-line',
      `--seeds ${repeat}: ${file} holds ${baseline.seeds.length}`,
      `use at most ${baseline.seeds.length}, or measure more with --update --seeds ${repeat} --because "…"`,
    );
  }
  return { runner: name, supports, repeat };
}

async function measureAll(
  jobs: readonly Job[],
  plugins: readonly string[],
  stop: Stop,
  live: boolean,
): Promise<readonly Done[] | null> {
  const pool = openPool(Math.max(...jobs.map(({ plans }) => plans.length)), plugins);
  const measured: Done[] = [];
  try {
    await showProgress(
      jobs.map((job) => stepOf(job, pool, stop, measured)),
      live,
    );
  } finally {
    pool.close();
  }
  return measured.length === jobs.length ? measured : null;
}

function stepOf(job: Job, pool: Pool, stop: Stop, measured: Done[]): Step {
  const { plans, experiment } = job;
  return {
    title: experiment.name,
    run: async (report) => {
      const runs = await pool.run(plans, stop, (count) => report('runs', count / plans.length));
      if (runs !== null) measured.push(doneOf(job, runs));
    },
  };
}

function doneOf(job: Job, runs: readonly Run[]): Done {
  const { plans, experiment } = job;
  const protocols: { [label: string]: Measured } = {};
  for (const { label, protocol, options } of plans) {
    if (Object.hasOwn(protocols, label)) continue;
    const own = runs.filter((_, index) => plans[index]?.label === label);
    const names = Object.keys(own[0]?.figures ?? {});
    // The simulator cannot measure processor time, so a baseline has no such figure.
    const some = names.filter((name) => own.some(({ figures }) => figures[name] !== null));
    protocols[label] = {
      protocol,
      options,
      figures: Object.fromEntries(
        some.map((name): [string, readonly Value[]] => [name, own.map(({ figures }) => figures[name] ?? null)]),
      ),
    };
  }
  const at = (texts: (run: Run) => readonly string[]) =>
    runs.flatMap((run, index) =>
      texts(run).map((text) => `${experiment.name} ${plans[index]?.label} seed ${plans[index]?.seed}: ${text}`),
    );
  return {
    job,
    violated: at(({ violated }) => violated),
    invalid: at(({ invalid, newlyInvalid }) => invalid.filter((text) => !job.asBefore || !newlyInvalid.includes(text))),
    measurement: {
      experiment: experiment.name,
      experimentHash: hashOf(experiment),
      lab: labVersion(),
      node: process.version,
      seeds: [...new Set(plans.map(({ seed }) => seed))],
      ...(job.leader === undefined ? {} : { leader: job.leader }),
      model: MODEL,
      protocols,
    },
  };
}

/** Baselines without an experiment: otherwise one that is renamed would silently guard nothing. */
function orphansIn(folder: string, jobs: readonly Job[]): readonly string[] {
  const known = jobs.map(({ experiment }) => `${experiment.name}.json`);
  const there = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')) : [];
  return there
    .filter((name) => !known.includes(name))
    .map((name) => `${join(folder, name)}: no experiment has this baseline; nothing was compared with it`);
}

function printProblems(violated: readonly string[], invalid: readonly string[], json: boolean): void {
  if (json) {
    printJson<'gate'>({ verdict: violated.length > 0 ? 'unsafe' : 'invalid', violated, invalid });
    return;
  }
  const lines = [...violated.map((text) => `VIOLATED  ${text}`), ...invalid.map((text) => `invalid   ${text}`)];
  const more = lines.length > MOST_PROBLEMS ? [`and ${lines.length - MOST_PROBLEMS} more`] : [];
  const last =
    violated.length > 0
      ? 'unsafe: a claim is violated; nothing was compared'
      : 'invalid: these runs measure nothing; nothing was compared';
  toStdout(`${[...lines.slice(0, MOST_PROBLEMS), ...more, '', last].join('\n')}\n`);
}

function printVerdict(verdict: Verdict, remarks: readonly string[], measured: readonly Done[], flags: Settings): void {
  const seeds = Math.max(...measured.map(({ measurement }) => measurement.seeds.length));
  if (!flags.json) {
    const keep = `; keep it with ${updateCommand(flags)}`;
    toStdout(`${[...remarks.map((remark) => `note  ${remark}`), renderVerdict(verdict, seeds, keep)].join('\n')}\n`);
    return;
  }
  const has = (call: string) => verdict.findings.some((finding) => finding.call === call);
  const word = has('regressed') ? 'regressed' : has('improved') ? 'improved' : 'ok';
  printJson<'gate'>({
    verdict: word,
    seeds,
    limit: verdict.limit,
    uncertain: verdict.uncertain,
    remarks,
    findings: verdict.findings,
  });
}

function update(measured: readonly Done[], verdict: Verdict, { because = '', baselines, json }: Settings): number {
  const written: string[] = [];
  for (const {
    job: { baseline, file },
    measurement,
  } of measured) {
    const {
      history: _,
      checksum: __,
      version: ___,
      ...before
    } = baseline ?? { history: null, checksum: null, version: null };
    if (canonicalJson(before) === canonicalJson(measurement)) continue;
    const moved = verdict.findings
      .filter(
        ({ experiment, worse, kind }) => experiment === measurement.experiment && worse !== null && kind === 'beyond',
      )
      .map(describe);
    try {
      mkdirSync(baselines, { recursive: true });
      writeFileSync(file, baselineOf(measurement, { because: because.trim(), lab: measurement.lab, moved }, baseline));
    } catch (cause) {
      throw new LabError(
        'machine-lacks',
        `${file} cannot be written (${systemCode(cause)})`,
        'give another place with --baselines',
        cause,
      );
    }
    written.push(file);
  }
  if (json) printJson<'gate'>({ verdict: 'updated', written, findings: verdict.findings });
  else {
    const all = verdict.findings
      .filter(({ kind, worse }) => kind === 'beyond' && worse !== null)
      .map((finding) => `  ${describe(finding)}`);
    const last =
      written.length === 0
        ? 'nothing changed: the baselines stay as they are'
        : `written: ${written.join(', ')}; commit them`;
    toStdout(`${[...all, last].join('\n')}\n`);
  }
  return EXIT.ok;
}
