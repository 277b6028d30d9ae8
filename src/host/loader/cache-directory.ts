/**
 * Manages the files of the V8 code cache, which speeds up flockstep's startup. V8 executes their
 * content without validating it, so they are stored in a private directory and have a checksum.
 * File system errors are thrown unless noted otherwise.
 *
 * KEY is a digest that identifies one JavaScript bundle and the Node executable that compiled it:
 *
 * - `KEY.code`: the compiled code, followed by a CRC-32.
 * - `KEY.runs`: a run counter, to which each process appends one byte when it exits.
 * - `KEY.PID.partial`: code that is still being written.
 */
import {
  appendFileSync,
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  statfsSync,
  statSync,
  unlinkSync,
  writeFileSync,
  type Stats,
} from 'node:fs';
import { join } from 'node:path';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

const { O_APPEND, O_CREAT, O_NOFOLLOW, O_NONBLOCK, O_RDONLY, O_WRONLY } = constants;

const CACHE_FILE_NAME = /^[0-9a-f]{64}\.(code|runs|\d+\.partial)$/;
const CHECKSUM_BYTES = 4;
/** The cache's size limit, which is enough for all bundles of several installations. */
const CACHE_BYTES_MAX = 64 * 2 ** 20;
const UNUSED_MS_MAX = 14 * 24 * 3600 * 1000;

const isPrivate = ({ uid, mode }: Stats): boolean =>
  uid === process.geteuid?.() && (mode & 0o077) === 0;

/**
 * Whether other users are unable to replace a directory's entries. Without the sticky bit, anyone
 * with write access can.
 */
const protectsEntries = ({ mode }: Stats): boolean => (mode & 0o022) === 0 || (mode & 0o1000) !== 0;

/**
 * Opens a file for `use`. Returns null unless it is a private regular file. Never blocks on a FIFO.
 */
const withPrivateFile = <T>(path: string, flags: number, use: (file: number) => T): T | null => {
  const file = openSync(path, flags | O_NOFOLLOW | O_NONBLOCK, 0o600);
  try {
    const found = fstatSync(file);
    return found.isFile() && isPrivate(found) ? use(file) : null;
  } finally {
    closeSync(file);
  }
};

/** The checksum includes the key, so that code stored under one key is not valid under another. */
const checksumOf = (key: string, code: Buffer): Buffer => {
  const { crc32 } = process.getBuiltinModule('node:zlib');
  const checksum = Buffer.alloc(CHECKSUM_BYTES);
  checksum.writeUInt32LE(crc32(code, crc32(key)));
  return checksum;
};

/**
 * Creates this user's cache directory in `parent` if necessary, and returns its path. Returns null
 * if another user could change its content.
 */
export const openCacheDirectory = (parent: string): string | null => {
  if (!protectsEntries(statSync(parent))) return null;
  // The name is hidden because a batch job may work in its TMPDIR, where neither `--input .` nor
  // `*` should select the cache.
  const directory = join(parent, `.flockstep-code-${process.geteuid?.()}`);
  unlessFailing(() => mkdirSync(directory, 0o700));
  const found = lstatSync(directory);
  return found.isDirectory() && isPrivate(found) ? directory : null;
};

/** Returns null if the file is missing, unreadable or damaged. */
export const readCode = (directory: string, key: string): Buffer | null => {
  const bytes = unlessFailing(() =>
    withPrivateFile(join(directory, `${key}.code`), O_RDONLY, (file) => readFileSync(file)),
  );
  if (bytes === null) return null;
  const code = bytes.subarray(0, -CHECKSUM_BYTES);
  return checksumOf(key, code).equals(bytes.subarray(-CHECKSUM_BYTES)) ? code : null;
};

/**
 * Writes a cache file atomically. No sync is needed, because the checksum detects a file that a
 * crash left incomplete.
 */
export const writeCode = (directory: string, key: string, code: Buffer): void => {
  const partial = join(directory, `${key}.${process.pid}.partial`);
  try {
    writeFileSync(partial, Buffer.concat([code, checksumOf(key, code)]), {
      flag: 'wx',
      mode: 0o600,
    });
    renameSync(partial, join(directory, `${key}.code`));
  } finally {
    unlessFailing(() => unlinkSync(partial));
  }
};

/** Increments the run counter and returns its new value, or null on failure. */
export const countRun = (directory: string, key: string): number | null =>
  unlessFailing(() =>
    withPrivateFile(join(directory, `${key}.runs`), O_WRONLY | O_APPEND | O_CREAT, (file) => {
      appendFileSync(file, '.');
      return fstatSync(file).size;
    }),
  );

/** Whether there is ample free space. The cache must not use up space that a job may need. */
export const hasSpaceForCache = (directory: string): boolean => {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize >= CACHE_BYTES_MAX;
};

/** Evicts the least recently used files, to enforce the age and size limits. */
export const removeOldFiles = (directory: string): void => {
  const statEntry = (name: string): Stats | undefined =>
    lstatSync(join(directory, name), { throwIfNoEntry: false });
  const files = readdirSync(directory).flatMap((name) => {
    const found = CACHE_FILE_NAME.test(name) ? statEntry(name) : undefined;
    if (found === undefined) return [];
    const runs = statEntry(name.replace(/code$/, 'runs')) ?? found;
    return [{ name, size: found.size, usedAtMs: Math.max(found.mtimeMs, runs.mtimeMs) }];
  });
  let bytes = 0;
  for (const { name, size, usedAtMs } of files.toSorted((a, b) => b.usedAtMs - a.usedAtMs)) {
    bytes += size;
    if (bytes > CACHE_BYTES_MAX || Date.now() - usedAtMs > UNUSED_MS_MAX)
      unlessFailing(() => unlinkSync(join(directory, name)));
  }
};
