// Independent registers with get, put and cas.

import { z } from 'zod';
import type { Workload } from '../kinds.ts';
import { percent } from '../units.ts';
import { keysSchema, rankDraws } from './keys.ts';
import { MIX_SHAPE, mixedOperations, SHARES_PROBLEM, sharesFit } from './mix.ts';
import { registerModel } from './register-model.ts';

const params = z
  .strictObject({
    keys: keysSchema.default(8),
    ...MIX_SHAPE,
    /** As in EPaxos: this share of the commands has one key in common, and no other two sessions share any. */
    conflicts: percent.optional(),
  })
  .refine(sharesFit, SHARES_PROBLEM);

export const register: Workload<z.output<typeof params>> = {
  name: 'register',
  summary:
    'reads and unique writes over registers; keys, reads (share of gets), cas (share of compare-and-sets), value ' +
    '(size), conflicts (share on the only common key)',
  params,
  operations(given, client, random) {
    const { keys, conflicts } = given;
    const rank = rankDraws(keys, random);
    return mixedOperations(given, client, random, () => {
      if (conflicts === undefined) return `k${rank()}`;
      return random() * 100 < conflicts ? 'k0' : `c${client}-k${rank()}`;
    });
  },
  model: registerModel,
};
