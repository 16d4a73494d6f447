// Asks a live cluster, and prints its answer on stdout, so that a shell can use it. How long a command took goes to
// stderr.

import type { KeyOperation } from '../../../node/contract.ts';
import { EXIT } from '../../errors.ts';
import { faultInWords } from '../../format/fault-words.ts';
import { plainTable } from '../../format/plain-table.ts';
import { askCluster } from '../../runners/live-cluster/control-client.ts';
import type { ClusterStatus, FaultBegun, Healed, Submitted } from '../../runners/live-cluster/control-protocol.ts';
import type { Stop } from '../shared/flags.ts';
import { printJson } from '../shared/output.ts';
import { printValue, toStderr, toStdout } from '../shared/terminal.ts';
import { type ClusterChoice, chooseCluster, clusterToChange } from './choose-cluster.ts';

/** Returns the exit code, like the other commands that may ask first. */
export async function submit(
  op: KeyOperation,
  flags: ClusterChoice & { readonly at?: string },
  stop: Stop,
): Promise<number> {
  const cluster = await clusterToChange(flags, stop);
  if (cluster === null) return EXIT.interrupted;
  const { at, json } = flags;
  const submitted = await askCluster(cluster, { ask: 'submit', op, at: at ?? null });
  if (json) printJson<KeyOperation['type']>({ op, ...submitted });
  else printSubmitted(op, submitted);
  return submitted.reply.outcome === 'ok' ? EXIT.ok : EXIT.missed;
}

function printSubmitted(op: KeyOperation, { reply, node, tookMs }: Submitted): void {
  const took = `${tookMs.toFixed(1)} ms${node === null ? '' : `, ${node}`}`;
  if (reply.outcome === 'ok') {
    if (op.type !== 'put' && reply.value !== null) printValue(reply.value);
    const isUnwritten = op.type === 'get' && reply.value === null;
    // A system of others does not tell.
    const place = reply.at.slot === 0 ? '' : `: slot ${reply.at.slot}, epoch ${reply.at.epoch}`;
    toStderr(`${isUnwritten ? 'nothing was ever written; ' : ''}ok${place} (${took})\n`);
  } else if (reply.outcome === 'fail') toStderr(`failed: ${reply.reason}; it certainly did not happen (${took})\n`);
  else toStderr(`unknown: ${reply.reason}; it may have happened or may still happen (${took})\n`);
}

export async function showStatus(flags: ClusterChoice): Promise<void> {
  const status = await askCluster(chooseCluster(flags), { ask: 'status' });
  if (flags.json) printJson<'status'>(status);
  else toStdout(renderStatus(status));
}

function renderStatus({ cluster, protocol, network, upMs, leader, nodes, faults }: ClusterStatus): string {
  const shown = (value: string | number | null) => (value === null ? '–' : String(value));
  const table = plainTable(
    ['node', 'region', 'role', 'leader', 'epoch', 'committed', 'address'],
    ['left', 'left', 'left', 'left', 'right', 'right', 'left'],
    nodes.map((row) => [
      row.id,
      row.region,
      row.up ? (row.role ?? 'no answer') : 'down',
      shown(row.leader),
      shown(row.epoch),
      // The last committed slot of all that are stored.
      row.commitSlot === null ? '–' : `${row.commitSlot}/${row.lastSlot}`,
      row.url.replace('http://', ''),
    ]),
  );
  const lines = faults.map((fault) => `fault on: ${faultInWords(fault)}, for ${seconds(upMs - fault.sinceMs)}`);
  const title = `${cluster}: ${protocol} on ${network}, up ${seconds(upMs)}, leader ${leader ?? 'none'}`;
  return `${[title, ...table, ...lines].join('\n')}\n`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

export async function beginFault(words: readonly string[], flags: ClusterChoice, stop: Stop): Promise<number> {
  const cluster = await clusterToChange(flags, stop);
  if (cluster === null) return EXIT.interrupted;
  const begun = await askCluster(cluster, { ask: 'fault', words });
  if (flags.json) printJson<'fault'>(begun);
  else toStdout(`${faultLine(begun)}\n`);
  return EXIT.ok;
}

function faultLine(fault: FaultBegun): string {
  const { endsAfterMs } = fault;
  return `${faultInWords(fault)}${endsAfterMs === null ? '' : `, ends after ${seconds(endsAfterMs)}`}`;
}

export async function heal(flags: ClusterChoice, stop: Stop): Promise<number> {
  const cluster = await clusterToChange(flags, stop);
  if (cluster === null) return EXIT.interrupted;
  const healed = await askCluster(cluster, { ask: 'heal' });
  if (flags.json) printJson<'heal'>(healed);
  else toStdout(linesOf(healed));
  return EXIT.ok;
}

function linesOf({ undone, faults }: Healed): string {
  if (undone.length === 0) return 'no fault is on\n';
  // Clusters of release 0.1.0 do not name the faults.
  const lines = faults?.map((fault) => `ended ${faultInWords(fault)}`) ?? undone;
  return lines.map((line) => `${line}\n`).join('');
}
