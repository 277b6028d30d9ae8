/**
 * Fingerprints a `--with` file or directory, and detects changes to it. A file's stamp is the
 * metadata, such as size and modification time, that is compared to avoid reading it.
 */
import { hash } from 'node:crypto';
import { readdirSync, statSync, type BigIntStats } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { hashFile, readErrorOf } from '../../../host/fs/content.ts';
import {
  freshStatusAsync,
  identityKey,
  isUnchanged,
  stampOf,
  renewedStatAsync,
} from '../../../host/fs/file-stamp.ts';
import { statAsync } from '../../../host/fs/input-calls.ts';
import { listEntryNames, yieldIfDue } from '../../../host/fs/listing.ts';
import { readConcurrently } from '../../../host/inputs/files/overlapping-reads.ts';
import { IGNORED, isCheckpoint } from '../../../host/inputs/paths/path-states.ts';
import { matchesStamp, type Stamp } from '../../../base/records/items/stamp.ts';
import { HASHED_BYTES_MAX } from '../../../base/records/limits.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { traverse } from '../../../host/fs/traverse.ts';
import {
  nullIfUnreachable,
  throwIfTooLong,
  unlessUnreachableSync,
} from '../../../host/fs/presence.ts';

export interface SharedFile {
  /** The path relative to the `--with` path, or "." for that path itself. */
  readonly name: string;
  stamp: Stamp;
  /** Absent if the file was not read. */
  sha256?: string;
}

const COMPANIONS_MAX = 32;

/**
 * Throws only on a file server outage. Other errors yield null, because a file that the user cannot
 * read cannot be a command's input.
 */
const statusAt = (path: string, statOf = statAsync): Promise<BigIntStats | null> =>
  statOf(bytesOfText(path)).catch(nullIfUnreachable('read', path));

const digestAt = async (
  path: string,
  onStatus: (status: BigIntStats) => void = () => undefined,
): Promise<string | null> => {
  const found = await hashFile(bytesOfText(path), {
    maxBytes: HASHED_BYTES_MAX,
    follow: true,
    onStatus,
  });
  if (found.kind === 'content') return found.sha256;
  return nullIfUnreachable('read', path)(readErrorOf(path, found));
};

/**
 * Lists the regular files, sorted by name. Follows symbolic links, but skips cycles. No file is
 * opened, so the stamps may come from this host's cache.
 */
export const listFiles = async (root: string): Promise<SharedFile[]> => {
  const files: SharedFile[] = [];
  await traverse(
    { name: '.', above: [] as string[] },
    {
      read: async ({ name, above }) => {
        const path = join(root, name);
        throwIfTooLong(root, path);
        const status = await statusAt(path, renewedStatAsync);
        const shouldDescend =
          status?.isDirectory() === true && !above.includes(identityKey(status));
        const entries = shouldDescend
          ? await listEntryNames(path).catch(nullIfUnreachable('read', path))
          : null;
        return { status, entries };
      },
      visit: ({ name, above }, { status, entries }) => {
        if (status?.isFile() === true) files.push({ name, stamp: stampOf(status) });
        if (status === null || entries === null) return [];
        const ancestors = [...above, identityKey(status)];
        return entries
          .filter((entry) => !IGNORED.test(entry) && !isCheckpoint(entry))
          .map((entry) => ({ name: join(name, entry), above: ancestors }));
      },
    },
  );
  // Stored digests depend on this order, which compares paths component by component.
  const keyOf = ({ name }: SharedFile): string => name.replaceAll('/', '\0');
  return files.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
};

/**
 * Hashes the files, smallest first, until HASHED_BYTES_MAX bytes have been read. The rest are
 * identified by size and modification time, in whole seconds because copies may lose finer
 * precision.
 */
export const readShared = async (
  root: string,
): Promise<{ files: SharedFile[]; digest: string }> => {
  const files = await listFiles(root);
  let bytes = 0;
  for (const file of files.toSorted((a, b) => a.stamp.bytes - b.stamp.bytes)) {
    bytes += file.stamp.bytes;
    await yieldIfDue();
    const path = join(root, file.name);
    const restamp = (status: BigIntStats | null): void => {
      if (status !== null) file.stamp = stampOf(status);
    };
    const sha256 = bytes > HASHED_BYTES_MAX ? null : await digestAt(path, restamp);
    if (sha256 === null) restamp(await freshStatusAsync(bytesOfText(path)));
    else file.sha256 = sha256;
  }
  return { files, digest: digestOfShared(root, files) };
};

/** Ignores JupyterLab checkpoint files, which may appear in lists stored before 0.2.0. */
export const digestOfShared = (root: string, files: readonly SharedFile[]): string => {
  const lines = files
    .filter(({ name }) => !isCheckpoint(name))
    .map(({ name, stamp, sha256 }) => [
      name,
      sha256 ?? `${stamp.bytes} ${BigInt(stamp.modifiedNs) / 1_000_000_000n}`,
    ]);
  return hash('sha256', JSON.stringify([basename(root), lines]));
};

/**
 * Each file's full status when this process last checked it. Overwriting a file with `cp -p` can
 * leave its size and modification time unchanged. The full status also has the ctime, which reveals
 * such a write.
 */
const lastSeen = new WeakMap<SharedFile, BigIntStats>();

/**
 * Whether the file is missing or its content has changed. If only its metadata has changed, updates
 * its stamp and returns false.
 */
const hasChanged = async (path: string, file: SharedFile): Promise<boolean> => {
  const cached = await statusAt(path);
  const isTouched = file.sha256 !== undefined && !isUnchanged(lastSeen.get(file) ?? cached, cached);
  if (isTouched && (await digestAt(path)) !== file.sha256) return true;
  if (cached !== null) lastSeen.set(file, cached);
  if (cached !== null && matchesStamp(file.stamp, stampOf(cached))) return false;
  const status = await freshStatusAsync(bytesOfText(path));
  if (status === null) return true;
  const stamp = stampOf(status);
  if (matchesStamp(file.stamp, stamp)) return false;
  if (file.sha256 === undefined || (await digestAt(path)) !== file.sha256) return true;
  file.stamp = stamp;
  return false;
};

/** The first file that is missing or whose content has changed. */
export const firstChanged = async (
  root: string,
  files: readonly SharedFile[],
): Promise<string | null> => {
  const read = async (file: SharedFile): Promise<string | null> => {
    await yieldIfDue();
    return !isCheckpoint(file.name) && (await hasChanged(join(root, file.name), file))
      ? file.name
      : null;
  };
  for await (const name of readConcurrently(files, { read })) return name;
  return null;
};

export const firstAdded = async (
  root: string,
  files: readonly SharedFile[],
): Promise<string | null> => {
  const known = new Set(files.map(({ name }) => name));
  return (await listFiles(root)).find(({ name }) => !known.has(name))?.name ?? null;
};

/** Lists the files named `PATH.*`, which is where many programs expect a file's index. */
export const listCompanionFiles = (path: string): string[] => {
  // The directory may have search permission but not read permission.
  const names = unlessUnreachableSync(path, () =>
    statSync(path).isFile() ? readdirSync(dirname(path)) : [],
  );
  return (names ?? [])
    .filter((name) => name.startsWith(`${basename(path)}.`))
    .slice(0, COMPANIONS_MAX)
    .map((name) => relative('.', join(dirname(path), name)));
};
