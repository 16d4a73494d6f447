// A key-value bucket of NATS JetStream, by the text protocol of NATS. The leader of the bucket's stream answers reads,
// and it asks no majority.

import { randomUUID } from 'node:crypto';
import type { KeyOperation } from '../../../../node/contract.ts';
import type { ClientSpec } from '../../../systems/spec.ts';
import { openPool, request } from './http-request.ts';
import { type Answer, type ClientKind, type Place, unsupported } from './member-client.ts';
import { secretOf } from './secrets.ts';
import { type Reader, Wire, wireClient } from './wire.ts';

type Spec = Extract<ClientSpec, { kind: 'nats' }>;
/** What JetStream answers, as far as it is read here. */
type Told = {
  /** The reply subject on which it came. */
  readonly to?: string | undefined;
  readonly error?: { readonly code: number; readonly err_code?: number; readonly description?: string };
  readonly message?: { readonly seq: number; readonly data?: string };
};

const BUCKET = 'lab';
const STREAM = `KV_${BUCKET}`;
/** NATS keeps at most so many copies of a stream. */
const MOST_REPLICAS = 5;
const PREPARE_WITHIN_MS = 10_000;
const NOT_FOUND = 10_037;
const EXISTS_OTHERWISE = 10_058;
/** Somebody else has written since the read. */
const OUTRUN: ReadonlySet<number | undefined> = new Set([10_071, 10_164]);
/**
 * Refused before anything was stored: nobody listens (503), unavailable, not the leader, no resources, too large,
 * JetStream is off, too many requests.
 */
const REFUSED: ReadonlySet<number | undefined> = new Set([503, 10_008, 10_009, 10_023, 10_039, 10_054, 10_076, 10_167]);

