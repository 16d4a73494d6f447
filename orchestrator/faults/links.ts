// Links that lose, delay, damage, repeat or reorder more than the plan says. 'n1 -> n2 n3' means what n1 sends to the
// others, and 'n1 - n2' both ways. '*' on one side is everybody else, and '* - *' is every link.

import { z } from 'zod';
import type { LinkChange } from '../../netem/overlay.ts';
import type { Fault, Side } from '../kinds.ts';
import { bitrate, duration, percent, shown } from '../units.ts';
import { fault, FOR, lasting } from './parameters.ts';
import { selectorOf } from './selector.ts';

const FORM = 'write n1 -> n2 (one way) or n1 - n2 (both ways), with nodes, regions, leader or *';

type Sides = { readonly left: readonly string[]; readonly right: readonly string[]; readonly both: boolean };

function readSides(text: string): Sides | null {
  const [, left = '', arrow, right = ''] = /^(.+?)\s+(->|-)\s+(.+)$/.exec(text.trim()) ?? [];
  const words = (side: string) => side.split(/[\s,]+/).filter((word) => word !== '');
  const sides = { left: words(left), right: words(right), both: arrow === '-' };
  const whole = [...sides.left, ...sides.right].every((word) => word !== '->' && word !== '-' && word !== '|');
  const alone = [sides.left, sides.right].every((side) => !side.includes('*') || side.length === 1);
  return arrow !== undefined && sides.left.length > 0 && sides.right.length > 0 && whole && alone ? sides : null;
}

const error = ({ input }: { readonly input?: unknown }) =>
  `${input === true ? 'no links are given' : `${shown(input)} names no links`}\n${FORM}`;

const linksParam = z.string({ error }).refine((text) => readSides(text) !== null, { error });

/** One entry for each direction. */
function sidesOf(text: string): readonly Side[] {
  const sides = readSides(text);
  if (sides === null) return [];
  const { left, right, both } = sides;
  const everyLink = left.includes('*') && right.includes('*');
  const one = (from: readonly string[], to: readonly string[]): Side => {
    const senders = from.includes('*') ? ['all'] : from.map(selectorOf);
    if (!to.includes('*')) return { from: senders, to: to.map(selectorOf) };
    return { from: senders, to: everyLink ? ['all'] : 'others' };
  };
  return both && !everyLink ? [one(left, right), one(right, left)] : [one(left, right)];
}

function changed(
  name: string,
  links: string,
  change: LinkChange,
  forMs: number | undefined,
): ReturnType<Fault['actions']> {
  const changes = sidesOf(links).map((side) => ({ ...side, change }));
  return lasting({ type: 'links', overlay: name, changes }, forMs, { type: 'links', overlay: name, changes: null });
}

export const flakyLink = fault({
  name: 'flaky-link',
  summary:
    'n1 -> n2 one way, n1 - n2 both ways, * everybody; loss: (20%), delay: added, jitter: with reordering, rate: at ' +
    'most so much; for: as before after this',
  params: z.strictObject({
    value: linksParam,
    loss: percent.default(20),
    delay: duration.optional(),
    jitter: duration.optional(),
    rate: bitrate.optional(),
    ...FOR,
  }),
  actions: ({ value, loss, delay, jitter, rate, for: forMs }) => {
    const change: LinkChange = {
      lossPct: loss,
      ...(delay === undefined ? {} : { addedDelayMs: delay }),
      ...(jitter === undefined ? {} : { jitterMs: jitter, order: 'reorder' }),
      ...(rate === undefined ? {} : { rateKbit: rate }),
    };
    return changed('flaky-link', value, change, forMs);
  },
});

/** Parameters of the faults that strike a share of the datagrams. */
const SHARE = z.strictObject({ value: percent, links: linksParam.default('* - *'), ...FOR });

/** The checksum of the receiver has to see it. */
export const corrupt = fault({
  name: 'corrupt',
  summary:
    'flips a bit in this share of the datagrams; links: n1 -> n2, n1 - n2 (all links); for: as before after this',
  params: SHARE,
  actions: ({ value, links, for: forMs }) => changed('corrupt', links, { corruptPct: value }, forMs),
});

export const duplicate = fault({
  name: 'duplicate',
  summary: 'sends this share of the datagrams twice; links: n1 -> n2, n1 - n2 (all links); for: as before after this',
  params: SHARE,
  actions: ({ value, links, for: forMs }) => changed('duplicate', links, { duplicatePct: value }, forMs),
});

/** As in netem. */
export const reorder = fault({
  name: 'reorder',
  summary:
    'lets this share of the datagrams leave at once, past the delayed ones; links: n1 -> n2, n1 - n2 (all ' +
    'links); for: as before after this',
  params: SHARE,
  actions: ({ value, links, for: forMs }) => changed('reorder', links, { reorderPct: value }, forMs),
});
