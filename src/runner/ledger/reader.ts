/**
 * Reads the ledger from outside the job, for status, results and lists of leases. It writes nothing
 * and takes no lock.
 *
 * Each returned shard state is consistent: it reflects the shard's transactions up to some point.
 * It may not be the latest state, because a directory listing can be stale.
 */
import { listEvenIfNew } from '../../base/async/record-reader.ts';
import { layout } from '../../base/records/layout.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { shardOf, type ShardState } from './rules/ledger.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import type { Transaction } from '../../base/records/record-kinds.ts';
import { readJob } from './selection/job-record.ts';
import { ShardReader } from './shard/reader.ts';
import { freshCounters, type LedgerPorts, type ReaderContext } from './types.ts';
import { lacksLedger } from './deferred.ts';
import { fetchShortLogs } from './shard/prefetch.ts';
import { pacer } from '../../base/async/pacer.ts';

export interface LedgerReaderOptions {
  readonly epoch: string;
  readonly shards: number;
  readonly visibilityTimeoutMs?: number;
  /** The ID of the master that created the job. By default, it is read from the job record. */
  readonly origin?: string;
  /**
   * How far the reader may skip ahead with incremental snapshots (deltas) instead of reading each
   * transaction. See `ReaderContext`.
   */
  readonly deltasUntil?: number;
  /** Called for each transaction that is read, shard by shard and in order. */
  readonly applied?: (transaction: Transaction) => void;
}

export const readerContext = (options: LedgerReaderOptions, ports: LedgerPorts): ReaderContext => ({
  ports,
  epoch: options.epoch,
  shards: options.shards,
  visibilityTimeoutMs: options.visibilityTimeoutMs ?? VISIBILITY_TIMEOUT_MS,
  deltasUntil: options.deltasUntil,
  counters: freshCounters(),
  ended: () => null,
  beforeApply: (transaction) => options.applied?.(transaction),
});

/**
 * Whether the job is expected to have a ledger. False if it stopped before creating one. True for
 * any job that has started work, even if its shards are not visible, so that a missing ledger is
 * not mistaken for an empty one.
 */
export const hasShards = ({ directory }: LedgerPorts, epoch: string): boolean => {
  if (listEvenIfNew(directory, layout.shard(epoch, 0)) !== null) return true;
  const names = directory.listFresh(layout.state(epoch)) ?? [];
  return names.includes('job.json') && (names.includes('selections') || names.includes('logs'));
};

type Recoverable = Pick<ShardReader, 'recover' | 'state'>;

/**
 * Loads the shards one after another. The files of shards with few transactions are first fetched
 * concurrently. `origin` is the ID of the master that created the job. A shard for which
 * `isDeferred` returns true starts out empty, and its log is read when it is first needed.
 */
export const recoverEach = async (
  ports: LedgerPorts,
  shards: readonly Recoverable[],
  origin: string,
  isDeferred: (state: ShardState) => boolean,
): Promise<void> => {
  const wanted = shards.map(({ state }) => state).filter((state) => !isDeferred(state));
  const logs = await fetchShortLogs(ports, wanted, origin);
  const yieldIfDue = pacer(ports.clock);
  for (const shard of shards) {
    const log = logs[wanted.indexOf(shard.state)] ?? null;
    await shard.recover(origin, isDeferred(shard.state), log);
    await yieldIfDue();
  }
};

/** Reads each shard up to its last visible transaction. */
export const recoverShards = async (
  shards: readonly Recoverable[],
  { epoch, origin }: LedgerReaderOptions,
  ports: LedgerPorts,
): Promise<void> => {
  if (!hasShards(ports, epoch)) return;
  const job = origin === undefined ? await readJob(ports, epoch) : null;
  const hasNoLedger = job !== null && (await lacksLedger(ports.directory, job));
  await recoverEach(ports, shards, origin ?? job?.incarnation ?? '', () => hasNoLedger);
};

export const readItem = async (
  options: LedgerReaderOptions,
  ports: LedgerPorts,
  item: string,
): Promise<ItemState | undefined> => {
  const reader = new ShardReader(readerContext(options, ports), shardOf(item, options.shards));
  await recoverShards([reader], options, ports);
  return reader.state.items.get(item);
};

/**
 * Like `readLedger`, for a caller that needs only the `options.applied` callback. Only one shard is
 * in memory at a time.
 */
export const replayLedger = async (
  options: LedgerReaderOptions,
  ports: LedgerPorts,
): Promise<void> => {
  for (let shard = 0; shard < options.shards; shard++)
    await recoverShards([new ShardReader(readerContext(options, ports), shard)], options, ports);
};

export const readLedger = async (
  options: LedgerReaderOptions,
  ports: LedgerPorts,
): Promise<readonly ShardState[]> => {
  const context = readerContext(options, ports);
  const readers = Array.from(
    { length: options.shards },
    (_, shard) => new ShardReader(context, shard),
  );
  await recoverShards(readers, options, ports);
  return readers.map(({ state }) => state);
};
