// What planning, figures and reports have to know of a system, made from its file.

import type { AnySubject, Expected, ExpectedLoad, Facts, Problem } from '../../node/contract.ts';
import { largestRoundTripMs, roundTripMs } from '../../node/kit/latency.ts';
import { majorityOf } from '../../node/kit/quorum.ts';
import { abilitiesOf } from './client-spec.ts';
import { filled, hasPlaceholder } from './placeholders.ts';
import type { SystemSpec } from './spec.ts';
import { OWN } from './system-file.ts';

export type System = AnySubject & { readonly name: string; readonly spec: SystemSpec };
export type SystemOptions = { readonly [option: string]: string | number | boolean | null };

/** Milliseconds of the largest round trip between members, as {rtt} has it. */
export function roundTripOf(facts: Facts): number {
  return Math.max(1, Math.ceil(largestRoundTripMs(facts)));
}

function isComputed(value: string | number | boolean): boolean {
  return typeof value === 'string' && hasPlaceholder(value);
}

export function systemOf(spec: SystemSpec): System {
  const { placesLeader, tellsLeader } = abilitiesOf(spec.client);
  const computed = Object.entries(spec.options).filter(([, value]) => isComputed(value));
  return {
    name: spec.name,
    summary: spec.summary,
    spec,
    defaults: {
      ...spec.options,
      ...Object.fromEntries(computed.map(([name]) => [name, 'auto'])),
      ...OWN,
      leader: null,
    },
    // It runs from its own disk, of which a crash takes nothing that the kernel has.
    survivesLostDisk: true,
    readsDiffer: spec.reads !== 'majority',
    leadership: () => (tellsLeader ? 'stable' : 'none'),
    resolve(options: SystemOptions, facts) {
      const values = {
        rtt: roundTripOf(facts),
        size: facts.members.length,
        failureDetection: facts.failureDetectionMs ?? null,
      };
      const numbers = computed.map(([name, template]) => {
        const given = options[name];
        const text = filled(String(template), values, (placeholder) => {
          throw new Error(`assertion: ${placeholder} was checked`);
        });
        return [name, given === 'auto' ? (Number.isNaN(Number(text)) ? text : Number(text)) : given];
      });
      return {
        options: { ...options, ...Object.fromEntries(numbers), leader: placesLeader ? facts.leader : null },
        problems: problemsOf(options),
      };
    },
    expected: (_options, facts, load) => expected(spec.reads, facts, load),
  };
}

function problemsOf(options: SystemOptions): readonly Problem[] {
  return Object.keys(OWN).flatMap((option): readonly Problem[] => {
    const value = options[option];
    return value === null || typeof value === 'string'
      ? []
      : [{ level: 'error', option, message: `is a path or a name, not ${JSON.stringify(value)}` }];
  });
}

/**
 * A write costs the way to the leader and the leader's way to its majority. Reads cost the same, or only the way to the
 * leader, or to the member that is asked. Disks are left out: what their flushes take is not known.
 */
function expected(reads: SystemSpec['reads'], facts: Facts, load: ExpectedLoad): Expected | null {
  const { client, entry, leader, operation, writesPerSecond = null } = load;
  if (leader === null) return null;
  const asked = roundTripMs(facts, client, entry);
  const led = asked + (entry === leader ? 0 : roundTripMs(facts, entry, leader));
  const votes = facts.members.map((member) => (member === leader ? 0 : roundTripMs(facts, leader, member)));
  const majority = votes.sort((a, b) => a - b)[majorityOf(facts.members.length) - 1] ?? 0;
  // The leader itself is never behind.
  if (operation === 'read' && reads === 'sync' && entry !== leader)
    return writesPerSecond === null ? null : behindLastWrite(led, majority, writesPerSecond / 1_000);
  const read = { majority: led + majority, leader: led, sync: led, member: asked }[reads];
  const ms = operation === 'read' ? read : led + majority;
  return [{ weight: 1, fromMs: ms, toMs: ms }];
}

/** Steps by which the exponential distribution of the last write's age is approached. */
const STEPS = 20;

/** The leader answers once its last write is committed. With Poisson arrivals the age of that write is exponential. */
function behindLastWrite(ledMs: number, commitMs: number, writesPerMs: number): Expected {
  const youngerThan = (ageMs: number) => 1 - Math.exp(-writesPerMs * ageMs);
  const ages = Array.from({ length: STEPS + 1 }, (_, step) => (commitMs * step) / STEPS);
  return [
    { weight: 1 - youngerThan(commitMs), fromMs: ledMs, toMs: ledMs },
    ...ages.slice(1).map((ageMs, step) => ({
      weight: youngerThan(ageMs) - youngerThan(ages[step] ?? 0),
      fromMs: ledMs + commitMs - ageMs,
      toMs: ledMs + commitMs - (ages[step] ?? 0),
    })),
  ];
}
