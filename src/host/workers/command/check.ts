/**
 * Checks that the command exists and is short enough for execve. Every master does so before it
 * takes work, so that a typing mistake causes one clear message instead of a failed attempt per
 * item.
 *
 * A command that passes may still fail to start: its program may be removed later, its interpreter
 * may be missing, or an item's paths may make it too long. Such a failure is reported for the item,
 * with its errno.
 */
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import type { Assignment } from '../../../base/ports/workers.ts';
import {
  commandEnvironment,
  commandExpander,
  programVaries,
  whyInvalidCommand,
  whyTooLong,
  type StartLimits,
} from '../../../runner/template/expansion.ts';
import { exportedFunction } from '../../../runner/template/shell/script-commands.ts';
import { markedEnvironment } from '../../process/process-group.ts';
import { exactEnvironment, requireUtf8, workingDirectory } from '../../process/raw-bytes.ts';
import type { CommandSource } from '../../../runner/template/template.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { locateProgram, PATH_DEFAULT } from '../../process/locate-program.ts';
import { renewName } from '../../fs/name-cache.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { ownLimit } from '../../process/task-limits.ts';
import { shellWords } from '../../../base/strings/words.ts';

const PAGE_SIZE_KEY = 6n;
const PAGE_BYTES_USUAL = 4096;

/** Reads the page size from the auxiliary vector, which consists of key-value pairs. */
const pageBytes = (): number => {
  const bytes = unlessFailing(() => readFileSync('/proc/self/auxv'));
  if (bytes === null) return PAGE_BYTES_USUAL;
  const vector = new BigUint64Array(new Uint8Array(bytes).buffer);
  const at = vector.findIndex((word, index) => index % 2 === 0 && word === PAGE_SIZE_KEY);
  return Number(vector[at + 1] ?? PAGE_BYTES_USUAL);
};

/**
 * The limits of execve(2): 32 pages per string, and in total a quarter of the stack, from 128 KiB
 * to 6 MiB.
 */
export const startLimits = (): StartLimits => {
  const quarterStackBytes = Math.floor(ownLimit('Max stack size') / 4);
  return {
    textBytesMax: 32 * pageBytes(),
    totalBytesMax: Math.max(128 * 1024, Math.min(6 * 1024 * 1024, quarterStackBytes)),
  };
};

/**
 * Space reserved for arguments that may be added to the command: flockstep's own options when the
 * command is passed on to a master, or the interpreter from a script's `#!` line.
 */
const HEADROOM_BYTES = 4096;

/** Returns why even the shortest expansion of the command is too long, or null. */
const describeExcessLength = (source: CommandSource): string | null => {
  const shortest = { path: '/', id: '0'.repeat(64), out: '/', scratch: '/' };
  const environment = { ...process.env, ...commandEnvironment(shortest, 1) };
  const { textBytesMax, totalBytesMax } = startLimits();
  const expansion = commandExpander(source)(shortest);
  if ('refusal' in expansion) return null;
  return whyTooLong(expansion.argv, environment as Record<string, string>, {
    textBytesMax,
    totalBytesMax: totalBytesMax - HEADROOM_BYTES,
  });
};

