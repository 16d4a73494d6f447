// When a command asks before it changes a cluster: at a terminal, and only one that nobody meant.

import { afterEach, expect, test, vi } from 'vitest';
import { clusterToChange } from './choose-cluster.ts';

const STREAMS = [process.stdin, process.stdout, process.stderr];
const wereTerminals = STREAMS.map((stream) => stream.isTTY);
const setTerminals = (are: readonly boolean[]) => {
  for (const [index, stream] of STREAMS.entries())
    Object.defineProperty(stream, 'isTTY', { value: are[index], configurable: true });
};
// Other files are tested in the same process.
afterEach(() => {
  vi.restoreAllMocks();
  setTerminals(wereTerminals);
});

const FILE = { version: 1, name: 'theirs', pid: 1, url: null, token: '', folder: '/out', startedIn: '/other' } as const;

/** yes: the answer, if there is a question. Returns whether the cluster is taken, and what was said or asked. */
async function choose({ isMeant = false, json = false, terminals = 3, yes = true }) {
  let shown = '';
  setTerminals(STREAMS.map((_, index) => index < terminals));
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    shown += String(text);
    return true;
  });
  const find = () => ({ file: FILE, isMeant });
  const ask = (question: string) => {
    shown += question;
    return Promise.resolve(yes);
  };
  const taken = await clusterToChange({ json }, { requested: false }, { find, ask });
  return { taken: taken === FILE, shown };
}

test('a person is asked before a cluster of another folder changes', async () => {
  const question = 'the cluster theirs was started in another folder, /other\nuse it? (y/N) ';
  expect(await choose({})).toEqual({ taken: true, shown: question });
  expect(await choose({ yes: false })).toEqual({ taken: false, shown: question });
});

test('a script is not asked, but told', async () => {
  for (const terminals of [0, 1, 2])
    expect(await choose({ terminals, yes: false })).toEqual({ taken: true, shown: 'cluster theirs in /other\n' });
  expect(await choose({ terminals: 0, json: true })).toEqual({ taken: true, shown: 'cluster theirs in /other\n' });
});

test('nobody is asked about the cluster that is meant, and a program reads only JSON', async () => {
  expect(await choose({ isMeant: true, yes: false })).toEqual({ taken: true, shown: 'cluster theirs in /other\n' });
  expect(await choose({ isMeant: true, json: true })).toEqual({ taken: true, shown: '' });
});
