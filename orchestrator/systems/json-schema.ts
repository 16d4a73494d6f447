// The JSON Schema of a system file, for completion and early warnings in editors. Only the lab itself decides what is
// valid.

import { describeKeys, type JsonSchema, type Part, propertiesOf, schemaOf } from '../experiment/json-schema.ts';
import { CLIENT_SHAPES } from './client-spec.ts';
import { LIST_SHAPE, SYSTEM_SCHEMA } from './system-file.ts';

const KEYS: { readonly [path: string]: string } = {
  system: 'its name in commands and results: up to 40 of a-z, 0-9 and -',
  summary: 'what lab list says of it',
  start:
    'starts one member in the foreground, in its data folder; a line, or a list of words, which no shell reads; ' +
    '{id}, {n} (from 1), {address}, {data} (its folder), {here} (the folder of this file), {first} (the address of ' +
    'the first), {size}, {rtt} (the largest round trip in ms, also {rtt*10} and {max(rtt, 100)}), {members}, ' +
    '{others}, {members_so_far}, and each option',
  files: 'texts to write before each start, by path, with the same placeholders',
  env: 'environment variables of the members, with the same placeholders',
  options:
    'more placeholders with their defaults; an experiment changes them: protocols: [{ NAME: { option: value } }]. ' +
    'A default may use {rtt}, {size} and the failure detection time of the experiment in ms, with a value for ' +
    'experiments that set none: {round(failureDetection*0.1) or 100}',
  members: 'what {members} says of each member; { each: …, join: … } names what stands between them',
  client: 'how clients speak to it: a name, or { kind: name, … }',
  reads:
    'what a read waits for: a majority; a word with the leader; the leader, until its last write is committed ' +
    '(sync); or only the member that is asked',
  durable: 'false: members keep nothing on a disk, so a run does not end with a restart after which every key is read',
  stop: 'the signal that ends a member in order',
  version: 'prints the version, which is kept with the results',
  artifact: 'the file that is measured, where it is not the program itself; its hash is kept with the results',
  install: 'what people are told when the program is missing',
  image: 'the image of its members in containers',
  startInImage: 'the command in that image, where it is another one; it replaces the entrypoint',
  addresses: 'of the members of a cluster that already runs, for lab run --attach',
};

const TLS = 'speak TLS: {} or paths beside the system file';
const CLIENT_KEYS: { readonly [path: string]: string } = {
  kind: 'which client',
  port: 'where every member serves clients',
  monitor: 'the port of its HTTP monitoring, which tells who leads',
  user: 'who logs in',
  password: '{ env: NAME }: the environment variable that has it, so that no result does',
  token: '{ env: NAME }: the environment variable that has it',
  tls: TLS,
  'tls.ca': 'certificates to trust; absent: those of Node.js',
  'tls.cert': 'the certificate of clients',
  'tls.key': 'its key',
  'tls.name': 'the name in the certificates of the members, if it is not their address',
  get: 'reads {key}',
  'get.value': 'where the value is in a JSON answer, such as node.value; absent: it is the whole answer',
  'get.absent': 'the status for a key that was never written',
  put: 'writes {value}',
  cas: 'writes {value} if {expect} is there; {expect} is empty where no value may be',
  'cas.mismatch': 'the status when another value was there',
  append: 'appends {value}',
  leader: 'asks who leads; absent: no fault can strike the leader, and figures that need one are left out',
  'leader.id': 'where the {id} of the leader is in a JSON answer; absent: it is the whole answer',
  'leader.epoch': 'where its term is, a number that grows',
  refused: 'statuses after which a command certainly did not happen; after any other error it may have',
  headers: 'headers of every request',
};
for (const name of ['get', 'put', 'cas', 'append', 'leader'])
  Object.assign(CLIENT_KEYS, {
    [`${name}.request`]: 'a method and a path, such as GET /kv/{key}',
    [`${name}.body`]: 'a text, or a mapping that is sent as JSON',
  });

/** The schema of each kind of client. */
export function clientJsonSchemas(): { readonly [kind: string]: JsonSchema } {
  return Object.fromEntries(
    Object.entries(CLIENT_SHAPES).map(([kind, shape]) => {
      const schema = schemaOf(shape);
      describeKeys(propertiesOf(schema), CLIENT_KEYS);
      return [kind, schema];
    }),
  );
}

export function systemJsonSchema(): JsonSchema {
  const schema = schemaOf(SYSTEM_SCHEMA);
  const properties = propertiesOf(schema);
  const clients = clientJsonSchemas();
  const set = (name: string, ...anyOf: readonly Part[]) => {
    properties[name] = { ...(name === 'members' ? { default: '{id}={address}' } : {}), anyOf };
  };
  set('client', { enum: Object.keys(clients).filter((kind) => kind !== 'http') }, ...Object.values(clients));
  set('members', { type: 'string' }, schemaOf(LIST_SHAPE));
  describeKeys(properties, KEYS);
  return { $schema: 'https://json-schema.org/draft/2020-12/schema', title: 'A system for the lab', ...schema };
}
