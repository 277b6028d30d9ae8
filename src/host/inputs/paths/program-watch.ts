/**
 * Follows the files of a command's programs while a master runs, and hashes one again only when its
 * status has changed.
 *
 * A mere stat suffices also on NFS: a command that opens a program makes the client revalidate its
 * attributes, so a later stat on this host shows a version at least as new as the command has seen.
 * Times are only compared for equality, so no clock matters.
 *
 * Guarantee: a command counts as having run a version only if the file had the same status before
 * its start and after its end. An edit that was taken back in between has changed that status.
 */
import type { BigIntStats } from 'node:fs';
import { hashFile } from '../../fs/content.ts';
import { isUnchanged } from '../../fs/file-stamp.ts';
import { statAsync } from '../../fs/input-calls.ts';
import { isAbsent } from '../../fs/read.ts';
import { Batcher } from '../../../base/async/queues.ts';
import { ABSENT_PROGRAM, UNKNOWN_VERSION } from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { bytesOfText, escapeRawBytes } from '../../../base/strings/bytes.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

/** One period in which the file of a program did not change. */
export interface ProgramVersion {
  readonly name: string;
  readonly path: Buffer;
  /** Null while the file is absent. */
  status: BigIntStats | null;
  /** Null if this host cannot read the file, and so cannot tell. */
  readonly sha256: Promise<string | null>;
}

/** An outage of the file system is no change, and a later look shows whether there was one. */
const statusAt = (path: Buffer, last: BigIntStats | null): Promise<BigIntStats | null> =>
  statAsync(path).catch((error: unknown) => {
    ignoreFailure(error);
    return isAbsent(error) ? null : last;
  });

const digestOf = async (path: Buffer, status: BigIntStats | null): Promise<string | null> => {
  if (path.length === 0) return ABSENT_PROGRAM;
  const found = await hashFile(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true });
  if (found.kind === 'unreadable') return null;
  const isWhole = found.kind === 'content' && isUnchanged(status, await statusAt(path, status));
  return isWhole ? found.sha256 : UNKNOWN_VERSION;
};

const versionAt = (name: string, path: Buffer, status: BigIntStats | null): ProgramVersion => ({
  name,
  path,
  status,
  sha256: digestOf(path, status),
});

export class ProgramWatch {
  /** As of the last look. A change replaces the array. */
  versions: readonly ProgramVersion[] = [];
  /** The last look that was asked for. */
  looked: Promise<void>;
  private readonly files: Promise<ReadonlyMap<string, string>>;
  private readonly looks = new Batcher(() => this.update());

  /** `files` maps each word that names a program to its file, which is '' if PATH lacks it. */
  constructor(files: Promise<ReadonlyMap<string, string>>) {
    this.files = files;
    this.looked = this.look();
  }

  /** Resolves after a look that begins after this call. */
  look(): Promise<void> {
    return (this.looked = this.looks.add(''));
  }

  private async update(): Promise<void> {
    const now = [...(await this.files)].map(async ([name, file], at) => {
      const version = this.versions[at];
      const path = version?.path ?? bytesOfText(file);
      const status = await statusAt(path, version?.status ?? null);
      if (version === undefined || !isUnchanged(version.status, status))
        return versionAt(escapeRawBytes(name), path, status);
      version.status = status;
      return version;
    });
    this.versions = await Promise.all(now);
  }

  /** The programs that a command has run, given the `versions` from before its start. */
  async since(before: readonly ProgramVersion[]): Promise<Program[]> {
    const { versions } = this;
    const run = await Promise.all(
      before.map(async (version, at) => ({
        name: version.name,
        sha256: version === versions[at] ? await version.sha256 : UNKNOWN_VERSION,
      })),
    );
    return run.filter((program): program is Program => program.sha256 !== null);
  }
}
