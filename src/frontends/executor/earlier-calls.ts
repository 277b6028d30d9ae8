/**
 * When a Python script opens a job, handles the calls that earlier scripts submitted to run in
 * batch jobs. A submission is the stored record of such a set of batch jobs. It is active until
 * they finish or are stopped.
 */
import { StoredSubmission } from '../../jobs/batch/submission.ts';
import { openActiveSubmission } from '../../library/api/steering/queued.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { findJob, portsOf } from '../../jobs/reader/open.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import { readAdditionsOfRun, belongsTo, readAddition } from '../../runner/steering/additions.ts';
import { readItemRequests, readLogEnd } from '../../runner/steering/log.ts';
import { doneIn, splitIntoExplicitSets } from '../../runner/steering/rules/reused-set.ts';
import { storeAdd, storeCancel } from '../../runner/steering/store.ts';

/**
 * Resolves to the keys of the calls that an active submission may still run. If the submission was
 * stopped before any of its batch jobs started, this cancels its calls instead, because the next
 * run would otherwise execute them.
 */
export const takeOverCalls = async (directory: RealDirectory): Promise<string[]> => {
  if ((await StoredSubmission.open(directory)) === null) return [];
  const activeSubmission = await openActiveSubmission(directory);
  const epoch = (await findJob(directory))?.view.epoch ?? activeSubmission?.firstEpoch;
  if (epoch === undefined) return [];
  const ports = portsOf(directory);
  const { selection } = await lastSelection(directory, epoch);
  const inherited: string[][] = [];
  for (const { request } of await readItemRequests(ports, await readLogEnd(ports, epoch), 0)) {
    if (request.kind !== 'add') continue;
    if (activeSubmission === null && Math.max(...request.selections) <= selection) continue;
    const items = (await readAddition(ports, epoch, request.addition)).map(({ item }) => item);
    if (items.length === 0) continue;
    if (activeSubmission === null) await storeCancel(ports, epoch, items);
    else inherited.push(items);
  }
  return inherited.flat();
};

/**
 * Prevents a script that runs locally from changing which calls an active submission treats as
 * current. Call this before the local script starts its run.
 *
 * Suppose that script A submitted batch jobs, and reused many stored results. To keep those calls
 * current, it stored a compact request: "select all done calls of the previous run, except these".
 * Each of its batch jobs applies that request again at startup. If local script B repeats one of
 * the calls in the meantime, the call belongs to B's run, and A's request no longer matches it.
 * This function therefore stores additional requests that list the matching calls by key.
 */
export const storeReusedCallKeys = async (directory: RealDirectory): Promise<void> => {
  const submission = await openActiveSubmission(directory);
  const job = submission && (await findJob(directory));
  if (submission === null || job?.hasLedger() !== true) return;
  const { ports, view } = job;
  const { selection } = await lastSelection(directory, view.epoch);
  const run = { epoch: view.epoch, selection };
  // If the last run was not one of the submission's batch jobs, it was another local script, which
  // has already stored the keys.
  if (!(await belongsTo(directory, run))([submission.record.view + 1])) return;
  const end = await readLogEnd(ports, run.epoch);
  const keys = new Set<string>();
  for await (const { kept } of readAdditionsOfRun(ports, run, { end, until: end.position }))
    if (kept?.since !== undefined)
      for (const { item } of doneIn((await job.ledger()).states, kept)) keys.add(item);
  for (const kept of splitIntoExplicitSets([...keys]))
    await storeAdd(ports, run.epoch, [], { retryFailed: false, kept });
};
