// The machines of runs that were spread over several: what ran where, how busy they were, and how good their clocks.

import { formatMs, NOTHING } from '../../../format/figures.ts';
import { section, type Section } from '../../html/section.ts';
import { number, table, words } from '../../html/table.ts';
import { type RunGroup, runNameOf } from '../run-group.ts';

const ABOUT =
  'Busy counts all that runs on a machine while the run is measured. The clock of the first load generator times the ' +
  'run, and the others lie within their bounds of it; a time between two machines is no finer than the sum of theirs.';
const COLUMNS = [
  words('run'),
  words('machine'),
  words('runs'),
  words('processor'),
  number('cores'),
  number('busy (%)'),
  number('at most (%)'),
  number('clock bound (ms)'),
  number('faults late (ms)'),
];

/** Returns null where every run was on one machine. */
export function machinesSection(groups: readonly RunGroup[]): Section | null {
  const rows = groups.flatMap((group) =>
    (group.shown.summary.machines ?? []).map(({ name, hosts, cpu, busyPct, clockBoundMs, lateMs }) => [
      runNameOf(group, group.shown),
      name,
      hosts.join(' '),
      cpu.model,
      String(cpu.cores),
      busyPct?.mean.toFixed(0) ?? NOTHING,
      busyPct?.max.toFixed(0) ?? NOTHING,
      clockBoundMs.toFixed(3),
      lateMs === null ? NOTHING : formatMs(lateMs),
    ]),
  );
  return rows.length === 0 ? null : section({ title: 'Machines', about: ABOUT }, table('Machines', COLUMNS, rows));
}
