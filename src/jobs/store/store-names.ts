/** Concurrently lists the directories that hold result records and stored files. */
import { hash } from 'node:crypto';
import { callsFor, type FileCalls } from '../../host/fs/file-calls.ts';
import { modifiedUsOf } from '../../host/fs/file-stamp.ts';
import { yieldIfDue } from '../../host/fs/listing.ts';
import { FOLLOWING_FLAGS, isAbsent, withOpened } from '../../host/fs/read.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { PYTHON_FOLDER } from '../../base/records/items/python-call.ts';
import { isTableName, outputLayout } from '../../base/records/output-layout.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { lanesFor } from '../../host/fs/lanes.ts';

const FOLDER_NAME = /^[0-9a-f]{2}$/;

const namesIn = (calls: FileCalls, path: string): Promise<string[]> =>
  calls.readdir(path).then(
    (names) => names.sort(),
    (error: unknown) => {
      if (isAbsent(error)) return [];
      throw error;
    },
  );

/**
 * Returns a file's size and modification time. The file is opened because only that forces an NFS
 * client to fetch fresh attributes.
 */
const stampOf = async (calls: FileCalls, path: string): Promise<string> => {
  const status = await withOpened(calls, path, FOLLOWING_FLAGS, calls.fstat);
  return `${status.size} ${modifiedUsOf(status)}`;
};

/**
 * Calls `onDirectory` with the names in each directory. Resolves to a digest that changes when a
 * file is added or removed, or a result table is written to or truncated. Resolves to null if a
 * file operation failed; the error is reported when the caller accesses that directory or table
 * itself. `results/` is skipped unless `listsRecords` is true.
 */
export const listStore = async (
  output: string,
  onFolder: (folder: string, names: readonly string[]) => void = () => undefined,
  listsRecords = true,
): Promise<string | null> => {
  const calls = callsFor(output);
  const digestAt = async (path: string): Promise<string> => {
    if (path.endsWith('.jsonl')) return stampOf(calls, `${output}/${path}`);
    const names = await namesIn(calls, `${output}/${path}`);
    onFolder(path, names);
    return hash('sha256', names.join('/'));
  };
  const below = async (folder: string): Promise<string[]> =>
    (await namesIn(calls, `${output}/${folder}`))
      .filter((name) => FOLDER_NAME.test(name) || isTableName(name))
      .map((name) => `${folder}/${name}`);
  let isWhole = true;
  const noteFailure = (error: unknown): [] => {
    ignoreFailure(error);
    isWhole = false;
    return [];
  };
  const tops = listsRecords ? [outputLayout.results, outputLayout.files] : [outputLayout.files];
  const found = await Promise.all(tops.map((folder) => below(folder).catch(noteFailure)));
  const paths = [PYTHON_FOLDER, ...found.flat()];
  const digests: unknown[] = [];
  await forEachConcurrently(paths, lanesFor(calls), async (path, at) => {
    digests[at] = await digestAt(path).catch(noteFailure);
    await yieldIfDue();
  });
  return isWhole ? hash('sha256', JSON.stringify([paths, digests])) : null;
};
