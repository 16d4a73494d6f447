// Words for the faults of a timeline: what to call one, how it slowed requests, and what it failed to do.

import { duration } from '../../format/figures.ts';
import { counted, listed } from '../../format/text.ts';
import type { Slowdown, Summary, TimelineFault, TimelineOutage, Unmet } from '../../kinds.ts';

/** The noun of a fault, and the word that leads to its nodes; null: it is about no node in particular. */
const NOUNS: { readonly [fault: string]: readonly [string, string | null] } = {
  stop: ['shutdown', 'of'],
  'isolate-leader': ['isolation', 'of'],
  'transfer-leader': ['leadership transfer', null],
  'add-node': ['addition', 'of'],
  promote: ['promotion', 'of'],
  'remove-node': ['removal', 'of'],
  // It may begin at the spare, which is not the node that leaves.
  'replace-node': ['replacement of a node', null],
  partition: ['partition', null],
  bridge: ['bridge partition', null],
  'majority-ring': ['ring partition', null],
  'flaky-link': ['flaky link', 'at'],
  corrupt: ['corruption', null],
  duplicate: ['duplication', null],
  reorder: ['reordering', null],
  'disk-full': ['full disk', 'of'],
  'ntp-loss': ['NTP loss', 'of'],
  'ntp-asymmetry': ['NTP asymmetry', 'of'],
  throttle: ['CPU limit', 'of'],
  memory: ['memory limit', 'of'],
  detach: ['network detachment', 'of'],
};
const MOST_NODES = 3;
const FORCED = 'the protocol option strictReconfigCheck: false';

export function faultsOf(runs: readonly Summary[], index: number): readonly TimelineFault[] {
  return runs.flatMap(({ timeline }) => timeline?.faults.find((fault) => fault.index === index) ?? []);
}

/** 'the crash of n1', in words that hold for all these runs. Faults that sound alike get their number. */
export function faultName(runs: readonly Summary[], index: number): string {
  const name = plainName(runs, index);
  const others = runs[0]?.timeline?.faults.filter((fault) => fault.index !== index) ?? [];
  return others.some((other) => plainName(runs, other.index) === name) ? `${name} (fault ${index + 1})` : name;
}

function plainName(runs: readonly Summary[], index: number): string {
  const faults = faultsOf(runs, index);
  const [first] = faults;
  if (first === undefined) return `fault ${index + 1}`;
  const [noun, before] = NOUNS[first.name] ?? [first.name.replaceAll('-', ' '), 'of'];
  const isSame = faults.every(({ nodes, sides }) => nodes.join() === first.nodes.join() && sides === first.sides);
  if (before === null) return `the ${noun}${isSame && first.sides !== undefined ? ` ${first.sides}` : ''}`;
  if (first.nodes.length === 0) return `the ${noun}`;
  if (isSame && first.nodes.length <= MOST_NODES) return `the ${noun} ${before} ${listed(first.nodes)}`;
  const action = runs[0]?.plan.schedule.find(({ fault }) => fault.index === index)?.action;
  const selector = action !== undefined && 'node' in action ? action.node : null;
  if (selector === 'leader' || first.name === 'isolate-leader') return `the ${noun} ${before} the leader`;
  if (first.nodes.length > 1) return `the ${noun} ${before} ${first.nodes.length} nodes`;
  return `the ${noun} ${before} ${selector === 'any-follower' ? 'a follower' : 'a node'}`;
}

/** The subject of a sentence such as '… stopped it'. */
export function causeInWords(runs: readonly Summary[], { causes, contributing, byEnd }: TimelineOutage): string {
  const names = (indexes: readonly number[]) => listed(indexes.map((index) => faultName(runs, index)));
  const isRestart = ['crash', 'stop', 'wipe'].includes(faultsOf(runs, causes[0] ?? -1)[0]?.name ?? '');
  const part = !byEnd || causes.length > 1 ? '' : isRestart ? 'the restart after ' : 'the end of ';
  const cause = `${part}${names(causes)}`;
  const together = causes.length > 1 ? `${cause} together` : cause;
  return contributing.length === 0 ? together : `${together}, on top of ${names(contributing)},`;
}

export function slowdownInWords(slowdown: Slowdown, { regions }: Summary): string {
  if (slowdown.kind === 'requests') {
    const { count, failed, longestMs } = slowdown;
    if (failed === count) return `made ${counted(count, 'request')} fail`;
    return `delayed ${counted(count - failed, 'request')}${
      failed === 0 ? ` (the slowest took ${duration(longestMs)})` : ` and made ${failed} fail`
    }`;
  }
  const { region, reads, percentile, beforeMs, duringMs } = slowdown;
  const whose = `${reads ? 'reads' : 'writes'}${regions.length > 1 ? ` in ${region}` : ''}`;
  return `raised the p${percentile} of ${whose} from ${duration(beforeMs)} to ${duration(duringMs)}`;
}

export function unmetInWords({ asked, node, outcome, reason, leader }: Unmet): string {
  const who = node ?? 'another node';
  if (outcome === 'given-up')
    return `the leadership transfer to ${who} failed: ${
      leader === undefined ? 'it ended without a leader' : `${leader} led when it ended`
    }`;
  if (outcome === 'silent') return `${who} was added, but never committed anything`;
  const result = {
    join: `${who} never joined`,
    promotion: `${who} was never promoted`,
    removal: `${who} was never removed`,
    replacement: `${who} was never replaced`,
    transfer: '',
  }[asked];
  const refusal = reason === undefined ? null : refusalInWords(reason, asked);
  if (outcome === 'late')
    return `the ${asked} of ${who} was done only after the load had ended${refusal === null ? '' : `; ${refusal}`}`;
  return `${result}: ${refusal ?? 'the membership change got no answer'}`;
}

function refusalInWords(reason: string, asked: Unmet['asked']): string {
  if (reason === 'busy')
    return 'the leader refused the change (busy: a node was behind, or another change was pending)';
  if (reason !== 'no-quorum') return `the leader refused the change (${reason})`;
  if (asked === 'removal')
    return `the leader refused a change that leaves no live quorum (no-quorum); ${FORCED} forces it`;
  const silent =
    'the leader refused the change (no-quorum: the new node or a quorum of the new members did not answer)';
  return asked === 'replacement' ? `${silent}; ${FORCED} skips the quorum check` : silent;
}
