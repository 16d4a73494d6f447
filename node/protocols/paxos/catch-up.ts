// Fetches decided values for a learner that lags. Messages tell how far their sender knows every slot decided, and a
// node that is behind asks one that is ahead. It asks once per period, and at once after an answer that brought
// progress. An answer without progress causes no new question, or duplicated messages would multiply.
//
// A gap before a decided slot is a lost proposal. It is asked for at once and alone: a long answer takes many
// datagrams, of which a lossy link loses one, and a node that falls a whole window behind can accept nothing.

import type { NodeId } from '../../contract.ts';
import { CatchingUp } from '../../kit/catching-up.ts';
import { pageOf } from '../../kit/pages.ts';
import { Repeats } from '../../kit/repeats.ts';
import type { Learner } from './learner.ts';
import { type Learn, rangesOf } from './messages.ts';
import type { PaxosEnv } from './options.ts';
import type { Proposal } from './values.ts';

/** The most values in one answer; the size of a message may allow fewer. */
const PAGE = 1024;
/**
 * Periods to wait before asking again. Later slots cannot be committed before the missing ones, so it does not grow.
 */
const PATIENCE = 1;

export class CatchUp {
  readonly env: PaxosEnv;
  readonly learner: Learner;
  /** The node that last reported more decided slots than this one knows. */
  ahead: { readonly from: NodeId; readonly to: number } | null = null;
  /** The last slot known to be decided at the last tick. Newer decisions are usually on their way here already. */
  goal = 0;
  /** Whether a question of this period has brought no progress yet. */
  isAsking = false;
  pace = new CatchingUp(PAGE, PATIENCE);
  readonly repeats = new Repeats();

  constructor(env: PaxosEnv, learner: Learner) {
    this.env = env;
    this.learner = learner;
  }

  noteProgress(from: NodeId, decidedTo: number): void {
    if (decidedTo <= this.learner.decidedTo) return;
    this.ahead = { from, to: decidedTo };
    if (this.learner.hasGap && !this.isAsking) this.ask(from);
  }

  ask(from: NodeId): void {
    const { most } = this.pace;
    this.isAsking = true;
    const [gaps] = rangesOf(this.learner.gaps(most), this.env.maxMessageBytes);
    this.env.send(from, { type: 'learn', from: this.learner.decidedTo + 1, most, ...(gaps && { gaps }) });
  }

  answer(from: NodeId, { from: first, most, gaps = [[first, Infinity]] }: Learn): void {
    const wanted: Proposal[] = [];
    for (const [start, last] of gaps)
      wanted.push(...this.learner.valuesFrom(start, Math.min(last - start + 1, Math.min(most, PAGE) - wanted.length)));
    const values = pageOf(wanted, this.env.maxMessageBytes);
    const last = values.at(-1);
    if (last === undefined || !this.repeats.admit(from, first, last.slot, this.env.now())) return;
    this.env.send(from, { type: 'learnReply', decidedTo: this.learner.decidedTo, values });
  }

  /** `before` is how far this node knew every slot decided before this answer. */
  answered(from: NodeId, decidedTo: number, before: number): void {
    if (this.learner.decidedTo > before) {
      this.pace.answered();
      this.isAsking = false;
    }
    if (this.learner.decidedTo > before && this.learner.decidedTo < decidedTo) this.ask(from);
    else this.noteProgress(from, decidedTo);
  }

  tick(): void {
    const { decidedTo } = this.learner;
    this.isAsking = false;
    if (this.ahead !== null && this.ahead.to <= decidedTo) this.ahead = null;
    if (this.pace.isDue(decidedTo, decidedTo < this.goal) && this.ahead !== null) this.ask(this.ahead.from);
    this.goal = this.ahead?.to ?? 0;
  }
}
