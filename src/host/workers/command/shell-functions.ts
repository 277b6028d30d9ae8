/**
 * Finds the exported Bash functions (`export -f`) that a command refers to, directly or through
 * other functions. As with programs, changing one counts as a change of the command.
 */
import { hash } from 'node:crypto';
import type { Environment } from '../../../base/records/environment.ts';
import { ABSENT_PROGRAM, FUNCTION_PREFIX } from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import {
  commandNames,
  scriptCommands,
  exportedFunction,
} from '../../../runner/template/shell/script-commands.ts';
import { locateProgram } from '../../process/locate-program.ts';

/**
 * Functions are stored in the same list as the command's programs, and the schema limits the length
 * of that list.
 */
const FUNCTIONS_MAX = 120;
const WORD = /[\w.:+@-]+/g;

/**
 * Returns the definition of an exported function, or undefined if `name` does not refer to one.
 * `name` is the stored form that `functionsOf` returns: FUNCTION_PREFIX followed by the function's
 * name.
 */
export const functionDefinition = (name: string, environment: Environment): string | undefined =>
  name.startsWith(FUNCTION_PREFIX)
    ? exportedFunction(name.slice(FUNCTION_PREFIX.length), environment)
    : undefined;

export const functionDigest = (name: string, environment: Environment): string | null => {
  const definition = functionDefinition(name, environment);
  return definition === undefined ? null : hash('sha256', bytesOfText(definition));
};

/**
 * Lists the functions that the command uses, with their digests. A command name that is neither an
 * exported function nor a program in PATH is listed too, with the digest ABSENT_PROGRAM. If the
 * user later exports a function of that name, the command then counts as changed.
 */
export const functionsOf = (command: readonly string[], environment: Environment): Program[] => {
  const [defined, missing] = [new Set<string>(), new Set<string>()];
  const commands = [command];
  // The list grows during the loop: the body of each function that is found is searched in turn.
  for (const words of commands) {
    for (const word of words.join(' ').match(WORD) ?? []) {
      const definition = exportedFunction(word, environment);
      if (definition === undefined || defined.has(word)) continue;
      defined.add(word);
      commands.push(['bash', '-c', definition.slice('()'.length)]);
    }
    for (const word of commandNames(scriptCommands(words, environment)))
      if (locateProgram(word, environment['PATH']).file === null) missing.add(word);
  }
  return [...new Set([...defined, ...missing])].slice(0, FUNCTIONS_MAX).map((word) => {
    const name = FUNCTION_PREFIX + word;
    return { name, sha256: functionDigest(name, environment) ?? ABSENT_PROGRAM };
  });
};
