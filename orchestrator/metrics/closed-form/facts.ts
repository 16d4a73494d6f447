// What a closed form has to know of a plan: the members, the distances, how exact the clocks are, and how slow the disk
// is.

import type { Certificate } from '../../../netem/certificate.ts';
import { linksAt } from '../../../netem/schedule.ts';
import type { Facts } from '../../../node/contract.ts';
import type { Plan } from '../../kinds.ts';
import { membersOf } from '../../members.ts';
import { idleErrorMs } from '../network-certificate.ts';

export type FactsPlan = Pick<
  Plan,
  | 'nodes'
  | 'leader'
  | 'links'
  | 'frameBytes'
  | 'warmupMs'
  | 'measureMs'
  | 'settleMs'
  | 'fsyncMs'
  | 'shaper'
  | 'linkSchedule'
> & {
  readonly load: Pick<Plan['load'], 'clients'>;
};

/**
 * Links are those at the begin of the measure window. realFsyncMs: the duration of a flush where the plan says 'real'.
 * certificate: the delays that the idle links achieved; null where they are as planned. older: of a run of release
 * 0.1.0.
 */
export function factsOf(
  plan: FactsPlan,
  realFsyncMs: number,
  certificate: Certificate | null = null,
  older = false,
): Facts {
  const errorMs = idleErrorMs(certificate, plan.shaper, older);
  const links = linksAt(plan.links, plan.linkSchedule?.tracks ?? [], plan.warmupMs);
  const places = [...new Set([...plan.nodes.map(({ id }) => id), ...plan.load.clients.map(({ region }) => region)])];
  const oneWayMs = Object.fromEntries(
    places.map((from) => [
      from,
      Object.fromEntries(
        places.map((to) => [to, from === to ? 0 : Math.max(0, (links[from]?.[to]?.delayMs ?? 0) + errorMs(from, to))]),
      ),
    ]),
  );
  return {
    members: membersOf(plan),
    regions: Object.fromEntries(plan.nodes.map(({ id, region }) => [id, region])),
    leader: plan.leader,
    oneWayMs,
    clockErrorMs: clockErrorMs(plan),
    fsyncMs: plan.fsyncMs === 'real' ? realFsyncMs : plan.fsyncMs,
    frameBytes: plan.frameBytes,
  };
}

/**
 * How far a clock can be off: its first offset, and its drift over the whole run or between two NTP polls. A poll has
 * an error of its own, for which three standard deviations are allowed.
 */
function clockErrorMs(plan: FactsPlan): number {
  const runMs = plan.warmupMs + plan.measureMs + plan.settleMs;
  return Math.max(
    0,
    ...plan.nodes.map(({ clock: { offsetMs, driftPpm, ntp } }) => {
      const driftsForMs = ntp === null ? runMs : ntp.pollMs;
      return Math.abs(offsetMs) + Math.abs(driftPpm) * 1e-6 * driftsForMs + (ntp === null ? 0 : 3 * ntp.errorMs);
    }),
  );
}
