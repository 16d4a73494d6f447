// What both ends of the channel between lab and agent have in common. The channel is HTTP/2 over the agent's standard
// input and output, so calls, files and forwarded connections share it, each with its own flow control.

import type { Http2Session } from 'node:http2';
import type { Duplex } from 'node:stream';

/** With the default of 64 KiB, a round trip of 100 ms would allow 0.6 MB/s. */
const WINDOW_BYTES = 4 << 20;
/** Memory is counted in MB. A plan with a trace is large, and is written at once. */
export const SESSION_OPTIONS = { settings: { initialWindowSize: WINDOW_BYTES }, maxSessionMemory: 512 };
export const SILENT_S = 30;
/** On a busy machine a container takes long to start. */
const FIRST_WORD_S = 120;

/** Pings the other end. Returns the function to call whenever bytes arrive; without any, `silent` is called. */
export function watchSession(session: Http2Session, silent: () => void): () => void {
  session.once('remoteSettings', () => session.setLocalWindowSize(2 * WINDOW_BYTES));
  // Beats are counted instead of time, so that a process that was busy itself does not blame the other.
  let beats = SILENT_S - FIRST_WORD_S;
  const timer = setInterval(() => {
    if (++beats > SILENT_S) silent();
    else if (!session.destroyed) session.ping(() => undefined);
  }, 1_000);
  session.once('close', () => clearInterval(timer));
  return () => {
    beats = 0;
  };
}

/** Passes bytes both ways, until both have ended or one breaks. */
export function joinStreams(one: Duplex, other: Duplex): void {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    from.pipe(to);
    from.on('error', (error) => to.destroy(error)).on('close', () => to.end(() => to.destroy()));
  }
}
