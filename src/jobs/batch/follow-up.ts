/**
 * Handles work that is added after a submission (one `flockstep submit` and its batch jobs) has
 * been closed, that is, marked as needing no more batch jobs. A closed submission cannot be
 * reopened, so a follow-up submission is created, with the same script and a new batch job name.
 */
import { latestView } from '../../coordinator/members/stored-view.ts';
import { regenerateBatchJobName } from './names.ts';
import { StoredSubmission } from './submission.ts';

/**
 * Whether a closed submission may get a follow-up. False if it was stopped or failed, or if another
 * run has changed the job since.
 */
export const mayBeContinued = async (submission: StoredSubmission): Promise<boolean> => {
  const end = await submission.readEnd();
  // No outcome has been recorded yet. This is normal: the root master closes the submission when
  // the work is done, and records the outcome a moment later.
  if (end === null) return true;
  // The code is '' after a success. With the others, the job has also finished its own work. A
  // later view means that another run has begun.
  return (
    ['', 'E_OUTDATED', 'E_EARLIER_FAILED', 'E_EXPORT'].includes(end.code) &&
    ((await latestView(submission))?.view ?? 0) <= end.view
  );
};

/**
 * Creates the follow-up of `ended`. If another process has created it first, resolves to that one.
 */
export const createFollowUp = async (ended: StoredSubmission): Promise<StoredSubmission | null> => {
  const { directory, record } = ended;
  // `continues` is the number of the original submission, whose script every follow-up uses.
  const { schema: _schema, digest: _digest, continues = record.number, ...kept } = record;
  const { nodes, options } = await ended.wanted();
  const number = record.number + 1;
  const name = regenerateBatchJobName(record.name);
  const fields = { ...kept, number, name, nodes, options, continues };
  const created = await StoredSubmission.create(directory, fields);
  return created ?? StoredSubmission.open(directory, number);
};
