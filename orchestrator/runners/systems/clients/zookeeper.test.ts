// ZooKeeper's client against a fake member that keeps keys in memory, or misbehaves.

import type { Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import type { KeyOperation } from '../../../../node/contract.ts';
import { type FakeMember, keySteps, tcpMember } from '../../../../test/fake-member.ts';
import { zookeeper } from './zookeeper.ts';

const [CREATE, GET, SET, SYNC] = [1, 4, 5, 9];
const SESSION_EXPIRED = -112;
const PUT = { type: 'put', key: 'k', value: 'v' } as const;

let member: FakeMember | null = null;
afterEach(() => member?.close());

const framed = (message: Buffer) => {
  const length = Buffer.alloc(4);
  length.writeInt32BE(message.length);
  return Buffer.concat([length, message]);
};
const ints = (...numbers: readonly number[]) => {
  const bytes = Buffer.alloc(4 * numbers.length);
  numbers.forEach((number, index) => bytes.writeInt32BE(number, 4 * index));
  return bytes;
};

type Node = { value: Buffer; version: number };
/** Answers one request. Keeps each type of request in `asked`. */
type Answering = (type: number, socket: Socket) => number | 'serve' | 'silent';

type Deliver = (answer: Buffer, type: number, socket: Socket) => void;

const SILENT: Answering = () => 'silent';
/** A member that never answers is waited for so long; no other wait comes near its end. */
const SILENCE_MS = 300;
const LONG_MS = 60_000;

class FakeZooKeeper {
  readonly asked: number[] = [];
  readonly nodes = new Map<string, Node>();
  readonly #answering: Answering;

  readonly #deliver: Deliver;

  constructor(answering: Answering, deliver: Deliver = (answer, _type, socket) => socket.write(answer)) {
    this.#deliver = deliver;
    this.#answering = answering;
  }

  talk(socket: Socket): void {
    let received = Buffer.alloc(0);
    let greeted = false;
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes]);
      while (received.length >= 4 && received.length >= 4 + received.readInt32BE(0)) {
        const length = 4 + received.readInt32BE(0);
        if (greeted) this.#answer(received.subarray(4, length), socket);
        else socket.write(framed(Buffer.concat([ints(0, 30_000, 0, 1, 16), Buffer.alloc(17)])));
        greeted = true;
        received = received.subarray(length);
      }
    });
  }

  #answer(request: Buffer, socket: Socket): void {
    const [id, type] = [request.readInt32BE(0), request.readInt32BE(4)];
    this.asked.push(type);
    const how = this.#answering(type, socket);
    if (how === 'silent') return;
    const { error, body } = how === 'serve' ? this.#serve(type, request.subarray(8)) : { error: how, body: ints() };
    this.#deliver(framed(Buffer.concat([ints(id, 0, 0, error), body])), type, socket);
  }

  #serve(type: number, rest: Buffer): { readonly error: number; readonly body: Buffer } {
    const end = 4 + rest.readInt32BE(0);
    const path = rest.toString('utf8', 4, end);
    const node = this.nodes.get(path);
    const none = ints();
    if (type === SYNC) return { error: 0, body: none };
    if (type === GET)
      return node === undefined
        ? { error: -101, body: none }
        : {
            error: 0,
            body: Buffer.concat([framed(node.value), Buffer.alloc(32), ints(node.version), Buffer.alloc(32)]),
          };
    const size = rest.readInt32BE(end);
    const value = Buffer.from(rest.subarray(end + 4, end + 4 + size));
    if (type === CREATE) {
      if (node !== undefined) return { error: -110, body: none };
      this.nodes.set(path, { value, version: 0 });
      return { error: 0, body: none };
    }
    if (node === undefined) return { error: -101, body: none };
    const version = rest.readInt32BE(end + 4 + size);
    if (version !== -1 && version !== node.version) return { error: -103, body: none };
    this.nodes.set(path, { value, version: node.version + 1 });
    return { error: 0, body: none };
  }
}

async function ask(answering: Answering, ...ops: readonly KeyOperation[]) {
  const withinMs = answering === SILENT ? SILENCE_MS : LONG_MS;
  const fake = new FakeZooKeeper(answering);
  member = await tcpMember((socket) => fake.talk(socket));
  const client = zookeeper.open(member.place, { kind: 'zookeeper', port: member.port });
  const answers = [];
  for (const op of ops) answers.push(await client.submit(op, withinMs));
  client.close();
  return { fake, answers };
}

test('keys are put, read and compared', async () => {
  const key = 'one/two .';
  const { answers, fake } = await ask(() => 'serve', ...keySteps(key).map(({ op }) => op));
  expect(answers.map((answer) => answer.outcome === 'ok' && answer.value)).toEqual(
    keySteps(key).map(({ value }) => value),
  );
  expect([...fake.nodes.keys()]).toEqual(['/lab-one%2Ftwo%20.']);
});

