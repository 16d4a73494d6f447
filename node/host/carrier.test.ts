// What a carrier hands to its program and to other nodes, and what it says of programs that break the protocol.

import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { NODE_BYTES } from '../../orchestrator/runners/bytes.ts';
import type { Fields } from '../kit/shape.ts';
import { Carrier } from './carrier.ts';

type Told = { readonly src: string; readonly dest: string; readonly body: Fields };
type Program = { readonly socket: Socket; readonly next: () => Promise<Told>; say(message: object | string): void };

const MEMBERS = ['n1', 'n2', 'n3'];
let programs: Socket[] = [];
afterEach(() => {
  for (const socket of programs) socket.destroy();
  programs = [];
});

/** Carriers whose frames arrive at once, and the mistakes that they report. */
function carriers(): { readonly of: ReadonlyMap<string, Carrier>; readonly wrong: Promise<string> } {
  const wrong = Promise.withResolvers<string>();
  const of = new Map<string, Carrier>();
  for (const self of MEMBERS) {
    const send = (to: string, frame: Uint8Array) => of.get(to)?.received(frame);
    const config = { self, members: MEMBERS, run: 'r', life: 1, frameBytes: 300 };
    of.set(self, new Carrier({ config, bytes: NODE_BYTES, now: () => 0, send, wrong: wrong.resolve }));
  }
  return { of, wrong: wrong.promise };
}

/** The program's end of the socket, after it has answered init. */
async function start(carrier: Carrier | undefined): Promise<Program> {
  const server = createServer({ allowHalfOpen: true }, (socket) => carrier?.attach(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const socket = connect(server.address() as { readonly port: number });
  await once(socket, 'connect');
  server.close();
  programs.push(socket);
  const lines: string[] = [];
  let rest = '';
  socket.on('data', (text: Buffer) => {
    rest += text.toString();
    lines.push(...rest.split('\n').slice(0, -1));
    rest = rest.slice(rest.lastIndexOf('\n') + 1);
    socket.emit('lines');
  });
  const next = async () => {
    while (lines.length === 0) await once(socket, 'lines');
    return JSON.parse(lines.shift() ?? '') as Told;
  };
  const say = (message: object | string) =>
    void socket.write(`${typeof message === 'string' ? message : JSON.stringify(message)}\n`);
  socket.write('\n');
  const { dest, body } = await next();
  expect(body).toMatchObject({ type: 'init', node_id: dest, node_ids: MEMBERS });
  say({ src: dest, dest: 'c0', body: { type: 'init_ok', in_reply_to: body['msg_id'] } });
  return { socket, next, say };
}

test('any node can answer a client, and a long message arrives whole', async () => {
  const { of } = carriers();
  const [n1, n2] = [await start(of.get('n1')), await start(of.get('n2'))];
  const answer = Promise.withResolvers<Fields | null>();
  of.get('n1')?.ask({ type: 'read', key: 7 }, answer.resolve);
  const { src: client, body } = await n1.next();
  expect(body).toEqual({ type: 'read', key: 7, msg_id: 1 });
  const long = 'é'.repeat(5_000);
  n1.say({ src: 'n1', dest: 'n2', body: { type: 'forward', client, long } });
  expect((await n2.next()).body).toEqual({ type: 'forward', client, long });
  n2.say({ src: 'n2', dest: client, body: { type: 'read_ok', value: 3, in_reply_to: 1 } });
  expect(await answer.promise).toMatchObject({ value: 3 });
});

test('answers that come twice, late or out of order reach only the client that they are for, once', async () => {
  const { of } = carriers();
  const n1 = await start(of.get('n1'));
  const answers: unknown[] = [];
  const last = Promise.withResolvers<void>();
  const ask = (key: number) =>
    of.get('n1')?.ask({ type: 'read', key }, (body) => {
      answers.push([key, body?.['value']]);
      if (key === 4) last.resolve();
    });
  ask(1)?.();
  for (const key of [2, 3, 4]) ask(key);
  const asked = [await n1.next(), await n1.next(), await n1.next(), await n1.next()];
  for (const index of [2, 2, 0, 1, 2, 1, 3]) {
    const { src, body } = asked[index] as Told;
    n1.say({ src: 'n1', dest: src, body: { type: 'read_ok', value: body['key'], in_reply_to: 1 } });
  }
  await last.promise;
  expect(answers).toEqual([3, 2, 4].map((key) => [key, key]));
});

test('a program that ends leaves its clients without an answer, and the next one is greeted', async () => {
  const { of } = carriers();
  const carrier = of.get('n1');
  expect(carrier?.ask({ type: 'read' }, () => undefined)).toBeNull();
  const first = await start(carrier);
  const answer = Promise.withResolvers<Fields | null>();
  carrier?.ask({ type: 'read' }, answer.resolve);
  await first.next();
  first.socket.destroy();
  expect(await answer.promise).toBeNull();
  await start(carrier);
});

const body = { type: 'x' };
test.each<[string, object | string, string]>([
  ['prints', 'ready!', 'n1 printed a line that is no message: "ready!"'],
  ['prints much', 'x'.repeat(500), `"${'x'.repeat(120)}…"`],
  ['prints no end of a line', 'x'.repeat(5 << 20), 'n1 prints more than 4194304 bytes without the end of a line: xxx'],
  ['prints other JSON', '7', 'no message: "7"'],
  ['has another name', { src: 'me', dest: 'n2', body }, 'sends a message whose src is not n1: {"src":"me"'],
  ['talks to nobody', { src: 'n1', dest: 'seq-kv', body }, 'to "seq-kv", which is neither a node nor a client'],
  ['answers nothing', { src: 'n1', dest: 'c3', body }, 'answers a client without its msg_id as in_reply_to'],
])('a program that %s is told so', async (_, said, problem) => {
  const { of, wrong } = carriers();
  (await start(of.get('n1'))).say(said);
  expect(await wrong).toContain(problem);
});
