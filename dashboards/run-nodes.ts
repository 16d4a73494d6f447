// What the nodes of one run were and spent, for its board, with the load generator.

import type { PanelBuilder as TimeSeries } from '@grafana/grafana-foundation-sdk/timeseries';
import { columns, OF_RUN_IN_TIME, series } from './influxql.ts';
import { HIDDEN, overTime, type PanelSpec, timeline, transform, UNITS } from './panels.ts';

const ROLES = {
  leader: { color: 'green' },
  proposer: { color: 'green' },
  follower: { color: 'semi-dark-blue' },
  acceptor: { color: 'semi-dark-blue' },
  candidate: { color: 'yellow' },
  'pre-candidate': { color: 'light-yellow' },
  down: { color: 'red' },
  paused: { color: 'purple' },
};
const PER_COMMIT_SECONDS = 5;
/** A line ends where a node has not reported for so long. */
const GAP_MS = 1_900;

/** Draws a field of each node. A node that goes down has a row that only `down` fills, which ends its line. */
function whileUp(panel: TimeSeries, field: string, where = OF_RUN_IN_TIME): TimeSeries {
  return panel
    .withTarget(series('A', `SELECT "${field}", "down" FROM "node" WHERE ${where} GROUP BY "node"`, '$tag_node $col'))
    .spanNulls(false)
    .overrideByRegexp('/ down$/', HIDDEN)
    .withTransformation(transform('renameByRegex', { regex: `(.*) ${field}$`, renamePattern: '$1' }));
}

export const STATES = timeline({
  title: 'What each node is',
  description: "The role by the node's own word, or down or paused by what was done to it.",
  unit: UNITS.text,
  none: 'no node has spoken yet',
  words: ROLES,
  targets: [series('A', `SELECT "role" FROM "node" WHERE ${OF_RUN_IN_TIME} GROUP BY "node"`, '$tag_node')],
});

const node = (spec: Omit<PanelSpec, 'targets'>, field: string, where?: string) =>
  whileUp(overTime({ ...spec, targets: [], gapMs: GAP_MS }), field, where);
/** The row of a simulated crash alone would draw empty axes in place of the panel's words. */
const OF_PROCESSES = `${OF_RUN_IN_TIME} AND "runner" != 'sim'`;

export const CLOCKS = node(
  {
    title: 'Clock error',
    description: 'Wall clock of each node less the true time.',
    unit: UNITS.ms,
    none: 'the clocks of this run are perfect',
  },
  'clock_error_ms',
);
export const EPOCHS = whileUp(
  overTime({
    title: 'Epoch',
    description: 'Round, term or ballot of each node, by its own word, while it is up.',
    unit: UNITS.count,
    none: 'no node has spoken yet',
    as: 'steps',
    decimals: 0,
    targets: [],
  }),
  'epoch',
);

export const CPU = node(
  {
    title: 'Processor',
    description: 'Of one core, by node. A node above 90 % is a bottleneck, and the run no measurement of the protocol.',
    unit: UNITS.percent,
    none: 'this runner has no processor time: run it on local',
  },
  'cpu_pct',
  OF_PROCESSES,
);
export const MEMORY = node(
  {
    title: 'Memory',
    description: 'Resident memory of each node.',
    unit: UNITS.bytes,
    none: 'this runner has no processes: run it on local',
  },
  'rss_bytes',
  OF_PROCESSES,
);
export const LOOP = node(
  {
    title: 'Event-loop delay',
    description: "99th percentile of each second: how late a node's timers and messages are handled.",
    unit: UNITS.ms,
    none: 'this runner has no event loops: run it on local',
  },
  'loop_delay_ms',
  OF_PROCESSES,
);
export const MESSAGES = node(
  {
    title: 'Messages sent',
    description: 'Datagrams that each node sent.',
    unit: UNITS.perSecond,
    none: 'no node has reported yet',
  },
  'messages',
);
export const BYTES = node(
  {
    title: 'Bytes sent',
    description: 'Of these datagrams.',
    unit: UNITS.bytesPerSecond,
    none: 'no node has reported yet',
  },
  'bytes',
);
export const FSYNCS = node(
  {
    title: 'Flushes',
    description: "Of each node's log to its disk.",
    unit: UNITS.perSecond,
    none: 'no node has reported yet',
  },
  'fsyncs',
);

export const FLUSH_TIMES = node(
  {
    title: 'Slowest flush',
    description: "The longest flush of each node's log to its disk, in each second. Written after the run.",
    unit: UNITS.ms,
    none: 'nothing was flushed, or the run goes on',
  },
  'flush_ms',
);
export const BEHIND = node(
  {
    title: 'Behind the newest commit',
    description: 'Slots that another node had committed and this one had not, once a second. Written after the run.',
    unit: UNITS.count,
    none: 'nothing was committed, or the run goes on',
  },
  'behind',
);

export const PENDING = node(
  {
    title: 'In the log, not committed',
    description:
      'Slots that stood in the log of each node and waited for a majority, a round or a signature, once a second. ' +
      'Written after the run.',
    unit: UNITS.count,
    none: 'nothing was committed, or the run goes on',
  },
  'pending',
);

const perCommit = (field: string, alias: string) =>
  `SELECT sum("${field}") / sum("ok") AS "${alias}" FROM "cost" WHERE ${OF_RUN_IN_TIME} AND "ok" > 0 GROUP BY ` +
  `time(${PER_COMMIT_SECONDS}s) fill(none)`;
export const COSTS = overTime({
  title: 'Spent per commit',
  description:
    `What all nodes spent together for each command that was answered ok, of ${PER_COMMIT_SECONDS} seconds each. ` +
    'Bytes are on the right.',
  unit: UNITS.count,
  none: 'no node has reported yet',
  targets: [
    series('A', perCommit('messages', 'messages'), '$col'),
    series('B', perCommit('fsyncs', 'flushes'), '$col'),
    series('C', perCommit('bytes', 'bytes'), '$col'),
  ],
}).overrideByName('bytes', [
  { id: 'unit', value: UNITS.bytes },
  { id: 'custom.axisPlacement', value: 'right' },
]);

export const GENERATOR = overTime({
  title: 'Load generator',
  description:
    'How late it sent, behind its own schedule, and its event-loop delay. A late generator makes the run invalid.',
  unit: UNITS.ms,
  none: 'this runner has no generator process: run it on local',
  targets: [
    series(
      'A',
      `SELECT ${columns(['send_lag_ms', 'late by'], ['loop_delay_ms', 'event-loop delay'])} FROM "generator" ` +
        `WHERE ${OF_RUN_IN_TIME}`,
      '$col',
    ),
  ],
});
