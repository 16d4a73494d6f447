// What the agent does for its lab: it conducts runs and live clusters as the lab would on this machine. Planning and
// judging stay with the lab, so no plug-in is loaded into the process that has the daemon's socket.

import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { tc } from '../../../netem/shell/tc.ts';
import { userspace } from '../../../netem/shell/userspace.ts';
import { assert } from '../../../node/assert.ts';
import { findEndpoint } from '../docker/endpoint.ts';
import { connectDocker, type Engine } from '../docker/engine.ts';
import { NearDaemon } from '../docker/near-daemon.ts';
import { LiveCluster } from '../live-cluster/live-cluster.ts';
import { MachineWork } from '../machines/machine-work.ts';
import { Part } from '../machines/part.ts';
import { readMachine } from '../results/environment.ts';
import { LineFile } from '../run/event-file.ts';
import { asLabError } from '../run/stage.ts';
import { type Calls, EVENTS, type Greeting, type Job, type Note, SENT, VOLUME } from './protocol.ts';

export const RUN_FOLDER = `${VOLUME}/run`;
const POLL_MS = 50;

type Tell = (note: Note) => void;
export type Handlers = {
  readonly [Name in keyof Calls]: (question: Calls[Name][0], tell: Tell) => Promise<Calls[Name][1]> | Calls[Name][1];
};

export class AgentWork implements Handlers {
  readonly #name: string;
  readonly #stop = { requested: false };
  #greeted: { readonly engine: Engine; readonly daemon: NearDaemon; readonly machine: MachineWork } | null = null;
  #listener: { readonly tell: Tell; readonly end: () => void } | null = null;
  #part: Part | null = null;
  #held: LiveCluster | null = null;

  /** name: that of the agent's container. */
  constructor(name: string) {
    this.#name = name;
  }

  async greet({ url, image, choice }: Calls['greet'][0]): Promise<Greeting | null> {
    let mounts: Greeting['mounts'] = {};
    // A path outside the volume is one of the client. Containers see its copy there, so plans need no translation.
    const hostPath = (path: string) =>
      join(mounts[VOLUME] ?? '', (path.startsWith(`${VOLUME}/`) ? path : SENT + path).slice(VOLUME.length));
    let engine: Engine;
    try {
      engine = await connectDocker({ ...findEndpoint(), url }, hostPath);
      mounts = await engine.mountsOf(this.#name);
    } catch {
      return null;
    }
    const daemon = new NearDaemon(() => Promise.resolve({ engine, image }), choice);
    const machine = new MachineWork(daemon, (note) => this.#listener?.tell({ type: 'machine', note }));
    this.#greeted = { engine, daemon, machine };
    return { machine: readMachine(), mounts };
  }

  ping(): void {}

  stop(): void {
    this.#stop.requested = true;
  }

  async chooseShaper(asked: string): Promise<Calls['chooseShaper'][1]> {
    const { daemon } = this.#docker;
    return { ...(await daemon.runner([]).chooseShaper(asked)), tcAccess: daemon.tcAccess };
  }

  async run(job: Calls['run'][0], tell: Tell): Promise<void> {
    const runner = this.#docker.daemon.runner(prepare(job));
    // A runner cannot wait for a slow connection, and its events may not fit into memory.
    const events = new LineFile(join(RUN_FOLDER, EVENTS));
    try {
      await runner[job.purpose](job.plan, {
        folder: RUN_FOLDER,
        stop: this.#stop,
        emit: (event) => events.write(event),
        progress: (text, share) => tell({ type: 'progress', text, share }),
        reached: (phase) => tell({ type: 'reached', phase }),
        began: (unixMs) => tell({ type: 'began', agoMs: Date.now() - unixMs }),
        ...(job.live ? { live: (event) => tell({ type: 'live', event }) } : {}),
      });
    } finally {
      events.close();
    }
  }

  async hold(job: Calls['hold'][0], tell: Tell): Promise<void> {
    const { engine, daemon } = this.#docker;
    const { name, plan, token } = job;
    // Docker lets no container join a network while it is in this one.
    await engine.disconnect(this.#name, 'none');
    this.#held = await LiveCluster.open({
      name,
      plan,
      setup: { folder: RUN_FOLDER, plugins: prepare(job), token },
      open: (setup) => daemon.open(plan, setup, { guest: this.#name }),
      shaper: plan.shaper === tc.name ? tc : userspace,
      say: (line) => tell({ type: 'said', line }),
    });
    tell({ type: 'reached', phase: 'released' });
    while (!this.#stop.requested) await sleep(POLL_MS);
    await this.#held.close();
  }

  readonly status: Handlers['status'] = () => this.#cluster.status();
  readonly submit: Handlers['submit'] = ({ op, at }) => this.#cluster.submit(op, at);
  readonly fault: Handlers['fault'] = ({ words, planned }) => this.#cluster.fault(words, planned);
  readonly heal: Handlers['heal'] = () => this.#cluster.heal();

  listen(_question: null, tell: Tell): Promise<void> {
    this.#listener?.end();
    tell({ type: 'reached', phase: 'placed' });
    return new Promise((end) => {
      this.#listener = { tell, end };
    });
  }

  readonly machine: Handlers['machine'] = ({ name, question }) => this.#docker.machine[name](question as never);

  async openPart(job: Calls['openPart'][0]): Promise<Calls['openPart'][1]> {
    const { daemon, machine } = this.#docker;
    this.#part = await Part.open(await daemon.docker(), {
      ...job,
      plugins: prepare(job),
      folder: join(RUN_FOLDER, 'work'),
      offsetMs: () => machine.offsetMs,
      tell: (note) => this.#listener?.tell({ type: 'machine', note }),
      live: (event) => this.#listener?.tell({ type: 'live', event }),
    });
    return this.#part.opened;
  }

  async part({ name, question }: Calls['part'][0]): Promise<unknown> {
    assert(this.#part !== null, 'the agent holds no part of a run');
    try {
      return await this.#part[name](question as never);
    } catch (error) {
      throw asLabError(error);
    }
  }

  get #docker() {
    assert(this.#greeted !== null, 'the agent was not greeted');
    return this.#greeted;
  }

  get #cluster(): LiveCluster {
    assert(this.#held !== null, 'the agent holds no cluster');
    return this.#held;
  }
}

/** Gives a job an empty folder and its secrets. Returns the paths of its plug-ins. */
function prepare({ plugins, secrets }: Job): readonly string[] {
  rmSync(RUN_FOLDER, { recursive: true, force: true });
  mkdirSync(RUN_FOLDER);
  Object.assign(process.env, secrets);
  return plugins.map((path) => SENT + path);
}
