/**
 * Hashes and copies files of any size as streams.
 *
 * The returned digest and size describe the bytes that were read through one descriptor of a
 * regular file; the file may have changed since. If a file cannot be used, the functions return a
 * refusal (`ContentRefusal`) with the reason instead of throwing. A directory, FIFO, device or
 * socket is refused without blocking.
 */
import { readSync, type BigIntStats } from 'node:fs';
import { createHash } from 'node:crypto';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errnoOf, outageOf, storeError, type FlockstepError } from '../../base/errors/errors.ts';
import type { ContentFacts, ContentRefusal } from '../../base/ports/output-files.ts';
import { contentDigest } from '../../base/records/content.ts';
import { OWN_NAME_TIMEOUT_MS } from '../../base/records/limits.ts';
import {
  createOwnFileWith,
  fsyncDescriptor,
  unlinkQuietly,
  WRITE_FLAGS,
  writeAllWith,
} from './durable.ts';
import { callsFor, pooledCalls, type FileCalls } from './file-calls.ts';
import { directoryOf } from './file-names.ts';
import { fileStatusOf, type FileStatus } from './file-stamp.ts';
import { callsForInput, pooledInputCalls } from './input-calls.ts';
import { modeOfCopy } from './modes.ts';
import { withSyncSlot } from './sync-slots.ts';
import {
  closeWith,
  FOLLOWING_FLAGS,
  openWith,
  READ_FLAGS,
  refreshNamesAsync,
  withOpenedSync,
} from './read.ts';
import { isFileSystemFault } from '../../base/errors/file-failure.ts';
import { closeAfter } from './descriptors.ts';
import { renewDirectoryAsync, renewLinkAsync } from './name-cache.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { doublingPauses } from '../../base/async/waiting.ts';
import { isAbsent, retryInputRead } from './presence.ts';

export interface ContentOptions {
  readonly maxBytes: number;
  /**
   * Whether to follow a symbolic link in the last path component. Default: false. A link may lead
   * to any file system, so with this option `callsForInput` decides for each file whether calls may
   * block or must use the thread pool.
   */
  readonly follow?: boolean;
  /** Ends a long read early. The file is then refused as unreadable. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the size of each chunk of a long read. */
  readonly onRead?: (bytes: number) => void;
  /** Receives the fstat result of the open file, before the size check and the read. */
  readonly onStatus?: ((status: BigIntStats) => void) | undefined;
}

interface OpenFile {
  readonly calls: FileCalls;
  readonly descriptor: number;
}

/**
 * Files below this size are hashed with a single read. For `hashSmallFile`, one synchronous read of
 * this size is faster than a trip through the thread pool.
 */
const SMALL_FILE_BYTES = 64 * 1024;
const CHUNK_BYTES = 256 * 1024;
const smallFileBuffer = Buffer.allocUnsafeSlow(SMALL_FILE_BYTES);

/**
 * Opens a file for reading. With `follow`, it first refreshes the NFS client's cached names for the
 * directories that lead to the file (see name-cache.ts).
 *
 * If the file is a symbolic link, the directories that lead to its target must be refreshed too. To
 * detect a link, the first open uses O_NOFOLLOW, and so fails with ELOOP. The function then
 * refreshes those directories, and opens the file again, this time following the link.
 */
const openFile = async (path: string | Buffer, options: ContentOptions): Promise<OpenFile> => {
  const follows = options.follow === true;
  if (follows) await renewDirectoryAsync(directoryOf(path));
  const calls = follows ? await callsForInput(path) : callsFor(path);
  try {
    return { calls, descriptor: await openWith(calls, path, READ_FLAGS) };
  } catch (error) {
    if (!follows || errnoOf(error) !== 'ELOOP') throw error;
  }
  await renewLinkAsync(path);
  return { calls, descriptor: await openWith(calls, path, FOLLOWING_FLAGS) };
};

const closeFile = ({ calls, descriptor }: OpenFile): Promise<void> => closeWith(calls, descriptor);

export const NOT_REGULAR: ContentRefusal = { kind: 'not-a-file', text: 'is not a regular file' };

