// The containers of a system: one for each member, and one for the observer. A member is in the network of its agent's
// container, so that its address and its links outlive its crashes. Its data is a folder of the run, which they keep.

import { closeSync, openSync, writeSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { NodeId } from '../../../node/contract.ts';
import { LabError } from '../../errors.ts';
import { type MemberPlace, startOf, type SystemPlan } from '../../systems/member.ts';
import { nodeFlags } from '../processes/children.ts';
import { OBSERVER } from '../systems/observer-client.ts';
import { type MemberPlaces, observerConfig, type SystemPlaces } from '../systems/places.ts';
import { writeFiles } from '../systems/program.ts';
import { startContainer } from './container-child.ts';
import type { Engine } from './engine.ts';
import { limitContainer, type NodeContainer } from './node-container.ts';
import { moduleInside, seen, type User } from './shared-files.ts';
import type { ContainerSpec, Limits } from './specs.ts';
import { findSystemImage } from './system-image.ts';

/** A container beside those of the nodes. */
export type Beside = Pick<ContainerSpec, 'image' | 'command' | 'network'> &
  Partial<Pick<ContainerSpec, 'mounts' | 'env' | 'foreign' | 'limits'>>;
export type SystemSetting = {
  readonly engine: Engine;
  readonly user: User;
  readonly members: MemberPlaces;
  /** The members on this machine. */
  readonly own: readonly NodeId[];
  readonly isInReach: boolean;
  readonly agentOf: (member: NodeId) => NodeContainer;
  /** The image of the nodes, and an address to which no link is shaped; null: it runs on another machine. */
  readonly observer: Omit<Beside, 'command'> | null;
  readonly limits: Limits;
  /** Makes a container that is removed with the run, and returns its id. */
  readonly create: (name: string, spec: Beside) => Promise<string>;
  readonly failed: (error: unknown) => void;
};

const OBSERVER_NAME = 'observer';
/** Where a member sees its folder. */
const DATA = '/data';

export async function openSystem(plan: SystemPlan, setting: SystemSetting): Promise<SystemPlaces> {
  const { engine, user, members, own, isInReach, agentOf, limits, create, failed } = setting;
  const image = own.length === 0 ? '' : (await findSystemImage(engine, plan.system, plan.options)).id;
  const { here, startInImage, start } = plan.system;
  const inImage = { ...plan, system: { ...plan.system, start: startInImage ?? start } };
  const inside = new Map([...members].map(([id, { address }]) => [id, { address, data: DATA }]));
  const place = async (id: NodeId, { data }: MemberPlace) => {
    const { words, env, files } = startOf(inImage, inside, id);
    const agent = agentOf(id).id;
    const container = await create(`${id}-member`, {
      image,
      command: words,
      env,
      network: { of: agent },
      mounts: [{ host: data, inside: DATA, write: true }, ...(here === undefined ? [] : [seen(here)])],
      limits,
      foreign: { folder: DATA, endsWith: agent },
    });
    return { container, files: files.map(({ path, text }) => ({ path: pathOutside(path), text })) };
  };
  const placed = new Map(
    await Promise.all(
      [...members]
        .filter(([id]) => own.includes(id))
        .map(async ([id, member]) => [id, await place(id, member)] as const),
    ),
  );
  const command = ['node', ...nodeFlags(), moduleInside(OBSERVER), JSON.stringify(observerConfig(plan, members))];
  const observer = setting.observer === null ? '' : await create(OBSERVER_NAME, { ...setting.observer, command });
  const childOf = (id: NodeId) => ({
    id: placed.get(id)?.container ?? '',
    name: id,
    memoryBytes: limits.memoryBytes,
    isInReach,
  });
  return {
    members,
    start: (node, { folder, log: path }) => {
      writeFiles(folder, placed.get(node)?.files ?? []);
      user.give(folder);
      const log = openSync(path, 'a', 0o644);
      return startContainer(engine, childOf(node), {
        onOutput: (part) => {
          writeSync(log, part);
        },
        ended: () => closeSync(log),
        failed,
      });
    },
    observe: (onLine) =>
      startContainer(
        engine,
        { id: observer, name: 'the observer', memoryBytes: limits.memoryBytes },
        { onLine, failed },
      ),
    limit: (node, change) => limitContainer(engine, childOf(node).id, limits, change),
  };
}

/** The path of a file below the folder of its member. Throws a LabError when the container would not see it. */
function pathOutside(path: string): string {
  const below = relative(DATA, resolve(DATA, path));
  if (!below.startsWith('..')) return below;
  throw new LabError(
    'not-supported',
    `a container sees no file that is written to ${path}`,
    'write it below {data}, or put it into the image',
  );
}
