/**
 * Manages batch jobs that an older release of `flockstep submit` queued in the version 1 format,
 * and that may still be queued after an upgrade.
 *
 * The current format stores a record, called a ticket, for each batch job. Version 1 does not, so
 * its batch jobs are counted from the queue listing.
 *
 * `system.submit` still takes a `ticket` option, which it passes to the batch script. Here, its
 * value is just a random ID for the requested node. The batch job records that ID as its `slot`,
 * and a replacement for the node gets the same one.
 */
import { randomBytes } from 'node:crypto';
import { queryBatchQueue } from './queue.ts';
import { reconcile, type Nodes } from './reconcile.ts';
import { releasedStarts } from './rules/replacement.ts';
import type { StoredSubmission } from './submission.ts';

/**
 * Cancels stuck batch jobs and submits enough new ones to reach `nodes`. Resolves to the new ids.
 */
export const submitMissingNodes = async (
  submission: StoredSubmission,
  { nodes, options }: Nodes,
): Promise<string[]> => {
  const { system, record, script } = submission;
  const queue = await queryBatchQueue(submission);
  const stuck = queue.filter(({ isStuck }) => isStuck).map(({ id }) => id);
  await system.cancel(record, stuck);
  const ids: string[] = [];
  while (ids.length < nodes - (queue.length - stuck.length)) {
    const ticket = randomBytes(8).toString('hex');
    ids.push(await system.submit({ ...record, options }, script, { ticket }));
  }
  // The new batch jobs replace nodes that were released as idle, so the root master must not
  // request those again.
  for (const start of releasedStarts(submission.marks).slice(0, ids.length))
    await submission.mark(start, 'recalled');
  return ids;
};

/** Requests up to `count` of the nodes that were released as idle. Resolves to the new ids. */
export const recallReleasedNodes = async (
  submission: StoredSubmission,
  count: number,
): Promise<string[]> => {
  const { system, record, script } = submission;
  const ids: string[] = [];
  for (const start of releasedStarts(submission.marks).slice(0, count)) {
    if (submission.isClosed) break;
    ids.push(await system.submit(record, script, { ticket: start.slot, isReplacement: true }));
    await submission.mark(start, 'recalled');
  }
  if (ids.length > 0 && submission.isClosed) await reconcile(submission);
  return ids;
};
