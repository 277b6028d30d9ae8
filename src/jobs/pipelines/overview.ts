/** The earlier steps of a job, as `status`, `why` and `wait` show them. */
import { StoredSubmission } from '../batch/submission.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import type { Status } from '../../base/records/generated/status.ts';
import { printable } from '../../base/strings/words.ts';
import { readActivity } from './activity.ts';
import { problemsBefore, problem } from './problems.ts';
import { ancestorsOf, goneError } from './step.ts';

type From = NonNullable<Status['from']>;

/** Null if the job is no step. */
export const readEarlierSteps = async (directory: RealDirectory): Promise<From | null> => {
  const steps: From['steps'] = [];
  const gone: From['problems'] = [];
  for (const { names, directory: earlier } of await ancestorsOf(directory)) {
    const state = earlier === null ? 'missing' : (await readActivity(earlier)).kind;
    steps.push({ name: printable(names.at(-1) ?? ''), state });
    if (state === 'missing' && names.length === 1)
      gone.push(problem('unfinished', goneError(names.join()).message));
  }
  if (steps.length === 0) return null;
  // An open submission will read the earlier steps anew.
  const isSubmitted = (await StoredSubmission.open(directory))?.isClosed === false;
  return { steps, problems: isSubmitted ? gone : await problemsBefore(directory) };
};
