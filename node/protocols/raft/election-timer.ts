// The randomized election timeout (paper §5.2), and when a leader was heard last.

import type { RaftEnv } from './messages.ts';
import { HEARTBEATS, timeoutMsOf } from './options.ts';

/** A timer that fires this little before its time is on time: clocks round. */
const CLOCK_RESOLUTION_MS = 0.01;
/** Time to process the messages that wait in the socket after this process stood still. */
const DRAIN_SOCKET_MS = 1;

export class ElectionTimer {
  readonly env: RaftEnv;
  readonly rangeMs: readonly [number, number];
  readonly heartbeatMs: number;
  timeoutMs = 0;
  sinceMs = 0;
  heardLeaderMs: number | null = null;

  constructor(env: RaftEnv) {
    this.env = env;
    this.rangeMs = timeoutMsOf(env.options);
    this.heartbeatMs = this.rangeMs[0] / HEARTBEATS;
  }

  /** Starts a new timeout, by default a random one. */
  start(timeoutMs: number = this.randomMs()): void {
    this.timeoutMs = timeoutMs;
    this.sinceMs = this.env.now();
    this.env.setTimer('election', timeoutMs);
  }

  randomMs(): number {
    const [least, most] = this.rangeMs;
    return least + this.env.random() * (most - least);
  }

  /**
   * Begins the timeout again, by default because of a message from the leader. The timer checks this when it fires:
   * resetting it for each message would cost more than handling the message.
   */
  restart(heardLeader = true): void {
    this.sinceMs = this.env.now();
    if (heardLeader) this.heardLeaderMs = this.sinceMs;
  }

  /** The timer has fired. Returns whether the timeout has passed; else the timer runs on. */
  hasPassed(): boolean {
    const leftMs = this.sinceMs + this.timeoutMs - this.env.now();
    if (leftMs > CLOCK_RESOLUTION_MS) this.env.setTimer('election', leftMs);
    else if (leftMs >= -this.heartbeatMs) return true;
    else {
      // This process stood still, and heartbeats of a live leader may wait in the socket: read them first.
      this.sinceMs += DRAIN_SOCKET_MS - leftMs;
      this.env.setTimer('election', DRAIN_SOCKET_MS);
    }
    return false;
  }

  /**
   * Whether a leader was heard within the shortest election timeout. Until that has passed, no other leader can have
   * been elected.
   */
  get hearsLeader(): boolean {
    return this.heardLeaderMs !== null && this.env.now() - this.heardLeaderMs < this.rangeMs[0];
  }
}
