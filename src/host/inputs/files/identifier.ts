/**
 * Determines the content digest of an input file, and avoids reading the file if the job already
 * knows the digest. A file can change during the life of a job. Each distinct content that the job
 * has seen in it is called a version of that file.
 *
 * An item records the size, timestamp and inode number that its file had before it was read. While
 * these are unchanged, the content is assumed to be unchanged too. A timestamp is not recorded if
 * it is so recent that another write could fall in the same clock tick (file-clocks.ts); such a
 * file is read again next time.
 *
 * A very large file is `unhashed`: its content is not read, and it gets a substitute digest based
 * on its size and modification time. The exception is a file that the job has hashed before. It
 * keeps being identified by its real digest, because the substitute would make it a different item,
 * which would run again.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { fileStatus, hashFile, type ContentOptions } from '../../fs/content.ts';
import { fileStatusOf, type FileStatus } from '../../fs/file-stamp.ts';
import type { EnteredJob, KnownVersion, ItemToOpen } from '../../../base/ports/inputs.ts';
import type { ContentFacts, ContentRefusal } from '../../../base/ports/output-files.ts';
import { SerialQueue } from '../../../base/async/queues.ts';
import { isUnhashedContent, unhashedContent } from '../../../base/records/items/item-key.ts';
import { truncateToSeconds } from '../../../base/records/items/stamp.ts';
import { HASHED_BYTES_MAX } from '../../../base/records/limits.ts';
import { isOncePerContent, type IdentifiedContent } from './entry.ts';
import { FileClocks } from './file-clocks.ts';
import { detectStall } from './overlapping-reads.ts';
import { ReadingProgress } from './reading-progress.ts';

export interface IdentifierOptions {
  /** Larger files are refused. */
  readonly bytesMax: number;
  /**
   * True if the command uses the digest of its input, so that even very large files must be hashed.
   */
  readonly needsDigest?: boolean | undefined;
  /** If true, sizes and timestamps are not trusted (--rehash). */
  readonly rehash?: boolean | undefined;
  /** Default: HASHED_BYTES_MAX. */
  readonly hashedBytesMax?: number | undefined;
  /** For a dry run: a scan reads only this many files, and yields the others as `unhashed`. */
  readonly readFilesMax?: number;
  /**
   * A path that this process has just written, from which `FileClocks` learns the file server's
   * current time.
   */
  readonly justWritten?: string | undefined;
  /** Receives occasional progress messages while large files are read. */
  readonly progress?: ((text: string) => void) | undefined;
}

export interface InputFile {
  readonly name: string;
  readonly origin?: string | undefined;
  readonly path: string | Buffer;
  /** Receives the file's stat result when the file is opened. */
  readonly onStatus?: ContentOptions['onStatus'];
}

/** Operations for copying a file into the job's input store. */
export interface CopyOperations {
  readonly exists: (id: string) => Promise<boolean>;
  /**
   * Copies the file into the store. `isNew` means that the store is unlikely to have this content
   * already, so the file is copied without first being hashed to check.
   */
  readonly add: (
    options: Pick<ContentOptions, 'signal' | 'onRead'> & { readonly isNew?: boolean },
  ) => Promise<ContentFacts | ContentRefusal>;
}

type Identified = IdentifiedContent | ContentRefusal;

type Stamp = Required<Pick<IdentifiedContent, 'modifiedNs' | 'inode'>>;

/**
 * The inode is included because renaming a directory can replace the files at a path without
 * changing their timestamps.
 */
const stampOf = ({ changedNs, inode }: FileStatus): Stamp => ({
  modifiedNs: String(changedNs),
  inode: String(inode),
});

/**
 * A file up to this size is always read, which costs no more than recording and comparing its
 * timestamp.
 */
export const BLOCK_BYTES = 4096;
/**
 * Files of at least this size are read one at a time, unless a read stalls, so that the first item
 * can start early.
 */
export const SLOW_READ_BYTES = 1024 * 1024;
/**
 * Reading a file of at least this size takes so long that it is worth avoiding duplicate reads, for
 * example by first checking whether another master has just recorded its digest.
 */
export const LONG_READ_BYTES = 16 * 1024 * 1024;
/**
 * A conservative read speed, used to decide between waiting for a reliable timestamp and reading
 * the file again later.
 */
const READ_BYTES_PER_MS = 40_000;

export class ContentIdentifier {
  /** Aborted when the master stops starting commands. */
  signal: AbortSignal | undefined;
  private readonly options: IdentifierOptions;
  /** Holds the information about the job, which is filled in after this object is created. */
  private readonly entered: { readonly job: EnteredJob };
  private readonly clocks: FileClocks;
  private readonly progress: ReadingProgress;
  private readonly slowReads = new SerialQueue();
  private scannedFiles = 0;

