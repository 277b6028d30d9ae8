/** Reads and exports the standard errors that only the logs of the job hold. */
import { digestOf, type ExportGuard } from './guard.ts';
import { findJob, type JobReader } from '../reader/open.ts';
import { extractLog, type LogEntry } from '../reader/logs/log-reader.ts';
import { forEachConcurrently } from '../../base/async/queues.ts';
import { WRITES_AT_ONCE } from './tree.ts';

const logEntriesOf = async (
  dir: string,
  items: ReadonlyMap<string, unknown>,
): Promise<Iterable<LogEntry>> => {
  const job = await findJob(dir);
  return job === null ? [] : extractLog(dir, job.view.epoch, ({ item }) => items.has(item));
};

/** Standard error of the last execution of each item; `entries` are sorted by item. */
function* lastErrors(entries: Iterable<LogEntry>): Generator<readonly [string, Buffer]> {
  let item: string | null = null;
  let chunks: Buffer[] = [];
  for (const entry of entries)
    if (entry.kind === 'execution') {
      if (item !== null && item !== entry.item) yield [item, Buffer.concat(chunks)];
      item = entry.item;
      chunks = [];
    } else if (entry.kind === 'output' && entry.stream === 'stderr') chunks.push(entry.bytes);
  if (item !== null) yield [item, Buffer.concat(chunks)];
}

/** The standard error of each of these items that the logs have. */
export const readLoggedErrors = (
  job: JobReader | null,
  items: ReadonlySet<string>,
): ReadonlyMap<string, Buffer> => {
  if (job === null || items.size === 0) return new Map();
  const entries = extractLog(job.directory.root, job.view.epoch, ({ item }) => items.has(item));
  return new Map(lastErrors(entries));
};

/**
 * A command that succeeded without output has no record, so its standard error is only in the logs.
 * Resolves to its size and digest, by item.
 */
export const writeErrorsFromLogs = async (
  dir: string | null,
  guard: ExportGuard,
  places: ReadonlyMap<string, { readonly path: string; readonly isRepair: boolean }>,
): Promise<ReadonlyMap<string, { readonly size: number; readonly digest: string }>> => {
  const written = new Map<string, { size: number; digest: string }>();
  if (places.size === 0) return written;
  const write = async ([item, bytes]: readonly [string, Buffer]): Promise<void> => {
    const place = places.get(item);
    written.set(item, { size: bytes.length, digest: digestOf({ bytes }) });
    if (place !== undefined) await guard.put(place.path, { bytes }, place.isRepair);
  };
  await forEachConcurrently(
    lastErrors(dir === null ? [] : await logEntriesOf(dir, places)),
    WRITES_AT_ONCE,
    write,
  );
  await forEachConcurrently(places.keys(), WRITES_AT_ONCE, async (item) => {
    if (!written.has(item)) await write([item, Buffer.alloc(0)]);
  });
  return written;
};
