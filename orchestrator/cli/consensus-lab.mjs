#!/usr/bin/env node
// The program of the package. It starts the lab on the Node that the package pins, or else on the Node that runs this
// file, if that is new enough. It is written in old JavaScript, so that an old Node can report its age in one line.

import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';

const pathOf = (file) => fileURLToPath(new URL(file, import.meta.url));

function fail(problem, hint) {
  process.stderr.write(`error: ${problem}\n  hint: ${hint}\n`);
  process.exit(4);
}

/** A clone runs its sources, also when packing has left a dist/ there. Only the package has no sources. */
function mainModule() {
  const source = pathOf('main.ts');
  const compiled = pathOf('../../dist/orchestrator/cli/main.js');
  const root = pathOf('../..');
  if (existsSync(source)) {
    if (!existsSync(pathOf('../../node_modules')))
      fail(`the dependencies are missing in ${root}`, "run 'npm ci' there first");
    return source;
  }
  if (!existsSync(compiled))
    fail(`the package in ${root} has no compiled code`, 'install it without --ignore-scripts, or from its tarball');
  return compiled;
}

/** The pinned Node; null: it is not installed, or cannot run here, such as on Alpine, which has another C library. */
function pinnedNode() {
  try {
    const node = createRequire(import.meta.url).resolve(`node-${process.platform}-${process.arch}/bin/node`);
    return spawnSync(node, ['--version']).status === 0 ? node : null;
  } catch {
    return null;
  }
}

/** The Node that runs this file; an older one strips no types and lacks some modules. */
function installedNode() {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major > 22 || (major === 22 && minor >= 18)) return process.execPath;
  return fail(
    `the lab needs Node 22.18 or newer; here is ${process.version}`,
    'install a newer Node; on Linux x64 and arm64 with glibc the package brings one along, unless --omit=optional ' +
      'was given',
  );
}

const main = mainModule();
const node = pinnedNode() ?? installedNode();
// With the default, new values alone take 150 MB more, and nothing is quicker.
const child = spawn(node, ['--max-semi-space-size=8', main, ...process.argv.slice(2)], { stdio: 'inherit' });
// Ctrl-C in a terminal reaches the lab directly. Signals to this process alone are passed on.
process.on('SIGINT', () => undefined);
for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
child.on('error', (error) => fail(`${node} cannot be started (${error.message})`, 'install the package again'));
child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
