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
 *
 * An edited script may use other helpers, which need not exist yet. So once a program has changed,
 * every poll searches for the programs again.
 */
import type { BigIntStats } from 'node:fs';
import { hashFileOrThrow } from '../../fs/content.ts';
import { isUnchanged } from '../../fs/file-stamp.ts';
import { statAsync } from '../../fs/input-calls.ts';
import { isAbsent, retryInputRead, throwIfUnknown } from '../../fs/presence.ts';
import { Batcher } from '../../../base/async/queues.ts';
import { ABSENT_PROGRAM, CHANGED_PROGRAM_DIGEST } from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { bytesOfText, escapeRawBytes, textOfBytes } from '../../../base/strings/bytes.ts';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/** A version of a program: its state during a period in which its file did not change. */
export interface ProgramVersion {
  readonly name: string;
  readonly path: Buffer;
  /** Null while the file is absent. */
  status: BigIntStats | null;
  /** The result of `digestOf`, which rejects after a file error. */
  readonly reading: Promise<string | null>;
  /** The same, but with CHANGED_PROGRAM_DIGEST in place of an error. */
  readonly sha256: Promise<string | null>;
  /** The file exists, but its read has failed or has overlapped a change. */
  hasFailed?: boolean;
}

/** How often `current` reads a program that changes during each read. */
const READS_MAX = 5;

/** Stats a program, and returns `last` if this user may not. Throws E_STORE after a file error. */
const statusAt = (path: Buffer, last: BigIntStats | null): Promise<BigIntStats | null> =>
  retryInputRead(() => statAsync(path)).catch((error: unknown) => {
    throwIfUnknown('cannot examine', textOfBytes(path), error);
    return isAbsent(error) ? null : last;
  });

/**
 * Hashes a program, whose stat result was `status`. Returns ABSENT_PROGRAM for an empty path (not
 * found in PATH), null if the file is forbidden, and CHANGED_PROGRAM_DIGEST if it vanished or
 * changed during the read. Throws E_STORE after a file error.
 */
const digestOf = async (path: Buffer, status: BigIntStats | null): Promise<string | null> => {
  if (path.length === 0) return ABSENT_PROGRAM;
  const found = await hashFileOrThrow(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true });
  if (found.kind !== 'content') return found.kind === 'unreadable' ? null : CHANGED_PROGRAM_DIGEST;
  const isStable = isUnchanged(status, await statusAt(path, status));
  return isStable ? found.sha256 : CHANGED_PROGRAM_DIGEST;
};

type ProgramFile = Pick<ProgramVersion, 'name' | 'path'>;

const versionAt = (
  { name, path }: ProgramFile,
  status: BigIntStats | null,
  reading = digestOf(path, status),
): ProgramVersion => {
  const sha256 = reading.catch(onFailure(CHANGED_PROGRAM_DIGEST)).then((digest) => {
    version.hasFailed = digest === CHANGED_PROGRAM_DIGEST && status?.isFile() === true;
    return digest;
  });
  const version: ProgramVersion = { name, path, status, reading, sha256 };
  return version;
};

/** Whether a version has been read and still describes its file. Throws E_STORE if that is unknown. */
const isCurrent = async (version: ProgramVersion): Promise<boolean> => {
  await Promise.all([version.reading, version.sha256]);
  const { path, status, hasFailed } = version;
  return hasFailed !== true && isUnchanged(status, await statusAt(path, status));
};

/** Returns `version` if it still describes its file, and otherwise a new one. */
const renewVersion = async (version: ProgramVersion): Promise<ProgramVersion> => {
  const { path, status: last } = version;
  // A poll does not stop the commands during an outage. A later one detects any change.
  const status = await statusAt(path, last).catch(onFailure(last));
  // A file whose read has failed is read again, although its status is the same.
  if (version.hasFailed === true || !isUnchanged(last, status)) return versionAt(version, status);
  version.status = status;
  return version;
};

const firstVersion = async (file: ProgramFile): Promise<ProgramVersion> =>
  versionAt(file, await statusAt(file.path, null).catch(onFailure(null)));

/**
 * Adds the `known` programs whose files are absent, because a command that ran without one is
 * outdated when it returns. They never lengthen the list, which must fit into a record.
 */
const withVanished = (
  found: readonly ProgramVersion[],
  known: readonly ProgramVersion[],
): ProgramVersion[] => {
  const vanished = known.filter(
    ({ name, status }) => status === null && !found.some((each) => each.name === name),
  );
  return [...found, ...vanished].slice(0, Math.max(found.length, known.length));
};

