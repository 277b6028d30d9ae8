/**
 * Classifies the paths in a command line as compared, output, in doubt or not compared
 * (docs/reference/identity.md), and describes the reason for each.
 */
import { listFirstNames } from '../../../base/strings/words.ts';

const NOT_COMPARED = {
  'working-directory':
    'flockstep does not track the working directory or its parents; to detect changes to the ' +
    'files that the command reads, list them in the command or pass them to --with',
  'job-directory':
    'the path belongs to a flockstep job; to detect changes, pass it to --with or --from',
  'public-directory':
    'the directory is world-writable; to detect changes to the files that the command reads, list them in the command',
  'large-directory':
    'the directory has too many entries; to detect changes in it, pass it to --with',
  'special-file': 'flockstep cannot detect changes to pipes, devices or virtual files',
  prefix:
    'a prefix of file names is compared only if it has a slash and is the same for all items; ' +
    'to detect changes, pass the files, or their directory, to --with',
  wildcard:
    'a wildcard is compared only if it has a slash and uses just *, ? and [...]; ' +
    'to detect changes, add ./ or pass the directory of the matches to --with',
  expanded: 'the script builds this path at run time; to detect changes, pass the file to --with',
  searched:
    'the program name comes from a placeholder and is looked up in PATH; ' +
    'to detect changes, specify each program by its path',
  'like-output':
    'the name matches the pattern of the output files, so flockstep treats it as output; ' +
    'to detect changes, keep input and output in separate directories',
  unrecorded:
    'the path was not tracked when the results were computed, so they may be outdated; ' +
    'run once with --rerun all to update them',
} as const;

const SETUP_NOT_COMPARED =
  'a dry run skips --setup, so only a real run detects changes to the programs that it provides';

const COMPARED = {
  input: "it is the item's input",
  program: 'it is a program',
  shared: 'it was passed to --with',
  file: 'it is a file that the command refers to',
  edited: 'it counts as input, because something other than the command appears to have edited it',
  directory: 'it is a directory that the command refers to',
  matches: 'it stands for the files that match it',
  absent: 'it does not exist; creating it will count as a change',
} as const;

const OUTPUT = {
  declared: '--makes declares it',
  common:
    'all items share this output, because its --makes path has no placeholder; ' +
    'deleting it does not cause a rerun',
  written: 'the script writes it',
  created: "the job's command created it or wrote files into it",
} as const;

const REASONS = {
  ...COMPARED,
  ...OUTPUT,
  doubted: 'it changed while a command ran, so flockstep cannot tell whether it is input or output',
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
  /** The command line has `--setup`, which a dry run does not run. */
  readonly skipsSetup?: boolean;
}

/** Returns the notices about paths that are not checked for changes, one line per reason. */
export const notComparedTexts = (
  all: readonly ClassifiedPath[],
  { shown = listFirstNames, skipsSetup = false }: Wording = {},
): string[] => [
  ...Object.entries(NOT_COMPARED).flatMap(([reason, text]) => {
    const names = namesWith(all, (each) => each === reason);
    if (names.length === 0) return [];
    const verb = names.length === 1 ? 'is' : 'are';
    return [`${shown(names)} ${verb} not compared between runs, because ${text}`];
  }),
  ...(skipsSetup ? [SETUP_NOT_COMPARED] : []),
];
