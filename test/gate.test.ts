// `lab gate --sim` as a whole: what it says, keeps and refuses. gate-costs.long.test.ts plants more costs.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BUILTINS, createRegistry } from '../orchestrator/builtins.ts';
import { parseExperiment } from '../orchestrator/experiment/experiment.ts';
import { makePlans } from '../orchestrator/experiment/plan.ts';
import { baselineOf, hashOf, parseBaseline } from '../orchestrator/studies/gate/baseline.ts';
import type { Replacement } from './planting.ts';
import { EXPERIMENT, FSYNC, openGate, SEEDS } from './simulated-gate.ts';

const root = join(import.meta.dirname, '..');
const { folder, place, lab, gate, findings, begin } = openGate();
beforeAll(begin);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('a regression is told for people: the figure, both values, how much and which side is worse', async () => {
  const { stdout } = await gate([], FSYNC);
  expect(stdout).toMatch(
    /REGRESSED\n {2}small raft fsyncsPerCommit: [\d.]+ → [\d.]+, \+\d+ % \(higher is worse; [\d.]+ standard errors\)/,
  );
  expect(stdout).toMatch(/regressed: 1 guarded figure is worse/);
});

test('unchanged code is identical in every figure', async () => {
  const { code, all } = await findings(null);
  expect(code).toBe(0);
  expect(all.length).toBeGreaterThan(20);
  expect(all.filter(({ kind }) => kind !== 'identical')).toEqual([]);
});

test('fewer seeds than the baseline has are compared with the same seeds of it', async () => {
  const { code, all } = await findings(null, ['--seeds', '5']);
  expect(code).toBe(0);
  expect(all.filter(({ kind }) => kind !== 'identical')).toEqual([]);
});

test(
  'an improvement passes and asks to be kept; --update keeps the reason and what moved, and does nothing ' +
    'without a change',
  async () => {
    const slow = ['--baselines', 'slow'];
    await gate([...slow, '--update', '--seeds', '5', '--because', 'slow'], FSYNC);
    const { code, stdout } = await gate(slow);
    expect(code).toBe(0);
    expect(stdout).toMatch(
      /^improved: 1 guarded figure is better; keep it with lab gate --sim .*--baselines slow --update --because /m,
    );
    await gate([...slow, '--update', '--because', 'no flush too many']);
    const text = readFileSync(place('slow/small.json'), 'utf8');
    const { history, seeds } = parseBaseline(text, 'small.json', '');
    expect(history.map(({ because }) => because)).toEqual(['slow', 'no flush too many']);
    expect(history[1]?.moved).toEqual([expect.stringMatching(/^small raft fsyncsPerCommit: .* -\d+ %/)]);
    expect(seeds).toHaveLength(5);
    const again = await gate([...slow, '--update', '--because', 'once more']);
    expect(again.stdout).toContain('nothing changed');
    expect(readFileSync(place('slow/small.json'), 'utf8')).toBe(text);
  },
);

test('a violated claim ends with 1, and nothing is compared or written', async () => {
  const unsafe: Replacement = {
    file: '/node/protocols/raft/log.ts',
    from: 'this.env.commit(command, {',
    to: "this.env.commit(this.env.self === 'n2' ? null : command, {",
  };
  const { code, stdout } = await gate([], unsafe);
  expect(code).toBe(1);
  expect(stdout).toMatch(/VIOLATED {2}small raft seed 1: prefix-agreement: /);
  expect(stdout).not.toContain('identical');
  const before = readFileSync(place('baselines/small.json'), 'utf8');
  expect((await gate(['--update', '--because', 'it is faster'], unsafe)).code).toBe(1);
  expect(readFileSync(place('baselines/small.json'), 'utf8')).toBe(before);
});

test('a bug in a simulated run ends with 70 and names the run', async () => {
  const { code, stderr } = await gate([], {
    file: '/node/protocols/raft/server.ts',
    from: '  commands(batch: readonly Command[]): void {',
    to: "  commands(batch: readonly Command[]): void { throw new Error('planted');",
  });
  expect(code).toBe(70);
  expect(stderr).toMatch(/bug: small-raft-\d under seed 1[.\d]*: .*planted/);
});

