/**
 * Tracks the files of a command's programs while a master runs, and rehashes a file only when its
 * stat result changes.
 *
 * A stat is sufficient even on NFS: opening a program makes the client revalidate its attributes,
 * so a later stat on this host shows a version at least as new as the one that the command ran.
 * Times are only compared for equality, so clock skew is irrelevant.
 *
 * Guarantee: a command is recorded as having run a version only if the file's stat result was the
 * same before it started and after it ended. Even an edit that was reverted in between changes that
 * result.
 */
import type { BigIntStats } from 'node:fs';
import { hashFile, isUnknown, readErrorOf } from '../../fs/content.ts';
import { isUnchanged } from '../../fs/file-stamp.ts';
import { statAsync } from '../../fs/input-calls.ts';
import { isAbsent, isServerError, retryInputRead } from '../../fs/presence.ts';
import { Batcher } from '../../../base/async/queues.ts';
import { ABSENT_PROGRAM, CHANGED_PROGRAM_DIGEST } from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { bytesOfText, escapeRawBytes, textOfBytes } from '../../../base/strings/bytes.ts';
import { storeError, type FlockstepError } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

/** A version of a program: its state during a period in which its file did not change. */
export interface ProgramVersion {
  readonly name: string;
  readonly path: Buffer;
  /** Null while the file is absent. */
  status: BigIntStats | null;
  /** The file's digest, or null if this host cannot read it. */
  readonly sha256: Promise<string | null>;
  hasFailed?: boolean;
  /** The file error that has prevented the read, if any. */
  readError?: FlockstepError;
}

/**
 * Stats a program. During a file system outage it returns `last`, and a later poll detects any
 * change.
 */
const statusAt = (
  path: Buffer,
  last: BigIntStats | null,
  onError?: (error: FlockstepError) => void,
): Promise<BigIntStats | null> =>
  retryInputRead(() => statAsync(path)).catch((error: unknown) => {
    ignoreFailure(error);
    if (isServerError(error)) onError?.(storeError('cannot examine', textOfBytes(path), error));
    return isAbsent(error) ? null : last;
  });

/**
 * Hashes a program, whose stat result was `status`. Returns ABSENT_PROGRAM for an empty path (not
 * found in PATH), null if the file is forbidden, and CHANGED_PROGRAM_DIGEST if it vanished,
 * changed or failed during the read.
 */
const digestOf = async (
  path: Buffer,
  status: BigIntStats | null,
  onError: (error: FlockstepError) => void,
): Promise<string | null> => {
  if (path.length === 0) return ABSENT_PROGRAM;
  const found = await hashFile(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true });
  if (found.kind === 'content') {
    const isStable = isUnchanged(status, await statusAt(path, status));
    return isStable ? found.sha256 : CHANGED_PROGRAM_DIGEST;
  }
  if (found.kind !== 'unreadable') return CHANGED_PROGRAM_DIGEST;
  if (!isUnknown(found)) return null;
  onError(readErrorOf(path, found));
  return CHANGED_PROGRAM_DIGEST;
};

const versionAt = (name: string, path: Buffer, status: BigIntStats | null): ProgramVersion => {
  const noteError = (error: FlockstepError): void => void (version.readError = error);
  const sha256 = digestOf(path, status, noteError).then((digest) => {
    version.hasFailed = digest === CHANGED_PROGRAM_DIGEST && status?.isFile() === true;
    return digest;
  });
  const version: ProgramVersion = { name, path, status, sha256 };
  return version;
};

export class ProgramFileWatch {
  /** The versions as of the last poll. The array is replaced, never modified. */
  versions: readonly ProgramVersion[] = [];
  /** Resolves when the most recently requested poll has finished. */
  lastPoll: Promise<void>;
  private readonly files: Promise<ReadonlyMap<string, string>>;
  /** A file error that has kept the last poll from examining a program. */
  private pollError: FlockstepError | undefined;
  private readonly polls = new Batcher(() => this.update());

  /**
   * `files` maps each word that names a program to its path, or to '' if the program is not found
   * in PATH.
   */
  constructor(files: Promise<ReadonlyMap<string, string>>) {
    this.files = files;
    this.lastPoll = this.poll();
  }

  /**
   * Checks the programs for changes. Resolves once a poll that started after this call has
   * finished.
   */
  poll(): Promise<void> {
    return (this.lastPoll = this.polls.add(''));
  }

  /** Throws if a file error has hidden the current version of a program from the last poll. */
  async throwIfUnknown(): Promise<void> {
    const { versions, pollError } = this;
    await Promise.all(versions.map(({ sha256 }) => sha256));
    const error = pollError ?? versions.find(({ readError }) => readError)?.readError;
    if (error !== undefined) throw error;
  }

  private async update(): Promise<void> {
    const errors: FlockstepError[] = [];
    const now = [...(await this.files)].map(async ([name, file], at) => {
      const version = this.versions[at];
      const path = version?.path ?? bytesOfText(file);
      const status = await statusAt(path, version?.status ?? null, (error) => errors.push(error));
      // A file whose read has failed is read again, although its status is the same.
      const isUnread = version?.hasFailed === true;
      if (version === undefined || isUnread || !isUnchanged(version.status, status))
        return versionAt(escapeRawBytes(name), path, status);
      version.status = status;
      return version;
    });
    this.versions = await Promise.all(now);
    [this.pollError] = errors;
  }

  /**
   * Returns the program versions that a command ran. `before` is the value of `versions` from
   * before the command started. A program that has changed since then gets CHANGED_PROGRAM_DIGEST,
   * because it is unknown which version ran.
   */
  async since(before: readonly ProgramVersion[]): Promise<Program[]> {
    const { versions } = this;
    const run = await Promise.all(
      before.map(async (version, at) => ({
        name: version.name,
        sha256: version === versions[at] ? await version.sha256 : CHANGED_PROGRAM_DIGEST,
      })),
    );
    return run.filter((program): program is Program => program.sha256 !== null);
  }
}
