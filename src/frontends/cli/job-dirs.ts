/** The job that a command line names. */
import { locateJob, type JobDirs, type NamedDirs } from '../../jobs/reader/locate.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { printWarning } from '../terminal/output.ts';

const DIR_FLAGS = ['dir', 'output'] as const;

/**
 * The job that --dir and --output name. The default of --output applies only to commands that run a
 * job.
 */
export const namedDirs = ({ values, given, typed }: Parsed): NamedDirs => ({
  dir: values.dir,
  output: given.has('output') ? values.output : undefined,
  inherited: DIR_FLAGS.filter((name) => given.has(name) && !typed.has(name)),
  warn: printWarning,
});

/** For a command whose only operand is the job's directory. */
export const jobDirsOf = (parsed: Parsed): JobDirs =>
  locateJob(parsed.operands[0], namedDirs(parsed));

/** The flags that name the job, as the user typed them. */
export const dirOptionsOf = ({ values, typed }: Parsed): string[] =>
  DIR_FLAGS.flatMap((name) => (typed.has(name) ? [`--${name}=${values[name] ?? ''}`] : []));

/** The arguments by which an advised command finds the same job. */
export const typedDirs = (parsed: Parsed): string[] => [
  ...dirOptionsOf(parsed),
  ...parsed.operands.map((path) => (path.startsWith('-') ? `./${path}` : path)),
];
