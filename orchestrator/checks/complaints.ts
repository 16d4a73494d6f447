// How checks describe what they saw, and when two committed commands are the same.

import type { Command, Json, Operation } from '../../node/contract.ts';
import type { LabEvent, Verdict } from '../kinds.ts';

export type Committed = LabEvent & { readonly type: 'committed' };

export function sameOperation(a: Operation, b: Operation): boolean {
  if (a.type === 'reconfigure' || b.type === 'reconfigure') return operationInWords(a) === operationInWords(b);
  if (a.type !== b.type || a.key !== b.key) return false;
  if (a.type === 'get' || b.type === 'get') return true;
  return a.value === b.value && (a.type !== 'cas' || b.type !== 'cas' || a.expect === b.expect);
}

export function sameCommand(a: Command | null, b: Command | null): boolean {
  if (a === null || b === null) return a === b;
  return a.id === b.id && sameOperation(a.op, b.op);
}

/** 'put k1=v (c1:3)'. */
export function commandInWords(command: Command | null): string {
  return command === null ? 'no command' : `${operationInWords(command.op)} (${command.id})`;
}

export function operationInWords(op: Operation): string {
  switch (op.type) {
    case 'get':
      return `get ${op.key}`;
    case 'put':
      return `put ${op.key}=${op.value}`;
    case 'append':
      return `append ${op.key}+=${op.value}`;
    case 'cas':
      return `cas ${op.key} ${op.expect ?? 'nothing'}→${op.value}`;
    case 'reconfigure':
      return [
        'reconfigure',
        ...op.add.map((id) => `+${id}`),
        ...op.remove.map((id) => `-${id}`),
        ...(op.learn ?? []).map((id) => `learner ${id}`),
      ].join(' ');
  }
}

/** The fields of a commit that prove a violation. */
export function commitWitness(event: Committed): Json {
  const { atMs, node, life, at, command, value } = event;
  return { atMs, node, life, slot: at.slot, epoch: at.epoch, command, value };
}

/** 1 → 'one command', 3 → '3 commands'. */
export function counted(count: number, noun: string): string {
  return count === 1 ? `one ${noun}` : `${count} ${noun}s`;
}

/** Keeps the first violation that a check finds, and counts the others. */
export class Complaints {
  count = 0;
  first: { readonly because: string; readonly witness: Json } | null = null;

  /** Only the first complaint is described: a run with a fork has thousands. */
  add(describe: () => { readonly because: string; readonly witness: Json }): void {
    this.count++;
    this.first ??= describe();
  }

  verdict(check: Pick<Verdict, 'check' | 'claim'>, whenValid: string): Verdict {
    if (this.first === null) return { ...check, valid: true, because: whenValid };
    const more = this.count === 1 ? '' : ` (and ${this.count - 1} more)`;
    return { ...check, valid: false, because: `${this.first.because}${more}`, witness: this.first.witness };
  }
}
