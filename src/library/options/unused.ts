/**
 * Warns about command-line options that have no effect in combination with the other options. They
 * are not errors, because the rest of the command line still works. Options from environment
 * variables cause no warning, because the same variables apply to many commands, not all of which
 * use them.
 */
import { statSync } from 'node:fs';
import { accepts } from '../../base/records/items/accepted-ends.ts';
import { indexOfSourceMarker } from '../../base/records/items/combinations.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { EXPLORATION_FLAGS, type FlagName, type FlagValues } from './flags.ts';
import type { Parsed } from './parse.ts';

interface CommandLine extends Parsed {
  /** For each --input, true if it is a directory and false if it is a list. */
  readonly areDirectories: readonly boolean[];
}

/** A condition under which each of `flags` has no effect. */
interface Rule {
  readonly flags: readonly FlagName[];
  /** The text that follows "has no effect" in the warning. */
  readonly why: string;
  readonly isUnused: (values: FlagValues, commandLine: CommandLine) => boolean;
}

export const isExploring = ({ command, given, values }: Parsed): boolean =>
  command.name === 'explore' ||
  EXPLORATION_FLAGS.some((name) => given.has(name) && values[name] !== false);

const readsLines = (values: FlagValues, { areDirectories, operands }: CommandLine): boolean =>
  areDirectories.includes(false) ||
  values['each-line'] !== undefined ||
  operands.some((word) => word.startsWith('::::') && indexOfSourceMarker([word]) === 0);

/**
 * Whether any items are files: from --input, produced by a command (feedback or exploration), or
 * published by an agent.
 */
const hasFileItems = (values: FlagValues, commandLine: CommandLine): boolean =>
  values.input !== undefined ||
  values.feedback === true ||
  commandLine.command.name === 'agent' ||
  isExploring(commandLine);

const RULES: readonly Rule[] = [
  {
    flags: ['include', 'exclude', 'watch', 'watch-idle'],
    why: 'unless --input is a directory',
    isUnused: (_, { areDirectories }) => !areDirectories.includes(true),
  },
  {
    flags: ['allow-failed'],
    why: 'without --gather or --group-by',
    isUnused: (values) =>
      values.from !== undefined && values.gather !== true && values['group-by'] === undefined,
  },
  {
    flags: ['header'],
    why: 'without ::: or --each-line',
    isUnused: (values, { operands }) =>
      values['each-line'] === undefined && indexOfSourceMarker(operands) < 0,
  },
  { flags: ['rehash'], why: 'without --input', isUnused: ({ input }) => input === undefined },
  {
    flags: ['null'],
    why: 'unless a list is read with --input, --each-line or ::::',
    isUnused: (values, commandLine) => !readsLines(values, commandLine),
  },
  {
    flags: ['max-item-bytes'],
    why: 'without --input or --feedback',
    isUnused: (values, commandLine) => !hasFileItems(values, commandLine),
  },
  {
    flags: ['max-out-bytes', 'max-out-files'],
    why: 'in an exploration, which does not store {out}',
    isUnused: (_, commandLine) => isExploring(commandLine),
  },
  {
    flags: ['accept-exit'],
    why: 'on commands that run out of memory unless you also pass --enforce-memory',
    isUnused: (values) =>
      accepts(values['accept-exit'] ?? [], 'memory') && values['enforce-memory'] !== true,
  },
  { flags: ['fuzzer-options'], why: 'with --fuzzers 0', isUnused: ({ fuzzers }) => fuzzers === 0 },
  {
    flags: ['renew-jitter', 'renew-whole'],
    why: 'with --renew-interval 0',
    isUnused: (values) => values['renew-interval'] === 0,
  },
  {
    flags: ['leave-idle'],
    why: 'with --fail-fast or --fuzzers',
    isUnused: ({ 'leave-idle': idleMs, 'fail-fast': failsFast, fuzzers = 0 }) =>
      idleMs !== 0 && (failsFast === true || fuzzers > 0),
  },
  {
    flags: ['progress'],
    why: 'with --quiet',
    // `submit` does not pass --quiet on to its masters, so --progress still applies to them.
    isUnused: ({ quiet, progress }, { command }) =>
      quiet === true && (progress === 'live' || progress === 'lines') && command.name !== 'submit',
  },
  {
    flags: ['csv', 'raw', 'jsonl', 'columns', 'fields'],
    why: 'with --export, which writes the outputs of finished items',
    isUnused: (values) => values.export !== undefined,
  },
  {
    flags: ['current', 'all'],
    why: 'without --export',
    isUnused: (values, { command }) => command.takesCommand === true && values.export === undefined,
  },
  {
    flags: ['notify-bugs'],
    why: 'without --notify',
    isUnused: ({ notify }) => notify === undefined,
  },
  {
    flags: ['notify-bugs'],
    why: 'outside an exploration',
    isUnused: ({ notify }, commandLine) => notify !== undefined && !isExploring(commandLine),
  },
  { flags: ['yes'], why: 'with -o -', isUnused: (values) => values['report-file'] === '-' },
  {
    flags: ['max-seconds'],
    why: 'without --minimize',
    isUnused: ({ minimize }, { command }) => command.name === 'findings' && minimize !== true,
  },
  { flags: ['unfinished'], why: 'without --retire', isUnused: ({ retire }) => retire !== true },
];

/**
 * Options that a user might expect to accumulate when repeated, so a warning explains that only the
 * last counts. Repeating any other option is assumed to be a deliberate override.
 */
const SEEMINGLY_CUMULATIVE_FLAGS: readonly FlagName[] = [
  'each-line',
  'table',
  'sheet',
  'accept-exit',
  'setup',
  'notify',
  'joblog',
  'metrics',
  'fuzzer-options',
  'afl-sync',
  'columns',
  'export',
  'master',
];

/**
 * An inaccessible path counts as a directory. It causes an error later, so a warning would be
 * redundant.
 */
const mayBeDirectory = (path: string): boolean =>
  unlessFailing(() => statSync(path).isDirectory()) ?? true;

/**
 * Returns the warnings about options that have no effect. Options that are unused for the same
 * reason share a warning. --quiet suppresses all warnings except the one about --progress.
 */
export const findUnusedOptions = (parsed: Parsed, isDirectory = mayBeDirectory): string[] => {
  const { values, typed, repeated } = parsed;
  const areDirectories = [values.input ?? []].flat().map((it) => it !== '-' && isDirectory(it));
  const commandLine = { ...parsed, areDirectories };
  const isShown = (name: FlagName): boolean => values.quiet !== true || name === 'progress';
  const unused = RULES.flatMap(({ flags, why, isUnused }) => {
    const names = flags.filter((name) => typed.has(name) && isShown(name)).map((it) => `--${it}`);
    if (names.length === 0 || !isUnused(values, commandLine)) return [];
    return [`${names.join(' and ')} ${names.length === 1 ? 'has' : 'have'} no effect ${why}`];
  });
  const dropped = SEEMINGLY_CUMULATIVE_FLAGS.filter((name) => repeated.has(name) && isShown(name));
  return [
    ...unused,
    ...dropped.map((name) => `--${name} was repeated; only the last value is used`),
  ];
};
