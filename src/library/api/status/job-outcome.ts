/** Waits for a job, and fails it if its results are not up to date at that moment. */
import { PlanReader } from '../../../jobs/pipelines/job-plan.ts';
import { verdictOfJob, type JobVerdict } from '../../../jobs/pipelines/verdict.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import { findJob } from '../../../jobs/reader/open.ts';
import { waitForJob } from './wait.ts';

type JobOutcome = Awaited<ReturnType<typeof waitForJob>> & Pick<JobVerdict, 'warnings'>;

export const waitForOutcome = async (
  { dir, output }: Pick<JobDirs, 'dir' | 'output'>,
  options: Parameters<typeof waitForJob>[1],
): Promise<JobOutcome> => {
  const outcome = await waitForJob(dir, options);
  const job = await findJob(dir);
  if (job?.hasLedger() !== true) return { ...outcome, warnings: [] };
  const { error, warnings, messages } = await verdictOfJob(
    await new PlanReader().read(job, output),
  );
  // A run can find causes that a reading command cannot, so its E_OUTDATED stands in any case.
  const hasFinished = outcome.error === null || outcome.error.code === 'E_OUTDATED';
  if (error === null || !hasFinished || outcome.isRestricted === true)
    return { ...outcome, warnings: messages };
  const status = { ...outcome.status, state: 'outdated', exitCode: 1 } as const;
  return { ...outcome, error, exitCode: error.exitCode, status, warnings };
};
