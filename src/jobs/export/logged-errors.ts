/** Reads and exports stderr output that is stored only in the job's logs. */
import { exportDigestOf, type ExportGuard } from './guard.ts';
import { findJob, type JobReader } from '../reader/open.ts';
import { extractLog } from '../reader/logs/log-reader.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';

/** Standard error of the last execution of each item. */
function* lastStderrOfItems(
  job: JobReader | null,
  items: Pick<ReadonlySet<string>, 'has' | 'size'>,
): Generator<readonly [string, Buffer]> {
  if (job === null || items.size === 0) return;
  const entries = extractLog(job.directory.root, job.view.epoch, ({ item }) => items.has(item));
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

/** Returns the logged stderr of these items. Items that are not in the logs are omitted. */
export const readLoggedErrors = (
  job: JobReader | null,
  items: ReadonlySet<string>,
): ReadonlyMap<string, Buffer> => new Map(lastStderrOfItems(job, items));

/**
 * Exports stderr from the logs in the coordination directory `dir`. A command that succeeds without
 * other output has no result record, so the logs hold the only copy. `destinations` gives the
 * arguments of `ExportGuard.put` for each item. An item that is not in the logs gets an empty file.
 * Resolves to each item's stderr size and digest.
 */
export const writeErrorsFromLogs = async (
  dir: string | null,
  guard: ExportGuard,
  destinations: ReadonlyMap<string, { readonly path: string; readonly isRepair: boolean }>,
): Promise<ReadonlyMap<string, { readonly size: number; readonly digest: string }>> => {
  const written = new Map<string, { size: number; digest: string }>();
  if (destinations.size === 0) return written;
  const write = async ([item, bytes]: readonly [string, Buffer]): Promise<void> => {
    const destination = destinations.get(item);
    written.set(item, { size: bytes.length, digest: exportDigestOf({ bytes }) });
    if (destination !== undefined)
      await guard.put(destination.path, { bytes }, destination.isRepair);
  };
  const job = dir === null ? null : await findJob(dir);
  await forEachConcurrently(lastStderrOfItems(job, destinations), guard.tree.lanes, write);
  await forEachConcurrently(destinations.keys(), guard.tree.lanes, async (item) => {
    if (!written.has(item)) await write([item, Buffer.alloc(0)]);
  });
  return written;
};
