// The keys of an experiment file with their types, bounds and defaults. Rules that involve several values at once, such
// as regions, selectors and options, are checked by planning.

import { z } from 'zod';
import {
  bytes,
  duration,
  offsetRange,
  percent,
  positiveDuration,
  ppm,
  ppmRange,
  readDuration,
  readRate,
  shown,
} from '../units.ts';
import { CONDITIONS_SHAPE } from './conditions.ts';
import { LINK_SHAPE, scheduleEntry } from './link-shapes.ts';
import { phasesSchema } from './phases.ts';
import { plotsSchema } from './plots.ts';
import { searchSection } from './search.ts';
import { parseWritten, section } from './sections.ts';

/** Safe in paths, and short enough for the header of every frame. */
export const NAME = /^[a-z0-9][a-z0-9-]{0,39}$/;
const name = z.string().refine((text) => NAME.test(text), {
  error: (issue) => `${shown(issue.input)} is not a name\nuse up to 40 of a-z, 0-9 and -`,
});

export const MAX_NODES = 64;

/** Accepts a count, or a list with a region for each node. name: the key that is read; least: the smallest count. */
const nodesAs = (name: string, least: number) =>
  z.unknown().transform((input, context): number | readonly string[] => {
    const refuse = (problem: string, remedy: string) => {
      context.issues.push({ code: 'custom', message: `${problem}\n${remedy}`, input });
      return z.NEVER;
    };
    const count = Array.isArray(input) ? input.length : input;
    if (typeof count !== 'number' || !Number.isInteger(count))
      return refuse(
        `${shown(input)} is neither a count nor a list of regions`,
        `write ${name}: 5, or ${name}: [us-east-1, eu-west-1]`,
      );
    if (count < least)
      return refuse(
        `${shown(input)} is no ${name === 'nodes' ? 'cluster' : 'count'}`,
        `an experiment has at least ${least} ${least === 1 ? 'node' : name}`,
      );
    if (count > MAX_NODES)
      return refuse(`${count} ${name} are too many`, `an experiment has at most ${MAX_NODES} nodes`);
    if (!Array.isArray(input)) return count;
    const regions = input.filter((region) => typeof region === 'string');
    return regions.length === count
      ? regions
      : refuse(`${shown(input)} is not a list of regions`, 'write a name of the network profile for each node');
  });

const network = section({
  wan: z.string().default('lan'),
  /** The regions of the network to use, in this order. */
  regions: z.array(z.string()).min(1).max(64).optional(),
  /** Multiplies all delays. */
  scale: z.number().min(0).max(1000).default(1),
  ...CONDITIONS_SHAPE,
  links: z.record(z.string(), section(LINK_SHAPE)).default({}),
  /** Planned changes of links over time, which are no faults. */
  schedule: z.array(scheduleEntry).max(1000).default([]),
  /** The largest datagram, with its header. */
  frame: bytes.pipe(z.number().min(576).max(9000)).default(1400),
  /** The largest message of a protocol, which may be split into several datagrams. */
  message: bytes
    .pipe(
      z
        .number()
        .min(1000)
        .max(16 << 20),
    )
    .optional(),
  /** The loss that parity frames make up for; absent: the planned loss of each link. */
  parity: percent.optional(),
});

const NO_RANGE = { from: 0, to: 0 };
const ntp = section({
  daemon: z.enum(['ntpd', 'chrony']).default('ntpd'),
  poll: positiveDuration.default(64_000),
  error: duration.default(10),
  /** The defaults of these depend on the daemon (clocks.ts). */
  slew: ppm.optional(),
  step: duration.optional(),
  stepout: duration.optional(),
}).nullable();
/** Every other key names a node or a region. */
const clocks = z
  .object({ offset: offsetRange.default(NO_RANGE), drift: ppmRange.default(NO_RANGE), ntp: ntp.default(null) })
  .catchall(section({ offset: offsetRange.optional(), drift: ppmRange.optional(), ntp: ntp.optional() }));

const repetitions = z.int().min(1).max(1000);
export const REPEAT_BY_RUNNER = section({
  sim: repetitions.optional(),
  local: repetitions.optional(),
  netns: repetitions.optional(),
  docker: repetitions.optional(),
  attached: repetitions.optional(),
});
type RepeatByRunner = { readonly [runner: string]: number | undefined };
/** One count for all runners, or one for each; a runner that is not named runs once. */
const repeat = z.unknown().transform((input, context): number | RepeatByRunner => {
  const isByRunner = typeof input === 'object' && input !== null;
  const result = parseWritten<number | RepeatByRunner>(isByRunner ? REPEAT_BY_RUNNER : repetitions, input);
  if (result.success) return result.data;
  for (const { message, path } of result.error.issues)
    context.issues.push({ code: 'custom', message, path: [...path], input });
  return z.NEVER;
});

const fsync = z.unknown().transform((input, context): number | 'real' => {
  if (input === 'real') return input;
  const result = readDuration(input);
  if ('value' in result) return result.value;
  context.issues.push({ code: 'custom', message: `${result.problem}\n${result.remedy}, or real`, input });
  return z.NEVER;
});

