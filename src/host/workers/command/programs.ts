/**
 * Finds the scripts and binaries that a command mentions, so that editing one counts as a change of
 * the command.
 *
 * Every word is a candidate, including the words inside an argument such as the script of `sh -c`.
 * Data files are excluded, because the command may write to them. The helpers that the scripts load
 * or run count as programs too (helpers.ts).
 */
import { hash } from 'node:crypto';
import { basename, join, resolve } from 'node:path';
import type { Environment } from '../../../base/records/environment.ts';
import { ABSENT_PROGRAM, FROM_SETUP, SETUP_PROGRAM } from '../../../base/records/items/item.ts';
import { sha256OfFile } from '../../fs/content.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { locateInOwnPath, locateProgram, ELF_MAGIC } from '../../process/locate-program.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { exactEnvironment, workingDirectory } from '../../process/raw-bytes.ts';
import { withoutWrappers } from '../../process/wrappers.ts';
import type { ExploreOptions } from '../../../runner/findings/options.ts';
import { isShell, scriptsIn } from '../../../runner/template/shell/invocation.ts';
import {
  commandNames,
  INTERPRETER,
  scriptCommands,
} from '../../../runner/template/shell/script-commands.ts';
import { freshStatusAsync, cachedStatus } from '../../fs/file-stamp.ts';
import { renewName } from '../../fs/name-cache.ts';
import { functionsOf } from './shell-functions.ts';
import { findHelpers } from './helpers.ts';
import { readMagicBytes, SCRIPT_EXTENSION } from './program-kinds.ts';
import { VARIABLES_MAX } from './variables.ts';
import type { CommandSource } from '../../../runner/template/template.ts';
import { isResident } from '../../../runner/template/resident.ts';

