// Faults that struck no node, such as one on the leader while there was none. The run then did not measure what the
// experiment asks for.

import { selectorsOf } from '../../faults/targets.ts';
import type { Plan, Reason, Selector } from '../../kinds.ts';
import type { Span } from './gaps.ts';

/** Selectors that may match no node of a running cluster. */
const MAY_BE_NOBODY: readonly Selector[] = ['leader', 'any-follower', 'any', 'spare', 'learner'];

/** A reason for each fault that struck no node or never began, which happens to one that waits for a flush. */
export function idleFaults(plan: Plan, spans: readonly Span[]): readonly Reason[] {
  return plan.schedule
    .filter(({ fault }) => fault.phase === 'begin')
    .flatMap(({ action, atMs, fault: { name, index } }): readonly Reason[] => {
      const selector = selectorsOf(action).find((each) => MAY_BE_NOBODY.includes(each));
      const span = spans.find((each) => each.index === index);
      const isTransfer = action.type === 'transfer';
      if (span !== undefined && ((selector === undefined && !isTransfer) || span.nodes.length > 0)) return [];
      const why =
        span === undefined
          ? 'no flush came that it waits for'
          : isTransfer
            ? 'nobody led, or the next leader led already or was down'
            : `none was ${JSON.stringify(selector)} then`;
      const seconds = ((atMs - plan.warmupMs) / 1_000).toFixed(1);
      const text = `${name} (fault ${index + 1}) struck no node at ${seconds} s: ${why}`;
      return [{ code: 'fault-missed', effect: 'invalid', text, data: { fault: name, index, atMs } }];
    });
}
