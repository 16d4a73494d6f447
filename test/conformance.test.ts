// The conformance suite over every registered protocol and the toy of docs/write-a-protocol.md. The suite must also
// find a fork that a protocol's document allows, and a toy whose author broke a rule of the contract.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { AnyProtocol, Command, Env, Json, Machine, NodeId } from '../node/contract.ts';
import { PROTOCOLS } from '../node/protocols.ts';
import { paxos } from '../node/protocols/paxos.ts';
import { raft } from '../node/protocols/raft.ts';
import { stick } from '../node/protocols/stick.ts';
import { toy } from '../node/protocols/toy.ts';
import { PROTOCOL_NAMES } from '../node/registry.ts';
import { scenesOf, TROUBLED } from '../orchestrator/verification/conformance/scenes.ts';
import { findings, violations, withOptions } from '../orchestrator/verification/conformance/trial.ts';
import { crashes } from '../orchestrator/verification/conformance/trouble.ts';
import { conformance } from './conformance.ts';
import { sampleOf } from './sample.ts';
import { answeringBeforeDurable, persistingNothingAt, tellingBeforeDurable } from './tamper.ts';
import { runTrial } from './trial.ts';

for (const protocol of [...PROTOCOLS, toy]) conformance(protocol);
for (const variant of sampleOf(0, ['ack', 'literal'])) conformance(stick, { variant });
for (const options of sampleOf(0, [{ reads: 'index', membership: 'single' }, { reads: 'lease' }]))
  conformance(raft, options);

test('protocols are registered by their names; the toy is an example, not a product', () => {
  expect(PROTOCOLS.map(({ name }) => name)).toEqual(PROTOCOL_NAMES);
  expect(PROTOCOL_NAMES).not.toContain(toy.name);
});

test('the toy on the page for authors is the one that conforms', () => {
  const root = join(import.meta.dirname, '..');
  const page = readFileSync(join(root, 'docs/write-a-protocol.md'), 'utf8');
  const [, shown] = /<!-- node\/protocols\/toy\.ts -->\n```ts\n([\s\S]*?)```\n/.exec(page) ?? [];
  expect(shown).toBe(readFileSync(join(root, 'node/protocols/toy.ts'), 'utf8'));
});

test('STICK as written forks by message loss alone, and the agreement check finds it', async () => {
  // Without crashes or clock skew: a Consensus datagram to both other servers is lost.
  const outcome = await runTrial(stick, {
    seed: 'h1-12',
    nodes: 3,
    options: { variant: 'literal' },
    link: { lossPct: 5 },
    measureMs: 60_000,
    ratePerSecond: 3,
  });
  expect(findings(outcome).filter((finding) => finding.startsWith('prefix-agreement: '))).toHaveLength(1);
  expect(violations(outcome)).toEqual([]);
});

/** The leader answers reads from its state. losing: the last node hears only the first messages. */
function readingOutsideLog(protocol: AnyProtocol, losing = false): AnyProtocol {
  return {
    ...protocol,
    create: (env: Env<Json, Json, Json>) => {
      const machine = protocol.create(env) as Machine<Json, Json>;
      const commands = machine.commands.bind(machine);
      const message = machine.message.bind(machine);
      let heard = 0;
      return Object.assign(machine, {
        commands: (batch: readonly Command[]) => {
          const { leader, commitSlot } = machine.status();
          const served = batch.filter(({ op }) => op.type === 'get' && leader === env.self);
          for (const read of served) env.serve(read, commitSlot);
          commands(batch.filter((command) => !served.includes(command)));
        },
        message: (from: NodeId, body: Json) => {
          if (!losing || env.self !== 'n3' || heard++ < 100) message(from, body);
        },
      });
    },
  };
}

test('reads that are answered outside the log need no commit, and other commands do', async () => {
  const scene = scenesOf(toy).find(({ title }) => title.endsWith('every one of 3 nodes'));
  expect((await scene?.run(readingOutsideLog(toy), '1', runTrial))?.problems).toEqual([]);
  expect((await scene?.run(readingOutsideLog(toy, true), '1', runTrial))?.problems).toEqual([
    expect.stringMatching(/^a node committed \d+ of 1\d\d commands$/),
  ]);
});

test('a stall behind a failed link fails a protocol that claims progress, and is a finding otherwise', async () => {
  const needsAll = withOptions(paxos, { q1: 1, q2: 5 });
  const { blocking: _, ...silent } = needsAll;
  const scene = scenesOf(silent).find(({ title }) => title.includes('one link'));
  const stall: unknown = expect.arrayContaining([expect.stringContaining('were not answered')]);
  expect(await scene?.run(silent, '1', runTrial)).toEqual({ problems: [], found: stall });
  expect(await scene?.run(needsAll, '1', runTrial)).toEqual({ problems: stall, found: [] });
});

describe('a broken toy is caught:', () => {
  const caught = async (broken: AnyProtocol) => {
    const seen: string[] = [];
    for (const seed of ['1', '2', '3', '4', '5', '6', '7', '8'])
      seen.push(...violations(await runTrial(broken, { ...TROUBLED, seed, actions: crashes(seed) })));
    return seen.join('\n');
  };

  test('it sends what is not yet durable', async () => {
    expect(await caught(answeringBeforeDurable(toy))).toMatch(/prefix-agreement|durability/);
  });

  test('it says more than is durable, in a conversation of few steps that the explorer finds', async () => {
    const scene = scenesOf(toy).find(({ title }) => title.includes('every short conversation'));
    expect(await scene?.run(tellingBeforeDurable(toy), '1', runTrial)).toMatchObject({
      problems: [expect.stringMatching(/^agreement: slot 1: .* \(after \d steps/)],
    });
  });

  test('its leader counts itself without having persisted', async () => {
    expect(await caught(persistingNothingAt(toy, 'n1'))).toMatch(/prefix-agreement|durability/);
  });
});
