// What clients asked and were told, as the linearizability check needs it, read from a file in any format. Each call
// has its process and its line, and the order of calls respects real time. A file that contradicts itself is refused
// with the number of the line.

import type { KeyOperation } from '../../../node/contract.ts';
import { answerIfDone, type Call } from '../../checks/calls.ts';
import { operationInWords } from '../../checks/complaints.ts';
import { LabError } from '../../errors.ts';
import type { FileText } from '../../experiment/files.ts';
import type { Model } from '../../kinds.ts';

/** line: number of the line with its invocation, from 1. */
export type HistoryCall = Call & { readonly process: string; readonly line: number };

/** unanswered: number of reads without an answer and of calls that did not happen, which prove nothing. */
export type History = { readonly calls: readonly HistoryCall[]; readonly unanswered: number };

export type HistoryFormat = {
  readonly name: string;
  readonly summary: string;
  /** Endings of the files that are read from a folder. */
  readonly endings: readonly string[];
  // oxlint-disable-next-line typescript/no-explicit-any -- each format has a model of its own
  readonly model: Model<any>;
  /** The state of a register for a value as the user writes it. Absent: the text itself. Throws a LabError. */
  readonly stateOf?: (text: string) => string | null;
  /** Throws a LabError 'bad-history' that names FILE:LINE. */
  parse(file: Pick<FileText, 'place' | 'text'>): History;
};

export type Refuse = (line: number, problem: string, remedy: string) => never;

export function refuserOf(place: string): Refuse {
  return (line, problem, remedy) => {
    throw new LabError('bad-history', `${place}:${line}: ${problem}`, remedy);
  };
}

const REMARK = /^(#|;|\/\/|```)/;

/** Lines with their numbers, without line ends, blank lines and remarks (which begin with #, ; or //). */
export function* linesOf(text: string): Generator<{ readonly content: string; readonly number: number }, void> {
  let from = text.startsWith('\uFEFF') ? 1 : 0;
  for (let number = 1; from < text.length; number++) {
    const end = text.indexOf('\n', from);
    const to = end < 0 ? text.length : end;
    const content = text.slice(from, to).trim();
    from = to + 1;
    if (content !== '' && !REMARK.test(content)) yield { content, number };
  }
}

/** Refuses an event whose number (:index) another one has: a part of the file is there twice. */
export class EventNumbers {
  readonly #refuse: Refuse;
  readonly #lines = new Map<string, number>();

  constructor(refuse: Refuse) {
    this.#refuse = refuse;
  }

  /** index: null where there is none; -1 says the same. */
  add(index: string | null, line: number): void {
    if (index === null || index === '-1') return;
    const before = this.#lines.get(index);
    if (before !== undefined)
      this.#refuse(
        line,
        `:index ${index} is there twice, first in line ${before}`,
        'each event has an index of its own',
      );
    this.#lines.set(index, line);
  }
}

type Open = { readonly op: KeyOperation; readonly from: number; readonly line: number };

/** A history in which invocations and answers are separate lines, in the order of the file. */
export class CallLog {
  readonly #refuse: Refuse;
  readonly #open = new Map<string, Open>();
  readonly #calls: HistoryCall[] = [];
  #order = 0;
  #unanswered = 0;

  constructor(refuse: Refuse) {
    this.#refuse = refuse;
  }

  invoke(process: string, op: KeyOperation, line: number): void {
    const open = this.#open.get(process);
    if (open !== undefined)
      this.#refuse(
        line,
        `process ${process} asks again, but its call of line ${open.line} (${operationInWords(open.op)}) has no answer`,
        'a process has one open call: give concurrent calls different processes',
      );
    this.#open.set(process, { op, from: this.#order++, line });
  }

  /** What the process asked before the answer in this line. */
  asked(process: string, type: KeyOperation['type'], line: number): KeyOperation {
    const open = this.#open.get(process);
    if (open === undefined)
      return this.#refuse(
        line,
        `process ${process} is answered, but it asked nothing`,
        'the line of its invocation is missing',
      );
    if (open.op.type !== type)
      return this.#refuse(
        line,
        `process ${process} is answered a ${type}, but it asked ${operationInWords(open.op)} in line ${open.line}`,
        'an answer names the operation that was asked',
      );
    return open.op;
  }

  /** Records the answer to the call that asked() returned. */
  answered(process: string, value: string | null): void {
    this.#end(process, (open) => ({ value, from: open.from, to: this.#order++ }));
  }

  /** Records a call that did not happen, or a read without a value. */
  without(process: string): void {
    this.#open.delete(process);
    this.#unanswered++;
  }

  /** Records a call that may have happened, now or later, or never. */
  unknown(process: string): void {
    if (this.#open.get(process)?.op.type === 'get') return this.without(process);
    this.#end(process, (open) => ({ value: answerIfDone(open.op), from: open.from, to: Infinity }));
  }

  /** Calls that are still open have an unknown outcome. */
  finish(): History {
    for (const process of this.#open.keys()) this.unknown(process);
    return { calls: this.#calls, unanswered: this.#unanswered };
  }

  #end(process: string, ended: (open: Open) => Pick<Call, 'value' | 'from' | 'to'>): void {
    const open = this.#open.get(process);
    if (open === undefined) return;
    this.#open.delete(process);
    this.#calls.push({ id: `line ${open.line}`, op: open.op, slot: null, process, line: open.line, ...ended(open) });
  }
}
