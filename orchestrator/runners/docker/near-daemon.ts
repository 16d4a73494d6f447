// A Docker daemon that shares the clock and the files of this process, which is the lab or its agent. What the daemon
// offers is found once for all runs.

import { tc } from '../../../netem/shell/tc.ts';
import { userspace } from '../../../netem/shell/userspace.ts';
import { assert } from '../../../node/assert.ts';
import type { Plan, Runner } from '../../kinds.ts';
import type { Cluster, ClusterSetup } from '../cluster/cluster.ts';
import { createRealtimeRunner } from '../run/realtime-runner.ts';
import type { TrialSite } from '../run/shaper-choice.ts';
import { type Docker, LIMITS, openContainers } from './cluster.ts';
import { labelsOf } from './owner.ts';
import { containerUser } from './shared-files.ts';
import { type Block, DEFAULT_POOL, readPool } from './subnets.ts';
import { kernelOf, type TcAccessName, TC_ACCESSES } from './tc-access.ts';
import { openTrial } from './trial.ts';

/**
 * pool: the addresses for networks of runs. tcAccess: how tc gets into containers; absent: the first way that works.
 */
export type DockerChoice = { readonly pool?: string | undefined; readonly tcAccess?: TcAccessName | undefined };
/** A daemon, and the image of the nodes on it. say: tells the user what happens there. */
export type Reached = Pick<Docker, 'engine' | 'image'> & { readonly say: (line: string) => void };

export class NearDaemon {
  readonly #pool: Block;
  readonly #reach: () => Promise<Omit<Reached, 'say'>>;
  readonly #tcAccesses: readonly TcAccessName[];
  #found: Docker | null = null;

  constructor(reach: () => Promise<Omit<Reached, 'say'>>, { pool = DEFAULT_POOL, tcAccess }: DockerChoice) {
    this.#reach = reach;
    this.#pool = readPool(pool);
    this.#tcAccesses = tcAccess === undefined ? TC_ACCESSES : [tcAccess];
  }

  /** null: no way works, or none was tried yet. */
  get tcAccess(): TcAccessName | null {
    return this.#found?.tcAccess?.name ?? null;
  }

  /** Its methods reject with NotShared when the daemon turns out not to be near. plugins: absolute paths. */
  runner(plugins: readonly string[]): Runner & Required<Pick<Runner, 'chooseShaper'>> {
    const runner = createRealtimeRunner({
      name: 'docker',
      summary:
        'one container for each node on a Docker daemon, here or elsewhere, in a network of their own, links shaped ' +
        'by tc in the kernel',
      plugins,
      shapers: [tc, userspace],
      openTrial: () => this.#openTrial(),
      // The trial reports what is missing.
      probe: () => Promise.resolve({ ok: true }),
      open: (plan, setup) => this.open(plan, setup),
      freePorts: false,
      supports: ['limit', 'detach', 'attach'],
    });
    return runner as Required<Runner>;
  }

  async open(plan: Plan, setup: ClusterSetup, guest: Pick<Docker, 'guest'> = {}): Promise<Cluster> {
    return (await openContainers({ ...(await this.docker()), ...guest }, this.#pool, plan, setup)).cluster;
  }

  async docker(): Promise<Docker> {
    if (this.#found === null) await (await this.#openTrial()).close();
    assert(this.#found !== null, 'the daemon was not looked at');
    return this.#found;
  }

  async #openTrial(): Promise<TrialSite> {
    const { engine, image } = await this.#reach();
    const user = containerUser((await engine.describe()).rootless);
    const labels = labelsOf('trial');
    const trial = await openTrial(engine, { image, user, labels, limits: LIMITS, tcAccesses: this.#tcAccesses });
    this.#found = { engine, image, user, tcAccess: 'tcAccess' in trial ? trial.tcAccess : null };
    const entering =
      'tcAccess' in trial
        ? Promise.resolve(trial.tcAccess.enter(trial.inside))
        : Promise.reject(new Error(trial.missing));
    const kernel = kernelOf(entering, { device: 'lo', sources: {}, addresses: {} }, null);
    return {
      site: { id: 'trial', address: '127.0.0.1', control: () => Promise.resolve(), kernel },
      close: async () => {
        await entering.then(
          (entrance) => entrance.close(),
          () => undefined,
        );
        // Nothing waits for its end. `lab clean` removes a container that the daemon did not.
        void trial.close().catch(() => undefined);
      },
    };
  }
}
