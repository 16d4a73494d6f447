// The requests of a node's clients that wait for a reply. Each one is answered once: with the reply to its command, or
// with an unknown outcome when it times out. The caller supplies the time, which is real on a host and virtual in the
// simulator.

import type { CommandId, Position } from './contract.ts';
import type { Reply } from './ports.ts';

type Request = {
  readonly id: CommandId;
  readonly untilMs: number;
  readonly answer: (reply: Reply) => void;
  /** For a client that waits only until its command has a place in the log. */
  readonly placed: ((at: Position) => void) | undefined;
};

export class PendingRequests {
  readonly #timeoutMs: number;
  readonly #abandoned: (id: CommandId) => void;
  /** In order of arrival, which is also the order in which they time out. */
  readonly #requests = new Set<Request>();
  /** A client may repeat its command while the first request is open. */
  readonly #byCommand = new Map<CommandId, Request[]>();

  /** abandoned: called when the last request for a command has been withdrawn or has timed out. */
  constructor(timeoutMs: number, abandoned: (id: CommandId) => void) {
    this.#timeoutMs = timeoutMs;
    this.#abandoned = abandoned;
  }

  get size(): number {
    return this.#requests.size;
  }

  get commands(): Iterable<CommandId> {
    return this.#byCommand.keys();
  }

  /** Returns a function that withdraws the request, for a client that hangs up. */
  add(id: CommandId, nowMs: number, answer: Request['answer'], placed?: Request['placed']): () => void {
    const request = { id, untilMs: nowMs + this.#timeoutMs, answer, placed };
    const others = this.#byCommand.get(id);
    if (others === undefined) this.#byCommand.set(id, [request]);
    else others.push(request);
    this.#requests.add(request);
    return () => this.#remove(request);
  }

  /** Removes the requests for this command; the caller answers them. */
  take(id: CommandId): readonly Request[] {
    const requests = this.#byCommand.get(id) ?? [];
    this.#byCommand.delete(id);
    for (const request of requests) this.#requests.delete(request);
    return requests;
  }

  /** The command stands in the log, and may still be lost. Answers those who do not wait for more. */
  place(id: CommandId, at: Position): void {
    const early = this.#byCommand.get(id)?.filter(({ placed }) => placed !== undefined) ?? [];
    for (const request of early) {
      this.#remove(request);
      request.placed?.(at);
    }
  }

  /** Answers the requests that have timed out; returns when the next one will, or null when none is left. */
  expire(nowMs: number): number | null {
    for (const request of this.#requests) {
      if (request.untilMs > nowMs) return request.untilMs;
      this.#remove(request);
      request.answer({ outcome: 'unknown', reason: 'timeout' });
    }
    return null;
  }

  #remove(request: Request): void {
    if (!this.#requests.delete(request)) return;
    const requests = this.#byCommand.get(request.id) ?? [];
    requests.splice(requests.indexOf(request), 1);
    if (requests.length > 0) return;
    this.#byCommand.delete(request.id);
    this.#abandoned(request.id);
  }
}
