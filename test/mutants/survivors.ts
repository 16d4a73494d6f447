// Mutants that no check can kill, and why.

import { type Explained, survivor } from './explained.ts';
import { MORE_SURVIVORS } from './more-survivors.ts';
import type { Mutant } from './mutate.ts';

export const SURVIVORS: readonly Explained[] = [
  ...MORE_SURVIVORS,
  survivor(
    'paxos/candidacy.ts',
    'this.highestBallot = this.acceptor.promised;',
    'this.highestBallot = this.acceptor.promised;',
    ';',
    'equivalent: new ballots lie above the promise too',
  ),
  survivor(
    'paxos/commander.ts',
    'this.announcedTo = this.learner.decidedTo;',
    'this.announcedTo = this.learner.decidedTo;',
    ';',
    'harmless: at most one decision is announced that the others know',
  ),
  survivor(
    'paxos/messages.ts',
    'for (const slot of slots.length > 1 ? slots.toSorted((a, b) => a - b) : slots) {',
    'slots.length > 1',
    'slots.length >= 1',
    'equivalent: one slot is sorted already',
  ),
  survivor(
    'paxos/process.ts',
    'this.advance();',
    "this.advance(); if (this.proposer.phase === 'preparing')…",
    "if (this.proposer.phase === 'preparing') this.scout.prepareOthers();…",
    'harmless: the candidate asks from an earlier slot, and asks again in a later period',
  ),
  survivor(
    'raft/configurations.ts',
    'return this.all.length < before;',
    'this.all.length < before',
    'this.all.length <= before',
    'equivalent: the result only says whether to compute the peers again, and the same configurations give the same ' +
      'peers',
  ),
  survivor(
    'raft/configurations.ts',
    'return this.current.length > 0 && this.current.every(({ members }) => members.filter(has).length >= ' +
      'majorityOf(members.length));',
    'this.current.length > 0',
    'this.current.length >= 0',
    'equivalent: a node in no configuration never campaigns (mayCampaign), so it never counts a quorum',
  ),
  survivor(
    'raft/early-entries.ts',
    'while (place > 0 && (this.waiting[place - 1]?.prevLogIndex ?? 0) > message.prevLogIndex) place--;',
    'place > 0',
    'place >= 0',
    'equivalent: the place before the first one is empty and counts as index 0, and no message has a lower index',
  ),
  survivor(
    'paxos/acceptor.ts',
    'if (slot > this.lastAccepted) this.lastAccepted = slot;',
    'slot > this.lastAccepted',
    'slot >= this.lastAccepted',
    'equivalent: it stores the value that is already there',
  ),
  survivor(
    'paxos/candidacy.ts',
    'if (ballot > this.proposer.ballot) this.lose();',
    'ballot > this.proposer.ballot',
    'ballot >= this.proposer.ballot',
    "equivalent: a ballot belongs to one proposer, so another proposer's is never equal",
  ),
  survivor(
    'paxos/scout.ts',
    "if (complete.length > 0) this.env.send(complete, { type: 'prepare', ballot, from: beyond });",
    'complete.length > 0',
    'complete.length >= 0',
    'equivalent: a message to no receivers is not sent',
  ),
  survivor(
    'paxos/candidacy.ts',
    'if (ballot > this.acceptor.promised && ballot > this.proposer.ballot) this.lose();',
    'ballot > this.proposer.ballot',
    'ballot >= this.proposer.ballot',
    "equivalent: a ballot belongs to one proposer, so another proposer's is never equal, and its own is promised " +
      'already',
  ),
  survivor(
    'paxos/promises.ts',
    'if (known === undefined || (vote.ballot ?? 0) > (known.ballot ?? 0)) this.found.set(vote.slot, vote);',
    '(vote.ballot ?? 0) > (known.ballot ?? 0)',
    '(vote.ballot ?? 0) >= (known.ballot ?? 0)',
    'equivalent: a ballot has only one value for a slot',
  ),
  survivor(
    'paxos/promises.ts',
    'for (const slot of this.found.keys()) if (slot > last) last = slot;',
    'slot > last',
    'slot >= last',
    'equivalent: it stores the value that is already there',
  ),
  survivor(
    'paxos/membership.ts',
    'const possible = next.length > 0 && add.every((id) => numberOf(id) !== null && !members.includes(id)) && ' +
      'remove.every((id) => members.includes(id))',
    'next.length > 0',
    'next.length >= 0',
    'equivalent: an empty configuration has no quorum, so quorumProblem refuses it as well',
  ),
  survivor(
    'paxos/membership.ts',
    'if (change === null || change.slot !== null || this.proposer.configuration !== null) return;',
    'if (change === null || change.slot !== null || this.proposer.configuration !== null) return;',
    ';',
    'equivalent: all callers have a change without a slot, and a waiting configuration is set to the same value again',
  ),
  survivor(
    'paxos/commander.ts',
    "if (told.length > 0 && this.proposer.phase === 'established') this.env.sendBeforeDurable(told, " +
      "this.progressMessage('decided'));",
    'told.length > 0',
    'told.length >= 0',
    'equivalent: a message to no receivers is not sent',
  ),
  survivor(
    'paxos/learner.ts',
    'if (value.slot > this.lastDecided) this.lastDecided = value.slot;',
    'value.slot > this.lastDecided',
    'value.slot >= this.lastDecided',
    'equivalent: it stores the value that is already there',
  ),
  survivor(
    'paxos/process.ts',
    'if (values.length > 0) this.decide(values);',
    'values.length > 0',
    'values.length >= 0',
    'equivalent: deciding no values changes nothing',
  ),
  survivor(
    'paxos/process.ts',
    'if (decided.length > 0) this.decide(decided);',
    'decided.length > 0',
    'decided.length >= 0',
    'equivalent: deciding no values changes nothing',
  ),
  survivor(
    'paxos/options.ts',
    'return majorityOf(members);',
    'majorityOf(members)',
    '(majorityOf(members) - 1)',
    'equivalent: this size replaces a refused one and is never used, because quorums with a problem are not compared',
  ),
  survivor(
    'paxos/options.ts',
    'return majorityOf(members);',
    'majorityOf(members)',
    '(majorityOf(members) + 1)',
    'equivalent: this size replaces a refused one and is never used, because quorums with a problem are not compared',
  ),
  survivor(
    'paxos/commander.ts',
    'const page = end < 0 ? alike : alike.slice(0, end);',
    'end < 0',
    'end <= 0',
    'equivalent: the first value has the same members as itself, so the index is never 0',
  ),
  survivor(
    'paxos/candidacy.ts',
    'if (ballot > this.acceptor.promised && ballot > this.proposer.ballot) this.lose();',
    'ballot > this.acceptor.promised',
    'ballot >= this.acceptor.promised',
    "equivalent: a node that has promised another proposer's ballot has already lost its own",
  ),
  survivor(
    'paxos/process.ts',
    'if (this.scout.preparedMs <= overdueMs) this.scout.prepareAll();',
    'this.scout.preparedMs <= overdueMs',
    'this.scout.preparedMs < overdueMs',
    'harmless: when the time limit is reached exactly, it asks again one period later',
  ),
  survivor(
    'paxos/process.ts',
    'if (this.scout.preparedMs <= overdueMs) this.scout.prepareMissing();',
    'this.scout.preparedMs <= overdueMs',
    'this.scout.preparedMs < overdueMs',
    'harmless: when the time limit is reached exactly, it asks again one period later',
  ),
  survivor(
    'paxos/promises.ts',
    'if (ballot === null) return;',
    'if (ballot === null) return;',
    ';',
    'equivalent: a decided value has no ballot, and nothing reads the count of that',
  ),
  survivor(
    'yasp/safe/consensus-handler.ts',
    'if (slot > this.lastSlot) this.lastSlot = slot;',
    'slot > this.lastSlot',
    'slot >= this.lastSlot',
    'equivalent: it stores the value that is already there',
  ),
  survivor(
    'yasp/safe/consensus-handler.ts',
    'if (value === undefined) return;',
    'if (value === undefined) return;',
    ';',
    'equivalent: all callers have checked that the next slot has a value',
  ),
  survivor(
    'yasp/safe/leader-handler.ts',
    'if (known === undefined || value.round > known.round) this.found.set(value.slot, value);',
    'value.round > known.round',
    'value.round >= known.round',
    'equivalent: a round has only one value for a slot',
  ),
  survivor(
    'yasp/safe/leader-handler.ts',
    'if (targets.length > 0) this.env.sendBeforeDurable(targets, message);',
    'targets.length > 0',
    'targets.length >= 0',
    'equivalent: a message to no receivers is not sent',
  ),
  survivor(
    'yasp/safe/leader-handler.ts',
    'if (this.others.length > 0) this.env.sendBeforeDurable(this.others, { type, round: this.round, ' +
      'committed, ends });',
    'this.others.length > 0',
    'this.others.length >= 0',
    'equivalent: a message to no receivers is not sent',
  ),
  survivor(
    'stick/ack.ts',
    'round <= this.state.lastProposed ||',
    'round <= this.state.lastProposed',
    'round < this.state.lastProposed',
    'equivalent: a node that proposes promises its own ballot in the same write, so the comparison before this one ' +
      'stops it already',
  ),
  survivor(
    'stick/leaders.ts',
    'return ranks.indexOf(ranks.reduce((lowest, next) => (next < lowest ? next : lowest)));',
    'next < lowest',
    'next <= lowest',
    'equivalent: the address is part of the rank, so no two ranks are equal',
  ),
  survivor(
    'stick/literal.ts',
    'if (entries.length === 0) return;',
    'if (entries.length === 0) return;',
    ';',
    'equivalent: without entries nothing is collected and no message is sent',
  ),
  survivor(
    'stick/literal.ts',
    'if (this.chain.head === before) return;',
    'if (this.chain.head === before) return;',
    ';',
    'equivalent: nothing new is stored, so nothing is committed, and a waiting candidate has already asked for ' +
      'what it lacks in this round',
  ),
  survivor(
    'stick/report.ts',
    'if (length === undefined) return;',
    'if (length === undefined) return;',
    ';',
    'unreachable in a correct protocol: a proposal with a majority of votes is decided, and nothing decided is ' +
      'replaced in the chain',
  ),
  survivor(
    'stick/entries.ts',
    'if (entries.length === 0) return;',
    'if (entries.length === 0) return;',
    ';',
    'equivalent: without entries nothing is collected and no message is sent',
  ),
];

/** Code as the formatter cannot change it: without white space and trailing commas. */
function squeezed(code: string): string {
  return code.replaceAll(/\s+/g, '').replaceAll(/,(?=[)\]}]|$)/g, '');
}

const isMeant = (known: string, text: string) =>
  known.endsWith('…') ? squeezed(text).startsWith(squeezed(known.slice(0, -1))) : squeezed(text) === squeezed(known);

/** A long statement has several lines, of which a mutant knows its own. */
export function isOf(known: Explained, { file, code, from, to }: Mutant): boolean {
  return (
    file === `/node/protocols/${known.file}` &&
    isMeant(known.from, from) &&
    isMeant(known.to, to) &&
    squeezed(known.code).includes(squeezed(code))
  );
}

export function explanationOf(mutant: Mutant): Explained | null {
  return SURVIVORS.find((known) => isOf(known, mutant)) ?? null;
}
