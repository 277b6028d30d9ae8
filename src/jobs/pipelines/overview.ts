/** Summarizes a job's upstream steps for `status`, `why` and `wait`. */
import { StoredSubmission } from '../batch/submission.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import type { Status } from '../../base/records/generated/status.ts';
import { printable } from '../../base/strings/words.ts';
import { locateJob } from '../reader/locate.ts';
import type { Problem } from '../reader/step-record.ts';
import { readActivity, isJobActive } from './activity.ts';
import { readUpstreamProblems, problem, isUnfinished } from './problems.ts';
import { ancestorsOf, goneError } from './step.ts';

type UpstreamStatus = NonNullable<Status['from']>;

/** For commands that must respond quickly: how much to read of input files with new timestamps. */
export const QUICK_PLAN_LIMITS = { inputBytesMax: 256 * 2 ** 20 };

/**
 * Returns the reasons why the step is incomplete.
 *
 * A step normally counts as incomplete if an upstream job has run again since the step read it.
 * That run may have left the step nothing to do, for example if it produced the same output. In
 * that case, no reason is returned. Finding this out is slow, so it is tried only for a finished
 * step.
 */
export const problemsOfResults = async (directory: RealDirectory): Promise<Problem[]> => {
  const problems = await readUpstreamProblems(directory);
  const activity = isUnfinished(problems) ? await readActivity(directory) : null;
  const { job, state } = activity ?? {};
  if (!job?.hasLedger() || state?.phase !== 'done') return problems;
  const { PlanReader } = await import('./job-plan.ts');
  const plan = await new PlanReader(QUICK_PLAN_LIMITS).read(job, locateJob(directory.root).output);
  return plan.hasAllResults ? [] : problems;
};

/** Null if the job has no upstream steps. */
export const readEarlierSteps = async (
  directory: RealDirectory,
): Promise<UpstreamStatus | null> => {
  const steps: UpstreamStatus['steps'] = [];
  const gone: UpstreamStatus['problems'] = [];
  for (const { names, directory: earlier } of await ancestorsOf(directory)) {
    const state = earlier === null ? 'missing' : (await readActivity(earlier)).kind;
    steps.push({ name: printable(names.at(-1) ?? ''), state });
    if (state === 'missing' && names.length === 1)
      gone.push(problem('unfinished', goneError(names.join()).message));
  }
  if (steps.length === 0) return null;
  const isUpstreamActive = steps.some(({ state }) => isJobActive({ kind: state }));
  // A step that is still submitted to the batch system will read its upstream steps again, so the
  // only problems worth reporting are upstream jobs that no longer exist.
  const isSubmitted = (await StoredSubmission.open(directory))?.isClosed === false;
  return {
    steps,
    problems: isSubmitted
      ? gone
      : await (isUpstreamActive ? readUpstreamProblems : problemsOfResults)(directory),
  };
};
