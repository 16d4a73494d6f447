// What a fault strikes, in a few words.

import type { NodeId } from '../../node/contract.ts';

/** sides: of a cut, or of a transfer of leadership. */
export type StruckBy = { readonly name: string; readonly nodes: readonly NodeId[]; readonly sides?: string };

/** Such as 'crash n2', 'partition n1 n2 | n3' or 'transfer-leader n1 -> n2'. */
export function faultInWords({ name, nodes, sides }: StruckBy): string {
  return [name, ...(sides === undefined ? nodes : [sides])].join(' ');
}
