// The protocols and options that the flags of `lab hunt` name.

import { parse } from 'yaml';
import type { Json } from '../../../node/contract.ts';
import { mergeOptions } from '../../../node/options.ts';
import { named, type Registry } from '../../builtins.ts';
import { LabError } from '../../errors.ts';
import { type HuntCase, prepare } from '../../verification/hunt/case.ts';
import { drawCase } from '../../verification/hunt/draw.ts';
import { refuseProblems } from '../../verification/options.ts';

export type Options = HuntCase['options'];

export function protocolsIn(text: string, { protocols }: Registry): readonly string[] {
  if (text === 'all') return protocols.map(({ name }) => name);
  return text.split(',').map((name) => named(protocols, name.trim(), 'protocol').name);
}

/** A value is JSON if it can be, a list or a mapping as YAML has them, and else a text. */
export function optionsOf(sets: readonly string[]): Options {
  return Object.fromEntries(
    sets.map((set): [string, Json] => {
      const equals = set.indexOf('=');
      if (equals < 1)
        throw new LabError(
          'bad-command-line',
          `--set ${set}: no value`,
          'write --set option=value, an option of the protocol',
        );
      const text = set.slice(equals + 1);
      try {
        return [set.slice(0, equals), (/^[[{]/.test(text) ? parse(text) : JSON.parse(text)) as Json];
      } catch {
        return [set.slice(0, equals), text];
      }
    }),
  );
}

/** Throws a LabError when the protocol does not take the options. */
export function checkOptions(name: string, options: Options, registry: Registry): void {
  const protocol = named(registry.protocols, name, 'protocol');
  refuseProblems(mergeOptions(protocol.defaults, options).problems, name);
  refuseProblems(prepare(protocol, drawCase(protocol, options, '1', registry.faults), registry.faults).problems, name);
}
