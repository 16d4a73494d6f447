// etcd's client: what each of its answers proves, and how it logs in.

import { afterEach, expect, test } from 'vitest';
import { type Asked, type FakeMember, type HttpAnswer, httpMember } from '../../../../test/fake-member.ts';
import { etcd } from './etcd.ts';

const PUT = { type: 'put', key: 'k', value: 'v' } as const;
/** No wait comes near its end. */
const LONG_MS = 60_000;

let member: FakeMember | null = null;
afterEach(() => member?.close());

const refusal = (code: number, message = 'no') => ({ status: 400, body: JSON.stringify({ code, message }) });

test.each<[string, HttpAnswer, object]>([
  ['success', { status: 200, body: '{}' }, { outcome: 'ok', value: null }],
  ['too many requests', refusal(8, 'etcdserver: too many requests'), { outcome: 'fail', reason: 'busy' }],
  ['a full database', refusal(8, 'etcdserver: mvcc: database space exceeded'), { outcome: 'unknown' }],
  ['a lost leader', refusal(14), { outcome: 'unknown', error: 'no' }],
  ['the end of the connection', { status: 0 }, { outcome: 'unknown', reason: 'connection' }],
  ['a page of something else', { status: 200, body: '<html>' }, { outcome: 'unknown', reason: 'connection' }],
])('after %s a put is not repeated', async (_, answer, outcome) => {
  const asked: string[] = [];
  member = await httpMember(({ path }) => {
    asked.push(path);
    return answer;
  });
  const client = etcd.open(member.place, { kind: 'etcd', port: member.port });
  expect(await client.submit(PUT, LONG_MS)).toMatchObject(outcome);
  client.close();
  expect(asked).toEqual(['/v3/kv/put']);
});

test('it logs in once, and again when etcd has forgotten the token', async () => {
  process.env['LAB_TEST_SECRET'] = 'opens';
  const asked: (readonly [string, unknown])[] = [];
  let tokens = 0;
  const answer = ({ path, body, headers }: Asked): HttpAnswer => {
    const isLogin = path === '/v3/auth/authenticate';
    asked.push([path, isLogin ? JSON.parse(body) : headers.authorization]);
    if (isLogin) return { status: 200, body: JSON.stringify({ token: `t${++tokens}` }) };
    return asked.length === 4 ? refusal(16) : { status: 200, body: '{}' };
  };
  try {
    member = await httpMember(answer);
    const password = { env: 'LAB_TEST_SECRET' };
    const client = etcd.open(member.place, { kind: 'etcd', port: member.port, user: 'me', password });
    for (let count = 0; count < 3; count++)
      expect(await client.submit(PUT, LONG_MS)).toEqual({ outcome: 'ok', value: null });
    client.close();
    const login = ['/v3/auth/authenticate', { name: 'me', password: 'opens' }];
    const put = (token: string) => ['/v3/kv/put', token];
    expect(asked).toEqual([login, put('t1'), put('t1'), put('t1'), login, put('t2')]);
  } finally {
    delete process.env['LAB_TEST_SECRET'];
  }
});
