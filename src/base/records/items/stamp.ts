/**
 * The rule for stored stamps, which host/fs/file-stamp.ts takes. It is here because pure rules apply it.
 */

export interface Stamp {
  readonly bytes: number;
  readonly modifiedNs: string;
}

const SECOND_NS = 1_000_000_000n;
/** A copy keeps a time exactly, or cuts it to 100 ns (SMB), microseconds (utimes) or seconds (tar, scp). */
const PRECISIONS_NS = [1n, 100n, 1_000n, SECOND_NS];

/** Whether a file is the one that was stamped, or a copy of it that has kept its time. */
export const matchesStamp = (stored: Stamp, now: Stamp): boolean => {
  if (stored.bytes !== now.bytes) return false;
  const nowNs = BigInt(now.modifiedNs);
  const cutNs = BigInt(stored.modifiedNs) - nowNs;
  return cutNs >= 0n && PRECISIONS_NS.some((unit) => cutNs < unit && nowNs % unit === 0n);
};

/** The time that a copy by tar has. It serves where only a digest of a stamp is kept. */
export const cutToSeconds = (ns: bigint): bigint => ns - (ns % SECOND_NS);

/** Reads a stamp as Python workers write it. Null for any other text, such as "absent". */
export const parseStamp = (text: string): Stamp | null => {
  const [, bytes, modifiedNs] = /^(\d+) (-?\d+)$/.exec(text) ?? [];
  return modifiedNs === undefined ? null : { bytes: Number(bytes), modifiedNs };
};
