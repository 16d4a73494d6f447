// samples.parquet has a row for each command that a client sent, including the warm-up, so that other tools can
// compute any latency. Rows are in the order of the first attempts. Times are in ms since the start of the run.

import type { Writer } from 'hyparquet-writer';
import type { LabEvent, Plan } from '../../kinds.ts';
import { isIn, measureWindow } from '../../metrics/commands.ts';
import { Spool, type Swap } from '../../spool/spool.ts';

export type Sample = {
  readonly id: string;
  readonly client: string;
  readonly region: string;
  readonly operation: string;
  readonly key: string;
  readonly intendedMs: number;
  readonly sentMs: number;
  /** null: the run ended before the outcome, and so are the fields that depend on it. */
  endedMs: number | null;
  outcome: 'ok' | 'fail' | 'unknown' | 'open';
  reason: string | null;
  /** From the intended time. serviceMs counts from the first attempt. */
  latencyMs: number | null;
  serviceMs: number | null;
  /** The number of requests, including retries. */
  attempts: number;
  /** The place of the command in the log, from the reply. */
  slot: number | null;
  epoch: number | null;
  /** Whether the intended time is in the measure window, so that the command counts for figures. */
  readonly measured: boolean;
};

const COLUMNS: { readonly [column in keyof Sample]: 'STRING' | 'DOUBLE' | 'INT32' | 'BOOLEAN' } = {
  id: 'STRING',
  client: 'STRING',
  region: 'STRING',
  operation: 'STRING',
  key: 'STRING',
  intendedMs: 'DOUBLE',
  sentMs: 'DOUBLE',
  endedMs: 'DOUBLE',
  outcome: 'STRING',
  reason: 'STRING',
  latencyMs: 'DOUBLE',
  serviceMs: 'DOUBLE',
  attempts: 'INT32',
  slot: 'DOUBLE',
  epoch: 'DOUBLE',
  measured: 'BOOLEAN',
};

const ROWS_IN_GROUP = 10_000;

export class Samples {
  readonly rows: Spool<Sample>;
  readonly #plan: Plan;
  readonly #open = new Map<string, Sample>();

  constructor(plan: Plan, swap: Swap) {
    this.rows = new Spool(swap, { isOpen: ({ outcome }) => outcome === 'open' });
    this.#plan = plan;
  }

  observe(event: LabEvent): void {
    if (event.type === 'invoke') {
      const {
        client,
        region,
        intendedMs,
        atMs,
        command: { id, op },
      } = event;
      const sample: Sample = {
        id,
        client,
        region,
        operation: op.type,
        key: 'key' in op ? op.key : '',
        intendedMs,
        sentMs: atMs,
        endedMs: null,
        outcome: 'open',
        reason: null,
        latencyMs: null,
        serviceMs: null,
        attempts: 0,
        slot: null,
        epoch: null,
        measured: isIn(measureWindow(this.#plan), intendedMs),
      };
      this.#open.set(id, sample);
      this.rows.push(sample);
    } else if (event.type === 'attempt') {
      const sample = this.#open.get(event.id);
      if (sample !== undefined) sample.attempts++;
    } else if (event.type === 'reply') {
      const sample = this.#open.get(event.id);
      if (sample === undefined) return;
      this.#open.delete(event.id);
      const { reply, atMs } = event;
      Object.assign(sample, {
        endedMs: atMs,
        outcome: reply.outcome,
        latencyMs: atMs - sample.intendedMs,
        serviceMs: atMs - sample.sentMs,
      });
      if (reply.outcome === 'ok') Object.assign(sample, { slot: reply.at.slot, epoch: reply.at.epoch });
      else sample.reason = reply.reason;
    }
  }

  async write(writer: Writer): Promise<void> {
    // Imported late, because only the end of a run needs it.
    const { parquetWriteRows } = await import('hyparquet-writer');
    const columns = Object.entries(COLUMNS).map(([name, type]) => ({ name, type }));
    const { rows } = this;
    await parquetWriteRows({ writer, rows, columns, rowGroupSize: ROWS_IN_GROUP, createdBy: 'consensus-lab' });
  }
}

/** Reads the rows of a samples.parquet, some at a time. Throws when the file is none. */
export async function* decodeSamples(bytes: Uint8Array): AsyncGenerator<readonly Sample[], void> {
  const { parquetMetadata, parquetReadObjects } = await import('hyparquet');
  const file = new Uint8Array(bytes).buffer;
  const metadata = parquetMetadata(file);
  let rowEnd = 0;
  for (const { num_rows: rows } of metadata.row_groups) {
    const rowStart = rowEnd;
    rowEnd += Number(rows);
    yield (await parquetReadObjects({ file, metadata, rowStart, rowEnd })) as unknown as readonly Sample[];
  }
}
