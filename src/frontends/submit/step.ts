/** The extra work that `submit` does when the job is a pipeline step. */
import { createFollowUp, mayBeContinued } from '../../jobs/batch/follow-up.ts';
import { registerDownstreamStep } from '../../jobs/batch/later-steps.ts';
import { reconcile } from '../../jobs/batch/reconcile.ts';
import { StoredSubmission, SUBMISSION_FILES } from '../../jobs/batch/submission.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { readStep, storeStep } from '../../jobs/reader/step-record.ts';
import { messageOf } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { isJobActive, readActivity } from '../../jobs/pipelines/activity.ts';
import { readUpstreamProblems } from '../../jobs/pipelines/problems.ts';
import { jobsOf, recordOf, type ResolvedStep } from '../../jobs/pipelines/step.ts';
import type { SubmitOrder } from './order.ts';

/**
 * Submits one batch job for each upstream job whose ledger does not reflect its latest inputs.
 *
 * Suppose that the user removes an input from a finished upstream job, and submits it again.
 * Nothing needs to run, so no master starts, and only masters update the ledger. Without this extra
 * batch job, the removed item would still count as current, and this step would use its result.
 */
export const refreshUpstreamInputs = async (
  step: ResolvedStep,
  notify: (text: string) => void,
): Promise<void> => {
  for (const { name, directory } of jobsOf(step)) {
    const last = await StoredSubmission.open(directory);
    if (last?.isUnlisted !== true || last.record.user !== process.getuid?.()) continue;
    const followUp = (await mayBeContinued(last)) ? await createFollowUp(last) : null;
    if (followUp === null) continue;
    const { trouble } = await reconcile(followUp, { atLeast: 1 });
    if (trouble !== null) throw trouble;
    notify(
      `submitted one extra batch job for the earlier step '${name}', whose inputs have changed, ` +
        'so that this step does not use the results of inputs that you removed',
    );
  }
};

/** The names of the upstream jobs that are still in progress. */
export const awaitedJobs = async (step: ResolvedStep): Promise<string[]> => {
  const names = new Set<string>();
  for (const { name, directory, isNew } of jobsOf(step))
    if (!isNew && isJobActive(await readActivity(directory))) names.add(name);
  return [...names];
};

/**
 * Stores the step's dependencies. Call this before creating the submission (the stored record of
 * this `submit`), so that no other process sees the submission without them.
 */
export const storeSubmittedStep = async (
  { step, warn }: SubmitOrder,
  directory: RealDirectory,
  number: number,
): Promise<void> => {
  if (step === null) return;
  const path = `${layout.submission(number)}/${SUBMISSION_FILES.step}`;
  await storeStep(directory, path, recordOf(step, directory));
  await registerWithUpstreamJobs(step, directory, warn);
};

/**
 * Registers this step with its upstream jobs, so that they can start it. Every repeated `submit`
 * does this again, because an upstream job may have been recreated.
 */
export const registerWithUpstreamJobs = async (
  step: ResolvedStep,
  directory: RealDirectory,
  warn: (text: string) => void,
): Promise<void> => {
  for (const upstream of jobsOf(step))
    await registerDownstreamStep(upstream.directory, directory).catch((error: unknown) => {
      ignoreFailure(error);
      warn(
        `warning: this step may not start automatically when step '${upstream.name}' finishes. ` +
          `If it does not, run \`flockstep resume\`. Cause: ${messageOf(error)}`,
      );
    });
};

/**
 * Whether this step's last run already used the current results of its upstream jobs, and those
 * jobs were complete.
 */
export const isUpToDate = async (
  step: ResolvedStep,
  directory: RealDirectory,
): Promise<boolean> => {
  const { from, tables, end } = (await readStep(directory)) ?? {};
  const now = recordOf(step, directory);
  const isSame = JSON.stringify([from, tables]) === JSON.stringify([now.from, now.tables]);
  return isSame && end !== undefined && (await readUpstreamProblems(directory)).length === 0;
};
