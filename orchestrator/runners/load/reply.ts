// Reads the answer to POST /commands. A Reply in the body counts, whatever the status. Without one the status decides;
// `fail` is only what certainly did not happen.

import type { Reply } from '../../../node/ports.ts';

export function readReply(status: number, body: string): Reply {
  return readReplies(status, body, 1)[0] as Reply;
}

/** For a request with several commands. A single reply counts for all of them. */
export function readReplies(status: number, body: string, count: number): readonly Reply[] {
  const all = (reply: Reply) => Array.from({ length: count }, () => reply);
  try {
    const replies = repliesIn(JSON.parse(body), count);
    if (replies !== null) return replies;
  } catch {
    // It is no JSON: a proxy's page, or an answer that was cut off.
  }
  if (status === 503) return all({ outcome: 'fail', reason: 'busy' });
  if (status >= 400 && status < 500) return all({ outcome: 'fail', reason: 'malformed' });
  return all({ outcome: 'unknown', reason: 'connection' });
}

/** Null if this is neither one reply nor one for each command. */
export function repliesIn(read: unknown, count: number): readonly Reply[] | null {
  if (isReply(read)) return count === 1 ? [read] : Array.from({ length: count }, () => read);
  return Array.isArray(read) && read.length === count && read.every(isReply) ? read : null;
}

function isReply(value: unknown): value is Reply {
  const outcome: unknown = (value as Partial<Reply> | null)?.outcome;
  return outcome === 'ok' || outcome === 'fail' || outcome === 'unknown';
}
