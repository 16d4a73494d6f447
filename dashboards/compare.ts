// The board that sets runs and protocols beside each other.

import { type Dashboard, VariableSort } from '@grafana/grafana-foundation-sdk/dashboard';
import { board, experimentVariable, one, reportsVariable, row, several } from './board.ts';
import { by, type Column, columns, newestFirst, table, tagValues } from './influxql.ts';
import { against, bars, colouredBy, colouredWords, rows, transform, UNITS, type Unit, widths } from './panels.ts';
import { NO_RUNS, RATIO_COLUMN, runsTable, VERDICTS } from './run-styles.ts';

/** The end of the axis, which leaves room for the text at the end of a bar. */
const RATIO_TO = 1.2;
const where = `${by('experiment', 'protocol', 'run')} AND $timeFilter`;
const NOT_COUNTED = '"verdict" =~ /^(violated|invalid|partial)$/';
const COUNTED = NOT_COUNTED.replace('=~', '!~');
const ofRuns = (...names: readonly Column[]) => `SELECT ${columns(...names)} FROM "run" WHERE ${where}`;
const ofCounted = (...names: readonly Column[]) => `${ofRuns(...names)} AND ${COUNTED}`;

const RUN_COLUMNS: readonly Column[] = [
  'title',
  'run',
  'folder',
  'verdict',
  ['rtt_ms', 'median RTT'],
  'offered',
  'throughput',
  ['commit.p50', 'commit p50'],
  ['commit.p99', 'commit p99'],
  ['normal.ratio', 'normal ratio'],
  'errors',
  'downtime',
  'because',
  'started',
  'ended',
];

const RUNS = widths(
  runsTable(
    {
      title: 'Runs',
      description:
        'Those of the time and the choice above. The title opens the board of the run at its time, the folder its ' +
        'report page.',
      query: `${ofRuns(...RUN_COLUMNS)} ORDER BY time DESC LIMIT 500`,
    },
    { because: 'why this verdict' },
  )
    .overrideByName('normal ratio', RATIO_COLUMN)
    .overrideByRegexp('/^(offered|throughput)$/', [
      { id: 'unit', value: UNITS.perSecond },
      { id: 'decimals', value: 1 },
    ])
    .overrideByName('errors', [
      { id: 'unit', value: UNITS.count },
      ...colouredBy([
        [null, 'text'],
        [1, 'orange'],
      ]),
    ]),
  {
    began: 125,
    title: 190,
    folder: 275,
    verdict: 75,
    'median RTT': 105,
    offered: 80,
    throughput: 95,
    'commit p50': 95,
    'commit p99': 95,
    'normal ratio': 115,
    errors: 65,
    downtime: 90,
  },
);

const LATENCY = bars({
  title: 'Commit latency',
  description: 'Median and 99th percentile of each run.',
  unit: UNITS.ms,
  none: NO_RUNS,
  name: 'title',
  targets: [table('A', ofCounted('title', ['commit.p50', 'commit p50'], ['commit.p99', 'commit p99']))],
});

const RATIOS = bars({
  title: 'Normal ratio',
  description:
    'Measured p50 over the p50 of the closed form: 1 (the line) is the least that the network allows. Runs ' +
    'without a closed form are left out.',
  unit: UNITS.number,
  none: NO_RUNS,
  name: 'title',
  limit: [1, 'green'],
  decimals: 3,
  softMax: RATIO_TO,
  targets: [table('A', `${ofCounted('title', ['normal.ratio', 'normal ratio'])} AND "normal.ratio" > 0`)],
});

/** A figure along the axis that is chosen above, a line for each protocol. Repetitions have their median. */
function along(title: string, [name, short]: readonly [string, string], unit: Unit, description: string) {
  return against({
    title,
    description: `${description} A line for each protocol along what was swept; \`lab replay\` adds runs of lab 0.1.0.`,
    unit,
    none: NO_RUNS,
    x: 'at',
    xUnit: UNITS.number,
    xLabel: 'what was swept, as chosen above',
    y: short,
    each: 'line',
    as: 'lines',
    targets: [
      table(
        'A',
        `SELECT median("${name}") AS "${short}" FROM "curve" WHERE ` +
          `${by('experiment', 'protocol', 'run', 'axis')} AND $timeFilter GROUP BY "line", "at"`,
      ),
    ],
  });
}