/** How to run a whole command line that was passed as one argument. */
const adviseOnQuotedLine = (line: string): string => {
  const shell = line.includes('|') ? 'bash -o pipefail -c' : 'sh -c';
  const advice = `write \`${shell}\` before it`;
  // Without the quotes, the user's own shell would apply these operators to flockstep itself.
  return /[|&;<>$`\n]/.test(line) ? advice : `remove the quotes, or ${advice}`;
};

/**
 * Throws E_COMMAND with a one-line reason if the command cannot run. `path` is the search path for
 * its program, by default the PATH of this process. If it is null, the program is not looked for,
 * because `--setup` may still provide it.
 */
export const checkCommand = (source: CommandSource, path?: string | null): void => {
  const { command, placeholder } = source;
  if (placeholder === '') refuseUsage('--placeholder (-I) needs a non-empty string, such as %');
  // --workdir resolves paths against the working directory, in which Node would replace any bytes
  // that are not UTF-8.
  if (source.workdir !== undefined)
    requireUtf8(
      'cannot use --workdir, because the path of the current directory',
      workingDirectory(),
      'rename that directory, or run flockstep from another one',
    );
  const [program = ''] = command;
  const isQuotedCommandLine =
    command.length === 1 && programVaries(source) && /\S\s+\S/.test(program);
  const refusal = isQuotedCommandLine
    ? `cannot run ${JSON.stringify(program)}, because it was passed as a single argument; ` +
      adviseOnQuotedLine(program)
    : whyInvalidCommand(command);
  const shouldLocate = path !== null && !programVaries(source);
  const directories = (exactEnvironment()['PATH'] ?? PATH_DEFAULT).split(delimiter);
  // Refresh the NFS name cache for every PATH directory, because any word of the command may be
  // looked up in PATH.
  for (const directory of directories) renewName(bytesOfText(`${directory || '.'}/.`));
  renewName(bytesOfText(program));
  const notFoundMessage = shouldLocate
    ? locateProgram(program, path ?? exactEnvironment()['PATH']).refusal
    : null;
  const mayBeInWorkdir = source.workdir !== undefined && /^[^/]+\//.test(program);
  const suggestedPath = join(source.workdir ?? '', program).replace(/^[^/]*$/, './$&');
  const hint = mayBeInWorkdir
    ? `; its path is relative to the current directory, not to --workdir, so try ${suggestedPath}`
    : '';
  const isFunction = notFoundMessage && exportedFunction(program, exactEnvironment()) !== undefined;
  const inBash = ['bash', '-c', `${program} "$@"`, 'bash', ...command.slice(1)];
  const functionMessage =
    isFunction &&
    `${program} is a Bash function, which only Bash can run; use \`${shellWords(inBash)}\` instead`;
  const why =
    refusal ||
    functionMessage ||
    (notFoundMessage && notFoundMessage + hint) ||
    describeExcessLength(source);
  if (why === null) return;
  const hasAdvice = isQuotedCommandLine || isFunction || (notFoundMessage && mayBeInWorkdir);
  const details = hasAdvice ? { remedy: null } : {};
  throw new FlockstepError('E_COMMAND', `command: ${escapeRawBytes(why)}`, { details });
};

/**
 * Returns an upper bound on the space that execve needs for these strings. Each has a NUL and a
 * pointer, and a UTF-16 unit takes at most three bytes.
 */
const bytesAtMost = (texts: readonly string[]): number =>
  texts.reduce((bytes, text) => bytes + 3 * text.length + 9, 0);

/**
 * Returns a function that checks an expanded command against the execve limits, and returns the
 * problem or null. `mark` is an ID that flockstep adds to each command's environment in order to
 * find its descendants, so it counts towards the limits too. `sharedEnvironment` is the environment
 * that all commands inherit.
 */
export const createLengthChecker = (
  mark: string,
  sharedEnvironment = process.env,
): ((assignment: Assignment) => string | null) => {
  // Each command also gets its own numbered mark, so allow for the longest possible one.
  const inherited = markedEnvironment(
    sharedEnvironment,
    `${mark}:${mark}-${Number.MAX_SAFE_INTEGER}`,
  );
  const limits = startLimits();
  const inheritedBytes = bytesAtMost(Object.entries(inherited).flat());
  const isWithinLimits = (bytes: number): boolean =>
    bytes <= Math.min(limits.textBytesMax, limits.totalBytesMax);
  return ({ argv, environment }) => {
    // The strings are measured exactly only if the cheap upper bound exceeds a limit.
    const added = bytesAtMost(argv.concat(Object.keys(environment), Object.values(environment)));
    if (isWithinLimits(inheritedBytes + added)) return null;
    const why = whyTooLong(argv, { ...inherited, ...environment }, limits);
    return why === null ? null : `E2BIG (the expanded command is too long for this item: ${why})`;
  };
};
