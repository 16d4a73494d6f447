// Reads quantities as people write them in experiment files: 20s, 100/s, 1%, ±15ms. The code counts in plain numbers,
// and names end in their unit. A bare number where a unit is needed is refused, with the spelling that was probably
// meant.

import { z } from 'zod';
import { shortened } from './format/text.ts';

/** Plug-ins describe their parameters with this zod, and need no copy of their own. */
export { z };

export type Quantity<T> = { readonly value: T } | { readonly problem: string; readonly remedy: string };
/** Each node draws its value from this range, uniformly. Equal bounds are a fixed value. */
export type Range = { readonly from: number; readonly to: number };

type Kind = {
  readonly noun: string;
  /** What one of each unit is in the unit of the result. */
  readonly units: { readonly [unit: string]: number };
  /** What a bare number probably meant, the likeliest first. */
  readonly usual: readonly string[];
  readonly signed?: boolean;
  /** Further units, which messages do not list. */
  readonly also?: { readonly [unit: string]: number };
  /** Beyond it nobody means it; as a text too. */
  readonly most?: { readonly value: number; readonly text: string };
};

/** The limit of wall clocks and durations. Beyond it dates lose their meaning. */
const TEN_YEARS = { value: 10 * 8766 * 3_600_000, text: '87660h (ten years)' };
const TIME_UNITS = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };
const DURATION: Kind = { noun: 'a duration', units: TIME_UNITS, usual: ['s', 'ms'], most: TEN_YEARS };
const OFFSET: Kind = { ...DURATION, noun: 'a time offset', usual: ['ms', 's'], signed: true };
const PERCENT: Kind = { noun: 'a percentage', units: { '%': 1 }, usual: ['%'] };
const PPM: Kind = { noun: 'a rate error', units: { ppm: 1 }, usual: ['ppm'], signed: true };
const RATE: Kind = { noun: 'a rate', units: { '/s': 1, '/m': 1 / 60 }, usual: ['/s'] };
const BITRATE: Kind = {
  noun: 'a bit rate',
  units: { kbit: 1, mbit: 1000, gbit: 1_000_000 },
  usual: ['mbit', 'kbit'],
  also: Object.fromEntries(
    Object.entries({ k: 1, K: 1, M: 1000, G: 1_000_000 }).flatMap(([prefix, kbit]) => [
      ...['bit', 'bit/s', 'bps'].map((unit) => [prefix + unit, kbit] as const),
      [`${prefix}B/s`, 8 * kbit] as const,
    ]),
  ),
};
const BYTES: Kind = {
  noun: 'a size',
  units: { B: 1, kB: 1000, MB: 1e6, GB: 1e9, KiB: 1024, MiB: 1 << 20, GiB: 1 << 30 },
  usual: ['B'],
  also: { KB: 1000, TB: 1e12, TiB: 2 ** 40 },
};

/** Other spellings of units, which hints understand. What may mean another unit is not here: 10MBps are bytes. */
const SPELLINGS: { readonly [unit: string]: readonly string[] } = {
  us: ['µs', 'μs', 'usec', 'usecs', 'micros', 'microsecond', 'microseconds'],
  ms: ['msec', 'msecs', 'millis', 'millisecond', 'milliseconds'],
  s: ['sec', 'secs', 'second', 'seconds'],
  m: ['min', 'mins', 'minute', 'minutes'],
  h: ['hr', 'hrs', 'hour', 'hours'],
  '/s': ['/sec', '/second', 'per second'],
  '/m': ['/min', '/minute', 'per minute'],
  '%': ['percent', 'pct'],
  kbit: ['Kbps', 'kbits', 'kbit/s'],
  mbit: ['Mbps', 'mbits', 'mbit/s'],
  gbit: ['Gbps', 'gbits', 'gbit/s'],
  B: ['byte', 'bytes'],
};

const NUMBER_AND_UNIT = /^([+-]?\d+(?:\.\d+)?)(\s*)([^\s\d].*)?$/;

const PLUS_MINUS = /^\s*(?:±|\+-|\+\/-)\s*(.*)$/;

const TIMES = /(\d+(?:\.\d+)?)(h|ms|us|m|s)/g;
const SEVERAL_TIMES = /^[+-]?(?:\d+(?:\.\d+)?(?:h|ms|us|m|s)){2,}$/;
const MOST_SHOWN = 80;

