/** Visits the items of a job with their inputs. */
import type { ItemState } from '../../../base/records/items/item.ts';
import { hasUndeclaredOutput } from '../../../runner/changes/undeclared-outputs.ts';
import { visitEndings } from '../../../runner/changes/verdicts.ts';
import { visitEnded } from '../../../runner/ledger/ended-items.ts';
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

/** The visits that overlap, because each may wait for a file server. */
const BATCH = 128;

/**
 * Visits the finished items of the selection, and the open ones that `includesOpen` accepts. `visit` may
 * get an item twice.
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
    await visitEndings(job.ports, [shard], until, async ({ ending: { item, result }, state }) => {
      if (state === null || !isSelected(state, shard.selection)) return;
      if (batch.push({ item, input: result, state, shard }) === BATCH) await flush();
    });
    for (const item of includesOpen
      ? [...shard.pending, ...shard.leased].filter(includesOpen)
      : []) {
      const state = shard.items.get(item) as ItemState;
      if (batch.push({ item, input: state, state, shard }) === BATCH) await flush();
    }
  }
  await flush();
};

/**
 * Finds the results outside the selection that a run would reuse for inputs with these keys. It leaves out
 * those whose undeclared output a later version may have overwritten.
 */
export const findReusable = async (
  job: JobReader,
  keys: Pick<ReadonlySet<string>, 'has' | 'size'>,
  keyOf: (stored: Pick<StoredItem, 'item' | 'input'>) => string,
): Promise<Map<string, string>> => {
  const reusable = new Map<string, string>();
  // The input of a result does not show with which version of `--with` it was computed.
  if (keys.size === 0 || (await readStep(job.directory))?.with !== undefined) return reusable;
  for (const shard of (await job.ledger()).states.filter(({ earlier }) => earlier > 0))
    await visitEnded(job.ports, [shard], ({ ending: { item, result }, state }) => {
      if (state?.phase !== 'done' || isSelected(state, shard.selection)) return;
      const key = keyOf({ item, input: result });
      if (keys.has(key) && !hasUndeclaredOutput(result, state)) reusable.set(key, item);
    });
  return reusable;
};
