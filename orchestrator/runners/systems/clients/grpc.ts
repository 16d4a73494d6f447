// As much of gRPC and of protocol buffers as single calls with numbers, texts and nested messages need.

import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2';
import type { Tls } from '../../../systems/spec.ts';
import { filesOf } from './http-request.ts';
import { type Place, placeOf } from './member-client.ts';

/** A message, by the numbers of its fields. */
export type Fields = { readonly [field: number]: number | string | Fields };
export type GrpcAnswer = { readonly code: number; readonly message: string; readonly body: Buffer };

const VARINT = 0;
const BYTES = 2;
/** A flag for compression, and the length. */
const PREFIX_BYTES = 5;
const UNKNOWN = 2;

function varint(value: number): number[] {
  return value < 128 ? [value] : [128 | (value & 127), ...varint(value >>> 7)];
}

function encoded(fields: Fields): Buffer {
  return Buffer.concat(
    Object.entries(fields).flatMap(([field, value]) => {
      const tag = 8 * Number(field);
      if (typeof value === 'number') return Buffer.from([...varint(tag + VARINT), ...varint(value)]);
      const bytes = typeof value === 'string' ? Buffer.from(value) : encoded(value);
      return [Buffer.from([...varint(tag + BYTES), ...varint(bytes.length)]), bytes];
    }),
  );
}

/** The first value of a field; undefined: it is absent. Throws at a message that it cannot read. */
export function fieldOf(message: Buffer, field: number): number | Buffer | undefined {
  let at = 0;
  const number = (): number => {
    const byte = message.readUInt8(at++);
    return byte < 128 ? byte : byte - 128 + 128 * number();
  };
  while (at < message.length) {
    const tag = number();
    if (tag % 8 !== VARINT && tag % 8 !== BYTES) throw new Error(`a field of wire type ${tag % 8}`);
    const value = number();
    if (tag >>> 3 === field) return tag % 8 === VARINT ? value : message.subarray(at, at + value);
    if (tag % 8 === BYTES) at += value;
  }
  return undefined;
}

function firstMessage(data: Buffer): Buffer {
  return data.subarray(PREFIX_BYTES, PREFIX_BYTES + (data.length < PREFIX_BYTES ? 0 : data.readUInt32BE(1)));
}

/** One connection for any number of calls at a time. It opens again when it has broken. */
export class GrpcChannel {
  readonly #open: () => ClientHttp2Session;
  #session: ClientHttp2Session | null = null;

  constructor({ address, from }: Place, port: number, tls: Tls | undefined) {
    const where = placeOf(address, port);
    const url = `${tls === undefined ? 'http' : 'https'}://${where.host}:${where.port}`;
    const options: object = { localAddress: from, ...(tls === undefined ? {} : filesOf(tls)) };
    // Each open call gets the error too.
    this.#open = () => connect(url, options).on('error', () => undefined);
  }

  /** Rejects as request() of http-request.ts does. */
  call(path: string, fields: Fields, withinMs: number, more: object): Promise<GrpcAnswer> {
    return new Promise((resolve, reject) => {
      if (this.#session === null || this.#session.closed || this.#session.destroyed) this.#session = this.#open();
      const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers', ...more };
      const stream = this.#session.request(headers);
      const timer = setTimeout(() => stream.destroy(new DOMException('no answer in time', 'TimeoutError')), withinMs);
      const chunks: Buffer[] = [];
      let status: IncomingHttpHeaders = {};
      // An answer without a body has its status among the first headers.
      const note = (received: IncomingHttpHeaders) => (status = received);
      stream.on('response', note).on('trailers', note);
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('error', (error: Error) =>
        reject(stream.pending && error.cause instanceof Error ? error.cause : error),
      );
      stream.on('close', () => {
        clearTimeout(timer);
        const { 'grpc-status': code = UNKNOWN, 'grpc-message': message = 'the connection broke' } = status;
        resolve({ code: Number(code), message: String(message), body: firstMessage(Buffer.concat(chunks)) });
      });
      const body = Buffer.concat([Buffer.alloc(PREFIX_BYTES), encoded(fields)]);
      body.writeUInt32BE(body.length - PREFIX_BYTES, 1);
      stream.end(body);
    });
  }

  close(): void {
    this.#session?.destroy();
  }
}
