// The HTTP server of one node. Every resource has a limit, and every mistake in a request gets one line of JSON.
//
// /control/* needs the token of the run. If the server is not on loopback, everything but GET /status does. Web pages
// are refused by their Origin or Host header. The commands of a client that hangs up are no longer waited for.

import { createHash, timingSafeEqual } from 'node:crypto';
import { chmodSync, rmSync } from 'node:fs';
import type { IncomingMessage, OutgoingHttpHeader, Server, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import type { ListenOptions, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Link } from '../../netem/link.ts';
import type { ProbeOrder, ProbeReport } from '../../netem/probe.ts';
import { PROGRAM } from '../carried.ts';
import { MAX_BODY_BYTES } from '../client-channel.ts';
import type { ClockChange } from '../clock.ts';
import type { Command, Json, NodeId, Position } from '../contract.ts';
import type { DiskChange } from '../disk-fault.ts';
import { isFields } from '../kit/shape.ts';
import type { Fields } from '../kit/shape.ts';
import type { Reply } from '../ports.ts';
import type { HostConfig } from '../replica-config.ts';
import type { Transaction } from '../slots.ts';
import { readCommands, readReconfigure, refusalOf } from './commands.ts';
import type { Commands, Malformed } from './commands.ts';
import {
  readClockChange,
  readDiskChange,
  readHalt,
  readLinks,
  readOrigin,
  readProbes,
  readTransfer,
} from './control.ts';
import { bindFailure } from './failure.ts';
import { isLoopback } from './loopback.ts';

/**
 * Not imported, because an import reads every export, and one of them loads a WebSocket client. That would add 80 ms of
 * processor time to each start (Node.js 24).
 */
const http = process.getBuiltinModule('node:http');

/** What the server needs from the node. */
export interface NodeApi {
  /**
   * Submits all commands or none: 'held' if the node has not started yet, 'full' if too many commands wait. Otherwise
   * returns a function to call when nobody waits for the replies any longer. placed: called instead of `answer` once a
   * command has its place in the log, for a client that does not wait for more.
   */
  submit(
    commands: readonly Command[],
    answer: (replies: readonly Reply[]) => void,
    placed?: (at: Position) => void,
  ): 'held' | 'full' | (() => void);
  status(): Json;
  transaction(at: Position): Transaction | 'held';
  query(
    route: `GET /${string}`,
    query: { readonly [key: string]: string | undefined },
  ): { readonly status: number; readonly body: Json };
  events(after: number, limit: number): string;
  /** Returns false if the node was released before. */
  go(): boolean;
  /** Returns false if the node was released before. */
  moveOrigin(originNs: bigint): boolean;
  setLinks(links: { readonly [to: NodeId]: Link }): void;
  changeClock(change: ClockChange | null): void;
  changeDisk(change: DiskChange | null): void;
  /** If true, the next flush never ends and nothing happens after it. False cancels that. */
  haltInFlush(halts: boolean): void;
  /**
   * Makes another node the leader, or with null the one that is ready first, if this node leads. Returns null, or why
   * that is impossible.
   */
  transferLeadership(to: NodeId | null): string | null;
  /** Starts to send probes. Returns null, or what is wrong with the order. */
  probe(order: ProbeOrder): string | null;
  /** What was measured since the last call. */
  probes(): ProbeReport;
  /** From now on this node carries the messages of the program at the other end. */
  attachProgram(program: Duplex): void;
  /**
   * Hands a message of a client to that program. null: there is none. Otherwise returns a function to call when nobody
   * waits for the answer any longer. The answer is null if the program ends without one.
   */
  askProgram(message: Fields, answer: (body: Fields | null) => void): (() => void) | null;
  /** Ends in order. */
  stop(): void;
}

const MAX_HEADER_BYTES = 8 << 10;
const MAX_CONNECTIONS = 4_096;
/** Unanswered requests per connection. A client that pipelines more gets 503. */
export const MAX_OPEN_REQUESTS = 64;
const MAX_EVENTS = 10_000;
const REQUEST_MS = 15_000;
const KEPT_ALIVE_MS = 65_000;
const JSON_TYPE = 'application/json';
const NOT_HTTP =
  'HTTP/1.1 400 Bad Request\r\nconnection: close\r\ncontent-type: application/json\r\ncontent-length: 42\r\n\r\n' +
  '{"error":"not a well-formed HTTP request"}';

/** Listens at the address and, if there is one, at the UNIX socket. Rejects with a Failure. */
export async function openHttp(
  config: Pick<HostConfig, 'http' | 'token'>,
  self: NodeId,
  node: NodeApi,
): Promise<readonly Server[]> {
  const { host, port, path } = config.http;
  const clients = new ClientServer(config, node);
  const servers = [await listen(clients, self, { port, host }, `${host}:${port}/tcp`)];
  if (path !== undefined) {
    // The socket was left by an earlier life that was killed.
    rmSync(path, { force: true });
    servers.push(await listen(clients, self, { path }, path));
    chmodSync(path, 0o600);
  }
  return servers;
}

async function listen(clients: ClientServer, self: NodeId, where: ListenOptions, shownAs: string): Promise<Server> {
  const server = http.createServer(
    {
      maxHeaderSize: MAX_HEADER_BYTES,
      headersTimeout: REQUEST_MS,
      requestTimeout: REQUEST_MS,
      keepAliveTimeout: KEPT_ALIVE_MS,
      noDelay: true,
    },
    (request, response) => clients.handle(request, response),
  );
  server.maxConnections = MAX_CONNECTIONS;
  server.maxHeadersCount = 50;
  server.on('connection', (socket) => clients.connected(socket));
  server.on('upgrade', (request, socket) => clients.upgrade(request, socket));
  server.on('clientError', (_error, socket) => {
    if (socket.writable) socket.end(NOT_HTTP);
    else socket.destroy();
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) => reject(bindFailure(self, shownAs, error)));
    server.listen({ ...where, backlog: 1_024 }, resolve);
  });
  server.removeAllListeners('error');
  return server;
}

