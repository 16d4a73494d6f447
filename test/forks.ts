// Replays recorded scenarios on a protocol with a planted error and finds those that show it: two values are committed
// in one slot, or a node has committed less than recorded at the end.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AnyProtocol } from '../node/contract.ts';
import { runScenario } from './scenario.ts';

function forks(conversation: string): boolean {
  const values = new Map<string, string>();
  for (const [, epoch, slot = '', id] of conversation.matchAll(/^ {2}commits (\d+)\.(\d+) (.+)$/gm)) {
    const value = `${epoch} ${id}`;
    if ((values.get(slot) ?? value) !== value) return true;
    values.set(slot, value);
  }
  return false;
}

/** Reads from the last `status` how many commands each node has committed. */
function committedAtEnd(conversation: string): readonly number[] {
  const [last = ''] = conversation.split(/^status$/m).slice(-1);
  return [...last.matchAll(/, committed (\d+)$/gm)].map(([, count]) => Number(count));
}

function isBehind(conversation: string, recorded: string): boolean {
  const expected = committedAtEnd(recorded);
  return committedAtEnd(conversation).some((count, index) => count < (expected[index] ?? 0));
}

/** Returns the names of the scenarios. One that leaves its recorded path before it shows the error does not count. */
function scenariosThat(
  protocol: AnyProtocol,
  show: (conversation: string, recorded: string) => boolean,
  exclude: readonly string[] = [],
): readonly string[] {
  const folder = join(import.meta.dirname, '../node/protocols/scenarios', protocol.name);
  return globSync('*.txt', { cwd: folder, exclude })
    .sort()
    .filter((scenario) => {
      try {
        const recorded = readFileSync(join(folder, scenario), 'utf8');
        return show(runScenario(protocol, recorded), recorded);
      } catch {
        return false;
      }
    });
}

export function forkingScenarios(protocol: AnyProtocol): readonly string[] {
  // Random plays are long, and show no single commits.
  return scenariosThat(protocol, forks, ['play*']);
}

/** Scenarios that fork although their record does not, or that leave a node behind. */
export function telltaleScenarios(protocol: AnyProtocol): readonly string[] {
  return scenariosThat(
    protocol,
    (conversation, recorded) => forks(conversation) !== forks(recorded) || isBehind(conversation, recorded),
  );
}
