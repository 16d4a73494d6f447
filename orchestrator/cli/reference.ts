// Writes docs/reference (`npm run reference`): its pages from the registries and the schema of experiments, and the
// schema of the documents that commands print. A test fails when they are out of date. Correct a mistake on a page
// where the lab itself reads the text.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { PROFILES } from '../../netem/profiles.ts';
import type { Profile } from '../../netem/profiles.ts';
import type { AnyProtocol, Json } from '../../node/contract.ts';
import { BUILTINS } from '../builtins.ts';
import { HUNT_CHECKS } from '../checks/all.ts';
import { ERROR_CODES, EXIT, EXIT_MEANINGS } from '../errors.ts';
import { experimentJsonSchema, schemaOf, type JsonSchema } from '../experiment/json-schema.ts';
import { experimentSchema, loadSchema } from '../experiment/schema.ts';
import { METRICS } from '../metrics/names.ts';
import { PACKAGE_ROOT } from '../runners/package-files.ts';
import { shippedSystems } from '../runners/systems/shipped.ts';
import { COMMON_TAGS, MEASUREMENTS } from '../sinks/measurements.ts';
import { clientJsonSchemas, systemJsonSchema } from '../systems/json-schema.ts';
import { SCHEMA_FILE } from './schema/document-schema.ts';
import { jsonSchemaText } from './schema/json-schema.ts';

type Row = readonly string[];
type Field = { readonly path: string; readonly schema: JsonSchema; readonly required: boolean };

const NOTE = '<!-- made by npm run reference -->';
const REPEATED = ['at', 'phase'];

function table(head: Row, rows: readonly Row[]): string {
  const line = (cells: Row) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |\n`;
  return line(head) + line(head.map(() => '---')) + rows.map(line).join('');
}

function code(value: Json | undefined): string {
  return value === undefined ? '' : `\`${typeof value === 'string' ? value : JSON.stringify(value)}\``;
}

function partsOf(value: Json | undefined): readonly JsonSchema[] {
  return (Array.isArray(value) ? value : []) as readonly JsonSchema[];
}

function propertiesOf(schema: JsonSchema): readonly (readonly [string, JsonSchema])[] {
  return Object.entries((schema['properties'] ?? {}) as { readonly [name: string]: JsonSchema });
}

function rangeOf({ minimum, maximum, exclusiveMinimum }: JsonSchema): string {
  const words = [
    ...(typeof minimum === 'number' && minimum > Number.MIN_SAFE_INTEGER ? [`from ${minimum}`] : []),
    ...(exclusiveMinimum === undefined ? [] : [`above ${JSON.stringify(exclusiveMinimum)}`]),
    ...(typeof maximum === 'number' && maximum < Number.MAX_SAFE_INTEGER ? [`to ${maximum}`] : []),
  ];
  return words.length === 0 ? '' : ` ${words.join(' ')}`;
}

/** The values that a key takes, in words; '' when its meaning says so already. */
function valuesOf(schema: JsonSchema): string {
  if (Array.isArray(schema['enum'])) return (schema['enum'] as readonly Json[]).map(code).join(', ');
  if (schema['const'] !== undefined) return code(schema['const']);
  const choices = [...partsOf(schema['anyOf']), ...partsOf(schema['oneOf'])];
  if (choices.length > 0) return [...new Set(choices.map(valuesOf))].filter((words) => words !== '').join(' or ');
  if (typeof schema['description'] === 'string' && typeof schema['pattern'] === 'string' && schema['type'] === 'string')
    return '';
  switch (schema['type']) {
    case 'integer':
      return `whole number${rangeOf(schema)}`;
    case 'number':
      return `number${rangeOf(schema)}`;
    case 'boolean':
      return '`true`, `false`';
    case 'array':
      return 'list';
    case 'object':
      return 'mapping';
    case 'null':
      return '`null`';
    case 'string':
      return 'text';
    default:
      return '';
  }
}

/** All keys, each before those inside it. */
function fieldsOf(schema: JsonSchema, above = ''): readonly Field[] {
  const required = (schema['required'] ?? []) as readonly string[];
  return propertiesOf(schema).flatMap(([name, part]) => {
    const path = above === '' ? name : `${above}.${name}`;
    const inner = [part, ...partsOf(part['anyOf'])].flatMap((choice) => fieldsOf(choice, path));
    return [{ path, schema: part, required: required.includes(name) }, ...inner];
  });
}

/** The unit of a quantity, by the words that describe it in the schema. */
const UNITS: readonly (readonly [RegExp, string])[] = [
  [/a duration/, 'ms'],
  [/a percentage/, '%'],
  [/a size/, 'B'],
  [/a rate error/, 'ppm'],
];

