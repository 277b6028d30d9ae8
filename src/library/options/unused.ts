/**
 * Finds the typed options that cannot act on their command line. They are no error, because the
 * command still does what the rest of the line asks. Options from the environment are left out:
 * they are meant for whichever command can use them.
 */
import { statSync } from 'node:fs';
import { accepts } from '../../base/records/items/accepted-ends.ts';
import { beginOfSources } from '../../base/records/items/combinations.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { EXPLORATION_FLAGS, type FlagName, type FlagValues } from './flags.ts';
import type { Parsed } from './parse.ts';

interface Line extends Parsed {
  /** Whether each --input is a directory, or else a list. */
  readonly areDirectories: readonly boolean[];
}

interface Rule {
  readonly flags: readonly FlagName[];
  /** Continues "has no effect". */
  readonly why: string;
  readonly holds: (values: FlagValues, line: Line) => boolean;
}

export const isExploring = ({ command, given, values }: Parsed): boolean =>
  command.name === 'explore' ||
  EXPLORATION_FLAGS.some((name) => given.has(name) && values[name] !== false);

const readsLines = (values: FlagValues, { areDirectories, operands }: Line): boolean =>
  areDirectories.includes(false) ||
  values['each-line'] !== undefined ||
  operands.some((word) => word.startsWith('::::') && beginOfSources([word]) === 0);

/** Files that a command leaves, and those that an agent publishes, become items too. */
const hasFileItems = (values: FlagValues, line: Line): boolean =>
  values.input !== undefined ||
  values.feedback === true ||
  line.command.name === 'agent' ||
  isExploring(line);

const RULES: readonly Rule[] = [
  {
    flags: ['include', 'exclude', 'watch', 'watch-idle'],
    why: 'without a directory as --input',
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
      values['each-line'] === undefined && beginOfSources(operands) < 0,
  },
  { flags: ['rehash'], why: 'without --input', holds: ({ input }) => input === undefined },
  {
    flags: ['null'],
    why: 'without a list as --input, --each-line or ::::',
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
    why: 'on memory without --enforce-memory',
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
    // The masters of `submit` do not get its --quiet.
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

/** A user may expect these to add up. For any other option, a later value is an override. */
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

/** A path that cannot be looked at is refused later, and needs no warning besides. */
const mayBeDirectory = (path: string): boolean =>
  unlessFailing(() => statSync(path).isDirectory()) ?? true;

/** A line for each cause. With --quiet, only the one about --quiet itself. */
export const unusedOptions = (parsed: Parsed, isDirectory = mayBeDirectory): string[] => {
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
  return [...unused, ...dropped.map((name) => `only the last --${name} counts`)];
};
