/**
 * Iterates over a job's items together with the input recorded for each, so that callers can
 * compare those inputs with the present ones.
 */
import type { ItemState } from '../../../base/records/items/item.ts';
import { hasUndeclaredOutput } from '../../../runner/changes/undeclared-outputs.ts';
import { visitCompletions } from '../../../runner/changes/rerun-decisions.ts';
import { visitFinishedItems } from '../../../runner/ledger/finished-items.ts';
import type { ShardState } from '../../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import type { InputFacts } from '../../../runner/plan/versions.ts';
import { JobReader } from '../open.ts';
import { readStep } from '../step-record.ts';
import { forEachConcurrently } from '../../../base/async/concurrency.ts';
import { fileLanes } from '../../../host/fs/lanes.ts';

export interface StoredItem {
  readonly item: string;
  readonly input: InputFacts;
  readonly state: ItemState;
  readonly shard: ShardState;
}

/** The number of concurrent visits. Each may wait for the file server. */
const VISITS_PER_BATCH = 128;

/**
 * Visits the selection's finished items, and the unfinished ones that `includesOpen` accepts. An
 * item may be visited twice.
 */
export const visitCurrent = async (
  job: JobReader,
  visit: (current: StoredItem) => Promise<void> | void,
  includesOpen?: (item: string) => boolean,
): Promise<void> => {
  const { states } = await job.ledger();
  const until = states.map(({ number }) => number);
  const batch: StoredItem[] = [];
  const flush = (): Promise<unknown> => forEachConcurrently(batch.splice(0), fileLanes, visit);
  for (const shard of states) {
    await visitCompletions(
      job.ports,
      [shard],
      until,
      async ({ ending: { item, result }, state }) => {
        if (state === null || !isSelected(state, shard.selection)) return;
        if (batch.push({ item, input: result, state, shard }) === VISITS_PER_BATCH) await flush();
      },
    );
    for (const item of includesOpen
      ? [...shard.pending, ...shard.leased].filter(includesOpen)
      : []) {
      const state = shard.items.get(item) as ItemState;
      if (batch.push({ item, input: state, state, shard }) === VISITS_PER_BATCH) await flush();
    }
  }
  await flush();
};

/**
 * Finds old results that the next run would reuse, for example because an edited input has been
 * reverted. Searches the done items outside the selection for those whose `keyOf` is in `keys`, and
 * maps each such key to its item.
 *
 * A result is excluded if its command appears to have written undeclared files outside {out},
 * because a run on a later version of the input may have overwritten them.
 */
export const findReusable = async (
  job: JobReader,
  keys: Pick<ReadonlySet<string>, 'has' | 'size'>,
  keyOf: (stored: Pick<StoredItem, 'item' | 'input'>) => string,
): Promise<Map<string, string>> => {
  const reusable = new Map<string, string>();
  // Skip jobs that use `--with`, because a result's recorded input does not show which `--with`
  // version it used.
  if (keys.size === 0 || (await readStep(job.directory))?.with !== undefined) return reusable;
  for (const shard of (await job.ledger()).states.filter(({ earlier }) => earlier > 0))
    await visitFinishedItems(job.ports, [shard], ({ ending: { item, result }, state }) => {
      if (state?.phase !== 'done' || isSelected(state, shard.selection)) return;
      const key = keyOf({ item, input: result });
      if (keys.has(key) && !hasUndeclaredOutput(result, state)) reusable.set(key, item);
    });
  return reusable;
};
