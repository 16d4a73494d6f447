// Plans a live cluster, and each fault that is typed for it, as an experiment would be planned.

import type { Registry } from '../../builtins.ts';
import { LabError } from '../../errors.ts';
import type { ExperimentDocument } from '../../experiment/document.ts';
import { experimentOf } from '../../experiment/experiment.ts';
import { readFaultWords, withFaults } from '../../experiment/fault-text.ts';
import { makePlans } from '../../experiment/plan.ts';
import type { Plan, Runner } from '../../kinds.ts';
import { filesBeside } from '../experiment-files.ts';

/** How long links with a schedule keep changing, since a live cluster has no planned end. */
const LINKS_CHANGE_FOR = '6h';

export class ClusterPlanner {
  readonly #name: string;
  readonly #document: ExperimentDocument;
  readonly #registry: Registry;
  readonly #runner: Runner;
  #shaped: { readonly shaper?: string } = {};
  #faults = 0;

  /** document: an experiment with one protocol and no faults. */
  constructor(name: string, document: ExperimentDocument, registry: Registry, runner: Runner) {
    this.#name = name;
    this.#document = document;
    this.#registry = registry;
    this.#runner = runner;
  }

  /** Later plans are for this shaper instead of the runner's usual one. */
  shapeBy(shaper: string): void {
    this.#shaped = { shaper };
  }

  cluster(): Plan {
    const plan = this.#plan(this.#document, '1');
    if (plan.schedule.length > 0)
      throw new LabError(
        'bad-command-line',
        'a cluster to play with has no faults of its own',
        'leave them out, and type lab fault in another terminal',
      );
    if (plan.linkSchedule === undefined) return plan;
    const shorter = this.#document.with(['run', 'measure'], LINKS_CHANGE_FOR, 'lab cluster');
    const { linkSchedule = plan.linkSchedule } = this.#plan(shorter, '1');
    return { ...plan, linkSchedule };
  }

  /** words: as typed after `lab fault`. */
  fault(words: readonly string[]): Plan['schedule'] {
    try {
      const asked = readFaultWords(words);
      const document = withFaults(this.#document, [asked], [`lab fault ${words.join(' ')}`]);
      const { schedule, system } = this.#plan(document, `1.${this.#faults++}`);
      if (system !== undefined && asked['disk'] === 'lose-unsynced')
        throw new LabError(
          'not-supported',
          `the lab cannot drop the unsynced writes of ${system.name}`,
          'leave disk out: the crash is then SIGKILL, which they survive in the page cache',
        );
      return schedule;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // The user typed only one fault, and its name is in the origin.
      const message = error.message.replace(`: faults.0.${words[0]}: `, ': ').replace(': faults.0.', ': ');
      throw new LabError(error.code, message, error.hint, error);
    }
  }

  #plan(document: ExperimentDocument, seed: string): Plan {
    const plans = makePlans(experimentOf(document, this.#registry, filesBeside(document.file)), {
      runner: this.#runner.name,
      ...this.#shaped,
      // Without a load, no fault can change it.
      supports: new Set([...this.#runner.supports].filter((type: string) => type !== 'load')),
      seed,
      leader: 'elected',
    });
    const [plan] = plans;
    if (plan === undefined || plans.length > 1)
      throw new LabError(
        'bad-command-line',
        `the cluster ${this.#name} would be ${plans.length} clusters`,
        'give one protocol, and no sweep',
      );
    return plan;
  }
}
