// The placeholders of a system file, such as {id}, {rtt*10}, {max(rtt, 100)} and {failureDetection or 1000}. Braces
// around anything else, such as JSON, stay as they are.

/** null: the experiment does not set it, so what follows `or` counts. */
export type Values = { readonly [name: string]: string | number | boolean | null };

const PLACEHOLDER = /\{([a-z][\w\s*(),.]*)\}/gi;
const PRODUCT = /^(\w+)(?:\s*\*\s*(\d+(?:\.\d+)?))?$/;
const LEAST = /^max\((.+),\s*(\d+(?:\.\d+)?)\s*\)$/;
const ROUNDED = /^round\((.+)\)$/;
const NUMBER = /^-?\d+(\.\d+)?$/;

/** Returns null for a value that is not set, and undefined for a mistake. */
function evaluated(term: string, values: Values): string | null | undefined {
  const computed = (text: string | null | undefined, compute: (value: number) => number) =>
    typeof text !== 'string' ? text : NUMBER.test(text) ? String(compute(Number(text))) : undefined;
  const [, bounded, least] = LEAST.exec(term) ?? [];
  if (bounded !== undefined) return computed(evaluated(bounded, values), (value) => Math.max(value, Number(least)));
  const [, rounded] = ROUNDED.exec(term) ?? [];
  if (rounded !== undefined) return computed(evaluated(rounded, values), Math.round);
  if (NUMBER.test(term)) return term;
  const [, name = '', factor] = PRODUCT.exec(term) ?? [];
  if (!Object.hasOwn(values, name)) return undefined;
  const text = values[name] === null ? null : String(values[name]);
  return factor === undefined ? text : computed(text, (value) => value * Number(factor));
}

/** Replaces every placeholder. problem: replaces one that does not exist or counts with a text, or throws. */
export function filled(template: string, values: Values, problem: (placeholder: string) => string): string {
  return template.replaceAll(PLACEHOLDER, (whole, inner: string) => {
    const choices = inner.split(/\s+or\s+/).map((term) => evaluated(term, values));
    return choices.includes(undefined) ? problem(whole) : (choices.find((text) => text !== null) ?? problem(whole));
  });
}

export function hasPlaceholder(text: string): boolean {
  return text.search(PLACEHOLDER) >= 0;
}

/** Splits a command into words at spaces, except within quotes. Nothing else is special: no shell reads it. */
export function wordsOf(command: string): readonly string[] {
  return (command.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []).map((word) =>
    word.replaceAll(/"([^"]*)"|'([^']*)'/g, (_, double?: string, single?: string) => double ?? single ?? ''),
  );
}
