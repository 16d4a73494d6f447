// Orders the effects of a replica: a message leaves once every earlier persist is durable, and not before. It also
// measures the log, to tell when it should be compacted.

import { assert } from './assert.ts';
import type { Json, NodeId } from './contract.ts';
import { jsonBytes } from './json-bytes.ts';
import { messageName } from './message-name.ts';
import { parityCount } from './parity.ts';
import type { LogSize, Ports } from './ports.ts';
import { COMPACT_AFTER_BYTES } from './replica-config.ts';
import type { ReplicaConfig } from './replica-config.ts';
import { encodeFrames, parcelsOf, roomIn } from './wire.ts';
import type { Kind } from './wire.ts';

/** An encoded message. The driver's own messages are named by their kind. */
type EncodedMessage = {
  readonly kind: Kind;
  readonly name: string | null;
  readonly json: Json;
  readonly size: number;
  /** Null where messages are handed over as they are. */
  readonly body: Uint8Array | null;
};
type Held =
  | { readonly after: number; readonly to: NodeId; readonly encoded: EncodedMessage }
  | { readonly after: number; readonly to: null; readonly message: Json };
type Write =
  | { readonly how: 'append' | 'replace'; readonly number: number; readonly entries: string[] }
  | { readonly how: 'compact'; readonly entries: readonly Json[] };

export function textsOf(entries: readonly Json[]): string[] {
  return entries.map((entry) => JSON.stringify(entry));
}

export class Outbox {
  readonly #config: ReplicaConfig;
  readonly #ports: Ports;
  readonly #counters: { oversized: number };
  readonly #toSelf: (message: Json) => void;
  readonly #lifeOf: (peer: NodeId) => number;
  #writes: Write[] = [];
  /** The number of the latest write, and of the latest one that is durable. */
  #written = 0;
  #durable = 0;
  #held: Held[] = [];
  #frame = 0;
  #log: LogSize = { replaced: 0, since: 0 };
  #compacting = false;

  constructor(
    config: ReplicaConfig,
    ports: Ports,
    counters: { oversized: number },
    toSelf: (message: Json) => void,
    lifeOf: (peer: NodeId) => number,
  ) {
    this.#config = config;
    this.#ports = ports;
    this.#counters = counters;
    this.#toSelf = toSelf;
    this.#lifeOf = lifeOf;
  }

  /** A life has begun with this log. */
  opened(log: LogSize): void {
    this.#log = log;
  }

  /** Whether the log has grown so much since it was last replaced that a compaction is worth its cost. */
  get isLong(): boolean {
    const { compactAfterBytes = COMPACT_AFTER_BYTES } = this.#config;
    return !this.#compacting && this.#log.since > Math.max(compactAfterBytes, this.#log.replaced / 2);
  }

  persist(entries: readonly Json[]): void {
    if (entries.length === 0) return;
    const last = this.#writes.at(-1);
    const texts = textsOf(entries);
    if (last === undefined || last.how === 'compact')
      this.#writes.push({ number: ++this.#written, how: 'append', entries: texts });
    else for (const text of texts) last.entries.push(text);
  }

  /** Also replaces what this turn has persisted so far. */
  checkpoint(entries: readonly Json[]): void {
    this.#writes = [{ number: ++this.#written, how: 'replace', entries: textsOf(entries) }];
  }

  /** Nothing waits for it. During another one it is left out, since the log already says the same. */
  compact(entries: readonly Json[]): void {
    this.#writes.push({ how: 'compact', entries });
  }

