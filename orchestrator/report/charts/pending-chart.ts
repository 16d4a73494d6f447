// What stands in the log of a protocol that commits by the clock. It falls with each signature.

import { chart, type Chart, HUES, titled, unit } from './chart.ts';
import type { Series } from './run-charts.ts';
import { linearScale } from './scale.ts';

export function pendingChart({ name, file, hue, record }: Series): Chart | null {
  const { pending, spanMs, faults } = record;
  if (pending === null) return null;
  const { tick, points } = pending;
  const x = linearScale(0, spanMs / 1000, 10);
  const y = linearScale(0, points.reduce((most, { value }) => Math.max(most, value), 1) * 1.05, 4);
  const steps = points
    .map(
      ({ atMs, value }, index) =>
        `${index === 0 ? 'M' : 'H'}${unit(x.at(atMs / 1000))}${index === 0 ? ' ' : 'V'}${unit(1 - y.at(value))}`,
    )
    .join('');
  return chart({
    title: [titled({ name, hue })],
    description: `Slots in the log of ${name} that wait for a ${tick}, over time; the data is below`,
    x,
    y,
    units: ['s', ''],
    heightPx: 150,
    faults,
    drawing: `<g class="c${hue % HUES}"><path class="line" d="${steps}"/></g>`,
    data: {
      file: `${file}-pending.csv`,
      head: ['at (s)', 'not committed'],
      rows: points.map(({ atMs, value }) => [atMs / 1000, value]),
    },
    along: 'x',
    places: points.map(({ atMs }) => x.at(atMs / 1000)),
  });
}
