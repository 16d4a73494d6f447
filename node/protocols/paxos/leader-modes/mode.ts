// The rules in which the values of the option `leader` differ. candidacy.ts applies them. They serve progress alone:
// Paxos is safe whoever begins a ballot, and whenever.

import type { NodeId } from '../../../contract.ts';
import type { Acceptor } from '../acceptor.ts';
import type { Configurations } from '../configurations.ts';
import type { FailureDetector } from '../failure-detector.ts';
import type { Learner } from '../learner.ts';
import type { Membership } from '../membership.ts';
import type { PaxosEnv, Settings } from '../options.ts';
import type { Proposer } from '../proposer.ts';

export type ModeParts = {
  readonly env: PaxosEnv;
  readonly options: Settings;
  readonly configurations: Configurations;
  readonly learner: Learner;
  readonly acceptor: Acceptor;
  readonly proposer: Proposer;
  readonly detector: FailureDetector;
  readonly membership: Membership;
};

/** A mode leaves out the events that do not concern it. */
export interface LeaderMode {
  /** Whether one proposer is distinguished. It sends heartbeats, and the others forward their commands to it. */
  readonly hasLeader: boolean;
  /** Whether another node replaces a leader that has failed or lost its quorum. */
  readonly isElected: boolean;
  /** Whether a working leader is protected from candidates that merely do not hear it. */
  readonly isSticky: boolean;
  /** Why this node does not take commands now; null if it does. */
  readonly refusal: 'not-leader' | 'no-quorum' | null;
  /** `isNew` is true if the node's log is empty. */
  campaignsAtStart(isNew: boolean): boolean;
  /** Called when a higher ballot has ended this node's. Returns what the node does next. */
  onPreempted(): 'campaign' | 'follow' | 'wait';
  /** Restarts the time after which this node campaigns. */
  waitForLeader?(): void;
  /** Another proposer is at work. */
  onRival?(): void;
  /** A value was chosen in this node's ballot. */
  onChosen?(): void;
  /** Called once per period. */
  tick?(): void;
  /** Called at the end of each turn. */
  wantsBallot?(): boolean;
  /** Called when the timer `backOff` fires. Returns whether to campaign. */
  endBackOff?(): boolean;
  /** The nodes that may give this one its vote back after it has lost its disk. */
  readonly helpers: readonly (NodeId | null)[];
}
