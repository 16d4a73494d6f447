// Collects what is wrong with the options of a protocol, for its resolve().

import type { Problem } from '../contract.ts';

export type Resolved<Options> = { readonly options: Options; readonly problems: readonly Problem[] };

export class Problems {
  readonly all: Problem[] = [];

  refuse(option: string, message: string): void {
    this.all.push({ level: 'error', option, message });
  }

  warn(option: string, message: string): void {
    this.all.push({ level: 'warning', option, message });
  }

  /** `wanted` completes the sentence "It is …". */
  wrong(option: string, wanted: string, given: unknown): void {
    this.refuse(option, `is ${wanted}, not ${JSON.stringify(given)}`);
  }

  oneOf<Word extends string>(option: string, words: readonly string[], given: Word, joint = ' or '): Word {
    if (!words.includes(given)) this.wrong(option, words.join(joint), given);
    return given;
  }
}
