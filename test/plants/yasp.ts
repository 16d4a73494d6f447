// Errors to plant in the safe variant of YASP, each with the recorded conversation that shows it. The original
// algorithm has (a) to (f).

import type { Plant } from './plant.ts';

export const YASP_PLANTS: readonly Plant[] = [
  {
    error: 'a node that lost its disk votes at once',
    scenario: 'lost-disk',
    file: '/node/protocols/yasp/safe/machine.ts',
    from: 'if (this.env.diskLost === true) this.recovery.begin();',
    to: '',
  },
  {
    error: '(a) a gather reports only committed values',
    scenario: 'accepted-value',
    file: '/node/protocols/yasp/safe/consensus-handler.ts',
    beyondHunts:
      'needs a value that a quorum has accepted, but that no node knows to be committed when its leader fails',
    from: 'if (value !== undefined) found.push(value);',
    to: '',
  },
  {
    error: '(b) the later gather wins, whatever its round',
    scenario: 'highest-round',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    beyondHunts: 'needs values of two rounds in one slot, and gathers that arrive in the wrong order',
    from: 'known === undefined || value.round > known.round',
    to: 'true',
  },
  {
    error: '(c) a follower that accepts does not promise',
    scenario: 'promise-by-propose',
    file: '/node/protocols/yasp/safe/consensus-handler.ts',
    beyondHunts:
      'needs a follower that missed the read of a round, accepts in it, and then hears from a leader of a ' +
      'lower round',
    from: "this.promised = round;\n      this.env.persist({ type: 'accept'",
    to: "this.env.persist({ type: 'accept'",
  },
  {
    error: '(d) an ack counts whoever sends it',
    scenario: 'duplicate-ack',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    beyondHunts: 'needs acks that arrive twice, and a change of leader by a quorum that lacks the value',
    from: 'flight?.votes.add(from)',
    to: 'flight?.votes.add(`${from} ${flight.votes.voters.size}`)',
  },
  {
    error: '(e) only the nodes that were asked learn of a commit',
    options: { bcpeers: 'quorum' },
    scenario: 'thrifty',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    beyondHunts: 'needs `bcpeers: quorum`, and even then the others hear of it a little later, at the next tick',
    from: 'this.env.sendBeforeDurable(this.others, { type, round: this.round, committed, ends });',
    to:
      'this.env.sendBeforeDurable(this.others.filter((id) => this.targets.includes(id)), { type, round: ' +
      'this.round, committed, ends });',
  },
  {
    error: '(f) a gap is not filled',
    scenario: 'hole',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    beyondHunts:
      'needs a slot that no gather fills below one that a gather fills, and proposals usually leave in one ' +
      'message',
    from: 'this.history.push(value === undefined ? { slot, epoch: this.round, command: null } : valueOf(value));',
    to: 'if (value !== undefined) this.history.push(valueOf(value));',
  },
  {
    error: 'a commit covers values accepted in other rounds',
    scenario: 'own-round',
    file: '/node/protocols/yasp/safe/consensus-handler.ts',
    beyondHunts:
      'needs a follower that has a value of a lower round in a slot where another one was committed, and that ' +
      'missed the later proposal',
    from: 'slot <= (this.announced.get(value.round) ?? 0);',
    to: 'slot <= Math.max(0, ...this.announced.values());',
  },
  {
    error: 'a leader imposes before it has fetched committed values',
    scenario: 'fetch-first',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    beyondHunts: 'needs a leader that lags behind the commit index of a gather and has no value there',
    from: 'if (from === undefined) this.impose();',
    to: 'if (from === undefined || this.phase === "fetching") this.impose();',
  },
  {
    error: 'a promise is not durable',
    scenario: 'lost-promise',
    file: '/node/protocols/yasp/safe/consensus-handler.ts',
    beyondHunts:
      'needs a crash between the promise and the values of that round, and a leader of a lower round after the ' +
      'restart',
    from: "this.env.persist({ type: 'promise', round });",
    to: '',
  },
  {
    error: 'an acceptance is not durable',
    scenario: 'lost-acceptance',
    file: '/node/protocols/yasp/safe/consensus-handler.ts',
    from: "this.env.persist({ type: 'accept', round, committed: this.committed, values: fresh.map(valueOf) });",
    to: "this.env.persist({ type: 'promise', round });",
  },
  {
    error: 'an ack leaves before its acceptance is durable',
    scenario: 'durable-acceptance',
    file: '/node/protocols/yasp/safe/follower-handler.ts',
    beyondHunts:
      'needs a crash during that flush, of an acceptor that the quorum depends on, and a new leader that does ' +
      'not hear from the others',
    from: "this.env.send(acks.to, { type: 'ack', round: acks.round, slots });",
    to:
      "this.env[acks.to === this.env.self ? 'send' : 'sendBeforeDurable'](acks.to, { type: 'ack', round: " +
      'acks.round, slots });',
  },
  {
    error: 'a restarted leader begins its round again',
    scenario: 'own-round-again',
    file: '/node/protocols/yasp/safe/machine.ts',
    beyondHunts:
      'needs a leader that crashes while its proposals are in transit, and restarts before any node has begun ' +
      'the next round',
    from: 'if (entries.length === 0 && this.mayLead(0)) this.leading.begin(0);',
    to: 'if (this.mayLead(this.round)) this.leading.begin(this.round);',
  },
  {
    error: 'a compacted log loses the promise',
    scenario: 'compacted-promise',
    file: '/node/protocols/yasp/safe/consensus-handler.ts',
    beyondHunts:
      'needs a compaction between a promise and the values of that round, then a crash, and a leader of a lower round',
    from: "{ type: 'promise', round: this.promised },",
    to: '',
  },
  {
    error: 'a compacted log loses acceptances',
    scenario: 'compacted-acceptance',
    file: '/node/protocols/yasp/safe/consensus-handler.ts',
    beyondHunts:
      'needs a compaction while a quorum depends on a value that is not committed there, a crash, and a leader that ' +
      'hears from no other node of that quorum',
    from: "...[...rounds].map(([round, values]) => ({ type: 'accept', round, committed: 0, values }) as const),",
    to: '',
  },
  {
    error: 'fewer promises than a quorum are enough',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    from: 'next === null).length >= this.quorum',
    to: 'next === null).length >= this.quorum - 1',
  },
  {
    error: 'a follower accepts a round below its promise',
    file: '/node/protocols/yasp/safe/machine.ts',
    beyondHunts: 'needs a leader of a lower round whose proposals arrive after the read of a higher round',
    from: 'if (round < this.consensus.promised) {',
    to: 'if (false) {',
  },
  {
    error: 'an incomplete gather counts',
    scenario: 'gather-pages',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    beyondHunts:
      'needs hundreds of slots that are accepted and not committed, because shorter gathers have a single page',
    from:
      'if (gather.next !== null) this.read(from);\n    else if ([...this.pages.values()].filter((next) => next === ' +
      'null).length >= this.quorum)',
    to: 'if (this.pages.size >= this.quorum)',
  },
  {
    error: 'gathers of an earlier round count for the next one',
    scenario: 'play-quorum',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    from: 'this.pages.clear();',
    to: '',
  },
  {
    error: 'a leader that leads again takes values of its earlier round for proposed',
    scenario: 'leads-again',
    file: '/node/protocols/yasp/safe/leader-handler.ts',
    from: 'this.flights.clear();',
    to: '',
  },
];
