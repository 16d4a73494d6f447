// etcd by its JSON gateway, which adds a tenth of a millisecond. In the closed loop the gateway's processor time would
// lower the throughput, so commands go by gRPC there.

import type { Pool } from 'undici';
import type { KeyOperation } from '../../../../node/contract.ts';
import type { ClientSpec } from '../../../systems/spec.ts';
import { fieldOf, type Fields, GrpcChannel } from './grpc.ts';
import { openPool, outcomeOf, request } from './http-request.ts';
import { type Answer, type ClientKind, type MemberClient, type Place, unsupported } from './member-client.ts';
import { secretOf } from './secrets.ts';

type Spec = Extract<ClientSpec, { kind: 'etcd' }>;

const MOVE_WITHIN_MS = 5_000;
const PREPARE_WITHIN_MS = 10_000;
/** What a transaction compares. */
const BY_CREATION = 1;
const BY_VALUE = 3;
const FAILED_PRECONDITION = 9;
const UNAUTHENTICATED = 16;
/**
 * Codes of gRPC for requests that were refused before they were proposed: invalid, not found, failed precondition,
 * unimplemented, unauthenticated.
 */
const REFUSED = new Set([3, 5, FAILED_PRECONDITION, 12, UNAUTHENTICATED]);
/** A refusal only as "too many requests": etcd may apply a write and then answer "database space exceeded". */
const RESOURCE_EXHAUSTED = 8;

const encoded = (text: string) => Buffer.from(text).toString('base64');

/** The request for an operation, and the value that its answer means. */
function callOf(op: KeyOperation): {
  readonly path: string;
  readonly body: object;
  readonly value: (answer: Found) => string | null;
} {
  const key = encoded(op.key);
  switch (op.type) {
    case 'get':
      return {
        path: '/v3/kv/range',
        body: { key },
        value: ({ kvs }) => (kvs?.[0] === undefined ? null : Buffer.from(kvs[0].value ?? '', 'base64').toString()),
      };
    case 'cas': {
      const compare =
        op.expect === null
          ? { key, target: 'CREATE', result: 'EQUAL', create_revision: '0' }
          : { key, target: 'VALUE', result: 'EQUAL', value: encoded(op.expect) };
      const success = [{ request_put: { key, value: encoded(op.value) } }];
      return {
        path: '/v3/kv/txn',
        body: { compare: [compare], success },
        value: ({ succeeded }) => String(succeeded === true),
      };
    }
    default:
      return { path: '/v3/kv/put', body: { key, value: encoded(op.value) }, value: () => null };
  }
}

/** The same for gRPC. The numbers of the fields are those of etcd's rpc.proto. */
function grpcCallOf(op: KeyOperation): {
  readonly method: string;
  readonly fields: Fields;
  readonly value: (answer: Buffer) => string | null;
} {
  if (op.type === 'get') {
    const value = (answer: Buffer) => {
      const pair = fieldOf(answer, 2);
      return pair instanceof Buffer ? String(fieldOf(pair, 5) ?? '') : null;
    };
    return { method: 'Range', fields: { 1: op.key }, value };
  }
  const put = { 1: op.key, 2: op.value };
  if (op.type !== 'cas') return { method: 'Put', fields: put, value: () => null };
  const compare: Fields =
    op.expect === null ? { 2: BY_CREATION, 3: op.key, 5: 0 } : { 2: BY_VALUE, 3: op.key, 7: op.expect };
  return { method: 'Txn', fields: { 1: compare, 2: { 2: put } }, value: (answer) => String(fieldOf(answer, 2) === 1) };
}

type Found = { readonly kvs?: readonly { readonly value?: string }[]; readonly succeeded?: boolean };

type Headers = { readonly [name: string]: string };
type Refusal = { readonly code?: number; readonly message?: string };

async function post(pool: Pool, path: string, body: object, withinMs: number, headers: Headers = {}): Promise<object> {
  const { status, text } = await request(
    pool,
    { method: 'POST', path, body: JSON.stringify(body), headers: { 'content-type': 'application/json', ...headers } },
    withinMs,
  );
  const answer = JSON.parse(text) as object;
  if (status !== 200) throw new Refused({ message: `status ${status}`, ...answer });
  return answer;
}

/** etcd's own answer when it is not the one that was asked for. */
class Refused extends Error {
  readonly code: number;
  constructor({ code = 0, message }: Refusal) {
    super(message);
    this.code = code;
  }
}

/** The headers of a user's requests. etcd forgets its tokens when it restarts. */
async function login(pool: Pool, { user, password }: Spec, withinMs: number): Promise<Headers> {
  if (user === undefined) return {};
  const given = { name: user, password: password === undefined ? '' : secretOf(password) };
  const { token = '' } = (await post(pool, '/v3/auth/authenticate', given, withinMs)) as { readonly token?: string };
  return { authorization: token };
}

/** All members know a token, and to check a password takes etcd a tenth of a second of processor time. */
const logins = new WeakMap<Spec, Promise<Headers>>();

