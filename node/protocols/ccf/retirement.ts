// How far a node has left the network:
//
//   Ordered            a configuration without it stands in the ledger
//   Signed             and a signature over that
//   Completed          that signature is committed
//   RetiredCommitted   the others have committed that they know, so nobody needs this node any more
//
// The first two phases end with a rollback. Until the last one, the node votes, replicates and even leads.

export type RetirementPhase = 'Ordered' | 'Signed' | 'Completed' | 'RetiredCommitted';

export class Retirement {
  phase: RetirementPhase | null = null;
  orderedAt = 0;
  signedAt = 0;

  order(index: number): void {
    this.phase = 'Ordered';
    this.orderedAt = index;
  }

  signature(index: number): void {
    if (this.phase !== 'Ordered') return;
    this.phase = 'Signed';
    this.signedAt = index;
  }

  committed(index: number): void {
    if (this.phase === 'Signed' && index >= this.signedAt) this.phase = 'Completed';
  }

  rollBack(to: number): void {
    if (this.phase === 'Signed' && this.signedAt > to) this.phase = 'Ordered';
    if (this.phase === 'Ordered' && this.orderedAt > to) this.phase = null;
  }
}
