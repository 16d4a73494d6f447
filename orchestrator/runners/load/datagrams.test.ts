// The clients' path over UDP against a fake node that answers twice, late and out of order.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { CLIENT, ClientChannel, type Numbered } from '../../../node/client-channel.ts';
import type { Command } from '../../../node/contract.ts';
import { decodeFrame } from '../../../node/wire.ts';
import { signedBytes } from '../bytes.ts';
import type { LoadConfig } from './config.ts';
import { Datagrams } from './datagrams.ts';

const FRAME_BYTES = 1_400;

test('each request gets its own first answer, however often and in whatever order answers come', async () => {
  const bytes = signedBytes(null);
  const node = createSocket('udp4').bind(0, '127.0.0.1');
  await once(node, 'listening');
  let channel: ClientChannel | null = null;
  const asked: Numbered[] = [];
  node.on('message', (frame, { port, address }) => {
    const part = decodeFrame(frame, bytes);
    if (typeof part === 'string') throw new Error(part);
    const header = { run: part.run, from: 'n1', to: CLIENT, life: part.life, kind: 'response' } as const;
    channel ??= new ClientChannel(header, FRAME_BYTES, bytes);
    const requests = channel.read(part, 0);
    if (typeof requests === 'string') throw new Error(requests);
    asked.push(...requests);
    if (asked.length < 3) return;
    // First a refusal of all that was answered before, then all answers from the newest to the oldest, each twice.
    for (const [number] of asked.length > 3 ? asked.slice(0, -1) : [])
      channel.add(number, { outcome: 'fail', reason: 'busy' });
    for (const [number, command] of asked.toReversed())
      channel.add(number, { outcome: 'ok', value: (command as Command).id });
    for (const answer of channel.take()) for (const copy of [answer, answer]) node.send(copy, port, address);
  });
  const plan = {
    id: 'run',
    frameBytes: FRAME_BYTES,
    nodes: [{ id: 'n1' }],
    load: { clients: [{ region: 'lan' }], timeoutMs: 60_000 },
  };
  const config = { plan, urls: { n1: `http://127.0.0.1:${node.address().port}` } } as unknown as LoadConfig;
  const datagrams = new Datagrams(config, () => '127.0.0.1');
  const submit = (id: string) => datagrams.submit('lan', 'n1', [{ id, op: { type: 'get', key: 'k' } }]);
  try {
    const ids = ['c1:1', 'c2:1', 'c3:1'];
    expect(await Promise.all(ids.map(submit))).toEqual(ids.map((value) => [{ outcome: 'ok', value }]));
    for (const value of ['c1:2', 'c1:3']) expect(await submit(value)).toEqual([{ outcome: 'ok', value }]);
  } finally {
    await datagrams.close();
    node.close();
  }
});
