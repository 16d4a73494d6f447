// Prefix agreement: no two nodes, and no two lives of one node, ever commit different things at a slot. It compares the
// command (id and operation), the epoch of the position, the answer of the state machine, and what a client was told
// for that position. It keeps the first commit event of each slot. The order of events does not matter.

import type { CommandId } from '../../node/contract.ts';
import type { Reply } from '../../node/ports.ts';
import type { Check } from '../kinds.ts';
import { Spool } from '../spool/spool.ts';
import { commandInWords, commitWitness, Complaints, counted, sameCommand } from './complaints.ts';
import type { Committed } from './complaints.ts';

const NAME = { check: 'prefix-agreement', claim: 'agreement' } as const;
/**
 * Answers are kept until their slot is committed, and the oldest are dropped first. One to a read outside the log may
 * wait for ever.
 */
const MAX_EARLY = 10_000;

type Answer = { readonly atMs: number; readonly id: CommandId; readonly reply: Extract<Reply, { outcome: 'ok' }> };

export const prefixAgreement: Check = {
  name: NAME.check,
  summary: 'every node and every life commits the same command, epoch and value at each slot',
  claim: NAME.claim,
  begin(_plan, _model, swap) {
    const chosen = new Spool<Committed>(swap);
    let slots = 0;
    const early = new Map<CommandId, Answer>();
    const complaints = new Complaints();
    const compare = (first: Committed, { atMs, id, reply }: Answer) => {
      // A read outside the log is answered with the position it was evaluated after, which is another command's.
      if (first.command?.id !== id || (first.value === reply.value && first.at.epoch === reply.at.epoch)) return;
      complaints.add(() => ({
        because:
          `slot ${reply.at.slot}: the client of ${id} was told ${told(reply.value)} at epoch ${reply.at.epoch}, ` +
          `${first.node} committed it with ${told(first.value)} at epoch ${first.at.epoch}`,
        witness: [commitWitness(first), { atMs, id, reply }],
      }));
    };
    const choose = (event: Committed) => {
      slots++;
      chosen.set(event.at.slot, event);
      const answer = early.get(event.command?.id ?? '');
      if (answer?.reply.at.slot !== event.at.slot) return;
      early.delete(answer.id);
      compare(event, answer);
    };
    return {
      observe(event) {
        if (event.type === 'committed') {
          const first = chosen.get(event.at.slot);
          if (first === undefined) choose(event);
          else if (!agree(first, event))
            complaints.add(() => ({
              because: disagreement(first, event),
              witness: [commitWitness(first), commitWitness(event)],
            }));
        } else if (event.type === 'reply' && event.reply.outcome === 'ok') {
          const { atMs, id, reply } = event;
          const first = chosen.get(reply.at.slot);
          if (first !== undefined) return compare(first, { atMs, id, reply });
          early.set(id, { atMs, id, reply });
          if (early.size > MAX_EARLY) early.delete(early.keys().next().value ?? '');
        }
      },
      finish: () => complaints.verdict(NAME, `all nodes agree on ${counted(slots, 'slot')}`),
    };
  },
};

function agree(first: Committed, event: Committed): boolean {
  return first.at.epoch === event.at.epoch && first.value === event.value && sameCommand(first.command, event.command);
}

function disagreement(first: Committed, event: Committed): string {
  const side = (at: Committed) =>
    `${at.node}${at.life > 1 ? ` (life ${at.life})` : ''} committed ${commandInWords(at.command)} of epoch ` +
    `${at.at.epoch}`;
  if (sameCommand(first.command, event.command) && first.at.epoch === event.at.epoch) {
    return (
      `slot ${event.at.slot}: ${first.node} and ${event.node} applied ${commandInWords(event.command)} with ` +
      `different values, ${told(first.value)} and ${told(event.value)}`
    );
  }
  return `slot ${event.at.slot}: ${side(first)}, ${side(event)}`;
}

function told(value: string | null): string {
  return value === null ? 'nothing' : `'${value}'`;
}