  constructor(options: IdentifierOptions, entered: { readonly job: EnteredJob }) {
    this.options = options;
    this.entered = entered;
    this.clocks = new FileClocks(options.justWritten);
    this.progress = new ReadingProgress(options.progress ?? (() => undefined));
  }

  /**
   * Identifies the content of a file that a scan has found. If `copying` is given, the file is also
   * copied into the job's input store.
   */
  async identify(file: InputFile, copying?: CopyOperations): Promise<Identified> {
    if (this.scannedFiles++ >= (this.options.readFilesMax ?? Infinity))
      return this.identifyForDryRun(file);
    const status = await this.statusOrContent(file, copying);
    if (status.kind !== 'status') return status;
    const identify = async (): Promise<Identified> => {
      const versions = this.versionsOf(file, status);
      const known = await this.identifyFromMetadata(file, status, versions, copying);
      if (known !== null) return known;
      const isNew = versions.length === 0 && status.bytes >= SLOW_READ_BYTES;
      return this.read(file, status, copying && ((options) => copying.add({ ...options, isNew })));
    };
    if (status.bytes < SLOW_READ_BYTES) return identify();
    // Read large files one at a time, but release the queue if this read stalls.
    return new Promise((resolve) => {
      void this.slowReads.run(() => {
        const found = identify();
        resolve(found);
        return detectStall(found, this.bytesRead);
      });
    });
  }

  /** The total bytes read from large files, which is used to detect stalls. */
  readonly bytesRead = (): number => this.progress.totalBytes;

  /**
   * Identifies the current content of an item's file. `isScanned` is true if this run has input
   * options, so that its own scan has examined the file.
   */
  async verify(file: InputFile, item: ItemToOpen, isScanned: boolean): Promise<Identified> {
    const status = await this.statusOrContent(file);
    if (status.kind !== 'status') return status;
    if (item.unhashed === true)
      return this.mayStayUnread(file, status)
        ? this.identifyUnhashed(file, status)
        : this.read(file, status);
    // With --rehash, a timestamp is trusted only if this run's scan recorded it.
    const isUnchanged =
      (isScanned || this.options.rehash !== true) &&
      item.bytes === status.bytes &&
      item.modifiedNs === String(status.changedNs) &&
      item.inode === String(status.inode);
    if (!isUnchanged) return this.read(file, status);
    return { kind: 'content', sha256: item.id, bytes: status.bytes };
  }

  private async identifyForDryRun(file: InputFile): Promise<Identified> {
    const status = await fileStatus(file.path, { maxBytes: this.options.bytesMax, follow: true });
    if (status.kind !== 'status') return status;
    const sha256 = unhashedContent(this.identityOf(file), status);
    return { kind: 'content', sha256, bytes: status.bytes, unhashed: true };
  }

  /**
   * Identifies a file of up to BLOCK_BYTES at once, by hashing or copying it. For a larger file,
   * returns only its status, so that the caller can decide whether to read it.
   */
  private async statusOrContent(
    { path, onStatus }: InputFile,
    copying?: CopyOperations,
  ): Promise<FileStatus | Identified> {
    const maxBytes = this.options.bytesMax;
    if (copying === undefined) {
      let opened: FileStatus | undefined;
      const found = await hashFile(path, {
        maxBytes: Math.min(maxBytes, BLOCK_BYTES),
        follow: true,
        onStatus: (status) => {
          opened = fileStatusOf(status);
          onStatus?.(status);
        },
      });
      if (found.kind !== 'too-large') return found;
      if (opened !== undefined && opened.bytes > BLOCK_BYTES && opened.bytes <= maxBytes)
        return opened;
    }
    const status = await fileStatus(path, { maxBytes, follow: true });
    const isSmall = status.kind === 'status' && status.bytes <= BLOCK_BYTES;
    return isSmall && copying !== undefined ? copying.add({}) : status;
  }

  /** The string by which the job knows the file: its origin, or its name in storage format 2. */
  private identityOf({ name, origin = name }: InputFile): string {
    return this.entered.job.byName ? name : origin;
  }

  private versionsOf(file: InputFile, status: FileStatus): KnownVersion[] {
    const now = { bytes: status.bytes, ...stampOf(status) };
    return this.entered.job.files?.versionsOf(this.identityOf(file), now) ?? [];
  }

