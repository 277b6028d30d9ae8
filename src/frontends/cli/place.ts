/** The job that a command line names. */
import type { NamedPlace } from '../../jobs/reader/locate.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { printWarning } from '../terminal/output.ts';

const PLACE_FLAGS = ['dir', 'output'] as const;

/**
 * The job that --dir and --output name. The default of --output applies only to commands that run a
 * job.
 */
export const namedPlace = ({ values, given, typed }: Parsed): NamedPlace => ({
  dir: values.dir,
  output: given.has('output') ? values.output : undefined,
  inherited: PLACE_FLAGS.filter((name) => given.has(name) && !typed.has(name)),
  warn: printWarning,
});

/** The flags that name the job, as the user typed them. */
export const placesOf = ({ values, typed }: Parsed): string[] =>
  PLACE_FLAGS.flatMap((name) => (typed.has(name) ? [`--${name}=${values[name] ?? ''}`] : []));

/** The arguments by which an advised command finds the same job. */
export const typedPlace = (parsed: Parsed): string[] => [
  ...placesOf(parsed),
  ...parsed.operands.map((path) => (path.startsWith('-') ? `./${path}` : path)),
];