/** The value as the file shows it; a long one is cut. */
export function shown(input: unknown): string {
  if (typeof input === 'number' && !Number.isFinite(input)) return String(input);
  if (typeof input === 'string') return JSON.stringify(shortened(input, MOST_SHOWN));
  return input === undefined ? 'nothing' : shortened(JSON.stringify(input), MOST_SHOWN);
}

/** 1h30m → 5400000ms. Any other text stays, also one whose units do not fall. */
function inOneUnit(text: string): string {
  if (!SEVERAL_TIMES.test(text)) return text;
  const parts = [...text.matchAll(TIMES)].map(([, digits, unit]) => ({
    number: Number(digits),
    unitMs: TIME_UNITS[unit as keyof typeof TIME_UNITS],
  }));
  const isFalling = parts.every(({ unitMs }, index) => unitMs < (parts[index - 1]?.unitMs ?? Infinity));
  const ms = parts.reduce((sum, { number, unitMs }) => sum + number * unitMs, 0);
  return isFalling ? `${text.startsWith('-') ? '-' : ''}${ms}ms` : text;
}

function refused(kind: Kind, input: unknown, remedy: string): { readonly problem: string; readonly remedy: string } {
  return { problem: `${shown(input)} is not ${kind.noun}`, remedy };
}

function examples(kind: Kind): string {
  const [unit = ''] = kind.usual;
  return (
    `write it as a number with a unit, such as ${kind.signed ? `15${unit}` : `20${unit}`}; units: ` +
    Object.keys(kind.units).join(', ')
  );
}

/** sec → s, mins → m. */
function likelyUnit(kind: Kind, written: string): string | null {
  const lower = written.toLowerCase();
  const isMeant = (unit: string) =>
    unit.toLowerCase() === lower || [written, lower].some((word) => SPELLINGS[unit]?.includes(word));
  return Object.keys(kind.units).find(isMeant) ?? null;
}

/** What a bare number may have meant. A share such as 0.01 has two readings as a percentage. */
function readings(kind: Kind, digits: string): readonly string[] {
  const share = Number(digits);
  const asShare = kind === PERCENT && share > 0 && share <= 1 ? [`${Number((share * 100).toPrecision(12))}%`] : [];
  return [...kind.usual.map((unit) => digits + unit), ...asShare];
}

function factorOf({ units, also = {} }: Kind, unit: string): number | undefined {
  return [units, also].find((some) => Object.hasOwn(some, unit))?.[unit];
}

function read(kind: Kind, input: unknown): Quantity<number> {
  const text = typeof input === 'number' ? String(input) : input;
  if (text === undefined) return { problem: `missing: ${kind.noun} belongs here`, remedy: examples(kind) };
  const parts =
    typeof text === 'string'
      ? NUMBER_AND_UNIT.exec(kind.units === TIME_UNITS ? inOneUnit(text.trim()) : text.trim())
      : null;
  if (parts === null) return refused(kind, input, examples(kind));
  const [, digits = '', gap = '', unit = ''] = parts;
  if (unit === '') {
    return {
      problem: `${shown(input)} has no unit`,
      remedy: `write ${readings(kind, digits).join(' or ')}`,
    };
  }
  const factor = factorOf(kind, unit);
  if (factor === undefined || gap !== '') {
    const meant = factor === undefined ? likelyUnit(kind, unit) : unit;
    return refused(kind, input, meant === null ? examples(kind) : `write ${digits}${meant}`);
  }
  const value = Number(digits) * factor;
  const most = kind.most ?? { value: Number.MAX_SAFE_INTEGER, text: String(Number.MAX_SAFE_INTEGER) };
  if (Math.abs(value) > most.value)
    return { problem: `${shown(input)} is too large`, remedy: `${kind.noun} is at most ${most.text}` };
  if (!kind.signed && (value < 0 || digits.startsWith('-'))) {
    return { problem: `${shown(input)} is negative`, remedy: `${kind.noun} here is 0 or more` };
  }
  return { value };
}

/** Milliseconds, 0 or more. */
export function readDuration(input: unknown): Quantity<number> {
  return read(DURATION, input);
}

