// Tests how machines are named, and by which address the others reach one.

import { expect, test } from 'vitest';
import { readMachines } from './machine.ts';
import { chooseInterface } from './survey.ts';

test('a name that is no context is a host for ssh, and results get it without its user', () => {
  expect(readMachines('me@a.example:2222, ssh://b=198.18.0.2', [])).toMatchObject([
    { name: 'a.example', address: null, endpoint: { connection: { ssh: { host: 'me@a.example', port: '2222' } } } },
    { name: 'b', address: '198.18.0.2', endpoint: { url: 'ssh://b' } },
  ]);
});

test.each([
  ['a,me@a', 'a is given twice'],
  ['a,,b', '"" is neither a Docker context nor a host'],
  ['-oProxyCommand', 'is neither'],
  ['me:secret@a', '"me:…@a" is neither'],
  ['a=b', '"b" is no IPv4 address'],
])('--machines %s is refused', (list, message) => {
  expect(() => readMachines(list, [])).toThrow(message);
});

test('the given address counts first, then one that is known, then that of the default route', () => {
  const interfaces = [1, 2, 3].map((last) => ({ address: `198.18.0.${last}`, mtu: 1_500, isUsual: last === 3 }));
  const chosen = (address: string | null, known: readonly string[], some = interfaces) =>
    chooseInterface(some, { name: 'a', address }, known).address;
  expect(chosen('198.18.0.1', ['198.18.0.2'])).toBe('198.18.0.1');
  expect(chosen(null, ['198.19.9.9', '198.18.0.2'])).toBe('198.18.0.2');
  expect(chosen(null, [])).toBe('198.18.0.3');
  expect(() => chosen(null, [], interfaces.slice(0, 2))).toThrow('it has 198.18.0.1, 198.18.0.2');
  expect(() => chosen('198.19.9.9', [])).toThrow('it has not 198.19.9.9');
});
