// Errors to plant in what runs the protocols of a node, each with the unit tests that notice it.

import type { Replacement } from '../planting.ts';

type NodePlant = Omit<Replacement, 'at'> & {
  readonly error: string;
  /** The file of the tests, and the beginning of the first one that fails. */
  readonly tests: string;
  readonly failing: string;
};

const CLIENTS = 'node/clients.test.ts';
const FORGOTTEN = 'node/forgotten-sessions.test.ts';
const POWER_FAILURE = 'node/host/power-failure.test.ts';

export const NODE_PLANTS: readonly NodePlant[] = [
  {
    error: 'entries of a failed flush are taken for durable because they can be read',
    file: '/node/host/disk.ts',
    from: 'if (durable < found.end) writeAll(fd, log.subarray(durable), size - durable, durable);',
    to: '',
    tests: POWER_FAILURE,
    failing: 'entries are durable before they are used ["append",0]',
  },
  {
    error: 'a durable record that went bad is taken for a torn tail',
    file: '/node/host/disk.ts',
    from: 'if (durable > found.end) {',
    to: 'if (durable > found.end + log.length) {',
    tests: POWER_FAILURE,
    failing: 'a bad last record is the torn tail of a flush only where it was never durable',
  },
  {
    error: 'the mark of the last life is forgotten before its log is durable again',
    file: '/node/host/disk.ts',
    from: 'const durable = durableBytes(settings.folder, identity) ?? 0;',
    to:
      'const durable = durableBytes(settings.folder, identity) ?? 0; ' +
      'new DurableMark(settings.folder).set(identity, found.end);',
    tests: POWER_FAILURE,
    failing: 'entries are durable before they are used ["append",1]',
  },
  {
    error: 'a compaction drops what was persisted after it began',
    file: '/node/host/disk.ts',
    from: 'for (const text of textsOf(queue.slice(compaction.covered))) compaction.since.push(text);',
    to: 'if (compaction.file !== null) compaction.since.push(...textsOf(queue));',
    tests: POWER_FAILURE,
    failing: 'whenever the power fails during a compaction',
  },
  {
    error: 'a compacted log takes flushes before its name is durable',
    file: '/node/host/compaction.ts',
    from: 'await finished((done) => fs.fsync(folderFd, done));',
    to: '',
    tests: POWER_FAILURE,
    failing: 'whenever the power fails during a compaction',
  },
  {
    error: 'a compacted log is used although a crash came before its first flush',
    file: '/node/host/compaction.ts',
    from: 'return first?.sequence === 1 && recordAt(log, first.end)?.sequence === 2;',
    to: 'return first?.sequence === 1;',
    tests: POWER_FAILURE,
    failing: 'whenever the power fails during a compaction',
  },
  {
    error: 'the folder above a new one is not flushed',
    file: '/node/host/durable-folder.ts',
    from: 'syncFolder(above);',
    to: '',
    tests: POWER_FAILURE,
    failing: 'the name of a new log is durable before anything in it is reported',
  },
  {
    error: 'only the folders that this life has made are flushed',
    file: '/node/host/durable-folder.ts',
    from: 'syncFolder(above);',
    to: 'if (!existed) syncFolder(above);',
    tests: POWER_FAILURE,
    failing: 'a folder that a killed life has made is not taken for durable',
  },
  {
    error: 'the new count of lives is not durable under its name',
    file: '/node/host/compose-config.ts',
    from: 'syncFolder(folder);',
    to: '',
    tests: POWER_FAILURE,
    failing: 'the count of lives is durable before a life begins',
  },
  {
    error: 'a command is forgotten with the last client that waits for it, though its entry may be committed',
    file: '/node/clients.ts',
    from: "if (waiting.mayHappen || waiting.at !== 'parked') this.#remember(id);",
    to: '',
    tests: CLIENTS,
    failing: 'a retry is not told that a command failed whose entry may still be committed',
  },
  {
    error: 'only the first retry is told that the outcome is unknown',
    file: '/node/clients.ts',
    from: "if (reply.outcome === 'unknown') this.#remember(waiting.command.id);",
    to: 'this.#unsettled.delete(waiting.command.id);',
    tests: CLIENTS,
    failing: 'a retry is not told that a command failed whose entry may still be committed',
  },
  {
    error: 'commands that other nodes have forwarded wait for ever',
    file: '/node/clients.ts',
    from: 'return oldest?.origins.has(null) === false && this.#waiting.delete(oldest.command.id);',
    to: 'return oldest === undefined;',
    tests: CLIENTS,
    failing: 'commands of other nodes that nothing settles do not keep clients out',
  },
  {
    error: 'a retry of a forgotten session is applied again',
    file: '/node/kv.ts',
    from: 'if (last === undefined && this.#forgotten.has(parts.session)) return null;',
    to: '',
    tests: FORGOTTEN,
    failing: 'a retry after 100,000 other sessions is not applied again',
  },
  {
    error: 'a snapshot lacks the forgotten sessions',
    file: '/node/kv.ts',
    from: 'this.#forgotten.restore(forgotten);',
    to: 'this.#forgotten.restore(undefined);',
    tests: FORGOTTEN,
    failing: 'whatever clients repeat, each command is applied once at most',
  },
  {
    error: 'a forgotten session with a lower number lowers the bound for new ones',
    file: '/node/forgotten-sessions.ts',
    from: 'highest < number)',
    to: 'highest !== number)',
    tests: FORGOTTEN,
    failing: 'whatever clients repeat, each command is applied once at most',
  },
  {
    error: 'numbers do not tell new sessions from forgotten ones',
    file: '/node/forgotten-sessions.ts',
    from: 'return number <= highest && placesOf',
    to: 'return placesOf',
    tests: FORGOTTEN,
    failing: 'a higher number at the end makes a new session',
  },
];
