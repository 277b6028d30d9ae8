/**
 * Facts about a directory beyond the nine probes. They decide nothing in a run: they are stored in
 * the evidence, and `doctor` explains them.
 */
import {
  constants,
  fstatSync,
  futimesSync,
  linkSync,
  openSync,
  statfsSync,
  unlinkSync,
} from 'node:fs';
import { errnoOf, messageOf } from '../../../base/errors/errors.ts';
import { tryFlock } from '../locks/flock.ts';
import { mountOf, type MountFacts } from './mount.ts';
import { closeQuietly } from '../read.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { withFileSync } from '../descriptor.ts';

export interface SpaceFacts {
  readonly bytesFree: number;
  readonly bytesTotal: number;
  /** Null where the file system does not count inodes. */
  readonly inodesFree: number | null;
  readonly inodesTotal: number | null;
}

export interface LocalFacts {
  /** LOCK_EX on a read-only descriptor: 'acquired', 'contended' or an errno (NFSv4, SMB: EBADF). */
  readonly lockReadOnlyDescriptor: string;
  readonly lockReadWriteDescriptor: string;
  /**
   * The outcome of a second LOCK_EX by the holder, which is how a holder checks that it still has
   * the lock.
   */
  readonly lockAgainOnHolder: string;
  /**
   * The link count that a fresh open shows after a second link was made. It is 2 if counts are
   * reliable.
   */
  readonly linkCount: number | null;
  /**
   * The resolution of modification times; 1000 means that or finer. Null if times cannot be set.
   */
  readonly mtimeStepNs: number | null;
  readonly stateMount: MountFacts;
  readonly publicationMount: MountFacts;
  readonly stateSpace: SpaceFacts;
  readonly publicationSpace: SpaceFacts;
}

export const spaceOf = (path: string): SpaceFacts => {
  const status = statfsSync(path);
  const counted = status.files > 0;
  return {
    bytesFree: status.bavail * status.bsize,
    bytesTotal: status.blocks * status.bsize,
    inodesFree: counted ? status.ffree : null,
    inodesTotal: counted ? status.files : null,
  };
};

export const lockOutcomeText = (descriptor: number): string => {
  const outcome = tryFlock(descriptor);
  return outcome.kind === 'failed' ? outcome.errno : outcome.kind;
};

/** Opens the file anew, so that the state of an earlier descriptor cannot affect the outcome. */
const lockAnswers = (path: string, flags: number): { first: string; again: string } => {
  let descriptor: number;
  try {
    descriptor = openSync(path, flags | constants.O_NOFOLLOW);
  } catch (error) {
    ignoreFailure(error);
    const errno = errnoOf(error) ?? messageOf(error);
    return { first: errno, again: errno };
  }
  try {
    return { first: lockOutcomeText(descriptor), again: lockOutcomeText(descriptor) };
  } finally {
    closeQuietly(descriptor);
  }
};

const linkCountOf = (path: string): number | null => {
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

/** A time with six different decimals. Reading it back shows how many the file system keeps. */
const FINE_TIME_S = 1_000_000_001.123456;
const STEPS_NS: readonly number[] = [2e9, 1e9, 1e6];
/** Node sets times in microseconds, so a finer resolution cannot be detected. */
const FINEST_STEP_NS = 1000;

const mtimeStepOf = (path: string): number | null =>
  unlessFailing(() =>
    withFileSync(path, constants.O_RDWR | constants.O_NOFOLLOW, (descriptor) => {
      futimesSync(descriptor, FINE_TIME_S, FINE_TIME_S);
      const stored = fstatSync(descriptor, { bigint: true }).mtimeNs;
      return STEPS_NS.find((stepNs) => stored % BigInt(stepNs) === 0n) ?? FINEST_STEP_NS;
    }),
  );

/** `file` is a regular file on the state root's file system that no other process uses. */
export const collectFacts = (paths: {
  readonly stateRoot: string;
  readonly publicationRoot: string;
  readonly file: string;
  /** Makes no call of flock, which may hang on a mount where another kind of lock is used. */
  readonly skipsFlock?: boolean;
}): LocalFacts => {
  const answers = (flags: number): { first: string; again: string } =>
    paths.skipsFlock === true
      ? { first: 'untried', again: 'untried' }
      : lockAnswers(paths.file, flags);
  const readWrite = answers(constants.O_RDWR);
  return {
    lockReadOnlyDescriptor: answers(constants.O_RDONLY).first,
    lockReadWriteDescriptor: readWrite.first,
    lockAgainOnHolder: readWrite.again,
    linkCount: linkCountOf(paths.file),
    mtimeStepNs: mtimeStepOf(paths.file),
    stateMount: mountOf(paths.stateRoot),
    publicationMount: mountOf(paths.publicationRoot),
    stateSpace: spaceOf(paths.stateRoot),
    publicationSpace: spaceOf(paths.publicationRoot),
  };
};
