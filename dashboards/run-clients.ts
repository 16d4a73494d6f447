// What clients saw of one run, for its board: throughput, latency, errors, and the gaps that faults made.

import { LATENCY_BOUNDS_MS, latencyField } from '../orchestrator/sinks/measurements.ts';
import { by, columns, OF_RUN, series, table } from './influxql.ts';
import { bars, colouredWords, fixed, heatmap, HIDDEN, overTime, rows, transform, UNITS, widths } from './panels.ts';

/** Buckets of one query. A query without answers returns no rows, so that the heatmap shows only buckets in use. */
const BUCKETS = 5;
const BOUNDS = [...LATENCY_BOUNDS_MS, Infinity];
/** A line ends where a second has no point. */
const GAP_MS = 1_500;

const inRegion = `${by('run', 'region')} AND $timeFilter`;

/** The limits of `expect:` for these figures, as lines from the begin to the planned end. */
const limitsOf = (figures: string) =>
  series(
    'L',
    `SELECT "limit" FROM "limit" WHERE ${OF_RUN} AND "figure" =~ /^(${figures})$/ GROUP BY "figure", "side"`,
    'limit: $tag_figure $tag_side',
  );
const LIMIT_LINE = [
  { id: 'color', value: fixed('semi-dark-red') },
  { id: 'custom.insertNulls', value: false },
  { id: 'custom.lineStyle', value: { fill: 'dash', dash: [12, 6] } },
];

export const LIMITS = widths(
  rows({
    title: 'Limits',
    description: 'Those of `expect:` in the experiment, and whether the run kept them.',
    unit: UNITS.number,
    none: 'the experiment has no `expect:`',
    targets: [
      table(
        'A',
        'SELECT last("limit") AS "limit", last("measured") AS "measured", last("verdict") AS "verdict" FROM "limit" ' +
          `WHERE ${OF_RUN} GROUP BY "figure", "side"`,
      ),
    ],
  })
    // Newer versions of Grafana return the tags of a table in any order.
    .withTransformation(
      transform('organize', { excludeByName: { Time: true }, indexByName: { figure: 0, side: 1 }, renameByName: {} }),
    )
    .overrideByName('verdict', colouredWords({ passed: { color: 'green' }, failed: { color: 'red' } })),
  { figure: 130, side: 65, limit: 75, measured: 90, verdict: 80 },
);

export const THROUGHPUT = overTime({
  title: 'Commands per second',
  description:
    'By what happened in each second: sent for the first time, answered ok, failed (certainly not done), unknown ' +
    '(done or not).',
  unit: UNITS.perSecond,
  none: 'no load yet',
  gapMs: GAP_MS,
  targets: [
    series('A', `SELECT ${columns('sent', 'ok', 'failed', 'unknown')} FROM "commits" WHERE ${inRegion}`, '$col'),
    limitsOf('throughput|answered'),
  ],
})
  .overrideByQuery('L', LIMIT_LINE)
  .overrideByName('ok', [
    { id: 'color', value: fixed('green') },
    { id: 'custom.fillOpacity', value: 15 },
    { id: 'custom.lineWidth', value: 2 },
  ])
  .overrideByName('sent', [
    { id: 'color', value: fixed('blue') },
    { id: 'custom.lineStyle', value: { fill: 'dash', dash: [6, 4] } },
  ])
  .overrideByName('failed', [{ id: 'color', value: fixed('red') }])
  .overrideByName('unknown', [{ id: 'color', value: fixed('orange') }]);

export const PERCENTILES = overTime({
  title: 'Commit latency',
  description:
    'Exact percentiles of the commands that ended in each second, on a log axis. An unknown outcome counts as ' +
    'waiting until then.',
  unit: UNITS.ms,
  none: 'no answers yet',
  log: true,
  gapMs: GAP_MS,
  targets: [
    series(
      'A',
      `SELECT ${columns('p50', 'p90', 'p99', ['p99_9', 'p99.9'], 'max', 'sent')} FROM "commits" WHERE ${inRegion}`,
      '$col',
    ),
    limitsOf('commit.p50|commit.p90|commit.p99|commit.p99.9|commit.max'),
  ],
})
  .overrideByQuery('L', LIMIT_LINE)
  .overrideByName('sent', HIDDEN)
  .overrideByName('p50', [
    { id: 'color', value: fixed('green') },
    { id: 'custom.lineWidth', value: 2 },
  ])
  .overrideByName('p90', [{ id: 'color', value: fixed('blue') }])
  .overrideByName('p99', [
    { id: 'color', value: fixed('orange') },
    { id: 'custom.lineWidth', value: 2 },
  ])
  .overrideByName('p99.9', [{ id: 'color', value: fixed('purple') }])
  .overrideByName('max', [
    { id: 'color', value: fixed('red') },
    { id: 'custom.lineStyle', value: { fill: 'dot', dash: [2, 4] } },
  ]);

