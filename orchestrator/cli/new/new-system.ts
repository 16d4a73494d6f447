// `lab new system NAME`: a small replicated server and the file by which the lab runs it.

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PROTOCOL_NAMES } from '../../../node/registry.ts';
import { SYSTEMS_FOLDER } from '../../runners/systems/shipped.ts';
import type { Template } from './template.ts';

const EXAMPLE = 'my-server';

function textOf(ending: string, name: string): string {
  return readFileSync(join(SYSTEMS_FOLDER, 'new', `${EXAMPLE}${ending}`), 'utf8').replaceAll(EXAMPLE, name);
}

export const system: Template = {
  kind: 'system',
  summary: 'a server of your own, and the file by which the lab runs it',
  path: (name) => `${name}.yaml`,
  text: (name) => textOf('.yaml', name),
  beside: (name, path) => [{ path: join(dirname(path), `${name}.mjs`), text: textOf('.mjs', name) }],
  next: (_name, path) => {
    const given = path.startsWith('/') ? path : `./${path}`;
    return [
      `lab run ${given} --on local`,
      `lab run ${given} ${PROTOCOL_NAMES[0]} --wan aws-5        # beside a protocol, on a network with delays`,
      'lab schema --system > system.schema.json        # completion and checks in an editor that knows YAML schemas',
    ];
  },
};
