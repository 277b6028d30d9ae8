/** Visits the finished items of a job's selection, with their last attempts. */
import type { ItemState } from '../../../base/records/items/item.ts';
import { visitEndings } from '../../../runner/changes/verdicts.ts';
import type { Ending } from '../../../runner/ledger/endings.ts';
import type { ShardState } from '../../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import type { JobReader } from '../open.ts';

export interface CurrentItem {
  readonly ending: Ending;
  readonly state: ItemState;
  readonly shard: ShardState;
}

/** An attempt, and the name of the file whose edit makes it outdated. */
export interface Edit extends Pick<Ending, 'item' | 'token'> {
  readonly name: string;
}

/** The visits that overlap, because each may wait for a file server. */
const BATCH = 32;

/** `visit` may get an item twice. */
export const visitCurrent = async (
  job: JobReader,
  visit: (current: CurrentItem) => Promise<void> | void,
): Promise<void> => {
  const { states } = await job.ledger();
  const until = states.map(({ number }) => number);
  const batch: CurrentItem[] = [];
  const flush = (): Promise<unknown> =>
    Promise.all(batch.splice(0).map(async (current) => visit(current)));
  for (const shard of states)
    await visitEndings(job.ports, [shard], until, async ({ ending, state }) => {
      if (state === null || !isSelected(state, shard.selection)) return;
      if (batch.push({ ending, state, shard }) === BATCH) await flush();
    });
  await flush();
};
