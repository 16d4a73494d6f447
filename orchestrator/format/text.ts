// Words and lines of plain text that several outputs share.

/** 1 → '1 run', 3 → '3 runs'. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** At most `most` characters; an ellipsis stands for what is cut off. */
export function shortened(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most - 1)}…`;
}

/** What moves the cursor, hides text or turns its direction round. */
const UNSEEN = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/**
 * Text as a terminal may show it, whoever wrote it: such characters become escapes, as in \u001b. kept: those that the
 * lab uses itself, such as line ends.
 */
export function visible(text: string, kept = ''): string {
  return text.replace(UNSEEN, (character) => {
    if (kept.includes(character)) return character;
    const escaped = JSON.stringify(character).slice(1, -1);
    return escaped === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}` : escaped;
  });
}

/** Room that a line keeps beside its indent, so that a terminal that gives no width still gets whole words. */
const LEAST_CHARACTERS = 30;

/** Breaks a line at spaces. indentBy: how far the lines after the first are indented. */
export function wrapped(line: string, width: number, indentBy = 9): string {
  const indent = ' '.repeat(indentBy);
  const most = Math.max(width, indentBy + LEAST_CHARACTERS);
  const lines: string[] = [];
  let rest = visible(line);
  while (rest.length > most) {
    const space = rest.lastIndexOf(' ', most);
    const end = space > indentBy ? space : most;
    lines.push(rest.slice(0, end).trimEnd());
    rest = indent + rest.slice(end).trimStart();
  }
  return [...lines, rest].join('\n');
}

/** 'a, b and c'. */
export function listed(items: readonly string[]): string {
  return [items.slice(0, -1).join(', '), items.at(-1) ?? ''].filter((part) => part !== '').join(' and ');
}

export function capitalized(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}
