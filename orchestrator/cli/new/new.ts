// `lab new`: writes a file that works as it is, and says what to type next. It never replaces a file.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { LabError } from '../../errors.ts';
import { NAME } from '../../experiment/schema.ts';
import { didYouMean } from '../../format/suggest.ts';
import { experiment } from './new-experiment.ts';
import { paper } from './new-paper.ts';
import { protocol } from './new-protocol.ts';
import { system } from './new-system.ts';
import { workload } from './new-workload.ts';
import type { Template } from './template.ts';

const TEMPLATES: readonly Template[] = [experiment, system, workload, protocol, paper];

/** out: the file to write; undefined: the usual place for this kind. */
export function createFile(
  kind: string,
  name: string,
  out: string | undefined,
): { readonly path: string; readonly next: readonly string[] } {
  const template = TEMPLATES.find((candidate) => candidate.kind === kind);
  if (template === undefined)
    throw new LabError(
      'bad-command-line',
      `unknown kind ${JSON.stringify(kind)}`,
      didYouMean(
        kind,
        TEMPLATES.map((candidate) => candidate.kind),
      ),
    );
  if (!NAME.test(name))
    throw new LabError('bad-command-line', `${JSON.stringify(name)} is not a name`, 'use up to 40 of a-z, 0-9 and -');
  const path = out ?? template.path(name);
  if (template.text !== undefined) write(path, template.text(name));
  for (const file of template.beside?.(name, path) ?? []) write(file.path, file.text);
  return { path, next: template.next(name, path) };
}

function write(path: string, text: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx', mode: text.startsWith('#!') ? 0o777 : 0o666 });
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === 'EEXIST' && existsSync(path))
      throw new LabError(
        'bad-command-line',
        `${path} is there already`,
        'choose another name, give another file with --out, or remove it',
        cause,
      );
    throw new LabError(
      'bad-command-line',
      `${path} cannot be written (${code ?? String(cause)})`,
      'give another file with --out',
      cause,
    );
  }
}
