// The words by which a fault names nodes: a node, a region, or whoever leads when the fault happens.

import { z } from 'zod';
import type { NodeId } from '../../node/contract.ts';
import type { Selector } from '../kinds.ts';
import { shown } from '../units.ts';

const KEYWORDS = ['leader', 'any-follower', 'any', 'all', 'spare', 'learner'] as const;

export function looksLikeNode(word: string): boolean {
  return /^n\d+$/.test(word);
}

/** Any other word names a region; planning checks that the region exists. */
export function selectorOf(word: string): Selector {
  if (KEYWORDS.some((keyword) => keyword === word) || looksLikeNode(word)) return word;
  return { region: word };
}

/** The nodes that a selector names before the run; null: they are only known when the fault happens. */
export function fixedNodes(
  selector: Selector,
  nodes: readonly { readonly id: NodeId; readonly region: string; readonly joining?: true }[],
): readonly NodeId[] | null {
  // Who joins or leaves during the run is not known yet.
  if (typeof selector !== 'string')
    return nodes.filter(({ region, joining }) => region === selector.region && joining !== true).map(({ id }) => id);
  if (selector === 'all') return nodes.flatMap(({ id, joining }) => (joining === true ? [] : id));
  return KEYWORDS.some((keyword) => keyword === selector)
    ? null
    : nodes.filter(({ id }) => id === selector).map(({ id }) => id);
}

/** The input is true after `lab fault crash` and `crash@5s`. */
const error = ({ input }: { readonly input?: unknown }) =>
  `${input === true ? 'no node is given' : `${shown(input)} is not one node`}\nwrite a node (n1), a region, ` +
  'leader, any-follower, any, all, spare or learner';

export const selectorParam = z.string({ error }).regex(/^\S+$/, { error });
