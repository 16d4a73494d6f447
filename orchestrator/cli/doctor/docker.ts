// What `lab doctor` says about the Docker daemon in use, and about that of every other context.

import { formatMs } from '../../format/figures.ts';
import { contextNames, type Endpoint, findEndpoint, usualSockets } from '../../runners/docker/endpoint.ts';
import { connectDocker } from '../../runners/docker/engine.ts';
import { type ContainerFacts, examineContainers, roundTripMs } from '../../runners/docker/examine.ts';
import { isKnownFar } from '../../runners/docker/reach.ts';
import { type Finding, findingOf, ok } from './finding.ts';

function endpointOf(context?: string): Endpoint {
  return findEndpoint(
    context === undefined ? process.env : { ...process.env, DOCKER_HOST: '', DOCKER_CONTEXT: context },
  );
}

/** null: it cannot be used, which its own line says. */
function urlOf(context?: string): string | null {
  try {
    return endpointOf(context).url;
  } catch {
    return null;
  }
}

/** The contexts whose daemon is not the one in use. To Docker, `default` means DOCKER_HOST where that is set. */
export function otherContexts(): readonly string[] {
  const usual = usualSockets().length > 0 && !process.env['DOCKER_HOST'] ? ['default'] : [];
  return [...usual, ...contextNames()].filter((name) => urlOf(name) === null || urlOf(name) !== urlOf());
}

/** Without a context: the daemon in use. */
export async function examineDocker(context?: string): Promise<Finding> {
  try {
    const engine = await connectDocker(endpointOf(context));
    const { version, rootless, desktop, cgroup } = await engine.describe();
    const server = `server ${version}${desktop ? ', Docker Desktop' : ''}${rootless ? ', rootless' : ''}`;
    const trip = `round trip ${formatMs(await roundTripMs(engine))} ms`;
    const inside = wordsOf(await examineContainers(engine), await isKnownFar(engine));
    return ok(`${server}, cgroup ${cgroup}, at ${engine.url}, ${trip}; ${inside}`);
  } catch (error) {
    return findingOf(error);
  }
}

function wordsOf(facts: ContainerFacts | null, isFar: boolean): string {
  if (facts === null) return 'netem, clock and files are tried once lab image build has run';
  const { netem, sameClock, sameFiles } = facts;
  return (
    `${netem ? 'netem' : 'no netem'}, ${sameClock ? 'the same' : 'another'} clock, ` +
    `${sameFiles ? 'shared' : 'no shared'} files: runs ${sameClock && sameFiles && !isFar ? 'need no' : 'use an'} agent`
  );
}
