/**
 * Creates a file exactly once, by link(2) from a complete temporary file.
 *
 * A name never holds more than one content, and a reader finds all of it or nothing. The outcome is
 * decided by reading the name afterwards, never by an error, because a call whose reply was lost
 * reports a failure although it succeeded:
 *
 *   client                              server
 *   link tmp/x -> views/2.json   ->     done; the reply is lost
 *   link again (retransmitted)   ->     EEXIST
 *   read views/2.json            ->     our own bytes: created
 *
 * Two callers with equal bytes therefore both get 'created'.
 *
 * Where links are refused, the file is created with O_EXCL. A reader may then briefly find it empty
 * or half written, and a creator that dies leaves it so.
 */
import { link, linkSync } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import {
  boundedText,
  errnoOf,
  FlockstepError,
  isFlockstepError,
  storeErrnoOf,
  storeError,
} from '../../base/errors/errors.ts';
import type { CreateOnceOutcome } from '../../base/ports/directory.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import {
  DAMAGE_TIMEOUT_MS,
  OWN_NAME_TIMEOUT_MS,
  RECORD_BYTES_MAX,
} from '../../base/records/limits.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import {
  fsyncDirectory,
  BLOCKING_WRITE_BYTES_MAX,
  unlinkQuietly,
  writeNewFile,
  unlinkQuietlySync,
} from './durable.ts';
import { blockingCalls, callsFor } from './file-calls.ts';
import { readWholeFile, refreshNames } from './read.ts';
import type { Batcher } from '../../base/async/queues.ts';
import { doublingPauses } from '../../base/async/waiting.ts';

const linkAsync = promisify(link);

/** These errnos mean that the file system has no hard links, or none across directories. */
export const LINK_REFUSED: ReadonlySet<string> = new Set([
  'EPERM',
  'ENOTSUP',
  'EOPNOTSUPP',
  'ENOSYS',
  'EMLINK',
  'EXDEV',
]);

/** How long to poll for our own content after a failed call, in case only its reply was lost. */
const LOST_REPLY_MS = 50;
const POLL_MS_MAX = 100;

/** Reading a newly published name may briefly fail with these errnos (SMB: EINVAL, EACCES). */
const TRANSIENT_ERRNOS: ReadonlySet<string | null> = new Set([
  'EINVAL',
  'EACCES',
  'EBUSY',
  'EAGAIN',
]);

export interface CreateOnceRequest {
  /** Directory for the temporary file, on the same file system as `target`. */
  readonly temporaryDirectory: string;
  /** The temporary name is this prefix and random hex digits. Default: ''. */
  readonly temporaryPrefix?: string;
  readonly target: string;
  readonly bytes: Uint8Array;
  /** Default true: data and name are synced before the promise resolves. */
  readonly durable?: boolean;
  /**
   * True if no other process uses this name. The file is then created with O_EXCL, without a
   * temporary file, and is not read back if all calls succeeded. Takes effect only with
   * `durable: false`.
   */
  readonly alone?: boolean;
  /**
   * On a file system without hard links, leaves a complete file in place if its sync fails, because
   * readers may already have acted on it.
   */
  readonly staysIfWhole?: boolean;
  /**
   * True if this process is creating or removing other files concurrently. Blocking calls are then
   * avoided on a network file system, where their delays would add up and stall the event loop.
   */
  readonly overlaps?: boolean;
  /** The maximum size to read back if another writer created the file. */
  readonly maxBytes?: number;
  /**
   * Lets files that are created concurrently in one directory share a single sync of that
   * directory. Without it, each call does its own sync.
   */
  readonly directorySync?: Batcher;
}

const NEWLINE = 0x0a;

/**
 * Guesses whether a competing writer has finished writing `found`. The content must be non-empty
 * and, if our own content ends in a newline, must end in one too.
 */
const seemsComplete = (found: Uint8Array, ours: Uint8Array): boolean =>
  found.length > 0 && (ours.at(-1) !== NEWLINE || found.at(-1) === NEWLINE);

/**
 * Decides the outcome by the target's content. `publishError` is the error of the publishing call,
 * or null if that call succeeded.
 */
