// Tests what the userspace shaper tells each node.

import { expect, test } from 'vitest';
import { PERFECT_LINK } from '../link.ts';
import { LinkOverlays } from '../overlay.ts';
import { unshaped, userspace } from './userspace.ts';

test('each site is told all its links, and one without links that it has none', async () => {
  const told: unknown[] = [];
  const site = (id: string) => ({
    id,
    address: `10.0.0.${id.slice(1)}`,
    control: (path: string, body: unknown) => {
      told.push([id, path, body]);
      return Promise.resolve();
    },
  });
  const links = { n1: { n2: PERFECT_LINK, 'us-east-1': PERFECT_LINK } };
  const control = userspace.open({
    seed: '1',
    now: () => 0,
    failed: (error) => {
      throw error;
    },
  });
  await control.apply(links, [site('n1'), site('n2')]);
  expect(told).toEqual([
    ['n1', '/control/links', { links: links.n1 }],
    ['n2', '/control/links', { links: {} }],
  ]);
  expect(await userspace.probe(site('n1'))).toEqual({ ok: true });
});

test('on real links a node is told only what faults add', async () => {
  const real = { ...PERFECT_LINK, delayMs: 40 };
  const overlays = new LinkOverlays({ n1: { n2: real, n3: real, n4: real } });
  const control = unshaped(overlays.matrix()).open({ seed: '1', now: () => 0, failed: () => undefined });
  overlays.cut('cut', [['n1', 'n2']]);
  overlays.change('slow', [['n1', 'n3', { addedDelayMs: 5 }]]);
  const told: unknown[] = [];
  const site = { id: 'n1', address: '', control: (_: string, body: unknown) => Promise.resolve(void told.push(body)) };
  await control.apply(overlays.matrix(), [site]);
  expect(told).toEqual([{ links: { n2: { ...PERFECT_LINK, lossPct: 100 }, n3: { ...PERFECT_LINK, delayMs: 5 } } }]);
});
