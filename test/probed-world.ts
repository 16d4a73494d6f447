// A simulated cluster of two nodes whose machines do what a test tells them.

import { PERFECT_LINK } from '../netem/link.ts';
import type { Link } from '../netem/link.ts';
import type { ClockSpec } from '../node/clock.ts';
import { protocol } from '../node/contract.ts';
import type { Env, Json, Machine } from '../node/contract.ts';
import { NODE_BYTES } from '../orchestrator/runners/bytes.ts';
import type { WorldEvent } from '../sim/node-ports.ts';
import { World } from '../sim/world.ts';

const NODES = ['n1', 'n2'];
const PERFECT: ClockSpec = { offsetMs: 0, driftPpm: 0, ntp: null };
export type Probe = Env<Json, Json, Json>;

/** A machine that does what the test tells it. */
export function open(
  acts: (env: Probe) => Partial<Machine<Json, Json>>,
  over: {
    readonly link?: Partial<Link>;
    readonly clock?: ClockSpec;
    readonly fsyncMs?: number;
    readonly turnMs?: number;
  } = {},
) {
  const events: WorldEvent[] = [];
  const link = { ...PERFECT_LINK, delayMs: 10, ...over.link };
  const status = { role: 'probe', leader: null, epoch: 0, lastSlot: 0, commitSlot: 0, configurations: [] };
  const probe = protocol<Json, Json, Json>({
    name: 'probe',
    summary: 'what the test says',
    defaults: {},
    create: (env) => ({
      start: () => undefined,
      message: () => undefined,
      timer: () => undefined,
      commands: () => undefined,
      status: () => status,
      ...acts(env),
    }),
  });
  const world = new World(
    {
      protocol: probe,
      seed: 'world test',
      epochMs: 1_000_000,
      fsyncMs: over.fsyncMs ?? 5,
      turnMs: over.turnMs ?? 0,
      requestTimeoutMs: 2000,
      detail: 'messages',
      bytes: NODE_BYTES,
      links: { n1: { n2: link }, n2: { n1: link } },
      clocks: { n1: over.clock ?? PERFECT, n2: over.clock ?? PERFECT },
      replicas: NODES.map((self) => ({
        self,
        members: NODES,
        joining: false,
        addresses: {},
        options: {},
        maxMessageBytes: 10_000,
        frameBytes: 1400,
        atFollower: 'redirect',
        run: 'test',
      })),
    },
    (event) => events.push(event),
  );
  for (const node of NODES) world.start(node);
  const traces = (name: string) =>
    events.flatMap((event) =>
      event.type === 'trace' && event.name === name
        ? [{ atMs: event.atMs, node: event.node, detail: event.detail }]
        : [],
    );
  const traffic = (node: string) => events.findLast((event) => event.type === 'traffic' && event.node === node);
  return { world, events, traces, traffic };
}
