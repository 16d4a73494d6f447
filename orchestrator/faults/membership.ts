// Nodes that join and leave the cluster while it works.

import { z } from 'zod';
import { duration, shown } from '../units.ts';
import { fault, ONE_NODE } from './parameters.ts';
import { selectorOf } from './selector.ts';

/** A node that left is stopped, and killed when it takes longer. */
const GRACE_MS = 3_000;

const error = (issue: { readonly input?: unknown }) =>
  `${shown(issue.input)} is no spare\nwrite spare, or the name of a node that waits to join, such as n6`;
/** A spare by its name; true: the next one. */
const spareParam = z
  .union([z.literal(true), z.string().regex(/^(spare|n\d+)$/, { error })], { error })
  .transform((value) => (value === true ? 'spare' : value));

/** The spare has to catch up with the log first, while the others work. */
export const addNode = fault({
  name: 'add-node',
  summary:
    'starts a spare and makes it a member; which: spare (the next, default) or its name; learner: true gives it ' +
    'everything but a vote',
  params: z.strictObject({ value: spareParam, learner: z.boolean().default(false) }),
  actions: ({ value, learner }) => [
    { afterMs: 0, action: { type: 'start', node: value } },
    {
      afterMs: 0,
      action: learner
        ? { type: 'reconfigure', add: [], remove: [], learn: [value] }
        : { type: 'reconfigure', add: [value], remove: [] },
    },
  ],
});

const learnerError = (issue: { readonly input?: unknown }) =>
  `${shown(issue.input)} is no learner\nwrite learner, or the name of a node that add-node made one, such as n6`;

export const promote = fault({
  name: 'promote',
  summary: 'gives a learner a vote, and starts it if it is down; which: learner (the first, default) or its name',
  params: z.strictObject({
    value: z
      .union([z.literal(true), z.string().regex(/^(learner|n\d+)$/, { error: learnerError })], { error: learnerError })
      .transform((value) => (value === true ? 'learner' : value)),
  }),
  actions: ({ value }) => [
    { afterMs: 0, action: { type: 'start', node: value } },
    { afterMs: 0, action: { type: 'reconfigure', add: [value], remove: [] } },
  ],
});

export const removeNode = fault({
  name: 'remove-node',
  summary: 'takes a node out of the members, then stops it; keep-running: true does not, to see whether it disturbs',
  params: z.strictObject({ ...ONE_NODE, 'keep-running': z.boolean().default(false) }),
  actions: ({ value, 'keep-running': keepRunning }) => {
    const node = selectorOf(value);
    const remove = { afterMs: 0, action: { type: 'reconfigure', add: [], remove: [node] } } as const;
    return keepRunning ? [remove] : [remove, { afterMs: 0, action: { type: 'stop', node, graceMs: GRACE_MS } }];
  },
});

/** As operators do it: in one change of membership, while the old node works or some time after it died. */
export const replaceNode = fault({
  name: 'replace-node',
  summary:
    'starts a spare, makes it a member in place of a node and then stops that; dead-for: crashes the node first, ' +
    'and replaces it after this',
  params: z.strictObject({ ...ONE_NODE, 'dead-for': duration.optional() }),
  actions: ({ value, 'dead-for': deadForMs }) => {
    const node = selectorOf(value);
    const afterMs = deadForMs ?? 0;
    const replace = [
      { afterMs, action: { type: 'start', node: 'spare' } },
      { afterMs, action: { type: 'reconfigure', add: ['spare'], remove: [node] } },
    ] as const;
    return deadForMs === undefined
      ? [...replace, { afterMs, action: { type: 'stop', node, graceMs: GRACE_MS } }]
      : [{ afterMs: 0, action: { type: 'crash', node, disk: 'lose-unsynced' } }, ...replace];
  },
});
