// Reads an experiment file into checked settings, one set for each combination of its sweep. Every error names
// FILE:LINE:COL, the value and the remedy. What depends on the network or on the rules of a protocol is checked by
// plan.ts.

import { z } from 'zod';
import type { Json } from '../../node/contract.ts';
import type { Registry } from '../builtins.ts';
import { didYouMean } from '../format/suggest.ts';
import type { Plan } from '../kinds.ts';
import type { SystemSpec } from '../systems/spec.ts';
import { isSystemPath, readSystem } from '../systems/system-file.ts';
import { duration, readBytes, readDuration, shown } from '../units.ts';
import { checkClockKeys } from './clocks.ts';
import { membersByRtt } from './conditions.ts';
import { applyOverrides, ExperimentDocument, fail, failWith, pathOf } from './document.ts';
import type { Path } from './document.ts';
import { type LabelledThreshold, thresholdsOf } from './figure-values.ts';
import { NO_FILES } from './files.ts';
import type { ReadFile } from './files.ts';
import { withPhases } from './phases.ts';
import { plotsOf } from './plots.ts';
import { checkConditions, predictionsOf } from './predictions.ts';
import type { Prediction } from './predictions.ts';
import { EXPERIMENT_SHAPE, experimentSchema, LOAD_SHAPE, loadSchema, NAME, YIELDING_LOAD_KEYS } from './schema.ts';
import type { ExperimentShape, LoadShape } from './schema.ts';
import { searchOf } from './search.ts';
import type { Search } from './search.ts';
import { parseWritten, unquoted } from './sections.ts';

/** One protocol or system with its options, under the label that the experiment gives it. */
export type Choice = {
  readonly protocol: string;
  readonly label: string;
  readonly options: Json;
  readonly path: Path;
  /** Set where it is no protocol. */
  readonly system?: SystemSpec;
};
/** params: as the schema of the fault returned them. fixed: repetitions do not shift the fault. */
export type FaultChoice = {
  readonly name: string;
  readonly atMs: number;
  readonly fixed: boolean;
  readonly params: unknown;
};

export type Settings = Omit<
  ExperimentShape,
  'protocols' | 'load' | 'faults' | 'expect' | 'predicted' | 'sweep' | 'search' | 'plots'
> & {
  readonly plots: Plan['plots'];
  readonly protocols: readonly Choice[];
  readonly load: LoadShape & { readonly params: Json };
  readonly faults: readonly FaultChoice[];
  readonly thresholds: readonly LabelledThreshold[];
  readonly predictions: readonly Prediction[];
};

/**
 * One combination of the sweep. suffix: what it adds to each label; '' without a sweep. swept: the fields that it sets,
 * by path and as they are written.
 */
export type Variant = {
  readonly suffix: string;
  readonly swept: { readonly [path: string]: Json };
  readonly settings: Settings;
  readonly document: ExperimentDocument;
};
export type Experiment = {
  readonly file: string;
  readonly name: string;
  readonly registry: Registry;
  readonly variants: readonly Variant[];
  readonly search: Search | null;
  readonly readFile: ReadFile;
};

/** Where the names of an experiment are looked up. */
type Sources = Pick<Experiment, 'registry' | 'readFile'>;

const MAX_VARIANTS = 1000;
const MAX_SWEPT = 100;
const MAX_SYSTEM_BYTES = 100_000;

function keysOf(schema: z.ZodType): readonly string[] {
  return schema instanceof z.ZodObject ? Object.keys(schema.shape) : [];
}

