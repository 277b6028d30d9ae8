/**
 * Syncs the files that a command has written at a declared path. NFS reports lost data only to
 * `close` or `fsync`, and many programs ignore the former.
 *
 * A failed fsync is never retried, because the second one succeeds although the data is gone.
 * Nothing else may open the files first, because on Lustre any `close` clears the error.
 */
import { forEachConcurrently } from '../../../base/async/concurrency.ts';
import { storeError, type FlockstepError } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { pooledCalls } from '../../fs/file-calls.ts';
import { unlessUnreachable } from '../../fs/presence.ts';
import { FOLLOWING_FLAGS, withOpened } from '../../fs/read.ts';
import { withSyncSlot } from '../../fs/sync-slots.ts';
import { syncData } from '../../fs/user-files.ts';
import { FILES_AT_ONCE, isUnmodified } from './ownership.ts';
import { cachedLstat, pathIn, readTree, realPathOrNull, type Tree } from './trees.ts';

export interface SyncOutcome {
  /** The files whose data the kernel could not write. */
  readonly damaged: readonly string[];
  /** The first failure. It may also mean that a file could not be opened or listed. */
  readonly error: FlockstepError | null;
}

/** `before` is the tree at the start of the attempt. */
const listWrittenFiles = async (path: string, before: Tree): Promise<string[]> => {
  let tree = await readTree(path, cachedLstat);
  if (tree.files.get('.')?.isSymbolicLink() === true)
    tree = await readTree((await realPathOrNull(path)) ?? path, cachedLstat);
  return [...tree.files]
    .filter(([name, status]) => status.isFile() && !isUnmodified(before.files.get(name), status))
    .map(([name]) => pathIn(tree.root, name));
};

export const syncWrittenFiles = async (path: string, before: Tree): Promise<SyncOutcome> => {
  const damaged: string[] = [];
  let error: FlockstepError | null = null;
  const noteFailure = (operation: string, file: string, thrown: unknown): void => {
    ignoreFailure(thrown);
    error ??= storeError(operation, file, thrown);
  };
  const sync = (file: string): Promise<void> =>
    withOpened(pooledCalls, bytesOfText(file), FOLLOWING_FLAGS, (descriptor) =>
      syncData(descriptor).catch((thrown: unknown) => {
        damaged.push(file);
        noteFailure('sync', file, thrown);
      }),
    );
  try {
    await forEachConcurrently(await listWrittenFiles(path, before), FILES_AT_ONCE, async (file) => {
      await withSyncSlot(() => unlessUnreachable(file, () => sync(file)));
    });
  } catch (thrown) {
    noteFailure('cannot examine', path, thrown);
  }
  return { damaged, error };
};
