// Placeholders of system files, and the words of a command.

import { expect, test } from 'vitest';
import { filled, hasPlaceholder, wordsOf } from './placeholders.ts';

const VALUES = { id: 'n1', rtt: 40, members: 'a,b', unset: null };
const fill = (text: string) =>
  filled(text, VALUES, (placeholder) => {
    throw new Error(placeholder);
  });

test('placeholders are replaced, and numbers count', () => {
  expect(fill('--name {id} --peers {members}')).toBe('--name n1 --peers a,b');
  expect(fill('{rtt*10} {rtt * 1.5} {max(rtt, 100)} {max(rtt*10, 100)}')).toBe('400 60 100 400');
});

test('what follows `or` counts where a value is not set', () => {
  expect(fill('{round(rtt*0.33) or 7} {round(unset*0.1) or max(rtt, 100)} {unset or 7}')).toBe('13 100 7');
});

test('other braces stay as they are', () => {
  const json = '{"a": {"b": 1}} { } ${HOME} {}';
  expect(fill(json.replace('{HOME}', ''))).toBe(json.replace('{HOME}', ''));
  expect(hasPlaceholder(json.replace('{HOME}', ''))).toBe(false);
});

test.each(['{idd}', '{id*2}', '{max(rtt)}', '{rtt, 100}', '{unset}', '{rtt or idd}'])('%s is refused', (text) => {
  expect(() => fill(text)).toThrow(text);
});

test('quotes keep words together, and nothing else is special', () => {
  expect(wordsOf(`run "a b" --x='c d' $HOME  ; ls`)).toEqual(['run', 'a b', '--x=c d', '$HOME', ';', 'ls']);
});
