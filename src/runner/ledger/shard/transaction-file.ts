/**
 * Creates a transaction's file. A failed attempt is retried with the same bytes, which is safe
 * because they include a unique nonce. Resolves to null if the log has advanced past this number in
 * the meantime.
 *
 * One cause of failure is a segment (a directory of transactions) that this client cannot see yet:
 *
 * 1. Writer A creates a segment, and writes transaction n, which refers to it.
 * 2. Writer B, on another client, reads n and links n+1 in the new segment. It gets ENOENT.
 *
 * Another is a segment that was removed. That can happen as soon as two snapshots cover it, even if
 * some writer has not read it:
 *
 * 1. Writer A, which rarely uses this shard, prepares n.
 * 2. Writer B writes n … n+3000 and two snapshots, and removes the segment of n.
 * 3. A links n, and gets ENOENT, or EEXIST with no file to read back.
 * 4. A loads the snapshot and prepares its requests again.
 */
import { FlockstepError, isFlockstepError, storeErrnoOf } from '../../../base/errors/errors.ts';
import type { CreateOnceOutcome, SharedDirectory } from '../../../base/ports/directory.ts';
import { TRANSACTION_BYTES_MAX } from '../../../base/records/limits.ts';
import type { LedgerContext } from '../types.ts';
import { wasRetried, withRetry } from '../../../base/async/retry-policy.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

/** The attempt limit, except for ENOENT, which is retried until the visibility timeout. */
const ATTEMPTS_MAX = 3;
const PAUSE_MS = 20;
const PAUSE_MS_MAX = 100;

/** Adds advice to the error if the segment has not become visible. */
const withSegmentRemedy = (
  error: unknown,
  directory: SharedDirectory,
  segment: string,
): unknown => {
  if (!isFlockstepError(error) || storeErrnoOf(error) !== 'ENOENT') return error;
  const remedy =
    `If ${directory.hostPath(segment)} is missing because a copy or a cleanup dropped empty ` +
    'directories, create it with mkdir. Otherwise, check the file server, or restore the job from ' +
    'a backup. Then run the same command again.';
  const details = { ...error.details, remedy };
  return new FlockstepError(error.code, error.message, { details, cause: error.cause });
};

export const createTransaction = async (
  { ports, ended, visibilityTimeoutMs }: LedgerContext,
  transaction: {
    readonly path: string;
    readonly bytes: Uint8Array;
    /**
     * The segment's directory. It is listed before a retry, to clear any failed lookup that the
     * file system client has cached.
     */
    readonly segmentPath: string;
    /**
     * Whether a transaction with this number has been applied in the meantime, from this writer or
     * another.
     */
    readonly isDecided: () => boolean;
    /** Lists the shard's directory, and loads a newer snapshot if there is one. */
    readonly loadNewerSnapshot: () => Promise<unknown>;
  },
): Promise<CreateOnceOutcome | null> => {
  const { directory, clock } = ports;
  const { path, bytes, segmentPath, isDecided, loadNewerSnapshot } = transaction;
  const untilMs = clock.now() + visibilityTimeoutMs;
  for (let attempt = 1; ; attempt++) {
    try {
      return await directory.createOnce(path, bytes, {
        durable: true,
        mayBeRetired: true,
        maxBytes: TRANSACTION_BYTES_MAX,
      });
    } catch (error) {
      ignoreFailure(error);
      if (isDecided()) return null;
      // The directory has already retried this error for as long as its policy allows.
      if (wasRetried(directory, error)) throw withSegmentRemedy(error, directory, segmentPath);
      const isStoreError = isFlockstepError(error) && error.code === 'E_STORE';
      const mayKeepWaiting = clock.now() < untilMs && ended() === null;
      const isSegmentInvisible = isStoreError && error.details.errno === 'ENOENT' && mayKeepWaiting;
      await loadNewerSnapshot();
      if (isDecided()) return null;
      if (!isSegmentInvisible && !(isStoreError && attempt < ATTEMPTS_MAX))
        throw withSegmentRemedy(error, directory, segmentPath);
      await clock.sleep(Math.min(PAUSE_MS * attempt, PAUSE_MS_MAX));
      if (isSegmentInvisible) await withRetry(directory, () => directory.listFresh(segmentPath));
    }
  }
};
