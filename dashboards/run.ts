// The board of one run: its figures and verdict, what clients saw, what the nodes were and spent, and what the links
// did. Faults are bands behind every panel that has a time axis.

import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard';
import { board, faultBands, regionVariable, reportsVariable, row, runVariable, several } from './board.ts';
import { by, OF_RUN, tagValues } from './influxql.ts';
import { CLOSED_FORM, ERRORS, FAULTS, HEATMAP, LIMITS, PERCENTILES, REGIONS, THROUGHPUT } from './run-clients.ts';
import { LINKS, LINKS_OVER_TIME } from './run-links.ts';
import {
  BEHIND,
  BYTES,
  CLOCKS,
  COSTS,
  CPU,
  EPOCHS,
  FLUSH_TIMES,
  FSYNCS,
  GENERATOR,
  LOOP,
  MEMORY,
  MESSAGES,
  PENDING,
  STATES,
} from './run-nodes.ts';
import { ABOUT, HEADLINE, REASONS } from './run-summary.ts';

export function runBoard(): Dashboard {
  return board({
    uid: 'lab-run',
    title: 'Run',
    description: 'One run of a consensus protocol: what clients saw, what it cost, and whether it was safe.',
    from: 'now-5m',
    refresh: '5s',
    variables: [
      several('protocol', 'protocol', tagValues('protocol')),
      runVariable(by('protocol')),
      regionVariable(OF_RUN),
      reportsVariable(),
    ],
    annotations: [faultBands()],
    rows: [
      { height: 4, panels: HEADLINE },
      { height: 4, panels: REASONS },
      row(9, THROUGHPUT, PERCENTILES),
      row(4, ABOUT),
      row(10, HEATMAP, REGIONS),
      row(7, STATES, EPOCHS),
      row(7, FAULTS, LIMITS, ERRORS),
      {
        title: 'Network and clocks',
        height: 9,
        panels: [
          [13, LINKS],
          [11, LINKS_OVER_TIME],
        ],
      },
      row(8, CLOSED_FORM, CLOCKS),
      { title: 'What it cost', ...row(7, COSTS, CPU, MEMORY) },
      row(7, MESSAGES, BYTES, FSYNCS),
      row(7, FLUSH_TIMES, BEHIND, PENDING),
      row(7, LOOP, GENERATOR),
    ],
  });
}
