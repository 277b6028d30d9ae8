/**
 * Finds the program under test in a command that starts with wrapper programs: `./app` in
 * `timeout 90 ./app {}`.
 */
import { basename } from 'node:path';
import { locateInOwnPath } from './locate-program.ts';

/** Programs that take options of their own, and then a program with its arguments. */
const WRAPPERS = [
  'timeout|env|nice|nohup|setsid|stdbuf|time|ionice|chrt|taskset|numactl|prlimit|symqemu-.+',
  // In `setarch x86_64 -R ./app`, `x86_64` would be mistaken for the target, because it exists in
  // PATH as a link to setarch. Architecture names therefore count as wrappers too.
  'setarch|x86_64|i386|linux32|linux64',
];
const WRAPPER = new RegExp(`^(?:${WRAPPERS.join('|')})$`);

/**
 * Strips leading wrappers. A wrapper that is not followed by a program is itself the target, as
 * when exploring coreutils.
 */
export const withoutWrappers = (command: readonly string[]): readonly string[] => {
  if (!WRAPPER.test(basename(command[0] ?? ''))) return command;
  const at = command.findIndex((word, index) => index > 0 && locateInOwnPath(word).file !== null);
  return at < 0 ? command : withoutWrappers(command.slice(at));
};
