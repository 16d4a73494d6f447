// A proxy before a real daemon that calls itself Docker Desktop, and refuses containers with --pid host.

import { connect, createServer, type Server } from 'node:net';
import { joinStreams } from '../orchestrator/runners/agent/session.ts';

function response(status: number, body: object): string {
  return `HTTP/1.1 ${status} -\r\nConnection: close\r\n\r\n${JSON.stringify(body)}`;
}

/** The lab opens a connection for each call, and writes a small request at once. */
export function playDesktop(path: string, daemon: string): Server {
  return createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (request) => {
      if (request.includes('GET /info')) socket.end(response(200, { OperatingSystem: 'Docker Desktop' }));
      else if (request.includes('"PidMode":"host"')) socket.end(response(403, { message: 'not allowed' }));
      else {
        const far = connect({ path: daemon, allowHalfOpen: true });
        far.write(request);
        joinStreams(socket, far);
      }
    });
  }).listen(path);
}