const readBackOutcome = async (
  request: CreateOnceRequest,
  publishError: unknown | null,
  viaLink: boolean,
): Promise<CreateOnceOutcome> => {
  const { target, bytes } = request;
  const maxBytes = Math.max(request.maxBytes ?? RECORD_BYTES_MAX, bytes.length);
  const mayBeThere = publishError === null || errnoOf(publishError) === 'EEXIST';
  const sinceMs = performance.now();
  let previousContent: Uint8Array | null = null;
  const nextPauseMs = doublingPauses(1, POLL_MS_MAX);
  const calls = usesBlockingCalls(request) ? blockingCalls : callsFor(target);
  for (;;) {
    let transientError: unknown;
    const found = await readWholeFile(target, maxBytes, calls).catch((error: unknown) => {
      if (!TRANSIENT_ERRNOS.has(storeErrnoOf(error))) throw error;
      transientError = error;
      return null;
    });
    if (found !== null) {
      if (Buffer.compare(found, bytes) === 0) return { outcome: 'created' };
      // A linked file is complete from the start. A file created directly may still be growing, so
      // it must read the same twice in a row.
      const stable =
        viaLink || (previousContent !== null && Buffer.compare(previousContent, found) === 0);
      if (seemsComplete(found, bytes) && stable) return { outcome: 'exists', bytes: found };
    }
    // Choose how long to keep polling. A non-empty file is given time for its writer to finish. A
    // missing or empty file is given time to become visible, which may take longer if another
    // client created it.
    const absentMs = publishError === null ? OWN_NAME_TIMEOUT_MS : VISIBILITY_TIMEOUT_MS;
    const timeoutMs = (found?.length ?? 0) > 0 ? DAMAGE_TIMEOUT_MS : absentMs;
    if (performance.now() - sinceMs >= (mayBeThere ? timeoutMs : LOST_REPLY_MS)) {
      // The file's writer left it incomplete. The caller reports it as damaged.
      if (found !== null) return { outcome: 'exists', bytes: found };
      const cause =
        publishError ??
        transientError ??
        new FlockstepError(
          'E_STORE',
          boundedText(`${target} was written but cannot be read back`),
          { details: { operation: 'publish', path: target, errno: 'unknown' } },
        );
      throw storeError('publish', target, cause);
    }
    previousContent = found;
    await delay(nextPauseMs());
    refreshNames(dirname(target));
  }
};

/**
 * True for a small file that need not be durable, which is published synchronously. Other masters
 * are waiting for the file or for a lock that the caller holds, and a trip through the thread pool
 * costs more than the call itself.
 */
const usesBlockingCalls = (request: CreateOnceRequest): boolean =>
  request.durable === false &&
  request.bytes.length <= BLOCKING_WRITE_BYTES_MAX &&
  (request.overlaps !== true || callsFor(request.target).isQuick);

const discard = async (request: CreateOnceRequest, temporary: string): Promise<void> => {
  if (usesBlockingCalls(request)) unlinkQuietlySync(temporary);
  else await unlinkQuietly(temporary);
};

/**
 * Writes the temporary file. Its name is random, so EEXIST means that our own creation succeeded
 * but the reply was lost. That file is removed, and another name is tried.
 */
const writeTemporary = async (request: CreateOnceRequest): Promise<string> => {
  const { durable = true, overlaps = false } = request;
  for (let attempt = 0; ; attempt++) {
    const name = `${request.temporaryPrefix ?? ''}${randomBytes(16).toString('hex')}`;
    const path = `${request.temporaryDirectory}/${name}`;
    try {
      await writeNewFile(path, request.bytes, { durable, overlaps });
      return path;
    } catch (error) {
      if (storeErrnoOf(error) !== 'EEXIST' || attempt === 3) throw error;
      await unlinkQuietly(path);
    }
  }
};

/**
 * Tests whether the temporary file is gone by unlinking it. Unlike a stat, this asks the server,
 * whereas the cache may still show a file that another client removed.
 */
const wasRemoved = (temporary: string): Promise<boolean> =>
  unlink(temporary).then(
    () => false,
    (error: unknown) => errnoOf(error) === 'ENOENT',
  );

/**
 * Links the temporary file to the target, and determines the outcome. Returns null if the temporary
 * file was removed before it was linked.
 */
const publishByLink = async (
  request: CreateOnceRequest,
  temporary: string,
): Promise<CreateOnceOutcome | null> => {
  try {
    if (usesBlockingCalls(request)) linkSync(temporary, request.target);
    else await linkAsync(temporary, request.target);
  } catch (error) {
    if (LINK_REFUSED.has(errnoOf(error) ?? '')) return publishByCreation(request);
    if (errnoOf(error) === 'ENOENT' && (await wasRemoved(temporary))) return null;
    return readBackOutcome(request, error, true);
  }
  return readBackOutcome(request, null, true);
};

/**
 * Creates the target directly, for file systems without hard links. A failed write removes the
 * half-written file.
 */
const publishByCreation = async (request: CreateOnceRequest): Promise<CreateOnceOutcome> => {
  try {
    await writeNewFile(request.target, request.bytes, {
      ...request,
      durable: request.durable ?? true,
    });
  } catch (error) {
    const taken = isFlockstepError(error) && error.details.errno === 'EEXIST';
    if (!taken) throw error;
    return readBackOutcome(request, error.cause, false);
  }
  // If no other process uses the name and every call succeeded, reading back would add nothing.
  return request.alone === true ? { outcome: 'created' } : readBackOutcome(request, null, false);
};

/** Publishes `bytes` under `target` if and only if the name is free. */
export const createOnceAt = async (request: CreateOnceRequest): Promise<CreateOnceOutcome> => {
  if (request.alone === true && request.durable === false) return publishByCreation(request);
  const temporary = await writeTemporary(request);
  let removal: Promise<void> | undefined;
  try {
    const outcome = await publishByLink(request, temporary);
    removal = discard(request, temporary);
    // This process stalled for so long that `gc` or the root master removed its temporary file as a
    // leftover. Start over.
    if (outcome === null) return await createOnceAt(request);
    if (isFaultInjected('no-name-sync')) return outcome;
    // Another writer's record must also be durable before we act on it.
    if (request.durable ?? true) {
      const parent = dirname(request.target);
      await (request.directorySync ? request.directorySync.add(parent) : fsyncDirectory(parent));
    }
    return outcome;
  } finally {
    await (removal ?? discard(request, temporary));
  }
};
