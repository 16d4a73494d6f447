// Reads the committed boards: every query of every panel, variable and annotation, with its variables filled in as
// Grafana does it.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GENERATED } from '../dashboards/generate.ts';

type Source = { readonly type: string; readonly uid: string };
type Target = {
  readonly refId: string;
  readonly query: string;
  readonly datasource: Source;
  readonly resultFormat: string;
  readonly alias?: string;
  readonly rawQuery?: boolean;
};
export type Panel = {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly description?: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly datasource?: Source;
  readonly targets?: readonly Target[];
  readonly fieldConfig?: {
    readonly defaults: {
      readonly unit?: string;
      readonly noValue?: string;
      readonly thresholds?: { readonly steps: readonly unknown[] };
    };
  };
  readonly panels?: readonly unknown[];
};
export type Variable = {
  readonly name: string;
  readonly type: string;
  readonly query: string;
  readonly datasource?: Source;
  readonly multi?: boolean;
  readonly includeAll?: boolean;
};
export type Board = {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly Panel[];
  readonly templating: { readonly list: readonly Variable[] };
  readonly annotations: {
    readonly list: readonly {
      readonly name: string;
      readonly query?: string;
      readonly datasource: Source;
      readonly enable: boolean;
      readonly target?: Target;
    }[];
  };
  readonly links: readonly { readonly url: string }[];
};
/** `place` names the panel, variable or annotation, for example `panel Commits A`. */
export type BoardQuery = {
  readonly place: string;
  readonly panel: Panel | null;
  readonly refId: string;
  readonly query: string;
  readonly resultFormat: string;
};
/** A list matches any of its values. */
export type Values = { readonly [variable: string]: string | readonly string[] };

export const BOARDS = ['lab-start', 'lab-run', 'lab-compare', 'lab-rounds', 'lab-trends'];
/** Panels that show one figure of a run's summary.json, and the name of that figure. */
export const HEADLINE: { readonly [panel: string]: string } = {
  Throughput: 'throughput',
  'Commit p50': 'commit.p50',
  'Commit p99': 'commit.p99',
  Errors: 'errors',
  'New leaders': 'leaderChanges',
  'Normal ratio': 'normal.ratio',
};

export function readBoard(uid: string): Board {
  return JSON.parse(readFileSync(join(GENERATED, `${uid}.json`), 'utf8')) as Board;
}

export function queriesOf({ panels, templating, annotations }: Board): readonly BoardQuery[] {
  return [
    ...panels.flatMap((panel) =>
      (panel.targets ?? []).map(({ refId, query, resultFormat }) => ({
        place: `panel ${panel.title} ${refId}`,
        panel,
        refId,
        query,
        resultFormat,
      })),
    ),
    ...templating.list
      .filter(({ type }) => type === 'query')
      .map(({ name, query }) => ({ place: `variable ${name}`, panel: null, refId: 'A', query, resultFormat: 'table' })),
    ...annotations.list.map(({ name, query = '' }) => ({
      place: `annotation ${name}`,
      panel: null,
      refId: 'A',
      query,
      resultFormat: 'table',
    })),
  ];
}

/** Asks for what is there only while a run goes on. */
export function isOfRunning({ query }: BoardQuery): boolean {
  return query.includes(`"state" = 'running'`);
}

/** Has no values where all runs have ended and count. */
export function mayBeEmpty(query: BoardQuery): boolean {
  return isOfRunning(query) || query.panel?.title === 'Left out';
}

function forRegex(value: string | readonly string[]): string {
  const escaped = (text: string) => text.replaceAll(/[\\^$*+?.()|[\]{}/]/g, '\\$&');
  return typeof value === 'string' ? escaped(value) : `(${value.map(escaped).join('|')})`;
}

/**
 * Fills in the variables. A variable without a value matches all of its values. With `interval: null` the server's
 * macros stay.
 */
export function filled(
  query: string,
  values: Values,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  interval: string | null,
): string {
  const text = query.replaceAll(/\$\{(\w+):regex\}/g, (_, name: string) =>
    values[name] === undefined ? '.*' : forRegex(values[name]),
  );
  return interval === null
    ? text
    : text.replaceAll('$timeFilter', `time >= ${fromMs}ms and time <= ${toMs}ms`).replaceAll('$__interval', interval);
}
