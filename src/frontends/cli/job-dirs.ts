/** Locates the job that a command line refers to, from its DIR operand, --dir and --output. */
import { locateJob, type JobDirs, type NamedDirs } from '../../jobs/reader/locate.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { printWarning } from '../terminal/output.ts';

const DIR_FLAGS = ['dir', 'output'] as const;

/**
 * The directories given by --dir and --output. The default of --output is ignored, because it
 * applies only to commands that run a job.
 */
export const namedDirs = ({ values, given, typed }: Parsed): NamedDirs => ({
  dir: values.dir,
  output: given.has('output') ? values.output : undefined,
  inherited: DIR_FLAGS.filter((name) => given.has(name) && !typed.has(name)),
  warn: printWarning,
});

/** Locates the job for a command whose only operand is the job's directory. */
export const jobDirsOf = (parsed: Parsed): JobDirs =>
  locateJob(parsed.operands[0], namedDirs(parsed));

/** The flags that name the job, as the user typed them. */
export const dirOptionsOf = ({ values, typed }: Parsed): string[] =>
  DIR_FLAGS.flatMap((name) => (typed.has(name) ? [`--${name}=${values[name] ?? ''}`] : []));

/** The arguments that identify the same job in a suggested command. */
export const typedDirs = (parsed: Parsed): string[] => [
  ...dirOptionsOf(parsed),
  ...parsed.operands.map((path) => (path.startsWith('-') ? `./${path}` : path)),
];
