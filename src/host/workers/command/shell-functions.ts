/**
 * Finds the exported Bash functions (`export -f`) that a command names, and those that they name in
 * turn. They are compared like programs.
 */
import { hash } from 'node:crypto';
import type { Environment } from '../../../base/records/environment.ts';
import { ABSENT_PROGRAM, FUNCTION_PREFIX } from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { commandNames, OF_SHELL } from '../../../base/template/shell/script-commands.ts';
import { locateProgram } from '../../process/locate-program.ts';

/** With the other programs, this stays within the limit of the schema. */
const FUNCTIONS_MAX = 120;
const WORD = /[\w.:+@-]+/g;

/** Bash names the variable `BASH_FUNC_NAME%%`. Red Hat's builds of Bash 4 end it with `()`. */
const definitionOf = (name: string, environment: Environment): string | undefined =>
  environment[`BASH_FUNC_${name}%%`] ?? environment[`BASH_FUNC_${name}()`];

/** `name` is that of a `Program`. Null unless it names a function that is exported. */
export const functionDigest = (name: string, environment: Environment): string | null => {
  if (!name.startsWith(FUNCTION_PREFIX)) return null;
  const definition = definitionOf(name.slice(FUNCTION_PREFIX.length), environment);
  return definition === undefined ? null : hash('sha256', bytesOfText(definition));
};

/** A command that is not found is recorded as an absent function, so that exporting it is a change. */
export const functionsOf = (command: readonly string[], environment: Environment): Program[] => {
  const [defined, missing] = [new Set<string>(), new Set<string>()];
  const commands = [command];
  for (const words of commands) {
    for (const word of words.join(' ').match(WORD) ?? []) {
      const definition = definitionOf(word, environment);
      // Sites export `module` and the like, whose text differs between hosts.
      if (definition === undefined || defined.has(word) || OF_SHELL.has(word)) continue;
      defined.add(word);
      commands.push(['bash', '-c', definition.slice('()'.length)]);
    }
    for (const word of commandNames(words, environment))
      if (locateProgram(word, environment['PATH']).file === null) missing.add(word);
  }
  return [...new Set([...defined, ...missing])].slice(0, FUNCTIONS_MAX).map((word) => {
    const name = FUNCTION_PREFIX + word;
    return { name, sha256: functionDigest(name, environment) ?? ABSENT_PROGRAM };
  });
};
