// `lab check` on files, folders and runs of this lab: exit codes, JSON and the page.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';

const HISTORIES = fileURLToPath(new URL('../../../test/histories/', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'lab-checked-'));
afterAll(() => rmSync(folder, { recursive: true }));

const lab = (...argv: readonly string[]) => runLab(folder, argv);

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return name;
}

const verdicts = JSON.parse(readFileSync(join(HISTORIES, 'verdicts.json'), 'utf8')) as {
  readonly jepsen_etcd: { readonly [file: string]: boolean };
};

test('files are judged as Porcupine judges them, and the page shows what cannot be ordered', async () => {
  const files = Object.keys(verdicts.jepsen_etcd);
  const { code, stdout } = await lab(
    'check',
    ...files.map((file) => join(HISTORIES, file)),
    '--format',
    'jepsen-etcd',
    '--json',
    '--page',
    'why.html',
  );
  const { histories } = JSON.parse(stdout) as {
    histories: readonly {
      readonly path: string;
      readonly linearizable: boolean;
      readonly counterexample?: { readonly legalPrefix: readonly string[]; readonly stuck: readonly object[] };
    }[];
  };
  expect(code).toBe(1);
  expect(
    Object.fromEntries(histories.map(({ path, linearizable }) => [path.slice(HISTORIES.length), linearizable])),
  ).toEqual(verdicts.jepsen_etcd);
  for (const { linearizable, counterexample } of histories)
    expect(counterexample?.stuck.length ?? 0).toBeGreaterThan(linearizable ? -1 : 0);
  const page = readFileSync(join(folder, 'why.html'), 'utf8');
  expect(page.match(/class="timeline"/g)).toHaveLength(histories.filter(({ linearizable }) => !linearizable).length);
  expect(page).toContain('it read &#39;2&#39;, but the state is &#39;1&#39;');
  expect(page).not.toMatch(/<script|src=|href="(?!data:)/);
});

test('the exit code is 0 for a good one, 2 for an empty or an undecided one, 3 for a wrong one', async () => {
  const good = join(HISTORIES, 'etcd_002.txt');
  expect(await lab('check', good, '--format', 'jepsen-etcd')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^ok {7} .*etcd_002\.txt: 77 operations on one key have a legal order\n$/),
  });
  expect(await lab('check', write('empty.log', ''), '--format', 'jepsen-etcd')).toMatchObject({
    code: 2,
    stdout: 'unknown   empty.log: nothing was judged: there is no operation in it\n',
  });
  expect(
    await lab('check', join(HISTORIES, 'etcd_040.txt'), '--format', 'jepsen-etcd', '--steps', '100'),
  ).toMatchObject({
    code: 2,
    stdout: expect.stringMatching(/^unknown .*: not decided within \d+ steps \(.* of unknown outcome\)\n$/),
  });
  const wrong = write('wrong.ndjson', '{"id":"c1:1"}\n');
  expect(await lab('check', wrong)).toMatchObject({
    code: 3,
    stdout: '',
    stderr: expect.stringMatching(/^error: wrong\.ndjson:1: op is not an object\n {2}hint: a line reads: .*\n$/),
  });
  expect(await lab('check', write('latin1.log', ''), 'missing.log')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/^error: missing\.log: there is no such file or folder\n {2}hint: .*\n$/),
  });
  expect(await lab('check', good, '--format', 'jepsen-etc')).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('did you mean jepsen-etcd?'),
  });
  expect(await lab('check', good, '--time', 'soon')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/^error: --time soon: /),
  });
});

