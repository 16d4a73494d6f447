// Merges the given options into a protocol's defaults, and explains unknown names and wrong types.

import type { AnySubject, Json, Problem } from './contract.ts';
import { isFields } from './kit/shape.ts';

function kindOf(value: Json | undefined): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'list' : typeof value;
}

/** If the default is null, 'auto' or a list, the protocol's `resolve` checks the type. Any other type must match. */
function isOpen(value: Json): boolean {
  return value === null || value === 'auto' || Array.isArray(value);
}

/** Returns the merged options and the problems of the given ones. */
export function mergeOptions(
  defaults: unknown,
  given: Json,
): { readonly options: Json; readonly problems: readonly Problem[] } {
  const known = isFields(defaults) ? defaults : {};
  if (!isFields(given))
    return {
      options: known,
      problems: [{ level: 'error', option: '', message: 'options are a mapping of names to values' }],
    };
  const problems: Problem[] = [];
  const merged: { [name: string]: Json | undefined } = { ...known };
  for (const [name, value] of Object.entries(given)) {
    const initial = known[name];
    if (initial === undefined) {
      problems.push({
        level: 'error',
        option: name,
        message: `unknown option; it has: ${Object.keys(known).join(', ') || 'none'}`,
      });
    } else if (!isOpen(initial) && kindOf(value) !== kindOf(initial)) {
      problems.push({
        level: 'error',
        option: name,
        message: `is a ${kindOf(initial)} (default ${JSON.stringify(initial)}), not ${JSON.stringify(value)}`,
      });
    } else if (typeof value === 'number' && !Number.isFinite(value)) {
      problems.push({ level: 'error', option: name, message: 'must be finite' });
    } else {
      merged[name] = value;
    }
  }
  return { options: merged, problems };
}

/** Whether the protocol can change its members, given these options. */
export function changesMembers({ reconfigurable = false }: AnySubject, options: Json): boolean {
  return typeof reconfigurable === 'function' ? reconfigurable(options) : reconfigurable;
}

/** Whether a leader of the protocol can hand over to another node, given these options. */
export function transfersLeadership({ transfersLeadership: transfers = false }: AnySubject, options: Json): boolean {
  return typeof transfers === 'function' ? transfers(options) : transfers;
}

/** Whether the protocol keeps its claims when a node returns with an empty disk, given these options. */
export function survivesLostDisk({ survivesLostDisk: survives = false }: AnySubject, options: Json): boolean {
  return typeof survives === 'function' ? survives(options) : survives;
}

/** Whether reads cost something else than writes, given these options. */
export function readsDiffer({ readsDiffer: differ = false }: AnySubject, options: Json): boolean {
  return typeof differ === 'function' ? differ(options) : differ;
}
