// Errors to plant in Raft, each with the recorded conversation that was written for it.

import type { Plant } from './plant.ts';
import { RAFT_FEATURE_PLANTS } from './raft-features.ts';
import { RAFT_MEMORY_PLANTS } from './raft-memory.ts';

export const RAFT_PLANTS: readonly Plant[] = [
  {
    error: 'a server that lost its disk votes at once',
    scenario: 'lost-disk',
    file: '/node/protocols/raft/server.ts',
    explore: ['--commands', '0', '--crashes', '0', '--wipes', '1', '--leader', 'n1', '--timers', '1', '--depth', '10'],
    from: 'if (this.env.diskLost === true) votes.beginRecovery();',
    to: '',
  },
  {
    error: 'a leader counts a server that has not recovered',
    scenario: 'lost-disk',
    file: '/node/protocols/raft/followers.ts',
    beyondHunts: 'needs a commit by the server that lost its disk, and the loss of the leader before it has recovered',
    from: 'return this.hasVote(progress) ? progress.matchIndex : 0;',
    to: 'return progress.matchIndex;',
  },
  {
    error: 'the vote is forgotten at a restart',
    scenario: 'restart-vote',
    file: '/node/protocols/raft/server.ts',
    explore: ['--commands', '0', '--leader', 'n1', '--timers', '1', '--crashes', '1', '--depth', '9'],
    from: 'votes.votedFor = entry.votedFor;',
    to: '',
  },
  {
    error: 'a voter votes twice in a term',
    scenario: 'split-vote',
    file: '/node/protocols/raft/server.ts',
    explore: ['--commands', '0', '--crashes', '0', '--timers', '2', '--depth', '10'],
    from: '(votes.votedFor === null || votes.votedFor === from)',
    to: 'true',
  },
  {
    error: 'a leader that steps down forgets its vote',
    scenario: 'check-quorum',
    file: '/node/protocols/raft/server.ts',
    beyondHunts:
      'needs a leader that CheckQuorum has ended, and another candidate of the same term that asks it for its ' +
      'vote afterwards',
    from: 'if (term > votes.currentTerm) votes.save(term, votedFor);',
    to: 'if (term > votes.currentTerm) votes.save(term, votedFor); else votes.votedFor = null;',
  },
  {
    error: 'a server votes for a log that is behind',
    scenario: 'log-check',
    file: '/node/protocols/raft/server.ts',
    explore: ['--commands', '0', '--crashes', '0', '--leader', 'n1', '--timers', '2', '--depth', '12'],
    from: 'const voteGranted = isUpToDate && isFree;',
    to: 'const voteGranted = isFree;',
  },
  {
    error: 'an entry of an older term commits by counting replicas (figure 8)',
    scenario: 'figure-8',
    file: '/node/protocols/raft/leader.ts',
    beyondHunts:
      'needs three leaders in a row with crashes between them, and messages with a single entry: an old entry ' +
      'that arrives together with the no-op does no harm',
    from: 'if (log.termAt(index) !== this.term || index <= log.commitIndex) return;',
    to: 'if (index <= log.commitIndex) return;',
  },
  {
    error: 'an acknowledgement leaves before the entry is durable',
    scenario: 'durability',
    file: '/node/protocols/raft/follower.ts',
    explore: ['--commands', '0', '--leader', 'n1', '--timers', '1', '--crashes', '1', '--depth', '12'],
    from: 'this.env.send(this.leader, accepted(',
    to: 'this.env.sendBeforeDurable(this.leader, accepted(',
  },
  {
    error: 'a vote leaves before it is durable',
    scenario: 'durability',
    file: '/node/protocols/raft/server.ts',
    explore: ['--commands', '0', '--leader', 'n1', '--timers', '1', '--crashes', '1', '--depth', '9'],
    beyondHunts: 'needs a crash during a flush of a few milliseconds, and then another candidate of the same term',
    from: "env.send(from, { type: 'requestVoteReply'",
    to: "env.sendBeforeDurable(from, { type: 'requestVoteReply'",
  },
  {
    error: 'a candidate asks for votes before its term is durable',
    scenario: 'durability',
    file: '/node/protocols/raft/server.ts',
    beyondHunts:
      'needs a crash of the candidate during that flush, votes that elect it nevertheless, and another ' +
      'candidate of the same term',
    from: "env.send(this.others, this.voteRequest('requestVote'",
    to: "env.sendBeforeDurable(this.others, this.voteRequest('requestVote'",
  },
  {
    error: 'the leader counts itself before its entry is durable',
    scenario: 'replication',
    file: '/node/protocols/raft/leader.ts',
    explore: [
      '--commands',
      '0',
      '--leader',
      'n1',
      '--timers',
      '1',
      '--crashes',
      '1',
      '--slow-disks',
      '1',
      '--depth',
      '14',
    ],
    beyondHunts:
      'needs a majority that depends on the leader, and a crash of the leader during the flush, which loses ' +
      'the entry',
    from: 'this.env.send(this.env.self, accepted(this.votes, this.log.lastIndex));',
    to: 'this.ownMatchIndex = this.log.lastIndex;',
  },
  {
    error: 'a follower acknowledges its whole log, not what the message verified',
    scenario: 'refusals',
    file: '/node/protocols/raft/follower.ts',
    beyondHunts:
      'needs entries of an earlier term after those that the message verifies, and a commit before they are ' +
      'replaced',
    from: 'this.verifiedIndex = Math.max(this.verifiedIndex, index);',
    to: 'this.verifiedIndex = this.log.lastIndex;',
  },
  {
    error: 'the commit index passes what the message verified',
    scenario: 'refusals',
    file: '/node/protocols/raft/follower.ts',
    from: 'Math.min(leaderCommit, this.verifiedIndex)',
    to: 'Math.min(leaderCommit, log.lastIndex)',
  },
  {
    error: 'entries after those of a message are removed without a conflict',
    scenario: 'reordering',
    file: '/node/protocols/raft/follower.ts',
    from: 'while (known < entries.length && log.termAt(prevLogIndex + known + 1) === entries[known]?.term) known++;',
    to: '',
  },
  {
    error: 'a late refusal lowers matchIndex',
    scenario: 'refusals',
    file: '/node/protocols/raft/progress.ts',
    beyondHunts: 'no claim is violated: entries are sent again',
    from: 'if (!stale) this.probeFrom(Math.max(this.matchIndex + 1, Math.min(prevLogIndex, retryAt)));',
    to: 'this.matchIndex = 0; this.probeFrom(Math.min(prevLogIndex, retryAt));',
  },
  {
    error: 'a refusal counts as a match',
    scenario: 'figure-7',
    file: '/node/protocols/raft/leader.ts',
    from: 'if (!reply.success) progress.refused(',
    to: 'if (!reply.success) progress.matchIndex = reply.prevLogIndex; if (!reply.success) progress.refused(',
  },
  {
    error: 'a retried command is appended again',
    scenario: 'replication',
    file: '/node/protocols/raft/leader.ts',
    beyondHunts: 'no claim is violated: a command that is in the log twice is applied once',
    from: 'if (this.uncommitted.has(command.id)) continue;',
    to: '',
  },
  {
    error: 'a server that returns disturbs the leader',
    scenario: 'pre-vote',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'no safety claim is violated: it costs an election',
    from: ' && !hearsLeader',
    to: '',
  },
  {
    error: 'a leader without a quorum does not step down',
    scenario: 'check-quorum',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'no safety claim is violated: the leader commits nothing, and clients ask other nodes',
    from: 'if (!role.heartbeat()) this.becomeFollower(this.votes.currentTerm, null);',
    to: 'role.heartbeat();',
  },
  {
    error: 'an election needs only a majority of the newest configuration',
    scenario: 'joint-consensus',
    file: '/node/protocols/raft/candidate.ts',
    beyondHunts:
      'needs a change of members that lasts for two terms, and majorities of old and new members without a ' +
      'common node',
    from: 'return configurations.hasQuorum((id) => this.votes.has(id));',
    to:
      'const { members } = configurations.latest.configuration; return members.filter((id) => ' +
      'this.votes.has(id)).length * 2 > members.length;',
  },
  {
    error: 'a commit needs only a majority of the newest configuration',
    scenario: 'joint-consensus',
    file: '/node/protocols/raft/configurations.ts',
    beyondHunts: 'needs a change of members in progress, and majorities of old and new members without a common node',
    from: 'Math.min(...slots)',
    to: 'slots.at(-1)',
  },
  {
    error: 'a server that joins campaigns',
    scenario: 'learner',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'no safety claim is violated: nobody elects a node that is in no configuration',
    from: ' || !log.configurations.mayCampaign(env.self, log.commitIndex)',
    to: '',
  },
  {
    error: 'a configuration applies only when it is committed',
    scenario: 'joint-consensus',
    file: '/node/protocols/raft/configurations.ts',
    beyondHunts:
      'needs a change of members that lasts for two terms, and majorities of old and new members without a ' +
      'common node',
    from: 'configuration });\n    this.current = this.inForceAt(this.all.length - 1);',
    to: 'configuration });\n    this.current = this.inForceAt(Math.max(0, this.all.length - 2));',
  },
  {
    error: 'a truncated configuration stays in force',
    scenario: 'truncated-configuration',
    file: '/node/protocols/raft/log.ts',
    beyondHunts: 'needs a configuration of a deposed leader that is cut off the log, and majorities that depend on it',
    from: 'this.entries.truncate(from); this.configurations.truncate(from);',
    to: 'this.entries.truncate(from);',
  },
  {
    error: 'a new server gets a vote before it has caught up',
    scenario: 'learner',
    file: '/node/protocols/raft/membership.ts',
    beyondHunts: 'no safety claim is violated: it costs time while the new node catches up',
    from: 'catchingUp.added.some((id) => matchOf(id) < catchingUp.upTo)',
    to: 'false',
  },
  {
    error: 'a second change begins before the first is committed',
    scenario: 'learner',
    file: '/node/protocols/raft/membership.ts',
    beyondHunts: 'needs two changes at once whose majorities have no common node',
    from: "if (this.catchingUp !== null || current === null || current.change !== undefined) return 'busy';",
    to: '',
  },
  {
    error: 'a removed leader does not step down',
    scenario: 'removed-leader',
    file: '/node/protocols/raft/leader.ts',
    beyondHunts: 'no safety claim is violated: the leader commits nothing without the others',
    from: 'this.isRemoved = true;',
    to: '',
  },
  {
    error: 'a leader that is leaving counts itself',
    scenario: 'removed-leader',
    file: '/node/protocols/raft/configurations.ts',
    beyondHunts: 'needs a change that removes the leader, and a majority that depends on the leader',
    from: 'members.map(heldBy), majorityOf(members.length)',
    to: "[...members, 'n1'].map(heldBy), majorityOf(members.length)",
  },
  {
    error: 'a new leader does not complete an unfinished membership change',
    scenario: 'restart-in-change',
    file: '/node/protocols/raft/leader.ts',
    beyondHunts: 'needs a leader that crashes during a change; then nothing but the change waits',
    from: 'committed === null ? null',
    to: 'committed === null || log.termAt(log.configurations.latest.slot) !== this.term ? null',
  },
  {
    error: 'a removed server gets votes while there is a leader',
    scenario: 'restart-in-change',
    file: '/node/protocols/raft/server.ts',
    beyondHunts: 'no safety claim is violated: it costs an election',
    from: 'if (hearsLeader && !log.configurations.includes(from)) return;',
    to: '',
  },
  ...RAFT_FEATURE_PLANTS,
  ...RAFT_MEMORY_PLANTS,
];
