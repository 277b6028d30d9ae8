/**
 * The `doctor` probes for flock. They first take the lock in a separate process, the witness, so
 * that a hanging lock service can be detected with a deadline. Only then do they lock in this
 * process.
 *
 * The service may still hang on a later call. The deadline in examine.ts covers that case.
 */
import {
  constants,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { fileStatusOf } from '../fs/file-stamp.ts';
import { deviceNumbers } from '../fs/mount/identity.ts';
import type { DiagnosisCode } from '../../base/mounts/diagnoses.ts';
import { releaseFlock, tryFlock } from '../fs/locks/flock.ts';
import { LockProcess } from '../fs/locks/lock-process.ts';
import { answerText, askUntilFree, type WitnessAnswer } from '../fs/locks/lock-witness.ts';
import { closeQuietly } from '../fs/read.ts';
import {
  createDiagnosis,
  ProbeFailure,
  formatMilliseconds,
  type ProbeMeasurement,
} from './examination.ts';
import type { LocalContext, Probe } from './local.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { withFileSync } from '../fs/descriptors.ts';
import { kindOfLockCall, type FailureKind } from '../../base/errors/failure-kinds.ts';
import { DIAGNOSIS_OF_FAILURE } from '../../base/mounts/mount-diagnoses.ts';

/** Chooses the diagnosis for a failed lock call. */
export const lockFailureCode = (kind: FailureKind): DiagnosisCode =>
  DIAGNOSIS_OF_FAILURE[kind] ?? 'lock-failed';

/**
 * Creates a helper process that locks files under `root`. Its own timeout is doubled, so that the
 * deadline passed to `witness.ask` expires first and reports the hang.
 */
export const createLockProcess = (root: string, timeoutMs: number): LockProcess =>
  new LockProcess({ root, callTimeoutMs: 2 * timeoutMs });

const withLockFile = async <T>(
  path: string,
  flags: number,
  use: (descriptor: number) => T | Promise<T>,
): Promise<T> => {
  const descriptor = openSync(path, flags | constants.O_NOFOLLOW);
  try {
    return await use(descriptor);
  } finally {
    releaseFlock(descriptor);
    closeQuietly(descriptor);
  }
};

/**
 * Runs `act` under the lock, and always releases it. Throws a ProbeFailure if the lock cannot be
 * taken.
 */
export const withFlockHeld = <T>(path: string, act: () => Promise<T>): Promise<T> =>
  withLockFile(path, constants.O_RDWR, (descriptor) => {
    const outcome = tryFlock(descriptor);
    if (outcome.kind === 'contended')
      throw new ProbeFailure('lock-refused-free', path, 'could not lock an unlocked file');
    if (outcome.kind === 'failed')
      throw new ProbeFailure(lockFailureCode(kindOfLockCall(outcome)), outcome.text, outcome.errno);
    return act();
  });

/**
 * Throws a ProbeFailure unless the witness answered `wanted`. The diagnosis is `mismatchCode` if it
 * gave the opposite answer, and depends on the error if its lock call failed.
 */
const expectAnswer = (
  answer: WitnessAnswer,
  wanted: 'acquired' | 'contended',
  mismatchCode: DiagnosisCode,
): void => {
  if (answer === wanted) return;
  const text = answerText(answer);
  if (typeof answer !== 'string') throw new ProbeFailure(lockFailureCode(answer.kind), text);
  throw new ProbeFailure(
    mismatchCode,
    `another process tried the lock: expected '${wanted}', got '${text}'`,
  );
};

/** Checks that the witness can take a free lock, but not one that this process holds. */
const probeExclusion = async (context: LocalContext): Promise<ProbeMeasurement> => {
  const { lockFile, witness, timeoutMs } = context;
  writeFileSync(lockFile, '', { flag: 'wx' });
  expectAnswer(await witness.ask(timeoutMs), 'acquired', 'lock-refused-free');
  const startedMs = performance.now();
  const answer = await withFlockHeld(lockFile, () => witness.ask(timeoutMs));
  expectAnswer(answer, 'contended', 'lock-granted-twice');
  return {
    figure:
      `the lock excluded another process ` +
      `(${formatMilliseconds(performance.now() - startedMs)})`,
  };
};

const probeRelease = async ({ witness, timeoutMs }: LocalContext): Promise<ProbeMeasurement> => {
  const startedMs = performance.now();
  const answer = await askUntilFree(witness, timeoutMs);
  expectAnswer(answer, 'acquired', 'lock-not-released');
  return {
    figure: `another process acquired the released lock after ${formatMilliseconds(performance.now() - startedMs)}`,
  };
};

/**
 * Tests whether a write through `descriptor` succeeds. Where locks are mandatory, this identifies
 * the holder of a locked file, because the server rejects all other writers.
 */
const mayWrite = (descriptor: number): boolean =>
  unlessFailing(() => {
    writeSync(descriptor, '.', 0);
    fsyncSync(descriptor);
    return true;
  }) ?? false;

const lockOutcomeText = (descriptor: number): string => {
  const outcome = tryFlock(descriptor);
  return outcome.kind === 'failed' ? outcome.errno : outcome.kind;
};

/**
 * Locks a read-write descriptor twice. Returns both outcomes, and whether the lock is still held
 * afterwards.
 */
const lockTwice = ({
  lockFile,
  witness,
  timeoutMs,
}: LocalContext): Promise<{ first: string; again: string; isStillHeld: boolean }> =>
  withLockFile(lockFile, constants.O_RDWR, async (descriptor) => {
    const [first, again] = [lockOutcomeText(descriptor), lockOutcomeText(descriptor)];
    // With mandatory locks, even the holder's second attempt is denied. This process still holds
    // the lock if it can write and the witness is denied too.
    const isStillHeld =
      again === 'acquired' ||
      (again === 'contended' &&
        mayWrite(descriptor) &&
        (await witness.ask(timeoutMs)) === 'contended');
    return { first, again, isStillHeld };
  });

/**
 * Checks that a read-write descriptor can be locked, and keeps the lock when it is locked again,
 * which is how a holder verifies its lock. Also reports whether a read-only descriptor can be
 * locked.
 */
const probeDescriptors = async (context: LocalContext): Promise<ProbeMeasurement> => {
  const readWrite = await lockTwice(context);
  const readOnly = await withLockFile(context.lockFile, constants.O_RDONLY, lockOutcomeText);
  const figure = `read-write: ${readWrite.first}, locking again: ${readWrite.again}, read-only: ${readOnly}`;
  if (readWrite.first === 'contended') throw new ProbeFailure('lock-refused-free', figure);
  const detail = `read-write descriptor: ${readWrite.first}`;
  if (readWrite.first !== 'acquired')
    throw new ProbeFailure(
      lockFailureCode(kindOfLockCall({ errno: readWrite.first })),
      detail,
      figure,
    );
  if (!readWrite.isStillHeld) throw new ProbeFailure('lock-not-kept', figure);
  return {
    figure,
    diagnoses: [
      ...(readOnly === 'acquired' ? [] : [createDiagnosis('lock-read-only', readOnly)]),
      ...(readWrite.again === 'acquired'
        ? []
        : [
            createDiagnosis(
              'lock-asked-once',
              'a second request by the holder ' +
                (readWrite.again === 'contended'
                  ? 'was refused'
                  : `failed with ${readWrite.again}`),
            ),
          ]),
    ],
  };
};

const hex = (number: bigint): string => number.toString(16).padStart(2, '0');

/** True if `listing`, the text of /proc/locks, has a lock of this type on the file. */
export const isInProcLocks = (
  listing: string,
  file: { device: bigint; inode: bigint },
  type: 'FLOCK' | 'POSIX' = 'FLOCK',
): boolean => {
  const { major, minor } = deviceNumbers(file.device);
  const fileId = `${hex(major)}:${hex(minor)}:${BigInt.asUintN(64, file.inode)}`;
  return listing
    .split('\n')
    .map((line) => line.split(/\s+/))
    .some((words) => words.includes(type) && words.includes(fileId));
};

/**
 * Determines whether the lock reaches the file system or exists only in the local kernel. On FUSE,
 * /proc/locks lists a flock only if the file system does not handle it. For other file systems the
 * listing proves nothing, because it also includes locks that the server granted.
 */
const probeLockScope = async ({ lockFile, isFuse }: LocalContext): Promise<ProbeMeasurement> => {
  if (!isFuse)
    return { figure: 'not applicable: this test for host-local locks is for FUSE mounts only' };
  const listing = await withFlockHeld(lockFile, async () => readFileSync('/proc/locks', 'utf8'));
  const status = withFileSync(lockFile, 'r', (file) => fstatSync(file, { bigint: true }));
  if (!isInProcLocks(listing, fileStatusOf(status)))
    return { figure: "lock requests reach the file system, not just this host's kernel" };
  const detail =
    "a test lock appears in this host's /proc/locks, so the file system does not handle it";
  throw new ProbeFailure(
    'lock-kept-here',
    detail,
    'locks are local to this host, so they do not exclude other hosts',
  );
};

export const LOCK_PROBES: readonly Probe[] = [
  { name: 'lock_exclusion', run: probeExclusion },
  { name: 'lock_release', run: probeRelease, needs: ['lock_exclusion'] },
  { name: 'lock_descriptors', run: probeDescriptors, needs: ['lock_release'] },
  { name: 'lock_keeper', run: probeLockScope, needs: ['lock_descriptors'] },
];
