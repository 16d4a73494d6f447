// What the crash of a leader should cost on a given network. The protocol describes its elections, a seeded Monte Carlo
// simulation plays them on the links of the plan, and the winner then needs a quorum for its first commit.

import type { AnySubject, Facts, NodeId } from '../../../node/contract.ts';
import type { ExpectedOutage } from '../../kinds.ts';
import { mixtureMean } from '../closed-form/mixture.ts';
import { closedFormMs, elections, type ElectionOptions } from './election-trials.ts';

export type ElectionInput = {
  readonly protocol: AnySubject;
  readonly options: unknown;
  readonly facts: Facts;
  /** The leader that crashes. */
  readonly leader: NodeId;
  readonly ratePerSecond: number | null;
};

const TRIALS = 10_000;
const SEED = 'expected';
/** Delay of a member that is down: no quorum waits for it. */
const NEVER_MS = 1e9;
const known = new Map<string, ExpectedOutage>();
const MOST_KNOWN = 100;

/**
 * Returns null where the protocol does not describe its elections, or where too few members are left for one. trials: a
 * few thousand are enough to choose between candidates.
 */
export function expectedOutage(input: ElectionInput, trials = TRIALS): ExpectedOutage | null {
  const { protocol, options, facts, leader, ratePerSecond } = input;
  const stated = protocol.election?.(options, facts) ?? null;
  const live = facts.members.filter((member) => member !== leader);
  if (stated === null || live.length === facts.members.length || live.length < stated.votes) return null;
  const key = JSON.stringify([protocol.name, stated, options, facts, leader, ratePerSecond, trials]);
  const found = known.get(key);
  if (found !== undefined) return found;
  const order = [...live, leader];
  const oneWayMs = (from: number, to: number) => facts.oneWayMs[order[from] ?? '']?.[order[to] ?? ''] ?? 0;
  const model: ElectionOptions = {
    servers: facts.members.length,
    live: live.length,
    timeoutMs: stated.timeoutMs,
    preVote: stated.preVote,
    sticky: stated.sticky ?? false,
    ballots: stated.ballots,
    votes: stated.votes,
    oneWayMs,
    candidateWaitMs: facts.fsyncMs,
    voterWaitMs: facts.fsyncMs,
    ageMs: [0, stated.heartbeatMs],
    commandsPerSecond: ratePerSecond,
  };
  const commits = live.map((winner) => firstCommitMs(input, winner));
  const played = elections(model, trials, SEED);
  const periodMs = protocol.tick?.(options)?.periodMs ?? 0;
  const sorted = played
    .map((election, trial) =>
      election === null ? Infinity : election.ms + (commits[election.winner] ?? 0) + clockMs(periodMs, trial),
    )
    .sort((a, b) => a - b);
  const ended = (ms: number | undefined) => (ms !== undefined && Number.isFinite(ms) ? ms : null);
  const at = (share: number) => ended(sorted[Math.min(trials - 1, Math.floor(share * trials))]);
  const formMs = closedFormMs({ ...model, ...uniformDelay(live, facts) });
  const result: ExpectedOutage = {
    meanMs: ended(sorted.reduce((sum, ms) => sum + ms, 0) / trials),
    p5Ms: at(0.05),
    p50Ms: at(0.5),
    p95Ms: at(0.95),
    closedFormMs:
      formMs === null ? null : ended(formMs + commits.reduce((sum, ms) => sum + ms, 0) / commits.length + periodMs),
  };
  if (known.size >= MOST_KNOWN) known.clear();
  known.set(key, result);
  return result;
}

/**
 * What an outage costs more where commands are committed by the clock: the last commit was up to a period before the
 * crash, and the first commands wait for a whole period, not for half of one.
 */
function clockMs(periodMs: number, trial: number): number {
  return periodMs * (0.5 + ((trial * GOLDEN) % 1));
}
/** Its multiples are spread evenly between 0 and 1. */
const GOLDEN = 0.618034;

/** The closed form may hold only where all delays are alike. */
function uniformDelay(live: readonly NodeId[], { oneWayMs }: Facts): Pick<ElectionOptions, 'oneWayMs'> | null {
  const delays = live.flatMap((from) => live.filter((to) => to !== from).map((to) => oneWayMs[from]?.[to] ?? 0));
  const [least, most] = [Math.min(...delays), Math.max(...delays)];
  return most - least <= ALIKE * most ? { oneWayMs: [least, most] } : null;
}

const ALIKE = 0.05;

/**
 * How long the winner needs to commit a command that waits there, with the crashed leader in no quorum; 0 where the
 * protocol states no latency.
 */
function firstCommitMs({ protocol, options, facts, leader, ratePerSecond }: ElectionInput, winner: NodeId): number {
  const row = (from: string) =>
    Object.fromEntries(
      Object.entries(facts.oneWayMs[from] ?? {}).map(([to, ms]) => [
        to,
        from !== to && (from === leader || to === leader) ? NEVER_MS : ms,
      ]),
    );
  const without: Facts = {
    ...facts,
    oneWayMs: Object.fromEntries(Object.keys(facts.oneWayMs).map((from) => [from, row(from)])),
  };
  const expected =
    protocol.expected?.(options, without, {
      client: winner,
      entry: winner,
      leader: winner,
      atFollower: 'forward',
      ratePerSecond,
    }) ?? null;
  const ms = expected === null ? 0 : mixtureMean(expected);
  return ms < NEVER_MS ? ms : Infinity;
}
