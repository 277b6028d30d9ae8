/** Splits Python source code into statements, and drops those that cannot run. */
import { otherBranches, type Branch } from './dispatch.ts';

/** A logical line, without its comments. */
export interface Statement {
  readonly indent: number;
  /** The code, with `""` in place of each string literal. */
  readonly code: string;
  /** The contents of the string literals, in order. */
  readonly strings: readonly string[];
}

const TOKEN =
  /(?<quote>"""|'''|"|')(?<text>(?:\\.|[^\\])*?)\k<quote>|#[^\n]*|\\\n|[^"'#\\\n()[\]{}]+|./gs;

const statementsOf = (source: string): Statement[] => {
  const statements: Statement[] = [];
  let code = '';
  let strings: string[] = [];
  let depth = 0;
  for (const { 0: token, groups } of `${source.replaceAll('\r', '')}\n`.matchAll(TOKEN)) {
    const text = groups?.['text'];
    if (text !== undefined) {
      code += '""';
      strings.push(text);
    } else if (token === '\n' && depth <= 0) {
      const indent = code.search(/\S/);
      if (indent >= 0) statements.push({ indent, code: code.trim(), strings });
      code = '';
      strings = [];
    } else if (!token.startsWith('#')) {
      depth += Number('([{'.includes(token)) - Number(')]}'.includes(token));
      code += token.endsWith('\n') ? ' ' : token;
    }
  }
  return statements;
};

/** Matches `if step == "":` and `if step in ("", ""):`, and captures the subject. */
const COMPARISON = /^(?:el)?if\s+(.+?)\s*(?:==\s*""|\bin\s*[([{](?:""|[\s,])+[)\]}])\s*:/;

const branchesOf = (statements: readonly Statement[]): Branch[] => {
  const branches: Branch[] = [];
  /** The subject of the latest `if` at each indentation, which a following `else` shares. */
  const subjects = new Map<number, string | undefined>();
  for (const [from, { indent, code, strings }] of statements.entries()) {
    if (/^(?:el)?if\b/.test(code)) subjects.set(indent, COMPARISON.exec(code)?.[1]);
    else if (/^case\s.*:/.test(code)) subjects.set(indent, `case at ${indent}`);
    else if (!/^else\s*:/.test(code)) subjects.delete(indent);
    const subject = subjects.get(indent);
    if (subject === undefined) continue;
    let to = from + 1;
    while ((statements[to]?.indent ?? 0) > indent) to += 1;
    branches.push({ subject, labels: code.startsWith('else') ? [] : strings, from, to });
  }
  return branches;
};

/**
 * Returns the statements that may run when the program is given `words`. `isMain` is false for an
 * imported module, which skips its `if __name__ == "__main__":` block.
 */
export const reachableStatements = (
  source: string,
  words: ReadonlySet<string>,
  isMain: boolean,
): Statement[] => {
  const statements = statementsOf(source);
  const branches = branchesOf(statements);
  const skipped = [
    ...otherBranches(branches, words),
    ...(isMain ? [] : branches.filter(({ labels }) => labels[0] === '__main__')),
  ];
  return statements.filter((_, at) => !skipped.some(({ from, to }) => from <= at && at < to));
};
