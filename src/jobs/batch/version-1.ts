/**
 * Batch jobs for a submission of version 1, which may still be queued after an upgrade. They have no
 * tickets, so they are counted in the queue, and the argument of their script is their slot.
 */
import { randomBytes } from 'node:crypto';
import { queueOf } from './queue.ts';
import { reconcile, type Nodes } from './reconcile.ts';
import { givenBack } from './rules/replacement.ts';
import type { StoredSubmission } from './submission.ts';

/** Resolves to the new ids. */
export const addMissing = async (
  submission: StoredSubmission,
  { nodes, options }: Nodes,
): Promise<string[]> => {
  const { system, record, script } = submission;
  const queue = await queueOf(submission);
  const stuck = queue.filter(({ isStuck }) => isStuck).map(({ id }) => id);
  await system.cancel(record, stuck);
  const ids: string[] = [];
  while (ids.length < nodes - (queue.length - stuck.length)) {
    const ticket = randomBytes(8).toString('hex');
    ids.push(await system.submit({ ...record, options }, script, { ticket }));
  }
  // Root must not bring back the nodes that these replace.
  for (const start of givenBack(submission.marks).slice(0, ids.length))
    await submission.mark(start, 'recalled');
  return ids;
};

/** Asks again for at most `count` nodes that were given back. Resolves to the new ids. */
export const recallGivenBack = async (
  submission: StoredSubmission,
  count: number,
): Promise<string[]> => {
  const { system, record, script } = submission;
  const ids: string[] = [];
  for (const start of givenBack(submission.marks).slice(0, count)) {
    if (submission.isClosed) break;
    ids.push(await system.submit(record, script, { ticket: start.slot, isReplacement: true }));
    await submission.mark(start, 'recalled');
  }
  if (ids.length > 0 && submission.isClosed) await reconcile(submission);
  return ids;
};