test('a run that is no measurement ends with 2, and nothing is compared', async () => {
  mkdirSync(place('strict'));
  writeFileSync(place('strict/small.yaml'), `${EXPERIMENT}expect: { commit.p50: below 1ms }\n`);
  const { code, stdout } = await gate([
    '--experiments',
    'strict',
    '--baselines',
    'strict-baselines',
    '--update',
    '--seeds',
    '5',
    '--because',
    'x',
  ]);
  expect(code).toBe(2);
  expect(stdout).toMatch(/invalid {3}small raft seed 1: .*commit\.p50/);
  expect(existsSync(place('strict-baselines'))).toBe(false);
});

test('a figure that the baseline does not have, and one that only the baseline has, are said', async () => {
  mkdirSync(place('figures'));
  const baselines = place('figures-baselines');
  const argv = ['--experiments', 'figures', '--baselines', 'figures-baselines', '--seeds', '5'];
  writeFileSync(place('figures/small.yaml'), EXPERIMENT);
  const {
    checksum: _,
    history,
    version: __,
    ...before
  } = parseBaseline(readFileSync(place('baselines/small.json'), 'utf8'), 'small.json', '');
  const { raft } = before.protocols;
  const { 'commit.p99': p99, ...others } = raft?.figures ?? {};
  // The baseline of a lab that measured commit.p95 but not commit.p99.
  const older = {
    ...before,
    protocols: {
      raft: { protocol: 'raft', options: raft?.options ?? {}, figures: { ...others, 'commit.p95': p99 ?? [] } },
    },
  };
  mkdirSync(baselines);
  writeFileSync(
    join(baselines, 'small.json'),
    baselineOf(older, history[0] ?? { because: '', lab: '', moved: [] }, null),
  );
  const { stdout } = await gate(argv);
  expect(stdout).toMatch(/^note {2}small: new figures, not compared until --update: commit\.p99$/m);
  expect(stdout).toMatch(/^note {2}small raft: the figure commit\.p95 of the baseline is no longer measured$/m);
  expect(stdout.match(/^note .*figure/gm)).toHaveLength(2);
});

test("other options and versions than the baseline's, and a baseline without an experiment, are said", async () => {
  mkdirSync(place('said'));
  const [experiment, baselines] = [place('said/small.yaml'), place('said-baselines')];
  const argv = ['--experiments', 'said', '--baselines', 'said-baselines', '--seeds', '5'];
  writeFileSync(experiment, EXPERIMENT);
  // The baseline of a lab with another default of an option.
  const {
    checksum: _,
    history,
    version: __,
    ...before
  } = parseBaseline(readFileSync(place('baselines/small.json'), 'utf8'), 'small.json', '');
  const { raft } = before.protocols;
  const older = {
    ...before,
    lab: '0.0.1',
    node: 'v20.0.0',
    protocols: { raft: { protocol: 'raft', figures: raft?.figures ?? {}, options: { electionTimeoutMs: [1, 2] } } },
  };
  mkdirSync(baselines);
  writeFileSync(
    join(baselines, 'small.json'),
    baselineOf(older, history[0] ?? { because: '', lab: '', moved: [] }, null),
  );
  writeFileSync(join(baselines, 'gone.json'), '{}');
  const { code, stdout } = await gate(argv);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^note {2}small: the baseline is of version 0\.0\.1 of the lab, this is \d/m);
  expect(stdout).toMatch(/^note {2}small: the baseline was measured on Node v20\.0\.0, this is v\d/m);
  expect(stdout).toMatch(/^note {2}small raft: the options were \{"electionTimeoutMs":\[1,2\]\} and are \{/m);
  expect(stdout).toMatch(/^note {2}said-baselines\/gone\.json: no experiment has this baseline/m);
});

test('a protocol of a plug-in has a gate too', async () => {
  mkdirSync(place('plugged'));
  writeFileSync(
    place('mine.ts'),
    `import { raft } from '${join(root, 'node/protocols/raft.ts')}';\nexport default { protocols: [{ ...raft, ` +
      `name: 'mine' }] };\n`,
  );
  writeFileSync(place('package.json'), '{"type":"module"}');
  writeFileSync(place('plugged/small.yaml'), EXPERIMENT.replace('raft', 'mine'));
  const argv = ['--experiments', 'plugged', '--baselines', 'plugged-baselines', '--seeds', '5', '--plugin', 'mine.ts'];
  expect(await gate([...argv, '--update', '--because', 'x'])).toMatchObject({ code: 0 });
  const { code, stdout } = await gate(argv);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^small mine {2}\d+ identical$/m);
});

