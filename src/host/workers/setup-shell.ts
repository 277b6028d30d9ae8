/**
 * The shell that runs `--setup`, and the changes that the setup makes to its environment.
 *
 * The shell writes its environment to a file before and after the setup. A pipe would not do,
 * because the setup may redirect any descriptor or leave it open in a daemon.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { textOfBytes } from '../../base/strings/bytes.ts';
import { locateProgram } from '../process/locate-program.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** Null removes a variable. */
export type EnvironmentChanges = Readonly<Record<string, string | null>>;

/** A sentinel written last, to show that the file is complete. */
const END_SENTINEL = '__flockstep_end=1';
/**
 * Variables that are specific to the setup's own shell and are not passed to commands.
 * FLOCKSTEP_HOST identifies that shell's processes.
 */
const NOT_PASSED: ReadonlySet<string> = new Set([
  '_',
  'PWD',
  'OLDPWD',
  'SHLVL',
  'SHELLOPTS',
  'BASHOPTS',
  'FLOCKSTEP_HOST',
]);

/**
 * Shell code that saves the environment on exit. Standard error is redirected so that these
 * commands do not appear in a `set -x` trace.
 */
const SAVE_ON_EXIT = `__flockstep_files=$1
__flockstep_save() { /usr/bin/env -0 ${END_SENTINEL} >|"$__flockstep_files/$1" || :; }
trap '{ __flockstep_save after; } 2>/dev/null' EXIT`;

/**
 * Part of bash's DEBUG trap: appends each `export`, `unset` and `declare` outside a subshell to the
 * file `named`. Passing "$_" as the last argument preserves its value for the setup.
 */
const RECORD_DECLARATIONS =
  'case $BASH_SUBSHELL$BASH_COMMAND in ' +
  '"0export "*|"0unset "*|"0declare -"*) __flockstep_list "$BASH_COMMAND" "$_";; esac';
/** Part of bash's DEBUG trap: saves the environment before what may be an `exec` or `exit`. */
const SAVE_BEFORE_END =
  'case $BASH_SUBSHELL$BASH_COMMAND in 0*exec*|0*exit*) __flockstep_save after "$_";; esac';

/**
 * Extra initialization when the shell is bash:
 *
 * - Save the environment before any `exec` or `exit`, because `exec` skips the EXIT trap and the
 *   setup may replace that trap.
 * - Record each `export` and `unset`. Comparing the saved environments would miss `export A=1` if A
 *   was already 1. Other masters on this machine reuse this setup's changes, and their A may
 *   differ.
 * - Make `echo` treat backslashes as /bin/sh does, for setups written for /bin/sh.
 * - Define `module`, `conda` and `mamba`, which are shell functions that non-interactive shells may
 *   lack.
 */
const BASH_INITIALIZATION = String.raw`set -T
__flockstep_list() { printf '%s\0' "$1" >>"$__flockstep_files/named" || :; }
trap '{ ${RECORD_DECLARATIONS}; ${SAVE_BEFORE_END}; } 2>/dev/null' DEBUG
[ "$(/bin/sh -c 'echo "\0101"')" = A ] && shopt -s xpg_echo
if ! type module && [ -r "$MODULESHOME/init/bash" ]; then
  module() { unset -f module; . "$MODULESHOME/init/bash"; module "$@"; }
fi >/dev/null 2>&1
if [ "$(type -t conda)" != function ] && __flockstep_conda=$(type -P conda || type -P "$CONDA_EXE"); then
  conda() {
    local program
    program=$(type -P conda) || program=$__flockstep_conda
    case " $* " in
      ' activate '*|' deactivate '*) . "$("$program" info --base)/etc/profile.d/conda.sh" && conda "$@";;
      *) "$program" "$@";;
    esac
  }
fi >/dev/null 2>&1
__flockstep_mamba() {
  local program code
  program=$(type -P "$1") || program=$MAMBA_EXE
  shift
  case " $* " in
    ' activate '*|' deactivate '*) code=$("$program" shell "$@" --shell bash) && eval "$code";;
    *) "$program" "$@";;
  esac
}
for __flockstep_name in micromamba mamba; do
  [ "$(type -t $__flockstep_name)" != function ] &&
    { type -P $__flockstep_name || [[ $MAMBA_EXE = */$__flockstep_name ]]; } &&
    eval "$__flockstep_name() { __flockstep_mamba $__flockstep_name \"\$@\"; }"
done >/dev/null 2>&1`;

