/** Splits Python source code into statements. */

/** A logical line, without its comments. */
export interface Statement {
  readonly indent: number;
  /** The code, with single spaces, and `""` in place of each string literal. */
  readonly code: string;
  /** The contents of the string literals, in order. */
  readonly strings: readonly string[];
}

const TOKEN =
  /(?<quote>"""|'''|"|')(?<text>(?:\\.|[^\\])*?)(?:\k<quote>|\\?$)|#[^\n]*|\\\n|[^"'#\\\n()[\]{}]+|./gs;

export const statementsOf = (source: string): Statement[] => {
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
      if (indent >= 0)
        statements.push({ indent, code: code.trim().replaceAll(/\s+/g, ' '), strings });
      code = '';
      strings = [];
    } else if (!token.startsWith('#')) {
      depth += Number('([{'.includes(token)) - Number(')]}'.includes(token));
      code += token.endsWith('\n') ? ' ' : token;
    }
  }
  return statements;
};
