/**
 * Searches a shard for finished items. The in-memory state of a done item is little more than its
 * key, so its name and the details of its attempt are read from the completion record (`ending`)
 * that the ledger stores on disk. To follow items as they finish, use follower.ts.
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { readCompletions, type CompletionRecord, type CompletionsQuery } from './completions.ts';
import type { ShardState } from './rules/ledger.ts';
import { pacer } from '../../base/async/pacer.ts';
import type { ReadPorts } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { prefetchTransactions, trimCache } from './shard/prefetch.ts';

/** By default, the search covers all transactions applied to the shard's state. */
interface FinishedItemsQuery extends Partial<CompletionsQuery> {
  /** Filters completion records before the item's state is decoded, which is expensive. */
  readonly isWanted?: (completion: CompletionRecord) => boolean;
}

export interface FoundCompletion {
  readonly ending: CompletionRecord;
  /** The item's current state, or null if the item has had a later attempt. */
  readonly state: ItemState | null;
}

/**
 * With more search strings than this, parsing every completion record is cheaper than prefiltering
 * the text.
 */
export const MENTIONS_MAX = 32;

/** Yields newer parts of the log first, and may yield a record twice. */
export function* searchFinishedItems(
  directory: SharedDirectory,
  shard: ShardState,
  { isWanted, mentioning: texts, ...rest }: FinishedItemsQuery,
): Generator<FoundCompletion> {
  const mentioning = (texts?.length ?? 0) > MENTIONS_MAX ? undefined : texts;
  const query = { after: 0, until: shard.number, mentioning, ...rest };
  for (const completion of readCompletions(directory, shard, query)) {
    if (isWanted?.(completion) === false) continue;
    const state = shard.items.get(completion.item);
    yield { ending: completion, state: state?.grants === completion.token ? state : null };
  }
}

/**
 * Like `searchFinishedItems`, but first fetches the transactions concurrently, which is faster on a
 * file server.
 */
export async function* fetchFinishedItems(
  directory: SharedDirectory,
  shard: ShardState,
  query: FinishedItemsQuery,
): AsyncGenerator<FoundCompletion> {
  await prefetchTransactions(directory, shard, query);
  try {
    yield* searchFinishedItems(directory, shard, query);
  } finally {
    trimCache(shard);
  }
}

/**
 * Searches several shards, retrying failed reads and yielding often enough not to delay the
 * heartbeat. `queryOf` gives the query for each shard. `visit` may be called twice for a record.
 * Damaged files are skipped.
 */
export const visitFinishedItems = async (
  { directory, clock }: ReadPorts,
  states: readonly ShardState[],
  visit: (found: FoundCompletion) => Promise<void> | void,
  queryOf?: (shard: ShardState) => FinishedItemsQuery,
): Promise<void> => {
  const yieldIfDue = pacer(clock);
  for (const shard of states) {
    const query = { onDamage: (): void => undefined, ...queryOf?.(shard) };
    await prefetchTransactions(directory, shard, query);
    await withRetry(directory, async () => {
      for (const found of searchFinishedItems(directory, shard, query)) {
        await visit(found);
        await yieldIfDue();
      }
    });
    trimCache(shard);
  }
};