/** Per cent, from 0 to 100. */
export function readPercent(input: unknown): Quantity<number> {
  const result = read(PERCENT, input);
  return 'value' in result && result.value > 100
    ? { problem: `${shown(input)} is more than 100%`, remedy: 'write a share between 0% and 100%' }
    : result;
}

/** Events per second, more than 0. */
export function readRate(input: unknown): Quantity<number> {
  const result = read(RATE, input);
  return 'value' in result && result.value === 0
    ? { problem: `${shown(input)} is no load`, remedy: 'write a rate above 0/s' }
    : result;
}

/** A whole number of bytes. */
export function readBytes(input: unknown): Quantity<number> {
  const result = read(BYTES, input);
  if (!('value' in result)) return result;
  // 1.1 × 1e6 is not whole in floating point.
  const value = Number(result.value.toPrecision(15));
  return Number.isInteger(value) ? { value } : refused(BYTES, input, 'write whole bytes, such as 1400B');
}

/** With ±a each node draws a value from −a to a. A plain quantity is the same on every node. */
function readRange(kind: Kind, input: unknown): Quantity<Range> {
  const plusMinus = typeof input === 'string' ? PLUS_MINUS.exec(input) : null;
  const result = read(kind, plusMinus === null ? input : plusMinus[1]);
  if (!('value' in result))
    return plusMinus === null ? result : refused(kind, input, result.remedy.replace(/(?<= )(?=\d)/g, '±'));
  if (plusMinus === null) return { value: { from: result.value, to: result.value } };
  return result.value < 0
    ? refused(kind, input, `write ±${(plusMinus[1] ?? '').replace('-', '')}`)
    : { value: { from: -result.value, to: result.value } };
}

const KINDS = [DURATION, PERCENT, PPM, RATE, BITRATE, BYTES];

/**
 * Reads a quantity of any kind, with the unit of the result: '0.5s' is 500 ms, and '±1s' is 1000 ±ms; null: it is none.
 */
export function quantityOf(written: unknown): { readonly value: number; readonly unit: string } | null {
  if (typeof written === 'number') return { value: written, unit: '' };
  if (typeof written !== 'string') return null;
  const plusMinus = PLUS_MINUS.exec(written);
  const [, digits = '', , unit = ''] = NUMBER_AND_UNIT.exec(inOneUnit((plusMinus?.[1] ?? written).trim())) ?? [];
  if (digits === '') return null;
  const kind = KINDS.find((each) => factorOf(each, unit) !== undefined);
  const units: Kind['units'] = unit === '' ? { '': 1 } : { ...kind?.units, ...kind?.also };
  const counted = Object.keys(units).find((each) => units[each] === 1);
  return counted === undefined
    ? null
    : { value: Number(digits) * (units[unit] ?? 1), unit: `${plusMinus === null ? '' : '±'}${counted}` };
}

function schema<T>(readQuantity: (input: unknown) => Quantity<T>) {
  return z.unknown().transform((input, context): T => {
    const result = readQuantity(input);
    if ('value' in result) return result.value;
    // A problem and its remedy, in one line each. experiment/document.ts takes them apart.
    context.issues.push({ code: 'custom', message: `${result.problem}\n${result.remedy}`, input });
    return z.NEVER;
  });
}

export const duration = schema(readDuration);
export const positiveDuration = schema((input) => {
  const result = readDuration(input);
  return 'value' in result && result.value === 0
    ? { problem: `${shown(input)} is no time at all`, remedy: 'write a duration above 0s' }
    : result;
});
/** Milliseconds with a sign. */
export const offset = schema((input) => read(OFFSET, input));
export const offsetRange = schema((input) => readRange(OFFSET, input));
export const ppm = schema((input) => {
  const result = read(PPM, input);
  return 'value' in result && result.value < 0
    ? { problem: `${shown(input)} is negative`, remedy: 'write 0ppm or more' }
    : result;
});
/** Parts per million with a sign. */
export const rateError = schema((input) => read(PPM, input));
export const ppmRange = schema((input) => readRange(PPM, input));
export const percent = schema(readPercent);
/** Kilobits per second. */
export const bitrate = schema((input) => {
  const result = read(BITRATE, input);
  return 'value' in result && result.value === 0
    ? { problem: `${shown(input)} lets nothing through`, remedy: 'write a rate above 0kbit, or a loss of 100%' }
    : result;
});
export const bytes = schema(readBytes);
