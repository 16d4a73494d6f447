// The load process: `node orchestrator/runners/load/main.ts CONFIG.json`. It starts before the run, begins to send at
// the run's time zero, and ends at the end of its input. Once a second it reports its own send lag, event-loop delay
// and processor time. Where there are several (team.ts), each gets its index as a second argument.

import { readFileSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { Probes } from '../../../netem/certificate.ts';
import { assert } from '../../../node/assert.ts';
import type { NodeId } from '../../../node/contract.ts';
import { ERROR_CODES, EXIT, LabError } from '../../errors.ts';
import type { ClientEvent, RunEvent, Workload } from '../../kinds.ts';
import { type Share, usesAutocannon } from '../../load/generators.ts';
import { WORKLOADS } from '../../workloads/all.ts';
import { splitLines } from '../lines.ts';
import { farOriginNs, openRunClock } from '../run/clock.ts';
import { LineFile } from '../run/event-file.ts';
import { type LoadConfig, type LoadMessage, MEASURE, MEMBERS, ORIGIN, PAUSED, RESUMED } from './config.ts';
import { type Loop, openLoop } from './open.ts';
import { Recent } from './recent.ts';
import { measureRoundTrips } from './round-trips.ts';
import { leadTeam } from './team.ts';

const AUDIT_MS = 1_000;
const FLUSH_MS = 100;
/** monitorEventLoopDelay() counts whole intervals of its own timer, so this is subtracted from its figures. */
const LOOP_RESOLUTION_MS = 5;

function say(message: LoadMessage): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

/** Writes events with their envelope, and counts what the audit and the progress line show. */
function openRecord(path: string, { index, count }: Share, now: () => number) {
  const file = new LineFile(path);
  const counts = { ok: 0, notOk: 0, sendLagMs: 0 };
  const recent = new Recent();
  let sequence = 0;
  let closed = false;
  const emit = (event: ClientEvent): void => {
    if (closed) return;
    const atMs = now();
    recent.observe(event, atMs);
    if (event.type === 'invoke') counts.sendLagMs = Math.max(counts.sendLagMs, atMs - event.intendedMs);
    else if (event.type === 'reply') {
      if (event.reply.outcome === 'ok') counts.ok++;
      else counts.notOk++;
    }
    file.write({ atMs, node: 'load', life: 0, sequence: index + count * sequence++, ...event });
  };
  /** For what is measured before the load begins. */
  const measured = (event: RunEvent): void => {
    if (!closed) file.write({ atMs: now(), node: 'load', life: 0, sequence: index + count * sequence++, ...event });
  };
  const close = (): void => {
    closed = true;
    file.close();
  };
  return { counts, recent, emit, measured, flush: () => file.flush(), close };
}

/** The registry, which is most of the lab, is loaded only for plug-ins: a run waits until this process is ready. */
async function findWorkload({ plugins, plan }: LoadConfig): Promise<Workload> {
  const workloads =
    plugins.length === 0
      ? WORKLOADS
      : (await (await import('../plugins/load.ts')).loadPlugins(plugins)).registry.workloads;
  const workload = workloads.find(({ name }) => name === plan.load.workload);
  assert(workload !== undefined, `the plan has an unknown workload ${plan.load.workload}`);
  return workload;
}

/** Reports how the load goes, and how well the generator itself kept up. */
function openAudit({ counts, recent, emit }: ReturnType<typeof openRecord>, loop: Loop, now: () => number) {
  const delay = monitorEventLoopDelay({ resolution: LOOP_RESOLUTION_MS });
  delay.enable();
  let cpu = process.cpuUsage();
  let sinceMs = now();
  const begin = (): void => {
    sinceMs = now();
    delay.reset();
  };
  const report = (): void => {
    const used = process.cpuUsage(cpu);
    const atMs = now();
    emit({
      type: 'generator',
      sendLagMs: counts.sendLagMs,
      loopDelayMs: Math.max(0, delay.max / 1e6 - LOOP_RESOLUTION_MS),
      cpuPct: (used.user + used.system) / 10 / Math.max(1, atMs - sinceMs),
      sessions: loop.sessions,
      capped: loop.capped,
    });
    say({
      type: 'progress',
      ok: counts.ok,
      notOk: counts.notOk,
      outstanding: loop.outstanding,
      ...recent.figures(atMs),
    });
    cpu = process.cpuUsage();
    sinceMs = atMs;
    counts.sendLagMs = 0;
    delay.reset();
  };
  return { begin, report };
}

async function generate(config: LoadConfig, eventsFile: string, share: Share): Promise<void> {
  const { plan } = config;
  const { now, moveOrigin } = openRunClock(farOriginNs());
  const workload = await findWorkload(config);
  const record = openRecord(eventsFile, share, now);
  const loop = usesAutocannon(plan)
    ? await (await import('./closed.ts')).openClosedLoop(config, workload, now, record.emit)
    : openLoop(config, workload, now, record.emit, share);
  const audit = openAudit(record, loop, now);
  let auditing: NodeJS.Timeout | undefined;
  let polling: NodeJS.Timeout | undefined;
  let closed = false;
  const close = async (): Promise<void> => {
    if (closed) return;
    closed = true;
    clearInterval(auditing);
    clearInterval(polling);
    if (now() > 0) audit.report();
    record.close();
    await loop.close();
  };
  const finish = async (): Promise<void> => {
    await close();
    say({ type: 'finished' });
  };
  let roundTrips: readonly Probes[] = [];
  const measure = async (): Promise<void> => {
    if (share.index === 0) roundTrips = await measureRoundTrips(plan, loop.ask, now);
    say({ type: 'measured' });
  };
  const begin = (): void => {
    loop.start();
    audit.begin();
    auditing = setInterval(audit.report, AUDIT_MS);
    polling = setInterval(() => {
      record.flush();
      // Every timeout is due by the end of the settle phase: a command that is open after it stays without an outcome.
      if (loop.finished || now() >= plan.warmupMs + plan.measureMs + plan.settleMs + FLUSH_MS) void finish();
    }, FLUSH_MS);
  };
  listen({
    originIs: (originNs) => {
      moveOrigin(originNs);
      for (const probes of roundTrips) record.measured({ type: 'certificate', phase: 'idle', ...probes });
      setTimeout(begin, Math.max(0, -now()));
    },
    measure: () => void measure(),
    membersAre: (members) => loop.membersAre(members),
    ended: () => void close().finally(() => process.exit(0)),
  });
  say({ type: 'ready' });
}

/** Follows the lines on stdin, which config.ts describes. */
function listen(told: {
  originIs(originNs: bigint): void;
  measure(): void;
  membersAre(members: readonly NodeId[]): void;
  ended(): void;
}): void {
  const paused = new Set<number>();
  // A stopped process cannot end by itself, and nobody else wakes it when the lab was killed.
  process.once('exit', () => {
    for (const pid of paused) wake(pid);
  });
  // A lab that was killed reads no more. Its end shows on stdin; what is written until then may be lost.
  process.stdout.on('error', () => undefined);
  process.stdin.setEncoding('utf8').on('end', () => told.ended());
  splitLines(process.stdin, (line) => {
    const [word, ...ids] = line.split(' ');
    if (word === ORIGIN) told.originIs(BigInt(ids[0] ?? ''));
    else if (word === MEASURE) told.measure();
    else if (word === MEMBERS) told.membersAre(ids);
    else if (word === PAUSED) paused.add(Number(ids[0]));
    else if (word === RESUMED) paused.delete(Number(ids[0]));
  });
}

function wake(pid: number): void {
  try {
    process.kill(pid, 'SIGCONT');
  } catch {
    // It has ended meanwhile.
  }
}

// The last line of stderr is what the lab shows.
process.on('uncaughtException', (error) => {
  if (error instanceof LabError) {
    process.stderr.write(`${error.message}\n`);
    process.exit(ERROR_CODES[error.code].exit);
  }
  process.stderr.write(`${error.stack ?? ''}\nload: a bug: ${error.message.split('\n')[0] ?? ''}\n`);
  process.exit(EXIT.bug);
});
const [configFile = '', member] = process.argv.slice(2);
const given = JSON.parse(readFileSync(configFile, 'utf8')) as LoadConfig;
const files = [given.eventsFile, ...(given.moreEventsFiles ?? [])];
const here = member === undefined ? (given.here ?? [...files.keys()]) : [Number(member)];
const [index = 0] = here;
if (here.length > 1) leadTeam(here, say);
else await generate(given, files[index] ?? '', { index, count: files.length });
