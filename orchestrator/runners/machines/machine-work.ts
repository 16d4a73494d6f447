// What an agent does for its machine as one of several: it has a beacon there, and follows the clock that times the
// run.

import { randomBytes } from 'node:crypto';
import { assert } from '../../../node/assert.ts';
import { LabError } from '../../errors.ts';
import { LIMITS } from '../docker/cluster.ts';
import { startContainer } from '../docker/container-child.ts';
import { BEACON_PROGRAM } from '../docker/context.ts';
import type { NearDaemon } from '../docker/near-daemon.ts';
import { labelsOf } from '../docker/owner.ts';
import { moduleInside } from '../docker/shared-files.ts';
import { routedBlocks } from '../docker/subnets.ts';
import type { Child } from '../processes/children.ts';
import { monotonicMs } from '../run/clock.ts';
import type { Sample } from './alignment.ts';
import type { BeaconLine } from './beacon-protocol.ts';
import type { Answering, MachineCalls, MachineNote } from './protocol.ts';

type Question<Name extends keyof MachineCalls> = MachineCalls[Name][0];

export class MachineWork implements Answering<MachineCalls> {
  /** How far this machine's clock is ahead of the one that times the run, as last measured. */
  offsetMs = 0;
  readonly #tell: (note: MachineNote) => void;
  readonly #daemon: NearDaemon;
  readonly #open = new Map<number, (answer: unknown) => void>();
  #beacon: { readonly id: string; readonly child: Child } | null = null;
  #asked = 0;

  constructor(daemon: NearDaemon, tell: (note: MachineNote) => void) {
    this.#tell = tell;
    this.#daemon = daemon;
  }

  now(): number {
    return monotonicMs();
  }

  async takenSubnets(): Promise<readonly string[]> {
    return [...(await (await this.#daemon.docker()).engine.subnets()), ...routedBlocks()];
  }

  async startBeacon(network: Question<'startBeacon'>): Promise<void> {
    const { engine, image, user } = await this.#daemon.docker();
    const id = await engine.createContainer({
      name: `lab-${randomBytes(6).toString('hex')}-beacon`,
      image,
      command: ['node', moduleInside(BEACON_PROGRAM)],
      user: user.text,
      labels: labelsOf('machines'),
      limits: LIMITS,
      network,
      mounts: [],
    });
    const onLine = (text: string) => {
      const line = JSON.parse(text) as BeaconLine;
      if ('sample' in line) this.#aligned(line.sample);
      else this.#open.get(line.id)?.(line.answer);
    };
    const container = { id, name: 'the beacon', memoryBytes: LIMITS.memoryBytes };
    this.offsetMs = 0;
    this.#beacon = { id, child: startContainer(engine, container, { onLine, failed: () => undefined }) };
  }

  #aligned(sample: Sample): void {
    this.offsetMs = sample.offsetMs;
    this.#tell({ type: 'sample', sample });
  }

  async askBeacon(question: Question<'askBeacon'>): Promise<unknown> {
    const child = this.#beacon?.child;
    assert(child !== undefined, 'the agent has no beacon');
    const id = ++this.#asked;
    const answer = new Promise((resolve) => this.#open.set(id, resolve));
    child.writeLine(JSON.stringify({ id, ...question }));
    const ended = child.exited.then(() => {
      throw new LabError('machine-lacks', `the beacon has ended: ${child.lastError()}`, 'docker events shows why');
    });
    return Promise.race([answer, ended]).finally(() => this.#open.delete(id));
  }

  async stopBeacon(): Promise<void> {
    const beacon = this.#beacon;
    this.#beacon = null;
    if (beacon !== null) await (await this.#daemon.docker()).engine.removeContainer(beacon.id);
  }
}
