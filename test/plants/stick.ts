// Errors to plant in the repaired variants of STICK, each with the recorded conversation that was written for it.

import type { Plant } from './plant.ts';

/** Flags of `lab explore` for every order of events in three rounds without a crash. */
const threeRounds = (...options: readonly string[]): readonly string[] => [
  ...['roundMs=1000', 'phaseTwo=event', ...options].flatMap((option) => ['--set', option]),
  ...['hello', 'idle', 'forward', 'fetch', 'catchup'].flatMap((name) => ['--at-once', name]),
  '--duplicates',
  '--clock',
  '3s',
  '--crashes',
  '0',
  '--depth',
  '100',
];

export const STICK_PLANTS: readonly Plant[] = [
  {
    error: 'a node that lost its disk votes at once',
    scenario: 'lost-disk',
    file: '/node/protocols/stick/state.ts',
    from: 'if (this.env.diskLost === true) this.beginRecovery();',
    to: '',
  },
  {
    error: 'report: a report promises nothing',
    scenario: 'promise',
    file: '/node/protocols/stick/report.ts',
    from: '    this.state.promiseDurably({ round, leader: env.address(leader) });\n',
    to: '',
  },
  {
    error: 'a promise is lost at a restart',
    scenario: 'promise',
    file: '/node/protocols/stick/state.ts',
    beyondHunts:
      'needs a crash between the report and the votes of that round, and a ProtoConsensus of a lower round ' +
      'that arrives after the restart',
    from: '      this.promise(entry.promised);\n',
    to: '',
  },
  {
    error: 'report: a report leaves before its promise is durable',
    scenario: 'durability',
    file: '/node/protocols/stick/report.ts',
    beyondHunts:
      'needs a crash during a flush of a few milliseconds, and a ProtoConsensus of a lower round that arrives ' +
      'after it',
    from: 'this.state.send(leader, { report: { round, accepted: this.state.head, ...recovery } });',
    to:
      'if (leader === env.self) this.state.send(leader, { report: { round, accepted: this.state.head } }); else ' +
      'env.sendBeforeDurable(leader, { report: { round, accepted: this.state.head } });',
  },
  {
    error: 'report: what was accepted is lost at a restart',
    scenario: 'restart-vote',
    file: '/node/protocols/stick/state.ts',
    beyondHunts: 'needs a majority that restarts between its votes and the next Consensus',
    from: "if ('keep' in entry) this.#replace(entry.keep, entry.consensuses);",
    to: "if ('keep' in entry) continue;",
  },
  {
    error: 'report: a vote does not raise the promise',
    scenario: 'slow-voter',
    file: '/node/protocols/stick/state.ts',
    beyondHunts:
      'needs a voter that missed the reports of a round, votes in it, and then receives a ProtoConsensus of a ' +
      'lower round',
    from: '    this.promise(consensuses.at(-1) ?? NO_BALLOT);\n',
    to: '',
  },
  {
    error: 'report: a vote leaves before it is durable',
    scenario: 'durability',
    file: '/node/protocols/stick/report.ts',
    beyondHunts: 'needs a crash during a flush of a few milliseconds, of a voter that the majority depends on',
    from: 'this.state.send(from, { vote: { round: proto.round',
    to: 'this.env.sendBeforeDurable(from, { vote: { round: proto.round',
  },
  {
    error: 'report: a ProtoConsensus leaves before its leader has accepted it',
    scenario: 'durability',
    file: '/node/protocols/stick/report.ts',
    beyondHunts:
      'needs a crash of the leader during that flush, a majority that depends on its own vote, and a next ' +
      'leader that receives reports from none of the other voters',
    from: 'this.state.send(this.state.others, { protoconsensus: proposal });',
    to: 'env.sendBeforeDurable(this.state.others, { protoconsensus: proposal });',
  },
  {
    error: 'report: the own vote counts before it is durable',
    scenario: 'one-node',
    file: '/node/protocols/stick/report.ts',
    beyondHunts: "needs a majority that depends on the leader's own vote, and a crash of the leader during that flush",
    from: 'votes: new Set() };',
    to: 'votes: new Set([env.self]) };',
  },
  {
    error: 'report: a restarted leader proposes again in the same round',
    scenario: 'restart-leader',
    file: '/node/protocols/stick/report.ts',
    beyondHunts:
      'needs a leader that crashes and restarts within its round, while votes for its first proposal are in ' +
      'transit',
    from: 'round <= this.state.promised.round || !this.state.hasVote) return;',
    to: 'round < this.state.promised.round || !this.state.hasVote) return;',
  },
  {
    error: 'report: a leader continues a lower ProtoConsensus when a fetch fails',
    scenario: 'parent',
    file: '/node/protocols/stick/report.ts',
    explore: threeRounds('variant=report'),
    beyondHunts: 'needs a leader that is told of a head which it lacks and cannot fetch in time',
    from: 'if (highest !== undefined && isBelow(this.state.head, highest)) return false;',
    to: '',
  },
  {
    error: 'report: a minority of reports is enough',
    scenario: 'minority',
    file: '/node/protocols/stick/report.ts',
    explore: threeRounds('variant=report'),
    beyondHunts: 'needs a value that a majority voted for, while none of the nodes that report in time has it',
    from: 'haveMajorities(this.state.activeConfigurations, counts)',
    to: '(reports?.by.length ?? 0) > 0',
  },
  {
    error: 'report: a second hash is accepted in a ballot',
    scenario: 'two-ballots',
    file: '/node/protocols/stick/report.ts',
    beyondHunts: 'needs two proposals of one leader in one round, which a leader makes only if it restarts in between',
    from: '(!isMine && !isBelow(this.state.head, proto))',
    to: 'false',
  },
  {
    error: 'report: a server votes below its promise',
    scenario: 'promise',
    file: '/node/protocols/stick/report.ts',
    explore: threeRounds('variant=report'),
    beyondHunts: 'needs a ProtoConsensus that arrives after the reports of a later round',
    from: 'isBelow(proto, this.state.promised) || ',
    to: '',
  },
  {
    error: 'report: a vote for another hash counts',
    scenario: 'counting',
    file: '/node/protocols/stick/report.ts',
    beyondHunts: 'needs votes for a proposal that the leader made in the same round before it restarted',
    from: 'body.hash === this.open?.hash',
    to: 'this.open !== null',
  },
  {
    error: 'report: late votes are dropped',
    scenario: 'late-votes',
    file: '/node/protocols/stick/report.ts',
    beyondHunts: 'no safety claim is violated: late votes are counted with the next Consensus',
    from: 'if (body.hash === ',
    to: 'if (body.round === this.rounds.round && body.hash === ',
  },
  {
    error: 'report: a leader proposes nothing after a lost Consensus',
    scenario: 'quiet',
    file: '/node/protocols/stick/entries.ts',
    beyondHunts: 'no safety claim is violated: the next command makes up for it',
    from: 'returned === null && chain.length === confirmed)',
    to: 'returned === null)',
  },
  {
    error: 'a server whose clock jumps ahead makes promises',
    scenario: 'clock-jump',
    file: '/node/protocols/stick/rounds.ts',
    beyondHunts: 'no safety claim is violated: promises for rounds far ahead only keep the node from voting until then',
    from: '!this.state.isActiveMember || !this.hasHeardMajority(clockRound)',
    to: '!this.state.isActiveMember',
  },
  {
    error: 'report: a crashed leader also costs the next round',
    scenario: 'leader-down',
    file: '/node/protocols/stick/report.ts',
    beyondHunts: 'no safety claim is violated: the nodes enter a round late',
    from: "    env.setAlarm('hello', round * this.state.times.roundMs + this.state.times.countMs);\n",
    to: '',
  },
  {
    error: 'report: a round without entries costs the next one',
    scenario: 'quiet',
    file: '/node/protocols/stick/report.ts',
    beyondHunts: 'no safety claim is violated: the nodes say hello instead',
    from: 'env.sendBeforeDurable(this.state.others, { idle: { round, confirmed: this.state.confirmedRef } });',
    to: '',
  },
  {
    error: 'entries are proposed again',
    scenario: 'forwards',
    file: '/node/protocols/stick/batches.ts',
    beyondHunts: 'no claim is violated: a command that is in the chain twice is applied once',
    from: '      if (this.chain.ids.has(command.id)) continue;\n',
    to: '',
  },
  {
    error: 'entries are forwarded only once',
    scenario: 'forwards',
    file: '/node/protocols/stick/entries.ts',
    beyondHunts: 'no claim is violated: clients repeat the command, and it is forwarded again',
    from: '      this.forward(this.#toRepeat(), clockRound);\n',
    to: '',
  },
  {
    error: 'the fast path continues an older ProtoConsensus',
    scenario: 'fast-path',
    file: '/node/protocols/stick/report.ts',
    explore: threeRounds('variant=report', 'fastPath=true'),
    beyondHunts: 'needs the fast path, and a leader that skipped a round',
    from: 'this.state.head.round === round - 1 && ',
    to: '',
  },
  {
    error: 'a new configuration decides alone',
    scenario: 'membership',
    file: '/node/protocols/stick/configurations.ts',
    beyondHunts:
      'needs majorities of old and new members without a common node, which changes of one member hardly ever ' +
      'have',
    from: 'return this.all.slice(Math.max(0, first))',
    to: 'return this.all.slice(-1)',
  },
  {
    error: 'a configuration applies only when it is confirmed',
    scenario: 'membership',
    file: '/node/protocols/stick/configurations.ts',
    beyondHunts:
      'needs majorities of old and new members without a common node, which changes of one member hardly ever ' +
      'have',
    from: 'each.round <= Math.max(round, confirmed)',
    to: 'each.round <= confirmed',
  },
  {
    error: 'a majority of one configuration is enough',
    scenario: 'membership-joint-reports',
    file: '/node/protocols/stick/configurations.ts',
    beyondHunts:
      'needs majorities of old and new members without a common node, which changes of one member hardly ever ' +
      'have',
    from: 'return configurations.every((',
    to: 'return configurations.some((',
  },
  {
    error: 'ack: a vote promises nothing',
    options: { variant: 'ack' },
    scenario: 'ack-promise',
    file: '/node/protocols/stick/ack.ts',
    explore: threeRounds('variant=ack'),
    beyondHunts: 'needs a ProtoConsensus of a lower round that arrives after the votes of a higher round',
    from: '    this.state.promise(proto);\n',
    to: '',
  },
  {
    error: 'ack: a server votes for a chain that is behind',
    options: { variant: 'ack' },
    scenario: 'ack-parent',
    file: '/node/protocols/stick/ack.ts',
    explore: threeRounds('variant=ack'),
    beyondHunts: 'needs a leader that lacks something which a majority has stored, and votes from exactly these nodes',
    from: 'if (parent.hash !== head.hash) {',
    to: 'if (parent.hash !== head.hash && parent.round > head.round) {',
  },
  {
    error: 'ack: a Consensus below the promise is stored',
    options: { variant: 'ack' },
    scenario: 'ack-promise',
    file: '/node/protocols/stick/ack.ts',
    beyondHunts: 'needs a Consensus that arrives after the votes of a later round',
    from: '    if (isBelow(proto, this.state.promised)) {\n      this.publication = null;\n      return;\n    }\n',
    to: '',
  },
  {
    error: 'ack: a Consensus is acknowledged before it is durable',
    options: { variant: 'ack' },
    scenario: 'ack-durability',
    file: '/node/protocols/stick/ack.ts',
    beyondHunts: 'needs a crash during a flush of a few milliseconds, of a node that the majority depends on',
    from: 'this.state.send(from, { ack: {',
    to: '(from === env.self ? env.send : env.sendBeforeDurable)(from, { ack: {',
  },
  {
    error: 'ack: votes decide',
    options: { variant: 'ack' },
    scenario: 'ack-round',
    file: '/node/protocols/stick/ack.ts',
    explore: threeRounds('variant=ack'),
    beyondHunts: 'needs votes of a majority, and a Consensus that is lost on the way to all of these nodes',
    from: 'open.acks.has(id))) return;',
    to: 'open.published)) return;',
  },
  {
    error: 'a membership change ignores keepLeaders',
    scenario: 'membership-keep-leaders',
    file: '/node/protocols/stick/membership.ts',
    beyondHunts:
      'needs a change of members that gives the next rounds other leaders, and proposals of the old and the ' +
      'new leader',
    from: ' && this.#keepsLeaders(members)',
    to: '',
  },
  {
    error: 'ack: a membership change considers one round too few',
    options: { variant: 'ack' },
    scenario: 'ack-keep-leaders',
    file: '/node/protocols/stick/membership.ts',
    beyondHunts:
      'needs a change of members that changes the leader of exactly the last round whose leader should be kept',
    from: 'next <= round + env.options.keepLeaders',
    to: 'next < round + env.options.keepLeaders',
  },
  {
    error: 'fetched copies count as votes and acks',
    scenario: 'copies',
    file: '/node/protocols/stick/catch-up.ts',
    beyondHunts:
      'needs copies of a Consensus that a majority has only by fetching it, and a next leader that hears from ' +
      'none of them',
    from: 'if (taken.length > 0) this.state.accept(keep, taken);',
    to: 'if (taken.length > 0) { this.state.accept(keep, taken); this.state.confirmTo(this.state.chain.length); }',
  },
  {
    error: 'report: promises made ahead are durable for one round only',
    scenario: 'promises-ahead',
    file: '/node/protocols/stick/state.ts',
    beyondHunts:
      'needs a crash soon after a report, and a ProtoConsensus of a lower round that arrives after the restart',
    from: 'promised: last > ballot.round ? this.promisedAhead : ballot',
    to: 'promised: ballot',
  },
  {
    error: 'a shortened log forgets the promise',
    scenario: 'compact',
    file: '/node/protocols/stick/state.ts',
    beyondHunts:
      'needs a crash between the compaction and the next promise, and a ProtoConsensus of a lower round that ' +
      'arrives after it',
    from: 'promised: isBelow(promised, promisedAhead) ? promisedAhead : promised',
    to: 'promised: NO_BALLOT',
  },
  {
    error: 'a shortened log forgets what is not decided yet',
    scenario: 'compact',
    file: '/node/protocols/stick/state.ts',
    from: 'consensuses.length === 0 ? []',
    to: 'consensuses.length >= 0 ? []',
  },
  {
    error: 'a late copy of a membership change is carried out again after a snapshot',
    scenario: 'compact-membership',
    file: '/node/protocols/stick/chain.ts',
    beyondHunts: 'needs a forward that arrives two compactions late, after another change has undone the first',
    from: 'new Set(changes.map(({ id }) => id))',
    to: 'new Set()',
  },
  {
    error: 'a snapshot does not name the nodes that lost their disks',
    scenario: 'compact-returns',
    file: '/node/protocols/stick/chain.ts',
    beyondHunts:
      'needs reports of a node from before its loss that arrive after its recovery, at a leader that restarted',
    from: 'this.returns = [...returns];',
    to: 'this.returns = [];',
  },
  {
    error: 'a snapshot forgets the members',
    scenario: 'compact-membership',
    file: '/node/protocols/stick/state.ts',
    from: 'this.configurations.all = configurations;',
    to: '',
  },
  {
    error: 'a received snapshot is not on disk',
    scenario: 'snapshot',
    file: '/node/protocols/stick/catch-up.ts',
    from: 'this.env.checkpoint(this.state.summary());',
    to: '',
  },
  {
    error: 'a node that needs forgotten consensuses gets no answer',
    scenario: 'snapshot',
    file: '/node/protocols/stick/catch-up.ts',
    from: 'if (round < chain.refAt(chain.forgotten).round)',
    to: 'if (round < 0)',
  },
  {
    error: 'lost parts of a snapshot are not asked for again',
    scenario: 'snapshot',
    file: '/node/protocols/stick/catch-up.ts',
    beyondHunts: 'no safety claim is violated: the transfer is given up after a while, and begins anew',
    from: 'if (again !== null) this.#askParts(again.to, again.fetch);',
    to: '',
  },
];