/** One connection: how many requests are open, and how to withdraw their commands if it closes. */
type Connection = { open: number; readonly withdrawals: Set<() => void> };

class ClientServer {
  readonly #names: ReadonlySet<string>;
  readonly #token: Buffer;
  readonly #guarded: boolean;
  readonly #node: NodeApi;
  readonly #connections = new WeakMap<Socket, Connection>();

  constructor(config: Pick<HostConfig, 'http' | 'token'>, node: NodeApi) {
    const { host, names = [] } = config.http;
    this.#names = new Set([host, 'localhost', ...names]);
    this.#token = digest(`Bearer ${config.token}`);
    this.#guarded = !isLoopback(host);
    this.#node = node;
  }

  connected(socket: Socket): void {
    const connection: Connection = { open: 0, withdrawals: new Set() };
    this.#connections.set(socket, connection);
    socket.once('close', () => {
      for (const withdraw of connection.withdrawals) withdraw();
    });
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    const { method, url = '/' } = request;
    const connection = this.#connections.get(request.socket) as Connection;
    response.sendDate = false;
    connection.open++;
    response.once('close', () => {
      connection.open--;
    });
    if (connection.open > MAX_OPEN_REQUESTS) {
      response.shouldKeepAlive = false;
      refuse(response, 503, `a connection has at most ${MAX_OPEN_REQUESTS} requests open`);
    } else if (!this.#isKnownName(request)) {
      refuse(response, 403, 'this Host or Origin is not allowed here');
    } else if (this.#guarded && url !== '/status' && !this.#hasToken(request)) {
      refuse(response, 401, "all but /status needs the run's token here: Authorization: Bearer …");
    } else if (method === 'POST' && url === '/commands') {
      readBody(request, response, (body) => this.#submit(readCommands(body), connection, response));
    } else if (method === 'POST' && url === '/commands?answer=placed') {
      readBody(request, response, (body) => this.#submit(readCommands(body), connection, response, true));
    } else if (method === 'POST' && url === '/messages') {
      readBody(request, response, (body) => this.#tell(body, connection, response));
    } else if (method === 'POST' && url.startsWith('/control/')) {
      this.#control(url.slice('/control/'.length), request, connection, response);
    } else if (method === 'GET') {
      this.#get(url, response);
    } else {
      refuse(response, 404, `no such route: ${String(method)} ${shown(url)}`);
    }
  }

  /** The lab starts a program with this socket as its stdin and stdout. */
  upgrade(request: IncomingMessage, socket: Duplex): void {
    if (request.headers.upgrade !== PROGRAM || !this.#isKnownName(request) || !this.#hasToken(request)) {
      socket.end(NOT_HTTP);
      return;
    }
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${PROGRAM}\r\n\r\n`);
    this.#node.attachProgram(socket);
  }

  /** Protects against DNS rebinding and pages of other origins. */
  #isKnownName(request: IncomingMessage): boolean {
    const { host = '', origin } = request.headers;
    const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
    const known = this.#names.has(name) || isIP(name) !== 0;
    return known && (origin === undefined || origin === `http://${host}`);
  }

  #hasToken(request: IncomingMessage): boolean {
    return timingSafeEqual(digest(request.headers.authorization ?? ''), this.#token);
  }

  /** early: answers as soon as the command has its place in the log, before it is committed. */
  #submit(read: Commands | Malformed, connection: Connection, response: ServerResponse, early = false): void {
    if ('malformed' in read || (early && read.batch)) {
      answer(response, 400, refusalOf('malformed' in read ? read : { malformed: 'answer=placed takes one command' }));
      return;
    }
    let withdraw: (() => void) | null = null;
    const done = (status: number, body: unknown) => {
      if (withdraw !== null) connection.withdrawals.delete(withdraw);
      answer(response, status, body);
    };
    const replied = (replies: readonly Reply[]) => {
      const first = replies[0] as Reply;
      done(read.batch ? 200 : statusOf(first), read.batch ? replies : first);
    };
    const placed = (at: Position) => done(202, { outcome: 'pending', at, transaction_id: `${at.epoch}.${at.slot}` });
    const taken = this.#node.submit(read.commands, replied, early ? placed : undefined);
    if (typeof taken === 'function') {
      if (response.headersSent) return;
      withdraw = taken;
      connection.withdrawals.add(withdraw);
      return;
    }
    answer(response, 503, refusalOf(taken));
  }

  #tell(body: string, connection: Connection, response: ServerResponse): void {
    const message = jsonOf(body);
    if (!isFields(message)) {
      refuse(response, 400, 'a message is an object of JSON');
      return;
    }
    const withdraw = this.#node.askProgram(message, (reply) => {
      if (withdraw !== null) connection.withdrawals.delete(withdraw);
      if (reply === null) refuse(response, 504, 'the program ended before it answered');
      else answer(response, 200, reply);
    });
    if (withdraw === null) refuse(response, 503, 'the program does not run');
    else connection.withdrawals.add(withdraw);
  }

  #get(url: string, response: ServerResponse): void {
    const [path = '/', search = ''] = url.split('?', 2);
    const query = Object.fromEntries(new URLSearchParams(search));
    if (path === '/status') answer(response, 200, this.#node.status());
    else if (path === '/events') this.#events(query, response);
    else if (path.startsWith('/tx/')) this.#transaction(path.slice('/tx/'.length), response);
    else {
      const { status, body } = this.#node.query(`GET ${path as `/${string}`}`, query);
      if (status === 404) refuse(response, 404, `no such route: GET ${shown(path)}`);
      else answer(response, status, body);
    }
  }

  #transaction(text: string, response: ServerResponse): void {
    const match = /^(\d{1,15})\.(\d{1,15})$/.exec(text);
    if (match === null) {
      refuse(response, 400, 'a transaction is /tx/<epoch>.<slot>');
      return;
    }
    const at = { epoch: Number(match[1]), slot: Number(match[2]) };
    const state = this.#node.transaction(at);
    if (state === 'held') refuse(response, 503, 'this node is held; POST /control/go releases it');
    else answer(response, 200, { epoch: at.epoch, slot: at.slot, state });
  }

  #events(query: { readonly [key: string]: string | undefined }, response: ServerResponse): void {
    const after = query['after'] ?? '0';
    const limit = query['limit'] ?? '1000';
    if (!/^\d{1,15}$/.test(after) || !/^\d{1,6}$/.test(limit) || Number(limit) > MAX_EVENTS) {
      refuse(response, 400, `after is a sequence number, limit at most ${MAX_EVENTS}`);
      return;
    }
    send(response, 200, 'application/x-ndjson', this.#node.events(Number(after), Number(limit)));
  }

  #control(action: string, request: IncomingMessage, connection: Connection, response: ServerResponse): void {
    if (!this.#hasToken(request)) {
      refuse(response, 401, "/control/* needs the run's token: Authorization: Bearer …");
      return;
    }
    readBody(request, response, (text) => {
      const body = text === '' ? {} : jsonOf(text);
      if (body === undefined) refuse(response, 400, 'the body is not JSON');
      else if (action === 'reconfigure') this.#submit(readReconfigure(body), connection, response);
      else this.#act(action, body, response);
    });
  }

  #act(action: string, body: unknown, response: ServerResponse): void {
    /** Carries out a valid body, or answers what is wrong with it. */
    const perform = <T extends object>(read: T | Malformed, act: (read: T) => string | null | void): void => {
      const wrong = 'malformed' in read ? read.malformed : (act(read) ?? null);
      if (wrong === null) answer(response, 200, {});
      else refuse(response, 400, wrong);
    };
    const node = this.#node;
    switch (action) {
      case 'go':
        if (node.go()) answer(response, 200, {});
        else refuse(response, 409, 'this node was released before');
        return;
      case 'origin':
        return perform(readOrigin(body), ({ originNs }) =>
          node.moveOrigin(originNs) ? null : 'this node was released before',
        );
      case 'links':
        return perform(readLinks(body), ({ links }) => {
          node.setLinks(links);
        });
      case 'clock':
        return perform(readClockChange(body), ({ change }) => {
          node.changeClock(change);
        });
      case 'disk':
        return perform(readDiskChange(body), ({ change }) => {
          node.changeDisk(change);
        });
      case 'halt':
        return perform(readHalt(body), ({ inFlush }) => {
          node.haltInFlush(inFlush);
        });
      case 'transfer':
        return perform(readTransfer(body), ({ to }) => node.transferLeadership(to));
      case 'probe':
        return perform(readProbes(body), ({ order }) => node.probe(order));
      case 'probes':
        return answer(response, 200, node.probes());
      case 'stop':
        response.on('finish', () => node.stop());
        return answer(response, 202, {});
      default:
        refuse(
          response,
          404,
          'control has go, origin, links, clock, disk, halt, transfer, probe, probes, reconfigure, stop',
        );
    }
  }
}