function loginOnce(pool: Pool, spec: Spec, withinMs: number): Promise<Headers> {
  const known = logins.get(spec);
  if (known !== undefined) return known;
  const fresh = login(pool, spec, withinMs);
  logins.set(spec, fresh);
  fresh.catch(() => logins.delete(spec));
  return fresh;
}

async function withPool<Result>(
  place: Place,
  { port, tls }: Spec,
  use: (pool: Pool) => Promise<Result>,
): Promise<Result> {
  const pool = openPool(place, port, tls);
  try {
    return await use(pool);
  } finally {
    void pool.destroy();
  }
}

/** etcd asks for passwords once it has a user called root. */
async function enableLogin(pool: Pool, { user = '', password }: Spec): Promise<void> {
  for (const name of new Set(['root', user])) {
    const given = { name, password: password === undefined ? '' : secretOf(password) };
    await post(pool, '/v3/auth/user/add', given, PREPARE_WITHIN_MS).catch((error: unknown) => {
      // It is there since an attempt before.
      if (!(error instanceof Refused)) throw error;
    });
    await post(pool, '/v3/auth/user/grant', { user: name, role: 'root' }, PREPARE_WITHIN_MS);
  }
  await post(pool, '/v3/auth/enable', {}, PREPARE_WITHIN_MS);
}

function answerOf(error: unknown): Answer {
  if (!(error instanceof Refused)) return outcomeOf(error);
  const { code, message } = error;
  return REFUSED.has(code) || (code === RESOURCE_EXHAUSTED && message.includes('too many requests'))
    ? { outcome: 'fail', reason: 'busy', error: message }
    : { outcome: 'unknown', reason: 'connection', error: message };
}

/** Logs in before the first command, and again when etcd has forgotten the token. */
function loggedIn(
  pool: Pool,
  spec: Spec,
  ask: (op: KeyOperation, withinMs: number, headers: Headers) => Promise<string | null>,
): MemberClient['submit'] {
  const submit = async (op: KeyOperation, withinMs: number, again = false): Promise<Answer> => {
    if (op.type === 'append') return unsupported(op);
    const login = loginOnce(pool, spec, withinMs);
    try {
      return { outcome: 'ok', value: await ask(op, withinMs, await login) };
    } catch (error) {
      if (again || !(error instanceof Refused) || error.code !== UNAUTHENTICATED) throw error;
      if (logins.get(spec) === login) logins.delete(spec);
      return submit(op, withinMs, true);
    }
  };
  return (op, withinMs) => submit(op, withinMs).catch(answerOf);
}

export const etcd: ClientKind<Spec> = {
  open(place, spec) {
    const pool = openPool(place, spec.port, spec.tls);
    return {
      submit: loggedIn(pool, spec, async (op, withinMs, headers) => {
        const { path, body, value } = callOf(op);
        return value(await post(pool, path, body, withinMs, headers));
      }),
      close: () => void pool.destroy(),
    };
  },
  openShared(place, spec) {
    const pool = openPool(place, spec.port, spec.tls);
    const channel = new GrpcChannel(place, spec.port, spec.tls);
    return {
      submit: loggedIn(pool, spec, async (op, withinMs, headers) => {
        const { method, fields, value } = grpcCallOf(op);
        const answer = await channel.call(`/etcdserverpb.KV/${method}`, fields, withinMs, headers);
        if (answer.code !== 0) throw new Refused(answer);
        return value(answer.body);
      }),
      close() {
        channel.close();
        void pool.destroy();
      },
    };
  },
  async prepare(places, spec, owned) {
    const [place] = places.values();
    if (place === undefined || spec.user === undefined) return;
    await withPool(place, spec, async (pool) => {
      await login(pool, spec, PREPARE_WITHIN_MS).catch((error: unknown) => {
        if (!owned || !(error instanceof Refused) || error.code !== FAILED_PRECONDITION) throw error;
        return enableLogin(pool, spec);
      });
    });
  },
  async look(place, spec, withinMs) {
    const { header, leader, raftTerm } = (await withPool(place, spec, (pool) =>
      post(pool, '/v3/maintenance/status', {}, withinMs),
    )) as { readonly header: { readonly member_id: string }; readonly leader?: string; readonly raftTerm: string };
    return { self: header.member_id, leader: leader ?? null, epoch: Number(raftTerm) };
  },
  async lead(places, spec, to, views) {
    const [leader] = [...views].find(([, { self, leader }]) => self === leader) ?? [];
    const place = leader === undefined ? undefined : places.get(leader);
    const target = views.get(to)?.self;
    if (place === undefined || target === undefined) return;
    await withPool(place, spec, async (pool) => {
      const headers = await login(pool, spec, MOVE_WITHIN_MS);
      await post(pool, '/v3/maintenance/transfer-leadership', { targetID: target }, MOVE_WITHIN_MS, headers);
    });
  },
};
