/**
 * The items that had ended at the first poll. They are taken from the states of the shards, because
 * their endings are spread over all transactions. Only a failure needs its ending, and its record
 * usually says the same.
 */
import type { ResultRecords } from '../../jobs/store/records.ts';
import { searchEnded } from '../../runner/ledger/ended-items.ts';
import type { Ending } from '../../runner/ledger/endings.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { hasEnded, type EndedItem } from '../../runner/ledger/shard/follower.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { attemptIn } from '../../base/records/result.ts';

export const doneItem = (epoch: string, item: string, state: ItemState): EndedItem => ({
  kind: 'ended',
  epoch,
  item,
  token: state.grants,
  status: 'done',
  isCurrent: true,
  state,
  ending: undefined,
});

/** The ending of a failed item is read when it is first used. */
export function* endedIn(
  shard: ShardState,
  directory: SharedDirectory,
  records: Pick<ResultRecords, 'ofAttempt'>,
): Generator<EndedItem> {
  let searched: Map<string, Ending> | undefined;
  const endingOf = ({ epoch, item, token, state }: EndedItem): Ending | undefined => {
    if (state.cancelled === true) return undefined;
    const record = records.ofAttempt({ epoch, item, token }, 'failed');
    if (record !== null) return { item, token, reason: state.reason, result: attemptIn(record) };
    searched ??= new Map(
      Array.from(searchEnded(directory, shard, { mentioning: [] }), ({ ending }) => [
        `${ending.item} ${ending.token}`,
        ending,
      ]),
    );
    return searched.get(`${item} ${token}`);
  };
  for (const [item, state] of shard.items.started()) {
    if (!hasEnded(state)) continue;
    const ended = doneItem(shard.epoch, item, state);
    let read: Pick<EndedItem, 'ending'> | undefined;
    yield state.phase === 'failed'
      ? {
          ...ended,
          status: 'failed',
          get ending() {
            return (read ??= { ending: endingOf(ended) }).ending;
          },
        }
      : ended;
  }
}