/** Passes the user's command, which may contain secrets, without showing it on a command line. */
export const SETUP_VARIABLE = 'flockstep_setup';

/**
 * The script that runs the setup. $1 is the directory for the saved environments, and $2 the
 * initialization code. It is a single line, so that line numbers in the shell's error messages match
 * those of the user's setup.
 */
const SETUP_SCRIPT =
  `set -- "$@" "$${SETUP_VARIABLE}"; unset ${SETUP_VARIABLE}; ` +
  'eval "$2"; __flockstep_save before; eval "set --; $3"; ' +
  '{ set -- "$?"; __flockstep_save after; exit "$1"; } 2>/dev/null';

/**
 * Returns the argv that runs the command in SETUP_VARIABLE and saves its environment in `directory`.
 * The directory must be private, because the variables may hold secrets.
 */
export const setupArguments = (directory: string, searchPath?: string): string[] => {
  const bash = locateProgram('bash', searchPath).file ?? locateProgram('bash').file;
  return bash === null
    ? ['/bin/sh', '-c', SETUP_SCRIPT, 'sh', directory, SAVE_ON_EXIT]
    : [
        bash,
        '--norc',
        '-c',
        SETUP_SCRIPT,
        'bash',
        directory,
        `${SAVE_ON_EXIT}\n${BASH_INITIALIZATION}`,
      ];
};

const readNulTerminated = (file: string): string[] =>
  unlessFailing(() => textOfBytes(readFileSync(file)).split('\0').slice(0, -1)) ?? [];

const SHELL_WORD = /(?:"(?:\\.|[^"\\])*"|'[^']*'|\$\([^)]*\)|\\.|\S)+/gs;

/** Returns the literal variable names in the arguments of the commands that match `start`. */
const namesIn = (commands: readonly string[], start: RegExp): string[] =>
  commands
    .filter((command) => start.test(command))
    .flatMap((command) => command.match(SHELL_WORD)?.slice(1) ?? [])
    .flatMap((word) => /^["']?([A-Za-z_]\w*)(?:\+?=|["']?$)/.exec(word)?.[1] ?? [])
    .filter((name) => !NOT_PASSED.has(name));

const readVariables = (file: string): Map<string, string> | null => {
  const texts = readNulTerminated(file);
  if (texts.pop() !== END_SENTINEL) return null;
  const pairs = texts.map((text): [string, string] => {
    const at = text.indexOf('=');
    return [text.slice(0, at), text.slice(at + 1)];
  });
  return new Map(pairs.filter(([name]) => !NOT_PASSED.has(name)));
};

/**
 * Returns the changes that the setup made to its environment, or null if the shell did not save the
 * environment completely.
 */
export const readChanges = (directory: string): EnvironmentChanges | null => {
  const before = readVariables(join(directory, 'before'));
  const after = readVariables(join(directory, 'after'));
  if (before === null || after === null) return null;
  const commands = readNulTerminated(join(directory, 'named'));
  const names = [
    ...[...before.keys(), ...after.keys()].filter((name) => before.get(name) !== after.get(name)),
    ...namesIn(commands, /^(?:export (?!-f)|declare -g?x)/).filter((name) => after.has(name)),
    ...namesIn(commands, /^unset (?!-f)/).filter((name) => !after.has(name)),
  ];
  return Object.fromEntries(names.map((name) => [name, after.get(name) ?? null]));
};

export const withChanges = (
  environment: Readonly<NodeJS.ProcessEnv>,
  changes: EnvironmentChanges,
): Record<string, string> =>
  Object.fromEntries(
    Object.entries({ ...environment, ...changes }).filter(
      (variable): variable is [string, string] => typeof variable[1] === 'string',
    ),
  );
