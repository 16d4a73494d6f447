// Histories of Jepsen's tests, and of its checker Knossos, in which clients read, write and compare-and-set registers
// that have no value at first: history.edn, history.txt, or the log.
//
//   {:process 3, :type :invoke, :f :cas, :value [0 4]}
//   3   :invoke :cas    [0 4]
//   INFO [2019-04-01 11:25:23,791] jepsen worker 3 - jepsen.util 3  :invoke :cas    [0 4]
//
// Where a test has many registers, each value is a pair of the key and what one register would have. :ok is an answer,
// :fail means that the call did not happen, and :info that nobody knows: such a call stays open to the end.

import type { KeyOperation } from '../../../node/contract.ts';
import { LabError } from '../../errors.ts';
import { didYouMean } from '../../format/suggest.ts';
import { shortened } from '../../format/text.ts';
import { registerModel } from '../../workloads/register-model.ts';
import { type Edn, ednText, keywordOf, readEdnFields, scalarOf } from './edn.ts';
import { firstForm, type Form, mapsOf } from './forms.ts';
import { CallLog, EventNumbers, type HistoryFormat, linesOf, type Refuse, refuserOf } from './history.ts';

const TYPES = { read: 'get', write: 'put', cas: 'cas' } as const;
const NAMES = Object.keys(TYPES) as readonly (keyof typeof TYPES)[];
const EVENTS = ['invoke', 'ok', 'fail', 'info'] as const;
const EXAMPLE =
  'an operation reads: {:process 3, :type :invoke, :f :write, :value 4}, or in a line of history.txt or of a log: ' +
  '3 :invoke :write 4';
const ONE_REGISTER = 'register';

