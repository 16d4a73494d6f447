// One HTTP request on a connection of its own pool, with errors told apart by what they prove.

import { readFileSync } from 'node:fs';
import { Pool } from 'undici';
import type { Tls } from '../../../systems/spec.ts';
import { type Answer, type Place, placeOf } from './member-client.ts';

export type HttpAnswer = { readonly status: number; readonly text: string };
export type HttpRequest = {
  readonly method: string;
  readonly path: string;
  readonly body?: string | undefined;
  readonly headers?: { readonly [name: string]: string };
};

/** Errors that come before a byte has left. */
const NEVER_SENT = new Set(['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'UND_ERR_CONNECT_TIMEOUT']);

export function filesOf({ ca, cert, key, name }: Tls): object {
  const files = Object.entries({ ca, cert, key }).flatMap(([option, path]) =>
    path === undefined ? [] : [[option, readFileSync(path)] as const],
  );
  return { ...Object.fromEntries(files), ...(name === undefined ? {} : { servername: name }) };
}

/** One connection, which opens at the first request. */
export function openPool({ address, from }: Place, port: number, tls?: Tls): Pool {
  const where = placeOf(address, port);
  return new Pool(`${tls === undefined ? 'http' : 'https'}://${where.host}:${where.port}`, {
    connections: 1,
    pipelining: 1,
    ...(from === undefined ? {} : { localAddress: from }),
    ...(tls === undefined ? {} : { connect: filesOf(tls) }),
  });
}

/** Rejects when there is no whole answer in time. */
export async function request(
  pool: Pool,
  { method, path, body, headers }: HttpRequest,
  withinMs: number,
): Promise<HttpAnswer> {
  const signal = AbortSignal.timeout(Math.max(1, Math.ceil(withinMs)));
  // The pool heeds the signal only once it is connected, which can take longer.
  const late = new Promise<never>((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
  });
  const asked = pool.request({
    method,
    path,
    ...(body === undefined ? {} : { body }),
    ...(headers === undefined ? {} : { headers }),
    signal,
  });
  const answer = await Promise.race([asked, late]);
  return { status: answer.statusCode, text: await answer.body.text() };
}

/** What an error of request() says about the command. */
export function outcomeOf(reason: unknown): Answer {
  const {
    code = '',
    name = '',
    syscall = 'connect',
    message: error = String(reason),
  } = reason as Partial<NodeJS.ErrnoException>;
  // A host can also become unreachable while a connection is open.
  if (NEVER_SENT.has(code) && syscall === 'connect') return { outcome: 'fail', reason: 'no-quorum', error };
  return { outcome: 'unknown', reason: name === 'TimeoutError' ? 'timeout' : 'connection', error };
}
