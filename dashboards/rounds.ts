// The board of protocols that decide in rounds: which rounds decided something, when in a round commands arrive, and
// what clock error does to rounds. For other protocols a round is a term or a ballot.

import { type Dashboard, VariableHide } from '@grafana/grafana-foundation-sdk/dashboard';
import { board, faultBands, one, reportsVariable, row, runVariable, several } from './board.ts';
import { by, columns, OF_RUN, OF_RUN_IN_TIME, series, table, tagValues } from './influxql.ts';
import { toRun } from './links.ts';
import {
  against,
  distribution,
  fixed,
  overTime,
  stat,
  type Steps,
  timeline,
  transform,
  UNITS,
  type Unit,
  widths,
} from './panels.ts';
import { runsTable } from './run-styles.ts';

const NONE = 'this run has no rounds';
const PHASE_BUCKET_MS = 50;
/** Only the rounds of the measure window. */
const measured = `${OF_RUN} AND "measured" = 1`;

function count(title: string, description: string, expression: string, unit: Unit, steps: Steps = [[null, 'text']]) {
  return stat({
    title,
    description,
    unit,
    steps,
    none: NONE,
    targets: [series('A', `SELECT ${expression} AS "value" FROM "epoch" WHERE ${measured}`, '$col')],
  });
}

function figure(title: string, description: string, name: string, none: string) {
  return stat({
    title,
    description,
    unit: UNITS.ms,
    none,
    targets: [series('A', `SELECT "${name}" FROM "run" WHERE ${OF_RUN}`, '$col')],
  });
}

const TITLE = stat({
  title: 'Run',
  description: 'The chosen run. The table at the end of the page lists the others of its experiment.',
  unit: UNITS.text,
  none: 'no run is chosen',
  size: 18,
  targets: [series('A', `SELECT "title" FROM "run" WHERE ${OF_RUN}`, '$col')],
});

const HEADLINE = [
  count('Rounds', 'That began in the measure window.', 'count("decided")', UNITS.count),
  count(
    'Without consensus',
    'Rounds of the measure window in which no command was decided.',
    'count("decided") - sum("decided")',
    UNITS.count,
    [
      [null, 'green'],
      [1, 'orange'],
    ],
  ),
  count(
    'With consensus',
    'Share of the rounds of the measure window that decided a command.',
    'sum("decided") / count("decided")',
    UNITS.share,
    [
      [null, 'red'],
      [0.5, 'orange'],
      [0.9, 'yellow'],
      [0.99, 'green'],
    ],
  ),
  count('Commands in a round', 'Mean over the rounds of the measure window.', 'mean("commits")', UNITS.count),
  figure(
    'Commit p50',
    'Median commit latency of the run. A command waits for the end of its round, so half a round is in it.',
    'commit.p50',
    'after the run',
  ),
  figure('Largest clock error', 'Of all nodes.', 'clockError.max', 'not recorded'),
];

const TIMELINE = timeline({
  title: 'Rounds with and without consensus',
  description: 'One row: each round from its begin to the begin of the next. Grey: outside the measure window.',
  unit: UNITS.text,
  none: NONE,
  named: false,
  words: {
    3: { color: 'green', text: 'decided' },
    2: { color: 'red', text: 'no consensus' },
    1: { color: 'gray', text: 'not measured' },
    0: { color: 'gray', text: 'not measured' },
  },
  targets: [series('A', `SELECT "decided" + 2 * "measured" FROM "epoch" WHERE ${OF_RUN_IN_TIME}`, 'rounds')],
});

/** Rounds that decided nothing are red points at zero, in two panels. */
const WITHOUT_CONSENSUS = series(
  'B',
  `SELECT "commits" AS "without consensus" FROM "epoch" WHERE ${measured} AND "decided" = 0 AND $timeFilter`,
  '$col',
);
const RED_POINTS = [
  { id: 'color', value: fixed('red') },
  { id: 'custom.drawStyle', value: 'points' },
  { id: 'custom.pointSize', value: 10 },
];

const COMMANDS = overTime({
  title: 'Commands decided in each round',
  description: 'At the begin of the round. Red points at zero: rounds without consensus.',
  unit: UNITS.count,
  none: NONE,
  as: 'bars',
  targets: [
    series('A', `SELECT "commits" AS "commands" FROM "epoch" WHERE ${OF_RUN_IN_TIME}`, '$col'),
    WITHOUT_CONSENSUS,
  ],
})
  .overrideByName('commands', [{ id: 'color', value: fixed('green') }])
  .overrideByName('without consensus', RED_POINTS);