/** The default that the parser fills in, with its unit. */
function filledIn(value: unknown, meaning: string): string {
  const [, unit] = UNITS.find(([words]) => words.test(meaning)) ?? [];
  if (typeof value !== 'number' || unit === undefined) return '';
  return unit === 'ms' && value >= 1000 && value % 1000 === 0 ? code(`${value / 1000}s`) : code(`${value}${unit}`);
}

/** defaults: the value that the parser gives a key which is left out. */
function fieldTable(fields: readonly Field[], defaults: (path: string) => unknown): string {
  return table(
    ['key', 'values', 'default', 'meaning'],
    fields.map(({ path, schema, required }) => {
      const meaning =
        typeof schema['description'] === 'string'
          ? schema['description'].replace(/^of the workload [\w-]+(: )?/, '')
          : '';
      const given = schema['default'];
      const filled = filledIn(defaults(path), meaning);
      const byDefault =
        propertiesOf(schema).length > 0
          ? ''
          : given !== undefined
            ? code(given)
            : filled !== ''
              ? filled
              : required
                ? 'required'
                : '';
      return [code(path), valuesOf(schema), byDefault, meaning];
    }),
  );
}

function keysOf(params: z.ZodType): readonly string[] {
  return params instanceof z.ZodObject ? Object.keys(params.shape) : [];
}

function defaultsOf(params: z.ZodType): (path: string) => unknown {
  const shape = params instanceof z.ZodObject ? params.shape : {};
  return (path) => shape[path]?.safeParse(undefined).data;
}

/** A value of the smallest experiment that has all sections. */
function experimentDefaults(path: string): unknown {
  let found: unknown = {
    ...experimentSchema.parse({ name: 'any', protocols: ['any'], clocks: { ntp: {} } }),
    load: loadSchema.parse({ breaker: {} }),
  };
  for (const key of path.split('.'))
    found =
      typeof found === 'object' && found !== null ? (found as { readonly [key: string]: unknown })[key] : undefined;
  return found;
}

function experimentPage(schema: JsonSchema): string {
  const ofWorkloads = new Set(BUILTINS.workloads.flatMap(({ params }) => keysOf(params)).map((key) => `load.${key}`));
  const elsewhere = (path: string) => path.startsWith('expect.') || ofWorkloads.has(path);
  return `# An experiment file\n
All keys of an experiment file; [experiments](../experiments.md) shows how to write one. Other pages list the
[protocols](protocols.md) with their options, the [faults](faults.md), the keys of each [workload](workloads.md),
and the [figures](metrics.md) for \`expect\`.\n
${fieldTable(
  fieldsOf(schema).filter(({ path }) => !elsewhere(path)),
  experimentDefaults,
)}
## An entry of network.schedule\n
An entry is one of these:\n
- a step, with values as in \`network.links\`
- a ramp, such as \`delay: { to: 200ms, over: 30s }\`: at most 100 equal steps of at least 100 ms each
- a recorded \`trace\`
- a period: \`every\` and \`steps\`\n
What an entry does not name stays as planned. If several entries apply to a link, the one that began last counts;
when it ends, the one before it applies again. Links of clients follow only in their delay.\n
${fieldTable(scheduleFields(schema), (path) => (path === 'from' ? 'measure' : undefined))}`;
}

function scheduleFields(schema: JsonSchema): readonly Field[] {
  const at = (part: JsonSchema, key: string) => propertiesOf(part).find(([name]) => name === key)?.[1] ?? {};
  return fieldsOf((at(at(schema, 'network'), 'schedule')['items'] ?? {}) as JsonSchema);
}

function protocolSection(protocol: AnyProtocol): string {
  const { name, summary } = protocol;
  const options = protocol.defaults as { readonly [option: string]: Json };
  const claims = protocol.claims?.(options);
  const facts: readonly Row[] = [
    ['claims', claims === undefined ? 'all' : claims.join(', ')],
    ['leadership', protocol.leadership?.(options) ?? 'stable'],
    ['after a crash', protocol.restartable === false ? 'returns under a new id' : 'returns as itself'],
    ['epochs rise along the log', protocol.epochsRiseWithSlot === true ? 'yes' : 'no'],
    ['theoretical optimum of its latency', protocol.expected === undefined ? 'unknown' : 'known'],
  ];
  const page = `docs/protocols/${name}.md`;
  const more = existsSync(join(PACKAGE_ROOT, page))
    ? `\nHow it differs from its paper, and what its options mean: [${page}](../protocols/${name}.md).\n`
    : '';
  return `\n## ${name}\n\n${summary}.\n\n${table(['with its defaults', ''], facts)}\n${table(
    ['option', 'default'],
    Object.entries(options).map(([option, value]) => [code(option), code(value)]),
  )}${more}`;
}

