// Every built-in fault, in the order in which they are listed.

import type { Fault } from '../kinds.ts';
import { clockDrift, clockOffset, clockStep, clockStrobe, ntpAsymmetry, ntpLoss } from './clocks.ts';
import { detach, memory, throttle } from './containers.ts';
import { bridge, flapping, isolateLeader, majorityRing, partition } from './cuts.ts';
import { diskError, diskFull, slowDisk, wipe } from './disks.ts';
import { transferLeader } from './leadership.ts';
import { corrupt, duplicate, flakyLink, reorder } from './links.ts';
import { overload } from './load.ts';
import { addNode, promote, removeNode, replaceNode } from './membership.ts';
import { crash, pause, restart, start, stop } from './nodes.ts';

export const FAULTS: readonly Fault[] = [
  crash,
  stop,
  start,
  restart,
  pause,
  wipe,
  throttle,
  memory,
  detach,
  transferLeader,
  addNode,
  promote,
  removeNode,
  replaceNode,
  partition,
  isolateLeader,
  bridge,
  majorityRing,
  flapping,
  flakyLink,
  corrupt,
  duplicate,
  reorder,
  slowDisk,
  diskFull,
  diskError,
  clockOffset,
  clockStep,
  clockDrift,
  clockStrobe,
  ntpLoss,
  ntpAsymmetry,
  overload,
];
