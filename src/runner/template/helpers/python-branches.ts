/** Drops the statements of a Python program that cannot run. */
import { maskOf, otherBranches, type Branch, type Condition } from './dispatch.ts';
import { statementsOf, type Statement } from './python-statements.ts';
import type { Script } from './uses.ts';

/** Matches `if step == "":` and `if step in ("", ""):`, and captures the subject. */
const COMPARISON = /^(?:el)?if +([\w.[\]]+) *(?:== *""|\bin *[([{][",\s]+[)\]}]) *:/;
const MATCH = /^match +([\w.[\]]+) *:$/;
const LITERAL_CASE = /^case +""[" |]*:/;
/** Captures the names that a statement binds, and the value if it is an assignment. */
const BINDING = /^def \w+(.*)|^for (.*?) in\b|^([\w., ]+)=(?!=)(.*)/s;
const ARGV = /^sys\.argv\[(\d)(?::\d*)?\]$/;
const PARSED_OPTION = /^(?:args|opts?|options)\.(\w+)$/;

/** The only value of each variable, or null if it is bound more than once or to a parameter. */
const bindingsOf = (statements: readonly Statement[]): Map<string, string | null> => {
  const bindings = new Map<string, string | null>();
  for (const { code } of statements) {
    const [, parameters, looped, assigned, value] = BINDING.exec(code) ?? [];
    const names = (parameters ?? looped ?? assigned)?.match(/[\w.]+/g) ?? [];
    const first = ARGV.exec(value?.trim() ?? '')?.[1];
    for (const [at, name] of names.entries()) {
      const own = first === undefined ? value?.trim() : `sys.argv[${Number(first) + at}]`;
      bindings.set(name, bindings.has(name) ? null : (own ?? null));
    }
  }
  return bindings;
};

/** The value of `sys.argv[1]`, or of `args.step` given as `--step` or as the first argument. */
const argumentOf = (expression: string, args: readonly string[]): string | undefined => {
  const index = ARGV.exec(expression)?.[1];
  if (index !== undefined) return args[Number(index) - 1];
  const name = PARSED_OPTION.exec(expression)?.[1];
  if (name === undefined) return undefined;
  const words = args.flatMap((word) => (word.startsWith('--') ? word.split('=') : word));
  return words[words.lastIndexOf(`--${name.replaceAll('_', '-')}`) + 1];
};

const branchesOf = (statements: readonly Statement[], script: Script): Branch[] => {
  const bindings = bindingsOf(statements);
  const conditionOf = (subject = '', labels: readonly string[]): Condition | null => {
    const expression = bindings.has(subject) ? (bindings.get(subject) ?? '') : subject;
    const value = argumentOf(expression, script.args);
    return value === undefined ? null : { subject, value, labels };
  };
  const branches: Branch[] = [];
  /** The latest statement at each indentation that is not a further branch of an earlier one. */
  const heads = new Map<number, number>();
  let match = { statement: 0, subject: '' };
  for (const [from, { indent, code, strings }] of statements.entries()) {
    if (!/^(?:elif\b|else *:)/.test(code)) heads.set(indent, from);
    if (/^match\b.*:$/.test(code))
      match = { statement: from, subject: MATCH.exec(code)?.[1] ?? '' };
    const isCase = /^case\b.*:/.test(code);
    if (!isCase && !/^(?:if|elif|else)\b/.test(code)) continue;
    let to = from + 1;
    while ((statements[to]?.indent ?? 0) > indent) to += 1;
    const subject = LITERAL_CASE.test(code) ? match.subject : COMPARISON.exec(code)?.[1];
    const statement = isCase ? match.statement : (heads.get(indent) ?? from);
    const labels = strings.slice(0, code.slice(0, code.indexOf(':')).split('""').length - 1);
    branches.push({ statement, condition: conditionOf(subject, labels), from, to });
  }
  return branches;
};

/** An imported module also skips its `if __name__ == "__main__":` block. */
export const reachableStatements = (script: Script): Statement[] => {
  const statements = statementsOf(script.source);
  const branches = branchesOf(statements, script);
  const isMainBlock = ({ from }: Branch): boolean =>
    COMPARISON.exec(statements[from]?.code ?? '')?.[1] === '__name__' &&
    statements[from]?.strings[0] === '__main__';
  const isSkipped = maskOf(statements.length, [
    ...otherBranches(branches),
    ...(script.isMain ? [] : branches.filter(isMainBlock)),
  ]);
  return statements.filter((_, at) => isSkipped[at] === 0);
};
