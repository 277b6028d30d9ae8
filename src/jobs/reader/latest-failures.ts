/**
 * Finds a job's latest failures by searching its ledger backwards. Used when there is no live root
 * master to report them.
 */
import { type FoundCompletion, fetchFinishedItems } from '../../runner/ledger/finished-items.ts';
import type { CompletionRecord } from '../../runner/ledger/completions.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { FLAG } from '../../runner/ledger/rules/pack.ts';
import type { Overview } from '../../base/records/record-kinds.ts';
import { displayFailure, displayHost } from '../../runner/scheduler/work-status.ts';
import type { ReadPorts } from '../../base/async/record-reader.ts';

export type LatestFailure = Pick<
  Overview['failures'][number],
  'host' | 'item' | 'name' | 'reason' | 'said' | 'agoMs'
>;

const FAILURES_MAX = 10;
/** The search first reads this many transactions, and GROWTH times as many in each further step. */
const FIRST_TRANSACTIONS = 64;
const GROWTH = 4;

/**
 * Counts the failures to search for, so that the search can stop once it has found them all.
 * Cancelled items are excluded: the ledger records no attempt outcome for them, so searching for
 * one would read the whole shard.
 */
const countExpected = ({ items, selection }: ShardState): number => {
  const rows = items.packed.where(
    FLAG.failed,
    (pack, row) => pack.selection(row) >= selection && (pack.flags(row) & FLAG.cancelled) === 0,
  );
  let count = 0;
  for (const _ of rows) if (++count === FAILURES_MAX) break;
  return count;
};

const failureOf = ({ ending, state }: FoundCompletion, nowMs: number): LatestFailure | null => {
  const { item, result } = ending;
  const { startedAt, durationMs, host = '' } = result;
  if (state === null || startedAt === undefined) return null;
  const { reason = state.reason, last = '' } = ending;
  const shown = displayFailure({ item, name: state.name }, { reason, said: last });
  return { ...shown, host: displayHost(host), agoMs: Math.max(0, nowMs - startedAt - durationMs) };
};

const failuresIn = async (
  { directory }: ReadPorts,
  shard: ShardState,
  nowMs: number,
): Promise<LatestFailure[]> => {
  const expected = countExpected(shard);
  const found = new Map<string, LatestFailure>();
  const isWanted = ({ item }: CompletionRecord): boolean => shard.failed.has(item);
  let until = shard.number;
  for (let count = FIRST_TRANSACTIONS; until > 0 && found.size < expected; count *= GROWTH) {
    const after = Math.max(0, until - count);
    for await (const ended of fetchFinishedItems(directory, shard, {
      after,
      until,
      mentioning: [],
      isWanted,
    })) {
      const failure = failureOf(ended, nowMs);
      if (failure !== null) found.set(ended.ending.item, failure);
    }
    until = after;
  }
  return [...found.values()];
};

/**
 * Newest last. Omits items that failed because their masters died, since no command outcome was
 * recorded for them.
 */
export const latestFailures = async (
  ports: ReadPorts,
  states: readonly ShardState[],
): Promise<LatestFailure[]> => {
  const nowMs = ports.clock.wall();
  const failures: LatestFailure[][] = [];
  for (const shard of states) failures.push(await failuresIn(ports, shard, nowMs));
  return failures
    .flat()
    .toSorted((a, b) => b.agoMs - a.agoMs)
    .slice(-FAILURES_MAX);
};