test('of a folder every file with an ending of the format is judged; one that is refused hides no other', async () => {
  mkdirSync(join(folder, 'logs'));
  write('logs/a.log', 'INFO  jepsen.util - 0 :invoke :write 1\nINFO  jepsen.util - 0 :ok :write 1\n');
  write('logs/b.log', 'INFO  jepsen.util - 0 :ok :write 1\n');
  writeFileSync(join(folder, 'logs', 'c.log'), Buffer.from([0xff, 0xfe, 0x80]));
  symlinkSync('nowhere', join(folder, 'logs', 'd.log'));
  write('logs/verdicts.json', '{}');
  const { code, stdout, stderr } = await lab('check', 'logs', '--format', 'jepsen-etcd');
  expect(code).toBe(3);
  expect(stdout).toBe(
    'ok        logs/a.log: one operation on one key has a legal order\n4 histories: 1 ok, 0 violated, 0 unknown, ' +
      '3 refused\n',
  );
  expect(
    stderr
      .trimEnd()
      .split('\n')
      .filter((line) => !line.startsWith('  hint: ')),
  ).toEqual([
    'error: logs/b.log:1: process 0 is answered, but it asked nothing',
    'error: logs/c.log: it is no text',
    'error: logs/d.log: it cannot be read (ENOENT)',
  ]);
  mkdirSync(join(folder, 'bare'));
  expect(await lab('check', 'bare')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/^error: bare holds no file that ends with \.ndjson, \.jsonl, \.edn, \.txt, \.log\n/),
  });
});

test('a file shows its format, in any encoding; a refusal names the one that fits', async () => {
  const events = ['0\t:invoke\t:write\t"é"', '0\t:ok\t:write\t"é"', '1\t:invoke\t:read\tnil', '1\t:ok\t:read\t"é"'];
  const text = events.join('\n');
  const saved = {
    'utf8.txt': Buffer.from(`\uFEFF${text}`),
    'utf16.txt': Buffer.from(`\uFEFF${text}`, 'utf16le'),
    'latin1.txt': Buffer.from(text, 'latin1'),
    'old-mac.txt': Buffer.from(events.join('\r')),
  };
  for (const [name, bytes] of Object.entries(saved)) {
    writeFileSync(join(folder, name), bytes);
    expect(await lab('check', name)).toMatchObject({
      code: 0,
      stdout: `ok        ${name}: 2 operations on one key have a legal order\n`,
    });
  }
  expect(await lab('check', 'utf8.txt', '--format', 'ndjson')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/^error: utf8\.txt:1: .*\n {2}hint: it can be read with --format jepsen\n$/),
  });
  expect(await lab('check', write('letter.txt', 'Dear all,\n'))).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('hint: give a history in one of the formats ndjson, jepsen, '),
  });
});

test('a key cannot make the terminal show another verdict', async () => {
  const key = 'k\r\u001B[2Kok        hidden.ndjson: 2 operations on one key have a legal order\u001B[8m\u202E\n';
  const operation = (client: string, op: object, invokedMs: number, value: string | null) =>
    JSON.stringify({ client, id: client, op, invokedMs, repliedMs: invokedMs, reply: { outcome: 'ok', value } });
  write(
    'hidden.ndjson',
    [operation('a', { type: 'put', key, value: 'x' }, 1, null), operation('b', { type: 'get', key }, 2, 'y')].join(
      '\n',
    ),
  );
  const { code, stdout } = await lab('check', 'hidden.ndjson', '--page', 'hidden.html');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^violated {2}hidden\.ndjson: key "k\\r\\u001b\[2Kok [ -~]+\npage: hidden\.html\n$/);
  const page = readFileSync(join(folder, 'hidden.html'), 'utf8');
  expect(['\u001B', '\u202E'].filter((character) => page.includes(character))).toEqual([]);
});

test('of what a test of Jepsen stores, only its history is judged', async () => {
  mkdirSync(join(folder, 'latest'));
  for (const name of ['history.edn', 'history.txt', 'results.edn', 'jepsen.log'])
    write(
      join('latest', name),
      name === 'history.edn' ? '{:process 0 :type :invoke :f :write :value 1}' : '{:valid? true}',
    );
  expect(await lab('check', 'latest')).toMatchObject({
    code: 0,
    stdout: 'ok        latest/history.edn: one operation on one key has a legal order\n',
  });
});

