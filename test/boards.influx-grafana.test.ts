// Every query of every board works on real InfluxDB servers, 1.x and 2.7, that only the lab has filled, and the
// headline panels agree with summary.json. Then the boards themselves are opened in Grafana.

import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { beginAgain } from './board-live.ts';
import type { FilledRun } from './board-runs.ts';
import { testBoardsInGrafana } from './boards-in-grafana.ts';
import { BOARDS, type BoardQuery, filled, HEADLINE, isOfRunning, mayBeEmpty, queriesOf, readBoard } from './boards.ts';
import { FilledInflux } from './filled-influx.ts';
import { skipsGrafana } from './grafana-server.ts';
import { type InfluxServer, type InfluxVersion, type Series, skipsInflux } from './influx-server.ts';

const BUCKETS = 'Where answers lie';

const sizeOf = (answer: readonly Series[]) => answer.reduce((sum, { values }) => sum + values.length, 0);
const onlyValue = (answer: readonly Series[]) => answer[0]?.values[0]?.[1] ?? null;

const influx = new FilledInflux();
afterAll(() => influx.stop());

describe.each(['1.x', '2.7'] as const satisfies readonly InfluxVersion[])('InfluxDB %s', (version) => {
  describe.skipIf(skipsInflux(version, 'the queries of the boards'))('really', () => {
    let server: InfluxServer;
    let runs: readonly FilledRun[];
    beforeAll(async () => {
      const opened = await influx.open(version);
      server = opened.server;
      runs = opened.filling.all();
    });

    const ask = ({ query }: BoardQuery, run: FilledRun | null) => {
      const [first, last] = [run ?? runs[0], run ?? runs.at(-1)] as [FilledRun, FilledRun];
      return server.query(
        filled(
          query,
          run === null ? { baseline: first.revision } : { run: run.run, region: 'all' },
          { fromMs: first.fromMs, toMs: last.toMs },
          '10s',
        ),
      );
    };

    test('the runs are those that were asked for', () => {
      expect(runs.map(({ plan }) => `${plan.label} ${plan.runner}`).sort()).toEqual(
        ['paxos', 'raft', 'stick']
          .flatMap((label) => [
            ...Array<string>(label === 'stick' ? 6 : 4).fill(`${label} sim`),
            ...(label === 'raft' ? [`${label} local`] : []),
          ])
          .sort(),
      );
      expect(new Set(runs.map(({ revision }) => revision)).size).toBe(2);
    });

    test.each(
      BOARDS.flatMap((uid) =>
        queriesOf(readBoard(uid))
          .filter((query) => query.panel?.title !== BUCKETS && !mayBeEmpty(query))
          .map((query) => [uid, query.place, query] as const),
      ),
    )('%s, %s: answered, with values', async (uid, _, query) => {
      let size = 0;
      for (const run of uid === 'lab-run' || uid === 'lab-rounds' ? runs : [null])
        size += sizeOf(await ask(query, run));
      expect(size).toBeGreaterThan(0);
    });

    test('the buckets of the heatmap hold every answer', async () => {
      const board = readBoard('lab-run');
      const buckets = queriesOf(board).filter(({ panel }) => panel?.title === BUCKETS);
      for (const run of runs) {
        const counts = (await Promise.all(buckets.map((query) => ask(query, run))))
          .flat()
          .flatMap(({ values }) => values.flatMap(([, ...cells]) => cells.map(Number)));
        const [answered] = await server.query(
          `SELECT sum("ok") FROM "commits" WHERE "run" = '${run.run}' AND "region" = 'all'`,
        );
        expect(counts.reduce((sum, count) => sum + count, 0)).toBe(answered?.values[0]?.[1]);
      }
    });

    test('the headline is what summary.json says', async () => {
      const queries = queriesOf(readBoard('lab-run'));
      for (const run of runs) {
        for (const [title, name] of Object.entries(HEADLINE)) {
          const value = onlyValue(await ask(queries.find(({ panel }) => panel?.title === title) as BoardQuery, run));
          expect([run.run, title, value]).toEqual([run.run, title, run.summary.metrics[name]?.value ?? null]);
        }
      }
    });

    test('a choice of a board is what it shows', async () => {
      const query = queriesOf(readBoard('lab-compare')).find(({ place }) => place === 'panel Runs A') as BoardQuery;
      const [first, last] = [runs[0], runs.at(-1)] as [FilledRun, FilledRun];
      const chosen = runs.filter(({ plan }) => plan.label !== 'paxos').map(({ run }) => run);
      const answer = await server.query(
        filled(query.query, { protocol: ['raft', 'stick'] }, { fromMs: first.fromMs, toMs: last.toMs }, '10s'),
      );
      const shown = answer.flatMap(({ columns, values }) => values.map((row) => row[columns.indexOf('run')]));
      expect(shown.toSorted((a, b) => String(a).localeCompare(String(b)))).toEqual(
        chosen.toSorted((a, b) => a.localeCompare(b)),
      );
    });

    test.each(
      BOARDS.flatMap((uid) =>
        queriesOf(readBoard(uid))
          .filter(({ place, query }) => place.startsWith('variable ') && query.includes('ORDER BY time DESC'))
          .map((query) => [uid, query.place, query] as const),
      ),
    )('%s, %s: one column, with what ran last first', async (_uid, _place, query) => {
      const [{ columns, values } = { columns: [], values: [] }] = await ask(query, null);
      const times = values.map(([time]) => Date.parse(String(time)));
      expect(columns).toHaveLength(2);
      expect(times).toEqual(times.toSorted((a, b) => b - a));
      const last = runs.at(-1) as FilledRun;
      expect(values[0]?.[1]).toMatch(new RegExp(`^(${last.run}|${last.plan.experiment}|${last.plan.label}, .*)$`));
    });

    test('a query that the server refuses is seen', async () => {
      await expect(server.query('SELECT FROM "run"')).rejects.toThrow('found FROM, expected identifier');
    });

    // The last one, because it adds a run.
    test('while a run goes on, its first panels say what it does; later they do not', async () => {
      const [recorded] = runs.filter(({ plan }) => plan.runner === 'local') as [FilledRun];
      const folder = join(server.folder, 'live');
      const now = await beginAgain(recorded, { folder, env: server.env, untilMs: 9_000 });
      const queries = queriesOf(readBoard('lab-run')).filter(isOfRunning);
      expect(queries.map(({ panel }) => panel?.title)).toEqual([
        'Throughput',
        'Commit p50',
        'Commit p99',
        'Errors',
        'Verdict',
        'New leaders',
      ]);
      await expect
        .poll(async () => onlyValue(await ask(queries[0] as BoardQuery, { ...recorded, ...now })))
        .toMatch(/^\d+\/s$/);
      for (const query of queries) {
        expect([query.place, onlyValue(await ask(query, { ...recorded, ...now }))]).toEqual([
          query.place,
          expect.any(String),
        ]);
        expect([query.place, onlyValue(await ask(query, recorded))]).toEqual([query.place, null]);
      }
    });
  });
});

const skips = [skipsGrafana('the boards in Grafana'), skipsInflux('2.7', 'the boards in Grafana')].includes(true);

describe.skipIf(skips)('the boards in Grafana', () => testBoardsInGrafana(influx));