  send(to: NodeId | readonly NodeId[], message: Json): void {
    const targets = typeof to === 'string' ? [to] : to;
    let encoded: EncodedMessage | null = null;
    for (const target of targets) {
      if (target === this.#config.self) {
        if (this.#durable >= this.#written) this.#toSelf(message);
        else this.#held.push({ after: this.#written, to: null, message });
        continue;
      }
      encoded ??= this.#encode('message', message);
      if (encoded === null) return;
      if (this.#durable >= this.#written) this.#transmit(target, encoded);
      else this.#held.push({ after: this.#written, to: target, encoded });
    }
  }

  sendBeforeDurable(to: NodeId | readonly NodeId[], message: Json): void {
    const encoded = this.#encode('message', message);
    if (encoded === null) return;
    for (const target of typeof to === 'string' ? [to] : to) {
      assert(
        target !== this.#config.self,
        'sendBeforeDurable is never to self: that would count a vote that is not durable',
      );
      this.#transmit(target, encoded);
    }
  }

  /**
   * Sends a message of the driver itself. It need not wait for the disk, as it promises nothing that a crash could
   * break.
   */
  sendOwn(to: NodeId, kind: Kind, body: Json): void {
    const encoded = this.#encode(kind, body);
    if (encoded !== null) this.#transmit(to, encoded);
  }

  /** Hands everything that this turn persisted to the disk. */
  flush(): void {
    const writes = this.#writes;
    if (writes.length === 0) return;
    this.#writes = [];
    for (const write of writes) {
      if (write.how === 'compact') {
        this.#startCompaction(write.entries);
        continue;
      }
      const { how, number, entries } = write;
      const size = entries.reduce((sum, text) => sum + text.length, 0);
      const { replaced, since } = this.#log;
      this.#log = how === 'append' ? { replaced, since: since + size } : { replaced: size, since: 0 };
      this.#ports[how](entries, () => this.#release(number));
    }
  }

  #startCompaction(entries: readonly Json[]): void {
    if (this.#compacting) return;
    this.#compacting = true;
    this.#log = { ...this.#log, since: 0 };
    this.#ports.compact(entries, (size) => {
      this.#compacting = false;
      if (size !== null) this.#log = { ...this.#log, replaced: size };
    });
  }

  #release(durable: number): void {
    assert(durable > this.#durable, 'writes become durable in order');
    this.#durable = durable;
    let released = 0;
    for (const held of this.#held) {
      if (held.after > durable) break;
      released++;
      if (held.to === null) this.#toSelf(held.message);
      else this.#transmit(held.to, held.encoded);
    }
    if (released > 0) this.#held.splice(0, released);
  }

  /** Returns null if the message is too large. That is counted, and the simulator asserts that it never happens. */
  #encode(kind: Kind, message: Json): EncodedMessage | null {
    const body = this.#ports.hand === undefined ? this.#ports.bytes.encode(JSON.stringify(message)) : null;
    const size = body?.length ?? jsonBytes(message);
    if (size <= this.#config.maxMessageBytes)
      return { kind, name: kind === 'message' ? messageName(message) : kind, json: message, size, body };
    this.#counters.oversized++;
    return null;
  }

  #transmit(to: NodeId, { kind, name, json, size, body }: EncodedMessage): void {
    const { run, self, life, frameBytes } = this.#config;
    const ports = this.#ports;
    const header = { run, from: self, to, life, kind };
    const loss = this.#config.parity?.[self]?.[to];
    const parity =
      loss === undefined ? 0 : parityCount(Math.ceil(size / roomIn(header, frameBytes, ports.bytes)), loss);
    if (body === null)
      for (const parcel of parcelsOf(header, this.#frame, json, size, frameBytes, ports.bytes, parity)) {
        this.#sent(to, parcel.length, name);
        ports.hand?.(to, parcel);
      }
    else
      for (const frame of encodeFrames(header, this.#frame, body, frameBytes, ports.bytes, parity)) {
        this.#sent(to, frame.length, name);
        ports.send(to, frame);
      }
  }

  #sent(peer: NodeId, bytes: number, message: string | null): void {
    const peerLife = this.#lifeOf(peer);
    const frame = this.#frame++;
    this.#ports.emit(
      message === null
        ? { type: 'sent', peer, peerLife, frame, bytes }
        : { type: 'sent', peer, peerLife, frame, bytes, message },
    );
  }
}
