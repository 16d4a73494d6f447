// Machines made of namespaces, joined by a switch. Each has a Docker daemon and a monotonic clock of its own, and is a
// Docker context of the labs that the tests start. The network of the real machine is not touched.

import type { ChildProcess } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { begin, BOUND, contentsOf, end, hold, output, until } from './far-machine.ts';

/** How far the clock of each machine is ahead of the real one, in seconds. */
export const AHEAD_S = { m1: 1_000, m2: 90_000, m3: 7 };
export type Name = keyof typeof AHEAD_S;
const NAMES = Object.keys(AHEAD_S) as readonly Name[];

export function addressOf(name: Name): string {
  return `198.19.123.${NAMES.indexOf(name) + 1}`;
}

/** The project's own kernel has no time namespaces, and only one folder that can hold the store of a daemon. */
const IN_OUR_KERNEL = process.env['NETEM_KERNEL_INSIDE'] === '1';

export class PlayedMachines {
  readonly folder = mkdtempSync(join(IN_OUR_KERNEL ? '/var/lib/docker' : tmpdir(), 'lab-machines-'));
  readonly home = join(this.folder, 'near');
  readonly path = process.env['PATH'] ?? '';
  /** The words before a command that is to run at the switch, where the labs do. */
  near: readonly string[] = [];
  readonly #holders: ChildProcess[] = [];
  readonly #within = new Map<Name, readonly string[]>();
  readonly #daemons = new Map<Name, ChildProcess>();

  /** fill: gives the first daemon its images, which the others then share. */
  async open(fill: (socket: string) => Promise<void>): Promise<void> {
    mkdirSync(join(this.home, 'docker'), { recursive: true });
    this.near = ['nsenter', '--target', await hold(this.#holders, ['--net']), '--net'];
    await this.ip(null, 'link set lo up', 'link add switch up type bridge');
    for (const name of NAMES) {
      const own = ['--net', '--mount', ...(IN_OUR_KERNEL ? [] : ['--time'])];
      const ahead = IN_OUR_KERNEL ? [] : [`--monotonic=${AHEAD_S[name]}`];
      const pid = await hold(this.#holders, [...own, ...ahead, '--fork']);
      this.#within.set(name, ['nsenter', '--target', pid, ...own]);
      await this.ip(null, `link add ${name} up master switch type veth peer name cable netns ${pid}`);
      await this.ip(name, `address add ${addressOf(name)}/24 dev cable`, 'link set cable up', 'link set lo up');
      await this.on(name, 'mount -t tmpfs -o mode=755 tmpfs /run');
      const context = ['context', 'create', name, '--docker', `host=unix://${this.socketOf(name)}`];
      await output(['docker', '--config', join(this.home, 'docker'), ...context]);
    }
    const [first = 'm1', ...others] = NAMES;
    await this.startDaemon(first);
    await fill(this.socketOf(first));
    await this.stopDaemon(first);
    // Links take no time, while loading the images takes seconds for each daemon.
    for (const name of others) {
      mkdirSync(join(this.folder, name));
      await output(['cp', '-al', join(this.folder, first, 'overlay2'), join(this.folder, name)]);
      await output(['cp', '-a', join(this.folder, first, 'image'), join(this.folder, name)]);
    }
    await Promise.all(NAMES.map((name) => this.startDaemon(name)));
  }

  socketOf(name: Name): string {
    return join(this.folder, `${name}.sock`);
  }

  /** null: at the switch. */
  on(name: Name | null, words: string): Promise<string> {
    return output([...(name === null ? this.near : (this.#within.get(name) ?? ['false'])), ...words.split(' ')]);
  }

  async ip(name: Name | null, ...lines: readonly string[]): Promise<void> {
    for (const line of lines) await this.on(name, `ip ${line}`);
  }

  async startDaemon(name: Name): Promise<void> {
    const daemon = begin([
      ...(this.#within.get(name) ?? ['false']),
      ...BOUND,
      ...'dockerd --bip 198.19.124.1/24 --default-address-pool base=198.19.96.0/21,size=24'.split(' '),
      // Its /run hides systemd.
      '--exec-opt=native.cgroupdriver=cgroupfs',
      '--storage-driver=overlay2',
      `--data-root=${join(this.folder, name)}`,
      `--host=unix://${this.socketOf(name)}`,
    ]);
    this.#daemons.set(name, daemon);
    await until(
      () => `the daemon of ${name}`,
      () => this.docker(name, 'version').then(Boolean, () => false),
    );
  }

  stopDaemon(name: Name): Promise<void> {
    return end(this.#daemons.get(name) ?? null);
  }

  docker(name: Name, ...words: readonly string[]): Promise<string> {
    return output(['docker', '--host', `unix://${this.socketOf(name)}`, ...words]);
  }

  /** Each as 'NAME on MACHINE'. */
  async contents(names = NAMES): Promise<readonly string[]> {
    const of = async (name: Name) =>
      (await contentsOf((...words) => this.docker(name, ...words))).map((each) => `${each} on ${name}`);
    return (await Promise.all(names.map(of))).flat();
  }

  async close(): Promise<void> {
    await Promise.all(NAMES.map((name) => this.stopDaemon(name)));
    for (const holder of this.#holders) holder.stdin?.end();
    rmSync(this.folder, { recursive: true });
  }
}
