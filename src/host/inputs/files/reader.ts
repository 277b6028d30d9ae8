/**
 * Reads one input, and decides whether to copy it into the job's input store.
 *
 * A file named in an input list is used in place if the other masters can be expected to see it:
 * either all masters run on this host, or the file is on the same file system as the coordination
 * directory. Other listed files are copied, and the copy keeps the input's file name. Watched
 * files, and files whose names had to be escaped (usually for invalid UTF-8), are always copied.
 */
import { constants, statSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { cachedStatusAsync } from '../../fs/file-stamp.ts';
import { lstatAsync, statAsync } from '../../fs/input-calls.ts';
import type { ItemToOpen, ScanEntry, ScanShare } from '../../../base/ports/inputs.ts';
import { directoryContent } from '../../../base/records/items/item-key.ts';
import { inputFileOf } from '../../../base/records/items/values.ts';
import { outsideOwnDirectories, type ListedInput } from './directories.ts';
import {
  foundInput,
  refusedInput,
  abbreviateName,
  unreadable,
  validateInputName,
} from './entry.ts';
import {
  ContentIdentifier,
  LONG_READ_BYTES,
  type CopyOperations,
  type IdentifierOptions,
} from './identifier.ts';
import type { Numbering } from './order.ts';
import type { InputRoots } from './roots.ts';
import type { InputStore } from './store.ts';
import { isJobDirectory } from './job-directories.ts';
import { listEntries } from '../../fs/listing.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { isServerErrno } from '../../../base/errors/file-failure.ts';
import { retryOutcome } from '../../../base/async/retry-policy.ts';
import { NOT_REGULAR } from '../../fs/content.ts';

export interface ReaderOptions extends IdentifierOptions {
  /** The coordination directory. */
  readonly directory: string;
  readonly output: string;
  /** True if all masters of the job run on this host. */
  readonly isLocal: boolean;
  /** If true, files in input directories are copied under the same rule as listed files. */
  readonly copiesUnshared?: boolean;
  /** Receives one-line notices about the inputs for the user. */
  readonly remark: (text: string) => void;
}

const COPY_NOTICE =
  "some input files are not on the job's shared file system, so commands receive temporary " +
  'copies of them. Files written next to {} will be lost; write to {out} instead';

interface InputReadOptions {
  /** The input's position among all inputs, if it has one. */
  readonly numbering?: Numbering;
  /**
   * True if the input comes from a list, so it may be on any file system and may be a directory.
   */
  readonly isListed?: boolean;
  /**
   * True under --watch. Another program may still write to the file, so its current content is
   * copied and stored under its digest.
   */
  readonly isWatched?: boolean;
}

export const isDirectoryAsync = async (path: string | Buffer): Promise<boolean> =>
  (await cachedStatusAsync(path))?.isDirectory() === true;

/**
 * Whether an item is a directory named in a list. The id of such an item is derived from its
 * `origin`, or from its name in storage format 2.
 */
export const isDirectoryItem = (
  item: Pick<ItemToOpen, 'id' | 'name' | 'origin' | 'parameters'>,
): boolean => {
  const file = inputFileOf(item.parameters);
  const texts = file === undefined ? [item.name, item.origin] : [file.value, file.origin];
  return texts.some((text) => typeof text === 'string' && item.id === directoryContent(text));
};

export class InputReader {
  /** Runs a step, and retries it if its file operations fail transiently. Each scan sets this. */
  persist: NonNullable<ScanShare['persist']> = (step) => step();
  private hasExhaustedRetries = false;
  private readonly options: ReaderOptions;
  private readonly store: InputStore;
  readonly roots: InputRoots;
  readonly identifier: ContentIdentifier;
  /** The device of the coordination directory, which every master can see. */
  private sharedDevice: bigint | undefined;
  private hasWarnedOfCopies = false;

  constructor(options: ReaderOptions, store: InputStore, roots: InputRoots) {
    this.roots = roots;
    this.options = options;
    this.store = store;
    this.identifier = new ContentIdentifier(options, roots);
  }

  /** Returns null if the file does not exist. */
  async read(
    { name, path, kind, errno, origin }: ListedInput,
    { numbering, isListed = false, isWatched = false }: InputReadOptions = {},
  ): Promise<ScanEntry | null> {
    const refusal = validateInputName(name);
    if (refusal !== null) return refusedInput(name, unreadable(refusal));
    if (kind === 'closed')
      return refusedInput(name, unreadable(`is a directory that cannot be listed: ${errno}`));
    if (kind === 'other') return refusedInput(name, NOT_REGULAR);
    const mayBeUnshared = isListed || this.options.copiesUnshared === true;
    const isStored =
      isWatched ||
      typeof path !== 'string' ||
      (mayBeUnshared && !(await this.isSeenByOthers(path)));
    const copying = isStored ? this.copying(path, isWatched ? null : name) : undefined;
    const found = await this.retryDuringOutage(() =>
      this.identifier.identify({ name, origin, path }, copying),
    );
    if (found.kind === 'absent') return null;
    const details = { stored: isStored, origin, numbering };
    if (found.kind === 'content') return { kind: 'input', input: foundInput(name, found, details) };
    if (!isListed || found.kind !== 'not-a-file' || !(await isDirectoryAsync(path)))
      return refusedInput(name, found);
    if (path === '/')
      return refusedInput(
        name,
        unreadable('the root directory cannot be an item; check the input list for a stray "/"'),
      );
    if (typeof path !== 'string')
      return refusedInput(name, unreadable('is a directory whose name is not UTF-8: rename it'));
    const facts = { sha256: directoryContent(this.roots.job.byName ? name : origin), bytes: 0 };
    return { kind: 'input', input: foundInput(name, facts, { ...details, stored: false }) };
  }

  /**
   * Retries `read` during a server outage, instead of rejecting the input as unreadable. Once one
   * input has exhausted its retries, later inputs are not retried, because a damaged disk may give
   * the same error for thousands of them. If `read` covers several inputs, `partsOf` extracts their
   * individual outcomes.
   */
  async retryDuringOutage<T extends object>(
    read: () => Promise<T>,
    partsOf: (outcome: T) => readonly object[] = (outcome) => [outcome],
  ): Promise<T> {
    const errnoIn = (outcome: T): string | null =>
      partsOf(outcome)
        .map((part) => ('errno' in part ? String(part.errno) : null))
        .find(isServerErrno) ?? null;
    const first = await read();
    if (this.hasExhaustedRetries || errnoIn(first) === null) return first;
    const last = await retryOutcome((step) => this.persist(step), read, errnoIn);
    if (errnoIn(last) !== null) this.hasExhaustedRetries = true;
    return last;
  }

  private copying(path: string | Buffer, name: string | null): CopyOperations {
    return {
      exists: (id) => this.store.exists(id, name),
      add: (options) => this.persist(() => this.store.add(path, name, options)),
    };
  }

  /**
   * Whether the file is large enough to be slow to hash, and any master could hash it: it must be
   * readable, within the size limit, and usable without being copied.
   */
  async isLongRead(path: string | Buffer, isListed = false): Promise<boolean> {
    try {
      const size = (await statAsync(path))?.size ?? 0n;
      if (size < LONG_READ_BYTES || size > this.options.bytesMax) return false;
      await access(path, constants.R_OK);
    } catch (error) {
      ignoreFailure(error);
      return false;
    }
    if (typeof path !== 'string') return false;
    return !isListed || this.options.isLocal || this.isOnSharedDevice(path);
  }

  /**
   * If the directory belongs to this or another job, tells the user that it is skipped and returns
   * true. A shell glob may match such a directory, but the directory must not become an input.
   */
  async skipIfJobDirectory(name: string, path: string): Promise<boolean> {
    const { directory, output, remark } = this.options;
    // If the listing fails, the item's command will report the error.
    const belongsToJob =
      !outsideOwnDirectories(directory, output)(path, await cachedStatusAsync(path)) ||
      isJobDirectory(path, await listEntries(path).catch(onFailure([])));
    if (belongsToJob) remark(`skipped a job directory: ${abbreviateName(name)}`);
    return belongsToJob;
  }

  /**
   * Whether the other masters can be expected to see the file. Warns the user the first time that
   * they cannot.
   */
  private async isSeenByOthers(path: string): Promise<boolean> {
    if (this.options.isLocal || (await this.isOnSharedDevice(path))) return true;
    if (!this.hasWarnedOfCopies) this.options.remark(COPY_NOTICE);
    this.hasWarnedOfCopies = true;
    return false;
  }

  private async isOnSharedDevice(path: string): Promise<boolean> {
    this.sharedDevice ??= statSync(this.options.directory, { bigint: true }).dev;
    try {
      const status = await lstatAsync(path);
      const target = status?.isSymbolicLink() === true ? await statAsync(path) : status;
      if (status === null || target === null) return true;
      return status.dev === this.sharedDevice && target.dev === this.sharedDevice;
    } catch (error) {
      ignoreFailure(error);
      return true; // The read that follows reports the error.
    }
  }
}
