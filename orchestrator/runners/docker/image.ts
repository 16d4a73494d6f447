// Builds the image of the nodes, once for each build context and base. The tag is a hash of both, so that later runs
// find the image again. So it is with the image of the agent, whose base is that of the nodes.

import { LabError } from '../../errors.ts';
import { shortHash } from '../short-hash.ts';
import { findLocalBase, makeLocalBase } from './base.ts';
import { type Context, readAgentContext, readContext } from './context.ts';
import type { Engine } from './engine.ts';
import { containerUser } from './shared-files.ts';
import type { Image } from './specs.ts';

const DEFAULT_BASE = 'node:24-bookworm-slim';
const REPOSITORY = 'consensus-lab-node';
/** The tag that a build gives. An image may have other names, which later move to newer images. */
const OWN_TAG = new RegExp(`^${REPOSITORY}:[0-9a-f]{12}$`);
/** A label with the hash of the build context, which finds an image whatever its base. */
const CONTEXT_LABEL = 'consensus-lab.context';
const BASE_LABEL = 'consensus-lab.base';
const AGENT_REPOSITORY = 'consensus-lab-agent';
const AGENT_TAG = new RegExp(`^${AGENT_REPOSITORY}:[0-9a-f]{12}$`);
const AGENT_LABEL = 'consensus-lab.agent-context';
const BYTES_PER_MB = 1e6;

/**
 * The base to build on. image: this one; 'local': one that is made on this machine; null: the default one, or a local
 * one when only that is there.
 */
export type WantedBase = { readonly image: string } | 'local' | null;
export type NodeImage = {
  readonly tag: string;
  readonly base: string;
  readonly bytes: number;
  readonly built: boolean;
};
type Base = { readonly name: string; readonly id: string };
type Report = (line: string) => void;

/** Returns the image for the present sources, and builds it when there is none. */
export async function ensureNodeImage(engine: Engine, wanted: WantedBase, report: Report): Promise<NodeImage> {
  const { archive, hash } = readContext();
  const there = await ownImages(engine, `${CONTEXT_LABEL}=${hash}`);
  // Any base will do, unless the user asked for one.
  const [first] = wanted === null ? there : [];
  if (first !== undefined) return describe(first, false);
  const base = await findBase(engine, wanted, report);
  const tag = `${REPOSITORY}:${shortHash(`${hash} ${base.id}`)}`;
  const same = await engine.images.find(tag);
  if (same !== null) return describe(same, false);
  // The user of the image, as which the nodes run when the lab runs as root.
  const [userId = ''] = containerUser(false).text.split(':');
  await engine.images.build(
    {
      context: await archive(),
      tag,
      args: { BASE: base.name, USER_ID: userId },
      labels: { [CONTEXT_LABEL]: hash, [BASE_LABEL]: base.name },
    },
    report,
  );
  const built = await engine.images.find(tag);
  if (built === null)
    throw new LabError(
      'machine-lacks',
      `the image ${tag} is not there after it was built`,
      'lab image build makes it again',
    );
  return describe(built, true);
}

/** Returns the tag of the agent's image for the present sources, and builds it when there is none. */
export async function ensureAgentImage(engine: Engine, nodeImage: string, report: Report): Promise<string> {
  const { archive, hash } = readAgentContext();
  const tag = `${AGENT_REPOSITORY}:${shortHash(`${hash} ${nodeImage}`)}`;
  if ((await engine.images.find(tag)) === null)
    await engine.images.build(
      { context: await archive(), tag, args: { BASE: nodeImage }, labels: { [AGENT_LABEL]: hash } },
      report,
    );
  return tag;
}

/** The id of an image of the nodes, for whatever sources; null: none was built. */
export async function anyNodeImage(engine: Engine): Promise<string | null> {
  return (await ownImages(engine, CONTEXT_LABEL))[0]?.id ?? null;
}

/**
 * The images that the lab has built, the newest first. An image that somebody has derived from one has the same labels,
 * but no tag of the lab.
 */
async function ownImages(engine: Engine, label: string, own = OWN_TAG): Promise<readonly Image[]> {
  return (await engine.images.labelled(label)).filter(({ tags }) => tags.some((tag) => own.test(tag)));
}

function describe({ id, tags, labels, bytes }: Image, built: boolean): NodeImage {
  return { tag: tags.find((tag) => OWN_TAG.test(tag)) ?? id, base: labels[BASE_LABEL] ?? 'unknown', bytes, built };
}

async function findBase(engine: Engine, wanted: WantedBase, report: Report): Promise<Base> {
  if (wanted === 'local') return baseOf(engine, await makeLocalBase(engine, report));
  if (wanted !== null) return pulled(engine, wanted.image, report);
  const local = await findLocalBase(engine);
  if (local !== null && (await engine.images.find(DEFAULT_BASE)) === null) {
    report(`${DEFAULT_BASE} is not here: taking ${local}`);
    return baseOf(engine, local);
  }
  return pulled(engine, DEFAULT_BASE, report);
}

async function pulled(engine: Engine, name: string, report: Report): Promise<Base> {
  if ((await engine.images.find(name)) === null) await engine.images.pull(name, report);
  return baseOf(engine, name);
}

async function baseOf(engine: Engine, name: string): Promise<Base> {
  const image = await engine.images.find(name);
  if (image === null)
    throw new LabError(
      'machine-lacks',
      `the image ${name} is not there after it was fetched`,
      'docker images shows which are',
    );
  return { name, id: image.id };
}

/**
 * The names of images that were built for earlier sources and can be removed. The newest image stays, and so does one
 * that fits the present sources, that a container uses, or that has another name, which lab up gives.
 */
export async function earlierImages(engine: Engine): Promise<readonly string[]> {
  return [
    ...(await earlier(engine, AGENT_TAG, { [CONTEXT_LABEL]: readContext, [AGENT_LABEL]: readAgentContext })),
    ...(await earlier(engine, OWN_TAG, { [CONTEXT_LABEL]: readContext })),
  ];
}

/** contexts: what such an image is built from, by the label that has its hash. */
async function earlier(
  engine: Engine,
  own: RegExp,
  contexts: { readonly [label: string]: () => Context },
): Promise<readonly string[]> {
  const [, ...older] = await ownImages(engine, CONTEXT_LABEL, own);
  if (older.length === 0) return [];
  const present = Object.entries(contexts).map(([label, read]) => ({ label, hash: read().hash }));
  const used = await engine.images.inUse();
  const unused = older.filter(
    ({ id, tags, labels }) =>
      !used.has(id) && present.some(({ label, hash }) => labels[label] !== hash) && tags.every((tag) => own.test(tag)),
  );
  return unused.flatMap(({ tags }) => tags);
}

/** Describes the image to the user in one line. */
export function wordsOfImage({ tag, base, bytes, built }: NodeImage): string {
  return `${built ? 'built' : 'there already:'} ${tag}, ${Math.round(bytes / BYTES_PER_MB)} MB, on ${base}`;
}
