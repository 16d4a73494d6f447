// Two machines made of namespaces, joined by a cable. The far one has a Docker daemon and sshd, a monotonic clock of
// its own, and none of the lab's files. Labs run on the near one, so the network of the real machine is not touched.

import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findProgram } from '../orchestrator/runners/systems/program.ts';
import { ROOT } from './tree.ts';

export const FAR = '198.19.125.2';
/** A second address of the far machine, which cut() takes away. */
export const FRAGILE = '198.19.125.3';
const NEAR = '198.19.125.1';
const SSHD = '/usr/sbin/sshd';
const WITHIN_MS = 300_000;
const STEP_MS = 250;
const ENV = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
/** A server ends with the tests, however these end. */
export const BOUND = ['setpriv', '--pdeathsig', 'TERM'];

/** What this machine lacks to play the two; null: nothing. */
export function lacksFarMachine(): string | null {
  if (process.getuid?.() !== 0) return 'only root can start a second daemon';
  if (spawnSync('unshare', ['--time', '--fork', 'true']).status !== 0) return 'the kernel has no time namespaces';
  return existsSync(SSHD) ? null : 'apt install openssh-server';
}

export async function until(what: () => string, holds: () => Promise<boolean> | boolean): Promise<void> {
  for (const endMs = performance.now() + WITHIN_MS; !(await holds()); await sleep(STEP_MS))
    if (performance.now() > endMs) throw new Error(`waited in vain for ${what()}`);
}

export async function output([program = '', ...words]: readonly string[], cwd = '/'): Promise<string> {
  return (await promisify(execFile)(program, words, { cwd, env: ENV, timeout: WITHIN_MS })).stdout.trim();
}

export function begin([program = '', ...words]: readonly string[]): ChildProcess {
  return spawn(program, words, { env: ENV, stdio: 'ignore' });
}

export async function end(child: ChildProcess | null): Promise<void> {
  if (child?.kill() === true) await once(child, 'exit');
}

/** Returns the id of a process in new namespaces, which ends with its input, and adds it to the holders. */
export async function hold(holders: ChildProcess[], flags: readonly string[]): Promise<string> {
  const holder = spawn('unshare', [...flags, 'sh', '-c', 'echo $$; exec cat']);
  holders.push(holder);
  return String(await once(holder.stdout, 'data')).trim();
}

/** All containers, volumes and networks of a daemon, whatever their labels. */
export async function contentsOf(docker: (...words: string[]) => Promise<string>): Promise<readonly string[]> {
  const lists = ['ps -a --format {{.Names}}', 'volume ls -q', 'network ls --format {{.Name}} --filter type=custom'];
  const names = await Promise.all(lists.map((words) => docker(...words.split(' '))));
  return names.flatMap((text) => text.split('\n')).filter((name) => name !== '');
}

export class FarMachine {
  readonly folder = mkdtempSync(join(tmpdir(), 'lab-far-'));
  readonly socket = join(this.folder, 'socket');
  /** The far machine does not see what is in it. */
  readonly home = join(this.folder, 'near');
  /** With it, ssh reads the configuration of the tests instead of the user's. */
  readonly path = `${join(this.folder, 'bin')}:${process.env['PATH']}`;
  readonly #holders: ChildProcess[] = [];
  #daemon: ChildProcess | null = null;
  #sshd: ChildProcess | null = null;
  /** The words before a command that is to run on that machine. */
  near: readonly string[] = [];
  far: readonly string[] = [];