const OF_UTIL = /^.*?\bjepsen\.util(?:\s+-|:)?(?:\s+|$)/;
const OPERATION = /^(:?[\w.-]+)[\s,]+(:[\w.-]+)[\s,]+(:[\w.-]+)(?:[\s,]+(.*))?$/;
const OF_LOG = /^(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\s|\bjepsen\.\w/m;
/** Whether a text has operations in lines, not in maps. */
export const HAS_LINES = /^(?:.*\bjepsen\.util(?:\s+-|:)?)?[^\S\n]*(?:\d+|:nemesis)[\s,]+:(?:invoke|ok|fail|info)\b/m;

type Refused = (problem: string, remedy: string) => never;
type Event = {
  readonly line: number;
  readonly process: string;
  readonly type: (typeof EVENTS)[number];
  readonly name: keyof typeof TYPES;
  /** undefined: there is none. */
  readonly value: Edn | undefined;
};
/** What an event says about one register. */
type Part = { readonly key: string; readonly value: Edn | undefined };
/** null: the value has another form than the others. */
type PartOf = (event: Event) => Part | null;

export const jepsen: HistoryFormat = {
  name: 'jepsen',
  summary: 'registers of Jepsen and Knossos: history.edn, .txt, logs',
  endings: ['.edn', '.txt', '.log'],
  model: registerModel,
  stateOf,
  parse: ({ place, text }) => parse(text, refuserOf(place), false),
};

/** In the logs of this test, a cas that fails with its values was answered that the value is another one. */
export const jepsenEtcd: HistoryFormat = {
  name: 'jepsen-etcd',
  summary: 'the same, but a cas that failed found another value',
  endings: ['.log', '.txt'],
  model: registerModel,
  stateOf,
  parse: ({ place, text }) => parse(text, refuserOf(place), true),
};

/** A bare word stands for a text, since a shell takes the quotes away. */
function stateOf(text: string): string | null {
  const refused = (): never => {
    throw new LabError(
      'bad-command-line',
      `--initial ${quoted(text)} is no value of a register of Jepsen`,
      `write it as the history does, such as 0, '"a"' or '[1 2]'`,
    );
  };
  if (text !== 'nil' && /^(?!true$|false$)[A-Za-z][\w.-]*$/.test(text)) return ednText(text);
  if (firstForm(text.trim()) !== text.trim()) return refused();
  const fields = readEdnFields(`{:value ${text}}`);
  if ('problem' in fields) return refused();
  const value = fields.get('value');
  return value === null ? null : valueOf(value, refused);
}

function parse(text: string, refuse: Refuse, failedCasCompared: boolean) {
  const isEdn = /[[({]/.test(text) && !HAS_LINES.test(text);
  const numbers = new EventNumbers(refuse);
  const events: Event[] = [];
  for (const { text: map, line } of isEdn ? mapsOf(text, refuse, EXAMPLE) : linesAsMaps(text, refuse)) {
    const fields = readEdnFields(map);
    if ('problem' in fields) return refuse(line, fields.problem, EXAMPLE);
    numbers.add(scalarOf(fields.get('index')), line);
    const event = eventOf(fields, line, (problem, remedy) => refuse(line, problem, remedy));
    if (event !== null) events.push(event);
  }
  const partOf = withoutVersions(events, hasKeys(events) ? keyedPart : wholePart);
  const log = new CallLog(refuse);
  for (const event of events)
    record(event, partOf, log, failedCasCompared, (problem, remedy) => refuse(event.line, problem, remedy));
  return log.finish();
}

/** Writes lines as the maps that history.edn would have. A log has other lines too. */
function* linesAsMaps(text: string, refuse: Refuse): Generator<Form, void> {
  const isLog = OF_LOG.test(text);
  for (const { content, number } of linesOf(text)) {
    const said = content.replace(OF_UTIL, '');
    const operation = OPERATION.exec(said);
    if (operation === null) {
      const isCut = /^\d+\s+:/.test(said) || (said !== content && /^\d*$/.test(said));
      if (isLog && !isCut) continue;
      return refuse(number, `this is no line of Jepsen: ${quoted(content)}`, EXAMPLE);
    }
    const [, process = '', type = '', name = '', rest = ''] = operation;
    if (process === ':nemesis') continue;
    // What follows the value is the error, in any form.
    const value = firstForm(rest);
    if (value === null) return refuse(number, `the value is damaged: ${quoted(rest)}`, EXAMPLE);
    yield {
      text: `{:process ${process} :type ${type} :f ${name} ${value === '' ? '' : `:value ${value}`}}`,
      line: number,
    };
  }
}

/** null: it is of the nemesis. */
function eventOf(fields: ReadonlyMap<string, Edn>, line: number, refused: Refused): Event | null {
  const process = scalarOf(fields.get('process'));
  if (keywordOf(fields.get('process')) === 'nemesis') return null;
  if (process === null)
    return refused(fields.has('process') ? ':process is not a number' : ':process is missing', EXAMPLE);
  const name = keywordOf(fields.get('f'));
  const known = NAMES.find((each) => each === name);
  const event = keywordOf(fields.get('type'));
  const type = EVENTS.find((each) => each === event);
  if (type === undefined)
    return refused(
      event === null ? ':type is missing' : `:${event} is not one of ${EVENTS.map((each) => `:${each}`).join(', ')}`,
      didYouMean(event ?? '', EVENTS),
    );
  if (known === undefined)
    return refused(
      name === null ? ':f is missing' : `unknown operation :${name}`,
      `${didYouMean(name ?? '', NAMES)}; other tests have other models`,
    );
  return { line, process, type, name: known, value: fields.get('value') };
}

/** Whether each value names its register: those of all calls do, or a read asks for [key nil]. */
function hasKeys(events: readonly Event[]): boolean {
  const asked = events.filter(({ type }) => type === 'invoke');
  return (
    asked.some((event) => event.name === 'read' && keyedPart(event)?.value === null) ||
    (asked.length > 0 && asked.every((event) => keyedPart(event) !== null))
  );
}

/** A cas has [key [0 4]] or [key 0 4]. null: there is no key. */
function keyedPart({ name, value }: Event): Part | null {
  if (!Array.isArray(value)) return null;
  const [key, first, second] = value as readonly Edn[];
  const isNested = value.length === 2 && (name !== 'cas' || Array.isArray(first));
  if ((key ?? null) === null || (!isNested && (name !== 'cas' || value.length !== 3))) return null;
  return {
    key: typeof key === 'string' ? key : ednText(key as Edn),
    value: isNested ? first : [first as Edn, second as Edn],
  };
}

/** Where reads ask for [nil nil], each value is a pair of its version, which is left out, and the value itself. */
function withoutVersions(events: readonly Event[], partOf: PartOf): PartOf {
  const reads = events.filter(({ type, name }) => type === 'invoke' && name === 'read');
  const isPair = (value: Edn | undefined): value is Edn[] => Array.isArray(value) && value.length === 2;
  const hasVersions = reads.every((event) => {
    const value = partOf(event)?.value;
    return isPair(value) && value[0] === null && value[1] === null;
  });
  if (reads.length === 0 || !hasVersions) return partOf;
  return (event) => {
    const part = partOf(event);
    return part !== null && isPair(part.value) ? { key: part.key, value: part.value[1] } : null;
  };
}

function wholePart({ value }: Event): Part {
  return { key: ONE_REGISTER, value };
}

function record(event: Event, partOf: PartOf, log: CallLog, failedCasCompared: boolean, refused: Refused): void {
  const { line, process, type, name, value } = event;
  const operation = () =>
    operationOf(
      name,
      partOf(event) ??
        refused(
          `${shown(value)} has another form than other values`,
          'where one names its key, such as [key value], all do',
        ),
      refused,
    );
  if (type === 'invoke') return log.invoke(process, operation(), line);
  const asked = log.asked(process, TYPES[name], line);
  const compared = failedCasCompared && type === 'fail' && name === 'cas' && keywordOf(value) === null;
  // Some clients answer a write without its value.
  if (compared || (type === 'ok' && (name === 'read' || (value ?? null) !== null))) {
    const told = operation();
    if (JSON.stringify(told) !== JSON.stringify(asked))
      refused(
        `process ${process} is answered :${name} ${shown(value)}, but it asked another one`,
        'an answer repeats the key and the values that were asked',
      );
  }
  if (type === 'info') return log.unknown(process);
  if (type === 'fail' && !compared) return log.without(process);
  if (name !== 'read') return log.answered(process, name === 'cas' ? String(!compared) : null);
  const read = partOf(event)?.value;
  if (read === undefined) return refused('the :value that was read is missing', 'a register without a value reads nil');
  log.answered(process, read === null ? null : valueOf(read, refused));
}

function operationOf(name: keyof typeof TYPES, { key, value }: Part, refused: Refused): KeyOperation {
  const type = TYPES[name];
  if (type === 'get') return { type, key };
  if (type === 'put') return { type, key, value: valueOf(value, refused) };
  if (!Array.isArray(value) || value.length !== 2)
    return refused(
      `${shown(value)} is not what a cas has`,
      'it has the value that is expected and the new one, such as [0 4]',
    );
  const [expect, next] = value as readonly Edn[];
  return { type, key, expect: expect === null ? null : valueOf(expect, refused), value: valueOf(next, refused) };
}

/** Values stay as EDN has them, so that 5 and "5" differ. */
function valueOf(value: Edn | undefined, refused: Refused): string {
  if (value === undefined) return refused('the value is missing', EXAMPLE);
  return value === null || keywordOf(value) !== null
    ? refused(`${shown(value)} is no value`, 'a value is a number, a text or a list; only reads and cas know nil')
    : ednText(value);
}

function shown(value: Edn | undefined): string {
  return value === undefined ? 'nothing' : shortened(ednText(value), 60);
}

function quoted(text: string): string {
  return JSON.stringify(shortened(text, 60));
}
