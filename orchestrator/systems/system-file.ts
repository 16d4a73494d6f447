// A system of others as a file: how a member starts, what it is told of the others, and which client speaks to it. The
// checked file is stored in every plan, so that results need it no more.

import { z } from 'zod';
import { type ExperimentDocument, fail, failWith } from '../experiment/document.ts';
import { MAX_NODES, NAME } from '../experiment/schema.ts';
import { parseWritten, section } from '../experiment/sections.ts';
import { shown } from '../units.ts';
import { clientSchema } from './client-spec.ts';
import { filled, type Values, wordsOf } from './placeholders.ts';
import type { SystemSpec } from './spec.ts';

const text = z.string().min(1);
const command = z
  .union([text.transform(wordsOf), z.array(text)], {
    error: (issue) => `${shown(issue.input)} is no command\nwrite it on one line, or as a list of words`,
  })
  .refine((words) => words.length > 0, { error: 'no command\nbegin with the program' });
const option = z.union([text, z.number(), z.boolean()]);
/** What a member is told of each of the others. */
export const LIST_SHAPE = section({ each: text, join: z.string().default(',') });
const list = z.preprocess((input) => (typeof input === 'string' ? { each: input } : input), LIST_SHAPE);

const SHAPE = {
  system: z.string().refine((name) => NAME.test(name), {
    error: (issue) => `${shown(issue.input)} is not a name\nuse up to 40 of a-z, 0-9 and -`,
  }),
  summary: text.default('a system of your own'),
  /** Starts one member in the foreground, with its data folder as working folder. No shell reads it. */
  start: command.optional(),
  /** Files to write before each start, by path. */
  files: z.record(text, z.string()).default({}),
  env: z.record(text, z.string()).default({}),
  /** Each is a placeholder too; an experiment may give it another value. */
  options: z.record(z.string().regex(/^[a-z]\w*$/i), option).default({}),
  /** {members}: a text for each member; {others}: without the member itself; {members_so_far}: up to itself. */
  members: list.prefault('{id}={address}'),
  client: clientSchema,
  reads: z.enum(['majority', 'leader', 'sync', 'member']).default('majority'),
  /** At the end all members restart and every key is read, unless this is false. */
  durable: z.boolean().optional(),
  stop: z.enum(['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGKILL']).default('SIGTERM'),
  /** Prints the version, which is kept with the results. */
  version: command.optional(),
  /** What is measured, where that is not the program itself, such as a .jar. Its hash is kept with the results. */
  artifact: text.optional(),
  /** How people get the program. */
  install: text.optional(),
  /** Containers of it start the same command, unless startInImage has another one. */
  image: text.optional(),
  startInImage: command.optional(),
  /** Of the members of a cluster that already runs, for `lab run --attach`. */
  addresses: z.array(text).min(1).max(MAX_NODES).optional(),
};

export const SYSTEM_SCHEMA = section(SHAPE);

/** Placeholders that every member has. `data` is its folder, and `here` that of the system file. */
const OF_MEMBER = {
  id: 'n1',
  n: 1,
  address: '198.18.0.11',
  data: '/data',
  here: '/here',
  first: '198.18.0.11',
  rtt: 1,
  size: 5,
};
const OF_OTHERS = { members: '', others: '', members_so_far: '' };

/** Whether an experiment means a file by this name. */
export function isSystemPath(name: string): boolean {
  return name.includes('/') || /\.ya?ml$/.test(name);
}

export function isSystemFile({ data }: ExperimentDocument): boolean {
  return typeof data === 'object' && data !== null && !Array.isArray(data) && Object.hasOwn(data, 'system');
}

/** folder: the absolute path of the one that the file is in. Throws a LabError that names the place in the file. */
export function readSystem(document: ExperimentDocument, folder = ''): SystemSpec {
  const parsed = parseWritten(SYSTEM_SCHEMA, document.data);
  if (!parsed.success) failWith(document, parsed.error, (path) => path);
  const { system: name, start = [], ...rest } = parsed.data;
  const spec = { ...rest, start };
  if (start.length === 0 && spec.addresses === undefined)
    fail(
      document,
      ['start'],
      'missing: a command belongs here',
      'add it, or addresses for a cluster that already runs',
    );
  checkPlaceholders(document, spec);
  return placed({ name, ...spec }, folder);
}

/** Fills in {here}. Words of the command that begin with ./ and the paths of certificates begin there too. */
function placed(spec: SystemSpec, folder: string): SystemSpec {
  const here = (text: string) => text.replaceAll('{here}', folder);
  const beside = (word: string) => here(folder === '' ? word : word.replace(/^\.\//, '{here}/'));
  const inside = (texts: { readonly [name: string]: string }) =>
    Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, here(text)]));
  const path = (text: string | undefined) =>
    text === undefined || text.startsWith('/') ? text : `${folder}/${text.replace(/^\.\//, '')}`;
  const { client } = spec;
  const tls = 'tls' in client ? client.tls : undefined;
  const files = tls && { ...tls, ca: path(tls.ca), cert: path(tls.cert), key: path(tls.key) };
  const members = {
    start: spec.start.map(beside),
    startInImage: spec.startInImage?.map(beside),
    files: inside(spec.files),
    env: inside(spec.env),
  };
  return {
    ...spec,
    ...members,
    ...(folder !== '' && JSON.stringify(members).includes(folder) ? { here: folder } : {}),
    artifact: spec.artifact === undefined ? undefined : beside(spec.artifact),
    client: files === undefined ? client : ({ ...client, tls: files } as typeof client),
  };
}

function checkPlaceholders(document: ExperimentDocument, spec: Omit<SystemSpec, 'name'>): void {
  const options = Object.fromEntries(Object.keys(spec.options).map((name) => [name, 1]));
  const taken = Object.keys(options).find((name) => Object.hasOwn({ ...OF_MEMBER, ...OF_OTHERS, ...OWN }, name));
  if (taken !== undefined)
    fail(document, ['options', taken], `${taken} is a placeholder of the lab`, 'choose another name', true);
  const check = (template: string, path: readonly string[], known: Values) =>
    filled(template, known, (placeholder) =>
      fail(
        document,
        path,
        `there is no placeholder ${placeholder}`,
        placeholder.includes('failureDetection')
          ? 'use it under options, with a default: timeout: "{failureDetection or 1000}"'
          : `it has: ${Object.keys(known).join(', ')}; {rtt*10} and {max(rtt, 100)} count`,
      ),
    );
  const all = { ...OF_MEMBER, ...OF_OTHERS, ...options };
  check(spec.start.join(' '), ['start'], all);
  check((spec.startInImage ?? []).join(' '), ['startInImage'], all);
  for (const [path, content] of Object.entries(spec.files)) check(path + content, ['files', path], all);
  for (const [name, value] of Object.entries(spec.env)) check(value, ['env', name], all);
  check(spec.members.each, ['members'], { ...OF_MEMBER, ...options });
  for (const [name, value] of Object.entries(spec.options))
    check(String(value), ['options', name], { rtt: OF_MEMBER.rtt, size: OF_MEMBER.size, failureDetection: null });
}

/** Options that every system has: another program than the one that `start` names, and another image. */
export const OWN = { program: null, image: null };
