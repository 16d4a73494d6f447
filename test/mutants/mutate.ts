// Makes the mutants of a protocol's own files from their syntax tree: each persist and each other plain statement
// deleted, neighbouring statements swapped, each comparison flipped, each guard dropped, each quorum off by one.

import { join } from 'node:path';
import { SyntaxKind, type Node, type SourceFile } from 'typescript/unstable/ast';
import {
  isBinaryExpression,
  isBlock,
  isCallExpression,
  isExpressionStatement,
  isIdentifier,
  isIfStatement,
  isPropertyAccessExpression,
} from 'typescript/unstable/ast/is';
import { API } from 'typescript/unstable/sync';
import type { Replacement } from '../planting.ts';
import { projectFiles, ROOT } from '../tree.ts';
import { Order } from './effects.ts';

export type Mutant = Replacement & {
  readonly kind:
    | 'persist deleted'
    | 'statement deleted'
    | 'statements swapped'
    | 'comparison flipped'
    | 'guard dropped'
    | 'quorum off by one';
  readonly at: number;
  /** Counted from 1. */
  readonly line: number;
  /** The text of that line, trimmed. */
  readonly code: string;
};

type Change = Pick<Mutant, 'kind' | 'to'>;

const FLIPPED: { readonly [operator: string]: string } = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
};
/** Functions that return how many members make a quorum. */
const QUORUM_SIZES = new Set(['majorityOf', 'quorumOf', 'sizeOf']);
const EXITS = new Set([
  SyntaxKind.ReturnStatement,
  SyntaxKind.ContinueStatement,
  SyntaxKind.BreakStatement,
  SyntaxKind.ThrowStatement,
]);

/** `if (…) return`; the return may be the last statement of a block. */
function isGuard(node: Node): boolean {
  if (!isIfStatement(node) || node.elseStatement !== undefined) return false;
  const then = node.thenStatement;
  const last = isBlock(then) ? then.statements.at(-1) : then;
  return last !== undefined && EXITS.has(last.kind);
}

/** The name of the function that this statement calls; null for any other statement. */
function calledBy(node: Node): string | null {
  if (!isExpressionStatement(node) || !isCallExpression(node.expression)) return null;
  const called = node.expression.expression;
  return isPropertyAccessExpression(called) ? called.name.text : called.getText();
}

/** Calls that only inform the lab, check what never happens, or build the object. */
const WITHOUT_EFFECT = new Set(['place', 'assert', 'super']);

/** `trace(…)` and the like, also where it depends on a condition. */
const isTrace = (node: Node) => /^(?:if \([^]*?\) )?(?:[\w.]*\.)?trace\w*\(/.test(node.getText());

/** A plain statement: a call, an assignment and the like. A constructor's are left out: nothing works without them. */
function isPlain(node: Node): boolean {
  if (!isExpressionStatement(node) || isTrace(node) || WITHOUT_EFFECT.has(calledBy(node) ?? '')) return false;
  let outer = node.parent;
  while (outer.kind === SyntaxKind.Block) outer = outer.parent;
  return outer.kind !== SyntaxKind.Constructor;
}

const LOOPS = new Set([SyntaxKind.ForStatement, SyntaxKind.ForOfStatement, SyntaxKind.WhileStatement]);
const hasEffect = (node: Node) =>
  /\bthis\b/.test(node.getText()) &&
  !isTrace(node) &&
  (isPlain(node) || LOOPS.has(node.kind) || (isIfStatement(node) && !/\breturn\b/.test(node.getText())));

/** The mutants of this node of the syntax tree. */
function changesOf(node: Node, text: string): readonly Change[] {
  if (calledBy(node) === 'persist') return [{ kind: 'persist deleted', to: ';' }];
  if (isPlain(node)) return [{ kind: 'statement deleted', to: ';' }];
  if (isGuard(node)) return [{ kind: 'guard dropped', to: ';' }];
  if (isBinaryExpression(node)) {
    const flipped = FLIPPED[node.operatorToken.getText()];
    if (flipped === undefined) return [];
    return [{ kind: 'comparison flipped', to: `${node.left.getText()} ${flipped} ${node.right.getText()}` }];
  }
  if (isCallExpression(node) && isIdentifier(node.expression) && QUORUM_SIZES.has(node.expression.text)) {
    return ['-', '+'].map((sign) => ({ kind: 'quorum off by one', to: `(${text} ${sign} 1)` }));
  }
  return [];
}

/** Swaps each statement of a list with the next one, as [the first, both as they are, both swapped]. */
function swapsOf(node: Node, text: string, order: Order): readonly (readonly [at: Node, from: string, to: string])[] {
  const statements: readonly Node[] = isBlock(node) ? node.statements : [];
  return statements.flatMap((one, index) => {
    const other = statements[index + 1];
    if (other === undefined || ![one, other].every(hasEffect)) return [];
    if (!order.matters(one.getText(), other.getText())) return [];
    const [at, next] = [one.getStart(), other.getStart()];
    const between = text.slice(one.end, next);
    return [[one, text.slice(at, other.end), other.getText() + between + one.getText()] as const];
  });
}

function mutantsOf(file: string, source: SourceFile, order: Order): readonly Mutant[] {
  const found: Mutant[] = [];
  const lines = source.text.split('\n');
  const visit = (node: Node) => {
    const at = node.getStart(source);
    const from = source.text.slice(at, node.end);
    const line = source.text.slice(0, at).split('\n').length;
    for (const change of changesOf(node, from))
      found.push({ file: `/${file}`, at, from, line, code: (lines[line - 1] ?? '').trim(), ...change });
    for (const [first, both, to] of swapsOf(node, source.text, order)) {
      const start = first.getStart(source);
      const number = source.text.slice(0, start).split('\n').length;
      const code = (lines[number - 1] ?? '').trim();
      found.push({ file: `/${file}`, at: start, from: both, to, line: number, code, kind: 'statements swapped' });
    }
    node.forEachChild(visit);
  };
  visit(source);
  return found;
}

/** Ordered by file and by place in the file. */
export function mutants(protocol: string): readonly Mutant[] {
  const own = new RegExp(`^node/protocols/${protocol}(/.*)?(?<!\\.test)\\.ts$`);
  const order = new Order(own);
  const api = new API({ cwd: ROOT });
  try {
    const project = api.updateSnapshot({ openProjects: ['node/tsconfig.json'] }).getProjects()[0];
    return projectFiles()
      .filter((file) => own.test(file))
      .flatMap((file) => {
        const source = project?.program.getSourceFile(join(ROOT, file));
        if (source === undefined) throw new Error(`${file} is no file of node/tsconfig.json`);
        return mutantsOf(file, source, order);
      });
  } finally {
    api.close();
  }
}