  /** Tries to identify the content from metadata alone. Returns null if the file must be read. */
  private async identifyFromMetadata(
    file: InputFile,
    status: FileStatus,
    versions: readonly KnownVersion[],
    copying?: CopyOperations,
  ): Promise<IdentifiedContent | null> {
    if (this.options.rehash === true) return null;
    const identity = this.identityOf(file);
    const isHashed = ({ id }: KnownVersion): boolean => !isUnhashedContent(identity, id);
    const hashed = versions.filter(isHashed);
    // The job has never hashed this file, so its size and time may be enough to identify it.
    if (hashed.length === 0) {
      const unhashed = unhashedContent(identity, status);
      const finished =
        versions.find(({ id, isFinished }) => isFinished && id === unhashed) ??
        this.originalOf(file, status);
      if (finished?.isFinished === true) return contentFromVersion(finished, status);
      if (!copying && this.mayStayUnread(file, status)) return this.identifyUnhashed(file, status);
    }
    let version = unchangedAmong(hashed);
    if (version === null && status.bytes >= LONG_READ_BYTES && this.signal?.aborted !== true) {
      await this.entered.job.files?.refresh?.();
      version = unchangedAmong(this.versionsOf(file, status).filter(isHashed));
    }
    if (version === null) return null;
    // An item that has yet to run needs its stored copy. If that is missing, read the file to make
    // one.
    const lacksCopy = !version.isFinished && (await copying?.exists(version.id)) === false;
    return lacksCopy ? null : contentFromVersion(version, status);
  }

  /**
   * Recognizes an unhashed file after it has been copied by a tool such as tar, which may truncate
   * timestamps to whole seconds. If the file's timestamp has no fractional part, returns the known
   * version with the same size that was modified in the same second. Otherwise returns null.
   */
  private originalOf(file: InputFile, { bytes, modifiedNs }: FileStatus): KnownVersion | null {
    if (truncateToSeconds(modifiedNs) !== modifiedNs) return null;
    const now = { bytes, modifiedNs: String(modifiedNs) };
    return unchangedAmong(this.entered.job.files?.versionsOf(this.identityOf(file), now) ?? []);
  }

  /**
   * Whether the file may be identified by its size and time alone: it is very large, and its digest
   * is needed neither by the command nor to recognize duplicates.
   */
  private mayStayUnread({ name }: InputFile, { bytes }: FileStatus): boolean {
    const { needsDigest = false, hashedBytesMax = HASHED_BYTES_MAX } = this.options;
    const isByContent = this.entered.job.isNamed === false || isOncePerContent(name);
    return bytes > hashedBytesMax && !needsDigest && !isByContent;
  }

  private async identifyUnhashed(file: InputFile, status: FileStatus): Promise<IdentifiedContent> {
    await this.awaitReliableStamp(status);
    // The substitute digest (`sha256`) is derived from the exact modification time. The time is
    // also recorded in whole seconds, so that `originalOf` can recognize a copy whose timestamp was
    // truncated.
    const modifiedNs = String(truncateToSeconds(status.modifiedNs));
    const sha256 = unhashedContent(this.identityOf(file), status);
    return { kind: 'content', sha256, bytes: status.bytes, unhashed: true, modifiedNs };
  }

  private async read(
    file: InputFile,
    status: FileStatus,
    copy?: CopyOperations['add'],
  ): Promise<Identified> {
    const time = await this.awaitReliableStamp(status);
    const options =
      status.bytes < SLOW_READ_BYTES
        ? {}
        : { signal: this.signal, onRead: this.progress.startFile(file.name, status.bytes) };
    const found = await (copy?.(options) ??
      hashFile(file.path, { ...options, maxBytes: this.options.bytesMax, follow: true }));
    return found.kind === 'content' && found.bytes === status.bytes ? { ...found, ...time } : found;
  }

  /**
   * Returns the timestamp and inode to record, or {} if the timestamp is too recent to trust. Waits
   * for the file system's clock to tick if that is quicker than a second read. Call this before
   * reading the file.
   */
  private async awaitReliableStamp(status: FileStatus): Promise<Partial<Stamp>> {
    const waitMs = this.clocks.waitMs(status);
    if (waitMs > status.bytes / READ_BYTES_PER_MS) return {};
    if (waitMs > 0) await sleep(Math.ceil(waitMs));
    return stampOf(status);
  }
}

/**
 * Returns the known version that matches the file's current size and timestamp. Two versions can
 * match if --rehash found that the content had changed although the size and timestamp had not. The
 * version from the later run then wins; if both are from the same run, the result is null.
 */
export const unchangedAmong = (versions: readonly KnownVersion[]): KnownVersion | null => {
  const [latest = null, other] = versions
    .filter(({ isUnchanged }) => isUnchanged)
    .toSorted((a, b) => b.selection - a.selection);
  return other?.selection === latest?.selection ? null : latest;
};

const contentFromVersion = (
  { id, isFinished }: KnownVersion,
  status: FileStatus,
): IdentifiedContent => ({
  kind: 'content',
  sha256: id,
  bytes: status.bytes,
  ...(isFinished ? { isFinished } : stampOf(status)),
});
