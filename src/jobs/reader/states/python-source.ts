/**
 * Digests the source text of a Python call, so that a command can notice an edit without running
 * the script. Only the script's own comparison of the compiled code decides whether a call reruns.
 */
import { hash } from 'node:crypto';
import { shortDigest } from '../../store/file-digests.ts';

const DEFINITION = /^\s*(?:async\s+def|def|class)\s+(\p{ID_Continue}+)/u;
const GLOBAL_ASSIGNMENT = /^(\p{ID_Continue}+)\s*(?::[^=]*)?=(?!=)/u;
/** A comment at the end of a line. With a quote after it, the `#` may be part of a string. */
const COMMENT = /^\s*#.*|\s#[^'"]*$/;

const indentOf = (line: string): number => line.search(/\S/);

/** Returns the statement that begins at `start`, with its decorators and its body. */
const statementAt = (lines: readonly string[], start: number): readonly string[] => {
  const indent = indentOf(lines[start] as string);
  const continues = (line = ''): boolean =>
    indentOf(line) > indent || (indentOf(line) === indent && /^\s*[)\]}]/.test(line));
  let [first, end] = [start, start + 1];
  while (lines[first - 1]?.trimStart().startsWith('@') === true) first -= 1;
  while (continues(lines[end])) end += 1;
  return lines.slice(first, end);
};

/**
 * Digests the functions, classes and global variables with these names, or the whole text if there
 * are no `names`. Comments and blank lines do not count.
 */
export const sourceDigest = (text: string, names?: readonly string[]): string => {
  const lines = text
    .split(/\r?\n/)
    .map((line) => line.replace(COMMENT, '').trimEnd())
    .filter((line) => line !== '');
  const statementsNamed = (wanted: readonly string[]): string[] =>
    lines.flatMap((line, at) => {
      const [, name = ''] = DEFINITION.exec(line) ?? GLOBAL_ASSIGNMENT.exec(line) ?? [];
      return wanted.includes(name) ? statementAt(lines, at) : [];
    });
  return shortDigest(hash('sha256', (names ? statementsNamed(names) : lines).join('\n')));
};
