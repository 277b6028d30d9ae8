/** The library's `submit` function. Its options correspond to the flags of `flockstep submit`. */
import { resolve } from 'node:path';
import {
  checkOptionNames,
  INPUT_OPTIONS,
  parseJobInputs,
  type GivenSources,
} from '../../library/api/job/inputs.ts';
import { OPEN_OPTIONS, openJob } from '../../library/api/job/open.ts';
import type { Job, SubmitOptions } from '../../library/api/job/types.ts';
import { refuseLiteralGroups } from '../../library/api/passed-groups.ts';
import { exactEnvironment, workingDirectory } from '../../host/process/raw-bytes.ts';
import {
  FlockstepError,
  isFlockstepError,
  wrapFileError,
  messageOf,
  refuseUsage,
} from '../../base/errors/errors.ts';
import { printable } from '../../base/strings/words.ts';
import { readSpec } from '../../library/options/parse.ts';
import { findUnusedOptions } from '../../library/options/unused.ts';
import { prepareOrder } from './order.ts';
import { submitOrder } from './submit.ts';
import { fromArguments } from '../../library/options/arguments.ts';
import {
  flagArguments,
  joinFlags,
  type JobFlags,
  type JobSpec,
} from '../../library/options/job-spec.ts';

const OPTIONS = ['command', 'output', 'nodes', 'time', 'flags', ...INPUT_OPTIONS, ...OPEN_OPTIONS];
/**
 * Flags that would prevent the submission, or direct it to a different job than the one that is
 * returned.
 */
const FORBIDDEN_FLAG = /^(-h|--(dry-run|help|output|dir)?)(=|$)/;

const specOf = (options: SubmitOptions, { paths, values }: GivenSources): JobSpec => {
  const { command, output, dir, nodes, time, include, exclude, flags = [] } = options;
  if (typeof output !== 'string')
    refuseUsage('submit() requires `output`, the path of the output directory');
  if (![command, flags].every(Array.isArray))
    refuseUsage('`command` and `flags` must be arrays of strings');
  const forbidden = flags.find((word) => FORBIDDEN_FLAG.test(word));
  if (forbidden !== undefined) refuseUsage(`\`flags\` must not include ${forbidden}`);
  const named: JobFlags = {
    output,
    dir,
    nodes,
    time,
    include,
    exclude,
    input: paths,
    'cluster-key': options.clusterKey,
    table: values?.kind === 'table' ? values.file : undefined,
    'each-line': values?.kind === 'lines' ? values.file : undefined,
    null: values?.kind === 'lines' && values.endsWithNul,
    'retry-failed': options.retryFailed === true,
  };
  const words = [...flagArguments(named), ...flags, ...command];
  if (words.some((word) => typeof word !== 'string' || word.includes('\0')))
    refuseUsage('the elements of `command` and `flags` must be strings without a NUL character');
  const spec = fromArguments('submit', [...flags, '--', ...command]);
  return { ...spec, flags: joinFlags(named, spec.flags) };
};

/**
 * Checks the inputs and queues a job on the batch system, as `flockstep submit` does. It resolves once
 * the batch jobs are queued. To resume the job, make the same call again.
 *
 * The batch jobs get the working directory and the environment of your process, so await the call before
 * you change the directory.
 *
 * @throws `E_USAGE` if an option is invalid or unknown.
 * @throws `E_BATCH` if the batch system rejects the job.
 *
 * @example
 * ```ts
 * const job = await submit({ command: ['./model', '{}'], values: [1, 2], output: 'out', time: '2h' });
 * for await (const result of job.follow()) console.log(result.name, String(await result.stdout()));
 * ```
 */
export const submit = async (options: SubmitOptions): Promise<Job> => {
  checkOptionNames(options, OPTIONS);
  const sources = parseJobInputs(options);
  const [directory, variables] = [workingDirectory(), exactEnvironment()];
  const output = resolve(options.output);
  const parsed = readSpec('submit', specOf(options, sources), variables);
  await refuseLiteralGroups(parsed);
  if (parsed.values['dry-run'] === true)
    refuseUsage('submit() does not support dry runs; unset FLOCKSTEP_DRY_RUN');
  const lines = findUnusedOptions(parsed).map((text) => `warning: ${text}`);
  const warn = (...message: string[]): void => void lines.push(...message);
  try {
    const submitter = { warn, standardInput: sources.list, directory, variables };
    await submitOrder(await prepareOrder(parsed, submitter));
  } catch (thrown) {
    const cause = wrapFileError(thrown);
    if (isFlockstepError(cause)) throw cause;
    throw new FlockstepError('E_INVARIANT', `unexpected: ${messageOf(cause)}`, { cause });
  } finally {
    // Deliver the messages only at the end, so that a listener that throws cannot leave a partial
    // submission.
    for (const line of lines) options.onMessage?.(printable(line));
  }
  return openJob(output, Object.fromEntries(OPEN_OPTIONS.map((name) => [name, options[name]])));
};
