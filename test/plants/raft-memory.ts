// Errors to plant in Raft: a server that has led or followed before remembers something of that term in the next one.

import type { Plant } from './plant.ts';

export const RAFT_MEMORY_PLANTS: readonly Plant[] = [
  {
    error: 'what an earlier leader has verified is acknowledged to the next one',
    scenario: 'one-turn',
    file: '/node/protocols/raft/server.ts',
    beyondHunts:
      'needs entries of a dead leader and the first heartbeat of the next one in one turn of a node that has not ' +
      'voted, and a majority that depends on it',
    explore: '--set preVote=false --leader n1 --commands 0 --crashes 1 --timers 2 --together 2 --depth 8'.split(' '),
    from: 'this.role = follower;',
    to:
      'this.role = follower; if (role.name === "follower" && role.acknowledges) { ' +
      'follower.verifiedIndex = role.verifiedIndex; follower.acknowledges = true; }',
  },
  {
    error: 'a follower that follows its leader again numbers its reads anew',
    scenario: 'read-late-reply',
    file: '/node/protocols/raft/follower.ts',
    options: { reads: 'index' },
    beyondHunts: 'needs an answer that is late by an election timeout, while its leader stays',
    from: 'this.readNumbers = readNumbers;',
    to: 'this.readNumbers = readNumbers; readNumbers.last = null;',
  },
  {
    error: 'a leader elected again takes commands of its earlier term for its own',
    scenario: 'leads-again',
    file: '/node/protocols/raft/leader.ts',
    from: 'this.followers.update([], log.lastIndex + 1);',
    to: 'this.followers.update([], log.lastIndex + 1); this.uncommitted = log.uncommitted ??= this.uncommitted;',
  },
  {
    error: 'a leader elected again counts what followers had acknowledged in its earlier term',
    scenario: 'leads-again',
    file: '/node/protocols/raft/followers.ts',
    from: 'this.limits = limits;',
    to: 'this.limits = limits; this.progress = log.progress ??= this.progress;',
  },
  {
    error: 'entries of an earlier leader wait for those of the next one',
    scenario: 'transfer',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'needs entries that wait behind a gap when their leader falls, and a successor whose log fits them',
    from: 'role.end(votedFor);',
    to:
      'role.end(votedFor); if (role.name === "follower") { follower.earlyEntries = role.earlyEntries; ' +
      'follower.matchesLeader = role.matchesLeader; }',
  },
  {
    error: 'acknowledgements of an earlier term count',
    scenario: 'stale-replies',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'needs an acknowledgement that arrives after its leader has lost entries and was elected again',
    from: "if (role.name !== 'leader' || message.term < this.votes.currentTerm) return;",
    to: "if (role.name !== 'leader') return;",
  },
  {
    error: 'votes of an earlier term count',
    scenario: 'late-vote',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'needs a vote that is late by a whole election, and another winner in the later term',
    from: "voteGranted && role.name === 'candidate' && term === votes.currentTerm",
    to: "voteGranted && role.name === 'candidate'",
  },
  {
    error: 'a server votes though it knows the leader of the term',
    scenario: 'late-vote',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'no safety claim is violated: the leader has a majority of that term already',
    from: 'term === votes.currentTerm && role.leader === null &&',
    to: 'term === votes.currentTerm &&',
  },
];
