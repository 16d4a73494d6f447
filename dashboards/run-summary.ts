// The head of the board of one run: its figures, its verdict and what was run.

import { columns, OF_RUN, series, table } from './influxql.ts';
import { REPORT_LINK, toRun } from './links.ts';
import { rows, stat, type Steps, transform, UNITS, type Unit, widths } from './panels.ts';
import { RATIO_STEPS, shortHash, VERDICTS } from './run-styles.ts';

const NONE = 'none';
const WHILE_RUNNING = `${OF_RUN} AND "state" = 'running'`;
const SMALL = 20;

/** A field of `run`, and in its place the field `now` while the run goes on. */
function ofRun(name: string, now?: string) {
  return [
    series('A', `SELECT ${columns(name)} FROM "run" WHERE ${OF_RUN}`, '$col'),
    ...(now === undefined ? [] : [series('B', `SELECT ${columns(now)} FROM "run" WHERE ${WHILE_RUNNING}`, '$col')]),
  ];
}

/** A figure of summary.json, which exists once the run has ended. now: the field that stands for it before. */
function figure(
  title: string,
  name: string,
  unit: Unit,
  description: string,
  more: { readonly now?: string; readonly steps?: Steps; readonly decimals?: number; readonly none?: string } = {},
) {
  const { none = NONE, now, ...look } = more;
  return stat({ title, description, unit, none, targets: ofRun(name, now), ...look });
}

/** What to know first, each with its width. */
export const HEADLINE = [
  [
    3,
    figure(
      'Throughput',
      'throughput',
      UNITS.perSecond,
      'Commands answered ok in the measure window, per second of it; while the run goes on, in the last second.',
      { now: 'now_commits', decimals: 1 },
    ),
  ],
  [
    3,
    figure(
      'Commit p50',
      'commit.p50',
      UNITS.ms,
      'Median commit latency that clients saw in the measure window: from the intended send time to the final ok. ' +
        'While the run goes on: of the last second.',
      { now: 'now_p50' },
    ),
  ],
  [
    3,
    figure(
      'Commit p99',
      'commit.p99',
      UNITS.ms,
      'Commit latency, 99th percentile. `bounds` in the table below says where it is only a lower bound. While the ' +
        'run goes on: of the last second.',
      { now: 'now_p99' },
    ),
  ],
  [
    2,
    figure(
      'Errors',
      'errors',
      UNITS.count,
      'Commands of the measure window that failed, or whose outcome is unknown; while the run goes on, so far.',
      {
        now: 'now_errors',
        steps: [
          [null, 'green'],
          [1, 'orange'],
        ],
      },
    ),
  ],
  [
    5,
    stat({
      title: 'Leader',
      description: "Who leads by the nodes' own word, and for how long; after the run, who led last.",
      unit: UNITS.text,
      none: 'not recorded',
      size: SMALL,
      targets: ofRun('leading'),
    }),
  ],
  [
    5,
    stat({
      title: 'Fault',
      description: 'The faults that are on, and for how long; after the run, the worst outage and its cause.',
      unit: UNITS.text,
      none: 'not recorded',
      size: SMALL,
      targets: ofRun('faults'),
    }),
  ],
  [
    3,
    stat({
      title: 'Verdict',
      description:
        'What the checks of safety and of the measurement say: violated comes before invalid, invalid before ' +
        'unknown. A yellow ok counts, but is no baseline for later runs.',
      unit: UNITS.text,
      none: NONE,
      size: 30,
      words: { ...VERDICTS, running: { color: 'blue' } },
      targets: ofRun('verdict', 'state'),
    }),
  ],
] as const;

/** Why the verdict is what it is, and what else tells good runs from bad ones, each with its width. */
export const REASONS = [
  [
    14,
    stat({
      title: 'Why this verdict',
      description: 'All reasons: of the checks, and for doubts in the measurement.',
      unit: UNITS.text,
      none: 'nothing to report',
      size: 15,
      targets: ofRun('because'),
    }),
  ],
  [
    3,
    figure(
      'New leaders',
      'leaderChanges',
      UNITS.count,
      'Times that a node began to lead a new epoch in the measure window; none where leadership rotates by plan.',
      {
        now: 'now_leaders',
        steps: [
          [null, 'green'],
          [1, 'yellow'],
          [5, 'orange'],
        ],
        none: 'none to count',
      },
    ),
  ],
  [
    3,
    stat({
      title: 'Unavailable',
      description: 'Seconds in which clients waited from begin to end and none was answered ok, of the whole run.',
      unit: UNITS.seconds,
      none: 'no load yet',
      steps: [
        [null, 'green'],
        [1, 'yellow'],
        [5, 'orange'],
        [30, 'red'],
      ],
      targets: [
        series(
          'A',
          `SELECT sum("unavailable") AS "unavailable" FROM "commits" WHERE ${OF_RUN} AND "region" = 'all'`,
          '$col',
        ),
      ],
    }),
  ],
  [
    4,
    figure(
      'Normal ratio',
      'normal.ratio',
      UNITS.ratio,
      'Measured p50 over the p50 of the closed form of this network, of commands before the first harmful fault. 1: ' +
        'nothing is lost; clearly below 1: the network is not what it claims to be. –: there is no ' +
        'closed form, or the run goes on.',
      { steps: RATIO_STEPS, decimals: 3, none: '–' },
    ),
  ],
] as const;

const RUN_COLUMNS = columns(
  'title',
  'run',
  'state',
  'folder',
  'workload',
  'nodes',
  'rate',
  'rtt_ms',
  'shaper',
  'network_verdict',
  'revision',
  'findings',
  'missed',
  'bounds',
  'started',
  'ended',
);

export const ABOUT = widths(
  rows({
    title: 'What was run',
    description:
      'The title zooms to the run, the folder opens the report page (results have to be served where the ' +
      'variable `reports` says).',
    unit: UNITS.text,
    none: 'no run is chosen, or InfluxDB holds none',
    targets: [table('A', `SELECT ${RUN_COLUMNS} FROM "run" WHERE ${OF_RUN}`)],
  })
    .withTransformation(
      transform('organize', {
        excludeByName: { Time: true },
        indexByName: {},
        renameByName: { rtt_ms: 'median RTT', network_verdict: 'network' },
      }),
    )
    .overrideByName('title', [{ id: 'links', value: [toRun('Zoom to this run', 'lab-run', true)] }])
    .overrideByName('folder', [{ id: 'links', value: [REPORT_LINK] }])
    .overrideByName('revision', shortHash())
    .overrideByName('rate', [{ id: 'unit', value: UNITS.perSecond }])
    .overrideByName('median RTT', [{ id: 'unit', value: UNITS.ms }])
    .overrideByRegexp('/^(run|started|ended)$/', [{ id: 'custom.hidden', value: true }]),
  {
    title: 210,
    state: 80,
    folder: 280,
    workload: 85,
    nodes: 65,
    rate: 75,
    'median RTT': 105,
    shaper: 90,
    network: 80,
    revision: 90,
    missed: 90,
    findings: 130,
    bounds: 130,
  },
);
