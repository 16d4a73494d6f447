// Serves clients over UDP (node/client-channel.ts), with the answers, limits and back-pressure of POST /commands. Where
// the run has a secret, only signed requests are answered.
//
// A link may duplicate a request. The copy is dropped: it could succeed after the client was told `fail`.

import { CLIENT, ClientChannel } from '../client-channel.ts';
import type { Json } from '../contract.ts';
import type { ReplicaConfig } from '../replica-config.ts';
import { type Bytes, decodeFrame, runTag } from '../wire.ts';
import { checkCommands, refusalOf } from './commands.ts';
import type { NodeApi } from './http.ts';
import type { Address } from './udp.ts';

/** Sockets of clients. For a further one, the one that has been silent longest is forgotten. */
const MAX_CLIENTS = 1_024;
/** A request that so many later ones have overtaken may be dropped. */
const WINDOW = 4_096;

type Client = {
  readonly address: Address;
  readonly channel: ClientChannel;
  /** The highest number seen, for each remainder modulo WINDOW. */
  readonly seen: Float64Array;
};

export type UdpClientPorts = Pick<NodeApi, 'submit'> & {
  readonly config: Pick<ReplicaConfig, 'run' | 'self' | 'life' | 'frameBytes'>;
  readonly bytes: Bytes;
  now(): number;
  send(to: Address, frame: Uint8Array): void;
};

export class UdpClients {
  readonly #ports: UdpClientPorts;
  readonly #clients = new Map<string, Client>();

  constructor(ports: UdpClientPorts) {
    this.#ports = ports;
  }

  /** Returns why the frame is dropped, or null. */
  received(frame: Uint8Array, from: Address): 'corrupt' | 'foreign' | 'oversized' | null {
    const { config, bytes } = this.#ports;
    const part = decodeFrame(frame, bytes);
    if (typeof part === 'string') return part;
    if (part.run !== runTag(config.run) || part.to !== config.self) return 'foreign';
    const client = this.#clientAt(from, part.life);
    const requests = client.channel.read(part, this.#ports.now());
    if (typeof requests === 'string') return requests;
    for (const [number, commands] of requests) {
      if (number <= (client.seen[number % WINDOW] as number)) continue;
      client.seen[number % WINDOW] = number;
      this.#submit(commands, (replies) => this.#answer(client, number, replies));
    }
    return null;
  }

  #submit(commands: Json, answer: (replies: Json) => void): void {
    const read = checkCommands(commands);
    const taken =
      'malformed' in read
        ? read
        : this.#ports.submit(read.commands, (replies) => answer(read.batch ? replies : (replies[0] ?? null)));
    if (typeof taken !== 'function') answer(refusalOf(taken));
  }

  #answer({ address, channel }: Client, number: number, replies: Json): void {
    if (!channel.add(number, replies)) return;
    process.nextTick(() => {
      for (const frame of channel.take()) this.#ports.send(address, frame);
    });
  }

  /** A client draws its life, so that it is not taken for an earlier one with the same port. */
  #clientAt(address: Address, clientLife: number): Client {
    const { config, bytes } = this.#ports;
    const { run, self, life, frameBytes } = config;
    const key = `${address.host}:${address.port} ${clientLife}`;
    const client = this.#clients.get(key) ?? {
      address,
      channel: new ClientChannel({ run, from: self, to: CLIENT, life, kind: 'response' }, frameBytes, bytes),
      seen: new Float64Array(WINDOW).fill(-1),
    };
    this.#clients.delete(key);
    this.#clients.set(key, client);
    if (this.#clients.size > MAX_CLIENTS) this.#clients.delete(this.#clients.keys().next().value ?? '');
    return client;
  }
}
