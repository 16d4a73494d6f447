// Tests how the flags of `lab run` change an experiment.

import { expect, test } from 'vitest';
import { ExperimentDocument } from '../../experiment/document.ts';
import { type ChangeFlags, changedBy } from './change-flags.ts';

const changed = (flags: Partial<ChangeFlags>, text = 'name: a') =>
  changedBy({ set: [], ...flags }, ExperimentDocument.parse(text, 'x.yaml')).data;

test('conditions become keys, and --set comes last', () => {
  const flags = { rtt: '12,70,80', loss: '0.5%', jitter: '2', bandwidth: '1gbit', duration: '20s' };
  expect(changed({ ...flags, drift: ['±4ppm,n3=200ppm', 'fra=-1ppm'], set: ['network.loss=1%'] })).toEqual({
    name: 'a',
    network: { rtt: '12,70,80', loss: '1%', jitter: '2', bandwidth: '1gbit' },
    clocks: { drift: '±4ppm', n3: { drift: '200ppm' }, fra: { drift: '-1ppm' } },
    run: { measure: '20s' },
  });
});

test('--wan replaces the round trips of a file, but not those of --rtt', () => {
  const file = 'network: { rtt: 5, loss: 1% }';
  expect(changed({ wan: 'aws-5' }, file)).toEqual({ network: { wan: 'aws-5', loss: '1%' } });
  expect(changed({ wan: 'aws-5', rtt: '9' }, file)).toEqual({ network: { wan: 'aws-5', rtt: '9', loss: '1%' } });
});

test.each(['n3=', '=5ppm', 'n1=n2=5ppm', 'n1=5ppm,'])('--drift %s is refused', (text) => {
  expect(() => changed({ drift: [text] })).toThrow(/is no drift/);
});
