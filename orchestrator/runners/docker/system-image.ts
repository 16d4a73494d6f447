// The image that the members of a system run in. Nothing is pulled by itself: an image of others can be large, and its
// name may be a guess. A daemon on another machine gets it from a daemon of this one.

import { randomBytes } from 'node:crypto';
import { LabError } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import type { SystemSpec } from '../../systems/spec.ts';
import type { SystemOptions } from '../../systems/system.ts';
import { firstWords } from '../lines.ts';
import { type Endpoint, findEndpoint, isRemote, usualSockets } from './endpoint.ts';
import { connectDocker, type Engine } from './engine.ts';
import { labelsOf } from './owner.ts';
import { tellProgress } from './progress.ts';
import { containerUser } from './shared-files.ts';
import type { Image, Limits } from './specs.ts';
import { collect } from './streams.ts';

const LIMITS: Limits = { memoryBytes: 512 << 20, cpus: null, pids: 128 };
const known = new Map<string, Promise<string | null>>();

/** Rejects with a LabError that says how to get the image, or to name another one. */
export async function findSystemImage(
  engine: Engine,
  { name, image }: Pick<SystemSpec, 'name' | 'image'>,
  options: unknown,
): Promise<Pick<Image, 'id'> & { readonly reference: string }> {
  const reference = (options as Partial<SystemOptions>)['image']?.toString() ?? image;
  const other = `{ ${name}: { image: NAME } }`;
  if (reference === undefined)
    throw new LabError(
      'machine-lacks',
      `${name} names no image for containers`,
      `add image: NAME to its file, or ${other} to the experiment`,
    );
  const found = (await engine.images.find(reference)) ?? (await sendImage(engine, reference));
  if (found !== null) return { id: found.id, reference };
  throw new LabError(
    'machine-lacks',
    `${name} needs the image ${reference}, which is not ${isRemote(engine.endpoint) ? `at ${engine.url}` : 'here'}`,
    `docker pull ${reference}, or name another one in the experiment: ${other}`,
  );
}

/** null: the daemon is on this machine, or none here has the image. */
async function sendImage(engine: Engine, reference: string): Promise<Image | null> {
  for (const socket of isRemote(engine.endpoint) ? usualSockets() : []) {
    const near = await connectDocker(findEndpoint({ DOCKER_HOST: `unix://${socket}` })).catch(() => null);
    if (near === null || (await near.images.find(reference)) === null) continue;
    tellProgress(`sending the image ${reference} from ${near.url}`);
    await engine.images.copy(reference, near.images);
    return engine.images.find(reference);
  }
  return null;
}

/**
 * The version that the system has in its own words, and the hash of the image, which is its id. Rejects with a LabError
 * when the image is not here, or lacks the program.
 */
export async function softwareInImage(
  system: SystemSpec,
  options: Plan['options'],
  endpoint?: Endpoint,
): Promise<{ readonly version: string | null; readonly file: string; readonly sha256: string }> {
  const engine = await connectDocker(endpoint);
  const { id, reference } = await findSystemImage(engine, system, options);
  const program = (options as SystemOptions)['program']?.toString();
  const command = system.version?.map((word, index) => (index === 0 ? (program ?? word) : word));
  const key = JSON.stringify([id, command]);
  const version = known.get(key) ?? (command === undefined ? Promise.resolve(null) : ask(engine, reference, command));
  known.set(key, version);
  return { version: await version, file: reference, sha256: id.replace('sha256:', '') };
}

/** The first line that a command in an image prints. */
async function ask(engine: Engine, image: string, command: readonly string[]): Promise<string | null> {
  const name = `lab-${randomBytes(6).toString('hex')}-version`;
  const container = await engine.createContainer({
    name,
    image,
    command,
    user: containerUser(false).text,
    labels: labelsOf('version'),
    limits: LIMITS,
    network: 'none',
    mounts: [],
    foreign: { folder: '/' },
  });
  try {
    const opened = await engine.openContainer(container, `a container of ${image}`);
    const { stdout, stderr } = await collect(command[0] ?? '', Promise.resolve(opened), '');
    return firstWords(`${stdout}\n${stderr}`);
  } finally {
    await engine.removeContainer(container);
  }
}