const refusalOf = (
  path: string | Buffer,
  error: unknown,
  { follow = false }: ContentOptions,
): ContentRefusal => {
  ignoreFailure(error);
  const errno = errnoOf(error) ?? 'unknown';
  // An outage says nothing about the file, and must not fail its item.
  if (outageOf(error) === 'timed-out') throw storeError('read', String(path), error);
  if (isAbsent(error)) return { kind: 'absent', text: 'does not exist', errno };
  if (errno === 'ELOOP' || errno === 'EMLINK')
    return {
      kind: 'not-a-file',
      text: follow ? 'is a loop of symbolic links' : 'is a symbolic link',
    };
  if (errno === 'ENXIO' || errno === 'EISDIR') return NOT_REGULAR;
  return { kind: 'unreadable', text: `cannot be read: ${errno}`, errno };
};

const tooLarge = (maxBytes: number): ContentRefusal => ({
  kind: 'too-large',
  text: `is larger than ${maxBytes} bytes`,
});

/** Opens a file for `use`, with brief retries. Returns any failure as a refusal. */
const withInput = <T>(
  path: string | Buffer,
  options: ContentOptions,
  use: (file: OpenFile) => Promise<T>,
): Promise<T | ContentRefusal> =>
  retryInputRead(async () => {
    const file = await openFile(path, options);
    try {
      return await use(file);
    } finally {
      await closeFile(file);
    }
  }).catch((error: unknown) => refusalOf(path, error, options));

/** Returns the digest and size of a file, or the reason why it cannot be read. */
export const hashFile = (
  path: string | Buffer,
  options: ContentOptions,
): Promise<ContentFacts | ContentRefusal> =>
  withInput(path, options, (file) => readAndHash(file, options, null));

/** Whether the refusal says nothing about the file, because the file system has failed. */
export const isUnknown = (found: ContentFacts | ContentRefusal): found is ContentRefusal =>
  found.kind === 'unreadable' && isFileSystemFault(found.errno ?? '');

/** Turns a refusal into the error of a failed read. */
export const readErrorOf = (
  path: string | Buffer,
  { text, errno }: ContentRefusal,
): FlockstepError =>
  storeError('read', String(path), Object.assign(new Error(text), { code: errno }));

/** Like `hashFile`, but throws E_STORE if the file system fails. */
export const hashFileOrThrow: typeof hashFile = async (path, options) => {
  const found = await hashFile(path, options);
  if (isUnknown(found)) throw readErrorOf(path, found);
  return found;
};

/** The content digest of the file at `path`; null if it is not a readable file. Throws E_STORE. */
export const sha256OfFile = async (path: string | Buffer): Promise<string | null> => {
  const found = await hashFileOrThrow(path, { maxBytes: Number.MAX_SAFE_INTEGER, follow: true });
  return found.kind === 'content' ? found.sha256 : null;
};

/**
 * A synchronous fast path of `hashFile`, for files on a local disk that are known to be regular.
 * Returns null if the file is too large or on any error, in which case the caller falls back to
 * `hashFile`.
 */
export const hashSmallFile = (
  path: string,
  options: ContentOptions,
): Omit<ContentFacts, 'links'> | null => {
  const bytes = unlessFailing(() =>
    withOpenedSync(path, options.follow === true ? FOLLOWING_FLAGS : READ_FLAGS, (descriptor) =>
      readSync(descriptor, smallFileBuffer, 0, SMALL_FILE_BYTES, 0),
    ),
  );
  if (bytes === null || bytes === SMALL_FILE_BYTES || bytes > options.maxBytes) return null;
  return { kind: 'content', sha256: contentDigest(smallFileBuffer.subarray(0, bytes)), bytes };
};

/**
 * Refuses the same files as `hashFile`, but reads nothing. It opens the file, because a network
 * file system may answer a mere stat from its cache.
 */
export const fileStatus = (
  path: string | Buffer,
  options: ContentOptions,
): Promise<FileStatus | ContentRefusal> =>
  withInput(path, options, async (file): Promise<FileStatus | ContentRefusal> => {
    const status = await file.calls.fstat(file.descriptor);
    if (!status.isFile()) return NOT_REGULAR;
    if (status.size > options.maxBytes) return tooLarge(options.maxBytes);
    return fileStatusOf(status);
  });

type Sink = (bytes: Uint8Array) => Promise<void>;

