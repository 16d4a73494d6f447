// One of the machines of --machines, as the lab sees it: its daemon and its agent. Errors begin with its name.

import { isIPv4 } from 'node:net';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { Agent } from '../agent/agent.ts';
import type { Channel } from '../agent/channel.ts';
import type { Job } from '../agent/protocol.ts';
import { AgentRunner } from '../agent/runner.ts';
import { contextNames, type Endpoint, findEndpoint } from '../docker/endpoint.ts';
import { connectDocker, type Engine } from '../docker/engine.ts';
import type { DockerChoice } from '../docker/near-daemon.ts';
import { tellProgress } from '../docker/progress.ts';
import { reachDocker } from '../docker/reach.ts';
import type { BeaconCalls } from './beacon-protocol.ts';
import type { MachineCalls, PartCalls } from './protocol.ts';

const MOST_MACHINES = 64;

/** address: at which the others reach it; null: it is to be found. */
export type MachineSpec = { readonly name: string; readonly endpoint: Endpoint; readonly address: string | null };

/** Reads `m1,me@m2,m3=10.0.0.3`. Throws a LabError. */
export function readMachines(list: string, contexts: readonly string[] = contextNames()): readonly MachineSpec[] {
  const refuse = (problem: string, remedy: string) =>
    new LabError('bad-command-line', `--machines: ${problem}`, remedy);
  const specs = list.split(',').map((text): MachineSpec => {
    const [target = '', address = null, ...more] = text.trim().split('=');
    if (address !== null && (!isIPv4(address) || more.length > 0))
      throw refuse(`${JSON.stringify(address)} is no IPv4 address`, 'write it as m1=10.0.0.1');
    if (target === 'default' || contexts.includes(target))
      return {
        name: target,
        address,
        endpoint: findEndpoint({ ...process.env, DOCKER_HOST: '', DOCKER_CONTEXT: target }),
      };
    // Results name no users.
    const [, name] = /^(?:ssh:\/\/)?(?:\w[\w.-]*@)?(\w[\w.-]*)(?::\d{1,5})?$/.exec(target) ?? [];
    if (name === undefined)
      throw refuse(
        `${JSON.stringify(target.replace(/:[^/]*@/, ':…@'))} is neither a Docker context nor a host`,
        'name contexts of docker context ls, or hosts for ssh as user@host:port, with commas between them',
      );
    return { name, address, endpoint: findEndpoint({ DOCKER_HOST: `ssh://${target.replace('ssh://', '')}` }) };
  });
  const twice = specs.find(({ name }, index) => specs.findIndex((spec) => spec.name === name) < index);
  if (twice !== undefined) throw refuse(`${twice.name} is given twice`, 'name each machine once');
  if (specs.length > MOST_MACHINES) throw refuse(`${specs.length} are too many`, `name at most ${MOST_MACHINES}`);
  return specs;
}

export function named(name: string, error: unknown): unknown {
  if (!(error instanceof LabError) || error.message.startsWith(`${name}: `)) return error;
  return new LabError(error.code, `${name}: ${error.message}`, error.hint, error.cause);
}

/** Waits for all, so that nothing is still under way when the caller cleans up, and rejects with the first error. */
export async function onEach<M extends { readonly name: string }, T>(
  machines: readonly M[],
  work: (machine: M, index: number) => Promise<T>,
): Promise<T[]> {
  const results = await Promise.allSettled(machines.map(async (machine, index) => work(machine, index)));
  return results.map((result, index) => {
    if (result.status === 'rejected') throw named(machines[index]?.name ?? '', result.reason);
    return result.value;
  });
}

export type Daemon = MachineSpec & { readonly engine: Engine };

export function connectDaemons(specs: readonly MachineSpec[]): Promise<readonly Daemon[]> {
  return onEach(specs, async (spec) => ({ ...spec, engine: await connectDocker(spec.endpoint) }));
}

export class Machine {
  readonly name: string;
  readonly spec: MachineSpec;
  readonly engine: Engine;
  readonly #agents: AgentRunner;
  #agent: Agent;

  /** Builds the images there if they are missing, and starts an agent. plugins: absolute paths. */
  static async open(spec: MachineSpec, plugins: readonly string[], choice: DockerChoice): Promise<Machine> {
    const reached = await reachDocker(spec.endpoint, (line) => tellProgress(`${spec.name}: ${line}`));
    const agents = new AgentRunner(reached, plugins, choice);
    return new Machine(spec, reached.engine, agents, await agents.living());
  }

  private constructor(spec: MachineSpec, engine: Engine, agents: AgentRunner, agent: Agent) {
    this.name = spec.name;
    this.spec = spec;
    this.engine = engine;
    this.#agents = agents;
    this.#agent = agent;
  }

  get agent(): Agent {
    return this.#agent;
  }

  get channel(): Channel {
    return this.#agent.channel;
  }

  /** Sends what the plan needs, to a new agent if the last one has ended. */
  async prepare(plan: Plan, say: (line: string) => void): Promise<Job> {
    const { job, ...agent } = await this.#agents.prepare(
      plan,
      say,
      Object.values(plan.machines?.nodes ?? {}).includes(this.name),
    );
    this.#agent = agent;
    return job;
  }

  call<Name extends keyof MachineCalls>(name: Name, question: MachineCalls[Name][0]): Promise<MachineCalls[Name][1]> {
    return this.#named(this.channel.call('machine', { name, question }));
  }

  askBeacon<Name extends keyof BeaconCalls>(name: Name, question: BeaconCalls[Name][0]): Promise<BeaconCalls[Name][1]> {
    return this.#named(this.call('askBeacon', { name, question }));
  }

  askPart<Name extends keyof PartCalls>(name: Name, question: PartCalls[Name][0]): Promise<PartCalls[Name][1]> {
    return this.#named(this.channel.call('part', { name, question }));
  }

  async #named<T>(answer: Promise<unknown>): Promise<T> {
    try {
      return (await answer) as T;
    } catch (error) {
      throw named(this.name, error);
    }
  }
}