test('the runs of this lab are judged with the models of their workloads', async () => {
  const ran = await lab(
    'run',
    'raft',
    '--nodes',
    '3',
    '--out',
    'results',
    '--set',
    'load.workload=counter',
    '--rate',
    '20/s',
    '--set',
    'run.warmup=500ms',
    '--set',
    'run.measure=2s',
  );
  expect(ran.code).toBe(0);
  const experiment = join('results', readdirSync(join(folder, 'results'))[0] ?? '');
  const { code, stdout } = await lab('check', experiment);
  expect({ code, stdout }).toEqual({
    code: 0,
    stdout: expect.stringMatching(
      /^ok {7} .*raft-sim-1\/history\.ndjson: \d+ operations on \d+ keys have a legal order\n$/,
    ),
  });
  const history = join(folder, experiment, 'raft-sim-1', 'history.ndjson');
  writeFileSync(
    history,
    readFileSync(history, 'utf8').replace(
      /("type":"get".*"reply":\{"outcome":"ok","value":)(?:"\+*"|null)/,
      '$1"++++++++++++++++++++++++++++++++++++++++"',
    ),
  );
  expect(await lab('check', experiment)).toMatchObject({ code: 1 });
  mkdirSync(join(folder, experiment, 'damaged'));
  write(join(experiment, 'damaged', 'plan.json'), '{');
  symlinkSync('nowhere', join(folder, experiment, 'gone'));
  expect(await lab('check', experiment)).toMatchObject({
    code: 3,
    stdout: expect.stringMatching(/^violated .*\n2 histories: 0 ok, 1 violated, 0 unknown, 1 refused\n$/),
    stderr: expect.stringMatching(/^error: .*damaged\/plan\.json is not JSON .*\n {2}hint: .*\n$/),
  });
});

const ndjsonLine = (id: number, op: object, value: string | null) =>
  JSON.stringify({
    client: 'c1',
    id: `c1:${id}`,
    op,
    invokedMs: 2 * id,
    repliedMs: 2 * id + 1,
    reply: { outcome: 'ok', value },
  });
const kvLines = (name: string, asked: string, told: string) =>
  `{:process 0, :type :invoke, :f :${name}, :key "a", :value ${asked}}\n` +
  `{:process 0, :type :ok, :f :${name}, :key "a", :value ${told}}\n`;

test.each([
  ['jepsen', '0', '0 :invoke :cas [0 7]\n0 :ok :cas [0 7]\n0 :invoke :write 0\n0 :ok :write 0\n'],
  ['jepsen', '"0"', '0 :invoke :read [1 nil]\n0 :ok :read [1 "0"]\n0 :invoke :read [2 nil]\n0 :ok :read [2 "0"]\n'],
  ['jepsen-etcd', '-1', '0 :invoke :read nil\n0 :ok :read -1\n'],
  ['porcupine-kv', 'a b', kvLines('append', '"x"', '"x"') + kvLines('get', 'nil', '"a bx"')],
  ['ndjson', 'nil', `${ndjsonLine(1, { type: 'get', key: 'k' }, 'nil')}\n`],
])(
  'a history of %s that starts at %s is violated with a hint, and ok with --initial',
  async (format, initial, text) => {
    const args = ['check', write('initial.txt', text), '--format', format];
    const hinted = await lab(...args);
    expect([hinted.code, /hint: .* pass --initial '?(.*?)'?\n/.exec(hinted.stdout)?.[1]]).toEqual([1, initial]);
    expect(JSON.parse((await lab(...args, '--json')).stdout)).toMatchObject({
      histories: [{ linearizable: false, linearizableWithInitial: initial }],
    });
    expect((await lab(...args, '--initial', initial)).code).toBe(0);
    expect((await lab(...args, '--initial', '9')).code).toBe(1);
  },
);

test('a violation that no initial value explains has no hint, and stays one with --initial', async () => {
  const read = '0 :invoke :read nil\n0 :ok :read 0\n';
  const file = write('stale.txt', `${read}0 :invoke :write 1\n0 :ok :write 1\n${read}`);
  for (const more of [[], ['--initial', '0']]) {
    const { code, stdout } = await lab('check', file, ...more);
    expect([code, stdout.includes('hint')]).toEqual([1, false]);
  }
  for (const bad of ['[1', '1 2', '', ':a'])
    expect((await lab('check', file, '--initial', bad)).stderr).toContain('is no value of a register');
});
