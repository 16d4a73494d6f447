// The replicated state machine: a key-value store with client sessions.
//
// A command's id is its session and a sequence number. A session has one outstanding command at a time, so storing its
// last answer is enough to apply every retry only once. Of sessions that were not used for long, only the names are
// kept: their commands are not applied any more, since each may be a retry.

import { assert } from './assert.ts';
import type { Command, CommandId, Json, Operation, Position } from './contract.ts';
import { ForgottenSessions } from './forgotten-sessions.ts';

export type Answer = { readonly sequence: number; readonly value: string | null; readonly at: Position };

type IdParts = { readonly session: string; readonly sequence: number };

/** An id is usually split several times in a row. */
let lastId = '';
let lastParts: IdParts | null = null;

/** The session and sequence number of an id, or null if it is malformed. */
export function splitId(id: CommandId): IdParts | null {
  if (id !== lastId) {
    lastId = id;
    lastParts = partsOf(id);
  }
  return lastParts;
}

function partsOf(id: CommandId): IdParts | null {
  const colon = id.lastIndexOf(':');
  const sequence = Number(id.slice(colon + 1));
  return colon <= 0 || !Number.isSafeInteger(sequence) || sequence < 0 || colon === id.length - 1
    ? null
    : { session: id.slice(0, colon), sequence };
}

/** A register stops growing at this size, so that it always fits into a message. A further append answers 'full'. */
const MAX_VALUE_CHARACTERS = 16_384;

/** Of so many sessions the last answers are kept. */
export const MAX_SESSIONS = 100_000;

export class KeyValue {
  registers = new Map<string, string>();
  /** Ordered by last use, so that every replica forgets the same session. */
  sessions = new Map<string, Answer>();
  readonly #forgotten = new ForgottenSessions();
  readonly maxSessions: number;

  constructor(maxSessions = MAX_SESSIONS) {
    this.maxSessions = maxSessions;
  }

  /** The stored answer if this command, or a later one of its session, was applied already. */
  answered(id: CommandId): Answer | 'forgotten' | undefined {
    const parts = splitId(id);
    if (parts === null) return undefined;
    const last = this.sessions.get(parts.session);
    if (last === undefined && this.#forgotten.has(parts.session)) return 'forgotten';
    return last !== undefined && last.sequence >= parts.sequence ? last : undefined;
  }

  /** Applies a committed command once. A retry gets the stored answer, and a forgotten session none. */
  apply(command: Command, at: Position): string | null {
    const parts = splitId(command.id);
    assert(parts !== null, () => `a committed command has a malformed id ${command.id}`);
    const last = this.sessions.get(parts.session);
    if (last !== undefined && last.sequence >= parts.sequence)
      return last.sequence === parts.sequence ? last.value : null;
    if (last === undefined && this.#forgotten.has(parts.session)) return null;
    const value = this.#perform(command.op);
    this.sessions.delete(parts.session);
    this.sessions.set(parts.session, { sequence: parts.sequence, value, at });
    if (this.sessions.size > this.maxSessions) {
      const oldest = this.sessions.keys().next().value;
      if (oldest !== undefined) this.#forget(oldest);
    }
    return value;
  }

  #forget(session: string): void {
    this.sessions.delete(session);
    this.#forgotten.add(session);
  }

  read(op: Operation): string | null {
    assert(op.type === 'get', 'only a get is read outside the log');
    return this.registers.get(op.key) ?? null;
  }

  #perform(op: Operation): string | null {
    switch (op.type) {
      case 'get':
        return this.registers.get(op.key) ?? null;
      case 'put':
        this.registers.set(op.key, op.value);
        return null;
      case 'cas': {
        const same = (this.registers.get(op.key) ?? null) === op.expect;
        if (same) this.registers.set(op.key, op.value);
        return same ? 'true' : 'false';
      }
      case 'append': {
        const grown = (this.registers.get(op.key) ?? '') + op.value;
        if (grown.length > MAX_VALUE_CHARACTERS) return 'full';
        this.registers.set(op.key, grown);
        return null;
      }
      case 'reconfigure':
        return null;
    }
  }

  snapshot(): Json {
    const forgotten = this.#forgotten.snapshot();
    return {
      registers: [...this.registers],
      sessions: [...this.sessions],
      ...(forgotten === undefined ? {} : { forgotten }),
    };
  }

  restore(state: Json): void {
    const { registers, sessions, forgotten } = state as {
      readonly registers: readonly [string, string][];
      readonly sessions: readonly [string, Answer][];
      /** Absent in states of release 0.1.0. */
      readonly forgotten?: Json;
    };
    this.registers = new Map(registers);
    this.sessions = new Map(sessions);
    this.#forgotten.restore(forgotten);
  }
}
