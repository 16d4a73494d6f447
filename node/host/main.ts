// Runs one replica as a process: node node/host/main.ts CONFIG.json. The process never outlives its parent, and ends in
// order on SIGTERM. Otherwise its last line on stderr says why it ends: exit code 3 for bad input, 4 if the machine
// lacks something, 70 for a bug.

import { fstatSync } from 'node:fs';
import { argv } from 'node:process';
import { importProtocol, PROTOCOL_NAMES } from '../registry.ts';
import type { HostConfig } from '../replica-config.ts';
import { readConfig } from './config.ts';
import { openEventFile } from './event-file.ts';
import { EXIT, Failure, placeOf } from './failure.ts';
import { Host } from './host.ts';
import { openHttp } from './http.ts';
import { loadProtocols } from './plugins.ts';
import { openTrueTime } from './time.ts';
import { UdpClients } from './udp-clients.ts';
import { openUdp, type Udp } from './udp.ts';

let name = 'node';
/** Writes the buffered events. Those that led to a bug are the most useful. */
let flushEvents = (): void => undefined;

/** Ends the process at once, so that nothing more leaves it. */
function fail(error: unknown): never {
  try {
    flushEvents();
  } catch {
    // The error below matters more.
  }
  if (error instanceof Failure) {
    process.stderr.write(`${error.message}\n`);
    process.exit(error.exit);
  }
  const text = error instanceof Error ? error.message : String(error);
  process.stderr.write(`${name}: a bug: ${text.replaceAll('\n', ' ')}${placeOf(error)}\n`);
  process.exit(EXIT.bug);
}

/** The lab holds the other end of stdin, so end-of-file means that the lab has ended. */
function watchParent(gone: () => void): void {
  const stdin = fstatSync(0, { throwIfNoEntry: false });
  if (stdin === undefined || !(stdin.isFIFO() || stdin.isSocket())) return;
  process.stdin.on('end', gone).on('error', gone).resume();
}

/** Other nodes and clients share one UDP socket. */
async function openSocket({ seat, sockets }: HostConfig, host: Host, now: () => number): Promise<Udp> {
  const clients = new UdpClients({
    config: seat,
    bytes: host.bytes,
    now,
    submit: (commands, answer) => host.submit(commands, answer),
    send: (to, frame) => udp.send(to, frame),
  });
  const udp: Udp = await openUdp({
    self: seat.self,
    sockets,
    frameBytes: seat.frameBytes,
    received: host.received,
    requested: (frame, from) => clients.received(frame, from),
  });
  return udp;
}

async function main(): Promise<void> {
  const path = argv[2];
  if (path === undefined || argv.length > 3)
    throw new Failure(EXIT.badInput, 'usage: node node/host/main.ts CONFIG.json');
  const config = readConfig(path);
  const { self, life } = config.seat;
  name = self;
  const added = await loadProtocols(config.plugins, self);
  const protocol =
    (await importProtocol(config.protocol)) ?? added.find((protocol) => protocol.name === config.protocol);
  if (protocol === undefined) {
    throw new Failure(
      EXIT.badInput,
      `${self}: no protocol is called ${JSON.stringify(config.protocol)}; there are ` +
        [...PROTOCOL_NAMES, ...added.map(({ name }) => name)].join(', '),
    );
  }
  const time = openTrueTime(BigInt(config.originNs));
  const events = openEventFile(config.eventsFile, self, life, time.now);
  flushEvents = () => events.flush();
  let stopping = false;
  const stop = () => {
    if (stopping) return;
    stopping = true;
    for (const server of servers) {
      server.close();
      server.closeAllConnections();
    }
    host.close().then(() => process.exit(EXIT.ok), fail);
  };
  const host = new Host({ config, protocol, time, events, stop, fail });
  host.useSocket(await openSocket(config, host, time.now));
  const servers = await openHttp(config, self, host);
  // SIGINT and the end of the parent mean the whole cluster, where nobody is left to lead.
  process.on('SIGTERM', () => host.stop()).on('SIGINT', stop);
  watchParent(stop);
  if (!config.held) host.go();
}

process.on('uncaughtException', fail);
process.on('unhandledRejection', fail);
main().catch(fail);
