/**
 * Reads sealed records (JSON files that include their own digest) by name. On a shared file system,
 * a new file may become visible late or appear empty at first, so these functions wait for a
 * bounded time. If a record stays unreadable, they throw E_RECORD instead of skipping it.
 */
import { FlockstepError, hasCode } from '../errors/errors.ts';
import {
  openRecord,
  type Opened,
  type RecordKind,
  ABSENT,
  decodeRecordFault,
  isUnknownFormat,
} from '../records/envelope.ts';
import { DAMAGE_TIMEOUT_MS, RECORD_BYTES_MAX } from '../records/limits.ts';
import { VISIBILITY_TIMEOUT_MS } from '../records/timing.ts';
import type { Clock } from '../ports/clock.ts';
import type { SharedDirectory } from '../ports/directory.ts';
import { withRetry } from './retry-policy.ts';
import { layout } from '../records/layout.ts';

const RETRY_MS = 20;

/** The advice for a record that has been deleted and has no second copy. */
export const PURGE_REMEDY =
  'remove the coordination directory (.flockstep) to start over. If you remove it, ' +
  '`flockstep results` can still read existing results, but the next run repeats ' +
  'every item and may overwrite output that you have edited';

export const anotherReleaseText = (reason: string): string =>
  'it was written by another release of flockstep, probably a newer one. Upgrade ' +
  `flockstep, or use another directory (${reason})`;

/** Words the reason why a record was rejected for an error message. */
export const describeRecordFault = (reason: string): string =>
  decodeRecordFault(reason) === 'empty' ? 'the file is empty' : reason;

/**
 * Appends the remedy to the reason. A record from another release is not damaged, so it gets
 * different advice.
 */
export const withRemedy = (reason: string, remedy: string): string =>
  isUnknownFormat(reason)
    ? anotherReleaseText(reason)
    : `${describeRecordFault(reason)}; ${remedy}`;

const remedyFor = (path: string, reason: string): string => {
  if (decodeRecordFault(reason) === 'absent')
    return `it may have been purged. Restore it from a backup, or ${PURGE_REMEDY}`;
  // A job cannot resume without these files, so do not suggest moving them away. job.json records
  // where each shard of the ledger starts, and a job without any view counts as purged.
  return path.endsWith('/job.json') || path === layout.view(1)
    ? `restore it from a backup, or ${PURGE_REMEDY}`
    : 'move the file away, then run the same command again';
};

export const damagedRecord = (
  directory: SharedDirectory,
  path: string,
  reason: string,
): FlockstepError =>
  new FlockstepError(
    'E_RECORD',
    `cannot use ${directory.hostPath(path)}: ${withRemedy(reason, remedyFor(path, reason))}`,
    { details: { path, reason } },
  );

/** Reads a record once, without waiting. A missing record fails with the reason `ABSENT`. */
export const readRecordOnce = <T extends { digest: string }>(
  directory: SharedDirectory,
  path: string,
  kind: RecordKind<T>,
  maxBytes = RECORD_BYTES_MAX,
): Opened<T> => {
  const bytes = directory.readFresh(path, maxBytes);
  return bytes === null ? { ok: false, reason: ABSENT } : openRecord(bytes, kind);
};

/** Returns the record, the reason why it is invalid, or null if it is absent. */
export const readRecordOrReason = <T extends { digest: string }>(
  directory: Pick<SharedDirectory, 'readFresh'>,
  path: string,
  kind: RecordKind<T>,
  bytesMax = RECORD_BYTES_MAX,
): T | string | null => {
  try {
    const bytes = directory.readFresh(path, bytesMax);
    if (bytes === null) return null;
    const opened = openRecord(bytes, kind);
    return opened.ok ? opened.value : opened.reason;
  } catch (error) {
    if (hasCode(error, 'E_RECORD')) return error.message;
    throw error;
  }
};

export interface RecordWaitOptions {
  /** Called before each sleep. It can end the wait by throwing. */
  readonly meanwhile?: () => void;
  /** How long the file may be absent or empty. Default: VISIBILITY_TIMEOUT_MS. */
  readonly absentMs?: number;
  /** Default: RECORD_BYTES_MAX. */
  readonly maxBytes?: number;
}

export type ReadPorts = { readonly directory: SharedDirectory; readonly clock: Clock };

/**
 * Reads a record that is known to exist, because it appeared in a listing or a peer referred to it.
 * Waits until its name and content are visible on this host. For a record that may be removed in
 * the meantime, use `readUnlessRemoved`.
 */
export const readRecord = async <T extends { digest: string }>(
  ports: ReadPorts,
  path: string,
  kind: RecordKind<T>,
  waiting: RecordWaitOptions = {},
): Promise<T> => {
  const record = await pollRecord(ports, path, kind, { ...waiting, isRemovable: false });
  if (record === null) throw damagedRecord(ports.directory, path, ABSENT);
  return record;
};

/** Like `readRecord`, but returns null once the record is no longer listed. */
export const readUnlessRemoved = <T extends { digest: string }>(
  ports: ReadPorts,
  path: string,
  kind: RecordKind<T>,
  waiting: RecordWaitOptions = {},
): Promise<T | null> => pollRecord(ports, path, kind, { ...waiting, isRemovable: true });

const pollRecord = async <T extends { digest: string }>(
  { directory, clock }: ReadPorts,
  path: string,
  kind: RecordKind<T>,
  options: RecordWaitOptions & { readonly isRemovable: boolean },
): Promise<T | null> => {
  const { isRemovable, meanwhile, absentMs = VISIBILITY_TIMEOUT_MS } = options;
  const sinceMs = clock.now();
  const slash = path.lastIndexOf('/');
  for (;;) {
    const opened = await withRetry(directory, () =>
      readRecordOnce(directory, path, kind, options.maxBytes),
    );
    if (opened.ok) return opened.value;
    const fault = decodeRecordFault(opened.reason);
    const mayBeDelayed = fault === 'absent' || fault === 'empty';
    const timeoutMs = mayBeDelayed ? absentMs : DAMAGE_TIMEOUT_MS;
    if (clock.now() - sinceMs >= timeoutMs) throw damagedRecord(directory, path, opened.reason);
    meanwhile?.();
    await clock.sleep(RETRY_MS);
    // A fresh listing makes a client that has cached the name as absent ask the server again.
    const names = await listWithRetry(directory, path.slice(0, slash));
    const isListed = names.includes(path.slice(slash + 1));
    if (isRemovable && fault === 'absent' && !isListed) return null;
  }
};

/** Like `listFresh`, with retries. Returns an empty list if the directory does not exist. */
export const listWithRetry = async (
  directory: Pick<SharedDirectory, 'listFresh'>,
  path: string,
): Promise<string[]> => (await withRetry(directory, () => directory.listFresh(path))) ?? [];

/**
 * Like `listFresh`, but also finds a newly created directory that this host still has cached as
 * missing from an earlier lookup.
 */
export const listEvenIfNew = (
  directory: Pick<SharedDirectory, 'listFresh' | 'existsNow'>,
  path: string,
): string[] | null =>
  directory.listFresh(path) ??
  (directory.existsNow?.(path) === true ? directory.listFresh(path) : null);
