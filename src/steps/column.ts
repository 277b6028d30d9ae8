/** Checks the column of --group-by before the step begins a selection, which would set its results aside. */
import { portsOf } from '../job/open.ts';
import { endedResult } from '../job/results/rows.ts';
import { LedgerFollower } from '../ledger/follower.ts';
import { goesOn, readActivity } from './activity.ts';
import type { Named } from './earlier-results.ts';
import { groupValueOf } from './items.ts';
import type { EarlierJob, Step } from './step.ts';

/** Null while the job goes on, because its new run may have other columns. */
const firstResultOf = async ({ directory }: EarlierJob): Promise<Named | null> => {
  const activity = await readActivity(directory);
  if (goesOn(activity) || !activity.isCurrent) return null;
  for await (const change of new LedgerFollower(portsOf(directory)).changes()) {
    if (change.kind !== 'ended' || !change.isCurrent || change.status !== 'done') continue;
    const { name, parameters } = endedResult(change);
    return { name: name ?? change.item, parameters };
  }
  return null;
};

/** Throws E_USAGE. */
export const checkColumn = async ({ from, groupBy }: Step): Promise<void> => {
  if (groupBy === undefined) return;
  const results = await Promise.all(from.map(firstResultOf));
  if (!results.every((result) => result !== null)) return;
  const parameters = results.flatMap((result) => result.parameters);
  groupValueOf({ name: results[0]?.name ?? '', parameters }, groupBy);
};
