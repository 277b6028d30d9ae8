/**
 * Implements `openJob`, which gives a program the equivalents of `status`, `wait`, `add`, `cancel`,
 * `pause`, `resume` and `stop`.
 */
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readClusterKey } from '../../../host/fs/cluster-key.ts';
import { RealClock } from '../../../host/process/clock.ts';
import { changeableDirs, locateJob, type JobDirs } from '../../../jobs/reader/locate.ts';
import { contentDigest } from '../../../base/records/content.ts';
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import type { Steering } from '../../../base/records/generated/steering.ts';
import { layout } from '../../../base/records/layout.ts';
import { durationText } from '../../../base/strings/words.ts';
import type { HostOptions } from '../../options/host-options.ts';
import { readStatus } from '../status/status.ts';
import { waitForOutcome } from '../status/job-outcome.ts';
import { addItems } from '../steering/add.ts';
import { cancelItems } from '../steering/cancel.ts';
import { setPaused } from '../steering/pause.ts';
import {
  openSteerable,
  type SteeringAnswer,
  type SteeringClient,
  type Steerable,
} from '../steering/request.ts';
import { stopJob } from '../steering/stop.ts';
import { followResults } from './follow.ts';
import { checkOptionNames, INPUT_OPTIONS, parseJobInputs } from './inputs.ts';
import type { Abortable, Job, JobInputs, OpenJobOptions } from './types.ts';
import { inputFilterOf } from '../../../host/inputs/files/filters.ts';

export const OPEN_OPTIONS = ['dir', 'clusterKey', 'answerTimeoutMs', 'onMessage'] as const;
const ANSWER_TIMEOUT_MS = 120_000;

/**
 * Returns a function that runs `wait` with a signal that fires after `timeoutMs`, or when `signal`
 * does. The abort reason is a phrase such as "before the wait was aborted", which completes a
 * message saying that the masters did not answer.
 */
const limitAnswerWait =
  (timeoutMs: number, signal?: AbortSignal): SteeringClient['withinAnswerTimeout'] =>
  async (wait) => {
    const controller = new AbortController();
    const abort = (): void => controller.abort('before your abort signal fired');
    if (signal?.aborted === true) abort();
    signal?.addEventListener('abort', abort);
    void new RealClock()
      .sleep(timeoutMs, controller.signal)
      .then(() => controller.abort(`within ${durationText(timeoutMs)}`));
    try {
      return await wait(controller.signal);
    } finally {
      signal?.removeEventListener('abort', abort);
      abort();
    }
  };

/**
 * Rejects requests by the `root` user on another user's job. They would create files that the owner
 * cannot use, and unlike the CLI, a library must not switch the process's user.
 */
const checkOwner = ({ dir }: JobDirs): void => {
  if (process.geteuid?.() !== 0) return;
  const uid = statSync(join(dir, layout.marker), { throwIfNoEntry: false })?.uid ?? 0;
  if (uid !== 0)
    throw new FlockstepError(
      'E_DIRECTORY',
      `the job in ${dir} belongs to user ${uid}: run this program as that user, or use the flockstep command`,
    );
};

/**
 * Converts the inputs of `add` into host options. Returns null if only `retryFailed` is given,
 * without any inputs.
 */
const hostOptionsOf = (
  inputs: JobInputs,
  dirs: { dir: string; output: string },
): HostOptions | null => {
  checkOptionNames(inputs, INPUT_OPTIONS);
  const { paths, values, list } = parseJobInputs(inputs);
  const { retryFailed = false } = inputs;
  const [first] = paths;
  if (first === undefined && values === null)
    return retryFailed
      ? null
      : refuseUsage(
          'add requires one of these options: ' +
            'input, eachLine, table, values, rows or retryFailed',
        );
  const input = first === undefined ? null : paths.length > 1 ? paths : resolve(first);
  const copies = new Map([['-', { sha256: contentDigest(list), read: () => list }]]);
  return { ...dirs, input, ...inputFilterOf(inputs), values, copies };
};

/**
 * Opens the job that has `directory` as its output or coordination directory. The job may be
 * queued, running or finished.
 *
 * @throws `E_DIRECTORY` if there is no job.
 * @throws `E_USAGE` if an option is unknown.
 *
 * @example
 * ```ts
 * const job = await openJob('out');
 * await job.add({ values: [4, 5] });
 * const { exitCode, status } = await job.wait();
 * console.log(`exit ${exitCode}, ${status.items.done} done`);
 * ```
 */
export const openJob = async (directory: string, options: OpenJobOptions = {}): Promise<Job> => {
  if (typeof directory !== 'string') refuseUsage('openJob takes the path of an output directory');
  checkOptionNames(options, OPEN_OPTIONS);
  const { clusterKey, answerTimeoutMs = ANSWER_TIMEOUT_MS, onMessage: notify = () => {} } = options;
  const dirs = locateJob(directory, { dir: options.dir, warn: notify });
  const { dir } = dirs;
  const output =
    dirs.output ??
    refuseUsage(
      `${dir} is a coordination directory whose output directory is unknown; ` +
        "pass the job's output directory to openJob instead",
    );
  const key = clusterKey === undefined ? null : readClusterKey(resolve(clusterKey));
  let requestCount = 0;
  const sendRequest = async (
    request: (job: Steerable) => Promise<SteeringAnswer>,
    { signal }: Abortable = {},
  ): Promise<Steering> => {
    signal?.throwIfAborted();
    checkOwner(dirs);
    const withinAnswerTimeout = limitAnswerWait(answerTimeoutMs, signal);
    const { record, lines } = await request(
      await openSteerable(dirs, { key, withinAnswerTimeout, notify }),
    );
    requestCount += 1;
    for (const line of lines) notify(line);
    return record;
  };
  return {
    output,
    dir,
    status: () => readStatus(dirs),
    follow: (given = {}) => followResults({ dir, output }, given, () => requestCount),
    wait: async (given = {}) => {
      const { exitCode, error, status } = await waitForOutcome(dirs, given);
      return { exitCode, error, status };
    },
    add: async (inputs, given) => {
      if (changeableDirs(dirs).output === null)
        refuseUsage(
          `cannot add items: ${dir} is a copy of a job, but the output directory ${output} ` +
            `still belongs to the original. First run the job once with --dir ${dir} and the ` +
            '--output that the copy should use',
        );
      const host = hostOptionsOf(inputs, { dir, output });
      return sendRequest((job) => addItems(job, host, inputs.retryFailed === true), given);
    },
    cancel: async (items, given) => {
      const queries = [items].flat();
      if (queries.length === 0 || queries.some((query) => typeof query !== 'string'))
        refuseUsage('cancel requires item names as strings; use stop() to stop the whole job');
      return sendRequest((job) => cancelItems(job, queries), given);
    },
    pause: (given) => sendRequest((job) => setPaused(job, true), given),
    resume: (given) => sendRequest((job) => setPaused(job, false), given),
    stop: (given) => sendRequest((job) => stopJob(job, given?.now === true), given),
  };
};