const P50 = along('Commit p50 along the sweep', ['commit.p50', 'commit p50'], UNITS.ms, 'p50 of what clients waited.');
const P99 = along('Commit p99 along the sweep', ['commit.p99', 'commit p99'], UNITS.ms, 'p99 of what clients waited.');
const COMMITS = along(
  'Throughput along the sweep',
  ['throughput', 'throughput'],
  UNITS.perSecond,
  'Commands answered ok per second.',
);

const LEFT_OUT = widths(
  rows({
    title: 'Left out',
    description: 'Runs that do not count: a claim is violated, the measurement is invalid, or it was interrupted.',
    unit: UNITS.text,
    none: 'none: all runs count',
    targets: [
      table(
        'A',
        `SELECT ${columns('title', 'verdict', 'because')} FROM "run" WHERE ${where} AND ${NOT_COUNTED} ORDER BY time ` +
          'DESC LIMIT 500',
      ),
    ],
  })
    .withTransformation(transform('organize', { excludeByName: { Time: true }, indexByName: {}, renameByName: {} }))
    .overrideByName('verdict', colouredWords(VERDICTS)),
  { title: 250, verdict: 80 },
);

const OUTAGES = bars({
  title: 'Outages',
  description:
    'Longest outage that a fault caused, the normal gap between commits without a fault, and how long it took ' +
    'until arrivals were served as before.',
  unit: UNITS.ms,
  none: NO_RUNS,
  name: 'title',
  targets: [
    table(
      'A',
      ofCounted('title', ['downtime', 'downtime'], ['downtime.normal', 'normal gap'], ['recovered', 'until recovered']),
    ),
  ],
});

const COSTS = bars({
  title: 'Spent per commit',
  description: 'Datagrams and flushes of all nodes together for each command.',
  unit: UNITS.count,
  none: NO_RUNS,
  name: 'title',
  decimals: 1,
  targets: [table('A', ofCounted('title', ['messagesPerCommit', 'messages'], ['fsyncsPerCommit', 'flushes']))],
});

const REGION_COLUMNS = columns(
  'run',
  'region',
  ['expected_p50', 'optimum'],
  ['measured_p50', 'measured'],
  'ratio',
  'samples',
  'entry',
  'leader',
);

const REGIONS = rows({
  title: 'Client regions beside the closed form',
  description: 'Median of the commands before the first fault, region by region.',
  unit: UNITS.ms,
  none: 'no closed form for these runs',
  targets: [
    table(
      'A',
      `SELECT ${REGION_COLUMNS} FROM "client_region" ` +
        `WHERE ${by('experiment', 'protocol', 'run', 'region')} AND $timeFilter`,
    ),
  ],
})
  .withTransformation(
    transform('organize', { excludeByName: { Time: true }, indexByName: {}, renameByName: { entry: 'enter at' } }),
  )
  .overrideByName('run', [{ id: 'custom.width', value: 280 }])
  .overrideByName('ratio', RATIO_COLUMN)
  .overrideByName('samples', [{ id: 'unit', value: UNITS.count }]);

export function compareBoard(): Dashboard {
  return board({
    uid: 'lab-compare',
    title: 'Compare',
    description: 'Several runs or protocols beside each other.',
    from: 'now-24h',
    variables: [
      experimentVariable(),
      several('protocol', 'protocol', tagValues('protocol', by('experiment'))),
      several('run', 'run', newestFirst('run', by('experiment', 'protocol'))),
      // In this order, the delay comes before the load.
      one('axis', 'along', `SHOW TAG VALUES FROM "curve" WITH KEY = "axis" WHERE ${by('experiment')}`).sort(
        VariableSort.AlphabeticalDesc,
      ),
      one('region', 'clients in', 'SHOW TAG VALUES FROM "client_region" WITH KEY = "region"')
        .multi(true)
        .includeAll(true)
        .allValue('.*')
        .current({ selected: true, text: ['All'], value: ['$__all'] }),
      reportsVariable(),
    ],
    annotations: [],
    rows: [
      row(10, P50, P99, COMMITS),
      row(9, RUNS),
      row(5, LEFT_OUT),
      row(11, LATENCY, RATIOS),
      row(11, OUTAGES, COSTS),
      row(9, REGIONS),
    ],
  });
}
