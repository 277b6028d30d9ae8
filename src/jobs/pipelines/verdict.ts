/** Gives the verdict of a job's plan, with its earlier steps, as the error of a reading command. */
import { FlockstepError } from '../../base/errors/errors.ts';
import { onDefiniteFailure } from '../../base/errors/expected-failures.ts';
import { mayBeStep } from '../reader/step-record.ts';
import type { JobPlan } from './job-plan.ts';
import { linesToUpdateSteps, reviewOfPlan, type PlanMessage } from './plan-messages.ts';
import { readUpstreamProblems } from './problems.ts';

export interface JobVerdict {
  /** E_OUTDATED with the first cause and the commands that settle it. Null if all is up to date. */
  readonly error: FlockstepError | null;
  /** What else the user should know. None of these repeats the error. */
  readonly warnings: readonly PlanMessage[];
  /** All messages, for a command that does not fail with the error. */
  readonly messages: readonly PlanMessage[];
}

export const verdictOfJob = async (plan: JobPlan): Promise<JobVerdict> => {
  const { messages, failure } = await reviewOfPlan(plan);
  if (failure === null) return { error: null, warnings: messages, messages };
  const { text } = failure;
  const remedies = failure.remedies.length > 0 ? failure.remedies : linesToUpdateSteps(plan);
  return {
    error: new FlockstepError('E_OUTDATED', text, { details: { remedies } }),
    warnings: messages.filter((message) => message !== failure),
    messages,
  };
};

export const upstreamProblemsOf = async (plan: JobPlan | null): Promise<string[]> => {
  if (plan === null) return [];
  const { job, hasAllResults, unreadable } = plan;
  if (!mayBeStep(job.directory) || hasAllResults || unreadable.length > 0) return [];
  return (await readUpstreamProblems(job.directory).catch(onDefiniteFailure([]))).map(
    ({ text }) => `these results are outdated or incomplete because of an earlier step: ${text}`,
  );
};
