// Turns the faults of an experiment into timed actions. Times count from the start of the measure window. Each
// repetition shifts all faults by the same random time, so that a fault does not always meet the same phase of a round
// or a heartbeat.

import type { LinkMatrix } from '../../netem/link.ts';
import { randomStream } from '../../node/kit/random.ts';
import { LabError } from '../errors.ts';
import { warningsOfLostDisks } from '../faults/forgotten-votes.ts';
import { fixedNodes } from '../faults/selector.ts';
import { selectorsOf } from '../faults/targets.ts';
import { didYouMean } from '../format/suggest.ts';
import type { Action, Fault, Plan, Selector } from '../kinds.ts';
import { membersOf } from '../members.ts';
import { missedBy } from '../systems/faults.ts';
import type { SystemSpec } from '../systems/spec.ts';
import { fail } from './document.ts';
import type { ExperimentDocument, Path } from './document.ts';
import type { FaultChoice } from './experiment.ts';
import type { ResolvedOptions } from './protocol-options.ts';

/** The longest shift of a repetition. */
const PHASE_MS = 1000;

export type FaultContext = {
  readonly nodes: readonly { readonly id: string; readonly region: string; readonly joining?: true }[];
  readonly links: LinkMatrix;
  readonly warmupMs: number;
  readonly measureMs: number;
  readonly openLoop: boolean;
  /** The clocks of the nodes follow NTP. */
  readonly ntp: boolean;
  readonly runner: string;
  readonly supports: ReadonlySet<Action['type']>;
  readonly faults: readonly Fault[];
  readonly document: ExperimentDocument;
};

/** The protocol that will meet the faults. */
export type ProtocolTraits = Pick<
  ResolvedOptions,
  'leadership' | 'reconfigurable' | 'restartable' | 'survivesLostDisk' | 'transfersLeadership' | 'learners'
> & {
  readonly label: string;
  /** A system of others, which only some faults strike. */
  readonly system: SystemSpec | undefined;
  /** Whether its links are shaped. */
  readonly isShaped: boolean;
};

function checkSelectors(action: Action, path: Path, context: FaultContext, protocol: ProtocolTraits): void {
  const known = [
    ...context.nodes.map(({ id }) => id),
    ...new Set(context.nodes.map(({ region }) => region)),
    'leader',
    'any-follower',
    'any',
    'all',
    'spare',
    'learner',
  ];
  for (const selector of selectorsOf(action)) {
    const word = typeof selector === 'string' ? selector : selector.region;
    if (fixedNodes(selector, context.nodes)?.length === 0)
      fail(context.document, path, `there is no node or region ${JSON.stringify(word)}`, didYouMean(word, known));
    if (protocol.leadership === 'none' && (selector === 'leader' || selector === 'any-follower')) {
      const asks = protocol.system?.client.kind === 'http';
      fail(
        context.document,
        path,
        `${protocol.label} has no leader that ${JSON.stringify(word)} could mean`,
        `name a node or a region, or write any${asks ? '; or let its client ask for the leader' : ''}`,
      );
    }
  }
  if (action.type !== 'cut') return;
  for (const { from, to } of action.cuts ?? []) {
    if (to === 'others') continue;
    const left = from.flatMap((selector) => fixedNodes(selector, context.nodes) ?? []);
    // A cut of all nodes from one of them is fine: a node is never cut off from itself.
    if (left.length >= context.nodes.length) continue;
    const both = to.flatMap((selector) => fixedNodes(selector, context.nodes) ?? []).find((id) => left.includes(id));
    if (both !== undefined) fail(context.document, path, `${both} is on both sides`, 'each node belongs to one side');
  }
}

/** Checks that there is a spare for every fault that needs one, and that only spares are added. */
function checkSpares(entries: Plan['schedule'], { nodes, document }: FaultContext): void {
  const spares = nodes.filter(({ joining }) => joining === true).length;
  const taking = new Set<number>();
  for (const {
    action,
    fault: { name, index },
  } of entries) {
    const path = ['faults', index, name];
    if (selectorsOf(action).includes('spare')) taking.add(index);
    if (taking.size > spares) {
      fail(
        document,
        path,
        spares === 0
          ? 'there is no spare that could join'
          : `there is no spare left: ${spares} of ${taking.size} that are asked for`,
        `give the experiment spares: ${taking.size}`,
      );
    }
    const member =
      action.type === 'reconfigure'
        ? action.add.find(
            (selector) =>
              selector !== 'spare' &&
              selector !== 'learner' &&
              !nodes.some(({ id, joining }) => id === selector && joining === true),
          )
        : undefined;
    if (member !== undefined)
      fail(
        document,
        path,
        `${typeof member === 'string' ? member : member.region} is not a spare`,
        spares === 0 ? 'give the experiment spares: 1, and write spare' : 'write spare, or the name of one',
      );
  }
}

/**
 * Makes the entries of one fault. Each fault has an overlay of its own, so that its end heals nothing of another fault.
 */
export function entriesOf(
  name: string,
  index: number,
  startMs: number,
  actions: ReturnType<Fault['actions']>,
): Plan['schedule'] {
  return actions.map(({ afterMs, action }, position) => {
    const phase = position === 0 ? 'begin' : position === actions.length - 1 ? 'end' : 'middle';
    const own =
      action.type === 'cut' || action.type === 'links' ? { ...action, overlay: `${action.overlay}-${index}` } : action;
    return { atMs: startMs + afterMs, fault: { name, index, phase }, action: own };
  });
}

function isOfNtpAlone(action: Action): boolean {
  return (
    action.type === 'clock' &&
    Object.keys(action.change ?? {}).every((name) => name === 'ntp' || name === 'asymmetryMs')
  );
}

