/** Reads the status of a job once, with its allocations and fuzzers. */
import { readAllocations } from '../../../jobs/batch/queue.ts';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { lastSubmissionNumber } from '../../../jobs/batch/submission.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { openCoordinationForReading } from '../../../host/fs/open.ts';
import { FuzzerReader } from '../../../jobs/reader/exploration/fuzzers.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import { findJob, requireJob, type JobReader } from '../../../jobs/reader/open.ts';
import { readState } from '../../../jobs/reader/state.ts';
import { hasStepMark } from '../../../jobs/reader/step-record.ts';
import { statusOf } from '../../../jobs/reader/status-record.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import { statusBeforeJob, statusWithAllocations } from '../../../display/text/allocations.ts';
import { isPausedInQueue } from '../steering/queued.ts';
import { statusWithQueued } from './queued-status.ts';
import { readEarlierSteps } from '../../../jobs/pipelines/overview.ts';
import { statusWithSteps } from '../../../display/text/steps.ts';
import { readJobCommand } from './command-line.ts';
import { arrivedMasters } from '../../../jobs/reader/why/masters.ts';
import { FlockstepError } from '../../../base/errors/errors.ts';

/**
 * When searching for masters that are waiting to start, ignore any whose heartbeat file (register)
 * is older than this. Such a master is probably dead, and waiting to confirm that would slow down
 * `status`. The limit cannot be shorter, because NFS clients may cache a file's modification time
 * for 60 s.
 */
const REGISTER_AGE_MS_MAX = 60_000;

/** Describes the masters that are waiting to start a new run, or returns null if there are none. */
const describeWaitingMasters = async (
  directory: RealDirectory,
  job: JobReader | null,
): Promise<string | null> => {
  const arrived = await arrivedMasters(directory, job?.view ?? null, REGISTER_AGE_MS_MAX);
  const size = arrived[0]?.size;
  if (size === undefined) return null;
  return arrived.length < size
    ? `a new run is waiting for masters: ${arrived.length} of ${size} have arrived`
    : 'a new run is waiting to start: all its masters have arrived';
};

/**
 * Returns null if the job was submitted but has not started. Throws E_DIRECTORY if there is no job
 * at all.
 */
export const openUnlessQueued = async (directory: RealDirectory): Promise<JobReader | null> => {
  const job = await findJob(directory);
  const isQueued = job?.hasLedger() !== true && lastSubmissionNumber(directory) > 0;
  if (isQueued) return null;
  const joining = job?.hasLedger() === true ? null : await describeWaitingMasters(directory, job);
  if (joining !== null)
    throw new FlockstepError('E_DIRECTORY', `${directory.root}: ${joining}`, {
      details: { remedy: 'Try again after the run has started.' },
    });
  return requireJob(job, directory.root, 'status');
};

export const readStatus = async ({ dir, output }: JobDirs): Promise<Status> => {
  const directory = openCoordinationForReading(dir);
  const job = await openUnlessQueued(directory);
  const isPaused = job === null && (await isPausedInQueue(directory));
  const record = job === null ? statusBeforeJob(isPaused) : statusOf(await readState(job));
  const queued = record.state === 'running' ? null : await QueuedJob.open(directory);
  const counts = (await queued?.counts()) ?? null;
  const withFuzzers = await new FuzzerReader(output).addTo(statusWithQueued(record, counts));
  const submission = lastSubmissionNumber(directory);
  const allocations = submission === 0 ? null : await readAllocations(directory);
  const status = statusWithAllocations(withFuzzers, allocations);
  const command = await readJobCommand(directory, status, submission);
  const isIdle = status.state !== 'running' && status.state !== 'queued';
  const joining = isIdle ? await describeWaitingMasters(directory, job) : null;
  const withSteps = statusWithSteps(
    {
      ...status,
      ...command,
      ...(joining !== null && { joining }),
    },
    status.state === 'running' && !hasStepMark(directory)
      ? null
      : await readEarlierSteps(directory),
  );
  // A running job may be replacing its outdated results.
  if (job === null || status.state === 'running' || status.items.items === 0) return withSteps;
  const { statusWithVerdict } = await import('./outdated.ts');
  return statusWithVerdict(withSteps, job, output);
};
