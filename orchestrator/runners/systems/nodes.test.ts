// Programs that speak the protocol of Maelstrom as nodes of a run: the example in Python under a crash and a cut, and
// one that forgets what it has acknowledged.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';
import type { Summary } from '../../kinds.ts';
import { PACKAGE_ROOT } from '../package-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-nodes-'));
afterAll(() => rmSync(folder, { recursive: true }));

const FAULTS = `
faults:
  - { at: 0.5s, partition: n1 | n2 n3, for: 1s }
  - { at: 2s, crash: n2, for: 0.5s }
`;

async function run(system: string, faults = '', nodes = 3): Promise<Awaited<ReturnType<typeof runLab>>> {
  const experiment = `name: nodes
protocols: [${JSON.stringify(system)}]
nodes: ${nodes}
network: { wan: aws-5 }
load: { keys: 4, rate: 40/s, timeout: 1s }
run: { warmup: 0.5s, measure: 3s, settle: 1s }
${faults}`;
  writeFileSync(join(folder, 'nodes.yaml'), experiment);
  return runLab(folder, ['run', 'nodes.yaml', '--on', 'local', '--json']);
}

function program(name: string, text: string, more = ''): string {
  writeFileSync(join(folder, `${name}.py`), text);
  writeFileSync(
    join(folder, `${name}.yaml`),
    `system: ${name}\nclient: maelstrom\nstart: python3 ./${name}.py\n${more}`,
  );
  return `./${name}.yaml`;
}

test('the example survives a cut and a crash, and its links delay it', async () => {
  const { stdout, stderr } = await run(join(PACKAGE_ROOT, 'systems/examples/python-node.yaml'), FAULTS);
  expect(stderr).not.toContain('error');
  const { summaries } = JSON.parse(stdout) as { readonly summaries: readonly Summary[] };
  const [summary] = summaries;
  expect(summary?.verdicts.map(({ check, valid }) => [check, valid])).toContainEqual(['linearizability', true]);
  // Two round trips to the nearer of the others: no machine is quicker.
  expect(summary?.metrics['commit.p50']?.value).toBeGreaterThan(130);
});

const FORGETFUL = `import sys, json
keys = {}
for line in sys.stdin:
    m = json.loads(line); b = m["body"]; t = b["type"]
    r = {"type": t + "_ok", "in_reply_to": b["msg_id"]}
    if t == "write": keys[b["key"]] = b["value"]
    if t == "read": r["value"] = keys.get(b["key"])
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": r}), flush=True)
`;

test('nodes that tell each other nothing are found out', async () => {
  const { code, stdout } = await run(program('forgetful', FORGETFUL));
  expect(code).toBe(1);
  expect(stdout).toContain('linearizability');
});

test('one that keeps nothing on its disk is not restarted when its file says so', async () => {
  const { code, stdout, stderr } = await run(program('memory', FORGETFUL, 'durable: false\n'), '', 1);
  // Exit code 2 means that the machine was too busy to measure. After a restart the keys would be lost, which is 1.
  expect([0, 2], stderr).toContain(code);
  const { summaries } = JSON.parse(stdout) as { readonly summaries: readonly Summary[] };
  expect(summaries[0]?.notChecked).toEqual(expect.arrayContaining(['durability', 'power-loss']));
  expect(summaries[0]?.durability?.map(({ outcome }) => outcome)).toEqual(['not-checked', 'not-checked']);
});

test.each([
  ['noisy', 'print("ready!", flush=True)\ninput()\ninput()', 'printed a line that is no message: "ready!"'],
  ['broken', 'import sys\nsys.exit("no such thing")', 'ended by itself (exit code 1): no such thing'],
])('a program that is %s gets one clear line', async (name, text, message) => {
  const { code, stderr } = await run(program(name, text));
  expect(code).not.toBe(0);
  expect(stderr).toContain(message);
});
