// What a node does with requests over UDP.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { CLIENT, ClientChannel } from '../client-channel.ts';
import type { Json } from '../contract.ts';
import { decodeFrame, encodeFrames, type Header, type Part } from '../wire.ts';
import { bytesUnder } from './bytes.ts';
import { UdpClients } from './udp-clients.ts';

const bytes = bytesUnder('the secret of the run');
const HEADER: Header = { run: 'r', from: CLIENT, to: 'n1', life: 7, kind: 'request' };
const put = (value: string, id = 'c1:1') => ({ id, op: { type: 'put', key: 'k', value } });
const ok = (value: string) => ({ outcome: 'ok', value, at: { epoch: 1, slot: 1 } }) as const;

function framesOf(requests: readonly Json[], header = HEADER, signing = bytes): readonly Uint8Array[] {
  const channel = new ClientChannel(header, 1400, signing);
  for (const [number, request] of requests.entries()) channel.add(number, request);
  return channel.take();
}

/** The node answers a put with its value, and is full for the value 'full'. */
async function served(frames: readonly Uint8Array[]) {
  const sent: Uint8Array[] = [];
  const node = new UdpClients({
    config: { run: 'r', self: 'n1', life: 1, frameBytes: 1400 },
    bytes,
    now: () => 0,
    send: (_to, frame) => sent.push(frame),
    submit(commands, answer) {
      const values = commands.map(({ op }) => (op.type === 'put' ? op.value : ''));
      if (values.includes('full')) return 'full';
      answer(values.map(ok));
      return () => undefined;
    },
  });
  const dropped = frames.map((frame) => node.received(frame, { host: '127.0.0.1', port: 9 }));
  await nextTurn();
  const channel = new ClientChannel(HEADER, 1400, bytes);
  return {
    dropped,
    sent,
    answers: sent.flatMap<unknown>((frame) => channel.read(decodeFrame(frame, bytes) as Part, 0)),
  };
}

test('requests of one turn share a datagram, and each has the answer that HTTP gives', async () => {
  const frames = framesOf([put('a'), [put('b'), put('c', 'c2:1')], put('full'), put('d', 'no id')]);
  const { sent, answers } = await served(frames);
  expect([frames.length, sent.length]).toEqual([1, 1]);
  expect(answers).toMatchObject([
    [0, ok('a')],
    [1, [ok('b'), ok('c')]],
    [2, { outcome: 'fail', reason: 'busy' }],
    [3, { outcome: 'fail', reason: 'malformed' }],
  ]);
});

test('a large value goes there and back in several frames, in any order', async () => {
  const value = 'ä'.repeat(8000);
  expect((await served(framesOf([put(value)]).toReversed())).answers).toEqual([[0, ok(value)]]);
});

test('a duplicate is dropped, but not the request of a new client at the same port', async () => {
  const frames = framesOf([put('a')]);
  const { answers } = await served([...frames, ...frames, ...framesOf([put('b')], { ...HEADER, life: 8 })]);
  expect(answers).toEqual([
    [0, ok('a')],
    [0, ok('b')],
  ]);
});

test('what is unsigned, meant for others or no list of requests gets no answer', async () => {
  const { dropped, sent } = await served([
    ...framesOf([put('a')], HEADER, bytesUnder(null)),
    ...framesOf([put('a')], HEADER, bytesUnder('another secret')),
    ...framesOf([put('a')], { ...HEADER, run: 'other' }),
    ...framesOf([put('a')], { ...HEADER, to: 'n2' }),
    ...encodeFrames(HEADER, 0, bytes.encode('[[-1,null]]'), 1400, bytes),
  ]);
  expect(dropped).toEqual(['foreign', 'foreign', 'foreign', 'foreign', 'corrupt']);
  expect(sent).toEqual([]);
});
