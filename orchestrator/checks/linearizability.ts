// Linearizability of what clients saw: for each partition of the workload's model (a key), some order of its calls
// respects real time and explains every answer. A call that failed did not happen. It is left out, and so is a read
// without an answer. Any other call of unknown outcome may have happened at any later time, or never.
//
// A search that exceeds its budget is `unknown`, never valid. The commits of the nodes only suggest an order to try
// first: what clients saw is judged, not what nodes say. It keeps one record for each operation.

import type { CommandId, KeyOperation } from '../../node/contract.ts';
import type { Check, Model, Verdict } from '../kinds.ts';
import { answerIfDone, type Call } from './calls.ts';
import { counted, operationInWords } from './complaints.ts';
import { type Judged, type Partition, searchPartitions } from './partitions.ts';
import { withSkewedClients } from './skew.ts';
import { SpooledCalls } from './spooled-calls.ts';
import { type Limits, type Search } from './wgl.ts';

const NAME = { check: 'linearizability', claim: 'linearizability' } as const;
/** Model steps for one run, which take some seconds at most. */
const MAX_STEPS = 10_000_000;
/** Even a history that needs no turning back takes some steps for each call, so a longer one gets more. */
const CALLS_PER_BUDGET = 2_000_000;
/** The most stuck calls that a verdict lists. */
const MAX_SHOWN = 6;
/** The most characters of a state or an answer in a verdict. */
const MAX_CHARS = 100;

type Invoked = { readonly op: KeyOperation; readonly from: number; slot: number | null };

/** Searches complete partitions for a legal order. */
export function judgeCalls(
  partitions: ReadonlyMap<string, Partition>,
  // oxlint-disable-next-line typescript/no-explicit-any -- any workload's model
  model: Model<any>,
  limits: Limits = { maxSteps: MAX_STEPS },
): Verdict {
  return verdictOf(searchPartitions(partitions, model, limits));
}

/** Puts the result of a search into words, with the dead end as witness. */
export function verdictOf({ linearizable, operations, keys, steps, culprit }: Judged): Verdict {
  if (culprit === null)
    return {
      ...NAME,
      valid: true,
      because:
        `${counted(operations, 'operation')} on ${counted(keys, 'key')} ${operations === 1 ? 'has' : 'have'} a ` +
        'legal order',
    };
  if (linearizable === false) return violated(culprit.key, culprit.calls, culprit.search);
  const {
    key,
    calls,
    search: { limit },
  } = culprit;
  const open = calls.filter((call) => call.to === Infinity).length;
  const spent =
    limit === 'memory' ? 'in the memory allowed' : limit === 'time' ? 'in the time allowed' : `within ${steps} steps`;
  return {
    ...NAME,
    valid: 'unknown',
    because: `key ${key}: not decided ${spent} (${counted(calls.length, 'operation')}, ${open} of unknown outcome)`,
  };
}

function violated(key: string, calls: readonly Call[], { deepest: { stuck, doomed, taken, state } }: Search): Verdict {
  const inWords = ({ id, op, value }: Call) =>
    `${operationInWords(op)} (${id}) answered ${value === null ? 'nothing' : `'${shortened(value)}'`}`;
  const end =
    doomed === null
      ? `none of these can be next: ${stuck.slice(0, MAX_SHOWN).map(inWords).join('; ')}`
      : `nothing leads from there to ${inWords(doomed)}`;
  const asData = ({ id, op, value }: Call) => ({ id, op, value });
  return {
    ...NAME,
    valid: false,
    because:
      `key ${/^[\w.:/-]+$/.test(key) ? key : JSON.stringify(key)}: no order explains the answers; ` +
      `after ${taken} of ${calls.length} operations the state is ` +
      `${shortened(state)} and ${end}`,
    witness: {
      key,
      operations: calls.length,
      explained: taken,
      state,
      stuck: stuck.slice(0, MAX_SHOWN).map(asData),
      ...(doomed === null ? {} : { doomed: asData(doomed) }),
    },
  };
}

/** Keeps both ends of a long text, because appends change only one of them. */
function shortened(text: string): string {
  return text.length <= MAX_CHARS ? text : `${text.slice(0, MAX_CHARS / 2)}…${text.slice(-MAX_CHARS / 2)}`;
}

/** The same check with another budget. */
export function linearizabilityWithin(limits: Limits): Check {
  return {
    name: NAME.check,
    summary: 'some order of the operations explains what every client was answered, key by key',
    claim: NAME.claim,
    reads: 'clients',
    begin(plan, model, swap) {
      const open = new Map<CommandId, Invoked>();
      const calls = new SpooledCalls(({ op }) => model.partition(op), swap);
      let clientEvents = 0;
      return withSkewedClients(plan, {
        observe(event) {
          if (event.type === 'invoke')
            open.set(event.command.id, { op: event.command.op, from: clientEvents++, slot: null });
          else if (event.type === 'committed') {
            const invoked = event.command === null ? undefined : open.get(event.command.id);
            if (invoked !== undefined) invoked.slot ??= event.at.slot;
          } else if (event.type === 'reply') {
            const { id, reply } = event;
            const invoked = open.get(id);
            if (invoked === undefined || reply.outcome === 'unknown') return;
            open.delete(id);
            // A read outside the log was evaluated after the command at its position.
            if (reply.outcome === 'ok')
              calls.add({
                id,
                op: invoked.op,
                value: reply.value,
                from: invoked.from,
                to: clientEvents++,
                slot: invoked.slot ?? reply.at.slot + 0.5,
              });
          }
        },
        finish() {
          for (const [id, invoked] of open)
            if (invoked.op.type !== 'get') calls.add({ id, ...invoked, to: Infinity, value: answerIfDone(invoked.op) });
          const maxSteps = limits.maxSteps * Math.max(1, Math.ceil(calls.length / CALLS_PER_BUDGET));
          return judgeCalls(calls.partitions(), model, { ...limits, maxSteps });
        },
      });
    },
  };
}

export const linearizability = linearizabilityWithin({ maxSteps: MAX_STEPS });