test('a read comes after a sync', async () => {
  const { fake } = await ask(() => 'serve', { type: 'get', key: 'k' });
  expect(fake.asked).toEqual([SYNC, GET]);
});

test('a value that changes between read and write is read again', async () => {
  const key = 'raced';
  let raced = false;
  const { answers } = await ask(
    (type) => {
      if (type !== SET || raced) return 'serve';
      raced = true;
      return -103;
    },
    { type: 'cas', key, expect: null, value: 'a' },
    { type: 'cas', key, expect: 'a', value: 'b' },
    { type: 'get', key },
  );
  expect(answers.at(-1)).toEqual({ outcome: 'ok', value: 'b' });
});

test.each<[string, Answering, object]>([
  ['silence', SILENT, { outcome: 'unknown', reason: 'timeout' }],
  ['an expired session', () => SESSION_EXPIRED, { outcome: 'fail' }],
  ['an error of the server', () => -1, { outcome: 'unknown', reason: 'connection' }],
  [
    'the end of the connection',
    (_, socket) => {
      socket.destroy();
      return 'silent';
    },
    { outcome: 'unknown', reason: 'connection' },
  ],
])('after %s a put is not repeated', async (_, answering, outcome) => {
  const { fake, answers } = await ask(answering, PUT);
  expect(answers[0]).toMatchObject(outcome);
  expect(fake.asked.length).toBeLessThan(2);
});

test('what was never sent has not happened', async () => {
  // It accepts connections, and never greets.
  member = await tcpMember(() => undefined);
  const client = zookeeper.open(member.place, { kind: 'zookeeper', port: member.port });
  expect(await client.submit(PUT, SILENCE_MS)).toMatchObject({ outcome: 'fail', reason: 'no-quorum' });
  await member.close();
  expect(await client.submit(PUT, LONG_MS)).toMatchObject({ outcome: 'fail', error: /ECONNREFUSED/ });
});

test('a member that speaks something else is named as that', async () => {
  member = await tcpMember((socket) => socket.write('HTTP/1.1 400 Bad Request\r\n\r\n'));
  const client = zookeeper.open(member.place, { kind: 'zookeeper', port: member.port });
  expect(await client.submit(PUT, LONG_MS)).toMatchObject({ error: /does not speak the protocol of ZooKeeper/ });
  client.close();
});

test('a leader is told by its epoch', async () => {
  member = await tcpMember((socket) => socket.end('Latency: 0\nZxid: 0x30000000a\nMode: leader\nNode count: 5\n'));
  const { place, port } = member;
  expect(await zookeeper.look(place, { kind: 'zookeeper', port }, LONG_MS)).toEqual({
    self: place.address,
    leader: place.address,
    epoch: 3,
  });
});

async function clientWith(deliver: Deliver) {
  const fake = new FakeZooKeeper(() => 'serve', deliver);
  member = await tcpMember((socket) => fake.talk(socket));
  return zookeeper.open(member.place, { kind: 'zookeeper', port: member.port });
}

test.each(['at once', 'before the next answer'])('an answer that comes again %s is skipped', async (when) => {
  let last: Buffer = ints();
  const client = await clientWith((answer, _type, socket) => {
    socket.write(Buffer.concat([when === 'at once' ? answer : last, answer]));
    last = answer;
  });
  for (const { op, value } of keySteps(when))
    expect(await client.submit(op, LONG_MS)).toEqual({ outcome: 'ok', value });
  client.close();
});

test('a read that is answered before its sync has no outcome', async () => {
  let held: Buffer = ints();
  const client = await clientWith((answer, type, socket) => {
    if (type === SYNC) held = answer;
    else socket.write(Buffer.concat([answer, held]));
  });
  expect(await client.submit({ type: 'get', key: 'k' }, LONG_MS)).toMatchObject({ outcome: 'unknown' });
  client.close();
});

test('an answer after the timeout is not taken for that of the next command', async () => {
  let late: (() => void) | null = null;
  const client = await clientWith((answer, type, socket) => {
    late?.();
    if (type === CREATE) late = () => socket.write(answer);
    else socket.write(answer);
  });
  const get = { type: 'get', key: 'late' } as const;
  expect(await client.submit(get, LONG_MS)).toEqual({ outcome: 'ok', value: null });
  expect(await client.submit({ ...PUT, key: 'late' }, SILENCE_MS)).toMatchObject({ outcome: 'unknown' });
  expect(await client.submit(get, LONG_MS)).toEqual({ outcome: 'ok', value: 'v' });
  client.close();
});
