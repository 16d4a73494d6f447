// What a lab asks of its agent. The agent is built from the lab's own sources, so both always speak the same version.

import type { KeyOperation, NodeId } from '../../../node/contract.ts';
import type { ErrorCode } from '../../errors.ts';
import type { LabEvent, Machine, Plan, ShaperChoice, StartPhase } from '../../kinds.ts';
import type { DockerChoice } from '../docker/near-daemon.ts';
import type { TcAccessName } from '../docker/tc-access.ts';
import type { ClusterStatus, FaultBegun, Healed, Submitted } from '../live-cluster/control-protocol.ts';
import type { MachineCalls, MachineNote, OpenedPart, PartCalls, PartOrder } from '../machines/protocol.ts';

/** The volume of the agent. */
export const VOLUME = '/lab-agent';
/** Files of the client lie here, each under its absolute path. */
export const SENT = `${VOLUME}/sent`;
/** A volume that outlives the agent, if it was given one. */
export const KEPT = '/lab-kept';
/** The events of a run in their order, in the folder that comes back. */
export const EVENTS = 'agent-events.ndjson';

/** plugins: paths of the client. secrets: the variables that the clients of a system need. */
export type Job = {
  readonly plan: Plan;
  readonly plugins: readonly string[];
  readonly secrets: { readonly [name: string]: string };
};
export type Address = { readonly host: string; readonly port: number };
/** mounts: where the daemon's machine has the agent's volumes. */
export type Greeting = { readonly machine: Machine; readonly mounts: { readonly [inside: string]: string } };

/** What the agent tells before it answers. agoMs: a duration, because the two wall clocks differ. */
export type Note =
  | { readonly type: 'progress'; readonly text: string; readonly share: number }
  | { readonly type: 'reached'; readonly phase: StartPhase }
  | { readonly type: 'began'; readonly agoMs: number }
  | { readonly type: 'live'; readonly event: LabEvent }
  | { readonly type: 'said'; readonly line: string }
  | { readonly type: 'machine'; readonly note: MachineNote };

/** The question and the answer of each call. */
export type Calls = {
  /** url: the daemon as the user knows it. null: the socket does not lead to the agent's own daemon. */
  greet: [{ readonly url: string; readonly image: string; readonly choice: DockerChoice }, Greeting | null];
  ping: [null, void];
  chooseShaper: [string, ShaperChoice & { readonly tcAccess: TcAccessName | null }];
  run: [Job & { readonly purpose: 'run' | 'certify'; readonly live: boolean }, void];
  /** Ends the run or the cluster, as Ctrl-C does. */
  stop: [null, void];
  /** Holds a live cluster until `stop`. It is up at the phase `released`. */
  hold: [Job & { readonly name: string; readonly token: string }, void];
  status: [null, ClusterStatus];
  submit: [{ readonly op: KeyOperation; readonly at: NodeId | null }, Submitted];
  fault: [{ readonly words: readonly string[]; readonly planned: Plan['schedule'] }, FaultBegun];
  heal: [null, Healed];
  /** Tells what happens on its machine, as one of several, from the phase `placed` on and until it is called again. */
  listen: [null, void];
  machine: [{ readonly name: keyof MachineCalls; readonly question: unknown }, unknown];
  openPart: [Job & PartOrder, OpenedPart];
  part: [{ readonly name: keyof PartCalls; readonly question: unknown }, unknown];
};

/** One line of a response. */
export type Line =
  | { readonly note: Note }
  | { readonly answer: unknown }
  /** code null: a bug, whose hint is its stack. */
  | { readonly error: { readonly code: ErrorCode | null; readonly message: string; readonly hint: string } };

/** The header with the folder of an upload, or the address of a connection. */
export const TARGET = 'lab-target';
