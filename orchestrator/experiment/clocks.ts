// The clocks of the nodes: what `clocks` says of all of them, of a region or of one node, what the seed draws, and the
// defaults of their NTP daemon.

import type { ClockSpec } from '../../node/clock.ts';
import { randomStream } from '../../node/kit/random.ts';
import { isFields } from '../../node/kit/shape.ts';
import { didYouMean } from '../format/suggest.ts';
import { type Range, shown } from '../units.ts';
import { type ExperimentDocument, fail, type Path } from './document.ts';
import type { ExperimentShape } from './schema.ts';

type Clocks = ExperimentShape['clocks'];
export type Clock = Pick<Clocks, 'offset' | 'drift' | 'ntp'>;
type Node = { readonly id: string; readonly region: string };

/** As the daemons are without configuration, with the `makestep 1 3` of cloud images. */
const DAEMONS = { ntpd: { slewPpm: 500, stepMs: 128 }, chrony: { slewPpm: 83_333, stepMs: 1_000 } } as const;
const KEYS = ['offset', 'drift', 'ntp'];
/** A clock must run forward, whatever NTP adds. */
const MAX_DRIFT_PPM = 900_000;

export const TRUE_CLOCK: ClockSpec = { offsetMs: 0, driftPpm: 0, ntp: null };

/** Every other key of `clocks` names a node or a region, so the schema cannot tell a misspelt one. */
export function checkClockKeys(document: ExperimentDocument): void {
  const { clocks } = document.data as { readonly clocks?: Parameters<typeof isFields>[0] };
  if (!isFields(clocks)) return;
  for (const [key, value] of Object.entries(clocks)) {
    const forOne = 'for one node or region, write clocks: { n3: { drift: 200ppm } }';
    if (!KEYS.includes(key) && !isFields(value))
      fail(document, ['clocks', key], `unknown key ${shown(key)}`, `${didYouMean(key, KEYS)}; ${forOne}`, true);
    if (['offset', 'drift'].includes(key) && isFields(value))
      fail(document, ['clocks', key], `${shown(value)} is not one value for all nodes`, forOne);
  }
}

function placesOf(clocks: Clocks): readonly (readonly [string, Partial<Clock>])[] {
  return Object.entries(clocks).filter(([key]) => !KEYS.includes(key)) as [string, Partial<Clock>][];
}

function checkClock({ drift, ntp }: Partial<Clock>, path: Path, document: ExperimentDocument): void {
  if (drift !== undefined && Math.abs(drift.from) > MAX_DRIFT_PPM)
    fail(document, [...path, 'drift'], `${drift.to}ppm is too large`, `a drift is at most ±${MAX_DRIFT_PPM}ppm`);
  if (ntp?.daemon === 'chrony' && ntp.stepout !== undefined)
    fail(document, [...path, 'ntp', 'stepout'], 'chrony ignores no offset for a time', 'leave it out, or take ntpd');
}

/** The clock of each node. What is said of the node wins over its region, and that over all nodes. */
export function clockSettingsOf(
  clocks: Clocks,
  nodes: readonly Node[],
  document: ExperimentDocument,
): readonly Clock[] {
  const places = new Map(placesOf(clocks));
  const known = [...new Set(nodes.flatMap(({ id, region }) => [id, region]))];
  checkClock(clocks, ['clocks'], document);
  for (const [place, clock] of places) {
    if (!known.includes(place))
      fail(document, ['clocks', place], `there is no node or region ${shown(place)}`, didYouMean(place, known), true);
    checkClock(clock, ['clocks', place], document);
  }
  const { offset, drift, ntp } = clocks;
  return nodes.map(({ id, region }) => ({ offset, drift, ntp, ...places.get(region), ...places.get(id) }));
}

export function isTrue({ offset, drift, ntp }: Clock): boolean {
  return offset.to === 0 && drift.to === 0 && ntp === null;
}

/** What `clocks` says, as the output shows it. */
export function wordsOfClocks(clocks: Clocks): readonly string[] {
  const range = (name: string, value: Range | undefined, unit: string, isSaid: boolean) =>
    value === undefined || (value.to === 0 && !isSaid)
      ? []
      : [`${name} ${value.from === value.to ? '' : '±'}${value.to} ${unit}`];
  const words = (of: string, { offset, drift, ntp }: Partial<Clock>) => [
    ...range(`clock offset${of}`, offset, 'ms', of !== ''),
    ...range(`clock drift${of}`, drift, 'ppm', of !== ''),
    ...(ntp === undefined || (ntp === null && of === '') ? [] : [`${ntp?.daemon ?? 'no NTP'}${of}`]),
  ];
  return [...words('', clocks), ...placesOf(clocks).flatMap(([place, clock]) => words(` on ${place}`, clock))];
}

function drawn({ from, to }: Range, random: () => number): number {
  return from === to ? from : from + (to - from) * random();
}

function ntpOf(ntp: Clock['ntp']): ClockSpec['ntp'] {
  if (ntp === null) return null;
  const { daemon, poll, error, slew, step, stepout } = ntp;
  const { slewPpm, stepMs } = DAEMONS[daemon];
  return {
    pollMs: poll,
    errorMs: error,
    slewPpm: slew ?? slewPpm,
    stepMs: step ?? stepMs,
    // Plans of earlier releases have ntpd without its name, and stay equal.
    ...(daemon === 'ntpd' ? {} : { daemon }),
    ...(stepout === undefined ? {} : { stepoutMs: stepout }),
  };
}

export function clocksOf(nodes: readonly Node[], clocks: readonly Clock[], seed: string): readonly ClockSpec[] {
  return clocks.map(({ offset, drift, ntp }, index) => {
    const id = nodes[index]?.id ?? '';
    return {
      offsetMs: drawn(offset, randomStream(seed, 'clock', id, 'offset')),
      driftPpm: drawn(drift, randomStream(seed, 'clock', id, 'drift')),
      ntp: ntpOf(ntp),
    };
  });
}
