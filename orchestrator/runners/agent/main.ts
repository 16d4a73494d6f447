// The process of the agent. Its first life serves one lab, and ends when nobody listens. However that life ends, also
// with the daemon or its machine, Docker starts a second one, which removes what the first has made, and then itself.

import { existsSync, mkdirSync } from 'node:fs';
import { EXIT } from '../../errors.ts';
import { connectDocker } from '../docker/engine.ts';
import { removeAgent } from '../docker/left-over.ts';
import { ownAgent } from '../docker/owner.ts';
import { SENT } from './protocol.ts';
import { serve } from './server.ts';
import { AgentWork } from './work.ts';

const name = ownAgent();
// The build of the image starts it without a name, to compile it.
if (name === undefined) process.exit(EXIT.ok);
const end = () => process.exit(EXIT.interrupted);
process.on('SIGTERM', end);
if (existsSync(SENT)) await removeAgent(await connectDocker(), name);
else {
  mkdirSync(SENT, { mode: 0o700 });
  serve(new AgentWork(name), end);
}
