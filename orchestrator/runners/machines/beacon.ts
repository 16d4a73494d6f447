// The beacon of a machine: a container without rights in the network that the nodes use, past their shaped links. It
// finds which ports of the others can be reached and how far they are, and aligns its machine's clock with one of
// theirs. It ends at the end of its input.

import { timingSafeEqual } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { splitLines } from '../lines.ts';
import { monotonicMs } from '../run/clock.ts';
import { bestOf, quickest, type Sample, sampleOf } from './alignment.ts';
import type { BeaconCalls, BeaconLine, BeaconQuestion, Interface, Port, Target } from './beacon-protocol.ts';

const SECRET_BYTES = 24;
/** A datagram has the secret, its number, and in an answer the clock. An answer is no longer than its question. */
const [NUMBER, CLOCK, BYTES] = [SECRET_BYTES, SECRET_BYTES + 8, SECRET_BYTES + 16];
const ALIGN_EVERY_MS = 20;
const ALIGN_WITHIN_MS = 5_000;
const BURST = { count: 40, everyMs: 2 };
const RETRY_MS = 50;
const MOST_OPEN = 10_000;
const OF_DOCKER = /^(docker|br-|veth)/;

let secret = Buffer.alloc(SECRET_BYTES);
let listening: readonly (Socket | Server | null)[] = [];
let aligning: NodeJS.Timeout | undefined;
let asked = 0;
const open = new Map<number, { readonly sentMs: number; readonly answered: (sample: Sample) => void }>();
const asking = openSocket().on('message', (message) => {
  const returnedMs = monotonicMs();
  const question = isOurs(message) ? open.get(message.readDoubleBE(NUMBER)) : undefined;
  question?.answered(sampleOf(question.sentMs, message.readDoubleBE(CLOCK), returnedMs));
});

function openSocket(): Socket {
  // Addresses are literal, and the resolver would add a turn of the event loop to one way of each exchange.
  const socket = createSocket({ type: 'udp4', lookup: (host, _options, done) => done(null, host, 4) });
  return socket.on('error', () => undefined);
}

function isOurs(message: Buffer): boolean {
  return message.length === BYTES && timingSafeEqual(message.subarray(0, SECRET_BYTES), secret);
}

function exchange({ host, port }: Target, answered: (sample: Sample) => void): void {
  const message = Buffer.concat([secret], BYTES);
  message.writeDoubleBE(++asked, NUMBER);
  open.delete(asked - MOST_OPEN);
  open.set(asked, { sentMs: monotonicMs(), answered });
  asking.send(message, port, host);
}

/** The quickest of some exchanges; null: none was answered in time. */
async function burst(target: Target, withinMs: number): Promise<Sample | null> {
  const samples: Sample[] = [];
  for (const endMs = monotonicMs() + withinMs; samples.length < BURST.count && monotonicMs() < endMs;) {
    exchange(target, (sample) => samples.push(sample));
    await sleep(samples.length === 0 ? RETRY_MS : BURST.everyMs);
  }
  return samples.length === 0 ? null : bestOf(samples);
}

async function roundTripMs(target: Target, withinMs: number): Promise<number | null> {
  if (target.kind === 'udp') {
    const best = await burst(target, withinMs);
    return best === null ? null : 2 * best.boundMs;
  }
  const startMs = monotonicMs();
  const socket = connect(target.port, target.host).on('error', () => undefined);
  return once(socket, 'connect', { signal: AbortSignal.timeout(withinMs) })
    .then(
      () => monotonicMs() - startMs,
      () => null,
    )
    .finally(() => socket.destroy());
}

/** null: somebody else has the port. */
function listenAt(host: string, { kind, port }: Port): Promise<Socket | Server | null> {
  const server = kind === 'udp' ? openSocket() : createServer((socket) => socket.destroy());
  const begun = once(server, 'listening').then(
    () => server,
    () => null,
  );
  if ('listen' in server) server.listen(port, host);
  else
    server.bind(port, host).on('message', (message, from) => {
      if (!isOurs(message) || from.port === 0) return;
      message.writeDoubleBE(monotonicMs(), CLOCK);
      server.send(message, from.port, from.address);
    });
  return begun;
}

function interfaces(): readonly Interface[] {
  const routes = readFileSync('/proc/net/route', 'utf8');
  return Object.entries(networkInterfaces()).flatMap(([label, addresses = []]) => {
    // A further address of a device may have a label such as eth0:1.
    const [device = ''] = label.split(':');
    return addresses
      .filter(({ family, internal }) => family === 'IPv4' && !internal && !OF_DOCKER.test(device))
      .map(({ address }) => ({
        address,
        mtu: Number(readFileSync(`/sys/class/net/${device}/mtu`, 'utf8')),
        isUsual: routes.includes(`\n${device}\t00000000\t`),
      }));
  });
}

function say(line: BeaconLine): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

const answers: { [Name in keyof BeaconCalls]: (question: BeaconCalls[Name][0]) => Promise<BeaconCalls[Name][1]> } = {
  interfaces: () => Promise.resolve(interfaces()),
  async listen(order) {
    for (const server of listening) server?.close();
    secret = Buffer.from(order.secret, 'hex');
    listening = await Promise.all(order.ports.map((port) => listenAt(order.host, port)));
    return listening.map((server) => server !== null);
  },
  probe: ({ targets, withinMs }) => Promise.all(targets.map((target) => roundTripMs(target, withinMs))),
  async align(target) {
    clearInterval(aligning);
    const first = await burst(target, ALIGN_WITHIN_MS);
    if (first === null) return false;
    say({ sample: first });
    const take = quickest((sample) => say({ sample }));
    aligning = setInterval(() => exchange(target, take), ALIGN_EVERY_MS);
    return true;
  },
};

process.stdin.setEncoding('utf8').on('end', () => process.exit(0));
splitLines(process.stdin, (line) => {
  const { id, name, question } = JSON.parse(line) as BeaconQuestion & { readonly id: number };
  void answers[name](question as never).then((answer) => say({ id, answer }));
});
