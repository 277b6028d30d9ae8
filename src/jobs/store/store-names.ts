/** Concurrently lists the directories that hold result records and stored files. */
import { hash } from 'node:crypto';
import { callsFor, type FileCalls } from '../../host/fs/file-calls.ts';
import { modifiedUsOf } from '../../host/fs/file-stamp.ts';
import { yieldIfDue } from '../../host/fs/listing.ts';
import { FOLLOWING_FLAGS, withOpened } from '../../host/fs/read.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { PYTHON_DIRECTORY } from '../../base/records/items/python-call.ts';
import { isTableName, outputLayout } from '../../base/records/output-layout.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { lanesFor } from '../../host/fs/lanes.ts';
import { isAbsent } from '../../host/fs/presence.ts';

const DIRECTORY_NAME = /^[0-9a-f]{2}$/;

const listSorted = (calls: FileCalls, path: string): Promise<string[]> =>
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
const readSizeAndTime = async (calls: FileCalls, path: string): Promise<string> => {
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
  onDirectory: (directory: string, names: readonly string[]) => void = () => undefined,
  listsRecords = true,
): Promise<string | null> => {
  const calls = callsFor(output);
  const digestAt = async (path: string): Promise<string> => {
    if (path.endsWith('.jsonl')) return readSizeAndTime(calls, `${output}/${path}`);
    const names = await listSorted(calls, `${output}/${path}`);
    onDirectory(path, names);
    return hash('sha256', names.join('/'));
  };
  const listSubdirectoriesAndTables = async (directory: string): Promise<string[]> =>
    (await listSorted(calls, `${output}/${directory}`))
      .filter((name) => DIRECTORY_NAME.test(name) || isTableName(name))
      .map((name) => `${directory}/${name}`);
  let isComplete = true;
  const noteFailure = (error: unknown): [] => {
    ignoreFailure(error);
    isComplete = false;
    return [];
  };
  const topDirectories = listsRecords
    ? [outputLayout.results, outputLayout.files]
    : [outputLayout.files];
  const found = await Promise.all(
    topDirectories.map((directory) => listSubdirectoriesAndTables(directory).catch(noteFailure)),
  );
  const paths = [PYTHON_DIRECTORY, ...found.flat()];
  const digests: unknown[] = [];
  await forEachConcurrently(paths, lanesFor(calls), async (path, at) => {
    digests[at] = await digestAt(path).catch(noteFailure);
    await yieldIfDue();
  });
  return isComplete ? hash('sha256', JSON.stringify([paths, digests])) : null;
};
