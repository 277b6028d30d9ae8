/** Finds the environment variables that a command's shell scripts read. */
import type { Environment } from '../../../base/records/environment.ts';
import { DECLARE } from './builtins.ts';
import { scriptsIn } from './invocation.ts';
import { Scanner } from './scanner.ts';
import { exportedFunction } from './script-commands.ts';
import { variablesIn, type Command, type Word } from './syntax.ts';

const NAME = /^[A-Za-z_]\w*$/;
const ASSIGNED_NAME = /^[A-Za-z_]\w*(?=\+?=)/;

const assignedIn = (words: readonly string[]): string[] =>
  words.flatMap((word) => ASSIGNED_NAME.exec(word)?.[0] ?? []);

const expandedIn = ({ variables, elements }: Word): string[] => [
  ...variables,
  ...elements.flatMap(expandedIn),
];

const readBy = ({ kind, words, redirections }: Command): string[] => [
  ...[...words, ...redirections.map(({ target }) => target)].flatMap(expandedIn),
  ...(kind === 'arithmetic' ? words.flatMap(({ value }) => variablesIn(value)) : []),
];

/** The variables that a command sets for the rest of its script. */
const setBy = ({ kind, words }: Command): string[] => {
  if (kind !== 'simple') return [];
  const values = words.map(({ value }) => value);
  const [name, ...operands] = values.filter((value) => !ASSIGNED_NAME.test(value));
  if (name === undefined || DECLARE.has(name)) return assignedIn(values);
  if (name === 'for' || name === 'select') return operands.slice(0, 1);
  return name === 'read' || name === 'unset' ? operands : [];
};

/**
 * Returns the variables that the scripts in `command`, or the exported functions that they call,
 * expand before setting them.
 */
export const inheritedVariables = (
  command: readonly string[],
  environment: Environment,
): string[] => {
  const inherited = new Set<string>();
  const called = new Set<string>();
  const scan = (script: string, shell: string, own: Set<string>): void => {
    const scanner = new Scanner(script, shell);
    scanner.scan();
    for (const each of scanner.commands) {
      for (const name of readBy(each)) if (NAME.test(name) && !own.has(name)) inherited.add(name);
      for (const name of setBy(each)) own.add(name);
      scanScriptsIn(
        each.words.map(({ value }) => value),
        own,
      );
      for (const { value } of each.words) {
        const definition = called.has(value) ? undefined : exportedFunction(value, environment);
        if (definition === undefined) continue;
        called.add(value);
        scan(definition.slice('()'.length), 'bash', own);
      }
    }
  };
  const scanScriptsIn = (words: readonly string[], own: Iterable<string>): void => {
    // A wrapper can set variables too, as in `env RATE=1 sh -c SCRIPT`.
    for (const { index, shell } of scriptsIn(words))
      scan(words[index] ?? '', shell, new Set([...own, ...assignedIn(words.slice(0, index))]));
  };
  scanScriptsIn(command, []);
  return [...inherited];
};
