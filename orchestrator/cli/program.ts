// The commands of the lab, in the groups of its help.

import type { Command } from 'commander';
import { PROTOCOL_NAMES } from '../../node/registry.ts';
import { labVersion } from '../runners/results/environment.ts';
import { addAdvise } from './advise/advise-flags.ts';
import { addCalibrate } from './calibrate/calibrate-flags.ts';
import { addCheck } from './check/check-flags.ts';
import { addClean } from './clean/clean-flags.ts';
import { addCluster } from './cluster/cluster-flags.ts';
import { addControls } from './cluster/control-flags.ts';
import { addCompare } from './compare/compare-flags.ts';
import { addCompletion } from './completion/completion-flags.ts';
import { addConform } from './conform/conform-flags.ts';
import { addDoctor } from './doctor/doctor-flags.ts';
import { addExplore } from './explore/explore-flags.ts';
import { addGate } from './gate/gate-flags.ts';
import { addHunt } from './hunt/hunt-flags.ts';
import { addImage } from './image/image-flags.ts';
import { addList } from './list/list-flags.ts';
import { addMachines } from './machines/machines-flags.ts';
import { addNew } from './new/new-flags.ts';
import { addPlot } from './plot/plot-flags.ts';
import { addProtocol } from './protocol/protocol-flags.ts';
import { addReceipt } from './protocol/receipt-flags.ts';
import { addReplay } from './replay/replay-flags.ts';
import { addReport } from './report/report-flags.ts';
import { addReproduce } from './reproduce/reproduce-flags.ts';
import { addRun } from './run/run-flags.ts';
import { addSchema } from './schema/schema-flags.ts';
import { createCommandLine } from './shared/command-line.ts';
import { type AddCommand, type CommandContext, helpEnd } from './shared/flags.ts';
import { addTrace } from './trace/trace-flags.ts';
import { addUpAndDown } from './up/up-flags.ts';
import { addVerify } from './verify/verify-flags.ts';
import { addWan } from './wan/wan-flags.ts';

const GROUPS: { readonly [heading: string]: readonly AddCommand[] } = {
  'Run and compare': [addRun, addCompare, addAdvise, addReproduce, addGate],
  'Look for errors': [addHunt, addExplore, addConform, addCheck],
  'Try a live cluster': [addCluster, addControls],
  'Read results': [addReport, addPlot, addTrace, addReplay, addVerify, addReceipt],
  'Networks and machine': [addWan, addDoctor, addCalibrate, addImage, addMachines, addUpAndDown, addClean],
  'Plug-ins and files': [addList, addNew, addSchema, addProtocol, addCompletion],
};

const [first = '', second = first] = PROTOCOL_NAMES;

const END = `${helpEnd([
  'lab run experiments/quickstart.yaml --on sim,local',
  `lab run ${first} ${second} --wan aws-5 --rate 100/s`,
])}

lab <command> --help shows the options of a command, lab --version the version.`;

export function createProgram(context: CommandContext): Command {
  const program = createCommandLine('lab')
    .usage('<command> [options]')
    .description('Benchmark consensus protocols and break them, in a simulator and on real processes.')
    .addHelpText('after', END);
  for (const [heading, commands] of Object.entries(GROUPS)) {
    program.commandsGroup(`${heading}:`);
    for (const add of commands) add(program, context);
  }
  program.version(labVersion());
  for (const option of program.options) option.hideHelp();
  return program;
}
