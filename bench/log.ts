// Measures what a long history costs three real processes that compact their logs: the disk and memory of a node, the
// latency of commits while a log is being compacted, how long a killed node takes to come back, and the latency
// while a node that was away for long catches up by a snapshot.
//
//   node bench/log.ts [PROTOCOL] [COMMANDS] [KEYS] [VALUE_BYTES] [SECONDS]
//
// Batches first fill the log as fast as it goes. Then they go on at a steady rate for some seconds, beside single
// commands whose latency is measured: those that met a compaction at any node are compared with the others.

import { closeSync, existsSync, mkdtempSync, openSync, readdirSync, readSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Command, NodeId } from '../node/contract.ts';
import type { Reply } from '../node/ports.ts';
import { Processes } from '../test/processes.ts';

const [protocol = 'paxos', commands = '1000000', keys = '10000', valueBytes = '100', seconds = '60'] =
  process.argv.slice(2);
const CLIENTS = 2;
const BATCH = 250;
/** Of the steady load, for each client. */
const BATCH_EVERY_MS = 250;
const PROBES = 4;
const PROBE_EVERY_MS = 10;
const CATCH_UPS = 5;
const CALM_MS = 2000;
/** The others compact their logs several times meanwhile, so that only a snapshot helps. */
const MISSED_PER_KEY = 5;

type Probe = { readonly tookMs: number; readonly compacting: boolean };

const folder = mkdtempSync(join(tmpdir(), 'lab-bench-'));
const cluster = new Processes({ folder, protocol, count: 3 });
let asked = 0;
/** Leaders change on a busy machine, and nobody asks again here. */
let unanswered = 0;

const put = (id: string, number: number): Command => ({
  id,
  op: { type: 'put', key: `key${number % Number(keys)}`, value: String(number).padEnd(Number(valueBytes), '.') },
});

/** Sends batches, one after the other, until `isOver`. */
async function fill(entry: NodeId, client: string, everyMs: number, isOver: () => boolean): Promise<void> {
  for (let sequence = 1; !isOver(); sequence++) {
    const next = wait(everyMs);
    const batch = Array.from({ length: BATCH }, (_, index) => put(`${client}-${index}:${sequence}`, asked++));
    const { body } = await cluster.ask(entry, 'POST', '/commands', JSON.stringify(batch));
    unanswered += (JSON.parse(body) as readonly Reply[]).filter(({ outcome }) => outcome !== 'ok').length;
    await next;
  }
}

const isCompacting = () => cluster.ids.some((id) => existsSync(join(folder, id, 'log.compacted')));

async function probe(entry: NodeId, client: string, isOver: () => boolean): Promise<readonly Probe[]> {
  const probes: Probe[] = [];
  for (let sequence = 1; !isOver(); sequence++) {
    const before = isCompacting();
    const begunMs = performance.now();
    await cluster.submit(entry, put(`${client}:${sequence}`, sequence));
    probes.push({ tookMs: performance.now() - begunMs, compacting: before || isCompacting() });
    await wait(PROBE_EVERY_MS);
  }
  return probes;
}

function quantiles(probes: readonly Probe[]): string {
  const sorted = probes.map(({ tookMs }) => tookMs).sort((a, b) => a - b);
  const at = (share: number) => (sorted[Math.floor(share * sorted.length)] ?? NaN).toFixed(1);
  return `p50 ${at(0.5)}, p90 ${at(0.9)}, p99 ${at(0.99)} ms (${sorted.length} commits)`;
}

const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;

const diskBytes = (id: NodeId) =>
  readdirSync(join(folder, id)).reduce((sum, file) => {
    const stat = statSync(join(folder, id, file), { throwIfNoEntry: false });
    return sum + (stat?.size ?? 0);
  }, 0);

/** What the last compaction wrote is the first record of the log, whose length is in its header. */
function stateBytes(id: NodeId): number {
  const header = Buffer.alloc(16);
  const fd = openSync(join(folder, id, 'log'), 'r');
  readSync(fd, header, 0, header.length, 0);
  closeSync(fd);
  return header.readUInt32LE(8);
}

