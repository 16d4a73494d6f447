// ZooKeeper by the few messages of its own protocol that keys need. A key is a node below the root.

import type { KeyOperation } from '../../../../node/contract.ts';
import type { ClientSpec } from '../../../systems/spec.ts';
import { type Answer, type ClientKind, type Place, unsupported } from './member-client.ts';
import { type Reader, Wire, wireClient } from './wire.ts';

type Spec = Extract<ClientSpec, { kind: 'zookeeper' }>;
type Told = { readonly error: number; readonly body: Buffer };

const TYPE = { create: 1, get: 4, set: 5, sync: 9, ping: 11 };
const PING = -2;
const SESSION_MS = 30_000;
const MOST_BYTES = 4 * 1024 * 1024;
const NO_NODE = -101;
const BAD_VERSION = -103;
const EXISTS = -110;
/**
 * Refused before anything was proposed: no permission, session expired, authentication failed, session moved,
 * read-only, over quota, throttled.
 */
const REFUSED = new Set([-102, -112, -115, -118, -119, -125, -127]);

const int = (...numbers: readonly number[]) => {
  const bytes = Buffer.alloc(4 * numbers.length);
  numbers.forEach((number, index) => bytes.writeInt32BE(number, 4 * index));
  return bytes;
};
const text = (value: string | Buffer) => Buffer.concat([int(Buffer.byteLength(value)), Buffer.from(value)]);
const pathOf = (key: string) => text(`/lab-${encodeURIComponent(key)}`);
/** All permissions for everyone. */
const OPEN = Buffer.concat([int(1, 31), text('world'), text('anyone')]);

const read: Reader<Buffer> = (received) => {
  if (received.length < 4) return null;
  const length = 4 + received.readInt32BE(0);
  if (length < 8 || length > MOST_BYTES) throw new Error('the member does not speak the protocol of ZooKeeper');
  if (received.length < length) return null;
  const message = received.subarray(4, length);
  return message.readInt32BE(0) === PING ? { length } : { length, message };
};

async function greet(wire: Wire<Buffer>): Promise<void> {
  // Version, newest transaction seen (two words), time limit, session (two words), its password.
  wire.write(text(Buffer.concat([int(0, 0, 0, SESSION_MS, 0, 0), text(Buffer.alloc(16)), Buffer.from([0])])));
  const limitMs = (await wire.next()).readInt32BE(4);
  wire.keepAlive(limitMs / 3, text(int(PING, TYPE.ping)));
}

/** The number of the latest request on each connection. */
const lastXid = new WeakMap<Wire<Buffer>, number>();

/** Returns the number that the answer will have. */
function send(wire: Wire<Buffer>, type: number, ...parts: readonly Buffer[]): number {
  const xid = (lastXid.get(wire) ?? 0) + 1;
  lastXid.set(wire, xid);
  wire.write(text(Buffer.concat([int(xid, type), ...parts])));
  return xid;
}

/** Skips repeated answers. One that comes too early ends the connection: a read before its sync may be stale. */
async function answer(wire: Wire<Buffer>, xid: number): Promise<Told> {
  for (;;) {
    const message = await wire.next();
    const answered = message.readInt32BE(0);
    if (answered === xid) return { error: message.readInt32BE(12), body: message.subarray(16) };
    if (answered > xid) throw new Error(`the member answers request ${answered} before request ${xid}`);
  }
}

function create(wire: Wire<Buffer>, key: string, value: string): Promise<Told> {
  return answer(wire, send(wire, TYPE.create, pathOf(key), text(value), OPEN, int(0)));
}

/** version: -1 means any. */
function set(wire: Wire<Buffer>, key: string, value: string, version = -1): Promise<Told> {
  return answer(wire, send(wire, TYPE.set, pathOf(key), text(value), int(version)));
}

type Found = { readonly value: string | null; readonly version: number };

/** Reads are linearizable only after a sync. Both are on their way together, and cost one round trip to the leader. */
async function get(wire: Wire<Buffer>, key: string): Promise<Found | Answer> {
  const syncXid = send(wire, TYPE.sync, pathOf(key));
  const getXid = send(wire, TYPE.get, pathOf(key), Buffer.from([0]));
  const synced = await answer(wire, syncXid);
  const { error, body } = await answer(wire, getXid);
  if (synced.error !== 0) return failed(synced.error);
  if (error === NO_NODE) return { value: null, version: -1 };
  if (error !== 0) return failed(error);
  const end = 4 + body.readInt32BE(0);
  // The version follows four numbers of eight bytes each.
  return { value: body.toString('utf8', 4, end), version: body.readInt32BE(end + 32) };
}

function failed(error: number): Answer {
  const words = `ZooKeeper answers with error ${error}`;
  return REFUSED.has(error)
    ? { outcome: 'fail', reason: 'busy', error: words }
    : { outcome: 'unknown', reason: 'connection', error: words };
}

/** Keys that were seen: others are created, which costs as much as setting them. */
const seen = new Set<string>();

async function put(wire: Wire<Buffer>, key: string, value: string): Promise<Answer> {
  for (;;) {
    const { error } = await (seen.has(key) ? set : create)(wire, key, value);
    if (error === NO_NODE) seen.delete(key);
    else if (error === 0 || error === EXISTS) seen.add(key);
    if (error === 0) return { outcome: 'ok', value: null };
    if (error !== NO_NODE && error !== EXISTS) return failed(error);
  }
}

/** It compares versions, not values. Where the version has changed since the read, nothing was written. */
async function cas(
  wire: Wire<Buffer>,
  { key, expect, value }: Extract<KeyOperation, { type: 'cas' }>,
): Promise<Answer> {
  for (;;) {
    const found = await get(wire, key);
    if ('outcome' in found) return found;
    if (found.value !== expect) return { outcome: 'ok', value: 'false' };
    const { error } = await (expect === null ? create(wire, key, value) : set(wire, key, value, found.version));
    if (error === 0) return { outcome: 'ok', value: 'true' };
    if (error !== BAD_VERSION && error !== EXISTS) return failed(error);
  }
}

async function submit(wire: Wire<Buffer>, op: KeyOperation): Promise<Answer> {
  if (op.type === 'append') return unsupported(op);
  if (op.type === 'cas') return cas(wire, op);
  if (op.type === 'put') return put(wire, op.key, op.value);
  const found = await get(wire, op.key);
  return 'outcome' in found ? found : { outcome: 'ok', value: found.value };
}

/** What a member says of itself, in a few lines of text. */
async function report(place: Place, port: number, withinMs: number): Promise<string> {
  let said = '';
  const wire = new Wire<never>(place, port, (received) => {
    said = received.toString();
    return null;
  });
  const timer = setTimeout(() => wire.close(), withinMs);
  wire.write('srvr');
  await wire.next().catch(() => undefined);
  clearTimeout(timer);
  return said;
}

export const zookeeper: ClientKind<Spec> = {
  open: (place, { port }) => wireClient({ connect: () => new Wire(place, port, read), greet, ask: submit }),
  async look(place, { port }, withinMs) {
    const said = await report(place, port, withinMs);
    const [, mode] = /^Mode: (\w+)$/m.exec(said) ?? [];
    const [, transaction] = /^Zxid: 0x([0-9a-f]+)$/m.exec(said) ?? [];
    if (mode === undefined || transaction === undefined) throw new Error(`it says ${JSON.stringify(said)}`);
    // A transaction has the epoch in its upper half. Only the leader says who leads.
    const epoch = Number(BigInt(`0x${transaction}`) >> 32n);
    return { self: place.address, leader: mode === 'leader' ? place.address : null, epoch };
  },
};
