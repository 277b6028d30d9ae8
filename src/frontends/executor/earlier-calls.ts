/** Finds the calls that earlier programs have left to batch jobs. */
import { StoredSubmission } from '../../jobs/batch/submission.ts';
import { openSubmission } from '../../library/api/steering/queued.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { findJob, portsOf } from '../../jobs/reader/open.ts';
import { lastSelection } from '../../protocol/ledger/selection/selections.ts';
import { additionsOf, belongsTo, readAddition } from '../../protocol/steering/additions.ts';
import { itemRequests, readLogEnd } from '../../protocol/steering/log.ts';
import { doneIn, listedSets } from '../../protocol/steering/rules/kept.ts';
import { storeAdd, storeCancel } from '../../protocol/steering/store.ts';

/**
 * Resolves to the items that an open submission may still run. The calls of one that was stopped in
 * the queue would join whichever run comes next, so they are cancelled.
 */
export const takeOverCalls = async (directory: RealDirectory): Promise<string[]> => {
  if ((await StoredSubmission.open(directory)) === null) return [];
  const open = await openSubmission(directory);
  const epoch = (await findJob(directory))?.view.epoch ?? open?.firstEpoch;
  if (epoch === undefined) return [];
  const ports = portsOf(directory);
  const { selection } = await lastSelection(directory, epoch);
  const inherited: string[][] = [];
  for (const { request } of await itemRequests(ports, await readLogEnd(ports, epoch), 0)) {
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
 * Call this before a script begins a selection of its own. Later batch jobs of an open submission apply
 * its requests again, and a request that lists only exceptions no longer covers a call that this script
 * makes too. So this stores the keys of the calls that such requests cover now.
 */
export const listKeptCalls = async (directory: RealDirectory): Promise<void> => {
  const submission = await openSubmission(directory);
  const job = submission && (await findJob(directory));
  if (submission === null || job?.hasLedger() !== true) return;
  const { ports, view } = job;
  const { selection } = await lastSelection(directory, view.epoch);
  const run = { epoch: view.epoch, selection };
  // Otherwise the last selection is that of a script which has stored them already.
  if (!(await belongsTo(directory, run))([submission.record.view + 1])) return;
  const end = await readLogEnd(ports, run.epoch);
  const keys = new Set<string>();
  for await (const { kept } of additionsOf(ports, run, { end, until: end.position }))
    if (kept?.since !== undefined)
      for (const { item } of doneIn((await job.ledger()).states, kept)) keys.add(item);
  for (const kept of listedSets([...keys]))
    await storeAdd(ports, run.epoch, [], { retryFailed: false, kept });
};
