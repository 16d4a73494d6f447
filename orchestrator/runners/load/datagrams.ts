// The path to the nodes over UDP (node/client-channel.ts), with one socket for each client region and node. Nothing is
// repeated here: a request that is lost stays without an answer, and its session asks again.

import { randomInt } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { CLIENT, ClientChannel } from '../../../node/client-channel.ts';
import type { Command, NodeId } from '../../../node/contract.ts';
import type { Reply } from '../../../node/ports.ts';
import { type Bytes, decodeFrame } from '../../../node/wire.ts';
import { signedBytes } from '../bytes.ts';
import type { LoadConfig } from './config.ts';
import { repliesIn } from './reply.ts';

const RECEIVE_BUFFER_BYTES = 4 << 20;
const BROKEN: Reply = { outcome: 'unknown', reason: 'connection' };

type Open = { readonly count: number; readonly untilMs: number; readonly answer: (replies: readonly Reply[]) => void };

export class Datagrams {
  readonly #sockets = new Map<string, Map<NodeId, NodeSocket>>();

  constructor(config: LoadConfig, sourceOf: (region: string, to: NodeId) => string | undefined) {
    const { load, nodes } = config.plan;
    for (const { region } of load.clients)
      this.#sockets.set(region, new Map(nodes.map(({ id }) => [id, new NodeSocket(config, id, sourceOf(region, id))])));
  }

  /** The sockets are open from the start. */
  openAhead(): void {}

  submit(region: string, to: NodeId, commands: readonly Command[]): Promise<readonly Reply[]> {
    return new Promise((answer) => {
      this.#sockets.get(region)?.get(to)?.request(commands, answer);
    });
  }

  close(): Promise<void> {
    for (const row of this.#sockets.values()) for (const socket of row.values()) socket.close();
    return Promise.resolve();
  }
}

class NodeSocket {
  readonly #socket: Socket = createSocket({ type: 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES });
  readonly #channel: ClientChannel;
  readonly #bytes: Bytes;
  readonly #timeoutMs: number;
  /** Oldest first. */
  readonly #open = new Map<number, Open>();
  #requests = 0;
  #isConnected = false;

  constructor({ plan, urls, secret }: LoadConfig, to: NodeId, source: string | undefined) {
    const { hostname, port } = new URL(urls[to] ?? '');
    const header = { run: plan.id, from: CLIENT, to, life: randomInt(2 ** 32), kind: 'request' } as const;
    this.#bytes = signedBytes(secret ?? null);
    this.#channel = new ClientChannel(header, plan.frameBytes, this.#bytes);
    this.#timeoutMs = plan.load.timeoutMs;
    this.#socket.on('message', (frame) => this.#received(frame));
    // A connected socket hears only its node, and is told when nobody listens there.
    this.#socket.once('connect', () => {
      this.#socket.on('error', this.#failed);
      this.#isConnected = true;
      this.#send();
    });
    this.#socket.bind(0, source, () => this.#socket.connect(Number(port), hostname));
  }

  request(commands: readonly Command[], answer: Open['answer']): void {
    const number = this.#requests++;
    this.#open.set(number, { count: commands.length, untilMs: performance.now() + this.#timeoutMs, answer });
    if (this.#channel.add(number, commands.length === 1 ? (commands[0] ?? null) : commands)) setImmediate(this.#send);
  }

  close(): void {
    this.#isConnected = false;
    this.#socket.close();
  }

  readonly #send = (): void => {
    if (!this.#isConnected) return;
    for (const frame of this.#channel.take()) this.#socket.send(frame, this.#failed);
    this.#giveUp(performance.now());
  };

  readonly #failed = (error: Error | null): void => {
    if (error !== null) this.#giveUp(Infinity);
  };

  #giveUp(nowMs: number): void {
    for (const [number, { count, untilMs, answer }] of this.#open) {
      if (untilMs > nowMs) return;
      this.#open.delete(number);
      answer(Array.from({ length: count }, () => BROKEN));
    }
  }

  #received(frame: Uint8Array): void {
    const part = decodeFrame(frame, this.#bytes);
    if (typeof part === 'string' || part.kind !== 'response') return;
    const responses = this.#channel.read(part, performance.now());
    if (typeof responses === 'string') return;
    for (const [number, content] of responses) {
      const open = this.#open.get(number);
      const replies = open === undefined ? null : repliesIn(content, open.count);
      if (replies === null) continue;
      this.#open.delete(number);
      open?.answer(replies);
    }
  }
}
