/**
 * Compares file stamps. A stamp is a file's size and mtime, which reveal a change without reading
 * the file. host/fs/file-stamp.ts reads stamps from disk; the comparison is here so that I/O-free
 * code can use it.
 */

export interface Stamp {
  readonly bytes: number;
  readonly modifiedNs: string;
}

const SECOND_NS = 1_000_000_000n;
/**
 * Copying a file may preserve its mtime exactly, or truncate it to 100 ns (SMB), microseconds
 * (utimes) or seconds (tar, scp).
 */
const PRECISIONS_NS = [1n, 100n, 1_000n, SECOND_NS];

/** Whether a file matches the stored stamp, allowing for an mtime that was truncated by copying. */
export const matchesStamp = (stored: Stamp, now: Stamp): boolean => {
  if (stored.bytes !== now.bytes) return false;
  const nowNs = BigInt(now.modifiedNs);
  const truncatedNs = BigInt(stored.modifiedNs) - nowNs;
  return (
    truncatedNs >= 0n && PRECISIONS_NS.some((unit) => truncatedNs < unit && nowNs % unit === 0n)
  );
};

/**
 * Truncates an mtime to seconds, as tar does. Used where only a digest of the stamp is stored, so
 * `matchesStamp` cannot be applied.
 */
export const truncateToSeconds = (ns: bigint): bigint => ns - (ns % SECOND_NS);

/** Reads a stamp as Python workers write it. Null for any other text, such as "absent". */
export const parseStamp = (text: string): Stamp | null => {
  const [, bytes, modifiedNs] = /^(\d+) (-?\d+)$/.exec(text) ?? [];
  return modifiedNs === undefined ? null : { bytes: Number(bytes), modifiedNs };
};
