// Codes for summaries that were stored before reasons had any. The phrases below are part of that file format: they
// stay as they are when a message is reworded.

import type { Reason, ReasonCode, Summary } from '../kinds.ts';

const PHRASES: readonly (readonly [string, ReasonCode])[] = [
  ['the machine was busy', 'machine-busy'],
  ['the host is too busy', 'machine-busy'],
  ['the machine was busier', 'machine-busy'],
  ['the load generator sent', 'machine-busy'],
  ["'s event loop", 'machine-busy'],
  ['the network is not as configured', 'network-mismatch'],
  ['did not keep up with the rate', 'overload'],
  ['more than it can do here', 'node-overload'],
  ['the load generator used', 'generator-overload'],
  ['no command was sent', 'no-requests'],
  ['struck no node', 'fault-missed'],
  ['the load keeps step', 'phase-lock'],
];

export function legacyReasons({ invalid, baseline, verdicts, plan }: Summary): readonly Reason[] {
  const notNoise = new Set([
    ...invalid,
    'the run was interrupted',
    ...verdicts.flatMap(({ check }) => [`${check} is violated`, `${check} is not decided`]),
  ]);
  const reason = (text: string, effect: Reason['effect']): Reason => {
    const code = PHRASES.find(([phrase]) => text.includes(phrase))?.[1] ?? 'other';
    return { code: code === 'machine-busy' && plan.time === 'virtual' ? 'other' : code, effect, text, data: {} };
  };
  return [
    ...invalid.map((text) => reason(text, 'invalid')),
    ...baseline.because.filter((text) => !notNoise.has(text)).map((text) => reason(text, 'noisy')),
  ];
}

/** Whether it is one sign of a busy machine. Later versions stored all signs as one reason. */
export function isSeparateSign({ code, text }: Reason): boolean {
  return code === 'machine-busy' && !text.startsWith('the machine was busy');
}
