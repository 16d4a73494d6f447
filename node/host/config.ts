// Reads and checks the configuration of a node process. Each mistake gets its own message.

import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { isAbsolute } from 'node:path';
import type { ClockSpec } from '../clock.ts';
import { isFields } from '../kit/shape.ts';
import type { Fields } from '../kit/shape.ts';
import type { HostConfig } from '../replica-config.ts';
import { between, isNtp, NODE_ID, whole } from './checks.ts';
import type { Check } from './checks.ts';
import { codeOf, EXIT, Failure } from './failure.ts';
import { isLoopback } from './loopback.ts';

const RUN = /^[\x21-\x7e]{1,200}$/;
const MAX_NODES = 64;
const MAX_PLUGINS = 100;
const MIN_TOKEN_CHARACTERS = 16;
const HOST_NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9.-]{0,251}[a-zA-Z0-9])?$/;
const MAX_HOST_NAMES = 64;
/** The longest path of a UNIX socket that every kernel accepts. */
const MAX_SOCKET_PATH_BYTES = 103;

const isText: Check = (value) => typeof value === 'string' && value.length > 0;
const isFlag: Check = (value) => typeof value === 'boolean';
const isFinite: Check = (value) => typeof value === 'number' && Number.isFinite(value);
const isName: Check = (value) => typeof value === 'string' && NODE_ID.test(value);
const oneOf =
  (...values: readonly string[]): Check =>
  (value) =>
    typeof value === 'string' && values.includes(value);
const isNames: Check = (value) =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.length <= MAX_NODES &&
  value.every(isName) &&
  new Set(value).size === value.length;
const isAddress: Check = (value) =>
  isFields(value) && typeof value['host'] === 'string' && isIP(value['host']) !== 0 && whole(1, 65_535)(value['port']);
const isHostName: Check = (value) => typeof value === 'string' && HOST_NAME.test(value);
const isSecret: Check = (value) => typeof value === 'string' && value.length >= MIN_TOKEN_CHARACTERS;
const mapOf =
  (check: Check): Check =>
  (value) =>
    isFields(value) && Object.values(value).every(check);

const isShare: Check = (value) => typeof value === 'number' && value >= 0 && value <= 1;
const isLoss: Check = (value) => isFields(value) && isShare(value['share']) && isShare(value['repeat']);

type Rule = readonly [path: string, check: Check, wanted: string];

