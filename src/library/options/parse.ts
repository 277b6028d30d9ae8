/**
 * Parses and validates a command's flags, and fills in missing ones from the environment and the
 * defaults.
 */
import { homedir } from 'node:os';
import type { Environment } from '../../base/records/environment.ts';
import { FlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import { FLAGS, environmentName, type FlagName, type FlagSpec, type FlagValues } from './flags.ts';
import { COMMANDS, type CommandSpec } from './table.ts';
import { readSwitch } from './values.ts';
import { requireUtf8 } from '../../host/process/raw-bytes.ts';
import { invariant } from '../../base/errors/assert.ts';
import { splitCommandLine, type HelpOrVersion } from './arguments.ts';
import { hintForValue } from './parallel-options.ts';
import { flagNamesOf, textsOf, type JobFlags, type JobSpec } from './job-spec.ts';
import { printable } from '../../base/strings/words.ts';
import { exists } from '../../host/fs/file-stamp.ts';

/** Matches a leading `~` or `~user` that refers to a home directory. */
const HOME_PREFIX = /^~$|^~[\w.-]*(?=\/)/;

/**
 * A parsed command line. `flags` includes values from the environment, and omits values that a
 * later repetition overrode.
 */
export interface Parsed extends JobSpec {
  readonly command: CommandSpec;
  /** The parsed value of each flag, including defaults. `flags` holds the unparsed text. */
  readonly values: FlagValues;
  /** Flags that the command line or the environment gave (the others are defaults). */
  readonly given: ReadonlySet<FlagName>;
  /** The flags of `given` that are on the command line. */
  readonly typed: ReadonlySet<FlagName>;
  /** Single-valued flags that were given several different values. The last value wins. */
  readonly repeated: ReadonlySet<FlagName>;
}

export type ParseOutcome = HelpOrVersion | { readonly kind: 'command'; readonly parsed: Parsed };

/**
 * Keeps a nested flockstep from mistaking the variables that an outer one has set for options. For
 * example, a user's command gets its item's path in FLOCKSTEP_INPUT. If that command runs
 * flockstep, the variable must not be read as --input. Variables set for --notify clash likewise.
 *
 * Each key is an affected flag. Its value is a second variable, which the outer flockstep sets
 * along with the clashing one. If that is present, the flag is not read from the environment.
 */
const RESERVED_VARIABLES: Partial<Readonly<Record<FlagName, string>>> = {
  input: 'FLOCKSTEP_ITEM',
  done: 'FLOCKSTEP_EVENT',
  failed: 'FLOCKSTEP_EVENT',
};

/**
 * Whether an environment variable can set the flag for this command. `notFromEnvironment` applies
 * only to the flag's usual meaning, so it is ignored if the command defines its own (`meanings`).
 */
export const isReadFromEnvironment = ({ meanings }: CommandSpec, name: FlagName): boolean =>
  FLAGS[name].notFromEnvironment !== true || meanings?.[name] !== undefined;

const fromEnvironment = (
  environment: Environment,
  name: FlagName,
  command: CommandSpec,
): string | undefined => {
  if (!isReadFromEnvironment(command, name)) return undefined;
  const marker = RESERVED_VARIABLES[name];
  const isReserved = marker !== undefined && environment[marker] !== undefined;
  return isReserved ? undefined : environment[environmentName(name)];
};

/**
 * Parses the text of one flag value, or throws E_USAGE or E_EPOCH. `source` is the flag or
 * environment variable that supplied the text, for the error message.
 */
const readValue = (name: FlagName, source: string, raw: string): unknown => {
  const spec: FlagSpec = FLAGS[name];
  if (spec.anyBytes !== true) requireUtf8(source, raw);
  const value = spec.value === null ? readSwitch(raw) : spec.value.read(raw);
  if (value !== undefined) return value;
  const accepts = spec.value?.accepts ?? '1, 0, yes or no';
  const hint = hintForValue(name, raw);
  const problem = `${source} ${JSON.stringify(raw.slice(0, 80))} is not ${accepts}`;
  // An invalid epoch has its own exit status.
  const code = name === 'epoch' ? 'E_EPOCH' : 'E_USAGE';
  throw new FlockstepError(code, hint === null ? problem : `${problem}; ${hint}`);
};

/**
 * Expands a leading `~` to the home directory. Shells do not expand it inside quotes or in
 * `--flag=~/path`, and creating a directory named `~` would tempt the user to run `rm -r ~`. The
 * path is left unchanged if such a directory already exists. Throws E_USAGE for `~user`, naming the
 * flag or variable given in `source`.
 */
const expandHome = (path: string, source: string, environment: Environment): string => {
  const [start] = HOME_PREFIX.exec(path) ?? [];
  if (start === undefined || exists(start)) return path;
  if (start !== '~')
    refuseUsage(
      `${source} ${printable(path)}: flockstep does not expand ${start}; use the full path`,
    );
  return (environment['HOME'] || homedir()) + path.slice(start.length);
};

/**
 * Expands `~` if the flag's value is a path. The caller saves the expanded text in `Parsed.flags`,
 * so that other masters and stored command lines use the same path.
 */
const expandFlagValue = (
  name: FlagName,
  source: string,
  raw: string,
  environment: Environment,
): string => {
  const { value }: FlagSpec = FLAGS[name];
  if (value?.beforePath === undefined) return raw;
  const [before = ''] = value.beforePath.exec(raw) ?? [];
  return before + expandHome(raw.slice(before.length), source, environment);
};

/**
 * Merges repeated `--rerun` flags instead of taking the last. A wrapper script may append
 * `--rerun changed`, which must not override its caller's `--rerun all`.
 */
const withWidestRerun = (typedFlags: JobFlags): JobFlags => {
  const rerunModes = new Set(textsOf(typedFlags, 'rerun'));
  if (rerunModes.size < 2) return typedFlags;
  for (const text of rerunModes) readValue('rerun', '--rerun', text);
  if (rerunModes.has('all')) return { ...typedFlags, rerun: ['all'] };
  return { ...typedFlags, rerun: ['changed'], 'retry-failed': true };
};

const readFlags = (
  command: CommandSpec,
  typedFlags: JobFlags,
  environment: Environment,
): Omit<Parsed, 'command' | 'operands'> => {
  const values: Partial<Record<FlagName, unknown>> = {};
  const flags = new Map<FlagName, boolean | string[]>();
  const typed = new Set(flagNamesOf(typedFlags));
  const repeated = new Set<FlagName>();
  for (const name of command.flags) {
    const spec: FlagSpec = FLAGS[name];
    const variable = fromEnvironment(environment, name, command);
    if (typedFlags[name] === true) {
      values[name] = true;
      flags.set(name, true);
    } else if (typed.has(name)) {
      const all = textsOf(typedFlags, name).map((text) =>
        expandFlagValue(name, `--${name}`, text, environment),
      );
      const texts = spec.many === true ? all : all.slice(-1);
      const read = texts.map((text) => readValue(name, `--${name}`, text));
      values[name] = read.length === 1 ? read[0] : read;
      flags.set(name, texts);
      if (spec.many !== true && new Set(all).size > 1) repeated.add(name);
    } else if (variable !== undefined) {
      const text = expandFlagValue(name, environmentName(name), variable, environment);
      values[name] = readValue(name, environmentName(name), text);
      flags.set(name, spec.value === null ? values[name] === true : [text]);
    } else if (spec.fallback !== undefined) values[name] = spec.value?.read(spec.fallback);
    else if (spec.value === null) values[name] = false;
  }
  const given = new Set(flags.keys());
  return { values: values as FlagValues, flags: Object.fromEntries(flags), given, typed, repeated };
};

const checkOperands = (command: CommandSpec, operands: readonly string[]): void => {
  const { minOperands, maxOperands } = command;
  if (command.takesCommand !== true) for (const each of operands) requireUtf8('the argument', each);
  if (operands.length >= minOperands && operands.length <= maxOperands) return;
  refuseUsage(
    `\`${command.name}\` expects ${command.wants}, but got ` +
      (operands.length === 1
        ? `the argument ${JSON.stringify(operands[0])}`
        : `${operands.length || 'no'} arguments`),
  );
};

/** Validates a spec and applies the environment and defaults. Throws E_USAGE or E_EPOCH. */
export const readSpec = (name: string, spec: JobSpec, environment: Environment): Parsed => {
  const command = COMMANDS.find((each) => each.name === name);
  invariant(command !== undefined, 'the command table has this command');
  const flags = readFlags(command, withWidestRerun(spec.flags), environment);
  checkOperands(command, spec.operands);
  return { command, ...flags, operands: spec.operands };
};

/** Parses a whole command line. Throws E_USAGE or E_EPOCH. */
export const parse = (
  words: readonly string[],
  environment: Environment,
  warn?: (text: string) => void,
): ParseOutcome => {
  const line = splitCommandLine(words, warn);
  if (line.kind !== 'command') return line;
  return { kind: 'command', parsed: readSpec(line.name, line.spec, environment) };
};
