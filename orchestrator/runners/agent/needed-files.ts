// Finds the files of this machine that the containers of a plan need. They go to another machine, so they are as few as
// can be known: what plug-ins import, the folder of a system file that uses it, and certificates.

import { accessSync, constants, existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LabError, systemCode } from '../../errors.ts';
import type { Plan } from '../../kinds.ts';
import { findPackage, packageOf } from '../docker/context.ts';
import { nearestPackage } from '../plugins/modules.ts';
import { belongingsOf } from '../systems/clients/secrets.ts';

const MOST_FILES = 20_000;
const MOST_BYTES = 2 ** 30;
const MODULE = /\.[cm]?[jt]s$/;
const NAMED = /\b(?:from|import|require|new URL)\s*\(?\s*['"]([^'"\n]+)['"]/g;
/** The image has the lab and Node.js. */
const IN_IMAGE = /\/node_modules\/(consensus-lab|node-linux-\w+)$/;
/** Hidden files often hold secrets. */
const LEFT_OUT = /^(\..*|results|.*-\d{8}T\d{6}Z(-\d+)?)$/;

/** Returns absolute paths. Throws a LabError when they are too many, or one cannot be read. */
export function neededFiles(plugins: readonly string[], system: Plan['system']): readonly string[] {
  const needed = new NeededFiles();
  try {
    for (const plugin of plugins) needed.addModule(plugin);
    if (system?.here !== undefined) needed.addFolder(system.here);
    for (const file of system === undefined ? [] : belongingsOf(system.client).files) needed.addFile(file);
  } catch (cause) {
    const { path } = cause as NodeJS.ErrnoException;
    if (path === undefined) throw cause;
    const message = `${path}, which the agent is to get, cannot be read (${systemCode(cause)})`;
    throw new LabError('machine-lacks', message, 'make it readable, or move it out of that folder', cause);
  }
  return [...needed.files];
}

class NeededFiles {
  readonly files = new Set<string>();
  readonly #packages = new Set<string>();
  #bytes = 0;

  /** Returns whether it is a file, and new. */
  addFile(path: string): boolean {
    if (this.files.has(path) || !existsSync(path) || !statSync(path).isFile()) return false;
    accessSync(path, constants.R_OK);
    this.files.add(path);
    this.#bytes += statSync(path).size;
    if (this.files.size <= MOST_FILES && this.#bytes <= MOST_BYTES) return true;
    throw new LabError(
      'not-supported',
      `with ${path} the agent would get more than ${MOST_FILES} files or ${MOST_BYTES / 2 ** 30} GiB`,
      'give the system file a folder with only what its members need, or put that into an image',
    );
  }

  addModule(path: string): void {
    if (!this.addFile(path) || !MODULE.test(path)) return;
    const folder = dirname(path);
    const manifest = nearestPackage(folder);
    if (manifest !== null) this.addFile(manifest.file);
    for (const [, name = ''] of readFileSync(path, 'utf8').matchAll(NAMED)) {
      if (name.startsWith('.')) this.addModule(resolve(folder, name));
      else this.#addPackage(packageOf(name), folder);
    }
  }

  /** Follows links only to files of the same folder: in a container the others lead nowhere. */
  addFolder(folder: string, root = realpathSync(folder)): void {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (LEFT_OUT.test(entry.name) || IN_IMAGE.test(path)) continue;
      if (entry.isDirectory()) this.addFolder(path, root);
      else if (existsSync(path) && realpathSync(path).startsWith(`${root}/`)) this.addFile(path);
    }
  }

  #addPackage(name: string, from: string): void {
    const folder = findPackage(name, from);
    if (folder === null || IN_IMAGE.test(folder) || this.#packages.has(folder)) return;
    this.#packages.add(folder);
    this.addFolder(folder);
    const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
      readonly [field: string]: object | undefined;
    };
    for (const other of Object.keys({ ...dependencies, ...peerDependencies })) this.#addPackage(other, folder);
  }
}