const RULES: readonly Rule[] = [
  ['protocol', isText, 'the name of a protocol'],
  [
    'plugins',
    (value) =>
      Array.isArray(value) &&
      value.length <= MAX_PLUGINS &&
      value.every((path) => typeof path === 'string' && isAbsolute(path)),
    `at most ${MAX_PLUGINS} absolute paths`,
  ],
  ['seed', isText, 'a text'],
  ['seat.self', isName, "a node id like 'n1'"],
  ['seat.members', isNames, `1 to ${MAX_NODES} distinct node ids`],
  ['seat.joining', isFlag, 'true or false'],
  ['seat.addresses', mapOf(isText), 'a logical address for each node'],
  ['seat.options', (value) => value !== undefined, "the protocol's options"],
  ['seat.maxMessageBytes', whole(256, 16 << 20), 'a whole number of bytes from 256 to 16 MiB'],
  ['seat.frameBytes', whole(256, 65_507), 'a whole number of bytes from 256 to 65,507'],
  [
    'seat.parity',
    (value) => value === undefined || mapOf(mapOf(isLoss))(value),
    'a {share, repeat}, each from 0 to 1, for each lossy link',
  ],
  ['seat.atFollower', oneOf('forward', 'redirect'), "'forward' or 'redirect'"],
  ['seat.run', (value) => typeof value === 'string' && RUN.test(value), 'at most 200 printable ASCII characters'],
  ['seat.life', whole(1, 0xffff_ffff), 'a whole number from 1'],
  [
    'seat.compactAfterBytes',
    (value) => value === undefined || whole(1, 2 ** 36)(value),
    'a whole number of bytes from 1 to 64 GiB',
  ],
  ['sockets', mapOf(isAddress), 'a {host, port} for each node, host an IP address'],
  ['http', isAddress, 'a {host, port}, host an IP address'],
  [
    'http.names',
    (value) =>
      value === undefined || (Array.isArray(value) && value.length <= MAX_HOST_NAMES && value.every(isHostName)),
    `at most ${MAX_HOST_NAMES} host names`,
  ],
  [
    'http.path',
    (value) =>
      value === undefined ||
      (typeof value === 'string' && isAbsolute(value) && Buffer.byteLength(value) <= MAX_SOCKET_PATH_BYTES),
    `an absolute path of at most ${MAX_SOCKET_PATH_BYTES} bytes`,
  ],
  ['token', isSecret, `a text of at least ${MIN_TOKEN_CHARACTERS} characters`],
  [
    'secret',
    (value) => value === null || isSecret(value),
    `null or a text of at least ${MIN_TOKEN_CHARACTERS} characters`,
  ],
  ['dataDir', isText, 'a path'],
  [
    'logGrowthBytes',
    (value) => value === undefined || whole(512, 1 << 30)(value),
    'a whole number of bytes from 512 to 1 GiB',
  ],
  [
    'diskKept',
    oneOf('keep', 'lose-unsynced', 'torn-tail', 'flip-bit', 'wipe'),
    "'keep', 'lose-unsynced', 'torn-tail', 'flip-bit' or 'wipe'",
  ],
  ['eventsFile', isText, 'a path'],
  ['epochMs', (value) => value === 'real' || isFinite(value), "'real' or Unix time in ms"],
  ['originNs', (value) => typeof value === 'string' && /^\d{1,20}$/.test(value), 'decimal digits'],
  ['clock', (value) => isClock(value), 'a {offsetMs, driftPpm, ntp}'],
  ['fsyncMs', (value) => value === 'real' || between(0, 10_000)(value), "'real' or ms from 0 to 10,000"],
  ['detail', oneOf('messages', 'sampled', 'totals'), "'messages', 'sampled' or 'totals'"],
  ['maxPending', whole(1, 1_000_000), 'a whole number from 1 to 1,000,000'],
  ['requestTimeoutMs', between(1, 3_600_000), 'ms from 1 to 3,600,000'],
  ['held', isFlag, 'true or false'],
];

function isClock(value: unknown): value is ClockSpec {
  if (!isFields(value) || !isFinite(value['offsetMs']) || !between(-500_000, 500_000)(value['driftPpm'])) return false;
  return value['ntp'] === null || isNtp(value['ntp']);
}

/** Reads and checks a configuration file. Throws a Failure that names the wrong field and what it must be. */
export function readConfig(path: string): HostConfig {
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    const why = error instanceof SyntaxError ? 'is not JSON' : `cannot be read (${codeOf(error)})`;
    throw new Failure(EXIT.badInput, `${path} ${why}; name the JSON configuration of a node`, error);
  }
  return checkConfig(value, path);
}

/** Checks a parsed configuration; `path` names its source in messages. */
export function checkConfig(value: unknown, path: string): HostConfig {
  const refuse = (field: string, wanted: string): never => {
    throw new Failure(EXIT.badInput, `${path}: ${field} must be ${wanted}`);
  };
  if (!isFields(value)) return refuse('the configuration', 'a JSON object (HostConfig in node/replica-config.ts)');
  for (const [field, check, wanted] of RULES) if (!check(at(value, field))) refuse(field, wanted);
  const config = value as unknown as HostConfig;
  const { self, members, addresses, frameBytes, run } = config.seat;
  const outside = Object.values(config.sockets).find(({ host }) => !isLoopback(host));
  if (outside !== undefined && config.secret === null)
    refuse('secret', `given, because ${outside.host} is not on loopback: frames are signed there`);
  for (const id of new Set([self, ...members])) {
    if (config.sockets[id] === undefined) refuse(`sockets.${id}`, 'given, because it is a member');
    if (addresses[id] === undefined) refuse(`seat.addresses.${id}`, 'given, because it is a member');
  }
  if (frameBytes < 200 + run.length)
    refuse('seat.frameBytes', `at least ${200 + run.length}, to hold the header of this run`);
  return config;
}

function at(value: Fields, path: string): unknown {
  let found: unknown = value;
  for (const name of path.split('.')) found = isFields(found) ? found[name] : undefined;
  return found;
}
