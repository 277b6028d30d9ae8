/** Finds the calls that earlier programs have left to batch jobs. */
import { StoredSubmission } from '../allocations/submission.ts';
import { openSubmission } from '../api/steering/queued.ts';
import type { RealDirectory } from '../fs/directory.ts';
import { findJob, portsOf } from '../job/open.ts';
import { lastSelection } from '../ledger/selection/selections.ts';
import { readAddition } from '../steering/additions.ts';
import { itemRequests, readLogEnd } from '../steering/log.ts';
import { storeCancel } from '../steering/store.ts';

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
