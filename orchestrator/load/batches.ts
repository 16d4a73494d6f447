// Gathers commands of one region for one node that are due within a turn into one request. A turn is a fixed time and
// not a turn of the event loop, so that virtual and real clients make the same batches.

import type { Command, NodeId } from '../../node/contract.ts';
import type { Reply } from '../../node/ports.ts';

export interface RequestPorts {
  /** Milliseconds since the start of the run. */
  now(): number;
  /** Runs the callback when now() has reached atMs. */
  at(atMs: number, run: () => void): void;
  /**
   * One attempt from a region to a node, of one command or a batch. It answers at most once, with one reply for each
   * command, in their order; a broken connection answers unknown/connection. The client's link delays it both ways.
   */
  request(region: string, to: NodeId, commands: readonly Command[], answer: (replies: readonly Reply[]) => void): void;
}

const TURN_MS = 1;

type Gathered = { readonly commands: Command[]; readonly answers: ((reply: Reply) => void)[] };

export class Batches {
  readonly #most: number;
  readonly #ports: RequestPorts;
  readonly #gathered = new Map<string, Gathered>();

  /** most: the most commands in one request; with 1 each command leaves at once. */
  constructor(most: number, ports: RequestPorts) {
    this.#most = most;
    this.#ports = ports;
  }

  request(region: string, to: NodeId, command: Command, answer: (reply: Reply) => void): void {
    if (this.#most === 1) {
      this.#ports.request(region, to, [command], (replies) => answer(replies[0] as Reply));
      return;
    }
    const key = `${region} ${to}`;
    let gathered = this.#gathered.get(key);
    if (gathered === undefined) {
      const begun: Gathered = { commands: [], answers: [] };
      gathered = begun;
      this.#gathered.set(key, begun);
      this.#ports.at(this.#ports.now() + TURN_MS, () => {
        if (this.#gathered.get(key) === begun) this.#send(key, region, to, begun);
      });
    }
    gathered.commands.push(command);
    gathered.answers.push(answer);
    if (gathered.commands.length >= this.#most) this.#send(key, region, to, gathered);
  }

  #send(key: string, region: string, to: NodeId, { commands, answers }: Gathered): void {
    this.#gathered.delete(key);
    this.#ports.request(region, to, commands, (replies) => {
      for (const [index, answer] of answers.entries()) answer(replies[index] as Reply);
    });
  }
}
