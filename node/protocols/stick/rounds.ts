// The round clock of the repaired variants: when a node enters a round, and its phases. The clock alone is not
// enough: if it jumped ahead by an hour, the node would promise a round 3,600 rounds away and be silent for an hour. So
// a node enters a round, and votes in it, only after it has heard a majority in the previous round or later.
//
// A leader that can propose has heard a majority, and its messages tell all others so. A node that cannot report, or
// does not hear from the leader in time, sends `hello`, which promises nothing. Rounds are entered in ascending order.
// Safety depends on none of this, and nothing of it is durable.

import type { NodeId } from '../../contract.ts';
import { haveMajorities } from './configurations.ts';
import { Leaders } from './leaders.ts';
import type { State, StickEnv } from './state.ts';

/** If a node claims a round more than FAR_ROUNDS ahead, its clock may be wrong: that counts for HEARD_ROUNDS only. */
const FAR_ROUNDS = 16;
const HEARD_ROUNDS = 2;

/** The last round in which a node was heard. It counts until this node's clock is past round `until`. */
type Heard = { readonly round: number; readonly until: number };

export class Rounds {
  readonly env: StickEnv;
  readonly state: State;
  /** The round by the wall clock, which may go back. */
  clockRound = -1;
  /** The round that this node has entered, and its leader. Null before the first round. */
  round = 0;
  leader: NodeId | null = null;
  /** The round led by this node in which Phase One has begun, until it has proposed. */
  phaseOne = 0;
  /** The last round led by this node in which Phase Two has begun. */
  phaseTwo = 0;
  leaders = new Leaders();
  heard = new Map<NodeId, Heard>();
  /** The last round in which a leader said that it has heard a majority. */
  majority: Heard = { round: 0, until: 0 };

  constructor(parts: Pick<Rounds, 'env' | 'state'>) {
    this.env = parts.env;
    this.state = parts.state;
  }

  leaderOf(round: number): NodeId {
    return this.leaders.of(round, this.state.members, (id) => this.env.address(id));
  }

  /** Reads the clock. Returns whether that is in another round now. */
  advance(): boolean {
    const { env } = this;
    const { times } = this.state;
    const clockRound = Math.floor(env.wallClock() / times.roundMs);
    if (clockRound === this.clockRound) return false;
    this.clockRound = clockRound;
    env.setAlarm('round', (clockRound + 1) * times.roundMs);
    return true;
  }

  /** Returns whether this node has entered the round of its clock just now. */
  enter(): boolean {
    const { clockRound, env } = this;
    const { times } = this.state;
    if (clockRound <= this.round || !this.state.isActiveMember || !this.hasHeardMajority(clockRound)) return false;
    this.round = clockRound;
    this.phaseOne = 0;
    this.leader = this.leaderOf(clockRound);
    if (this.leader === env.self) env.setAlarm(`propose:${clockRound}`, clockRound * times.roundMs + times.slackMs);
    return true;
  }

  alarm(name: string): void {
    if (name === `propose:${this.round}`) this.phaseOne = this.round;
    else if (name === `count:${this.round}`) this.phaseTwo = this.round;
  }

  endPhaseOne(): void {
    this.phaseOne = 0;
  }

  awaitPhaseTwo(): void {
    const { env, round } = this;
    const { times } = this.state;
    if (env.options.phaseTwo === 'event') this.phaseTwo = round;
    else env.setAlarm(`count:${round}`, round * times.roundMs + times.countMs);
  }

  /** Votes count from Phase Two of their round on. */
  mayCount(round: number): boolean {
    return round !== this.round || this.phaseTwo === round;
  }

  sendHello(to = this.state.others): void {
    const hello = { round: this.clockRound, confirmed: this.state.confirmedRef };
    if (this.state.hasVote || this.state.recovery === null) this.env.sendBeforeDurable(to, { hello });
    else this.state.send(to, { hello: { ...hello, recovery: this.state.recovery.number } });
  }

  noteHeard(from: NodeId, round: number): void {
    this.heard.set(from, this.#later(this.heard.get(from), round));
  }

  /** With the fast path, a leader's message does not show that it has heard a majority. */
  noteMajority(round: number): void {
    if (this.env.options.fastPath) return;
    this.majority = this.#later(this.majority, round);
    if (round >= this.clockRound) this.env.clearTimer('hello');
  }

  #later(before: Heard | undefined, round: number): Heard {
    const { clockRound } = this;
    if (before !== undefined && round < before.round && clockRound <= before.until) return before;
    return { round, until: round > clockRound + FAR_ROUNDS ? clockRound + HEARD_ROUNDS : Infinity };
  }

  #counts(heard: Heard | undefined, round: number): boolean {
    return heard !== undefined && heard.round >= round - 1 && this.clockRound <= heard.until;
  }

  /**
   * Whether a majority, this node included, was heard in the round before or later. Any active configuration will do,
   * because the members of the newest may not have started yet.
   */
  hasHeardMajority(round: number): boolean {
    return (
      this.#counts(this.majority, round) ||
      this.state.activeConfigurations.some((configuration) =>
        haveMajorities([configuration], (id) => id === this.env.self || this.isHeard(id, round)),
      )
    );
  }

  isHeard(id: NodeId, round: number): boolean {
    return this.#counts(this.heard.get(id), round);
  }
}