const SAWTOOTH = against({
  title: 'Latency by the phase of arrival',
  description:
    'Answers drawn evenly, up to 20 a second: commit latency against how long after the begin of a round the ' +
    'command was to be sent. A command that just missed a round waits for nearly all of the next.',
  unit: UNITS.ms,
  none: NONE,
  x: 'phase',
  xUnit: UNITS.ms,
  y: 'latency',
  each: 'region',
  as: 'points',
  targets: [
    table(
      'A',
      `SELECT ${columns(['phase_ms', 'phase'], ['latency_ms', 'latency'], 'region')} FROM "sample" ` +
        `WHERE ${OF_RUN_IN_TIME}`,
    ),
  ],
});

const PHASES = distribution({
  title: 'Phase of arrivals',
  description:
    `How many of the drawn answers were to be sent how long after the begin of a round, by ${PHASE_BUCKET_MS} ms. ` +
    'Flat: arrivals do not know of the rounds.',
  unit: UNITS.count,
  none: NONE,
  size: PHASE_BUCKET_MS,
  of: 'phase from (ms)',
  targets: [series('A', `SELECT "phase_ms" AS "arrivals" FROM "sample" WHERE ${OF_RUN_IN_TIME}`, '$col')],
});

const CLOCKS = overTime({
  title: 'Clock error, and rounds without consensus',
  description: 'Lines: wall clock of each node less the true time. Red points at zero: rounds that decided nothing.',
  unit: UNITS.ms,
  none: 'the clocks of this run are perfect',
  targets: [
    series('A', `SELECT "clock_error_ms" FROM "node" WHERE ${OF_RUN_IN_TIME} GROUP BY "node"`, '$tag_node'),
    WITHOUT_CONSENSUS,
  ],
}).overrideByName('without consensus', [
  { id: 'color', value: fixed('red') },
  { id: 'custom.drawStyle', value: 'points' },
  { id: 'custom.pointSize', value: 10 },
]);

const AGAINST_CLOCKS = against({
  title: 'Lost rounds against clock error',
  description:
    'A point for each run of the same experiment, at any time: share of rounds of its measure window without ' +
    'consensus, against its largest clock error.',
  unit: UNITS.share,
  none: NONE,
  x: 'clock error',
  xUnit: UNITS.ms,
  y: 'lost',
  each: 'protocol',
  as: 'points',
  softMax: 0.1,
  pointSize: 8,
  before: [transform('joinByField', { byField: 'run', mode: 'inner' })],
  targets: [
    table(
      'A',
      `SELECT last("clockError.max") AS "clock error" FROM "run" WHERE ${by('experiment')} ` +
        'GROUP BY "run", "protocol"',
    ),
    table(
      'B',
      // 0 where no round was measured; without such a row, the chart would find no values and say so in its own words.
      'SELECT (sum("measured") - sum("decided")) / sum("measured") AS "lost" FROM (SELECT "measured", ' +
        `"measured" * "decided" AS "decided" FROM "epoch" WHERE ${by('experiment')}) GROUP BY "run"`,
    ),
  ],
});

const RUNS = widths(
  runsTable({
    title: 'Runs of this experiment',
    description: 'At any time. The title opens the rounds of that run.',
    query: `SELECT ${columns(
      'title',
      'run',
      'verdict',
      ['commit.p50', 'commit p50'],
      ['clockError.max', 'largest clock error'],
      'folder',
      'started',
      'ended',
    )} FROM "run" WHERE ${by('experiment')} ORDER BY time DESC LIMIT 100`,
    link: toRun('Rounds of this run', 'lab-rounds'),
  }),
  { began: 125, verdict: 75, 'commit p50': 95, 'largest clock error': 130 },
);

export function roundsBoard(): Dashboard {
  return board({
    uid: 'lab-rounds',
    title: 'Rounds',
    description: 'Rounds with and without consensus, the phase of arrivals, and what clock error does.',
    from: 'now-15m',
    variables: [
      several('protocol', 'protocol', tagValues('protocol')),
      runVariable(by('protocol')),
      one('experiment', 'experiment', tagValues('experiment', OF_RUN)).hide(VariableHide.HideVariable),
      reportsVariable(),
    ],
    annotations: [faultBands()],
    rows: [
      { height: 4, panels: [[6, TITLE], ...HEADLINE.map((panel) => [3, panel] as const)] },
      row(5, TIMELINE),
      row(9, COMMANDS, SAWTOOTH),
      row(9, PHASES, CLOCKS),
      row(10, AGAINST_CLOCKS, RUNS),
    ],
  });
}
