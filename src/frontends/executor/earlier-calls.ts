/**
 * When a Python script opens a job, handles the calls that earlier scripts submitted to run in
 * batch jobs. A submission is the stored record of such a set of batch jobs. It is active until
 * they finish or are stopped.
 */
import { StoredSubmission } from '../../jobs/batch/submission.ts';
import { openSubmission } from '../../library/api/steering/queued.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { findJob, portsOf } from '../../jobs/reader/open.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { readAdditionsOfRun, belongsTo, readAddition } from '../../runner/steering/additions.ts';
import { readItemRequests, readLogEnd } from '../../runner/steering/log.ts';
import { doneIn, splitIntoExplicitSets } from '../../runner/steering/rules/reused-set.ts';
import { storeAdd, storeCancel } from '../../runner/steering/store.ts';

/**
 * Resolves to the items that an active submission may still run. If the submission was stopped
 * while still queued, its calls are cancelled instead, because the next run would otherwise pick
 * them up.
 */
export const takeOverCalls = async (directory: RealDirectory): Promise<string[]> => {
  if ((await StoredSubmission.open(directory)) === null) return [];
  const open = await openSubmission(directory);
  const epoch = (await findJob(directory))?.view.epoch ?? open?.firstEpoch;
  if (epoch === undefined) return [];
  const ports = portsOf(directory);
  const { selection } = await lastSelection(directory, epoch);
  const inherited: string[][] = [];
  for (const { request } of await readItemRequests(ports, await readLogEnd(ports, epoch), 0)) {
    if (request.kind !== 'add') continue;
    if (open === null && Math.max(...request.selections) <= selection) continue;
    const items = (await readAddition(ports, epoch, request.addition)).map(({ item }) => item);
    if (items.length === 0) continue;
    if (open === null) await storeCancel(ports, epoch, items);
    else inherited.push(items);
  }
  return inherited.flat();
};

/**
 * Keeps an active submission's reused calls selected. Call this before a script that runs locally
 * starts a new selection.
 *
 * The submitting script may have stored a request of the form "select all done calls of the last
 * selection, except these", which each later batch job reapplies. When the local script repeats one
 * of those calls, the call moves to a newer selection, and the request no longer matches it. To
 * prevent this, the function stores the explicit keys of all calls that such requests currently
 * match.
 */
export const storeReusedCallKeys = async (directory: RealDirectory): Promise<void> => {
  const submission = await openSubmission(directory);
  const job = submission && (await findJob(directory));
  if (submission === null || job?.hasLedger() !== true) return;
  const { ports, view } = job;
  const { selection } = await lastSelection(directory, view.epoch);
  const run = { epoch: view.epoch, selection };
  // If the last selection does not belong to the submission, an earlier local script has already
  // stored the keys.
  if (!(await belongsTo(directory, run))([submission.record.view + 1])) return;
  const end = await readLogEnd(ports, run.epoch);
  const keys = new Set<string>();
  for await (const { kept } of readAdditionsOfRun(ports, run, { end, until: end.position }))
    if (kept?.since !== undefined)
      for (const { item } of doneIn((await job.ledger()).states, kept)) keys.add(item);
  for (const kept of splitIntoExplicitSets([...keys]))
    await storeAdd(ports, run.epoch, [], { retryFailed: false, kept });
};
