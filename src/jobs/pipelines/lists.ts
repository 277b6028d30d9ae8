/**
 * Stores the long lists of a pipeline step, such as the members of a --group-by group or the files
 * of a `--with` directory. Each is a JSON Lines file in the job's inputs directory, named by its
 * digest, so other records need to hold only that digest.
 */
import { dirname } from 'node:path';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { readWholeFile, refreshNamesAsync } from '../../host/fs/read.ts';
import { contentDigest } from '../../base/records/content.ts';
import { layout } from '../../base/records/layout.ts';
import { linesOfTable } from '../../base/records/result.ts';

const LIST_BYTES_MAX = 2 ** 30;

export interface StepStorage {
  readonly directory: RealDirectory;
  readonly epoch: string;
}

/**
 * Stores the list and resolves to its digest. In a dry run, `storage` is null and nothing is
 * written.
 */
export const storeList = async (
  storage: StepStorage | null,
  entries: Iterable<object>,
): Promise<string> => {
  const bytes = Buffer.concat(
    Array.from(entries, (entry) => Buffer.from(`${JSON.stringify(entry)}\n`)),
  );
  const digest = contentDigest(bytes);
  if (storage === null) return digest;
  const path = layout.input(storage.epoch, digest);
  await storage.directory.makeDirectory(dirname(path));
  const create = () => storage.directory.createOnce(path, bytes, { maxBytes: LIST_BYTES_MAX });
  const found = await create();
  // Replace a damaged copy, which would otherwise make its items fail in every later run.
  if (found.outcome === 'exists' && !bytes.equals(found.bytes)) {
    await storage.directory.remove(path);
    await create();
  }
  return digest;
};

/** Null if the list is not visible here, or is damaged. */
export const readStepList = async <T>(
  { directory, epoch }: StepStorage,
  digest: string,
): Promise<Iterable<T> | null> => {
  const path = layout.input(epoch, digest);
  for (const parent of [layout.inputs(epoch), dirname(path)])
    await refreshNamesAsync(directory.hostPath(parent));
  const bytes = await readWholeFile(directory.hostPath(path), LIST_BYTES_MAX);
  if (bytes === null || contentDigest(bytes) !== digest) return null;
  return (function* () {
    for (const line of linesOfTable(bytes)) yield JSON.parse(Buffer.from(line).toString()) as T;
  })();
};
