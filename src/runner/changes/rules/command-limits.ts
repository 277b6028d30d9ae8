/** Checks finished attempts against the current `--accept-exit`, `--timeout` and memory limit. */
import {
  accepts,
  type AcceptedEnds,
  type LimitName,
} from '../../../base/records/items/accepted-ends.ts';
import type { AttemptResult } from '../../../base/records/items/item.ts';
import { formatCompactDuration } from '../../../base/strings/error-text.ts';
import { sizeText } from '../../../base/strings/words.ts';
import type { StoredFailure } from '../../../base/records/items/failure-reasons.ts';

/**
 * The limits of a run. If an option lists increasing limits for successive attempts, this holds the
 * last one. 0 means no limit, and null means that the limit comes from each item's columns.
 */
export interface CommandLimits {
  readonly acceptExit: AcceptedEnds;
  /** In milliseconds. */
  readonly timeout: number | null;
  /** In bytes. 0 unless the limit is enforced. */
  readonly memory: number | null;
}

/** The last attempt of a finished item. `failure` is present if the item has failed. */
interface FinishedAttempt {
  readonly result: AttemptResult;
  readonly failure?: StoredFailure | undefined;
}

const LIMIT_FORMATTERS = { timeout: formatCompactDuration, memory: sizeText };
const LIMIT_NOUNS = { timeout: 'time limit', memory: 'memory limit' };

const limitOf = ({ resources = {} }: AttemptResult, name: LimitName): number | undefined =>
  name === 'timeout' ? resources.timeoutMs : resources.memoryBytes;

/**
 * The limit at which flockstep killed the attempt, if any. A kill by the kernel's OOM killer does
 * not count.
 */
const limitReachedBy = ({ result, failure }: FinishedAttempt): LimitName | null => {
  if (result.timedOut === true) return 'timeout';
  const isKilledByFlockstep = failure === undefined || failure === 'memory';
  return result.cause === 'memory' && isKilledByFlockstep ? 'memory' : null;
};

/** Like `findLimitMismatch`, for an attempt that was killed at the limit `name`. */
const mismatchAtLimit = (
  { result, failure }: FinishedAttempt,
  name: LimitName,
  current: CommandLimits,
): string | null => {
  const isDone = failure === undefined;
  // Job formats 1 to 4 did not record the timeout. The command was killed when it expired, so its
  // duration is a close upper bound.
  const earlierLimit = limitOf(result, name) ?? result.durationMs;
  const currentLimit = current[name] ?? earlierLimit;
  if (currentLimit === 0 || currentLimit > earlierLimit || (isDone && currentLimit < earlierLimit))
    return `it was killed in an earlier run, when its ${LIMIT_NOUNS[name]} was ${LIMIT_FORMATTERS[name](earlierLimit)}`;
  // The remaining question is whether `--accept-exit` now treats a kill at this limit differently.
  // That is irrelevant if the item failed for another reason, such as a missing `--makes` path.
  if (accepts(current.acceptExit, name) === isDone || (!isDone && failure !== name)) return null;
  return `--accept-exit ${isDone ? 'no longer' : 'now'} includes ${name}`;
};

/** Like `findLimitMismatch`, for an attempt that succeeded without being killed. */
const mismatchOfDone = (
  result: AttemptResult,
  current: CommandLimits,
  sinceMs: number,
): string | null => {
  const { exitStatus, durationMs, usage, startedAt = 0 } = result;
  if (exitStatus !== null && !accepts(current.acceptExit, exitStatus))
    return `--accept-exit no longer includes its exit status ${exitStatus}`;
  const { timeout, memory } = current;
  // Report an exceeded limit only if it has changed since the attempt. Even under an unchanged
  // limit, a command can succeed after slightly overrunning its timeout, or after exceeding its
  // memory limit between two samples. That must not make its result outdated.
  if (timeout && durationMs > timeout && timeout < (limitOf(result, 'timeout') ?? Infinity))
    return `it exceeded the time limit of ${formatCompactDuration(timeout)}`;
  if (memory && (usage?.peakMemoryBytes ?? 0) > memory && startedAt < sinceMs)
    return `it exceeded the memory limit of ${sizeText(memory)}`;
  return null;
};

/**
 * Returns why the attempt would have ended differently under the current limits, or null. `sinceMs`
 * is when those limits took effect.
 */
export const findLimitMismatch = (
  ended: FinishedAttempt,
  current: CommandLimits,
  sinceMs: number,
): string | null => {
  const { result, failure } = ended;
  const name = limitReachedBy(ended);
  if (name !== null) return mismatchAtLimit(ended, name, current);
  if (failure === undefined) return mismatchOfDone(result, current, sinceMs);
  const { exitStatus } = result;
  const isAccepted = exitStatus !== null && accepts(current.acceptExit, exitStatus);
  return isAccepted && failure === 'exit'
    ? `it failed earlier with exit status ${exitStatus}, which --accept-exit now accepts, ` +
        'but must run again to store a result'
    : null;
};
