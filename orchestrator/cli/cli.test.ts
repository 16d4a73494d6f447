// The lab as users see it: exit codes, errors of two lines, equal output for equal seeds, and no processes left
// behind.

import { spawn, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from 'vitest';
import { labIn } from '../../test/lab-command.ts';
import { runLab } from '../../test/lab-in-process.ts';
import type { Summary } from '../kinds.ts';
import { findAddresses } from '../runners/local/ports.ts';
import { readEvents } from '../runners/run/event-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-cli-'));
for (const file of ['mine/slow.yaml', 'mine/plug-in.ts', 'mine/wan.csv', 'experiments/usually.yaml']) {
  mkdirSync(join(folder, dirname(file)), { recursive: true });
  writeFileSync(join(folder, file), '');
}
afterAll(() => rmSync(folder, { recursive: true }));

/** Absolute, so that the command lines of processes show which run they belong to. */
const out = (name: string) => join(folder, name);

const lab = (argv: readonly string[]) => runLab(folder, argv);

/** The command lines of all processes that work in a folder. */
function processesIn(place: string): readonly string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const line = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
        return line.includes(place) ? [line] : [];
      } catch {
        return [];
      }
    });
}

function runFolders(out: string): readonly string[] {
  return readdirSync(out).flatMap((experiment) =>
    readdirSync(join(out, experiment), { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(out, experiment, name)),
  );
}

function summaryIn(run: string): Summary {
  return JSON.parse(readFileSync(join(run, 'summary.json'), 'utf8')) as Summary;
}

test.each([
  [['rn'], "unknown command 'rn'", 'did you mean run?'],
  [['run', 'stick', '--nods', '3'], "unknown option '--nods'", 'did you mean --nodes?'],
  [['run', 'stck'], 'unknown protocol, system or file "stck"', 'did you mean stick?'],
  [['run', 'mine'], 'mine/slow.yaml:1:1: the file is empty', 'at least a name and protocols'],
  [['run', 'stick', '--on', 'loca'], 'unknown runner "loca"', 'did you mean local?'],
  [['run', 'stick', '--on', 'sim,sim'], 'the runner sim is given twice', '--repeat'],
  [
    ['run', 'stick', '--load', 'bth'],
    "'--load <loop>' argument 'bth' is invalid. It is one of open, closed, both",
    'did you mean both?',
  ],
  [['run', 'stick', '--repeat', '0'], "'--repeat <count>' argument '0' is invalid", 'lab run --help'],
  [['run', 'stick', '--rate', '100'], '--rate 100: load.rate: 100 has no unit', '100/s'],
  [['run', 'missing.yaml'], 'missing.yaml cannot be read (ENOENT)', 'experiments/'],
  [['run', 'min/slwo'], 'min/slwo cannot be read (ENOENT)', 'did you mean mine/slow.yaml?'],
  [['run', 'usualy'], 'unknown protocol, system or file "usualy"', 'did you mean experiments/usually.yaml?'],
  [['run', 'usually.yaml'], 'usually.yaml cannot be read (ENOENT)', 'did you mean experiments/usually.yaml?'],
  [['report', 'mien'], 'mien cannot be read (ENOENT)', 'did you mean mine?'],
  [['run', 'raft', '--plugin', 'mine/plugin.ts'], 'there is no such file', 'did you mean mine/plug-in.ts?'],
  [['run', 'raft', '--wan', './mine/wam.csv'], '--wan ./mine/wam.csv: network.wan: "mine/wam.csv"', 'mine/wan.csv?'],
  [['run', 'stick', 'missing.yaml'], 'missing.yaml cannot be read', 'the path of an experiment file'],
  [['run'], "missing required argument 'file|name'", 'lab run --help'],
])('%j is refused in two lines with exit code 3', async (argv, what, remedy) => {
  const { code, stdout, stderr } = await lab(argv);
  const [first = '', second = '', ...rest] = stderr.trimEnd().split('\n');
  expect({ code, stdout, rest }).toEqual({ code: 3, stdout: '', rest: [] });
  expect(first).toMatch(/^error: /);
  expect(first).toContain(what);
  expect(second).toMatch(/^ {2}hint: /);
  expect(second).toContain(remedy);
});

test('a folder for results that cannot be made is refused with exit code 4', async () => {
  const { code, stderr } = await lab(['run', 'stick', '--out', '/dev/null/results']);
  expect(code).toBe(4);
  expect(stderr).toContain('/dev/null/results');
});

test('results that are removed during a run are an ordinary error, and nothing is made again', async () => {
  const argv = ['run', 'raft', 'paxos', '--set', 'run.measure=60s', '--out', out('removed')];
  const ended = labIn(folder, argv);
  while (!existsSync(out('removed')) || !runFolders(out('removed')).some((run) => existsSync(join(run, 'plan.json'))))
    await sleep(5);
  rmSync(out('removed'), { recursive: true, maxRetries: 5 });
  const { code, stdout, stderr } = await ended;
  expect({ code, stdout }).toEqual({ code: 4, stdout: '' });
  expect(stderr).toMatch(/^error: .*raft-sim-1 was removed while its run went on\n {2}hint: run it again.*\n$/m);
  expect(existsSync(out('removed'))).toBe(false);
});

test('the list names every kind of thing, and the help shows examples', async () => {
  const list = await lab(['list']);
  expect(list.code).toBe(0);
  for (const name of [
    'protocols\n',
    'stick',
    'register',
    'isolate-leader',
    'linearizability',
    'commit.p99',
    'aws-5',
    'sim ',
    'local ',
  ])
    expect(list.stdout).toContain(name);
  const help = await lab(['run', '--help']);
  expect(help.code).toBe(0);
  expect(help.stdout).toContain('--wan <network>');
});

test('the simulator prints equal JSON for equal seeds, another for another, and keeps equal events', async () => {
  const argv = [
    'run',
    'stick',
    'raft',
    '--wan',
    'aws-5',
    '--json',
    '--set',
    'run.warmup=2s',
    '--set',
    'run.measure=3s',
    '--set',
    'faults=[{at: 1s, crash: n1, for: 1s}]',
  ];
  const one = await lab([...argv, '--out', out('one')]);
  const two = await lab([...argv, '--out', out('two')]);
  const other = await lab([...argv, '--out', out('three'), '--seed', 'other']);
  expect([one.code, two.code, other.code]).toEqual([0, 0, 0]);
  expect(two.stdout).toBe(one.stdout);
  expect(other.stdout).not.toBe(one.stdout);
  const { summaries } = JSON.parse(one.stdout) as { readonly summaries: readonly Summary[] };
  expect(summaries.map(({ plan }) => plan.label)).toEqual(['stick', 'raft']);
  for (const [index, run] of runFolders(out('one')).entries()) {
    const twin = runFolders(out('two'))[index] as string;
    expect(readFileSync(join(twin, 'events.ndjson'), 'utf8')).toBe(readFileSync(join(run, 'events.ndjson'), 'utf8'));
    expect(readdirSync(run).sort()).toEqual([
      'clock-error.csv',
      'environment.json',
      'events.ndjson',
      'histograms.json',
      'history.ndjson',
      'manifest.json',
      'plan.json',
      'samples.parquet',
      'summary.csv',
      'summary.json',
    ]);
  }
});

test('a leader that is killed comes back in a new life, and nothing that was answered is lost', async () => {
  const argv = [
    'run',
    'raft',
    '--on',
    'local',
    '--nodes',
    '3',
    '--rate',
    '100/s',
    '--out',
    out('crash'),
    '--set',
    'run.warmup=1s',
    '--set',
    'run.measure=5s',
    '--set',
    'faults=[{at: 1s, crash: leader, for: 1s}]',
  ];
  const { code, stdout, stderr } = await labIn(folder, argv);
  // The exit code is 2 on a machine that is too busy to measure. The events must be the same.
  expect([0, 2]).toContain(code);
  expect(stderr).not.toContain('error');
  expect(stdout).toContain('raft');
  const [run = ''] = runFolders(out('crash'));
  const summary = summaryIn(run);
  expect(summary.partial).toBe(false);
  expect(summary.verdicts.filter(({ valid }) => valid !== true)).toEqual([]);
  const events = [...readEvents(join(run, 'events.ndjson'))];
  const crashed = events.find((event) => event.type === 'fault' && event.phase === 'begin');
  expect(crashed).toMatchObject({ name: 'crash', nodes: [expect.stringMatching(/^n[123]$/)] });
  const [node] = (crashed as { readonly nodes: readonly string[] }).nodes;
  expect([...new Set(events.filter((event) => event.node === node).map(({ life }) => life))]).toEqual([1, 2]);
  expect(events.every(({ atMs }, index) => index === 0 || atMs >= (events[index - 1]?.atMs ?? 0))).toBe(true);
  expect(existsSync(join(run, 'work'))).toBe(false);
  expect(processesIn(out('crash'))).toEqual([]);
});

test('Ctrl-C ends the run, leaves no process, not even a stopped one, and marks what it keeps as partial', async () => {
  let signalled = false;
  let running = 0;
  const { code, stderr } = await labIn(
    folder,
    [
      'run',
      'stick',
      '--on',
      'local',
      '--wan',
      'aws-5',
      '--out',
      out('stopped'),
      '--set',
      'run.warmup=0s',
      '--set',
      'run.measure=60s',
      '--set',
      'faults=[{at: 0s, pause: n2, for: 50s}]',
    ],
    (text, pid) => {
      if (signalled || !text.includes('measuring')) return;
      signalled = true;
      void sleep(1_500).then(() => {
        running = processesIn(out('stopped')).length;
        process.kill(pid, 'SIGINT');
      });
    },
  );
  expect(code).toBe(130);
  // The lab itself, five nodes and the load generator.
  expect(running).toBe(7);
  expect(stderr).toContain('interrupted');
  const [run = ''] = runFolders(out('stopped'));
  expect(summaryIn(run)).toMatchObject({ partial: true });
  const events = [...readEvents(join(run, 'events.ndjson'))];
  expect(events.some((event) => event.type === 'action' && event.action.type === 'pause')).toBe(true);
  expect(processesIn(out('stopped'))).toEqual([]);
});

const hasTerminal = process.platform === 'linux' && existsSync('/usr/bin/script');
if (!hasTerminal) console.log('skipped: Ctrl-C in a terminal (it needs script of util-linux)');

test.skipIf(!hasTerminal)('in a terminal, Ctrl-C is answered while the list of runs is shown', async () => {
  const run = 'run stick --on sim --set run.measure=1000s --out terminal';
  // script(1) gives it a terminal, which has no size at first.
  const command = `stty rows 40 cols 100 && exec ${join(import.meta.dirname, '../../lab')} ${run}`;
  const child = spawn('/usr/bin/script', ['--quiet', '--return', '--command', command, '/dev/null'], { cwd: folder });
  let seen = '';
  let stopped = false;
  child.stdout.on('data', (chunk: Buffer) => {
    seen += chunk.toString();
    if (stopped || !seen.includes(' % ')) return;
    stopped = true;
    child.stdin.write('\u0003');
  });
  expect(
    await new Promise((resolve) => {
      child.on('close', resolve);
    }),
  ).toBe(130);
  expect(seen).toContain('sim stick: stopping (once more ends at once)');
});

test.each([
  ['whose reader has seen enough', ['conform', 'raft', '--seeds', '1000'], 'ok', null, 0],
  [
    'whose terminal was closed',
    ['run', 'stick', '--on', 'local', '--out', out('closed'), '--set', 'run.warmup=0s', '--set', 'run.measure=60s'],
    'measuring',
    'SIGHUP',
    130,
  ],
] as const)('a command %s ends in order', async (_, argv, until, signal, expected) => {
  const child = spawn(join(import.meta.dirname, '../../lab'), argv, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, TMPDIR: folder },
  });
  let seen = '';
  const hear = (chunk: Buffer) => {
    seen += chunk.toString();
    if (!seen.includes(until) || child.stdout.destroyed) return;
    child.stdout.destroy();
    child.stderr.destroy();
    if (signal !== null) child.kill(signal);
  };
  child.stdout.on('data', hear);
  child.stderr.on('data', hear);
  expect(
    await new Promise((resolve) => {
      child.on('close', resolve);
    }),
  ).toBe(expected);
  expect(processesIn(out('closed'))).toEqual([]);
  // Nobody reads the rest of its output, which is no bug.
  expect(readdirSync(folder).filter((name) => name.includes('bug'))).toEqual([]);
});

