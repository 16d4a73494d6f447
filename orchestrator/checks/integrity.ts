// Integrity: everything that is committed was asked for. A client invoked each committed command with that operation. A
// repeated commit of a command answers what the first one did, or nothing once its session went on or is forgotten.
// Each life commits the slots 1, 2, 3 … without gaps. A command whose client was told `fail` is never committed.
//
// A put or an append answers the same when it is applied twice. That shows in later reads, which linearizability
// judges. It keeps one record for each command, and for each node one for each session.

import type { CommandId, NodeId, Operation } from '../../node/contract.ts';
import { MAX_SESSIONS, splitId } from '../../node/kv.ts';
import type { Check, LabEvent } from '../kinds.ts';
import type { Swap } from '../spool/spool.ts';
import { ByCommand } from './by-command.ts';
import { commandInWords, commitWitness, Complaints, counted, sameOperation } from './complaints.ts';
import type { Committed } from './complaints.ts';

const NAME = { check: 'integrity', claim: 'validity' } as const;

/** asked: the operation that the client invoked. committed: the first commit, kept until the invocation is seen. */
type Record = { asked: Operation | null; committed: Committed | null; failed: boolean };
type Life = { life: number; slot: number; readonly sessions: Map<string, { sequence: number; value: string | null }> };

class Integrity {
  readonly complaints = new Complaints();
  readonly #commands: ByCommand<Record>;
  readonly #lives = new Map<NodeId, Life>();
  #commits = 0;
  /** The number of committed commands whose invocation has not been seen. */
  #unasked = 0;

  constructor(swap: Swap | undefined) {
    this.#commands = new ByCommand<Record>(() => ({ asked: null, committed: null, failed: false }), swap);
  }

  invoked(id: CommandId, op: Operation): void {
    const record = this.#commands.toChange(id);
    if (record.asked === null && record.committed !== null) this.#unasked--;
    record.asked = op;
    if (record.committed !== null) this.#compare(record.committed, op);
  }

  failed(id: CommandId): void {
    const record = this.#commands.toChange(id);
    record.failed = true;
    if (record.committed !== null) this.#failedYetCommitted(record.committed);
  }

  committed(event: Committed): void {
    this.#commits++;
    const life = this.#life(event);
    if (event.at.slot !== life.slot + 1) {
      const before = life.slot;
      this.complaints.add(() => ({
        because: `${event.node} committed slot ${event.at.slot} after slot ${before} of its life ${event.life}`,
        witness: commitWitness(event),
      }));
    }
    life.slot = event.at.slot;
    if (event.command === null) return;
    this.#repeated(event, event.command.id, life);
    const record = this.#commands.get(event.command.id);
    if (record.asked !== null) this.#compare(event, record.asked);
    if (record.committed !== null) return;
    this.#commands.toChange(event.command.id).committed = event;
    if (record.asked === null) this.#unasked++;
    if (record.failed) this.#failedYetCommitted(event);
  }

  /** The life goes on behind this slot. Which answers its sessions hold is not known here. */
  restored(event: LabEvent & { readonly type: 'restored' }): void {
    const life = this.#life(event);
    life.slot = event.at.slot;
    life.sessions.clear();
  }

  finish(): void {
    if (this.#unasked === 0) return;
    for (const { asked, committed } of this.#commands.items) {
      if (asked !== null || committed === null) continue;
      this.complaints.add(() => ({
        because:
          `${committed.node} committed ${commandInWords(committed.command)} at slot ${committed.at.slot}, which no ` +
          'client asked for',
        witness: commitWitness(committed),
      }));
    }
  }

  get words(): string {
    return `each of ${counted(this.#commits, 'commit')} was asked for, and repeated ones answered the same`;
  }

  #life(event: Pick<Committed, 'node' | 'life'>): Life {
    let life = this.#lives.get(event.node);
    if (life === undefined || life.life !== event.life)
      this.#lives.set(event.node, (life = { life: event.life, slot: 0, sessions: new Map() }));
    return life;
  }

  #repeated(event: Committed, id: CommandId, life: Life): void {
    const parts = splitId(id);
    if (parts === null) return;
    const last = life.sessions.get(parts.session);
    if (last === undefined || last.sequence < parts.sequence) {
      life.sessions.set(parts.session, { sequence: parts.sequence, value: event.value });
      return;
    }
    const value = last.sequence === parts.sequence ? last.value : null;
    const mayBeForgotten = life.sessions.size > MAX_SESSIONS;
    if (event.value === value || (mayBeForgotten && event.value === null)) return;
    this.complaints.add(() => ({
      because:
        `${event.node} applied ${commandInWords(event.command)} again at slot ${event.at.slot}: it answered ` +
        `'${event.value}' after '${value}'`,
      witness: commitWitness(event),
    }));
  }

  #compare(event: Committed, asked: Operation): void {
    if (event.command === null || sameOperation(event.command.op, asked)) return;
    this.complaints.add(() => ({
      because:
        `${event.node} committed ${commandInWords(event.command)} at slot ${event.at.slot}, but its client asked ` +
        'for something else',
      witness: { asked, committed: commitWitness(event) },
    }));
  }

  #failedYetCommitted(event: Committed): void {
    this.complaints.add(() => ({
      because:
        `${event.node} committed ${commandInWords(event.command)} at slot ${event.at.slot}, though its client was ` +
        'told that it failed',
      witness: commitWitness(event),
    }));
  }
}

export const integrity: Check = {
  name: NAME.check,
  summary:
    'every committed command was invoked by a client, answers the same when it is repeated, and slots have no gaps',
  claim: NAME.claim,
  begin(_plan, _model, swap) {
    const integrity = new Integrity(swap);
    return {
      observe(event) {
        if (event.type === 'committed') integrity.committed(event);
        else if (event.type === 'restored') integrity.restored(event);
        else if (event.type === 'invoke' || event.type === 'submitted')
          integrity.invoked(event.command.id, event.command.op);
        else if ((event.type === 'reply' || event.type === 'answered') && event.reply.outcome === 'fail')
          integrity.failed(event.id);
      },
      finish() {
        integrity.finish();
        return integrity.complaints.verdict(NAME, integrity.words);
      },
    };
  },
};