function protocolsPage(): string {
  const sections = BUILTINS.protocols.map(protocolSection).join('');
  return `# Protocols\n
In an experiment: \`protocols: [name, { name: { option: value }, as: label }]\`. For \`auto\` the lab computes a
value that suits the network. Options whose name ends in \`Ms\` also take durations, such as \`2s\`.\n${sections}`;
}

function faultsPage(schema: JsonSchema): string {
  const { items = {} } = Object.fromEntries(propertiesOf(schema))['faults'] as { readonly items?: JsonSchema };
  const sections = BUILTINS.faults.map(({ name, summary, params }) => {
    const own = partsOf(items['anyOf']).find((choice) => propertiesOf(choice).some(([key]) => key === name)) ?? {};
    const fields = fieldsOf(own).filter(({ path }) => !REPEATED.includes(path) && path !== name);
    return `\n## ${name}\n\n${summary}.\n${fields.length === 0 ? '' : `\n${fieldTable(fields, defaultsOf(params))}`}`;
  });
  return `# Faults\n
In an experiment: \`faults: [{ at: 10s, name: argument, option: value }]\`; on the command line:
\`--fault name:argument@10s,option=value\`. [Faults](../faults.md) groups them by what fails.\n
A node is named by its id (\`n1\`), its region, or as \`leader\`, \`any-follower\`, \`any\`, \`all\`, \`spare\`
(the next node that waits to join) or \`learner\` (the first one without a vote). It is chosen once for each fault, so
the node that restarts is the one that crashed. A run in which a fault finds none, such as the leader while there is
none, is invalid as a measurement.\n
Each repetition shifts all its faults by the same random time below 1 s, so that they do not always hit the same
phase of a round or heartbeat. \`phase: fixed\` turns this off.\n${sections.join('')}`;
}

function workloadsPage(): string {
  const sections = BUILTINS.workloads.map(({ name, summary, params }) => {
    return `\n## ${name}\n\n${summary}.\n\n${fieldTable(fieldsOf(schemaOf(params)), defaultsOf(params))}`;
  });
  return `# Workloads\n
In an experiment: \`load: { workload: name, key: value }\`. [Load](../load.md) explains the other keys of \`load\`.
Each workload brings the sequential model that the linearizability check uses.
[The evaluation of a paper](../papers.md#workloads) explains sizes, distributions and mixes.\n${sections.join('')}`;
}

function metricsPage(): string {
  return `# Figures\n
An experiment can set a threshold for each of them: \`expect: { commit.p99: below 5s }\`. 
[Reading the figures](../figures.md) explains the most important ones.\n
${table(
  ['figure', 'unit', 'meaning'],
  METRICS.map(({ name, unit, meaning }) => [code(name), unit, meaning]),
)}`;
}

function checksPage(): string {
  const names = new Set(BUILTINS.checks.map(({ name }) => name));
  const rows = (checks: typeof HUNT_CHECKS) =>
    checks.map(({ name, summary, claim }) => [code(name), summary, claim ?? 'always counts']);
  const head = ['check', 'what must hold', 'claim'];
  return `# Checks\n
Every run is checked for these properties. A violation counts where the protocol makes the claim; elsewhere it is
reported as a finding. [The glossary](../glossary.md#properties-and-what-tests-them) explains the properties.\n
${table(head, rows(BUILTINS.checks))}
[Hunts](../hunt.md) also check:\n
${table(head, rows(HUNT_CHECKS.filter(({ name }) => !names.has(name))))}`;
}

function errorsPage(): string {
  const exits = Object.entries(EXIT).map(([name, exit]): Row => [
    String(exit),
    EXIT_MEANINGS[name as keyof typeof EXIT],
  ]);
  const errors = Object.entries(ERROR_CODES).map(([name, { exit, meaning }]): Row => [
    code(name),
    String(exit),
    meaning,
  ]);
  return `# Exit codes and errors\n
An error is printed in two lines: what is wrong and where, and a hint how to fix it. A bug of the lab leaves a file
with its details to report.\n
${table(['exit code', 'meaning'], exits)}
The help of some commands states more precisely what 1 and 2 mean for them.\n
These are the kinds of errors in the sources (\`code\` of a \`LabError\`), and the exit code that each leads to:\n
${table(['error', 'exit code', 'meaning'], errors)}`;
}

