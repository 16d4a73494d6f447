// The UDP socket of one node. It accepts datagrams from the other members, and requests of clients. Oversized and
// foreign ones are counted and dropped, and so are those that the kernel refuses to send: a protocol sees loss, never
// an exception.

import dgram from 'node:dgram';
import { isIPv6 } from 'node:net';
import type { NodeId } from '../contract.ts';
import { kindOf } from '../wire.ts';
import { bindFailure } from './failure.ts';

/** Bursts wait in the kernel during a turn. Linux grants at most net.core.rmem_max, doubled. */
const RECEIVE_BUFFER_BYTES = 4 << 20;

export type Address = { readonly host: string; readonly port: number };

export type UdpSettings = {
  readonly self: NodeId;
  readonly sockets: { readonly [id: NodeId]: Address };
  readonly frameBytes: number;
  /** Called for each accepted datagram. All that are readable arrive before the next turn of the event loop. */
  readonly received: (frame: Uint8Array) => void;
  /** Called for each request of a client. Returns why it was dropped, or null. */
  readonly requested: (frame: Uint8Array, from: Address) => 'corrupt' | 'foreign' | 'oversized' | null;
};

/** Binds the node's socket. Rejects with a Failure. */
export async function openUdp(settings: UdpSettings): Promise<Udp> {
  const own = settings.sockets[settings.self] as Address;
  const family = isIPv6(own.host) ? 6 : 4;
  const socket = dgram.createSocket({
    type: family === 6 ? 'udp6' : 'udp4',
    recvBufferSize: RECEIVE_BUFFER_BYTES,
    // Addresses are literal, so the resolver's extra turn of the event loop for each datagram is saved.
    lookup: (host, _options, callback) => callback(null, host, family),
  });
  await new Promise<void>((resolve, reject) => {
    socket.once('error', (error) => reject(bindFailure(settings.self, `${own.host}:${own.port}/udp`, error)));
    socket.bind(own.port, own.host, resolve);
  });
  socket.removeAllListeners('error');
  return new Udp(settings, socket);
}

export class Udp {
  /** Totals of this life. The kernel refused to send those that are `lost`. */
  readonly totals = { lost: 0, corrupt: 0, foreign: 0, oversized: 0 };
  readonly #socket: dgram.Socket;
  readonly #sockets: ReadonlyMap<NodeId, Address>;
  #closed = false;

  constructor(settings: UdpSettings, socket: dgram.Socket) {
    this.#socket = socket;
    this.#sockets = new Map(Object.entries(settings.sockets));
    const known = new Set<string>();
    for (const [id, { host, port }] of this.#sockets) if (id !== settings.self) known.add(`${host}:${port}`);
    socket.on('message', (frame, sender) => {
      const isMember = known.has(`${sender.address}:${sender.port}`);
      // Nothing can be sent to port 0.
      if (!isMember && (kindOf(frame) !== 'request' || sender.port === 0)) this.totals.foreign++;
      else if (frame.length > settings.frameBytes) this.totals.oversized++;
      else if (isMember) settings.received(frame);
      else {
        const dropped = settings.requested(frame, { host: sender.address, port: sender.port });
        if (dropped !== null) this.totals[dropped]++;
      }
    });
    socket.on('error', () => {
      this.totals.lost++;
    });
  }

  send(to: NodeId | Address, frame: Uint8Array): void {
    const address = typeof to === 'string' ? this.#sockets.get(to) : to;
    if (this.#closed || address === undefined) {
      this.totals.lost++;
      return;
    }
    this.#socket.send(frame, address.port, address.host, this.#sent);
  }

  readonly #sent = (error: Error | null): void => {
    if (error !== null) this.totals.lost++;
  };

  close(): void {
    this.#closed = true;
    this.#socket.close();
  }
}
