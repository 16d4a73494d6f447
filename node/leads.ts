// What a node is, from what it reports. It leads if it names itself as the leader, or calls its role `leader`.

import type { NodeId, Status } from './contract.ts';

export function leads(self: NodeId, { role, leader }: Pick<Status, 'role' | 'leader'>): boolean {
  return leader === self || role === 'leader';
}

/** The word of its protocol, or `learner` where the newest configuration gives it no vote. */
export function roleOf(self: NodeId, { role, configurations }: Pick<Status, 'role' | 'configurations'>): string {
  return configurations.at(-1)?.learners?.includes(self) === true ? 'learner' : role;
}