function isMapping(value: unknown): value is { readonly [key: string]: Json } {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

type Entry = { readonly given: string; readonly options: unknown; readonly as: unknown; readonly path: Path };

/** An entry is a name or the path of a system file, alone or with options. */
function entryOf(document: ExperimentDocument, entry: unknown, path: Path): Entry {
  if (typeof entry === 'string') return { given: entry, options: {}, as: undefined, path };
  if (!isMapping(entry))
    fail(
      document,
      path,
      `${shown(entry)} is not a protocol`,
      'write a name, or { name: { option: value }, as: label }',
    );
  const names = Object.keys(entry).filter((key) => key !== 'as');
  const [given] = names;
  if (given === undefined || names.length > 1) {
    fail(
      document,
      path,
      `${names.length === 0 ? 'no protocol' : `${names.length} protocols`} in one entry`,
      'write each as an entry of its own: { name: { option: value }, as: label }',
    );
  }
  return { given, options: entry[given] ?? {}, as: entry['as'], path: [...path, given] };
}

function choiceOf(document: ExperimentDocument, entry: unknown, path: Path, { registry, readFile }: Sources): Choice {
  const { given, options, as, path: at } = entryOf(document, entry, path);
  const { protocols, systems = [] } = registry;
  const known = [...protocols, ...systems].map(({ name }) => name);
  const isProtocol = protocols.some(({ name }) => name === given);
  const system = isProtocol ? undefined : (systems.find(({ name }) => name === given)?.spec ?? fileOf());
  function fileOf(): SystemSpec {
    if (!isSystemPath(given))
      fail(document, at, `unknown protocol ${shown(given)}`, didYouMean(given, known), at !== path);
    const file = readFile(given, MAX_SYSTEM_BYTES);
    if ('problem' in file) fail(document, at, file.problem, file.remedy);
    return readSystem(ExperimentDocument.parse(file.text, file.place), file.folder);
  }
  const protocol = system?.name ?? given;
  if (!isMapping(options))
    fail(document, at, `${shown(options)} is not a mapping of options`, `write ${given}: { option: value }`);
  const label = as ?? protocol;
  if (typeof label !== 'string' || !NAME.test(label))
    fail(document, [...path, 'as'], `${shown(label)} is not a label`, 'use up to 40 of a-z, 0-9 and -');
  const defaults: unknown = system?.options ?? protocols.find(({ name }) => name === given)?.defaults;
  return {
    protocol,
    label,
    options: numbersIn(options, isMapping(defaults) ? defaults : {}, system !== undefined),
    path: at,
    ...(system === undefined ? {} : { system }),
  };
}

type Options = { readonly [name: string]: Json };

/** Numeric options take units and quotes too: electionTimeoutMs: [150ms, 300ms], batchBytes: 1MB, window: "8". */
function numbersIn(options: Options, defaults: Options, ofSystem: boolean): Json {
  const isNumeric = (initial: Json | undefined) =>
    [initial].flat().some((each) => typeof each === 'number' || each === 'auto');
  const convert = (name: string, value: Json): Json => {
    if (Array.isArray(value)) return value.map((each: Json) => convert(name, each));
    if (typeof value !== 'string') return value;
    const read = name.endsWith('Bytes') ? readBytes : ofSystem || name.endsWith('Ms') ? readDuration : null;
    const result = read?.(value);
    if (result !== undefined && 'value' in result) return result.value;
    return isNumeric(defaults[name]) || /(Ms|Bytes)$/.test(name) ? unquoted(value) : value;
  };
  return Object.fromEntries(Object.entries(options).map(([name, value]) => [name, convert(name, value)]));
}

function choicesOf(document: ExperimentDocument, entries: readonly unknown[], sources: Sources): readonly Choice[] {
  const choices = entries.map((entry, index) => choiceOf(document, entry, ['protocols', index], sources));
  choices.forEach((choice, index) => {
    if (choices.findIndex(({ label }) => label === choice.label) < index) {
      fail(
        document,
        ['protocols', index],
        `a second ${shown(choice.label)}`,
        `tell them apart: { ${choice.protocol}: { … }, as: another-label }`,
      );
    }
  });
  return choices;
}

function loadOf(
  document: ExperimentDocument,
  given: { readonly [key: string]: unknown },
  registry: Registry,
): Settings['load'] {
  const taken = registry.workloads.flatMap(({ name, params }) => (name === given['workload'] ? keysOf(params) : []));
  const isOwn = (key: string) =>
    Object.hasOwn(LOAD_SHAPE, key) && !(YIELDING_LOAD_KEYS.includes(key) && taken.includes(key));
  const own = Object.fromEntries(Object.entries(given).filter(([key]) => isOwn(key)));
  const load = parseWritten(loadSchema, own);
  if (!load.success) failWith(document, load.error, (path) => ['load', ...path]);
  const known = registry.workloads.map(({ name }) => name);
  const workload = registry.workloads.find(({ name }) => name === load.data.workload);
  if (workload === undefined)
    fail(
      document,
      ['load', 'workload'],
      `unknown workload ${shown(load.data.workload)}`,
      didYouMean(load.data.workload, known),
    );
  const rest = Object.fromEntries(Object.entries(given).filter(([key]) => !isOwn(key)));
  const names = [...Object.keys(LOAD_SHAPE), ...keysOf(workload.params)];
  const params = parseWritten(workload.params, rest, names);
  if (!params.success) failWith(document, params.error, (path) => ['load', ...path]);
  return { ...load.data, params: params.data as Json };
}

/** The keys of every fault, beside its name and its options. */
const FAULT_KEYS = ['at', 'phase'];
const placeSchema = z.object({ at: duration, phase: z.enum(['fixed']).optional() });

function faultOf(
  document: ExperimentDocument,
  entry: { readonly [key: string]: unknown },
  index: number,
  registry: Registry,
): FaultChoice {
  const path = ['faults', index];
  const known = registry.faults.map(({ name }) => name);
  const names = Object.keys(entry).filter((key) => known.includes(key));
  const fault = registry.faults.find(({ name }) => name === names[0]);
  if (fault === undefined || names.length > 1) {
    const likely = Object.keys(entry).find((key) => !FAULT_KEYS.includes(key) && key !== 'for');
    if (fault !== undefined)
      fail(
        document,
        path,
        `${names.join(' and ')} in one entry`,
        'write each fault as an entry of its own, with its own at',
      );
    if (likely === undefined)
      fail(
        document,
        path,
        'no fault is named',
        `write { at: 20s, crash: leader, for: 5s }; known: ${known.join(', ')}`,
      );
    fail(document, [...path, likely], `unknown fault ${shown(likely)}`, didYouMean(likely, known), true);
  }
  const place = parseWritten(placeSchema, entry);
  if (!place.success) failWith(document, place.error, (inner) => [...path, ...inner]);
  const { name } = fault;
  const { [name]: value, ...rest } = Object.fromEntries(
    Object.entries(entry).filter(([key]) => !FAULT_KEYS.includes(key)),
  );
  const keys = [...FAULT_KEYS, name, ...keysOf(fault.params).filter((key) => key !== 'value')];
  const params = parseWritten(fault.params, { ...rest, value }, keys);
  if (!params.success)
    failWith(document, params.error, (inner) => [
      ...path,
      ...(inner[0] === 'value' ? [name, ...inner.slice(1)] : inner),
    ]);
  return { name, atMs: place.data.at, fixed: place.data.phase === 'fixed', params: params.data };
}

function shapeOf(document: ExperimentDocument): ExperimentShape {
  if (document.data === null || document.data === undefined) {
    fail(document, [], 'the file is empty', 'an experiment has at least a name and protocols');
  }
  checkClockKeys(document);
  const parsed = parseWritten(experimentSchema, document.data);
  if (!parsed.success) failWith(document, parsed.error, (path) => path);
  const { network, spares, nodes } = parsed.data;
  const isCounted = isMapping(document.data) && document.data['nodes'] !== undefined;
  return { ...parsed.data, nodes: isCounted ? nodes : (membersByRtt(network, spares) ?? nodes) };
}

function settingsOf(document: ExperimentDocument, sources: Sources): Settings {
  const { registry } = sources;
  const shape = shapeOf(document);
  const { protocols, load, faults, expect, predicted, plots, sweep: _sweep, search: _search, ...rest } = shape;
  const choices = choicesOf(document, protocols, sources);
  return {
    ...rest,
    protocols: choices,
    plots: plots === undefined ? undefined : plotsOf(document, plots, shape),
    load: loadOf(document, load, registry),
    faults: faults.map((fault, index) => faultOf(document, fault, index, registry)),
    thresholds: thresholdsOf(document, expect, [
      ...new Set([...choices.map(({ label }) => label), ...registry.protocols.map(({ name }) => name)]),
    ]),
    predictions: predictionsOf(
      document,
      predicted,
      choices.map(({ label }) => label),
    ),
  };
}

const UNSWEPT = ['name', 'protocols', 'predicted', 'sweep', 'search', 'plots'];

function sweepOf(document: ExperimentDocument): readonly (readonly [string, readonly unknown[]])[] {
  const sweep: unknown = isMapping(document.data) ? document.data['sweep'] : undefined;
  if (!isMapping(sweep)) return [];
  const paths = Object.keys(sweep).length;
  if (paths > MAX_SWEPT) fail(document, ['sweep'], `${paths} paths`, `a sweep has at most ${MAX_SWEPT}`);
  const axes: (readonly [string, readonly unknown[]])[] = [];
  for (const [name, values] of Object.entries(sweep)) {
    const path = pathOf(name);
    const first = String(path[0]);
    if (!Object.hasOwn(EXPERIMENT_SHAPE, first)) {
      fail(
        document,
        ['sweep', name],
        `there is no ${shown(first)} in an experiment`,
        didYouMean(first, Object.keys(EXPERIMENT_SHAPE)),
        true,
      );
    }
    if (UNSWEPT.includes(first))
      fail(
        document,
        ['sweep', name],
        `${first} cannot be swept`,
        'list several protocols instead, or write another experiment',
        true,
      );
    if (first === 'network' && path[1] === 'links' && path.at(-1) === 'delay') {
      fail(
        document,
        ['sweep', name],
        'the network profile fixes the delays',
        'sweep network.rtt, or network.scale, which multiplies all of them',
        true,
      );
    }
    axes.push([name, Array.isArray(values) ? values : []]);
  }
  const combinations = axes.reduce((product, [, values]) => product * values.length, 1);
  if (combinations > MAX_VARIANTS)
    fail(document, ['sweep'], `${combinations} combinations`, `a sweep has at most ${MAX_VARIANTS}`);
  return axes;
}

/**
 * Names a combination by the last word of each path and its value, in characters that are safe in the name of a folder.
 */
export function suffixOf(values: readonly (readonly [string, unknown])[]): string {
  const words = values.map(
    ([name, value]) => `${String(pathOf(name).at(-1))}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return words.length === 0
    ? ''
    : `@${words
        .join(',')
        .replaceAll(/[^A-Za-z0-9.,=%+-]+/g, '_')
        .slice(0, 80)}`;
}

function variantsOf(base: ExperimentDocument, sources: Sources): readonly Variant[] {
  let combinations: {
    readonly document: ExperimentDocument;
    readonly values: readonly (readonly [string, unknown])[];
  }[] = [{ document: base, values: [] }];
  for (const [name, values] of sweepOf(base)) {
    combinations = combinations.flatMap((combination) =>
      values.map((value, index) => ({
        document: combination.document.with(pathOf(name), value, base.where(['sweep', name, index])),
        values: [...combination.values, [name, value] as const],
      })),
    );
  }
  const suffixes = combinations.map(({ values }) => suffixOf(values));
  return combinations.map(({ document: written, values }, index) => {
    const document = withPhases(written, sources.registry.faults);
    const suffix = suffixes[index] ?? '';
    const taken = suffixes.indexOf(suffix) < index;
    return {
      suffix: taken ? `${suffix}~${index}` : suffix,
      swept: Object.fromEntries(values) as Variant['swept'],
      settings: settingsOf(document, sources),
      document,
    };
  });
}

/** overrides: the texts of --set, such as 'load.rate=50/s'. Throws a LabError('bad-experiment'). */
export function parseExperiment(
  text: string,
  file: string,
  registry: Registry,
  overrides: readonly string[] = [],
  readFile = NO_FILES,
): Experiment {
  return experimentOf(applyOverrides(ExperimentDocument.parse(text, file), overrides), registry, readFile);
}

/** Reads a document that may have been changed since it was parsed. Throws a LabError('bad-experiment'). */
export function experimentOf(document: ExperimentDocument, registry: Registry, readFile = NO_FILES): Experiment {
  const sources = { registry, readFile };
  const { name } = settingsOf(document, sources);
  const variants = variantsOf(document, sources);
  const { predicted } = shapeOf(document);
  checkConditions(
    document,
    variants.map((variant) => variant.document),
    predicted,
  );
  return { file: document.file, name, registry, readFile, variants, search: searchIn(document) };
}

/** The document has been checked before. */
function searchIn(document: ExperimentDocument): Search | null {
  const { search, sweep, expect } = shapeOf(document);
  if (search === undefined) return null;
  if (Object.keys(sweep).length > 0)
    fail(document, ['sweep'], 'a search chooses the values itself', 'leave the sweep or the search out', true);
  if (Object.keys(expect).length > 0)
    fail(document, ['expect'], 'a search judges each run by search.hold', 'write the thresholds there', true);
  return searchOf(document, search);
}
