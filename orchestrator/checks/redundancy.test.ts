// A command that is committed while a minority stores it is found, unless members may have changed.

import { expect, test } from 'vitest';
import { put, Stream } from '../../test/event-stream.ts';
import { redundancy } from './redundancy.ts';

const PUT = put('k', 'v');
const verdict = (stream: Stream) => stream.verdict(redundancy);

test('two of three nodes have stored it: placed, committed or restored', () => {
  const stream = new Stream().placed('n1', 'c1:1', 1).placed('n2', 'c1:1', 1).commit('n1', 1, 'c1:1', PUT);
  expect(verdict(stream.commit('n3', 1, 'c1:1', PUT))).toMatchObject({
    valid: true,
    because: 'enough nodes stored each of one slot',
  });
  expect(verdict(new Stream().restored('n2', 4).commit('n1', 4, 'c1:4', PUT))).toMatchObject({ valid: true });
});

test('a node that stores another command there does not count', () => {
  const stream = new Stream().placed('n1', 'c1:1', 1).placed('n2', 'c1:1', 1).placed('n2', 'c2:1', 1, 2);
  expect(verdict(stream.commit('n1', 1, 'c1:1', PUT))).toMatchObject({
    valid: false,
    because: 'n1 committed c1:1 at slot 1 while only n1 had stored it: it would be lost with one disk',
  });
});

test('after a change of members nothing is judged, and nodes that were no members never count', () => {
  const change = { type: 'reconfigure', add: ['n4'], remove: [] } as const;
  const stream = new Stream().placed('n1', 'c1:1', 1).placed('n4', 'c1:1', 1);
  expect(verdict(stream.commit('n1', 1, 'c1:1', PUT))).toMatchObject({ valid: false });
  const changed = new Stream().commit('n1', 1, 'lab1:1', change).commit('n1', 2, 'c1:2', PUT);
  expect(verdict(changed)).toMatchObject({ valid: true });
});
