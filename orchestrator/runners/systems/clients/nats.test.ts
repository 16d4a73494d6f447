// The client of NATS against a fake member that keeps a bucket in memory, or misbehaves.

import type { Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import type { KeyOperation } from '../../../../node/contract.ts';
import { type FakeMember, keySteps, tcpMember } from '../../../../test/fake-member.ts';
import { nats } from './nats.ts';

const PUT = { type: 'put', key: 'k', value: 'v' } as const;
/** A member that never answers is waited for so long; no other wait comes near its end. */
const SILENCE_MS = 300;
const LONG_MS = 60_000;

let member: FakeMember | null = null;
afterEach(() => member?.close());

/** reply: sends one more answer to this request, at any time; serve: carries it out, and returns its answer. */
type Request = { readonly reply: (told: object) => void; readonly serve: () => object };
type Answering = (subject: string, socket: Socket, request: Request) => object | 'serve' | 'silent' | 'nobody';
const SILENT: Answering = () => 'silent';

class FakeNats {
  readonly asked: string[] = [];
  readonly #values = new Map<string, { readonly seq: number; readonly data: string }>();
  readonly #answering: Answering;
  #seq = 0;

  constructor(answering: Answering) {
    this.#answering = answering;
  }

  talk(socket: Socket): void {
    let received = '';
    socket.write('INFO {"headers":true}\r\n');
    socket.setEncoding('latin1').on('data', (text: string) => {
      received += text;
      for (let end = received.indexOf('\r\n'); end >= 0; end = received.indexOf('\r\n')) {
        const [word = '', subject = '', inbox = '', ...sizes] = received.slice(0, end).split(' ');
        const start = end + 2;
        const isPublished = word === 'PUB' || word === 'HPUB';
        const size = isPublished ? Number(sizes.at(-1)) + 2 : 0;
        if (received.length < start + size) return;
        const headers = word === 'HPUB' ? Number(sizes[0]) : 0;
        const head = received.slice(start, start + headers);
        const payload = received.slice(start + headers, start + size - 2);
        received = received.slice(start + size);
        if (word === 'PING') socket.write('PING\r\nPONG\r\n');
        if (isPublished) this.#answer(socket, { subject, inbox, head, payload });
      }
    });
  }

  #answer(
    socket: Socket,
    asked: { readonly subject: string; readonly inbox: string; readonly head: string; readonly payload: string },
  ): void {
    const { subject, inbox } = asked;
    this.asked.push(subject);
    const reply = (told: object) => {
      const text = JSON.stringify(told);
      socket.write(`MSG ${inbox} 1 ${text.length}\r\n${text}\r\n`);
    };
    const how = this.#answering(subject, socket, { reply, serve: () => this.#serve(asked) });
    if (how === 'silent') return;
    if (how === 'nobody') {
      const none = 'NATS/1.0 503\r\n\r\n';
      socket.write(`HMSG ${inbox} 1 ${none.length} ${none.length}\r\n${none}\r\n`);
      return;
    }
    reply(how === 'serve' ? this.#serve(asked) : how);
  }

  #serve({ subject, head, payload }: { readonly subject: string; readonly head: string; readonly payload: string }) {
    if (subject === '$JS.API.STREAM.MSG.GET.KV_lab') {
      const message = this.#values.get((JSON.parse(payload) as { readonly last_by_subj: string }).last_by_subj);
      return message === undefined ? { error: { code: 404, err_code: 10_037 } } : { message };
    }
    const [, expected] = /Nats-Expected-Last-Subject-Sequence: (\d+)/.exec(head) ?? [];
    if (expected !== undefined && Number(expected) !== (this.#values.get(subject)?.seq ?? 0))
      return { error: { code: 400, err_code: 10_071 } };
    this.#values.set(subject, { seq: ++this.#seq, data: Buffer.from(payload, 'latin1').toString('base64') });
    return { stream: 'KV_lab', seq: this.#seq };
  }
}

async function ask(answering: Answering, ...ops: readonly KeyOperation[]) {
  const fake = new FakeNats(answering);
  member = await tcpMember((socket) => fake.talk(socket));
  const client = nats.open(member.place, { kind: 'nats', port: member.port, monitor: 1 });
  const answers = [];
  for (const op of ops) answers.push(await client.submit(op, answering === SILENT ? SILENCE_MS : LONG_MS));
  client.close();
  return { fake, answers };
}

test('keys are put, read and compared', async () => {
  const key = 'one.two *';
  const { answers, fake } = await ask(() => 'serve', ...keySteps(key).map(({ op }) => op));
  expect(answers.map((answer) => answer.outcome === 'ok' && answer.value)).toEqual(
    keySteps(key).map(({ value }) => value),
  );
  expect(fake.asked.at(-2)).toBe('$KV.lab.one=2etwo=20=2a');
});

test('a value that changes between read and write is read again', async () => {
  let raced = false;
  const { answers } = await ask(
    (subject) => {
      if (raced || subject !== '$KV.lab.k') return 'serve';
      raced = true;
      return { error: { code: 400, err_code: 10_071 } };
    },
    { type: 'cas', key: 'k', expect: null, value: 'a' },
    { type: 'get', key: 'k' },
  );
  expect([raced, ...answers]).toEqual([true, { outcome: 'ok', value: 'true' }, { outcome: 'ok', value: 'a' }]);
});

test.each<[string, Answering, object]>([
  ['silence', SILENT, { outcome: 'unknown', reason: 'timeout' }],
  ['no responders', () => 'nobody', { outcome: 'fail', reason: 'no-quorum' }],
  ['a refusal', () => ({ error: { code: 503, err_code: 10_008 } }), { outcome: 'fail' }],
  ['a failed store', () => ({ error: { code: 503, err_code: 10_077 } }), { outcome: 'unknown' }],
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

test('a refused login is a command that was never sent', async () => {
  member = await tcpMember((socket) => socket.write("INFO {}\r\n-ERR 'Authorization Violation'\r\n"));
  const client = nats.open(member.place, { kind: 'nats', port: member.port, monitor: 1 });
  expect(await client.submit(PUT, LONG_MS)).toMatchObject({ outcome: 'fail', error: /Authorization Violation/ });
});

const UNAVAILABLE = { error: { code: 503, err_code: 10_008 } };
const OUTRUN = { error: { code: 400, err_code: 10_071 } };

test.each<[string, (answer: object) => object, boolean]>([
  ['the same answer at once', (answer) => answer, false],
  ['the same answer before the next one', (answer) => answer, true],
  ['a refusal at once', () => UNAVAILABLE, false],
  ['a refusal before the next answer', () => UNAVAILABLE, true],
])('a second answer is not taken for that of the next request: %s', async (_name, second, isLate) => {
  let pending: (() => void) | null = null;
  const { answers } = await ask(
    (_subject, _socket, { reply, serve }) => {
      pending?.();
      const answer = serve();
      reply(answer);
      if (isLate) pending = () => reply(second(answer));
      else reply(second(answer));
      return 'silent';
    },
    ...keySteps('k').map(({ op }) => op),
  );
  expect(answers).toEqual(keySteps('k').map(({ value }) => ({ outcome: 'ok', value })));
});

test.each<[string, boolean, object]>([
  ['is acknowledged after that', true, { outcome: 'ok', value: 'true' }],
  ['cannot be read back', false, { outcome: 'unknown' }],
])('a cas that a former leader refuses first, and that %s, is not called failed', async (_name, acks, outcome) => {
  let wrote = false;
  const { answers } = await ask(
    (subject, _socket, { reply, serve }) => {
      if (subject !== '$KV.lab.k') return wrote && !acks ? UNAVAILABLE : 'serve';
      wrote = true;
      reply(OUTRUN);
      const stored = serve();
      return acks ? stored : 'silent';
    },
    { type: 'cas', key: 'k', expect: null, value: 'a' },
  );
  expect(answers).toMatchObject([outcome]);
});

test('an answer after the timeout is not taken for that of the next command', async () => {
  let late: (() => void) | null = null;
  const fake = new FakeNats((subject, _socket, { reply }) => {
    late?.();
    if (subject !== '$KV.lab.k') return 'serve';
    late = () => reply(UNAVAILABLE);
    return 'silent';
  });
  member = await tcpMember((socket) => fake.talk(socket));
  const client = nats.open(member.place, { kind: 'nats', port: member.port, monitor: 1 });
  expect(await client.submit({ type: 'get', key: 'k' }, LONG_MS)).toEqual({ outcome: 'ok', value: null });
  expect(await client.submit(PUT, SILENCE_MS)).toMatchObject({ outcome: 'unknown', reason: 'timeout' });
  expect(await client.submit({ ...PUT, key: 'other' }, LONG_MS)).toEqual({ outcome: 'ok', value: null });
  client.close();
});
