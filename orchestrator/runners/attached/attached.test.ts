// `lab run --attach` on a server that was there before: it gets load and is judged, and keeps what it had.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runLab } from '../../../test/lab-in-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-attached-'));
afterAll(() => rmSync(folder, { recursive: true }));

/**
 * A register for each path. confused: it answers every read with the value of another key. Unlike a stale read, that
 * is wrong however the commands overlap, and on a busy machine all of them do.
 */
async function served(confused: boolean, measure: (port: number, values: Map<string, string>) => Promise<void>) {
  const values = new Map([['/kv/k1', 'before']]);
  const server = createServer((request, response) => {
    const { method = '', url = '' } = request;
    let body = '';
    request.on('data', (part: Buffer) => {
      body += part.toString();
    });
    request.on('end', () => {
      if (method === 'PUT') values.set(url, body);
      const value = method === 'GET' ? values.get(confused ? '/kv/k1' : url) : '';
      response.statusCode = value === undefined ? 404 : 200;
      response.end(value);
    });
  });
  await new Promise<void>((listening) => {
    server.listen(0, '127.0.0.1', listening);
  });
  try {
    await measure((server.address() as AddressInfo).port, values);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

test.each([
  ['right answers', false, 0],
  ['wrong answers', true, 1],
])('%s', async (_what, confused, exit) => {
  await served(confused, async (port, values) => {
    const client =
      `{ kind: http, put: { request: "PUT /kv/{key}", body: "{value}" }, ` +
      `get: { request: "GET /kv/{key}", absent: 404 } }`;
    writeFileSync(join(folder, 'mine.yaml'), `system: mine\naddresses: ["127.0.0.1:${port}"]\nclient: ${client}\n`);
    const short = [
      '--rate',
      '50/s',
      '--set',
      'run.warmup=200ms',
      '--set',
      'run.measure=1s',
      '--set',
      'load.timeout=20s',
    ];
    const { code, stdout, stderr } = await runLab(folder, ['run', '--attach', 'mine.yaml', ...short]);
    expect([0, 2].includes(code) ? 0 : code, stdout + stderr).toBe(exit);
    expect(stdout).toMatch(confused ? /^mine +attached +VIOLATED/im : /^mine +attached +ok/m);
    expect(values.get('/kv/k1')).toBe('before');
    expect(values.size).toBeGreaterThan(1);
  });
});