const PROGRAMS_MAX = 64;
/** The length of `programs` in schemas/shared.json, less the entries for options and variables. */
const ENTRIES_MAX = 256 - 2 - VARIABLES_MAX;
const WORDS_MAX = 1024;
const WORD_BYTES_MAX = 4095;
const SEPARATORS = /[\s;&|()<>'"`=]+/;

/**
 * Returns the file of the program that `word` names, or null. `path` is the value of PATH. The
 * flags describe the word's place in the command:
 *
 * - `isRun`: it is executed, rather than passed as an argument.
 * - `isScript`: it follows an interpreter, such as `python`.
 * - `isElsewhere`: as a path, it would be relative to the item's `--workdir`.
 */
const resolveProgram = async (
  word: string,
  path: string | undefined,
  { isRun, isScript, isElsewhere }: Record<'isRun' | 'isScript' | 'isElsewhere', boolean>,
): Promise<string | null> => {
  renewName(bytesOfText(word));
  if (isElsewhere && word.includes('/')) return null;
  const { file } = locateProgram(word, path);
  if (file !== null && (isRun || !word.includes('/'))) return file;
  if (isElsewhere || cachedStatus(bytesOfText(word))?.isFile() !== true) return null;
  if (isScript || SCRIPT_EXTENSION.test(word)) return word;
  const magic = await readMagicBytes(word);
  return magic.startsWith('#!') || magic === ELF_MAGIC ? word : null;
};

type Places = Pick<CommandSource, 'workdir' | 'makes'> & {
  readonly explore?: Pick<ExploreOptions, 'coverage'> | undefined;
};

/**
 * The command of a coverage or sanitizer build, whose paths in `argv` are absolute. It omits the
 * working directory, which differs between hosts and changes when a project moves.
 */
const buildCommandOf = (argv: readonly string[]): string[] => {
  const here = join(workingDirectory(), '/');
  const [program = '', ...words] = withoutWrappers(argv);
  // An interpreter is an installed tool, but the target is not, even if it is in PATH.
  const isInterpreter = INTERPRETER.test(basename(program)) && !program.startsWith(here);
  const target = isInterpreter ? basename(program) : (locateInOwnPath(program).file ?? program);
  return [target, ...words].map((word) =>
    word.startsWith(here) ? `./${word.slice(here.length)}` : word,
  );
};

/** Like `programFiles`, for a coverage or sanitizer build. */
export const buildProgramFiles = (argv: readonly string[]): Promise<Map<string, string>> =>
  findProgramFiles(buildCommandOf(argv), exactEnvironment(), {});

/** An entry for the command of the coverage build, so that naming another build is a change too. */
export const coverageAsPrograms = ({ explore }: Places): Program[] => {
  const argv = explore?.coverage?.argv;
  return argv
    ? [{ name: '--coverage', sha256: hash('sha256', JSON.stringify(buildCommandOf(argv))) }]
    : [];
};

/** A word that may name a program. See `resolveProgram` for the flags. */
interface Candidate {
  readonly word: string;
  readonly isRun: boolean;
  readonly isScript: boolean;
}

const candidatesIn = (words: readonly string[]): Candidate[] =>
  words
    .slice(0, WORDS_MAX)
    .map((word, index) => ({ word, isRun: index === 0 }))
    .filter(
      ({ word }) =>
        word !== '' && !word.startsWith('-') && Buffer.byteLength(word) <= WORD_BYTES_MAX,
    )
    .map((each, index, all) => ({
      ...each,
      isScript: INTERPRETER.test(basename(all[index - 1]?.word ?? '')),
    }));

/**
 * Splits the arguments at any punctuation. This finds programs in text that is no shell script, such
 * as `--filter=./f.py` or the code of `python -c`.
 */
const candidatesInArguments = (command: readonly string[]): Candidate[] => {
  const scripts = scriptsIn(command);
  const words = command.flatMap((argument, at) =>
    // The `sh` that follows a script is only its $0, so the next argument is not a script.
    scripts.some(({ index }) => index === at - 1) && isShell(argument)
      ? []
      : [...new Set([argument, ...argument.split(SEPARATORS)])],
  );
  return candidatesIn(words).map((each) => ({
    ...each,
    isRun: each.isRun || each.word.startsWith('./'),
  }));
};

/** Maps each word that names a program in `environment` to its file, or to '' if it is missing. */
const findProgramFiles = async (
  command: readonly string[],
  environment: Environment,
  { workdir, makes = [], explore }: Places,
): Promise<Map<string, string>> => {
  const files = new Map<string, string>();
  const commands = [...scriptCommands(command, environment)];
  const candidates = [
    ...candidatesInArguments(command),
    ...commands.slice(0, WORDS_MAX).flatMap(({ words }) => candidatesIn(words)),
  ];
  for (const { word, ...role } of candidates) {
    if (files.has(word) || files.size >= PROGRAMS_MAX) continue;
    // With --workdir, a relative path refers to the item's directory, so it is tracked as a file
    // of that item rather than as a program.
    const isElsewhere = workdir !== undefined && word !== command[0] && !word.startsWith('/');
    const file = await resolveProgram(word, environment['PATH'], { ...role, isElsewhere });
    if (file === null) continue;
    // Open the file to refresh its cached attributes. Later checks only call stat, which could
    // otherwise miss an edit made on another host.
    await freshStatusAsync(bytesOfText(file));
    files.set(word, file);
  }
  // Record missing programs too. A pipeline such as `missing | sort` exits with status 0, and its
  // item must rerun once the program is installed.
  for (const word of commandNames(commands))
    if (!files.has(word) && files.size < PROGRAMS_MAX) files.set(word, '');
  // The coverage build decides which children an execution keeps, so it is part of the command.
  for (const [name, file] of explore?.coverage
    ? await buildProgramFiles(explore.coverage.argv)
    : [])
    if (files.size < PROGRAMS_MAX) files.set(name, file);
  // A Python executor tracks the modules of each call itself.
  if (isResident(command)) return files;
  const room = ENTRIES_MAX - files.size - functionsOf(command, environment).length;
  const named = new Set([...files.values()].map((file) => resolve(file)));
  const { names, written } = await findHelpers(command, { environment, workdir }, room);
  for (const helper of names)
    if (!named.has(resolve(helper)) && !files.has(helper)) files.set(helper, helper);
  // Code that the command writes would change in every attempt, so that no rerun could settle it.
  const outputs = new Set([...written, ...makes.map((path) => resolve(path))]);
  for (const [word, file] of files)
    if (word !== command[0] && file !== '' && outputs.has(resolve(file))) files.delete(word);
  return files;
};

/**
 * Maps each word that names a program to its file, or to '' if it is not in PATH.
 *
 * `afterSetup` is the environment as modified by `--setup`, which may change PATH. For example,
 * `python` may then refer to a virtual environment instead of /usr/bin/python. A process that later
 * checks for changed programs without running `--setup` would compare the wrong file. To prevent
 * that, such a word is marked by appending FROM_SETUP to its key in the map.
 */
export const programFiles = async (
  command: readonly string[],
  afterSetup?: Environment,
  places: Places = {},
): Promise<Map<string, string>> => {
  const withoutSetup = await findProgramFiles(command, exactEnvironment(), places);
  if (afterSetup === undefined) return withoutSetup;
  return new Map(
    [...(await findProgramFiles(command, afterSetup, places))].map(([word, file]) => [
      file === word || file === withoutSetup.get(word) ? word : word + FROM_SETUP,
      file,
    ]),
  );
};

/**
 * The names of the compiled programs that were found through PATH. A word that also names a local
 * file, such as `test`, is left out, because a change by that name may be a change of the file.
 */
export const installedToolsIn = async (files: ReadonlyMap<string, string>): Promise<string[]> => {
  const tools: string[] = [];
  for (const [name, file] of files) {
    const isInPath = file !== '' && !name.includes('/') && !cachedStatus(bytesOfText(name));
    if (isInPath && (await readMagicBytes(file)) === ELF_MAGIC) tools.push(escapeRawBytes(name));
  }
  return tools;
};

/**
 * Returns `Program` entries for the --setup script and the exported shell functions that the
 * command uses, so that editing them is detected like editing a program. Only digests are stored,
 * because the text may contain secrets.
 */
export const textsAsPrograms = (command: readonly string[], setup?: string): Program[] => [
  ...(setup === undefined ? [] : [{ name: SETUP_PROGRAM, sha256: hash('sha256', setup) }]),
  ...functionsOf(command, exactEnvironment()),
];

/** Returns the command's programs with their digests, omitting any that cannot be read. */
export const programsOf = async (
  command: readonly string[],
  places: Places = {},
): Promise<Program[]> => {
  const programs: Program[] = [];
  for (const [name, file] of await programFiles(command, undefined, places)) {
    if (file === '') programs.push({ name, sha256: ABSENT_PROGRAM });
    const sha256 = await sha256OfFile(bytesOfText(file));
    if (sha256 !== null) programs.push({ name: escapeRawBytes(name), sha256 });
  }
  return programs;
};
