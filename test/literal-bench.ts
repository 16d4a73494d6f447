// Runs the machine of `literal` in a world where nothing happens by itself, and records every effect. Its unit tests
// pass the machine in, because mutants are planted only in modules that the tests import.

import type { Command, Env, Json, NodeId, Position } from '../node/contract.ts';
import { canonicalJson, sha256 } from '../node/kit/hash.ts';
import type { Consensus } from '../node/protocols/stick/chain.ts';
import type { Literal } from '../node/protocols/stick/literal.ts';
import { DEFAULTS } from '../node/protocols/stick/options.ts';
import type { Options } from '../node/protocols/stick/options.ts';

export const GENESIS = { round: 0, hash: sha256('') };
/** The leaders of the rounds 1 … 20 among 10.0.0.1 … 5, from §1.3 of stick.md. */
export const SCHEDULE = [3, 2, 5, 5, 3, 5, 3, 3, 3, 4, 5, 4, 1, 1, 1, 4, 3, 3, 2, 1];

type Effect =
  | { readonly type: 'send'; readonly to: readonly NodeId[]; readonly message: Json }
  | { readonly type: 'persist'; readonly entries: readonly Json[] }
  | { readonly type: 'commit'; readonly id: string | undefined; readonly at: Position }
  | { readonly type: 'alarm'; readonly name: string; readonly atMs: number }
  | { readonly type: 'reject'; readonly id: string };

export const FIVE = { members: ['n1', 'n2', 'n3', 'n4', 'n5'], maxMessageBytes: 60_000 };

/** One node, of five by default. */
export const benchOf =
  (create: (env: Env<Json, Consensus, Options>) => Literal) =>
  (self: NodeId, round: number, options: Partial<Options> = {}, stored: readonly Consensus[] = [], place = FIVE) => {
    const effects: Effect[] = [];
    const clock = { ms: round * 1000 };
    const env = {
      self,
      ...place,
      joining: false,
      options: { ...DEFAULTS, variant: 'literal', ...options },
      address: (id: NodeId) => `10.0.0.${id.slice(1)}`,
      now: () => clock.ms,
      wallClock: () => clock.ms,
      persist: (...entries: Json[]) => effects.push({ type: 'persist', entries }),
      send: (to: NodeId | readonly NodeId[], message: Json) =>
        effects.push({ type: 'send', to: typeof to === 'string' ? [to] : to, message }),
      commit: (command: Command | null, at: Position) => effects.push({ type: 'commit', id: command?.id, at }),
      place: () => undefined,
      reject: (id: string) => effects.push({ type: 'reject', id }),
      sizeOf: (message: Json) => JSON.stringify(message).length,
      setAlarm: (name: string, atMs: number) => effects.push({ type: 'alarm', name, atMs }),
      trace: () => undefined,
    } as unknown as Env<Json, Consensus, Options>;
    const machine = create(env);
    machine.start(stored);
    const taken = () => effects.splice(0);
    return {
      machine,
      clock,
      taken,
      sends: () =>
        taken()
          .filter((effect) => effect.type === 'send')
          .map(({ to, message }) => ({ to: to.join(' '), message })),
      at: (ms: number, name: string) => {
        clock.ms = ms;
        machine.timer(name);
        machine.turn();
      },
    };
  };

export const put = (id: string): Command => ({ id, op: { type: 'put', key: 'k', value: id } });
export const refTo = (consensus: Consensus) => ({ round: consensus.round, hash: sha256(canonicalJson(consensus)) });
export function consensus(round: number, last: Consensus | null, ...ids: readonly string[]): Consensus {
  return {
    round,
    leader: `10.0.0.${SCHEDULE[round - 1]}`,
    last_consensus: last === null ? GENESIS : refTo(last),
    log_entries: ids.map(put),
  };
}
