// Which links get parity frames (node/parity.ts), and for how much loss. Nodes are configured with it before the run,
// so it follows the planned links, and neither faults nor the schedule.

import { gilbertElliott, type Link } from '../../netem/link.ts';
import type { Loss } from '../../node/parity.ts';
import type { Plan } from '../kinds.ts';
import type { Environment } from './environment.ts';

/** A corrupted datagram is dropped by its receiver. */
function lossOf({ lossPct, lossBurst, corruptPct }: Link): Loss {
  const corrupt = corruptPct / 100;
  const share = lossPct / 100 + (1 - lossPct / 100) * corrupt;
  return { share, repeat: lossBurst === null ? share : Math.max(share, 1 - gilbertElliott(lossPct, lossBurst).r) };
}

export function parityOf({ nodes, links, settings }: Environment): Pick<Plan, 'parity'> {
  const { parity: givenPct } = settings.network;
  const given = givenPct === undefined ? undefined : { share: givenPct / 100, repeat: givenPct / 100 };
  const rows = nodes.flatMap(({ id: from }) => {
    const row = nodes.flatMap(({ id: to }) => {
      const link = links[from]?.[to];
      const loss = given ?? (link === undefined ? undefined : lossOf(link));
      return from === to || loss === undefined || loss.share === 0 ? [] : [[to, loss] as const];
    });
    return row.length === 0 ? [] : [[from, Object.fromEntries(row)] as const];
  });
  return rows.length === 0 ? {} : { parity: Object.fromEntries(rows) };
}