function systemsPage(): string {
  const clients = Object.entries(clientJsonSchemas()).map(
    ([kind, schema]) => `\n## client: ${kind}\n\n${fieldTable(fieldsOf(schema), () => undefined)}`,
  );
  return `# A system file\n
A file by which the lab runs a system that is not its own; \`lab new system NAME\` writes one that works. Bad names and
placeholders are refused with their line.\n
${fieldTable(
  fieldsOf(systemJsonSchema()).filter(({ path }) => !path.includes('.')),
  () => undefined,
)}${clients.join('')}`;
}

function networksPage(): string {
  const beside = ({ link, cycle }: Profile) =>
    [link === undefined ? [] : ['jitter and loss'], cycle === undefined ? [] : [`a cycle of ${cycle.everyMs / 1000} s`]]
      .flat()
      .join(', ');
  const sections = PROFILES.map((profile) => {
    const { name, summary, regions, source, statistic, period, retrieved, unit, values } = profile;
    const facts: readonly Row[] = [
      ['regions', regions.map(code).join(', ')],
      ['source', source],
      ['statistic', statistic ?? ''],
      ['period', `${period ?? ''}; retrieved ${retrieved ?? ''}`],
      ['its figures', unit === 'rtt' ? 'round trips' : 'one-way delays'],
      ...values.map(({ value, basis, from }): Row => [`${value}: ${basis}`, from]),
    ];
    return (
      '\n## ' +
      `${name}\n\n${summary}${beside(profile) === '' ? '' : `; with ${beside(profile)}`}.\n\n${table(['', ''], facts)}`
    );
  });
  return `# Networks\n
In an experiment: \`network: { wan: name }\`, with \`regions: [...]\` for a part of one; on the command line
\`--wan name\`. [Networks](../networks.md) shows more, such as a matrix of your own. Each value is *measured*, by the
source that is named, or *chosen*: a plausible value without a source.\n
- **Delay**: a round trip does not tell which direction is slower. So each direction gets half of it (half of their
  mean, where the source gives one from either side).
- **Jitter** is a share of the delay, but at least the given number of ms. It applies to links between regions, or
  between any two nodes where there is only one region.
- **Loss** comes in bursts. They are given by the probabilities p and r, in percent for each datagram, to enter and
  to leave the state in which everything is lost. The mean loss is p/(p + r), and a burst has 100/r datagrams on
  average.\n${sections.join('')}`;
}

/** The texts of the pages by file name. */
export function referencePages(): { readonly [file: string]: string } {
  const schema = experimentJsonSchema({ ...BUILTINS, systems: shippedSystems() });
  const pages = {
    'experiment.md': experimentPage(schema),
    'protocols.md': protocolsPage(),
    'faults.md': faultsPage(schema),
    'workloads.md': workloadsPage(),
    'metrics.md': metricsPage(),
    'networks.md': networksPage(),
    'systems.md': systemsPage(),
    'checks.md': checksPage(),
    'errors.md': errorsPage(),
  };
  return Object.fromEntries(Object.entries(pages).map(([file, text]) => [file, `${NOTE}\n${text}`]));
}

/** What sinks write into a time-series database: the end of dashboards/README.md. */
function measurementTables(): string {
  const measurements = MEASUREMENTS.map(({ name, tags, points, live }): Row => [
    code(name),
    [...COMMON_TAGS, ...tags].map(code).join(', '),
    `${points}${live ? '' : '; written after the run'}`,
  ]);
  const fields = MEASUREMENTS.flatMap(({ name, fields }) =>
    fields.map((field): Row => [code(name), code(field.name), field.type, field.unit, field.meaning]),
  );
  return [
    table(['measurement', 'tags', 'a point'], measurements),
    table(['measurement', 'field', 'type', 'unit', 'meaning'], fields),
  ].join('\n');
}

/** The page with its tables replaced by the current ones. */
export function dashboardsPage(page: string): string {
  const marker = '<!-- measurements -->\n';
  return page.slice(0, page.indexOf(marker) + marker.length) + measurementTables();
}

if (import.meta.main) {
  const folder = join(PACKAGE_ROOT, 'docs/reference');
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(referencePages())) writeFileSync(join(folder, file), text);
  writeFileSync(join(PACKAGE_ROOT, SCHEMA_FILE), jsonSchemaText());
  const dashboards = join(PACKAGE_ROOT, 'dashboards/README.md');
  writeFileSync(dashboards, dashboardsPage(readFileSync(dashboards, 'utf8')));
}
