// Gives an event its time and place. Spreading events of many shapes would take a tenth of the simulator's time, so
// the frequent ones are written out.

import type { NodeId } from '../node/contract.ts';
import type { NodeEvent } from '../node/ports.ts';
import type { WorldEvent } from './node-ports.ts';

export function enveloped(atMs: number, node: NodeId, life: number, sequence: number, event: NodeEvent): WorldEvent {
  const { type } = event;
  if (type === 'received') {
    const { peer, peerLife, frame, bytes } = event;
    return { atMs, node, life, sequence, type, peer, peerLife, frame, bytes };
  }
  if (type === 'sent' && event.message !== undefined) {
    const { peer, peerLife, frame, bytes, message } = event;
    return { atMs, node, life, sequence, type, peer, peerLife, frame, bytes, message };
  }
  if (type === 'placed') return { atMs, node, life, sequence, type, id: event.id, at: event.at };
  if (type === 'committed')
    return { atMs, node, life, sequence, type, command: event.command, at: event.at, value: event.value };
  if (type === 'durable')
    return { atMs, node, life, sequence, type, entries: event.entries, bytes: event.bytes, tookMs: event.tookMs };
  return { atMs, node, life, sequence, ...event };
}
