// Chooses the addresses for the network of a run: a block from a pool that neither Docker nor a route of this machine
// uses. So runs at the same time never share addresses.

import { existsSync, readFileSync } from 'node:fs';
import { LabError } from '../../errors.ts';
import { ownAgent } from './owner.ts';

/** A block of IPv4 addresses. bits: the length of its prefix. */
export type Block = { readonly first: number; readonly bits: number };

export const DEFAULT_POOL = '198.18.0.0/15';
/** A block of this size has room for 64 nodes and a thousand client regions. */
const RUN_BITS = 21;
/** The first address of plans, which hold addresses as netns/layout.ts lays them out. */
const PLAN_FIRST = toNumber('198.18.0.0');
const WIDEST_BITS = 8;
/** An agent has a network of its own, but may see the first process of its machine. */
const ROUTES = ownAgent() === undefined ? '/proc/net/route' : '/proc/1/net/route';

function toNumber(address: string): number {
  return address.split('.').reduce((number, byte) => number * 256 + Number(byte), 0);
}

function toAddress(number: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(number / 2 ** shift) % 256).join('.');
}

function sizeOf({ bits }: Block): number {
  return 2 ** (32 - bits);
}

/** null: the text is no IPv4 block. */
function parseBlock(text: string): Block | null {
  const [, address = '', bits = ''] = /^((?:\d{1,3}\.){3}\d{1,3})\/(\d{1,2})$/.exec(text) ?? [];
  if (address === '' || Number(bits) > 32 || address.split('.').some((byte) => Number(byte) > 255)) return null;
  const block = { first: toNumber(address), bits: Number(bits) };
  return block.first % sizeOf(block) === 0 ? block : null;
}

export function blockText({ first, bits }: Block): string {
  return `${toAddress(first)}/${bits}`;
}

function overlap(a: Block, b: Block): boolean {
  return a.first < b.first + sizeOf(b) && b.first < a.first + sizeOf(a);
}

/** Reads the pool of --subnet. Throws a LabError when runs cannot get their addresses from it. */
export function readPool(text: string): Block {
  const pool = parseBlock(text);
  if (pool === null || pool.bits > RUN_BITS || pool.bits < WIDEST_BITS) {
    throw new LabError(
      'bad-command-line',
      `--subnet ${text} is no block that runs can have their addresses from`,
      `write it as 198.18.0.0/15: an IPv4 network with a prefix of ${WIDEST_BITS} to ${RUN_BITS} bits`,
    );
  }
  return pool;
}

/** The blocks of a pool that are free, in order. taken: subnets as Docker writes them; only IPv4 counts. */
export function freeBlocks(pool: Block, taken: readonly string[], bits = RUN_BITS): readonly Block[] {
  const known = taken.flatMap((text) => parseBlock(text) ?? []);
  const size = 2 ** (32 - bits);
  return Array.from({ length: sizeOf(pool) / size }, (_, index) => ({
    first: pool.first + index * size,
    bits,
  })).filter((block) => !known.some((other) => overlap(block, other)));
}

/** The address that Docker reserves for a gateway. Nothing has it. */
export function gatewayOf({ first }: Block): string {
  return toAddress(first + 1);
}

/** Translates an address of a plan into a block. */
export function relocate(address: string, { first }: Block): string {
  return toAddress(toNumber(address) - PLAN_FIRST + first);
}

/** The networks to which this machine has a route, without the default route. */
export function routedBlocks(): readonly string[] {
  if (!existsSync(ROUTES)) return [];
  const lines = readFileSync(ROUTES, 'utf8')
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split('\t'));
  return lines.flatMap(([, destination = '', , , , , , mask = '']) => {
    const bits = Number.parseInt(mask, 16).toString(2).replaceAll('0', '').length;
    const address = (destination.match(/../g) ?? [])
      .reverse()
      .map((byte) => Number.parseInt(byte, 16))
      .join('.');
    return bits === 0 ? [] : [`${address}/${bits}`];
  });
}