/** undefined: the text is no JSON. */
function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function statusOf(reply: Reply): number {
  if (reply.outcome === 'ok') return 200;
  // With an error, the same id gets the same reply each time.
  if (reply.outcome === 'unknown') return reply.error === undefined ? 504 : 409;
  if (reply.reason === 'malformed') return 400;
  return reply.reason === 'not-leader' ? 409 : 503;
}

/** Hashing makes the lengths equal, so that every comparison takes the same time. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

function shown(path: string): string {
  return path.length > 80 ? `${path.slice(0, 80)}…` : path;
}

function readBody(request: IncomingMessage, response: ServerResponse, done: (body: string) => void): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  request.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes <= MAX_BODY_BYTES) chunks.push(chunk);
    else if (!response.headersSent) {
      response.shouldKeepAlive = false;
      refuse(response, 413, `a body has at most ${MAX_BODY_BYTES} bytes`);
    }
  });
  request.on('end', () => {
    if (bytes <= MAX_BODY_BYTES)
      done(chunks.length === 1 ? (chunks[0] as Buffer).toString('utf8') : Buffer.concat(chunks).toString('utf8'));
  });
  // A client that goes away before its request is complete has requested nothing.
  request.on('error', () => undefined);
}

function refuse(response: ServerResponse, status: number, error: string): void {
  answer(response, status, { error });
}

function answer(response: ServerResponse, status: number, body: unknown): void {
  send(response, status, JSON_TYPE, `${JSON.stringify(body)}\n`);
}

function send(response: ServerResponse, status: number, type: string, text: string): void {
  const headers: (string | number)[] = ['content-type', type, 'content-length', Buffer.byteLength(text)];
  if (status === 503) headers.push('retry-after', 1);
  else if (status === 401) headers.push('www-authenticate', 'Bearer');
  response.writeHead(status, headers as unknown as OutgoingHttpHeader[]);
  response.end(text);
}
