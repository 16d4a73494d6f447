// The runner `docker`: the nodes and the load generator are containers. This process conducts them where the daemon
// shares its clock and files (near-daemon.ts); elsewhere an agent beside the daemon does (../agent). engine.ts talks to
// the daemon, and ../machines has the runner for several.

import type { Runner } from '../../kinds.ts';
import type { AgentRunner } from '../agent/runner.ts';
import { type DockerChoice, NearDaemon, type Reached } from './near-daemon.ts';
import { isKnownFar, reachDocker } from './reach.ts';
import { NotShared } from './trial.ts';

type Conductor = Pick<AgentRunner, 'chooseShaper' | 'run' | 'certify'>;

/** plugins: absolute paths. */
export function createDockerRunner(plugins: readonly string[] = [], choice: DockerChoice = {}): Runner {
  let reached: Reached | null = null;
  const reach = async () => (reached ??= await reachDocker());
  const near = new NearDaemon(reach, choice).runner(plugins);
  let far: Conductor | null = null;
  const conduct = async <T>(work: (conductor: Conductor) => Promise<T>): Promise<T> => {
    if (far === null && !(await isKnownFar((await reach()).engine))) {
      try {
        return await work(near);
      } catch (error) {
        if (!(error instanceof NotShared)) throw error;
      }
    }
    const { AgentRunner } = await import('../agent/runner.ts');
    far ??= new AgentRunner(await reach(), plugins, choice);
    return work(far);
  };
  return {
    ...near,
    chooseShaper: (asked) => conduct((conductor) => conductor.chooseShaper(asked)),
    run: (plan, context) => conduct((conductor) => conductor.run(plan, context)),
    certify: (plan, context) => conduct((conductor) => conductor.certify(plan, context)),
  };
}