/** Letters beyond those that a key of NATS may have are written by their bytes. */
function subjectOf(key: string): string {
  const written = encodeURIComponent(key).replaceAll(/[.*!'()~]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  return `$KV.${BUCKET}.${written.replaceAll('%', '=')}`;
}

const read: Reader<Told> = (received, write) => {
  const end = received.indexOf('\r\n');
  if (end < 0) return null;
  const [word = '', ...words] = received.toString('utf8', 0, end).split(' ');
  const length = end + 2;
  switch (word.toUpperCase()) {
    case 'PING':
      write('PONG\r\n');
      return { length };
    case 'INFO':
    case '+OK':
      return { length };
    case 'PONG':
      return { length, message: {} };
    case 'MSG':
    case 'HMSG': {
      const size = Number(words.at(-1));
      if (received.length < length + size + 2) return null;
      const headers = word === 'MSG' ? 0 : Number(words.at(-2));
      const text = received.toString('utf8', length + headers, length + size);
      const [, status] = /^NATS\/1\.0 (\d+)/.exec(received.toString('utf8', length, length + headers)) ?? [];
      const message = status === undefined ? (JSON.parse(text) as Told) : { error: { code: Number(status) } };
      return { length: length + size + 2, message: { ...message, to: words[0] } };
    }
    default:
      throw new Error(`the member answers ${JSON.stringify([word, ...words].join(' '))}`);
  }
};

function publication(subject: string, replyTo: string, payload: string, header: string): string {
  const size = Buffer.byteLength(payload);
  const head = header === '' ? '' : `NATS/1.0\r\n${header}\r\n\r\n`;
  const sizes = header === '' ? `${size}` : `${head.length} ${head.length + size}`;
  return `${header === '' ? 'PUB' : 'HPUB'} ${subject} ${replyTo} ${sizes}\r\n${head}${payload}\r\n`;
}

/** Several members may answer one request, in any order and at any time, so each request has its own reply subject. */
function speechTo(place: Place, { port, user, password, token }: Spec) {
  const inbox = `_INBOX.${randomUUID()}`;
  const login = {
    ...(user === undefined ? {} : { user }),
    ...(password === undefined ? {} : { pass: secretOf(password) }),
    ...(token === undefined ? {} : { auth_token: secretOf(token) }),
  };
  let requests = 0;
  const callsOn = (wire: Wire<Told>): Calls => {
    /** The reply subjects of this command's writes. */
    const writes = new Set<string | undefined>();
    let stored = false;
    const call = async (subject: string, payload: string, header = ''): Promise<Told> => {
      const to = `${inbox}.${++requests}`;
      if (subject.startsWith('$KV.')) writes.add(to);
      wire.write(publication(subject, to, payload, header));
      for (;;) {
        const told = await wire.next();
        stored ||= writes.has(told.to) && told.error === undefined;
        if (told.to === to) return told;
      }
    };
    return { call, wasStored: () => stored };
  };
  return {
    callsOn,
    connect: () => new Wire(place, port, read),
    greet: async (wire: Wire<Told>): Promise<void> => {
      const options = { verbose: false, pedantic: false, headers: true, no_responders: true, ...login };
      wire.write(`CONNECT ${JSON.stringify(options)}\r\nSUB ${inbox}.* 1\r\nPING\r\n`);
      await wire.next();
    },
    ask: (wire: Wire<Told>, op: KeyOperation) => submit(callsOn(wire), op),
  };
}

/** The requests of one command. wasStored: some member has acknowledged one of its writes, be it in a second answer. */
type Calls = {
  readonly call: (subject: string, payload: string, header?: string) => Promise<Told>;
  readonly wasStored: () => boolean;
};

/** wrote: an earlier write of the same command may still be stored. */
function failed({ code, err_code, description }: NonNullable<Told['error']>, wrote = false): Answer {
  const error = `NATS answers with error ${err_code ?? code}${description === undefined ? '' : `: ${description}`}`;
  return REFUSED.has(err_code ?? code) && !wrote
    ? { outcome: 'fail', reason: 'no-quorum', error }
    : { outcome: 'unknown', reason: 'connection', error };
}

async function submit({ call, wasStored }: Calls, op: KeyOperation): Promise<Answer> {
  if (op.type === 'append') return unsupported(op);
  const subject = subjectOf(op.key);
  if (op.type === 'put') {
    const { error } = await call(subject, op.value);
    return error === undefined ? { outcome: 'ok', value: null } : failed(error);
  }
  for (let wrote = false; ; wrote = true) {
    const { error, message } = await call(
      `$JS.API.STREAM.MSG.GET.${STREAM}`,
      JSON.stringify({ last_by_subj: subject }),
    );
    // A former leader may refuse a write that the new one stores, and its answer may be the first.
    if (wasStored()) return { outcome: 'ok', value: 'true' };
    if (error !== undefined && error.err_code !== NOT_FOUND) return failed(error, wrote);
    const value = message === undefined ? null : Buffer.from(message.data ?? '', 'base64').toString();
    if (op.type === 'get') return { outcome: 'ok', value };
    if (value !== op.expect) return { outcome: 'ok', value: 'false' };
    // It compares the place in the stream, not the value.
    const written = await call(subject, op.value, `Nats-Expected-Last-Subject-Sequence: ${message?.seq ?? 0}`);
    if (written.error === undefined || wasStored()) return { outcome: 'ok', value: 'true' };
    if (!OUTRUN.has(written.error.err_code)) return failed(written.error, wrote);
  }
}

/** Asks JetStream for something that is no command. */
async function manage(place: Place, spec: Spec, subject: string, payload: object): Promise<Told> {
  const { connect, greet, callsOn } = speechTo(place, spec);
  const wire = connect();
  const timer = setTimeout(() => wire.close(), PREPARE_WITHIN_MS);
  try {
    await greet(wire);
    return await callsOn(wire).call(subject, JSON.stringify(payload));
  } finally {
    clearTimeout(timer);
    wire.close();
  }
}

type Groups = { readonly [account: string]: { readonly [group: string]: Group } | undefined };
type Group = { readonly id: string; readonly leader?: string; readonly term: number };

export const nats: ClientKind<Spec> = {
  open: (place, spec) => wireClient(speechTo(place, spec)),
  async prepare(places, spec) {
    const [first] = places.values();
    if (first === undefined) return;
    const { error } = await manage(first, spec, `$JS.API.STREAM.CREATE.${STREAM}`, {
      name: STREAM,
      subjects: [`$KV.${BUCKET}.>`],
      num_replicas: Math.min(places.size, MOST_REPLICAS),
      max_msgs_per_subject: 1,
      discard: 'new',
      storage: 'file',
      allow_rollup_hdrs: true,
      deny_delete: true,
      // Otherwise any member answers reads, from what it has.
      allow_direct: false,
    });
    if (error !== undefined && error.err_code !== EXISTS_OTHERWISE)
      throw new Error(error.description ?? `NATS answers with error ${error.code}`);
  },
  /** The bucket has a Raft group of its own. */
  async look(place, { monitor }, withinMs) {
    const pool = openPool(place, monitor);
    try {
      const { text } = await request(pool, { method: 'GET', path: '/raftz?acc=$G' }, withinMs);
      const groups = Object.entries((JSON.parse(text) as Groups)['$G'] ?? {});
      const [, group] = groups.find(([name]) => name.startsWith('S-')) ?? [];
      if (group === undefined) throw new Error('it has no copy of the bucket');
      return { self: group.id, leader: group.leader ?? null, epoch: group.term };
    } finally {
      void pool.destroy();
    }
  },
  async lead(places, spec, to) {
    const place = places.get(to);
    if (place === undefined) return;
    const { error } = await manage(place, spec, `$JS.API.STREAM.LEADER.STEPDOWN.${STREAM}`, {
      placement: { preferred: to },
    });
    if (error !== undefined) throw new Error(error.description ?? `NATS answers with error ${error.code}`);
  },
};
