/**
 * Classifies the paths in a command line as compared, output, in doubt or not compared
 * (docs/reference/identity.md), and describes the reason for each.
 */
import { fewNames } from '../../../base/strings/words.ts';

const NOT_COMPARED = {
  'working-directory':
    'the command runs in or below it; name the files that the command reads, or pass them to --with',
  'job-directory': 'it belongs to a job; pass it to --with or --from',
  'public-directory': 'anybody may write to it; name the files that the command reads',
  'large-directory': 'it has too many names; pass it to --with',
  'special-file': 'it is a pipe, a device or a file of the kernel',
  prefix:
    'the command line contains only the beginning of the name; pass such files, or their directory, to --with',
  wildcard: 'it has a wildcard; pass its directory to --with',
  expanded: 'the script computes the name; pass the file to --with',
  searched: 'the program comes from PATH and differs from item to item; pass its path as the value',
  'like-output':
    'it has a name that an item could write; move it or the output to another directory',
  unrecorded: 'the results have no record of it; --rerun all creates one',
} as const;

const SETUP_NOT_COMPARED =
  'not compared: the programs that --setup provides or rebuilds; ' +
  'a run with --rerun changed compares them after the setup';

const COMPARED = {
  input: "it is the item's input",
  program: 'it is a program',
  shared: '--with names it',
  file: 'it is a file',
  edited: 'it is a file that was edited during or after its command',
  directory: 'it is a directory',
  absent: 'it is absent, and has changed if it appears',
} as const;

const OUTPUT = {
  declared: '--makes declares it',
  common: '--makes declares it without a placeholder, so no item is lost without it',
  written: 'the script writes it',
  created: 'a command created or filled it',
} as const;

const REASONS = {
  ...COMPARED,
  ...OUTPUT,
  doubted: 'it changed while a command ran',
  ...NOT_COMPARED,
};

export type PathReason = keyof typeof REASONS;

export interface ClassifiedPath {
  /** The name of a directory ends with a slash. */
  readonly name: string;
  readonly reason: PathReason;
}

export const describePathReason = (reason: PathReason): string => REASONS[reason];

export const classOf = (
  reason: PathReason,
): 'compared' | 'output' | 'in-doubt' | 'not-compared' => {
  if (reason in COMPARED) return 'compared';
  if (reason in OUTPUT) return 'output';
  return reason === 'doubted' ? 'in-doubt' : 'not-compared';
};

export const namesWith = (
  all: readonly ClassifiedPath[],
  isWanted: (reason: PathReason) => boolean,
): string[] => all.filter(({ reason }) => isWanted(reason)).map(({ name }) => name);

interface Wording {
  /** Formats a list of names for the message, and may leave some out. */
  readonly shown?: (names: readonly string[]) => string;
  /**
   * The command line has `--setup`, but results are reused without waiting for the setup to run.
   */
  readonly skipsSetup?: boolean;
}

/** Returns the notices about paths that are not checked for changes, one line per reason. */
export const notComparedTexts = (
  all: readonly ClassifiedPath[],
  { shown = fewNames, skipsSetup = false }: Wording = {},
): string[] => [
  ...Object.entries(NOT_COMPARED).flatMap(([reason, text]) => {
    const names = namesWith(all, (each) => each === reason);
    return names.length === 0 ? [] : [`not compared: ${shown(names)}: ${text}`];
  }),
  ...(skipsSetup ? [SETUP_NOT_COMPARED] : []),
];
