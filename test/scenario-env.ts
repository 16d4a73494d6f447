// What the machines of a scenario may do (node/contract.ts): each effect is a line of the outcome.

import { assert } from '../node/assert.ts';
import type { Env, Json, Machine, NodeId, Position } from '../node/contract.ts';
import { jsonBytes } from '../node/json-bytes.ts';
import { inWords } from '../orchestrator/verification/explore/message-wording.ts';

type Held = { readonly after: number; readonly to: readonly NodeId[]; readonly message: Json };
export type Life = {
  readonly machine: Machine<Json, Json>;
  readonly timers: Map<string, number>;
  readonly alarms: Set<string>;
  /** Timers that have fired and wait for their input of this turn. One that is set again or cleared does not come. */
  readonly firing: Set<string>;
  held: Held[];
  /** What replaces the first `covered` entries of the disk after the next flush. */
  compacting: { readonly entries: readonly Json[]; readonly covered: number } | null;
  inbox: Json[];
  status: string;
  /** The state machine: the ids that it applied, and where it is. */
  applied: readonly Json[];
  at: Position;
};
export type Node = {
  readonly id: NodeId;
  readonly joining: boolean;
  clockMs: number;
  life: Life | null;
  disk: Json[];
  durable: number;
  slow: boolean;
  wiped: boolean;
};

/** What a node has around it. */
type Surroundings = {
  readonly nodes: ReadonlyMap<NodeId, Node>;
  readonly settings: { readonly options: Json; readonly maxMessageBytes: number };
  readonly nowMs: number;
  readonly lines: string[];
  life(node: Node): Life;
  /** Puts a message on the way. */
  leave(node: Node, to: readonly NodeId[], message: Json): void;
};

export function envOf(scenario: Surroundings, node: Node): Env<Json, Json, Json> {
  const say = (line: string) => scenario.lines.push(`  ${line}`);
  const at = ({ epoch, slot }: Position) => `${epoch}.${slot}`;
  const list = (to: NodeId | readonly NodeId[]) => (typeof to === 'string' ? [to] : to);
  const send = (to: readonly NodeId[], message: Json) => {
    if (node.durable === node.disk.length) scenario.leave(node, to, message);
    else scenario.life(node).held.push({ after: node.disk.length, to, message });
  };
  return {
    self: node.id,
    members: [...scenario.nodes.values()].flatMap(({ id, joining }) => (joining ? [] : id)),
    joining: node.joining,
    diskLost: node.wiped && node.disk.length === 0,
    ...scenario.settings,
    address: (id) => id,
    now: () => scenario.nowMs,
    wallClock: () => scenario.nowMs + node.clockMs,
    random: () => 0.5,
    persist: (...entries) => {
      for (const entry of entries) say(`persists ${inWords(entry)}`);
      node.disk.push(...structuredClone(entries));
    },
    send: (to, message) => send(list(to), message),
    sendBeforeDurable: (to, message) => scenario.leave(node, list(to), message),
    place: () => undefined,
    commit: (command, position) => {
      say(`commits ${at(position)} ${command?.id ?? 'nothing'}`);
      const life = scenario.life(node);
      life.applied = command === null ? life.applied : [...life.applied, command.id];
      life.at = position;
    },
    checkpoint: (entries) => {
      assert(!node.slow, 'a checkpoint on a slow disk has no user in a scenario yet');
      for (const entry of entries) say(`rewrites its disk: ${inWords(entry)}`);
      node.disk = structuredClone([...entries]);
      node.durable = 0;
      const life = scenario.life(node);
      life.held = life.held.map((held) => ({ ...held, after: node.disk.length }));
    },
    compact: (entries) => {
      for (const entry of entries) say(`shortens its disk to: ${inWords(entry)}`);
      scenario.life(node).compacting = { entries: structuredClone(entries), covered: node.disk.length };
    },
    snapshot: () => ({ state: scenario.life(node).applied, at: scenario.life(node).at }),
    restore: (state, position) => {
      say(`restores ${at(position)} ${inWords(state)}`);
      Object.assign(scenario.life(node), { applied: state, at: position });
    },
    reject: (id, reason, leader) => say(`rejects ${id}: ${reason}${leader === undefined ? '' : `, leader ${leader}`}`),
    sizeOf: jsonBytes,
    setTimer: (name, afterMs) => {
      say(`sets ${name} in ${Math.round(afterMs)} ms`);
      scenario.life(node).timers.set(name, scenario.nowMs + afterMs);
      scenario.life(node).alarms.delete(name);
      scenario.life(node).firing.delete(name);
    },
    setAlarm: (name, wallClockMs) => {
      scenario.life(node).timers.set(name, wallClockMs);
      scenario.life(node).alarms.add(name);
      scenario.life(node).firing.delete(name);
    },
    clearTimer: (name) => [scenario.life(node).timers, scenario.life(node).firing].forEach((set) => set.delete(name)),
    trace: () => undefined,
    serve: ({ id }, afterSlot) => say(`answers ${id} once ${afterSlot} is applied`),
  };
}