export const HEATMAP = heatmap({
  title: 'Where answers lie',
  description:
    'Ok answers of each second by their commit latency; each row ends at the latency beside it, ten rows a decade.',
  unit: UNITS.ms,
  none: 'no answers yet',
  targets: Array.from({ length: Math.ceil(BOUNDS.length / BUCKETS) }, (_, index) => {
    const names = BOUNDS.slice(index * BUCKETS, (index + 1) * BUCKETS).map(
      (bound) => [latencyField(bound), String(bound)] as const,
    );
    return series(`B${index}`, `SELECT ${columns(...names)} FROM "latency" WHERE ${inRegion}`, '$col');
  }),
});

export const REGIONS = overTime({
  title: 'Median of each client region',
  description:
    'p50 of each second, by where the clients are: each region has an optimum of its own, so they are never pooled.',
  unit: UNITS.ms,
  none: 'no answers yet',
  log: true,
  gapMs: GAP_MS,
  targets: [
    series(
      'A',
      `SELECT "p50", "sent" FROM "commits" WHERE ${OF_RUN} AND "region" != 'all' AND $timeFilter GROUP BY "region"`,
      '$tag_region $col',
    ),
  ],
})
  .overrideByRegexp('/ sent$/', HIDDEN)
  .withTransformation(transform('renameByRegex', { regex: '(.*) p50$', renamePattern: '$1' }));

const FAILURES = [
  'failed_not_leader',
  'failed_no_quorum',
  'failed_busy',
  'failed_malformed',
  'unknown_timeout',
  'unknown_connection',
].map((name) => [name, name.replaceAll('_', ' ')] as const);

export const ERRORS = overTime({
  title: 'Failed and unknown, by kind',
  description:
    'Commands that ended in each second without an ok: failed ones were certainly not done, unknown ones ' +
    'may have been.',
  unit: UNITS.perSecond,
  none: 'none: every command was answered ok',
  as: 'bars',
  targets: [series('A', `SELECT ${columns(...FAILURES)} FROM "commits" WHERE ${inRegion}`, '$col')],
});

export const FAULTS = widths(
  rows({
    title: 'Faults',
    description: 'What each fault did. An outage is charged once, to the fault that caused it.',
    unit: UNITS.ms,
    none: 'no fault in this run',
    targets: [
      table(
        'A',
        `SELECT ${columns('title', 'duration_ms', 'downtime_ms', 'expected_outage_ms', 'effect')} FROM ` +
          `"fault" WHERE ${OF_RUN}`,
      ),
    ],
  })
    .withTransformation(
      transform('organize', {
        excludeByName: {},
        indexByName: {},
        renameByName: {
          Time: 'begin',
          title: 'fault',
          duration_ms: 'lasted',
          downtime_ms: 'downtime',
          expected_outage_ms: 'expected',
        },
      }),
    )
    .overrideByName('begin', [{ id: 'unit', value: 'time:HH:mm:ss.SSS' }]),
  { begin: 110, lasted: 95, downtime: 95, expected: 95 },
);

export const CLOSED_FORM = bars({
  title: 'Measured beside the closed form',
  description: 'Median of each client region before the first fault, and the least that this network allows.',
  unit: UNITS.ms,
  none: 'no closed form for this run',
  name: 'region',
  targets: [
    table(
      'A',
      `SELECT "expected_p50" AS "optimum", "measured_p50" AS "measured" FROM "client_region" WHERE ${OF_RUN} ` +
        'GROUP BY "region"',
    ),
  ],
});
