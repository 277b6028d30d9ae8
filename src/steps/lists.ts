/** Lists that are too long for a record: lines of JSON among the job's inputs, named by their digest. */
import { dirname } from 'node:path';
import type { RealDirectory } from '../fs/directory.ts';
import { contentDigest } from '../records/content.ts';
import { layout } from '../records/layout.ts';
import { linesOfTable } from '../records/result.ts';

const LIST_BYTES_MAX = 2 ** 30;

export interface ListPlace {
  readonly directory: RealDirectory;
  readonly epoch: string;
}

/** Resolves to the digest. A dry run has no place, and stores nothing. */
export const storeList = async (
  place: ListPlace | null,
  entries: Iterable<object>,
): Promise<string> => {
  const bytes = Buffer.concat(
    Array.from(entries, (entry) => Buffer.from(`${JSON.stringify(entry)}\n`)),
  );
  const digest = contentDigest(bytes);
  if (place === null) return digest;
  const path = layout.input(place.epoch, digest);
  await place.directory.makeDirectory(dirname(path));
  await place.directory.createOnce(path, bytes, { maxBytes: LIST_BYTES_MAX });
  return digest;
};

/** Null if the list is not visible here, or is damaged. */
export const readList = <T>(
  { directory, epoch }: ListPlace,
  digest: string,
): Iterable<T> | null => {
  const path = layout.input(epoch, digest);
  for (const folder of [layout.inputs(epoch), dirname(path)]) directory.listFresh(folder);
  const bytes = directory.readFresh(path, LIST_BYTES_MAX);
  if (bytes === null || contentDigest(bytes) !== digest) return null;
  return (function* () {
    for (const line of linesOfTable(bytes)) yield JSON.parse(Buffer.from(line).toString()) as T;
  })();
};