const slotOf = async (id: NodeId) =>
  (JSON.parse((await cluster.ask(id, 'GET', '/status')).body) as { commitSlot: number }).commitSlot;

try {
  await cluster.startAll();
  await cluster.submitUntilOk(cluster.ids, put('first:1', 1));
  const { leader } = JSON.parse((await cluster.ask('n1', 'GET', '/status')).body) as { leader: string | null };
  const entry = leader ?? 'n1';
  const clients = (count: number, name: string) => Array.from({ length: count }, (_, index) => `${name}${index}`);
  let mostDisk = 0;
  const watch = setInterval(() => {
    mostDisk = Math.max(mostDisk, diskBytes(entry));
  }, 20);

  const begunMs = performance.now();
  const isFull = () => asked >= Number(commands);
  await Promise.all(clients(CLIENTS, 'fill').map((client) => fill(entry, client, 0, isFull)));
  const filledSeconds = ((performance.now() - begunMs) / 1000).toFixed(0);
  console.log(`${protocol}: ${asked} commands on ${keys} keys in ${filledSeconds} s, ${unanswered} unanswered`);

  const endMs = performance.now() + Number(seconds) * 1000;
  const isLate = () => performance.now() >= endMs;
  const [probes] = await Promise.all([
    Promise.all(clients(PROBES, 'probe').map((client) => probe(entry, client, isLate))),
    ...clients(CLIENTS, 'steady').map((client) => fill(entry, client, BATCH_EVERY_MS, isLate)),
  ]);
  clearInterval(watch);
  console.log(`  commits during compactions: ${quantiles(probes.flat().filter(({ compacting }) => compacting))}`);
  console.log(`  commits at other times:     ${quantiles(probes.flat().filter(({ compacting }) => !compacting))}`);
  const state = stateBytes(entry);
  console.log(`  disk: at most ${megabytes(mostDisk)}, ${(mostDisk / state).toFixed(1)} times the state`);
  const usage = cluster.events(entry).filter((event) => event.type === 'usage');
  const halfway = usage[Math.floor(usage.length / 2)];
  console.log(
    `  memory: ${megabytes(halfway?.rssBytes ?? 0)} halfway, ${megabytes(usage.at(-1)?.rssBytes ?? 0)} at the end`,
  );

  const follower = cluster.ids.find((id) => id !== entry) ?? '';
  await wait(1000);
  const before = await slotOf(follower);
  await cluster.end(follower, 'SIGKILL');
  const killedMs = performance.now();
  await cluster.start(follower);
  const upMs = performance.now();
  await cluster.release(follower);
  while ((await slotOf(follower)) < before) await wait(5);
  const tookSeconds = (fromMs: number) => ((performance.now() - fromMs) / 1000).toFixed(2);
  console.log(
    `  restart: ${tookSeconds(killedMs)} s until slot ${before}, ${tookSeconds(upMs)} s of that with the log`,
  );

  const probesUntil = async (name: string, isOver: () => boolean) =>
    (await Promise.all(clients(PROBES, name).map((client) => probe(entry, client, isOver)))).flat();
  const calm: Probe[] = [];
  const catchingUp: Probe[] = [];
  for (let round = 0; round < CATCH_UPS; round++) {
    const calmUntilMs = performance.now() + CALM_MS;
    calm.push(...(await probesUntil(`calm${round}-`, () => performance.now() >= calmUntilMs)));
    await cluster.end(follower, 'SIGKILL');
    const enough = asked + MISSED_PER_KEY * Number(keys);
    await fill(entry, `missed${round}`, 0, () => asked >= enough);
    const goal = await slotOf(entry);
    await cluster.start(follower);
    let isThere = false;
    const probing = probesUntil(`beside${round}-`, () => isThere);
    await cluster.release(follower);
    while ((await slotOf(follower)) < goal) await wait(20);
    isThere = true;
    catchingUp.push(...(await probing));
  }
  console.log(`  commits while a node catches up: ${quantiles(catchingUp)}`);
  console.log(`  commits before that:             ${quantiles(calm)}`);
} finally {
  await cluster.close();
  rmSync(folder, { recursive: true });
}
