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

interface Line extends Parsed {
  /** For each --input, true if it is a directory and false if it is a list. */
  readonly areDirectories: readonly boolean[];
}

/** A condition under which each of `flags` has no effect. */
interface Rule {
  readonly flags: readonly FlagName[];
  /** The text that follows "has no effect" in the warning. */
  readonly why: string;
  readonly holds: (values: FlagValues, line: Line) => boolean;
}

export const isExploring = ({ command, given, values }: Parsed): boolean =>
  command.name === 'explore' ||
  EXPLORATION_FLAGS.some((name) => given.has(name) && values[name] !== false);

const readsLines = (values: FlagValues, { areDirectories, operands }: Line): boolean =>
  areDirectories.includes(false) ||
  values['each-line'] !== undefined ||
  operands.some((word) => word.startsWith('::::') && indexOfSourceMarker([word]) === 0);

/**
 * Whether any items are files: from --input, produced by a command (feedback or exploration), or
 * published by an agent.
 */
const hasFileItems = (values: FlagValues, line: Line): boolean =>
  values.input !== undefined ||
  values.feedback === true ||
  line.command.name === 'agent' ||
  isExploring(line);

const RULES: readonly Rule[] = [
  {
    flags: ['include', 'exclude', 'watch', 'watch-idle'],
    why: 'unless --input is a directory',
    holds: (_, { areDirectories }) => !areDirectories.includes(true),
  },
  {
    flags: ['allow-failed'],
    why: 'without --gather or --group-by',
    holds: (values) =>
      values.from !== undefined && values.gather !== true && values['group-by'] === undefined,
  },
  {
    flags: ['header'],
    why: 'without ::: or --each-line',
    holds: (values, { operands }) =>
      values['each-line'] === undefined && indexOfSourceMarker(operands) < 0,
  },
  { flags: ['rehash'], why: 'without --input', holds: ({ input }) => input === undefined },
  {
    flags: ['null'],
    why: 'unless a list is read with --input, --each-line or ::::',
    holds: (values, line) => !readsLines(values, line),
  },
  {
    flags: ['max-item-bytes'],
    why: 'without --input or --feedback',
    holds: (values, line) => !hasFileItems(values, line),
  },
  {
    flags: ['max-out-bytes', 'max-out-files'],
    why: 'in an exploration, which does not store {out}',
    holds: (_, line) => isExploring(line),
  },
  {
    flags: ['accept-exit'],
    why: 'for the value "memory" unless you also pass --enforce-memory',
    holds: (values) =>
      accepts(values['accept-exit'] ?? [], 'memory') && values['enforce-memory'] !== true,
  },
  { flags: ['fuzzer-options'], why: 'with --fuzzers 0', holds: ({ fuzzers }) => fuzzers === 0 },
  {
    flags: ['renew-jitter', 'renew-whole'],
    why: 'with --renew-interval 0',
    holds: (values) => values['renew-interval'] === 0,
  },
  {
    flags: ['leave-idle'],
    why: 'with --fail-fast or --fuzzers',
    holds: ({ 'leave-idle': idleMs, 'fail-fast': failsFast, fuzzers = 0 }) =>
      idleMs !== 0 && (failsFast === true || fuzzers > 0),
  },
  {
    flags: ['steal'],
    why: 'because a master always releases items that it cannot start soon',
    holds: () => true,
  },
  {
    flags: ['progress'],
    why: 'with --quiet',
    // `submit` does not pass --quiet on to its masters, so --progress still applies to them.
    holds: ({ quiet, progress }, { command }) =>
      quiet === true && (progress === 'live' || progress === 'lines') && command.name !== 'submit',
  },
  {
    flags: ['csv', 'raw', 'jsonl', 'columns', 'fields', 'all'],
    why: 'with --export, which writes the outputs of finished items',
    holds: (values) => values.export !== undefined,
  },
  { flags: ['notify-bugs'], why: 'without --notify', holds: ({ notify }) => notify === undefined },
  {
    flags: ['notify-bugs'],
    why: 'outside an exploration',
    holds: ({ notify }, line) => notify !== undefined && !isExploring(line),
  },
  { flags: ['yes'], why: 'with -o -', holds: (values) => values['report-file'] === '-' },
  {
    flags: ['max-seconds'],
    why: 'without --minimize',
    holds: ({ minimize }, { command }) => command.name === 'findings' && minimize !== true,
  },
  { flags: ['unfinished'], why: 'without --retire', holds: ({ retire }) => retire !== true },
];

/**
 * Options that a user might expect to accumulate when repeated, so a warning explains that only the
 * last counts. Repeating any other option is assumed to be a deliberate override.
 */
const SEEM_TO_ADD_UP: readonly FlagName[] = [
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
  const line = { ...parsed, areDirectories };
  const isShown = (name: FlagName): boolean => values.quiet !== true || name === 'progress';
  const unused = RULES.flatMap(({ flags, why, holds }) => {
    const names = flags.filter((name) => typed.has(name) && isShown(name)).map((it) => `--${it}`);
    if (names.length === 0 || !holds(values, line)) return [];
    return [`${names.join(' and ')} ${names.length === 1 ? 'has' : 'have'} no effect ${why}`];
  });
  const dropped = SEEM_TO_ADD_UP.filter((name) => repeated.has(name) && isShown(name));
  return [
    ...unused,
    ...dropped.map((name) => `--${name} was repeated; only the last value is used`),
  ];
};