/** Refuses an action that the runner or the protocol cannot do, or that means nobody. */
function checkAction(action: Action, name: string, path: Path, context: FaultContext, protocol: ProtocolTraits): void {
  const { document } = context;
  if (!context.supports.has(action.type)) {
    throw new LabError(
      'not-supported',
      `${document.where(path)}: the runner ${context.runner} cannot do ${JSON.stringify(action.type)}, which ` +
        `${name} needs`,
      `it can do ${[...context.supports].join(', ') || 'nothing'}; leave the fault out, or run it elsewhere`,
    );
  }
  const missed = protocol.system === undefined ? null : missedBy(action, protocol.isShaped);
  if (missed !== null)
    fail(
      document,
      path,
      `${protocol.label} ${missed}`,
      'leave the fault out, or run it elsewhere or with protocols of the lab alone',
    );
  checkSelectors(action, path, context, protocol);
  if (action.type === 'reconfigure' && !protocol.reconfigurable) {
    fail(
      document,
      path,
      `${protocol.label} cannot change its members`,
      'leave the fault out, or choose protocols that are reconfigurable',
    );
  }
  if (action.type === 'reconfigure' && action.add.length === 0 && action.remove.includes('all'))
    fail(document, path, 'no member would be left', 'name one node, such as n1 or leader');
  if (action.type === 'reconfigure' && action.learn !== undefined && !protocol.learners)
    fail(document, path, `${protocol.label} has no learners`, 'leave learner out, or choose protocols that have them');
  if (action.type === 'transfer' && !protocol.transfersLeadership)
    fail(
      document,
      path,
      `${protocol.label} cannot hand its leadership over`,
      'leave the fault out, or choose protocols that can; isolate-leader and pause force a change',
    );
  if (action.type === 'load' && !context.openLoop)
    fail(
      document,
      path,
      'rate: max is a closed loop, which has no rate to change',
      'give load.rate a value, such as 50/s',
    );
}

function actionsOf(
  { name, atMs, params }: FaultChoice,
  index: number,
  context: FaultContext,
  seed: string,
): ReturnType<Fault['actions']> {
  const { document } = context;
  const path = ['faults', index, name];
  const fault = context.faults.find((candidate) => candidate.name === name);
  if (fault === undefined)
    fail(
      document,
      path,
      `unknown fault ${name}`,
      didYouMean(
        name,
        context.faults.map((candidate) => candidate.name),
      ),
    );
  if (atMs >= context.measureMs)
    fail(
      document,
      ['faults', index, 'at'],
      `${atMs / 1000}s is not within the measure window of ${context.measureMs / 1000}s`,
      'lower at, or raise run.measure',
    );
  const cluster = { nodes: membersOf(context), links: context.links };
  const actions = fault.actions(params, cluster, randomStream(seed, 'fault', index));
  if (actions.length === 0)
    fail(
      document,
      path,
      `with ${cluster.nodes.length} nodes there is nothing that ${name} could do`,
      'give the experiment more nodes, or choose another fault',
    );
  return actions;
}

/** Under its old id, a node that keeps nothing on a disk would vote twice. A spare may start: it has no past. */
function withoutRestarts(actions: ReturnType<Fault['actions']>, { nodes }: FaultContext): ReturnType<Fault['actions']> {
  const isSpare = (node: Selector) =>
    node === 'spare' || node === 'learner' || nodes.some(({ id, joining }) => id === node && joining === true);
  return actions.filter(
    ({ action }, position) =>
      action.type !== 'restart' &&
      (action.type !== 'start' || (isSpare(action.node) && (position === 0 || action.node === 'spare'))),
  );
}

export function scheduleOf(
  choices: readonly FaultChoice[],
  context: FaultContext,
  protocol: ProtocolTraits,
  seed: string,
): { readonly schedule: Plan['schedule']; readonly warnings: readonly string[] } {
  const shiftMs = Math.floor(randomStream(seed, 'phase')() * PHASE_MS);
  const warnings: string[] = [];
  const entries = choices.flatMap((choice, index) => {
    const { name, atMs, fixed } = choice;
    const asked = actionsOf(choice, index, context, seed);
    const actions = protocol.restartable ? asked : withoutRestarts(asked, context);
    const never = `nodes of ${protocol.label} never restart`;
    if (actions.length === 0)
      fail(context.document, ['faults', index, name], never, 'replace-node lets a new node take the place of one');
    if (actions.length < asked.length)
      warnings.push(`${name} at ${atMs / 1000}s: ${never}, so it stays down; replace-node lets a new one join`);
    const startMs = context.warmupMs + atMs + (fixed ? 0 : shiftMs);
    const lastMs = startMs + Math.max(...actions.map(({ afterMs }) => afterMs));
    if (lastMs > context.warmupMs + context.measureMs)
      warnings.push(`${name} at ${atMs / 1000}s lasts beyond the measure window: what follows it is not measured`);
    if (!context.ntp && actions.every(({ action }) => isOfNtpAlone(action)))
      warnings.push(`${name} at ${atMs / 1000}s changes nothing: no node has NTP; write clocks: { ntp: {} }`);
    for (const { action } of actions) checkAction(action, name, ['faults', index, name], context, protocol);
    return entriesOf(name, index, startMs, actions);
  });
  checkSpares(entries, context);
  // The sort is stable: faults that begin together keep the order of the file.
  const schedule = entries.sort((left, right) => left.atMs - right.atMs);
  warnings.push(...warningsOfLostDisks(schedule, context.nodes, protocol, (index) => choices[index]?.atMs ?? 0));
  return { schedule, warnings };
}
