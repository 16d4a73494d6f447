// Tests the time that a turn takes.

import { expect, test } from 'vitest';
import { open } from '../test/probed-world.ts';

test('a node that is busy with a turn handles all that arrives meanwhile in the next one', () => {
  const turnsWith = (turnMs: number) => {
    let taken: string[] = [];
    const { world, traces } = open(
      (env) => ({
        start: () => env.setTimer('first', 50),
        timer: (name) => {
          taken.push(name);
          if (name !== 'first') return;
          for (const [number, other] of ['a', 'b', 'c'].entries()) env.setTimer(other, 0.001 * (number + 1));
        },
        turn: () => {
          env.trace('turn', taken);
          taken = [];
        },
      }),
      { turnMs },
    );
    world.advance(200);
    return traces('turn').flatMap(({ node, detail }) => (node === 'n1' ? [(detail as string[]).join('')] : []));
  };
  expect(turnsWith(0)).toEqual(['', 'first', 'a', 'b', 'c']);
  expect(turnsWith(20)).toEqual(['', 'first', 'abc']);
});
