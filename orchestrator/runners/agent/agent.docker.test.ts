// Tests the lab on a real daemon that has neither its files nor its clock, reached by socket, by TLS and by ssh.

import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { ComposePlace, missingCompose } from '../../../test/compose-place.ts';
import { skipsDocker } from '../../../test/docker-place.ts';
import { type FarLab, FarLabs } from '../../../test/far-labs.ts';
import { FAR, FarMachine, FRAGILE, lacksFarMachine, output, until } from '../../../test/far-machine.ts';
import { playDesktop } from '../../../test/played-desktop.ts';
import { ROOT } from '../../../test/tree.ts';
import { findEndpoint } from '../docker/endpoint.ts';
import { connectDocker } from '../docker/engine.ts';
import type { Reached } from '../docker/near-daemon.ts';
import { reachDocker } from '../docker/reach.ts';
import type { ClusterStatus } from '../live-cluster/control-protocol.ts';

const SSH = { DOCKER_HOST: `ssh://root@${FAR}` };
const WAYS = ['socket', 'tls', 'ssh'] as const;
const IMAGE = 'lab-test-sent:1';
const SECRET = 'only-for-the-clients';
const PUT = '{"id":"me:1","op":{"type":"put","key":"k","value":"by-curl"}}';
const FILES = {
  // A node is named, because on a busy machine nobody may lead at that time.
  'crash.yaml': `name: crash\nprotocols: [raft]\nnodes: 3\nload: { rate: 20/s, timeout: 5s }
run: { warmup: 0s, measure: 8s, settle: 5s }\nfaults: [{ at: 1s, crash: n1, for: 1s }]\n`,
  'long.yaml': 'name: long\nprotocols: [raft]\nnodes: 1\nload: { rate: 5/s }\nrun: { warmup: 0s, measure: 900s }\n',
  'tell.mjs': `const open = async () => ({ write() {}, async close() {}, live: (e) => console.error('live', e.type) });
export default { sinks: [{ name: 'tell', summary: 'prints live events', open }] };\n`,
};
const LONG = 'run long.yaml --on docker';

const lacking = lacksFarMachine();
if (lacking !== null) console.log(`skipped: a daemon on another machine (${lacking})`);
if (missingCompose() !== null) console.log(`skipped: lab up on another machine (${missingCompose()})`);

function refusal(text: string) {
  return { status: 4, stderr: expect.stringMatching(`(^|\\n)error: ${text}.*\\n  hint: .+\\n$`) as string };
}

