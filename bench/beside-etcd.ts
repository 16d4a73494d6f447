// Compares the lab's Raft with etcd under etcd's own load generator, which takes less of a small machine than the lab's
// client of etcd does. Both run in turn, and each figure is the median of the pairs.
//
//   node bench/beside-etcd.ts BENCHMARK [PAIRS]      BENCHMARK: the program of go.etcd.io/etcd/v3/tools/benchmark

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Summary } from '../orchestrator/kinds.ts';

const [benchmark = 'benchmark', pairs = '5'] = process.argv.slice(2);
const HOSTS = ['127.0.9.1', '127.0.9.2', '127.0.9.3'];
const ELECTED_WITHIN_MS = 3_000;
const MEASURED_SECONDS = 5;
const MS_PER_TICK = 10;

/** cpuMs: of all nodes together, for one commit. */
type Figures = { readonly perSecond: number; readonly cpuMs: number };

function ofRaft(folder: string, clients: number): Figures {
  const file = join(import.meta.dirname, '../experiments/throughput.yaml');
  const sweep = `sweep={ load.connections: [${clients}] }`;
  const argv = ['run', file, '--on', 'local', '--json', '--set', sweep];
  const { stdout } = spawnSync(join(import.meta.dirname, '../lab'), argv, { cwd: folder, encoding: 'utf8' });
  const { metrics } = (JSON.parse(stdout) as { summaries: [Summary] }).summaries[0];
  return { perSecond: metrics['throughput']?.value ?? NaN, cpuMs: metrics['cpuSecondsPer1000Commits']?.value ?? NaN };
}

function startMember(folder: string, host: string): ChildProcess {
  const flags = [
    `--name=${host}`,
    `--initial-cluster=${HOSTS.map((each) => `${each}=http://${each}:2380`).join(',')}`,
    ...['listen', 'initial-advertise'].map((what) => `--${what}-peer-urls=http://${host}:2380`),
    ...['listen', 'advertise'].map((what) => `--${what}-client-urls=http://${host}:2379`),
  ];
  return spawn('etcd', flags, { cwd: folder, stdio: 'ignore' });
}

function cpuMsOf(members: readonly ChildProcess[]): number {
  const ticks = members.flatMap(({ pid }) => readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 15));
  return MS_PER_TICK * ticks.reduce((sum, each) => sum + Number(each), 0);
}

/** Returns the puts per second. */
function put(clients: number, total: number): number {
  const where = [`--endpoints=${HOSTS.map((host) => `${host}:2379`).join(',')}`, '--target-leader', '--conns=1'];
  const what = [`--clients=${clients}`, 'put', '--key-space-size=10000', `--total=${total}`];
  const printed = execFileSync(benchmark, [...where, ...what], { encoding: 'utf8', stdio: 'pipe' });
  return Number(/Requests\/sec:\s*([\d.]+)/.exec(printed)?.[1]);
}

async function ofEtcd(folder: string, clients: number): Promise<Figures> {
  const members = HOSTS.map((host) => startMember(folder, host));
  try {
    await wait(ELECTED_WITHIN_MS);
    const total = Math.round(MEASURED_SECONDS * put(clients, 500 + 30 * clients));
    const beforeMs = cpuMsOf(members);
    return { perSecond: put(clients, total), cpuMs: (cpuMsOf(members) - beforeMs) / total };
  } finally {
    await Promise.all(members.filter((member) => member.kill('SIGKILL')).map((member) => once(member, 'exit')));
  }
}

for (const clients of [1, 16, 64, 256]) {
  const measured: (readonly [raft: Figures, etcd: Figures])[] = [];
  while (measured.length < Number(pairs)) {
    const folder = mkdtempSync(join(tmpdir(), 'lab-bench-'));
    measured.push([ofRaft(folder, clients), await ofEtcd(folder, clients)]);
    rmSync(folder, { recursive: true });
  }
  const median = (of: (raft: Figures, etcd: Figures) => number) =>
    measured.map((pair) => of(...pair)).sort((a, b) => a - b)[measured.length >> 1] ?? NaN;
  const compared = (figure: keyof Figures, digits: number) =>
    `${median((raft) => raft[figure]).toFixed(digits)} and ${median((_, etcd) => etcd[figure]).toFixed(digits)}, ` +
    `ratio ${median((raft, etcd) => raft[figure] / etcd[figure]).toFixed(2)}`;
  console.log(`${clients} clients: commits/s ${compared('perSecond', 0)}; processor ms ${compared('cpuMs', 3)}`);
}
