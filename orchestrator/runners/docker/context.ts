// Makes the build context of the nodes' image: all modules that a node and the load generator import, directly or not,
// and the packages that these need. Nothing else of the checkout gets in, and the same files always give the same
// bytes. The agent's image is made in the same way, on top of that of the nodes.

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { LabError } from '../../errors.ts';
import { modulePath, PACKAGE_ROOT } from '../package-files.ts';
import { OWN_NAME_MODULE } from '../plugins/modules.ts';
import { type TarEntry, writeTar } from './tar.ts';

/** archive: writes the tar archive, which is needed only when no image has the hash. */
export type Context = { readonly archive: () => Promise<Buffer>; readonly hash: string };

/** The programs that run in the image, and the module that a process loads before its plug-ins. */
const COMPOSE = 'node/host/compose.ts';
export const BEACON_PROGRAM = 'orchestrator/runners/machines/beacon.ts';
const PROGRAMS = [
  'node/host/main.ts',
  COMPOSE,
  'orchestrator/runners/load/main.ts',
  'orchestrator/runners/systems/observer.ts',
  BEACON_PROGRAM,
];
const ENTRIES = [...PROGRAMS, OWN_NAME_MODULE];
export const AGENT_PROGRAM = 'orchestrator/runners/agent/main.ts';
/** Outside its container the agent ends at once, and its compiled code is kept for faster starts. */
const AGENT_DOCKERFILE = `ARG BASE
FROM \${BASE}
USER 0:0
COPY lab /lab
RUN node ${inside(modulePath(AGENT_PROGRAM))} && node --eval "require('dockerode')"
`;
const INSIDE = 'lab';
const CODE = /(?<!\.test)\.(js|cjs|mjs|json|wasm)$/;
/** Folders of a package from which nothing is imported. */
const ASIDE = /^(node_modules|tests?|benchmarks?|docs|examples?|\..*)$/;
const HASH_CHARACTERS = 12;
const MOST_START_MS = 20_000;
/** Finds modules that run in a thread of their own. */
const STARTED = /\bmodulePath\('([^']+)'\)/g;
const IMPORT = /^(?:import|export)(?!\s+type\b)(?:[^'";]*?\bfrom)?\s*'([^']+)'|\bimport\('([^']+)'\)/gm;

/** started: the modules that are started, not imported. */
type Imports = {
  readonly modules: ReadonlySet<string>;
  readonly started: ReadonlySet<string>;
  readonly packages: ReadonlyMap<string, string>;
};

export function importsOf(source: string): readonly string[] {
  return [...source.matchAll(IMPORT)]
    .map(([, stated, dynamic]) => stated ?? dynamic ?? '')
    .filter((name) => !name.startsWith('node:'));
}

/** Follows the imports of these modules. packages: one module that imports each package. */
function follow(entries: readonly string[], withThreads = true): Imports {
  const modules = new Set<string>();
  const started = new Set(PROGRAMS.map((program) => modulePath(program)));
  const packages = new Map<string, string>();
  const waiting = [...entries];
  for (let file = waiting.pop(); file !== undefined; file = waiting.pop()) {
    if (modules.has(file)) continue;
    modules.add(file);
    if (file.endsWith('.json')) continue;
    const source = readFileSync(file, 'utf8');
    for (const [, module = ''] of withThreads ? source.matchAll(STARTED) : []) {
      started.add(modulePath(module));
      waiting.push(modulePath(module));
    }
    for (const name of importsOf(source)) {
      if (name.startsWith('.')) waiting.push(resolve(dirname(file), name));
      else packages.set(packageOf(name), file);
    }
  }
  return { modules, started, packages };
}

/** '@noble/hashes/sha2.js' belongs to '@noble/hashes'. */
export function packageOf(name: string): string {
  return name
    .split('/')
    .slice(0, name.startsWith('@') ? 2 : 1)
    .join('/');
}

/** The modules of the lab that plug-ins may import. */
function offered(): readonly string[] {
  const { exports } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'package.json'), 'utf8')) as {
    readonly exports: { readonly [name: string]: { readonly checkout?: string } | string };
  };
  return Object.values(exports)
    .flatMap((target) => (typeof target === 'string' ? [] : (target.checkout ?? [])))
    .flatMap((target) => {
      if (!target.includes('*')) return [modulePath(target)];
      const folder = dirname(modulePath(target));
      return readdirSync(folder)
        .filter((name) => /\.(ts|js)$/.test(name) && !/\.(test|d)\.ts$/.test(name))
        .map((name) => join(folder, name));
    });
}

