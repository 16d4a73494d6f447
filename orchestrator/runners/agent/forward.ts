// Forwards a port on this machine's loopback to an address that an agent can reach.

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { LabError, systemCode } from '../../errors.ts';
import type { Channel } from './channel.ts';
import { joinStreams } from './session.ts';

const LOOPBACK = '127.0.0.1';
const MOST_CONNECTIONS = 256;

/** Returns the URL that leads to `url` as long as the channel lasts. port 0: any free one. */
export async function forward(channel: Channel, url: string, port: number): Promise<string> {
  const far = new URL(url);
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) =>
    joinStreams(socket, channel.connect({ host: far.hostname, port: Number(far.port || 80) })),
  );
  server.maxConnections = MOST_CONNECTIONS;
  try {
    await once(server.listen(port, LOOPBACK), 'listening');
  } catch (cause) {
    throw new LabError(
      'port-in-use',
      `${LOOPBACK}:${port} cannot be listened on (${systemCode(cause)})`,
      'end the process that holds it, choose another --port, or leave --port out',
      cause,
    );
  }
  void channel.lost.then(() => server.close());
  return `http://${LOOPBACK}:${(server.address() as AddressInfo).port}`;
}
