// The commands that protocols bring, for `lab protocol NAME …`. Only that command loads them, because they may start
// clusters.

import type { ProtocolCommand } from '../../kinds.ts';
import { ccfCommand } from './ccf/ccf-command.ts';
import { yaspCommand } from './yasp/yasp-command.ts';

export const COMMANDS: readonly ProtocolCommand[] = [ccfCommand, yaspCommand];
