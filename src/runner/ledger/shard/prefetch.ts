/**
 * Prefetches ledger transactions from a file server concurrently, for code that then reads them one
 * by one. A shard's transaction files are grouped into directories called segments.
 *
 * The cache cannot go stale while a job runs: it holds no directory listings, only transactions
 * with a valid digest, and those never change. Each shard's entries are freed together with its
 * `ShardState` object. A transaction that is not cached is read in the usual way, and any error is
 * reported then.
 */
import { mapConcurrently } from '../../../base/async/concurrency.ts';
import type { Prefetcher, SharedDirectory } from '../../../base/ports/directory.ts';
import { hasValidDigest } from '../../../base/records/envelope.ts';
import { layout } from '../../../base/records/layout.ts';
import {
  highestNumber,
  segmentName,
  segmentStart,
  TRANSACTION_NAME,
} from '../../../base/records/segment.ts';
import type { ShardState } from '../rules/ledger.ts';
import type { LedgerPorts } from '../types.ts';

/** The contents of transactions, by path. */
export type TransactionFiles = ReadonlyMap<string, Uint8Array>;

/** The transactions after `after`, up to `until`. */
interface Range {
  readonly after: number;
  readonly until: number;
}

type Directory = Pick<SharedDirectory, 'prefetcher'>;

const FILE_BYTES_MAX = 256 * 1024;
/** The cache limit for a shard while its transactions are being searched. */
const SEARCH_BYTES_MAX = 32 * 1024 * 1024;
/** The cache limit between searches, for all of a job's shards together. */
const CACHE_BYTES_MAX = 16 * 1024 * 1024;
/**
 * The largest log that is prefetched whole. A longer one loads faster from its incremental
 * snapshots (deltas.ts).
 */
const SHORT_LOG = { transactions: 128, bytes: 256 * 1024 };

const NO_FILES: TransactionFiles = new Map();
const cache = new WeakMap<ShardState, TransactionFiles>();

export const cachedTransactions = (state: ShardState): TransactionFiles =>
  cache.get(state) ?? NO_FILES;

export const cacheTransactions = (state: ShardState, files: TransactionFiles): void =>
  void cache.set(state, files);

const pathsIn = (segment: string, { after, until }: Range): string[] =>
  Array.from({ length: until - after }, (_, index) => `${segment}/${after + 1 + index}.json`);

/**
 * Reads files, `lanes` at a time, and returns them in the order of `paths`. Files in `known` are
 * not read again, and missing or damaged ones are omitted. No further read starts once `bytesMax`
 * bytes have been read.
 */
const fetchFiles = async (
  { lanes, read }: Prefetcher,
  paths: readonly string[],
  bytesMax: number,
  known = NO_FILES,
): Promise<TransactionFiles> => {
  let totalBytes = 0;
  const readIntact = async (path: string): Promise<Uint8Array | null> => {
    const bytes = totalBytes < bytesMax ? await read(path, FILE_BYTES_MAX) : null;
    return bytes !== null &&
      hasValidDigest(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
      ? bytes
      : null;
  };
  const files = await mapConcurrently(paths, lanes, async (path) => {
    const bytes = known.get(path) ?? (await readIntact(path));
    totalBytes += bytes?.length ?? 0;
    return bytes && ([path, bytes] as const);
  });
  return new Map(files.filter((file) => file !== null));
};

/**
 * Fetches the whole log of each shard. The entry is null for a log that is long, compacted or not
 * fully readable. `origin` is the ID of the master that created the job.
 */
export const fetchShortLogs = async (
  { directory, knownStates }: LedgerPorts,
  states: readonly ShardState[],
  origin: string,
): Promise<(TransactionFiles | null)[]> => {
  const prefetcher = directory.prefetcher?.() ?? null;
  if (prefetcher === null) return states.map(() => null);
  const known = knownStates?.() ?? [];
  const firstSegment = segmentName(1, origin);
  return mapConcurrently(states, prefetcher.lanes, async ({ epoch, shard, shards, number }) => {
    // A shard that this process has already read is copied from memory instead.
    if ((known[shard]?.number ?? 0) > 0) return null;
    const segments = number === 0 ? await prefetcher.list(layout.shard(epoch, shard)) : null;
    if (segments?.length !== 1 || segments[0] !== firstSegment) return null;
    const segment = layout.segment(epoch, shard, firstSegment);
    const until = highestNumber((await prefetcher.list(segment)) ?? [], TRANSACTION_NAME);
    if (until === 0 || until > SHORT_LOG.transactions) return null;
    const bytesMax = Math.min(SHORT_LOG.bytes, CACHE_BYTES_MAX / shards);
    const files = await fetchFiles(prefetcher, pathsIn(segment, { after: 0, until }), bytesMax);
    return files.size === until ? files : null;
  });
};

/** The paths of the transactions in a range, except those that compaction has removed. */
const findPaths = async (
  { list }: Prefetcher,
  { epoch, shard, segment, rolled }: ShardState,
  { after, until }: Range,
): Promise<string[]> => {
  // `rolled` is the last transaction before the current segment. A range that starts after it needs
  // no listing.
  const names = after >= rolled ? [segment] : ((await list(layout.shard(epoch, shard))) ?? []);
  const starts = names.map(segmentStart);
  return names.flatMap((name) => {
    const start = segmentStart(name);
    if (start === 0) return [];
    const next = Math.min(...starts.filter((each) => each > start));
    const range = { after: Math.max(after, start - 1), until: Math.min(until, next - 1) };
    return pathsIn(layout.segment(epoch, shard, name), range);
  });
};

/**
 * Loads a range of transactions into the cache. Call this before searching the range for finished
 * items, and call `trimCache` afterwards.
 */
export const prefetchTransactions = async (
  directory: Directory,
  state: ShardState,
  { after = 0, until = state.number }: Partial<Range> = {},
): Promise<void> => {
  const prefetcher = until > after ? (directory.prefetcher?.() ?? null) : null;
  if (prefetcher === null) return;
  const paths = await findPaths(prefetcher, state, { after, until: Math.min(until, state.number) });
  const known = cachedTransactions(state);
  if (paths.every((path) => known.has(path))) return;
  cache.set(state, await fetchFiles(prefetcher, paths, SEARCH_BYTES_MAX, known));
};

/** Drops the shard's transactions if they exceed its share of the cache. */
export const trimCache = (state: ShardState): void => {
  let bytes = 0;
  for (const { length } of cachedTransactions(state).values()) bytes += length;
  if (bytes > CACHE_BYTES_MAX / state.shards) cache.delete(state);
};

/**
 * Whether the range lies within the current segment and is fully cached, so that it can be read
 * without listing a directory.
 */
export const isRangeCached = (state: ShardState, range: Range): boolean => {
  const files = cachedTransactions(state);
  if (files.size === 0 || range.after < state.rolled || range.until > state.number) return false;
  const segment = layout.segment(state.epoch, state.shard, state.segment);
  return pathsIn(segment, range).every((path) => files.has(path));
};
