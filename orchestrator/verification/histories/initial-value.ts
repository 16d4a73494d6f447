// Registers that do not start empty: `lab check --initial`, and the search for a value that would explain a violation.

import type { Limits } from '../../checks/wgl.ts';
import type { Model } from '../../kinds.ts';
import type { History, HistoryCall } from './history.ts';
import { judgeHistory, type JudgedHistory } from './judge.ts';

/** Each one costs a search of the whole history. */
const MOST_CANDIDATES = 4;

/** A value with which all registers would have to start for the history to be linearizable; null: none was found. */
export function explainingInitial(
  history: History,
  model: Model<string | null>,
  { judged: { culprit } }: JudgedHistory,
  limits: Limits,
): string | null {
  const candidates = candidatesIn(culprit?.calls ?? []).filter((value) => value !== model.initial);
  const explains = (initial: string) => judgeHistory(history, { ...model, initial }, limits).linearizable === true;
  return candidates.slice(0, MOST_CANDIDATES).find(explains) ?? null;
}

/** What the calls of one key saw before any write had certainly replaced the initial value, earliest answer first. */
function candidatesIn(calls: readonly HistoryCall[]): readonly string[] {
  const replacedAt = calls.reduce((first, { op, to }) => (op.type === 'put' ? Math.min(first, to) : first), Infinity);
  const early = calls.filter(({ from }) => from < replacedAt).toSorted((a, b) => a.to - b.to);
  const first = early.filter(({ op, value }) =>
    op.type === 'get' ? value !== null : op.type === 'cas' && value === 'true',
  );
  const seen = first.slice(0, MOST_CANDIDATES ** 2).flatMap(({ op, value, to }) => {
    if (op.type === 'cas') return op.expect ?? [];
    const appended = early.flatMap((call) => (call.op.type === 'append' && call.from < to ? [call.op.value] : []));
    return [withoutEndings(value ?? '', appended), value ?? ''];
  });
  return [...new Set(seen)];
}

function withoutEndings(value: string, endings: readonly string[]): string {
  const left = [...endings];
  let rest = value;
  for (;;) {
    const text = rest;
    const index = left.findLastIndex((ending) => text.endsWith(ending));
    if (index < 0) return rest;
    rest = rest.slice(0, rest.length - (left.splice(index, 1)[0]?.length ?? 0));
  }
}
