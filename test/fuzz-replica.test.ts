// Replica on a network that damages, forges, repeats and loses the frames of a real conversation: it goes on whatever
// arrives, and counts what it drops.

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Json } from '../node/contract.ts';
import { randomStream } from '../node/kit/random.ts';
import type { Ports } from '../node/ports.ts';
import { PROTOCOLS } from '../node/protocols.ts';
import { toy } from '../node/protocols/toy.ts';
import { Replica } from '../node/replica.ts';
import { replicaConfigOf } from '../orchestrator/members.ts';
import { NODE_BYTES } from '../orchestrator/runners/bytes.ts';
import { planOf } from '../orchestrator/verification/conformance/trial.ts';
import type { Scene } from '../orchestrator/verification/conformance/trial.ts';
import { damagedFrame, forgedFrame, sentFrames } from './frames.ts';
import type { Sent } from './frames.ts';
import { sampled } from './sample.ts';

const SELF = 'n2';
const SCENE: Omit<Scene, 'seed'> = {
  nodes: 3,
  measureMs: 4_000,
  settleMs: 1_000,
  ratePerSecond: 40,
  link: { lossPct: 3 },
};
const MAX_TURNS = 100;
/** At most this many frames arrive unchanged before the first damaged one. */
const UNDISTURBED = 150;

const STEP = fc.oneof(
  { weight: 6, arbitrary: fc.record({ type: fc.constant('arrives' as const), ahead: fc.nat({ max: 3 }) }) },
  { weight: 4, arbitrary: fc.record({ type: fc.constantFrom('damaged' as const, 'forged' as const), seed: fc.nat() }) },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constant('random' as const), bytes: fc.uint8Array({ maxLength: 80 }) }),
  },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('passes' as const), ms: fc.nat({ max: 400 }) }) },
);
type Step = typeof STEP extends fc.Arbitrary<infer T> ? T : never;

/** A replica without a disk or a network: time passes and writes become durable only when a step says so. */
function fuzzed(protocol: (typeof PROTOCOLS)[number], scene: Scene, seed: number) {
  const plan = planOf(protocol, scene);
  const timers = new Map<string, number>();
  const writes: (() => void)[] = [];
  let nowMs = 0;
  const ports: Ports = {
    now: () => nowMs,
    wallClock: () => plan.epochMs + nowMs,
    random: randomStream(String(seed), 'fuzz'),
    send: () => undefined,
    append: (_entries, durable) => writes.push(durable),
    replace: (_entries, durable) => writes.push(durable),
    compact: (_entries, done) => writes.push(() => done(0)),
    setTimer: (name, afterMs) => timers.set(name, nowMs + afterMs),
    setAlarm: (name, wallMs) => timers.set(name, wallMs - plan.epochMs),
    clearTimer: (name) => timers.delete(name),
    emit: () => undefined,
    reply: () => undefined,
    bytes: NODE_BYTES,
  };
  const replica = new Replica(protocol, { ...replicaConfigOf(plan, SELF), life: 1 }, ports);
  const settle = () => {
    for (let turns = 0; replica.pending || writes.length > 0; turns++) {
      expect(turns).toBeLessThan(MAX_TURNS);
      replica.turn();
      for (const durable of writes.splice(0)) durable();
    }
  };
  const passTo = (ms: number) => {
    nowMs = Math.max(nowMs, ms);
    for (const [name, atMs] of timers) {
      if (atMs > nowMs) continue;
      timers.delete(name);
      replica.deliver({ type: 'timer', name });
    }
  };
  replica.deliver({ type: 'start', entries: [] as readonly Json[] });
  settle();
  return { replica, plan, settle, passTo, pass: (ms: number) => passTo(nowMs + ms) };
}

type Conversation = { readonly scene: Scene; readonly heard: readonly Sent[] };

/** Returns a replica that has received the first frames unchanged. */
function followed(protocol: (typeof PROTOCOLS)[number], { scene, heard }: Conversation, frames: number, seed: number) {
  const made = fuzzed(protocol, scene, seed);
  for (const { atMs, frame } of heard.slice(0, frames)) {
    made.passTo(atMs);
    made.replica.receive(frame);
    made.settle();
  }
  return made;
}

/**
 * Finds a conversation in which a replica that only hears the others commits something. Where leaders rotate, it misses
 * its own decisions.
 */
async function conversationOf(protocol: (typeof PROTOCOLS)[number]): Promise<Conversation> {
  for (let number = 1; number <= 20; number++) {
    const scene = { ...SCENE, seed: `datagrams ${number}` };
    const heard = (await sentFrames(protocol, scene)).filter(({ part }) => part.to === SELF);
    if (
      heard.length > UNDISTURBED &&
      followed(protocol, { scene, heard }, UNDISTURBED, number).replica.status().commitSlot > 0
    )
      return { scene, heard };
  }
  throw new Error('nothing is committed in any conversation');
}

describe.each([...PROTOCOLS, toy].map((protocol) => [protocol.name, protocol] as const))('%s', (_name, protocol) => {
  test('goes on whatever arrives, and counts what it drops', async () => {
    const conversation = await conversationOf(protocol);
    const { heard } = conversation;
    let committed = 0;
    fc.assert(
      fc.property(
        fc.array(STEP, { minLength: 20, maxLength: 120 }),
        fc.nat({ max: UNDISTURBED }),
        fc.nat(),
        (steps: readonly Step[], next, seed) => {
          const { replica, plan, settle, pass, passTo } = followed(protocol, conversation, next, seed);
          let bad = 0;
          for (const step of steps) {
            const sent = heard[next % heard.length] as Sent;
            if (step.type === 'passes') pass(step.ms);
            else if (step.type === 'arrives') {
              // Protocols that check message times against the clock would refuse most messages as too early.
              passTo(sent.atMs);
              replica.receive(sent.frame);
              next += step.ahead;
            } else if (step.type === 'random') {
              replica.receive(step.bytes);
              bad++;
            } else if (step.type === 'damaged') {
              replica.receive(damagedFrame(sent.frame, randomStream(String(step.seed))));
              bad++;
            } else
              replica.receive(
                forgedFrame(sent, { run: plan.id, from: sent.part.from, to: SELF }, randomStream(String(step.seed))),
              );
            settle();
          }
          const { corrupt, foreign } = replica.counters;
          expect(corrupt + foreign).toBeGreaterThanOrEqual(bad);
          committed += replica.status().commitSlot;
        },
      ),
      { numRuns: sampled(60, 500) },
    );
    // Otherwise the replica would have refused everything, and nothing else would have been tried.
    expect(committed).toBeGreaterThan(0);
  });
});