  async open(): Promise<void> {
    mkdirSync(this.home);
    const near = await hold(this.#holders, ['--net']);
    const far = await hold(this.#holders, ['--net', '--mount', '--time', '--monotonic', '86400', '--fork']);
    this.near = ['nsenter', '--target', near, '--net'];
    this.far = ['nsenter', '--target', far, '--net', '--mount', '--time'];
    await output([...this.near, ...`ip link add cable type veth peer name cable netns ${far}`.split(' ')]);
    for (const [within, address] of [
      [this.near, NEAR],
      [this.far, FAR],
      [this.far, FRAGILE],
    ] as const)
      for (const words of [`address add ${address}/24 dev cable`, 'link set cable up', 'link set lo up'])
        await output([...within, 'ip', ...words.split(' ')]);
    for (const folder of ['/run', this.home, ROOT]) await this.hide(folder);
    await Promise.all([this.#makeCertificates(), this.#startSsh()]);
    await this.startDaemon();
  }

  async hide(folder: string): Promise<void> {
    await output([...this.far, 'mount', '-t', 'tmpfs', '-o', 'mode=755', 'tmpfs', folder]);
  }

  async #makeCertificates(): Promise<void> {
    const make = (words: string) =>
      output(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ${words}`.split(' '), this.folder);
    const signed = '-CA ca.pem -CAkey ca-key.pem';
    await make('-subj /CN=ca -keyout ca-key.pem -out ca.pem');
    await make(`${signed} -subj /CN=far -addext subjectAltName=IP:${FAR} -keyout far-key.pem -out far.pem`);
    await make(`${signed} -subj /CN=near -keyout key.pem -out cert.pem`);
  }

  async #startSsh(): Promise<void> {
    const at = (name: string) => join(this.folder, name);
    for (const key of ['host', 'user', 'stranger'])
      await output(['ssh-keygen', '-t', 'ed25519', '-N', '', '-f', at(key)]);
    writeFileSync(at('known'), `${FAR},${FRAGILE} ${readFileSync(at('host.pub'), 'utf8')}`);
    writeFileSync(
      at('ssh_config'),
      `UserKnownHostsFile ${at('known')}\nIdentityAgent none
Host stranger unknown\nHostName ${FAR}\nIdentityFile ${at('stranger')}
Host unknown\nHostKeyAlias unknown
Host 198.*\nIdentityFile ${at('user')}\n`,
    );
    mkdirSync(at('bin'));
    const ssh = findProgram('ssh', { name: 'this test' });
    writeFileSync(at('bin/ssh'), `#!/bin/sh\nexec ${ssh} -F '${at('ssh_config')}' "$@"\n`, { mode: 0o755 });
    writeFileSync(
      at('sshd_config'),
      `HostKey ${at('host')}\nAuthorizedKeysFile ${at('user.pub')}\nAuthenticationMethods publickey
StrictModes no\nUsePAM yes\nSetEnv HOME=/run\nClientAliveInterval 20\n`,
    );
    await output([...this.far, 'mkdir', '-m', '755', '/run/sshd']);
    this.#sshd = begin([...this.far, ...BOUND, SSHD, '-D', '-f', at('sshd_config'), '-E', at('sshd.log')]);
  }

  get logins(): number {
    return readFileSync(join(this.folder, 'sshd.log'), 'utf8').split('Accepted publickey').length - 1;
  }

  async startDaemon(): Promise<void> {
    const paths = { 'data-root': 'data', tlscacert: 'ca.pem', tlscert: 'far.pem', tlskey: 'far-key.pem' };
    this.#daemon = begin([
      ...this.far,
      ...BOUND,
      ...'dockerd --tlsverify --bip 198.19.124.1/24 --default-address-pool base=198.19.96.0/21,size=24'.split(' '),
      // Its /run hides systemd.
      '--exec-opt=native.cgroupdriver=cgroupfs',
      ...Object.entries(paths).map(([flag, name]) => `--${flag}=${join(this.folder, name)}`),
      ...[`unix://${this.socket}`, 'unix:///var/run/docker.sock', `tcp://${FAR}:2376`].map((host) => `--host=${host}`),
    ]);
    await until(
      () => 'the far daemon',
      () => this.docker('version').then(Boolean, () => false),
    );
  }

  stopDaemon(): Promise<void> {
    return end(this.#daemon);
  }

  docker(...words: readonly string[]): Promise<string> {
    return output(['docker', '--host', `unix://${this.socket}`, ...words]);
  }

  contents(): Promise<readonly string[]> {
    return contentsOf((...words) => this.docker(...words));
  }

  /** Connections to FRAGILE fall silent, and neither end is told. */
  async cut(): Promise<void> {
    await output([...this.far, 'ip', 'address', 'del', `${FRAGILE}/24`, 'dev', 'cable']);
  }

  async close(): Promise<void> {
    // The session of a connection that was cut outlives sshd.
    const sessions = this.#sshd === null ? '' : await output(['pgrep', '-P', String(this.#sshd.pid)]).catch(() => '');
    if (sessions !== '') spawnSync('kill', sessions.split('\n'));
    await Promise.all([this.stopDaemon(), end(this.#sshd)]);
    for (const holder of this.#holders) holder.stdin?.end();
    rmSync(this.folder, { recursive: true });
  }
}
