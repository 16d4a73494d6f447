// Tests which links of a plan get parity frames.

import { expect, test } from 'vitest';
import { BASE, planOf } from '../../test/planned.ts';
import { replicaConfigOf } from '../members.ts';

const parityWith = (network: string) => replicaConfigOf(planOf(`${BASE}nodes: 2\nnetwork: ${network}`), 'n1').parity;

test('only lossy links get parity, each for its own loss', () => {
  expect(parityWith('{ wan: lan }')).toBeUndefined();
  expect(parityWith('{ links: { n1 -> n2: { loss: 3% } } }')).toEqual({ n1: { n2: { share: 0.03, repeat: 0.03 } } });
  expect(parityWith('{ links: { n2 -> n1: { loss: 3%, burst: 4 } } }')).toEqual({
    n2: { n1: { share: 0.03, repeat: 0.75 } },
  });
});

test('network.parity replaces the loss of every link', () => {
  const loss = { share: 0.05, repeat: 0.05 };
  expect(parityWith('{ parity: 5% }')).toEqual({ n1: { n2: loss }, n2: { n1: loss } });
  expect(parityWith('{ parity: 0%, links: { n1 - n2: { loss: 3% } } }')).toBeUndefined();
});