/** Reads an open file to its end and hashes it. Passes each chunk to `sink`, if there is one. */
const readAndHash = async (
  { calls, descriptor }: OpenFile,
  { maxBytes, follow, signal, onRead, onStatus }: ContentOptions,
  sink: Sink | null,
): Promise<ContentFacts | ContentRefusal> => {
  const status = await calls.fstat(descriptor);
  if (!status.isFile()) return NOT_REGULAR;
  onStatus?.(status);
  if (status.size > maxBytes) return tooLarge(maxBytes);
  let head = Buffer.alloc(0);
  if (sink === null && status.size < SMALL_FILE_BYTES) {
    // The buffer is one byte larger than the file, so a short read proves that the end was reached.
    const buffer = Buffer.allocUnsafe(Number(status.size) + 1);
    head = buffer.subarray(0, await calls.read(descriptor, buffer, 0));
    if (head.length < buffer.length)
      return {
        kind: 'content',
        sha256: contentDigest(head),
        bytes: head.length,
        links: Number(status.nlink),
      };
  }
  let bytes = head.length;
  if (bytes > maxBytes) return tooLarge(maxBytes);
  const hash = createHash('sha256').update(head);
  const { read } = follow === true ? pooledInputCalls : pooledCalls;
  // The thread pool reads into one buffer while this thread hashes the other.
  let [chunk, other] = [Buffer.allocUnsafe(CHUNK_BYTES), Buffer.allocUnsafe(CHUNK_BYTES)];
  let unhashed = other.subarray(0, 0);
  for (;;) {
    signal?.throwIfAborted();
    const reading = read(descriptor, chunk, bytes);
    hash.update(unhashed);
    const bytesRead = await reading;
    if (bytesRead === 0) break;
    bytes += bytesRead;
    // The file may grow while it is read.
    if (bytes > maxBytes) return tooLarge(maxBytes);
    unhashed = chunk.subarray(0, bytesRead);
    [chunk, other] = [other, chunk];
    onRead?.(bytesRead);
    if (sink !== null) await sink(unhashed);
  }
  return { kind: 'content', sha256: hash.digest('hex'), bytes, links: Number(status.nlink) };
};

/**
 * Copies a file to a new path and syncs its data, but not its directory entry. Returns the digest
 * of the copy. A problem with the source is returned as a refusal, whereas a problem with the
 * target is thrown. In both cases the target is removed. Unless `mode` is given, the copy is no
 * more readable than its source.
 */
export const copyFileDurable = async (
  source: string | Buffer,
  target: string,
  options: ContentOptions,
  mode?: number,
): Promise<ContentFacts | ContentRefusal> => {
  const reader = await openFile(source, options).catch((error: unknown) =>
    refusalOf(source, error, options),
  );
  if ('kind' in reader) return reader;
  try {
    return await copyFrom(
      reader,
      target,
      options,
      mode ?? (await modeOfCopy(source, dirname(target))),
    );
  } finally {
    await closeFile(reader);
  }
};

/** Wraps a failure to write the copy, to distinguish it from a failure to read the source. */
class SinkError extends Error {}

const copyFrom = async (
  reader: OpenFile,
  target: string,
  options: ContentOptions,
  mode: number,
): Promise<ContentFacts | ContentRefusal> => {
  const writer = await createOwnFileWith(callsFor(target), target, WRITE_FLAGS, mode);
  const copy = async (): Promise<ContentFacts | ContentRefusal> => {
    const facts = await readAndHash(reader, options, (bytes) =>
      writeAllWith(pooledCalls, writer, bytes).catch((cause: unknown) =>
        Promise.reject(new SinkError('write', { cause })),
      ),
    ).catch((error: unknown) => {
      if (error instanceof SinkError) throw storeError('write', target, error.cause);
      return refusalOf(`the source of ${target}`, error, options);
    });
    if (facts.kind === 'content') await withSyncSlot(() => fsyncDescriptor(writer, target));
    return facts;
  };
  const facts = await closeAfter(writer, copy).catch(async (error: unknown) => {
    await unlinkQuietly(target);
    throw storeError('close', target, error);
  });
  if (facts.kind !== 'content') await unlinkQuietly(target);
  return facts;
};

const POLL_MS_MAX = 100;

/**
 * Like `hashFile`, for a file that is known to exist. A client may have cached the name as absent,
 * so this lists the directory and retries for a while.
 */
export const hashKnownFile = async (
  path: string | Buffer,
  options: ContentOptions,
  timeoutMs = OWN_NAME_TIMEOUT_MS,
): Promise<ContentFacts | ContentRefusal> => {
  const deadline = performance.now() + timeoutMs;
  const nextPauseMs = doublingPauses(1, POLL_MS_MAX);
  for (;;) {
    const found = await hashFile(path, options);
    if (found.kind !== 'absent' && found.kind !== 'unreadable') return found;
    if (performance.now() >= deadline) return found;
    await sleep(nextPauseMs());
    await refreshNamesAsync(directoryOf(path));
  }
};
