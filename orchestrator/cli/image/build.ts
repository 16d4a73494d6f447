// `lab image build`: builds the Docker image of the nodes, and says what is in it. A daemon that is known to need
// an agent gets its image too.

import { connectDocker } from '../../runners/docker/engine.ts';
import { ensureAgentImage, ensureNodeImage, type WantedBase, wordsOfImage } from '../../runners/docker/image.ts';
import { isKnownFar } from '../../runners/docker/reach.ts';
import { jsonDocument } from '../shared/output.ts';
import { toStderr, toStdout } from '../shared/terminal.ts';

export async function buildImage(wanted: WantedBase, json: boolean): Promise<void> {
  const engine = await connectDocker();
  const report = (line: string) => toStderr(`${line}\n`);
  const image = await ensureNodeImage(engine, wanted, report);
  if (await isKnownFar(engine)) await ensureAgentImage(engine, image.tag, report);
  toStdout(json ? jsonDocument<'image build'>(image) : `${wordsOfImage(image)}\n`);
}