type Package = { readonly folder: string; readonly inside: string; readonly version: string };

/** Looks for a package as Node.js does from this folder; null: it is not installed. */
export function findPackage(name: string, from: string): string | null {
  const found = join(from, 'node_modules', name);
  if (existsSync(join(found, 'package.json'))) return found;
  return dirname(from) === from ? null : findPackage(name, dirname(from));
}

/** These packages and all that they depend on. A package that lies below another one stays there. */
function packagesOf(wanted: ReadonlyMap<string, string>): readonly Package[] {
  const found = new Map<string, Package>();
  const add = (name: string, from: string, above: Package | null): void => {
    const folder = findPackage(name, from);
    if (folder === null)
      throw new LabError(
        'machine-lacks',
        `the package ${name}, which the lab's image needs, is not installed`,
        'run npm ci',
      );
    if (found.has(folder)) return;
    const { version, dependencies = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
      readonly version: string;
      readonly dependencies?: object;
    };
    const nested = above !== null && folder.startsWith(above.folder + sep);
    const added: Package = { folder, inside: `${nested ? `${above.inside}/` : ''}node_modules/${name}`, version };
    found.set(folder, added);
    for (const dependency of Object.keys(dependencies)) add(dependency, folder, added);
  };
  for (const [name, file] of wanted) add(name, dirname(file), null);
  return [...found.values()];
}

function codeOf(folder: string, below = ''): readonly string[] {
  return readdirSync(join(folder, below), { withFileTypes: true }).flatMap((entry) => {
    const path = below === '' ? entry.name : `${below}/${entry.name}`;
    if (entry.isDirectory()) return ASIDE.test(entry.name) ? [] : codeOf(folder, path);
    return CODE.test(entry.name) ? [path] : [];
  });
}

function inside(file: string): string {
  return relative(PACKAGE_ROOT, file).split(sep).join('/');
}

/** Throws a LabError when a package is missing. */
export function readContext(): Context {
  const { modules, started, packages } = follow([...ENTRIES.map((entry) => modulePath(entry)), ...offered()]);
  // Programs are started instead of imported. They end at once, because they get no configuration.
  const loadAll = [
    ...[...modules]
      .filter((file) => !started.has(file) && !file.endsWith('.json'))
      .map((file) => `import './${inside(file)}';\n`)
      .sort(),
    "import { spawnSync } from 'node:child_process';\n",
    ...[...started]
      .map((file) => `spawnSync(process.execPath, ['${inside(file)}'], { timeout: ${MOST_START_MS} });\n`)
      .sort(),
  ].join('');
  return contextOf({ modules, packages }, [
    entryOf(`${INSIDE}/package.json`, join(PACKAGE_ROOT, 'package.json')),
    entryOf('Dockerfile', join(PACKAGE_ROOT, 'node/host/Dockerfile')),
    { path: `${INSIDE}/load-all.mjs`, bytes: Buffer.from(loadAll) },
    // docker-compose.yml starts this file, which has the same name in a checkout and in an installed package.
    { path: `${INSIDE}/compose.mjs`, bytes: Buffer.from(`import './${inside(modulePath(COMPOSE))}';\n`) },
  ]);
}

export function readAgentContext(): Context {
  return contextOf(follow([modulePath(AGENT_PROGRAM)], false), [
    { path: 'Dockerfile', bytes: Buffer.from(AGENT_DOCKERFILE) },
  ]);
}

function entryOf(path: string, file: string): TarEntry {
  return { path, bytes: readFileSync(file) };
}

function contextOf({ modules, packages }: Omit<Imports, 'started'>, more: readonly TarEntry[]): Context {
  const own = [...[...modules].map((file) => entryOf(`${INSIDE}/${inside(file)}`, file)), ...more].sort(byPath);
  const needed = packagesOf(packages);
  const hash = createHash('sha256');
  for (const { path, bytes } of own) hash.update(`${path}\0${bytes.length}\0`).update(bytes);
  // Every run needs the hash, and reading all packages would take 100 ms. A published version never changes.
  for (const { inside, version } of needed) hash.update(`${inside}\0${version}\0`);
  const foreign = () =>
    needed.flatMap(({ folder, inside }) =>
      codeOf(folder).map((path) => entryOf(`${INSIDE}/${inside}/${path}`, join(folder, path))),
    );
  return {
    archive: () => writeTar([...own, ...foreign()].sort(byPath)),
    hash: hash.digest('hex').slice(0, HASH_CHARACTERS),
  };
}

function byPath(a: TarEntry, b: TarEntry): number {
  return a.path < b.path ? -1 : 1;
}
