// Submits one command to a cluster: to the leader, or else to any node that answers, until there is an answer or the
// time is over. Nodes of the lab get it again under the same id, and so apply it once.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Command, NodeId } from '../../../node/contract.ts';
import type { Reply } from '../../../node/ports.ts';
import { readReply } from '../load/reply.ts';
import type { Submitted } from './control-protocol.ts';

const WITHIN_MS = 5_000;
const ATTEMPT_MS = 1_500;
const PAUSE_MS = 50;

export type Ask = (node: NodeId, withinMs: number) => Promise<Reply>;

/**
 * nodes: in the order in which to ask them. It is called again for each round. repeats: a command that may have
 * happened can be sent again, because the nodes know its id.
 */
export async function submitTo(
  nodes: () => Promise<readonly NodeId[]>,
  ask: Ask,
  repeats: boolean,
): Promise<Submitted> {
  const startMs = performance.now();
  const tookMs = () => Math.round((performance.now() - startMs) * 1000) / 1000;
  let last: Submitted = { reply: { outcome: 'fail', reason: 'busy' }, node: null, tookMs: 0 };
  let happened = false;
  while (tookMs() < WITHIN_MS) {
    for (const node of await nodes()) {
      const reply = await ask(node, repeats ? Math.min(ATTEMPT_MS, WITHIN_MS - tookMs()) : WITHIN_MS - tookMs());
      happened ||= reply.outcome === 'unknown';
      last = { reply, node, tookMs: tookMs() };
      if (reply.outcome === 'ok' || (reply.outcome === 'fail' && reply.reason === 'malformed')) return last;
      if (reply.outcome === 'unknown' && !repeats) return last;
      if (tookMs() >= WITHIN_MS) break;
    }
    await sleep(PAUSE_MS);
  }
  // An earlier attempt may have succeeded although the last one failed.
  return happened
    ? { ...last, reply: { outcome: 'unknown', reason: 'timeout' }, tookMs: tookMs() }
    : { ...last, tookMs: tookMs() };
}

export async function askLab(url: string, command: Command, withinMs: number, token: string | null): Promise<Reply> {
  try {
    const response = await fetch(`${url}/commands`, {
      method: 'POST',
      headers: token === null ? {} : { authorization: `Bearer ${token}` },
      body: JSON.stringify(command),
      signal: AbortSignal.timeout(Math.max(1, withinMs)),
    });
    return readReply(response.status, await response.text());
  } catch (error) {
    const refused = (error as { readonly cause?: { readonly code?: unknown } }).cause?.code === 'ECONNREFUSED';
    return refused
      ? { outcome: 'fail', reason: 'busy' }
      : { outcome: 'unknown', reason: error instanceof DOMException ? 'timeout' : 'connection' };
  }
}
