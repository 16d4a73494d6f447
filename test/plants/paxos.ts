// Errors to plant in Paxos. Some have a recorded conversation in which they fork. The others fork in random runs, in
// part only with the given options.

import type { Plant } from './plant.ts';

export const PAXOS_PLANTS: readonly Plant[] = [
  {
    error: 'a node that lost its disk votes at once',
    scenario: 'lost-disk',
    file: '/node/protocols/paxos/process.ts',
    from: 'if (this.env.diskLost === true) this.recovery.begin();',
    to: '',
  },
  {
    error: 'a candidate counts a promise that was forgotten with a disk',
    scenario: 'forgotten-promise',
    file: '/node/protocols/paxos/process.ts',
    beyondHunts:
      'needs five nodes, and a candidate whose voter loses its disk and recovers with the leader before the other ' +
      'promises arrive',
    from: 'if (this.recovery.mayCountForgotten) this.candidacy.campaignAnew();',
    to: 'if (false) this.candidacy.campaignAnew();',
  },
  {
    error: 'an acceptor that hears its leader promises to others',
    scenario: 'missed-leader',
    file: '/node/protocols/paxos/candidacy.ts',
    beyondHunts: 'no safety claim is violated: it costs elections, which `lab conform` notices',
    from: 'if (ballot > this.acceptor.promised && from !== this.detector.leader && this.hasLeader()) return false;',
    to: '',
  },
  {
    error: 'a rewritten disk loses a withdrawn ballot',
    scenario: 'missed-leader',
    file: '/node/protocols/paxos/acceptor.ts',
    beyondHunts: 'the ballot may be begun again after a restart, but nothing was proposed in it',
    from: 'this.withdrawn = this.promised;',
    to: '',
  },
  {
    error: 'an acceptor accepts below its promise',
    file: '/node/protocols/paxos/acceptor.ts',
    options: { leader: 'any' },
    explore: ['--leader', 'n1', '--commands', '2', '--crashes', '0', '--timers', '1', '--depth', '11'],
    from: 'this.refuse(proposer, ballot);\n      return false;',
    to: '',
  },
  {
    error: 'a promise is not durable',
    file: '/node/protocols/paxos/acceptor.ts',
    scenario: 'lost-promise',
    explore: ['--leader', 'n1', '--commands', '2', '--crashes', '1', '--timers', '1', '--depth', '9'],
    beyondHunts:
      'needs a crash of an acceptor between its promise and the proposals of that ballot, and proposals of a ' +
      'lower ballot that arrive before these',
    from: "this.env.persist({ type: 'promise', ballot });",
    to: '',
  },
  {
    error: 'an acceptance is not durable',
    file: '/node/protocols/paxos/acceptor.ts',
    from: "this.env.persist({ type: 'accept', ballot, decidedTo, values: fresh });",
    to: '',
  },
  {
    error: 'a promise does not report accepted values',
    file: '/node/protocols/paxos/acceptor.ts',
    options: { leader: 'any' },
    explore: ['--leader', 'n1', '--commands', '2', '--crashes', '0', '--timers', '1', '--depth', '11'],
    from: 'decided === undefined ? this.votes.get(slot) :',
    to: 'decided === undefined ? undefined :',
  },
  {
    error: 'the proposer takes the last vote to arrive, not that of the highest ballot',
    file: '/node/protocols/paxos/promises.ts',
    options: { leader: 'any' },
    beyondHunts: 'needs votes of two ballots in one undecided slot, and promises that arrive in the wrong order',
    from: 'known === undefined || (vote.ballot ?? 0) > (known.ballot ?? 0)',
    to: 'true',
  },
  {
    error: 'one acceptor is counted twice',
    file: '/node/protocols/paxos/proposer.ts',
    beyondHunts:
      'needs acceptances that arrive twice, and another proposer whose quorum does not include the nodes that ' +
      'were counted',
    from: 'flight.voters.has(from)) continue;\n        flight.voters.add(from);',
    to:
      'flight.voters.size === this.learner.configurations.at(slot).members.length) continue;\n        ' +
      'flight.voters.add(this.learner.configurations.at(slot).members[flight.voters.size] ?? from);',
  },
  {
    error: 'a minority decides',
    file: '/node/protocols/paxos/quorums.ts',
    explore: ['--leader', 'n1', '--commands', '2', '--crashes', '0', '--timers', '1', '--depth', '7'],
    from: 'count(members, has) >= sizeOf(this.options.q2, members)',
    to: 'count(members, has) >= 1',
  },
  {
    error: 'an incomplete promise counts',
    file: '/node/protocols/paxos/promises.ts',
    options: { leader: 'any' },
    maxMessageBytes: 800,
    beyondHunts:
      'needs hundreds of undecided slots, because shorter promises have a single page, and the important slot ' +
      'on a later page',
    from: 'return this.pages.get(acceptor) === null;',
    to: 'return this.pages.has(acceptor);',
  },
  {
    error: 'phase 1 asks one acceptor too few',
    file: '/node/protocols/paxos/quorums.ts',
    options: { leader: 'any' },
    explore: ['--leader', 'n1', '--commands', '2', '--crashes', '0', '--timers', '1', '--depth', '7'],
    from: 'count(members, has) >= sizeOf(this.options.q1, members)',
    to: 'count(members, has) >= sizeOf(this.options.q1, members) - 1',
  },
  {
    error: 'a ballot is begun again after a restart',
    file: '/node/protocols/paxos/candidacy.ts',
    scenario: 'new-ballot',
    beyondHunts:
      'needs a proposer that crashes while its proposals are in transit, restarts, is elected, and proposes ' +
      'something else in the same ballot',
    from: 'Math.max(this.highestBallot, this.acceptor.promised);',
    to: 'this.proposer.ballot;',
  },
  {
    error: 'prepare leaves before the ballot is durable',
    file: '/node/protocols/paxos/scout.ts',
    scenario: 'durable-ballot',
    beyondHunts:
      'needs a crash of the candidate during that flush, promises that arrive nevertheless, and the same ' +
      'ballot again after the restart',
    from: '    this.prepare(this.env.self);\n    this.prepareOthers();',
    to: '    this.prepareOthers();\n    this.prepare(this.env.self);',
  },
  {
    error: 'a proposer continues in a ballot that a higher one has replaced',
    file: '/node/protocols/paxos/process.ts',
    scenario: 'superseded',
    beyondHunts:
      'needs a proposer that learns of a decision in a higher ballot before it knows of that ballot, and a ' +
      'learner that has a vote of the lower ballot in that slot',
    from: 'if (!this.proposer.settle(value)) this.candidacy.lose();',
    to: 'this.proposer.settle(value);',
  },
  {
    error: 'two proposers share a ballot',
    file: '/node/protocols/paxos/messages.ts',
    options: { leader: 'any' },
    from: 'return number >= 0 && number < BALLOT_STEP ? number : null;',
    to: 'return 0;',
  },
  {
    error: 'a learner leaves a hole below the commit index',
    file: '/node/protocols/paxos/learner.ts',
    from: 'this.decidedTo++;',
    to: 'this.decidedTo = this.decided.has(this.decidedTo + 2) ? this.decidedTo + 2 : this.decidedTo + 1;',
  },
  {
    error: 'all aboard: an early ballot needs only a majority',
    file: '/node/protocols/paxos/quorums.ts',
    options: { leader: 'any', allAboard: true },
    from: 'if (this.isEarly(ballot)) return members.length > 0 && members.every(has);',
    to: '',
  },
  {
    error: 'all aboard: one acceptor is a phase-1 quorum in late ballots too',
    file: '/node/protocols/paxos/quorums.ts',
    options: { leader: 'any', allAboard: true },
    from: 'if (this.isEarly(ballot)) return members.some(has);',
    to: 'if (this.options.allAboard) return members.some(has);',
  },
  {
    error: 'the bypass adds up the accepts of several ballots',
    file: '/node/protocols/paxos/promises.ts',
    scenario: 'bypass-several-ballots',
    options: { leader: 'any', phase1Bypass: true },
    beyondHunts:
      'needs a slot whose acceptances form a quorum only when several ballots are added up, and a candidate ' +
      'that hears from exactly these acceptors',
    from: 'return this.voters.get(slot)?.get(ballot)?.has(acceptor) === true;',
    to: 'return [...(this.voters.get(slot)?.values() ?? [])].some((voters) => voters.has(acceptor));',
  },
  {
    error: 'the bypass counts the accepts of an early ballot like those of a late one',
    options: { leader: 'any', allAboard: true, phase1Bypass: true },
    file: '/node/protocols/paxos/proposer.ts',
    scenario: 'bypass-early-ballot',
    beyondHunts:
      'needs an early ballot that a majority has accepted, but not all, and a candidate of a late ballot that ' +
      'hears from exactly this majority',
    from: 'this.quorums.phase2(vote.ballot ?? 0, members,',
    to: 'this.quorums.phase2(Infinity, members,',
  },
  {
    error: 'phase 2 needs a row of the grid, which other rows do not meet',
    file: '/node/protocols/paxos/quorums.ts',
    scenario: 'grid',
    beyondHunts: 'needs a grid that matches the number of nodes, which hunts draw at random',
    from: 'this.columnsOf(members).some((column) => column.every(has))',
    to: 'this.rowsOf(members).some((row) => row.every(has))',
  },
  {
    error: 'a learner adds up the accepts of several ballots',
    file: '/node/protocols/paxos/tally.ts',
    scenario: 'broadcast-several-ballots',
    options: { leader: 'any', learners: 'broadcast' },
    beyondHunts:
      'needs a slot in which several ballots were accepted, none by a quorum, and a learner that hears of each ' +
      'of them once',
    from: 'if (count === undefined || count.ballot < ballot) this',
    to: 'if (count === undefined) this',
  },
  {
    error: 'a learner takes its vote of another ballot for the decision',
    file: '/node/protocols/paxos/process.ts',
    scenario: 'other-ballot-decided',
    beyondHunts:
      'needs an acceptor that received the proposal of a deposed leader alone, misses that of the next leader, ' +
      'and hears that the slot is decided',
    from: 'if (vote?.ballot === ballot && !this.learner.has(slot)) values.push(vote);',
    to: 'if (vote !== undefined && !this.learner.has(slot)) values.push(vote);',
  },
  {
    error: 'a learner that counts accepts takes its vote of another ballot for the decision',
    file: '/node/protocols/paxos/process.ts',
    scenario: 'broadcast-other-ballot',
    options: { learners: 'broadcast' },
    beyondHunts:
      'needs an acceptor that received the proposal of a deposed leader alone, misses that of the next leader, ' +
      'and hears of a quorum of accepts',
    from: 'votes.filter((vote) => vote.ballot === message.ballot)',
    to: 'votes',
  },
  {
    error: 'a late accept of a lower ballot counts for the higher one',
    file: '/node/protocols/paxos/tally.ts',
    scenario: 'broadcast-late-accept',
    options: { learners: 'broadcast' },
    beyondHunts:
      'needs an accept that arrives after those of a higher ballot, one of them twice, and a proposer that ' +
      'hears from the nodes that were counted as a quorum',
    from: 'if (count.ballot > ballot) continue;',
    to: '',
  },
  {
    error: 'a proposer ignores that an acceptor has forgotten decided slots',
    file: '/node/protocols/paxos/proposer.ts',
    scenario: 'compacted',
    beyondHunts: 'needs a candidate that lacks slots which all acceptors that answer have already compacted',
    from: 'return compactedTo > this.learner.decidedTo;',
    to: 'return false;',
  },
  {
    error: 'a rewritten disk loses the promise',
    file: '/node/protocols/paxos/compaction.ts',
    scenario: 'rewritten-promise',
    beyondHunts:
      'needs a checkpoint between a promise and the proposals of that ballot, then a crash, and a proposer of ' +
      'a lower ballot',
    from: "{ type: 'promise', ballot: promised },",
    to: '',
  },
  {
    error: 'a rewritten disk loses acceptances',
    file: '/node/protocols/paxos/compaction.ts',
    options: { leader: 'any', checkpointEvery: 3 },
    beyondHunts:
      'needs a checkpoint while an acceptor has an undecided vote that a quorum depends on, a crash, and a ' +
      'candidate that hears from it and from others without that vote',
    from:
      "...[...ballots].map(([ballot, values]) => ({ type: 'accept', ballot, decidedTo: at.slot, values " +
      '}) as const),',
    to: '',
  },
  {
    error: 'a configuration applies at once',
    file: '/node/protocols/paxos/configurations.ts',
    scenario: 'in-force-later',
    beyondHunts:
      'needs a change that lasts for two ballots, and quorums of old and new members without a common node, ' +
      'which changes of one member hardly ever have',
    from: 'slot: slot + this.alpha, members',
    to: 'slot: slot + 1, members',
  },
  {
    error: 'slots of a new configuration are proposed without its promises',
    file: '/node/protocols/paxos/proposer.ts',
    scenario: 'new-members-promise',
    beyondHunts: 'needs a proposer of an earlier ballot, and new members of which none has promised',
    from: ' || !this.hasPromises(members)) return null;',
    to: ') return null;',
  },
  {
    error: 'a restarted node takes its latest acceptances for what was decided before',
    scenario: 'restored-order',
    file: '/node/protocols/paxos/process.ts',
    beyondHunts: 'no correct proposer asks to accept anything else in a decided slot: the conversation forges it',
    from: 'for (let slot = this.learner.decidedTo + 1; slot <= entry.decidedTo; slot++) {',
    to:
      'for (const value of entry.values) this.acceptor.store(entry.ballot, value); ' +
      'for (let slot = this.learner.decidedTo + 1; slot <= entry.decidedTo; slot++) {',
  },
  {
    error: 'promises for the last ballot count for the next one',
    scenario: 'play',
    file: '/node/protocols/paxos/promises.ts',
    from: 'this.pages.clear();',
    to: '',
  },
];
