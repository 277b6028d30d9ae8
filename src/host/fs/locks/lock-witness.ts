/**
 * A witness is a second process that tries to take a lock on request, to test whether locks are
 * exclusive on this host.
 *
 * It answers within `timeoutMs` of opening the file, even if the lock call hangs. It closes the
 * file after each attempt, so an answer describes only that moment.
 */
import { basename, dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  boundedText,
  FlockstepError,
  messageOf,
  storeErrnoOf,
} from '../../../base/errors/errors.ts';
import {
  kindOfError,
  kindOfLockCall,
  withFailureKind,
  type FailureKind,
} from '../../../base/errors/failure-kinds.ts';
import type { SharedPath } from '../../../base/ports/directory.ts';
import type { LockDescriptor, LockOutcome } from '../../../base/ports/locks.ts';
import { LockProcess } from './lock-process.ts';
import { FileLocks } from './locks.ts';
import type { LockKind } from '../../../base/records/lock-kinds.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { lockHangs } from '../../../base/records/lock-texts.ts';
import { withinRealTime } from '../../process/clock.ts';

interface FailedAnswer {
  readonly failed: string;
  readonly kind: FailureKind;
  readonly errno?: string | null;
}

export type WitnessAnswer = 'acquired' | 'contended' | FailedAnswer;

export interface LockWitness {
  /** Makes one attempt. Calls must not overlap. */
  ask(timeoutMs: number): Promise<WitnessAnswer>;
}

const hangText = (timeoutMs: number, kind: LockKind): string =>
  `no answer within ${timeoutMs} ms: ${lockHangs(kind)} on this mount`;

const answerOf = (outcome: LockOutcome): WitnessAnswer =>
  outcome.kind === 'failed'
    ? { failed: boundedText(outcome.text), kind: kindOfLockCall(outcome) }
    : outcome.kind;

/** An error with the given message, and the cause of the answer if that is a failure. */
export const answerError = (answer: WitnessAnswer, text: string): Error => {
  if (typeof answer === 'string') return new Error(text);
  // The task limit has nothing to do with what the caller was testing.
  const error = new FlockstepError('E_LOCK', answer.kind === 'task-limit' ? answer.failed : text, {
    details: { errno: answer.errno ?? undefined },
  });
  return withFailureKind(answer.kind, error);
};

/** Throws unless an attempt on an unlocked file has succeeded. */
export const expectAcquired = (outcome: LockOutcome): void => {
  const answer = answerOf(outcome);
  if (answer === 'contended') throw new Error('an unlocked file was reported as locked');
  if (answer !== 'acquired') throw answerError(answer, answer.failed);
};

const tryOnce = async (lock: LockDescriptor): Promise<WitnessAnswer> => {
  const outcome = await lock.tryExclusive();
  await lock.close();
  return answerOf(outcome);
};

/**
 * Creates a witness that uses the helper process `locks`. If an attempt hangs, the helper is
 * killed, because it might keep other processes from locking the file.
 */
export const createLockWitness = (
  locks: LockProcess,
  path: SharedPath,
  kind: LockKind = 'flock',
): LockWitness => ({
  ask: async (timeoutMs) => {
    try {
      const lock = await locks.open(path, { create: false, kind });
      const answer = await withinRealTime(timeoutMs, tryOnce(lock));
      if (answer !== undefined) return answer;
      const text = hangText(timeoutMs, kind);
      locks.giveUp(`was killed (${text})`, 'lock-call-hung');
      return { failed: text, kind: 'lock-call-hung' };
    } catch (error) {
      ignoreFailure(error);
      return { failed: messageOf(error), kind: kindOfError(error), errno: storeErrnoOf(error) };
    }
  },
});

/**
 * Creates a witness for flock on a local file system. It needs no process, because such a call
 * cannot hang, and two open files conflict even within one process (flock(2)).
 */
export const createLocalWitness = (root: string, path: SharedPath): LockWitness => ({
  ask: async () => tryOnce(await new FileLocks(root).open(path, { create: false })),
});

/** On FUSE, a close may take effect some time after it has returned, so contention is retried. */
const RELEASE_POLL_MS = 5;

/**
 * Asks the witness repeatedly while it finds the lock contended, for up to `releaseTimeoutMs`.
 * Returns its last answer. `timeoutMs` limits each attempt.
 */
export const askUntilFree = async (
  witness: LockWitness,
  timeoutMs: number,
  releaseTimeoutMs = timeoutMs,
): Promise<WitnessAnswer> => {
  const untilMs = performance.now() + releaseTimeoutMs;
  for (;;) {
    const isLastTry = performance.now() >= untilMs;
    const answer = await witness.ask(timeoutMs);
    if (answer !== 'contended' || isLastTry) return answer;
    await sleep(RELEASE_POLL_MS);
  }
};

/**
 * Runs `act` while a new helper process holds the lock on `hostPath`. The witness's process cannot
 * be used for this, because fcntl locks within one process never conflict.
 */
export const withLockInHelper = async <T>(
  hostPath: string,
  { kind, timeoutMs }: { readonly kind: LockKind; readonly timeoutMs: number },
  act: () => Promise<T>,
): Promise<T> => {
  const holder = new LockProcess({ root: dirname(hostPath), callTimeoutMs: timeoutMs });
  try {
    const lock = await holder.open(basename(hostPath), { create: false, kind });
    expectAcquired(await lock.tryExclusive());
    const value = await act();
    await lock.close();
    return value;
  } finally {
    holder.close();
  }
};

export const answerText = (answer: WitnessAnswer): string =>
  typeof answer === 'string' ? answer : answer.failed;
