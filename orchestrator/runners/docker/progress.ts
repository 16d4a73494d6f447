// Says on stderr what happens with Docker before a run, because building and sending images takes long.

import { visible } from '../../format/text.ts';

export function tellProgress(line: string): void {
  process.stderr.write(`docker: ${visible(line)}\n`);
}
