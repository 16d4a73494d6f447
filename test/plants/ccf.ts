// Errors to plant in CCF, among them those that it once had, each with the recorded conversation that was written for
// it.

import type { Plant } from './plant.ts';

export const CCF_PLANTS: readonly Plant[] = [
  {
    error: 'a candidate that meets the primary of its view forgets its vote',
    scenario: 'vote-kept',
    file: '/node/protocols/ccf/consensus.ts',
    beyondHunts: 'needs another candidate of that view while the node does not know its primary',
    from: 'if (view > this.view) this.votedFor = null;',
    to: 'this.votedFor = null;',
  },
  {
    error: 'a backup commits more than the message verified',
    scenario: 'verified-prefix',
    file: '/node/protocols/ccf/consensus.ts',
    from: 'Math.min(message.leaderCommit, index)',
    to: 'message.leaderCommit',
  },
  {
    error: 'a backup acknowledges its whole ledger',
    scenario: 'verified-prefix',
    file: '/node/protocols/ccf/consensus.ts',
    beyondHunts: 'needs a message that ends before the signed entries of another primary that the backup still has',
    from: "this.host.send(from, { type: 'appendEntriesResponse', term: this.view, index, success: true });",
    to:
      "this.host.send(from, { type: 'appendEntriesResponse', term: this.view, index: ledger.lastIndex, " +
      'success: true });',
  },
  {
    error: 'a refusal counts as a match',
    scenario: 'verified-prefix',
    file: '/node/protocols/ccf/consensus.ts',
    from: 'peer.sentIndex = Math.max(Math.min(match, peer.sentIndex), peer.matchIndex);',
    to: 'peer.matchIndex = Math.max(peer.matchIndex, index);',
  },
  {
    error: 'a late message replaces signed entries',
    scenario: 'verified-prefix',
    file: '/node/protocols/ccf/consensus.ts',
    beyondHunts: 'needs a second conflict in one view, which a correct primary does not cause',
    from: 'if (!this.isNewFollower) return;',
    to: '',
  },
  {
    error: 'an entry of an earlier view is committed by counting',
    scenario: 'old-view',
    file: '/node/protocols/ccf/consensus.ts',
    from: 'if (index !== null && ledger.termAt(index) === view) this.commit(index);',
    to: 'if (index !== null) this.commit(index);',
  },
  {
    error: 'a node votes although it knows the primary',
    scenario: 'verified-prefix',
    file: '/node/protocols/ccf/consensus.ts',
    beyondHunts: 'no safety claim is violated: it costs an election',
    from: 'this.leader === null && (this.votedFor === null || this.votedFor === from)',
    to: '(this.votedFor === null || this.votedFor === from)',
  },
  {
    error: 'signed entries are dropped when a later view begins',
    scenario: 'old-view',
    file: '/node/protocols/ccf/consensus.ts',
    from: 'this.rollBack(this.ledger.lastCommittable);',
    to: 'this.rollBack(this.ledger.commitIndex);',
  },
  {
    error: 'only acknowledgements count as signs of life',
    scenario: 'check-quorum',
    file: '/node/protocols/ccf/consensus.ts',
    beyondHunts: 'no safety claim is violated: it costs an election',
    from: 'peer.heardMs = this.host.now(); if (term > this.view)',
    to: 'if (success) peer.heardMs = this.host.now(); if (term > this.view)',
  },
  {
    error: 'a primary without a quorum does not step down',
    scenario: 'check-quorum',
    file: '/node/protocols/ccf/consensus.ts',
    beyondHunts: 'no safety claim is violated: it commits nothing',
    from: 'if (this.settings.checkQuorum && !',
    to: 'if (false && !',
  },
  {
    error: 'an election needs only the newest configuration',
    scenario: 'election-in-two-configurations',
    file: '/node/protocols/ccf/configurations.ts',
    beyondHunts: 'needs two configurations whose majorities have no common node',
    from: 'this.active.length > 0 && this.active.every(',
    to: 'this.active.length > 0 && this.active.slice(-1).every(',
  },
  {
    error: 'a commit needs only the newest configuration',
    scenario: 'two-configurations',
    file: '/node/protocols/ccf/configurations.ts',
    beyondHunts: 'needs two configurations whose majorities have no common node',
    from: 'return Math.min(...this.active.map(',
    to: 'return Math.min(...this.active.slice(-1).map(',
  },
  {
    error: 'a rollback leaves the configuration in force',
    scenario: 'two-configurations',
    file: '/node/protocols/ccf/consensus.ts',
    from: 'this.configurations.rollBack(to);',
    to: '',
  },
  {
    error: 'what is not signed is committed',
    scenario: 'two-configurations',
    file: '/node/protocols/ccf/ledger.ts',
    from: 'return this.committable.findLast((signature) => signature <= index) ?? null;',
    to: 'return index;',
  },
  {
    error: 'any signature is taken for right',
    scenario: 'forged-signature',
    file: '/node/protocols/ccf/machine.ts',
    beyondHunts: 'nobody forges signatures in a hunt',
    from:
      'const isRight = root === this.consensus.ledger.tree.root() && (this.keys.get(node) ?? key) === key && ' +
      'isSignatureOf(root, signature.signature, key);',
    to: 'const isRight = true;',
  },
  {
    error: 'a primary that has left leads on',
    scenario: 'replace-only-node',
    file: '/node/protocols/ccf/consensus.ts',
    from: "this.leader = null; this.role = 'None';",
    to: '',
  },
  {
    error: 'a transaction is called Committed as soon as it is signed',
    scenario: 'two-configurations',
    file: '/node/protocols/ccf/transactions.ts',
    from: 'if (seqno <= ledger.commitIndex) return',
    to: 'if (seqno <= (ledger.committable.at(-1) ?? ledger.commitIndex)) return',
  },
  {
    error: 'a transaction is called Invalid for a later view that is not committed',
    scenario: 'verified-prefix',
    file: '/node/protocols/ccf/transactions.ts',
    from: 'ledger.termAt(ledger.commitIndex) > view',
    to: 'ledger.entries.lastTerm > view',
  },
];
