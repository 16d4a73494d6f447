// Every client over HTTP against servers that answer twice, late or out of order: a command gets its own answer or
// none. The clients of NATS and ZooKeeper have the same cases next to their fake members.

import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import { type FakeMember, tcpMember } from '../../../../test/fake-member.ts';
import type { LoadConfig } from '../../load/config.ts';
import { Connections } from '../../load/connections.ts';
import { etcd } from './etcd.ts';
import { fieldOf } from './grpc.ts';
import { http } from './http.ts';
import { maelstrom } from './maelstrom.ts';

const LONG_MS = 60_000;
const SILENCE_MS = 200;
const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** Reads a key. The servers here answer every key with its own name; an answer without a value yields its outcome. */
type Read = (key: string) => Promise<string | null>;
type Told = { readonly outcome: string; readonly value?: string | null };
const valueOf = (told: Told | undefined) => (told?.outcome === 'ok' ? (told.value ?? null) : (told?.outcome ?? null));
const get = (key: string) => ({ type: 'get', key }) as const;
const base64 = (text: string) => Buffer.from(text).toString('base64');

type Client = {
  readonly name: string;
  readonly bodyOf: (key: string) => object;
  readonly open: (member: FakeMember, withinMs: number) => Read;
};

function reader(client: ReturnType<typeof http.open>, withinMs: number): Read {
  closing.push(() => client.close());
  return async (key) => valueOf(await client.submit(get(key), key === 'slow' ? withinMs : LONG_MS));
}

const CLIENTS: readonly Client[] = [
  {
    name: 'etcd by JSON',
    bodyOf: (key) => ({ kvs: [{ value: base64(key) }] }),
    open: ({ place, port }, withinMs) => reader(etcd.open(place, { kind: 'etcd', port }), withinMs),
  },
  {
    name: 'http',
    bodyOf: (key) => ({ value: key }),
    open: ({ place, port }, withinMs) => {
      const requests = { get: { request: 'GET /{key}', absent: 404, value: 'value' }, put: { request: 'PUT /{key}' } };
      return reader(http.open(place, { kind: 'http', port, ...requests, refused: [], headers: {} }), withinMs);
    },
  },
  {
    name: 'maelstrom',
    bodyOf: (key) => ({ type: 'read_ok', value: key }),
    open: ({ port }, withinMs) =>
      reader(maelstrom.open({ id: 'n1', address: `127.0.0.1:${port}` }, { kind: 'maelstrom' }), withinMs),
  },
  {
    name: "the lab's own",
    bodyOf: (key) => ({ outcome: 'ok', value: key }),
    open: ({ port }, timeoutMs) => {
      const plan = { nodes: [], load: { clients: [], timeoutMs } };
      const config = { plan, urls: { n1: `http://127.0.0.1:${port}` }, token: null } as unknown as LoadConfig;
      const connections = new Connections(config, () => undefined);
      closing.push(() => connections.close());
      return async (key) => valueOf((await connections.submit('lan', 'n1', [{ id: 'c1:1', op: get(key) }]))[0]);
    },
  },
];

const KEYS = ['first', 'second', 'third', 'slow'];

/** deliver: gets the whole response to a request for a key, and a function that writes to its connection. */
async function serving(
  { bodyOf }: Client,
  deliver: (key: string, response: string, write: (text: string) => void) => void,
): Promise<FakeMember> {
  const member = await tcpMember((socket) => {
    let received = '';
    socket.setEncoding('utf8').on('data', (text: string) => {
      received += text;
      const key = KEYS.find((each) => received.includes(each) || received.includes(base64(each)));
      if (key === undefined) return;
      received = '';
      const body = JSON.stringify(bodyOf(key));
      deliver(key, `HTTP/1.1 200 OK\r\ncontent-length: ${body.length}\r\n\r\n${body}`, (out) => socket.write(out));
    });
  });
  closing.push(() => member.close());
  return member;
}

describe.each(CLIENTS)('the client $name', (client) => {
  test('does not take a second copy of a response for the next one', async () => {
    const read = client.open(await serving(client, (_, response, write) => write(response + response)), LONG_MS);
    expect(await read('first')).toBe('first');
    for (const key of ['second', 'third']) expect([key, 'unknown']).toContain(await read(key));
  });

  test('does not take a response after the timeout for the next one', async () => {
    let late: (() => void) | null = null;
    const member = await serving(client, (key, response, write) => {
      late?.();
      if (key === 'slow') late = () => write(response);
      else write(response);
    });
    const read = client.open(member, 5 * SILENCE_MS);
    expect(await read('slow')).toBe('unknown');
    expect(await read('second')).toBe('second');
  });

  test('tells responses apart that overtake each other on two connections', async () => {
    const held: (() => void)[] = [];
    const member = await serving(client, (_, response, write) => {
      if (held.unshift(() => write(response)) === 2) for (const send of held) send();
    });
    const reads = ['first', 'second'].map((key) => client.open(member, LONG_MS)(key));
    expect(await Promise.all(reads)).toEqual(['first', 'second']);
  });
});

describe('etcd by gRPC, with all commands on one connection', () => {
  const field = (number: number, bytes: Buffer) => Buffer.concat([Buffer.from([8 * number + 2, bytes.length]), bytes]);
  const framed = (message: Buffer) => Buffer.concat([Buffer.from([0, 0, 0, 0, message.length]), message]);
  const found = (key: string) => framed(field(2, field(5, Buffer.from(key))));

  function respond(stream: ServerHttp2Stream, data: Buffer, trailers: object = { 'grpc-status': '0' }): void {
    if (stream.destroyed) return;
    stream.respond({ ':status': 200 }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ ...trailers })).end(data);
  }

  async function readerOf(answer: (key: string, stream: ServerHttp2Stream) => void): Promise<Read> {
    const server = createServer().on('stream', (stream: ServerHttp2Stream) => {
      stream.on('error', () => undefined);
      stream.once('data', (data: Buffer) => answer(String(fieldOf(data.subarray(5), 1)), stream));
    });
    await new Promise<void>((resolve) => {
      server.listen(0, '127.0.0.1', resolve);
    });
    const { port } = server.address() as AddressInfo;
    const client = etcd.openShared?.({ id: 'n1', address: '127.0.0.1' }, { kind: 'etcd', port });
    if (client === undefined) throw new Error('etcd has no shared client');
    closing.push(() => server.close());
    return reader(client, SILENCE_MS);
  }

  test('tells answers apart that overtake each other, or come after the timeout', async () => {
    const held: (() => void)[] = [];
    const read = await readerOf((key, stream) => {
      held.unshift(() => respond(stream, found(key)));
      if (key === 'third') for (const send of held) send();
    });
    expect(await read('slow')).toBe('unknown');
    expect(await Promise.all(['first', 'second', 'third'].map(read))).toEqual(['first', 'second', 'third']);
  });

  test('reads only the first of two messages', async () => {
    const absent = framed(field(1, Buffer.alloc(0)));
    const read = await readerOf((key, stream) => respond(stream, Buffer.concat([absent, found(key)])));
    expect(await read('first')).toBeNull();
  });

  test.each([
    ['etcdserver: too many requests', 'fail'],
    ['etcdserver: mvcc: database space exceeded', 'unknown'],
  ])('takes "%s" for %s', async (message, outcome) => {
    const trailers = { 'grpc-status': '8', 'grpc-message': message };
    const read = await readerOf((_, stream) => respond(stream, Buffer.alloc(0), trailers));
    expect(await read('first')).toBe(outcome);
  });
});
