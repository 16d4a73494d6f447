// The process that `lab up` leaves on this machine when the services run on another one. It forwards their ports until
// `lab down` ends it or the connection is lost. Its arguments are their URLs there; it prints one line, a Forwarded.

import { LabError } from '../../errors.ts';
import { startAgent } from '../agent/agent.ts';
import { forward } from '../agent/forward.ts';
import { closeAll } from '../at-end.ts';
import { reachDocker } from '../docker/reach.ts';
import type { Forwarded } from './far-services.ts';

const ended = Promise.withResolvers<unknown>();
process.on('SIGTERM', ended.resolve);
process.stdout.on('error', ended.resolve);
const print = (forwarded: Forwarded) => process.stdout.write(`${JSON.stringify(forwarded)}\n`);
try {
  const { channel } = await startAgent(await reachDocker(), { network: 'host' });
  const samePortOrAny = (url: string) =>
    forward(channel, url, Number(new URL(url).port)).catch(() => forward(channel, url, 0));
  print({ urls: await Promise.all(process.argv.slice(2).map(samePortOrAny)) });
  await Promise.race([ended.promise, channel.lost]);
} catch (error) {
  if (!(error instanceof LabError)) throw error;
  print({ code: error.code, message: error.message, hint: error.hint });
} finally {
  await closeAll();
}
