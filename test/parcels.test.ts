// Messages that the simulator hands over without encoding them give the same events as encoded ones.

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { AnyProtocol } from '../node/contract.ts';
import { PROTOCOLS } from '../node/protocols.ts';
import { raft } from '../node/protocols/raft.ts';
import type { AnyEnv } from './tamper.ts';
import { runTrial } from './trial.ts';

const link = { lossPct: 3, duplicatePct: 3, corruptPct: 3, reorderPct: 3 };

async function eventsOf(protocol: AnyProtocol): Promise<string> {
  const hash = createHash('sha256');
  const scene = { seed: 'parcels', ratePerSecond: 300, measureMs: 2000, detail: 'messages', link } as const;
  await runTrial(protocol, scene, (event) => hash.update(JSON.stringify(event)));
  return hash.digest('hex');
}

test.each(PROTOCOLS)('$name, on links that lose, repeat and corrupt', async (protocol) => {
  expect(protocol.immutableMessages).toBe(true);
  expect(await eventsOf(protocol)).toBe(await eventsOf({ ...protocol, immutableMessages: false }));
});

test('a protocol that changes what it has sent is told so, unless it has promised nothing', async () => {
  const create = (env: AnyEnv) =>
    (raft as AnyProtocol).create({
      ...env,
      sendBeforeDurable(to, message: object) {
        const marked = { ...message, mark: 1 };
        env.sendBeforeDurable(to, marked);
        marked.mark = 2;
      },
    });
  await expect(eventsOf({ ...raft, create })).rejects.toThrow('was changed after it was sent');
  await expect(eventsOf({ ...raft, create, immutableMessages: false })).resolves.toHaveLength(64);
});
