// A leader that hands over while it works, as operators ask for it before they restart a machine.

import { z } from 'zod';
import { shown } from '../units.ts';
import { fault } from './parameters.ts';
import { selectorOf } from './selector.ts';

const error = ({ input }: { readonly input?: unknown }) =>
  `${shown(input)} cannot take over\nwrite the next leader (n2), a region, any-follower, or any: who is ready first`;

export const transferLeader = fault({
  name: 'transfer-leader',
  summary:
    'asks the leader to hand over to a node, a region, any-follower, or any (default): whichever is ready first; it ' +
    'lasts until another node leads',
  params: z.strictObject({
    value: z
      .union([z.literal(true), z.string().regex(/^(?!(leader|all|spare|learner)$)\S+$/, { error })], { error })
      .transform((value) => (value === true ? 'any' : value)),
  }),
  actions: ({ value }) => [{ afterMs: 0, action: { type: 'transfer', node: selectorOf(value) } }],
});
