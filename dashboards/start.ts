// The start page: what is running now, the newest runs, and what each board is for.

import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard';
import { PanelBuilder as Text, TextMode } from '@grafana/grafana-foundation-sdk/text';
import { board, reportsVariable, row } from './board.ts';
import { columns } from './influxql.ts';
import { toRun } from './links.ts';
import { UNITS, widths } from './panels.ts';
import { runsTable } from './run-styles.ts';

const BOARDS = new Text()
  .title('Boards')
  .mode(TextMode.Markdown)
  .content(
    `| | |
|---|---|
| [Run](/d/lab-run) | one run, while it goes on and afterwards |
| [Compare](/d/lab-compare) | runs and protocols beside each other, and lines along what was swept |
| [Rounds](/d/lab-rounds) | which rounds decided something, and what wrong clocks cost |
| [Trends](/d/lab-trends) | figures over the git commits of the lab |
`,
  );

const RUNNING = widths(
  runsTable({
    title: 'Running now',
    description:
      'Runs on real processes, two seconds late. The title opens the board that follows the run. A run whose lab was ' +
      'killed stays here until `lab clean`.',
    none: 'nothing: lab run FILE --on local --sink influx is shown here',
    query: `SELECT ${columns(
      'title',
      'run',
      ['now_commits', 'commits'],
      ['now_p50', 'p50'],
      ['now_p99', 'p99'],
      ['now_errors', 'failed'],
      ['leading', 'leader'],
      ['faults', 'fault'],
      'started',
      'ended',
    )} FROM "run" WHERE "state" = 'running' AND $timeFilter ORDER BY time DESC LIMIT 20`,
    link: toRun('Follow this run', 'lab-run', true),
  }),
  { began: 125, title: 260, commits: 90, p50: 90, p99: 90, failed: 70, leader: 170 },
);

const NEWEST = widths(
  runsTable(
    {
      title: 'Newest runs',
      description: 'The title opens the board of the run, the folder its report page.',
      none: 'none yet: lab run FILE --sink influx adds some',
      query: `SELECT ${columns(
        'title',
        'run',
        'experiment',
        'verdict',
        ['commit.p50', 'commit p50'],
        ['commit.p99', 'commit p99'],
        'throughput',
        'downtime',
        'folder',
        'because',
        'started',
        'ended',
      )} FROM "run" WHERE "state" != 'running' AND $timeFilter ORDER BY time DESC LIMIT 100`,
    },
    { because: 'why this verdict' },
  ).overrideByName('throughput', [
    { id: 'unit', value: UNITS.perSecond },
    { id: 'decimals', value: 1 },
  ]),
  {
    began: 125,
    title: 260,
    experiment: 150,
    verdict: 75,
    'commit p50': 95,
    'commit p99': 95,
    throughput: 95,
    downtime: 90,
    folder: 275,
  },
);

export function startBoard(): Dashboard {
  return board({
    uid: 'lab-start',
    title: 'Start',
    description: 'What is running now, the newest runs, and the other boards.',
    from: 'now-7d',
    refresh: '10s',
    variables: [reportsVariable()],
    annotations: [],
    rows: [row(6, BOARDS), row(6, RUNNING), row(16, NEWEST)],
  });
}
