/** Reads the `{#}` with which each finished item has run, which the row of a done item lacks. */
import { pacer } from '../../../base/async/pacer.ts';
import { withRetry } from '../../../base/async/retry-policy.ts';
import { numberIn } from '../../../base/records/items/values.ts';
import { searchEnded } from '../ended-items.ts';
import type { ShardState } from '../rules/ledger.ts';
import type { LedgerPorts } from '../types.ts';

/** Skips damaged endings, because a rerun is the way to replace them. */
export const readNumbersInto = async (
  numbers: Map<string, number>,
  { directory, clock }: Pick<LedgerPorts, 'directory' | 'clock'>,
  states: readonly ShardState[],
): Promise<void> => {
  const pace = pacer(clock);
  for (const shard of states)
    await withRetry(directory, async () => {
      for (const { ending, state } of searchEnded(directory, shard, {
        onDamage: () => undefined,
      })) {
        if (state !== null) numbers.set(ending.item, numberIn(ending.result.parameters));
        await pace();
      }
    });
};
