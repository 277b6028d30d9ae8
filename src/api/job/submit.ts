/**
 * `submit` for programs. A submission stores a command line, which its batch jobs run and a later
 * `flockstep submit` is compared with. So this runs that command, and every option means the same.
 */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Child } from '../../fs/process/child.ts';
import {
  FlockstepError,
  knownCode,
  messageOf,
  refuseUsage,
  remedyOf,
} from '../../records/errors.ts';
import { forEachLine } from '../../words/lines.ts';
import { checkOptionNames, INPUT_OPTIONS, sourcesOf, type GivenSources } from './inputs.ts';
import { OPEN_OPTIONS, openJob } from './open.ts';
import type { Job, SubmitOptions } from './types.ts';

const MAIN = fileURLToPath(new URL('../../cli/main.js', import.meta.url));
const OPTIONS = ['command', 'output', 'nodes', 'time', 'flags', ...INPUT_OPTIONS, ...OPEN_OPTIONS];
/** With one of these, nothing would be submitted, or not to the job that is opened. */
const UNFIT_FLAG = /^(-h|--(dry-run|help|output|dir)?)(=|$)/;
const ERROR_LINE = /^(.*) \[(E_[A-Z_]+)\]$/;

const argumentsOf = (options: SubmitOptions, { paths, values }: GivenSources): string[] => {
  const { command, output, dir, nodes, time, include, exclude, flags = [] } = options;
  if (typeof output !== 'string') refuseUsage('submit needs the path of an output directory');
  if (![command, flags].every(Array.isArray)) refuseUsage('command and flags are arrays of words');
  const unfit = flags.find((word) => UNFIT_FLAG.test(word));
  if (unfit !== undefined) refuseUsage(`flags must not have ${unfit}`);
  const named = {
    output,
    dir,
    nodes,
    time,
    include,
    exclude,
    input: paths,
    'cluster-key': options.clusterKey,
    [values?.kind === 'table' ? 'table' : 'each-line']: values?.file,
  };
  const words = [
    ...Object.entries(named).flatMap(([name, value]) =>
      [value ?? []].flat().map((each) => `--${name}=${each}`),
    ),
    ...(values?.kind === 'lines' && values.endsWithNul ? ['--null'] : []),
    ...(options.retryFailed === true ? ['--retry-failed'] : []),
    ...flags,
    '--',
    ...command,
  ];
  if (words.some((word) => typeof word !== 'string' || word.includes('\0')))
    refuseUsage('the words of command and flags are texts without a NUL character');
  return words;
};

/** The error that the command has printed. `otherwise` says how it has ended. */
const errorIn = (lines: readonly string[], otherwise: string): FlockstepError => {
  const [, text, printed] =
    ERROR_LINE.exec(lines.findLast((line) => ERROR_LINE.test(line)) ?? '') ?? [];
  if (text === undefined || printed === undefined)
    return new FlockstepError('E_OUTCOME_UNKNOWN', `flockstep submit has ended with ${otherwise}`);
  const code = knownCode(printed);
  return new FlockstepError(code, text.replace(`. ${remedyOf(code, 'submit')}`, ''));
};

/** Queues the batch jobs, and resolves without waiting for them. The same call again resumes the job. */
export const submit = async (options: SubmitOptions): Promise<Job> => {
  checkOptionNames(options, OPTIONS);
  const sources = sourcesOf(options);
  const words = argumentsOf(options, sources);
  const output = resolve(options.output);
  const child = Child.node([MAIN, 'submit', ...words], { stdio: ['pipe', 'ignore', 'pipe'] });
  const lines: string[] = [];
  child.process.stderr?.on(
    'data',
    forEachLine((line) => lines.push(line.replace(/^flockstep: /, ''))),
  );
  child.process.stdin?.end(sources.list);
  const { status, signal, startError } = await child.ended;
  for (const line of lines) if (status === 0 || !ERROR_LINE.test(line)) options.onMessage?.(line);
  if (startError !== null)
    throw new FlockstepError(
      'E_CONTROL',
      `flockstep submit did not start: ${messageOf(startError)}`,
    );
  if (status !== 0) throw errorIn(lines, signal ?? `status ${status}`);
  return openJob(output, Object.fromEntries(OPEN_OPTIONS.map((name) => [name, options[name]])));
};
