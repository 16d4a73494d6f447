// A transfer of leadership lasts until another node leads, so that its outage can be told from ordinary gaps.

import type { NodeId } from '../../node/contract.ts';
import type { SubmissionPorts } from './reconfigure.ts';
import { leaderOf } from './targets.ts';
import type { View } from './targets.ts';

const LOOK_EVERY_MS = 50;
/** A machine gives up by itself, after an election timeout or so. */
const WITHIN_MS = 5_000;

/** Calls back once another node leads, or with false when that takes too long. */
export function awaitSuccessor(
  leader: NodeId | undefined,
  ports: Pick<SubmissionPorts, 'now' | 'at'>,
  done: (isLed: boolean) => void,
): void {
  const untilMs = ports.now() + WITHIN_MS;
  const look = (view: View): void => {
    const next = leaderOf(view);
    const isLed = next !== null && next !== leader;
    if (isLed || ports.now() >= untilMs) done(isLed);
    else ports.at(ports.now() + LOOK_EVERY_MS, look);
  };
  ports.at(ports.now() + LOOK_EVERY_MS, look);
}