test('output that finds no space is an error', () => {
  const { status, stderr } = spawnSync('sh', ['-c', '"$0" list >/dev/full', join(import.meta.dirname, '../../lab')], {
    encoding: 'utf8',
  });
  expect([status, stderr]).toEqual([
    4,
    'error: the output cannot be written (ENOSPC)\n  hint: free some space, or write it elsewhere\n',
  ]);
});

test('when the lab itself is killed, its processes end, a stopped one too', async () => {
  let killed = false;
  let running = 0;
  const { code } = await labIn(
    folder,
    [
      'run',
      'stick',
      '--on',
      'local',
      '--wan',
      'aws-5',
      '--out',
      out('killed'),
      '--set',
      'run.warmup=0s',
      '--set',
      'run.measure=60s',
      '--set',
      'faults=[{at: 0s, pause: n2, for: 50s}]',
    ],
    (text, pid) => {
      if (killed || !text.includes('measuring')) return;
      killed = true;
      void sleep(1_500).then(() => {
        running = processesIn(out('killed')).length;
        process.kill(pid, 'SIGKILL');
      });
    },
  );
  expect({ code, running }).toEqual({ code: null, running: 7 });
  while (processesIn(out('killed')).length > 0) await sleep(50);
});

test('a port that is in use is named, with exit code 4, and no process is left', async () => {
  const place = (await findAddresses(['n1'], null)).get('n1') as { readonly host: string; readonly port: number };
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => {
    socket.bind(place.port, place.host, resolve);
  });
  const { code, stderr } = await labIn(folder, [
    'run',
    'stick',
    '--on',
    'local',
    '--out',
    out('ports'),
    '--port',
    String(place.port),
  ]);
  socket.close();
  expect(code).toBe(4);
  expect(stderr).toContain(`error: ${place.host}:${place.port}/udp, which n1 needs, is in use`);
  expect(processesIn(out('ports'))).toEqual([]);
});