describe.skipIf(lacking !== null || (await skipsDocker('the agent')))('a daemon on another machine', () => {
  let machine: FarMachine;
  let labs: FarLabs;
  let near: Reached;
  /** Silence takes half a minute to count, so this lab is cut off before the other tests. */
  let cutOff: FarLab;
  let ofCutOff: readonly string[] = [];

  const by = (way: (typeof WAYS)[number]) =>
    ({
      socket: { DOCKER_HOST: `unix://${machine.socket}` },
      tls: { DOCKER_HOST: `tcp://${FAR}:2376`, DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: machine.folder },
      ssh: SSH,
    })[way];
  const contents = async () => (await machine.contents()).filter((name) => !ofCutOff.includes(name));
  const agent = async () => (await contents()).find((name) => name.endsWith('-agent')) ?? 'no agent';
  const curl = (...words: readonly string[]) => output([...machine.near, 'curl', '-sS', '--noproxy', '*', ...words]);
  const measuring = async (...how: Parameters<FarLabs['start']>) => {
    const lab = labs.start(...how);
    await lab.says('measuring:');
    return lab;
  };

  beforeAll(async () => {
    machine = new FarMachine();
    labs = new FarLabs(machine);
    near = await reachDocker();
    await machine.open();
    await (await connectDocker(findEndpoint(by('socket')))).images.copy(near.image, near.engine.images);
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(machine.home, name), text);
    cutOff = await measuring({ DOCKER_HOST: `ssh://root@${FRAGILE}` }, LONG);
    ofCutOff = await machine.contents();
    await machine.cut();
  });
  // However a lab has ended, the daemon gets empty without lab clean.
  afterEach(async () => {
    let left: readonly string[] = [];
    await until(
      () => `the removal of ${left.join(', ')}`,
      async () => (left = await contents()).length === 0,
    );
  });
  afterAll(async () => {
    labs.close();
    await machine.close();
    await near.engine.images.remove(IMAGE);
  });

  test.each(WAYS)('by %s: a node crashes, and the results verify here', async (way) => {
    const { logins } = machine;
    const { status, stderr } = await labs.run(by(way), `run crash.yaml --on docker --out ${way}`);
    expect(stderr).not.toMatch(/^(error|bug): /m);
    expect([0, 2], stderr).toContain(status);
    expect(await contents()).toEqual([]);
    expect(machine.logins - logins).toBe(way === 'ssh' ? 1 : 0);
    const { folder, events, summary, read } = labs.resultOf(way);
    expect(events.flatMap((event) => (event.type === 'action' ? [event.action.type] : []))).toContain('crash');
    expect(events.map(({ node }) => node)).toEqual(expect.arrayContaining(['n1', 'n2', 'n3']));
    expect(summary.partial).toBe(false);
    expect(JSON.parse(read('environment.json'))).toMatchObject({ byAgent: true });
    expect(await labs.run({}, `verify ${folder}`)).toMatchObject({ status: 0 });
  });

  test('--machines takes a host for ssh, and the results do not name its user', async () => {
    const { logins } = machine;
    const { status, stderr } = await labs.run({}, `run crash.yaml --machines root@${FAR} --shaper none --out host`);
    expect([0, 2], stderr).toContain(status);
    expect(machine.logins - logins).toBe(1);
    expect(labs.resultOf('host').summary.machines).toMatchObject([{ name: FAR, hosts: ['n1', 'n2', 'n3', 'load'] }]);
  });

  test('by each of them: the agent of a killed lab removes everything, also a paused node', async () => {
    const started = await Promise.all(
      WAYS.map((way) => measuring(by(way), `${LONG} --set limits.disk=16MiB --out killed-${way}`)),
    );
    const node = (await contents()).find((name) => name.endsWith('-n1')) ?? '';
    await (await connectDocker(findEndpoint(by('socket')))).pause(node);
    for (const lab of started) lab.signal('SIGKILL');
    await Promise.all(started.map(({ ended }) => ended));
  });

  test('a connection that falls silent ends both sides', async () => {
    expect(ofCutOff.length).toBeGreaterThanOrEqual(5);
    expect(await cutOff.ended).toMatchObject(refusal(`the agent at ssh://root@${FRAGILE} is lost`));
    ofCutOff = [];
  });

  test('plug-ins run there, sinks get live events here, and Ctrl-C brings back a partial run', async () => {
    await labs.run({}, 'new protocol mine');
    const lab = labs.start(SSH, `${LONG} mine --plugin mine.ts --plugin tell.mjs --sink tell --out stopped`);
    await lab.says('live reply');
    const name = await agent();
    expect(await machine.docker('ps', '--filter=volume=/var/run/docker.sock', '--format={{.Names}}')).toBe(name);
    expect(await machine.docker('exec', name, 'ss', '-Hltu')).toBe('');
    lab.signal('SIGINT');
    expect(await lab.ended).toMatchObject({ status: 130 });
    const { summary, events } = labs.resultOf('stopped');
    expect(summary).toMatchObject({ partial: true, plan: { protocol: 'mine' } });
    expect(events.map(({ type }) => type)).toContain('reply');
    expect(await labs.run(SSH, 'clean --out stopped')).toMatchObject({ status: 0, stdout: '' });
    expect(globSync(join(machine.home, 'consensus-lab/*'))).toEqual([]);
  });

  test('a system gets its image, its script and its secret, which neither Docker nor the results keep', async () => {
    const folder = join(machine.home, 'system');
    cpSync(join(ROOT, 'systems/new'), folder, { recursive: true });
    const file = join(folder, 'my-server.yaml');
    const text = readFileSync(file, 'utf8').replace('kind: http', 'kind: http\n  token: { env: TOKEN }');
    writeFileSync(file, `${text.replace(/^image:.*$/m, '')}\nimage: ${IMAGE}\n`);
    await near.engine.images.tag(near.image, 'lab-test-sent', '1');
    symlinkSync(near.engine.url.replace('unix://', ''), join(machine.home, 'docker.sock'));
    const lab = await measuring(
      { ...SSH, TOKEN: SECRET },
      `${LONG} --set protocols=[${file}] --shaper userspace --out own`,
    );
    expect(await machine.docker('inspect', ...(await contents()))).not.toContain(SECRET);
    lab.signal('SIGINT');
    expect((await lab.ended).stderr).toContain(`sending the image ${IMAGE}`);
    expect(globSync(join(labs.resultOf('own').folder, 'logs/*'))).toHaveLength(1);
    expect(spawnSync('grep', ['-r', SECRET, join(machine.home, 'own')]).status).toBe(1);
  });

  test('lab cluster takes commands and faults, and its nodes have ports here', async () => {
    const lab = labs.start(SSH, 'cluster raft --nodes 3 --on docker --port 7100 --out held');
    await lab.says('is up');
    const token = readFileSync(globSync(join(machine.home, 'held/*/token'))[0] ?? '', 'utf8');
    const put = () => curl('-H', `Authorization: Bearer ${token}`, '-d', PUT, 'http://127.0.0.1:7101/commands');
    await until(
      () => 'a leader',
      async () => (await put()).includes('"ok"'),
    );
    expect(await labs.run({}, 'fault crash n2')).toMatchObject({ status: 0 });
    const { nodes } = JSON.parse((await labs.run({}, 'status --json')).stdout) as ClusterStatus;
    expect(nodes[1]).toMatchObject({ up: false, url: 'http://127.0.0.1:7101' });
    await until(
      () => 'the next leader',
      async () => (await labs.run({}, 'get k')).stdout.includes('by-curl'),
    );
    lab.signal('SIGINT');
    expect(await lab.ended).toMatchObject({ status: 0 });
  });

  test('Docker Desktop gives its raw socket and may refuse --pid host; lab clean removes a stopped agent', async () => {
    await output([...machine.far, 'ln', '-s', 'docker.sock', '/run/docker.sock.raw']);
    const socket = join(machine.home, 'desktop.sock');
    const proxy = playDesktop(socket, machine.socket).unref();
    const lab = await measuring({ DOCKER_HOST: `unix://${socket}` }, LONG);
    await lab.says('the daemon refuses --pid host');
    const name = await agent();
    expect(await machine.docker('inspect', name)).toContain('docker.sock.raw');
    expect(await labs.run(SSH, 'clean')).toMatchObject({ status: 0, stdout: '' });
    await machine.docker('update', '--restart=no', name);
    lab.signal('SIGKILL');
    await machine.docker('wait', name);
    await until(
      () => 'its end',
      async () => (await machine.docker('ps', '-q', `--filter=name=${name}`)) === '',
    );
    proxy.close();
    expect((await labs.run(SSH, 'clean')).stdout).toContain(`removed the container ${name}\n`);
  });

  test('a daemon that goes away is one line, and is emptied when it is back', async () => {
    const lab = await measuring(SSH, LONG);
    await machine.stopDaemon();
    const ended = await lab.ended;
    await machine.startDaemon();
    expect(ended).toMatchObject(refusal('.*(daemon went away|no Docker daemon answers)'));
  });

  test.skipIf(missingCompose() !== null)('lab up forwards the ports of its nodes until lab down', async () => {
    const place = await ComposePlace.open();
    await machine.hide(place.folder);
    const env = {
      HOME: '',
      DOCKER_CONFIG: undefined,
      ...place.env,
      ...SSH,
      PATH: `${machine.path}:${place.env['PATH']}`,
    };
    const status = () => curl(`http://127.0.0.1:${place.ports}3/status`);
    try {
      const { status: code, stderr } = await labs.run(env, 'up --cluster raft', place.folder);
      expect(code, stderr).toBe(0);
      expect(JSON.parse(await status())).toHaveProperty('leader');
    } finally {
      await labs.run(env, 'down --volumes', place.folder);
      place.close();
    }
    await expect(status()).rejects.toThrow('(7)');
  });

  test('a daemon without room for the run says so', async () => {
    const volumes = join(machine.folder, 'data/volumes');
    await output([...machine.far, 'mount', '--make-shared', '-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', volumes]);
    const ended = await labs.run(SSH, LONG);
    await output([...machine.far, 'umount', '--lazy', volumes]);
    expect(ended).toMatchObject(refusal('the Docker daemon has no space left'));
  });

  test('lab doctor tells the contexts apart', async () => {
    const config = join(machine.home, 'contexts');
    mkdirSync(config);
    for (const [name, host] of [
      ['far', SSH.DOCKER_HOST],
      ['locked', 'ssh://stranger'],
    ] as const)
      await output(['docker', '--config', config, 'context', 'create', name, '--docker', `host=${host}`]);
    const { stdout } = await labs.run({ DOCKER_HOST: near.engine.url, DOCKER_CONFIG: config }, 'doctor --json');
    const { examined } = JSON.parse(stdout) as { examined: { name: string; found: string }[] };
    const found = Object.fromEntries(examined.map(({ name, found }) => [name, found]));
    expect(found['Docker']).toContain('the same clock, shared files: runs need no agent');
    expect(found['context far']).toMatch(/^server \d.*cgroup \d.*round trip \d.*netem, another clock, no shared files/);
    expect(found['context locked']).toBe('stranger refuses the keys of ssh');
  });

  test.each([
    [{ DOCKER_HOST: 'ssh://unknown' }, 'the host key of unknown is unknown'],
    [{ DOCKER_HOST: `ssh://${FAR}:23` }, 'ssh does not reach .*Connection refused'],
    [{ DOCKER_HOST: `ssh://${FAR}/run/none` }, `${FAR} has no Docker daemon at /run/none`],
    [{ DOCKER_HOST: `https://${FAR}:2376` }, 'TLS with the Docker daemon at .* fails'],
    [{ ...SSH, LAB_DOCKER_SOCKET: '/run/none' }, 'the agent does not find the Docker daemon'],
  ])('%j is refused in one line', async (variables, line) => {
    expect(await labs.run(variables, LONG)).toMatchObject(refusal(line));
  });
});
