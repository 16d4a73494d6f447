// Runs plans through an agent. The plan and its files go there; progress comes back at once, and events and logs when
// the run has ended. Whoever judges and stores them sees no difference from a run on this machine.

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { tc } from '../../../netem/shell/tc.ts';
import type { Plan, RunContext, ShaperChoice } from '../../kinds.ts';
import type { DockerChoice, Reached } from '../docker/near-daemon.ts';
import { tellProgress } from '../docker/progress.ts';
import { findSystemImage } from '../docker/system-image.ts';
import { readEvents } from '../run/event-file.ts';
import { belongingsOf } from '../systems/clients/secrets.ts';
import { type Agent, startAgent } from './agent.ts';
import { readArchive, writeArchive } from './archive.ts';
import { neededFiles } from './needed-files.ts';
import { EVENTS, type Job, type Note, SENT } from './protocol.ts';

const POLL_MS = 50;
/** After so many events the sinks and the channel get their turn. */
const EVENTS_PER_TURN = 20_000;

export class AgentRunner {
  readonly #reached: Reached;
  readonly #plugins: readonly string[];
  readonly #choice: DockerChoice;
  readonly #sent = new Set<string>();
  #agent: Agent | null = null;

  /** plugins: absolute paths. */
  constructor(reached: Reached, plugins: readonly string[], choice: DockerChoice) {
    this.#reached = reached;
    this.#plugins = plugins;
    this.#choice = choice;
  }

  async chooseShaper(asked: string): Promise<ShaperChoice> {
    const { tcAccess, ...choice } = await (await this.living()).channel.call('chooseShaper', asked);
    const links = choice.shaper === tc.name ? `by tc (${tcAccess})` : 'in user space';
    tellProgress(`through an agent beside the daemon at ${this.#reached.engine.url}, links ${links}`);
    return choice;
  }

  run(plan: Plan, context: RunContext): Promise<void> {
    return this.#conduct('run', plan, context);
  }

  certify(plan: Plan, context: RunContext): Promise<void> {
    return this.#conduct('certify', plan, context);
  }

  /** Returns an agent that has all that the plan needs. */
  async prepare(plan: Plan, say: (line: string) => void, hasMembers = true): Promise<Agent & { readonly job: Job }> {
    const { system } = plan;
    const needed = neededFiles(this.#plugins, system);
    if (system !== undefined && hasMembers) await findSystemImage(this.#reached.engine, system, plan.options);
    const agent = await this.living();
    const files = needed.filter((file) => !this.#sent.has(file));
    if (files.length > 0) {
      say(`sending ${files.length === 1 ? '1 file' : `${files.length} files`} to the agent`);
      await agent.channel.upload(SENT, (to) => writeArchive('/', files, to));
      for (const file of files) this.#sent.add(file);
    }
    const secrets = system === undefined ? {} : belongingsOf(system.client).env;
    return { ...agent, job: { plan, plugins: this.#plugins, secrets } };
  }

  /** A long check between two runs keeps this process from answering, and its agent then ends. */
  async living(): Promise<Agent> {
    await this.#agent?.channel.call('ping', null).catch(() => {
      this.#agent = null;
      this.#sent.clear();
    });
    return (this.#agent ??= await startAgent(this.#reached, { choice: this.#choice }));
  }

  async #conduct(purpose: 'run' | 'certify', plan: Plan, context: RunContext): Promise<void> {
    const { channel, machine, job } = await this.prepare(plan, (line) => context.progress(line, 0));
    context.ranOn?.(machine);
    const watch = setInterval(() => {
      if (!context.stop.requested) return;
      clearInterval(watch);
      channel.call('stop', null).catch(() => undefined);
    }, POLL_MS);
    const fetchResults = async () => {
      const events = join(context.folder, EVENTS);
      try {
        await channel.download((from) => readArchive(from, context.folder, isOfRun));
        await emitAll(events, context);
      } finally {
        rmSync(events, { force: true });
      }
    };
    try {
      await channel.call('run', { ...job, purpose, live: context.live !== undefined }, (note) => pass(note, context));
    } catch (error) {
      // What made the run fail may make this fail too.
      await fetchResults().catch(() => undefined);
      throw error;
    } finally {
      clearInterval(watch);
    }
    await fetchResults();
  }
}

/** The plan, the figures and the verdicts beside these are written only by this process. */
function isOfRun(name: string): boolean {
  return name === EVENTS || /^(work|logs)\//.test(name);
}

async function emitAll(file: string, { emit }: RunContext): Promise<void> {
  let count = 0;
  for (const event of readEvents(file)) {
    emit(event);
    if (++count % EVENTS_PER_TURN === 0) await nextTurn();
  }
}

function pass(note: Note, context: RunContext): void {
  if (note.type === 'progress') context.progress(note.text, note.share);
  else if (note.type === 'reached') context.reached?.(note.phase);
  else if (note.type === 'began') context.began?.(Date.now() - note.agoMs);
  else if (note.type === 'live') context.live?.(note.event);
}