const readablePrograms = async (
  versions: readonly Pick<ProgramVersion, 'name' | 'sha256'>[],
): Promise<Program[]> => {
  const programs = await Promise.all(
    versions.map(async ({ name, sha256 }) => ({ name, sha256: await sha256 })),
  );
  return programs.filter((program): program is Program => program.sha256 !== null);
};

/** Maps each word that names a program to its path, or to '' if it is not found in PATH. */
export type FindPrograms = () => Promise<ReadonlyMap<string, string>>;

export class ProgramFileWatch {
  /** The versions as of the last poll. The array is replaced, never modified. */
  versions: readonly ProgramVersion[] = [];
  /** Resolves when the most recently requested poll has finished. */
  lastPoll: Promise<void>;
  private readonly findPrograms: FindPrograms;
  private readonly polls = new Batcher(() => this.update());
  private hasSearched = false;
  private hasSeenChange = false;

  constructor(findPrograms: FindPrograms) {
    this.findPrograms = findPrograms;
    this.lastPoll = this.poll();
  }

  /**
   * Checks the programs for changes. Resolves once a poll that started after this call has
   * finished.
   */
  poll(): Promise<void> {
    return (this.lastPoll = this.polls.add(''));
  }

  /**
   * Returns the programs as they are now, without those that are absent or forbidden. Throws
   * E_STORE if the content of another one is unknown, because a program that is left out counts as
   * unchanged.
   */
  async current(): Promise<Program[]> {
    for (let reads = 1; ; reads += 1) {
      await this.poll();
      const { versions } = this;
      const stale = versions[(await Promise.all(versions.map(isCurrent))).indexOf(false)];
      if (stale === undefined) {
        const programs = await readablePrograms(versions);
        return programs.filter(({ sha256 }) => sha256 !== CHANGED_PROGRAM_DIGEST);
      }
      if (reads === READS_MAX)
        throw new FlockstepError(
          'E_STORE',
          `cannot read ${stale.name}: it keeps changing; wait until it has been written`,
        );
    }
  }

  private async update(): Promise<void> {
    if (!this.hasSearched) {
      this.versions = await this.search([]);
      this.hasSearched = true;
      return;
    }
    const before = this.versions;
    const renewed = await Promise.all(before.map(renewVersion));
    this.hasSeenChange ||= renewed.some((version, at) => version !== before[at]);
    if (!this.hasSeenChange) return;
    try {
      this.versions = withVanished(await this.search(renewed), renewed);
    } catch (error) {
      // The helpers of a new version are unknown, so it counts as unread.
      this.versions = renewed.map((version, at) =>
        version === before[at]
          ? version
          : versionAt(version, version.status, Promise.reject(error)),
      );
    }
  }

  /**
   * Returns the versions of the programs that a search finds. It searches until all of them are
   * `known`. Each file's stat thus precedes the last search, and an edit that the search misses
   * shows in the next poll.
   */
  private async search(known: readonly ProgramVersion[]): Promise<ProgramVersion[]> {
    const files = [...(await this.findPrograms())].map(([name, file]) => ({
      name: escapeRawBytes(name),
      path: bytesOfText(file),
    }));
    const versionOf = ({ name, path }: ProgramFile): ProgramVersion | undefined =>
      known.find((version) => version.name === name && version.path.equals(path));
    const added = files.filter((file) => versionOf(file) === undefined);
    if (added.length === 0) return files.flatMap((file) => versionOf(file) ?? []);
    return this.search([...known, ...(await Promise.all(added.map(firstVersion)))]);
  }

  /**
   * Returns the readable programs that a command ran. `before` is the value of `versions` from
   * before the command started. A program that has changed or appeared since then gets
   * CHANGED_PROGRAM_DIGEST, because it is unknown which version the command ran.
   */
  since(before: readonly ProgramVersion[]): Promise<Program[]> {
    const now = this.versions;
    if (now === before) return readablePrograms(before);
    const unchanged = new Set(before.filter((version) => now.includes(version)));
    // If a program has changed, the result is outdated anyway, and new programs need no entry.
    const listed = unchanged.size === before.length ? now : before;
    return readablePrograms(
      listed.map((version) =>
        unchanged.has(version)
          ? version
          : { name: version.name, sha256: Promise.resolve(CHANGED_PROGRAM_DIGEST) },
      ),
    );
  }
}