const loadRate = z
  .unknown()
  .transform((input, context): number | null => {
    if (input === 'max') return null;
    const result = readRate(input);
    if ('value' in result) return result.value;
    context.issues.push({ code: 'custom', message: `${result.problem}\n${result.remedy}, or max`, input });
    return z.NEVER;
  })
  .pipe(z.number().max(1_000_000).nullable());

/** Accepts a bare text for a section that has only this key. */
function short(key: string) {
  return (input: unknown) => (typeof input === 'string' ? { [key]: input } : input);
}

const backOff = z.preprocess(
  short('kind'),
  section({
    kind: z.enum(['none', 'fixed', 'exponential']).default('exponential'),
    first: positiveDuration.default(20),
    most: positiveDuration.default(1_000),
  }),
);

const breaker = section({
  /** Failures of one node in a row that open its breaker. */
  failures: z.int().min(1).max(1_000_000).default(5),
  /** How long the breaker stays open. */
  open: positiveDuration.default(1_000),
});

const clients = z.record(z.string(), z.int().min(1).max(10_000));

/** The parameters of the workload stand beside these keys. */
export const LOAD_SHAPE = {
  workload: z.string().default('register'),
  /** The rate of all clients together; null: the closed loop. */
  rate: loadRate.default(100),
  arrivals: z.enum(['poisson', 'constant']).default('poisson'),
  /** Regions and their weights, or with `rate: max` their connections; null: 1 for each region that has a node. */
  clients: clients.nullable().default(null),
  /** All connections of the closed loop, which the regions share by their weights. */
  connections: z.int().min(1).max(10_000).optional(),
  target: z.enum(['leader', 'nearest', 'spread']).default('nearest'),
  atFollower: z.enum(['forward', 'redirect']).optional(),
  timeout: positiveDuration.default(5_000),
  retry: positiveDuration.optional(),
  backoff: backOff.prefault({}),
  breaker: breaker.nullable().default(null),
  /** Commands for one node that are due within a millisecond share a request. Only in the open loop. */
  batch: z.int().min(1).max(1_000).default(1),
  maxSessions: z.int().min(1).max(1_000_000).optional(),
  path: z.enum(['http', 'udp']).default('http'),
  generators: z.int().min(1).max(16).optional(),
};

/** Release 0.1.0 left these names to workloads, and a workload that has such a parameter keeps it. */
export const YIELDING_LOAD_KEYS = ['path', 'generators'];

const DAY_MS = 86_400_000;
const longest = z.number().max(DAY_MS);

export const EXPERIMENT_SHAPE = {
  name,
  protocols: z.array(z.unknown()).min(1).max(100),
  nodes: nodesAs('nodes', 1).default(5),
  /** Nodes that wait to join. They get the next names, and only a fault starts them. */
  spares: nodesAs('spares', 0).default(0),
  leader: z.string().nullable().default(null),
  /** Absent: each protocol and system has its own default. */
  failureDetection: duration.pipe(z.number().min(1).max(3_600_000)).optional(),
  network: network.prefault({}),
  clocks: clocks.prefault({}),
  disk: section({
    fsync: fsync.default('real'),
    /** Absent: COMPACT_AFTER_BYTES. */
    compactAfter: bytes
      .pipe(
        z
          .number()
          .min(1)
          .max(2 ** 36),
      )
      .optional(),
  }).prefault({}),
  cpu: section({ message: duration.default(0), kilobyte: duration.default(0) }).optional(),
  limits: section({
    cpus: z.number().min(0.01).max(1024).nullable().default(null),
    memory: bytes
      .pipe(
        z
          .number()
          .min(64 << 20)
          .max(2 ** 40),
      )
      .default(1 << 30),
    /** A node needs about 20 processes and threads. */
    pids: z.int().min(32).max(65_536).default(256),
    /** The size of a volume in memory for the log; absent: the log is on the disk of the machine. */
    disk: bytes
      .pipe(
        z
          .number()
          .min(1 << 20)
          .max(2 ** 36),
      )
      .optional(),
  }).optional(),
  machines: z.record(z.string(), z.array(z.string()).max(MAX_NODES + 1)).optional(),
  load: z.record(z.string(), z.unknown()).default({}),
  run: section({
    warmup: duration.pipe(longest).default(3_000),
    measure: positiveDuration.pipe(longest).default(30_000),
    settle: duration.pipe(longest).optional(),
    repeat: repeat.default(1),
    seed: z
      .union([z.string().min(1).max(100), z.int()], {
        error: (issue) => `${shown(issue.input)} is no seed\nwrite a text or a whole number`,
      })
      .optional(),
  }).prefault({}),
  faults: z.array(z.record(z.string(), z.unknown())).max(1000).default([]),
  phases: phasesSchema.optional(),
  expect: z.record(z.string(), z.unknown()).default({}),
  predicted: z.array(z.record(z.string(), z.unknown())).max(1000).default([]),
  sweep: z.record(z.string(), z.array(z.unknown()).min(1).max(100)).default({}),
  search: searchSection.optional(),
  plots: plotsSchema.optional(),
};

export const experimentSchema = section(EXPERIMENT_SHAPE);
export const loadSchema = z.strictObject(LOAD_SHAPE);
export type ExperimentShape = z.output<typeof experimentSchema>;
export type LoadShape = z.output<typeof loadSchema>;
export type LinkShape = ExperimentShape['network']['links'][string];
