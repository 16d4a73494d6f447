// The board of the figures over commits of the lab, beside those of a baseline commit.

import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard';
import { board, experimentVariable, one, reportsVariable, row, several } from './board.ts';
import { by, columns, equals, table, tagValues } from './influxql.ts';
import { bars, transform, UNITS, type Unit, upright, widths } from './panels.ts';
import { NO_RUNS, RATIO_COLUMN, runsTable, shortHash } from './run-styles.ts';

const chosen = by('experiment', 'protocol', 'runner', 'title');
const inTime = `${chosen} AND $timeFilter`;
const COMMIT = 'revision\\title';

/**
 * A figure of the last run of each commit, in the order of the commits. The baseline commit comes first, also when it
 * is older than the time in sight. One legend is enough, because all charts have the same colours.
 */
function ofCommits(title: string, name: string, unit: Unit, description: string, legend = false) {
  const query = (where: string) =>
    `SELECT ${columns('title', 'revision', [name, 'figure'])} FROM "run" WHERE ${where} AND "revision" != ''`;
  return upright(
    bars({
      title,
      description:
        `${description} Of the last run of each git commit; the baseline commit comes first. The legend of p50 holds ` +
        'for all charts.',
      unit,
      none: NO_RUNS,
      name: COMMIT,
      targets: [table('A', query(`${chosen} AND ${equals('revision', 'baseline')}`)), table('B', query(inTime))],
    }),
    legend,
  )
    .withTransformation(transform('merge', {}))
    .withTransformation(
      transform('groupingToMatrix', {
        columnField: 'title',
        rowField: 'revision',
        valueField: 'figure',
        emptyValue: 'null',
      }),
    )
    .overrideByName(COMMIT, shortHash());
}

const RUN_COLUMNS = columns(
  'revision',
  'modified',
  'version',
  'baseline_fit',
  'title',
  'run',
  'folder',
  'verdict',
  ['commit.p50', 'commit p50'],
  ['commit.p99', 'commit p99'],
  'throughput',
  ['normal.ratio', 'normal ratio'],
  'machine',
  'started',
  'ended',
);

const RUNS = widths(
  runsTable(
    {
      title: 'Runs by commit',
      description:
        'The title opens the board of the run, the folder its report page. Only runs that are fit as a baseline may ' +
        'be one.',
      query: `SELECT ${RUN_COLUMNS} FROM "run" WHERE ${inTime} ORDER BY time DESC LIMIT 500`,
    },
    { baseline_fit: 'fit as baseline' },
  )
    .overrideByName('revision', shortHash())
    .overrideByName('throughput', [{ id: 'unit', value: UNITS.perSecond }])
    .overrideByName('normal ratio', RATIO_COLUMN),
  {
    began: 125,
    revision: 85,
    modified: 75,
    version: 70,
    'fit as baseline': 110,
    title: 190,
    folder: 275,
    verdict: 75,
    'commit p50': 95,
    'commit p99': 95,
    throughput: 95,
    'normal ratio': 115,
  },
);

export function trendsBoard(): Dashboard {
  return board({
    uid: 'lab-trends',
    title: 'Trends',
    description: 'Figures over the commits of the lab, beside a baseline.',
    from: 'now-7d',
    variables: [
      experimentVariable(),
      several('protocol', 'protocol', tagValues('protocol', by('experiment'))),
      several('runner', 'runs on', tagValues('runner')),
      several(
        'title',
        'what was run',
        `SELECT "title" FROM "run" WHERE ${by('experiment', 'protocol', 'runner')} ORDER BY time DESC LIMIT 500`,
      ),
      one(
        'baseline',
        'baseline commit',
        `SELECT "revision" FROM "run" WHERE ${by('experiment')} AND "baseline_fit" = true ORDER BY time ASC LIMIT 500`,
      ),
      reportsVariable(),
    ],
    annotations: [],
    rows: [
      row(
        9,
        ofCommits('Commit p50', 'commit.p50', UNITS.ms, 'Median commit latency.', true),
        ofCommits('Commit p99', 'commit.p99', UNITS.ms, 'Commit latency, 99th percentile.'),
      ),
      row(
        9,
        ofCommits('Throughput', 'throughput', UNITS.perSecond, 'Commands answered ok per second.'),
        ofCommits('Normal ratio', 'normal.ratio', UNITS.ratio, 'Measured p50 over that of the closed form.'),
      ),
      row(
        9,
        ofCommits('Messages per commit', 'messagesPerCommit', UNITS.count, 'Datagrams of all nodes for each command.'),
        ofCommits('Downtime', 'downtime', UNITS.ms, 'Longest outage that a fault caused.'),
      ),
      row(10, RUNS),
    ],
  });
}
