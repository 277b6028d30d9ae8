/**
 * Measures properties of a file system for the `doctor` and `why` commands. They are informational,
 * and do not affect a run.
 */
import { constants, fstatSync, futimesSync, linkSync, statfsSync, unlinkSync } from 'node:fs';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { withFileSync } from '../descriptors.ts';

export interface SpaceFacts {
  readonly bytesFree: number;
  readonly bytesTotal: number;
  /** Null where the file system does not count inodes. */
  readonly inodesFree: number | null;
  readonly inodesTotal: number | null;
}

export const spaceOf = (path: string): SpaceFacts => {
  const status = statfsSync(path);
  const countsInodes = status.files > 0;
  return {
    bytesFree: status.bavail * status.bsize,
    bytesTotal: status.blocks * status.bsize,
    inodesFree: countsInodes ? status.ffree : null,
    inodesTotal: countsInodes ? status.files : null,
  };
};

/**
 * Creates a second hard link to the file, and returns the link count that is then reported: 2 if
 * counts are reliable. Returns null if the link cannot be created.
 */
export const measureLinkCount = (path: string): number | null => {
  const second = `${path}.second`;
  if (unlessFailing(() => linkSync(path, second)) === null) return null;
  try {
    return withFileSync(
      path,
      constants.O_RDONLY | constants.O_NOFOLLOW,
      (descriptor) => fstatSync(descriptor).nlink,
    );
  } finally {
    unlinkSync(second);
  }
};

/**
 * A timestamp with six decimal places. Reading it back shows how many of them the file system
 * stores.
 */
const FINE_TIME_S = 1_000_000_001.123456;
const RESOLUTIONS_NS: readonly number[] = [2e9, 1e9, 1e6];
/** Node sets times in microseconds, so a finer resolution cannot be detected. */
const FINEST_RESOLUTION_NS = 1000;

/** The resolution of modification times in nanoseconds. Null if times cannot be set. */
export const measureMtimeResolution = (path: string): number | null =>
  unlessFailing(() =>
    withFileSync(path, constants.O_RDWR | constants.O_NOFOLLOW, (descriptor) => {
      futimesSync(descriptor, FINE_TIME_S, FINE_TIME_S);
      const stored = fstatSync(descriptor, { bigint: true }).mtimeNs;
      return (
        RESOLUTIONS_NS.find((resolutionNs) => stored % BigInt(resolutionNs) === 0n) ??
        FINEST_RESOLUTION_NS
      );
    }),
  );