describe('bad input ends with 3, the place and the remedy', () => {
  const refused = async (argv: readonly string[], message: RegExp) => {
    const { code, stderr } = await lab(argv);
    expect(stderr).toMatch(message);
    expect(stderr).toMatch(/\n {2}hint: \S/);
    expect(stderr).not.toMatch(/^\s+at /m);
    expect(code).toBe(3);
  };
  const own = (baselines: string, experiments = 'experiments') => [
    'gate',
    '--sim',
    '--experiments',
    experiments,
    '--baselines',
    baselines,
  ];
  const write = (name: string, change: (text: string) => string) => {
    mkdirSync(place(name), { recursive: true });
    writeFileSync(place(`${name}/small.json`), change(readFileSync(place('baselines/small.json'), 'utf8')));
  };

  test('no --sim, no reason, a reason without --update, an unknown flag', async () => {
    await refused(['gate'], /error: nothing says what to compare/);
    await refused([...own('baselines'), '--update'], /error: a baseline is replaced for a reason/);
    await refused([...own('baselines'), '--because', 'x'], /error: --because belongs to --update/);
    await refused([...own('baselines'), '--updat'], /unknown option '--updat'/);
    await refused([...own('baselines'), '--seeds', '2'], /whole number from 5 to 1000/);
  });

  test('no folder, no experiment, no baseline, more seeds than it has', async () => {
    mkdirSync(place('empty'));
    await refused(own('baselines', 'nowhere'), /error: nowhere cannot be read \(ENOENT\)/);
    await refused(own('baselines', 'empty'), /error: empty holds no experiment/);
    await refused(
      own('empty'),
      /has no baseline empty\/small\.json\n.* --sim --experiments experiments --baselines empty --update/,
    );
    await refused(
      [...own('baselines'), '--seeds', '50'],
      new RegExp(`error: --seeds 50: baselines/small.json holds ${SEEDS}`),
    );
  });

  test('a baseline edited by hand, also when it is to be replaced; one that is no baseline', async () => {
    write('edited', (text) => text.replace(/"throughput": \[\d/, '"throughput": [9'));
    await refused(own('edited'), /error: edited\/small\.json: the checksum does not match: it was edited by hand/);
    await refused([...own('edited'), '--update', '--because', 'x'], /checksum/);
    write('cut', (text) => text.slice(0, 1000));
    await refused(own('cut'), /error: cut\/small\.json: not JSON/);
  });

  test('another text of the experiment; two experiments of one name', async () => {
    mkdirSync(place('other'));
    writeFileSync(place('other/small.yaml'), EXPERIMENT.replace('50/s', '60/s'));
    await refused(
      own('baselines', 'other'),
      /error: baselines\/small\.json was measured with another text of other\/small\.yaml/,
    );
    mkdirSync(place('twice'));
    for (const name of ['a', 'b']) writeFileSync(place(`twice/${name}.yaml`), EXPERIMENT);
    await refused(own('baselines', 'twice'), /error: twice\/b\.yaml: the name small is that of twice\/a\.yaml/);
  });
});

describe("the lab's own gate", () => {
  const registry = createRegistry([BUILTINS]);
  const files = readdirSync(join(root, 'experiments/gate'));
  const experiments = files.map((file) =>
    parseExperiment(readFileSync(join(root, 'experiments/gate', file), 'utf8'), file, registry),
  );

  test.each(experiments)('$file has a baseline of its present text, over 20 seeds', (experiment) => {
    const baseline = parseBaseline(
      readFileSync(join(root, 'results/baselines', `${experiment.name}.json`), 'utf8'),
      experiment.name,
      '',
    );
    expect(baseline.experimentHash).toBe(hashOf(experiment));
    expect(baseline.seeds).toHaveLength(20);
    expect(Object.keys(baseline.protocols)).toEqual(
      experiment.variants[0]?.settings.protocols.map(({ label }) => label),
    );
  });

  test('each seed meets its faults at another time', () => {
    const faulty = experiments.filter(({ variants }) => variants[0]?.settings.faults.length !== 0);
    expect(faulty.length).toBeGreaterThan(0);
    for (const experiment of faulty) {
      const plans = makePlans(experiment, { runner: 'sim', supports: new Set(['crash', 'restart']), repeat: 20 });
      const [first] = plans;
      const times = plans.filter(({ label }) => label === first?.label).map(({ schedule }) => schedule[0]?.atMs);
      expect(new Set(times).size).toBe(20);
    }
  });
});
