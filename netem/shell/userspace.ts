// The shaper that needs nothing from the machine: each node's own transport applies the links to its datagrams. Only
// this shaper can duplicate, corrupt and reorder per peer. It is too inexact to measure delays below 2 ms one way.

import type { Link, LinkMatrix } from '../link.ts';
import type { Shaper } from '../shaper.ts';
import { UNSHAPED } from '../tolerance.ts';

export const userspace: Shaper = {
  name: 'userspace',
  summary: "in each node's own transport: no rights needed; delays are kept to ±0.6 ms",
  probe: () => Promise.resolve({ ok: true }),
  open: () => ({
    async apply(links, sites) {
      await Promise.all(sites.map((site) => site.control('/control/links', { links: links[site.id] ?? {} })));
    },
    close: () => Promise.resolve(),
  }),
};

/** Leaves real links as they are, and adds only what faults do to them. measured: the links without any fault. */
export function unshaped(measured: LinkMatrix): Shaper {
  const added = (from: string, links: LinkMatrix): { readonly [to: string]: Link } =>
    Object.fromEntries(
      Object.entries(links[from] ?? {}).flatMap(([to, link]) => {
        const real = measured[from]?.[to];
        return link === real ? [] : [[to, { ...link, delayMs: Math.max(0, link.delayMs - (real?.delayMs ?? 0)) }]];
      }),
    );
  return {
    name: UNSHAPED,
    summary: 'with --machines: their own network, as it is',
    probe: () => Promise.resolve({ ok: true }),
    open: () => ({
      async apply(links, sites) {
        await Promise.all(sites.map((site) => site.control('/control/links', { links: added(site.id, links) })));
      },
      close: () => Promise.resolve(),
    }),
  };
}
