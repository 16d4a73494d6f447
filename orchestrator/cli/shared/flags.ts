// What commands share when they declare their flags and help. The work of a command is a module that is imported when
// it runs, so that `lab --help` stays quick.

import { InvalidArgumentError, Option, type Command } from 'commander';
import { didYouMean } from '../../format/suggest.ts';

/** Requested by Ctrl-C. A command that goes on for long looks at it between its steps. */
export type Stop = { readonly requested: boolean };
export type CommandContext = {
  readonly stop: Stop;
  readonly exit: (code: number) => void;
};
export type AddCommand = (program: Command, context: CommandContext) => void;

/** Parses the value of a flag. */
export function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!Number.isInteger(value) || value < least || value > most)
      throw new InvalidArgumentError(`It is a whole number from ${least} to ${most}.`);
    return value;
  };
}

/** Parses the value of a flag that has few. */
export function oneOf<T extends string>(values: readonly T[]): (text: string) => T {
  return (text) => {
    const value = values.find((candidate) => candidate === text);
    if (value === undefined)
      throw new InvalidArgumentError(`It is one of ${values.join(', ')}.\n${didYouMean(text, values)}`);
    return value;
  };
}

/** A flag that may be repeated: its value is the list of all that were given. */
export function repeatable(flags: string, description: string): Option {
  return new Option(flags, `${description} (repeatable)`)
    .default([])
    .argParser((text: string, all: readonly string[]) => [...all, text]);
}

export function detailsFlag(): Option {
  return new Option('--details', 'Print also regions, faults and where the time went').default(false);
}

export function jsonFlag(): Option {
  return new Option('--json', 'Print one JSON document').default(false);
}

/** The end of a help text. An example is a command line, or a comment on the next one that begins with #. */
export function helpEnd(examples: readonly string[], exitCodes: { readonly [code: number]: string } = {}): string {
  const codes = Object.entries(exitCodes).map(([code, meaning]) => `  ${code}  ${meaning}`);
  return [
    '\nExamples:',
    ...examples.map((line) => `  ${line}`),
    ...(codes.length === 0 ? [] : ['\nExit codes:', ...codes]),
  ].join('\n');
}

/** what: the first words of its help. */
export function machinesFlag(what: string): Option {
  return new Option('--machines <list>', `${what} Docker contexts or ssh hosts, such as m1,m2,me@m3`);
}
