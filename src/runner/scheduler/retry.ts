/**
 * Decides whether a failed attempt is retried, when, and with which limits.
 *
 * The memory and time limits can each be a list of successive values. Guarantee: an item can reach
 * the last value regardless of `maxAttempts` and `retryOn`, because neither applies to a retry with
 * the next value.
 */
import type { CommandResult } from '../../base/ports/workers.ts';
import type { FailureCause, Lease } from '../../base/records/items/item.ts';
import { limitAtStep } from '../../base/records/items/needs.ts';
import { stepsOf, type LimitOptions } from './attempt-limits.ts';
import type { TaskOptions } from './options.ts';

export interface Retry {
  /** The item fails permanently once it has had this many attempts. */
  readonly limit: number;
  /** 0 if the next attempt need not wait. */
  readonly delayMs: number;
  /**
   * How many values in each list of limits the item has exceeded so far. Present only if the next
   * attempt moves on to the next value.
   */
  readonly exhausted?: NonNullable<Lease['exhausted']>;
}

export interface FailedAttempt {
  /** Null if the command did not cause the failure, in which case `retryOn` does not apply. */
  readonly cause?: FailureCause | null;
  readonly result?: Pick<CommandResult, 'exitStatus' | 'exceededMemory'>;
}

type Options = LimitOptions & Pick<TaskOptions, 'maxAttempts' | 'retryOn' | 'retryDelaysMs'>;

export const NO_RETRY: Retry = { limit: 1, delayMs: 0 };

const matchesRetryOn = ({ cause = null, result }: FailedAttempt, { retryOn }: Options): boolean =>
  retryOn === undefined ||
  cause === null ||
  retryOn.includes(cause) ||
  (cause === 'exit' && retryOn.includes(result?.exitStatus ?? -1));

export const decideRetry = (
  lease: Pick<Lease, 'attempts' | 'parameters' | 'exhausted'>,
  failed: FailedAttempt,
  options: Options,
): Retry => {
  const { attempts, exhausted = {} } = lease;
  const { cause, result } = failed;
  const delayMs = Math.ceil(limitAtStep(options.retryDelaysMs ?? [], attempts - 1));
  if (cause === 'memory' || cause === 'timeout') {
    const { length } = stepsOf(lease, options)[cause];
    const next = (exhausted[cause] ?? 0) + 1;
    if (next < length)
      return { limit: attempts + 1, delayMs, exhausted: { ...exhausted, [cause]: next } };
    // The list has no further value. Give up, but only if the command exceeded its own limit. If
    // the kernel killed it instead, another command may have used up the memory, so the normal
    // retry rules apply. They also apply if the user gave one limit instead of a list.
    const isOwnLimit = cause === 'timeout' || result?.exceededMemory === true;
    if (length > 1 && isOwnLimit) return NO_RETRY;
  }
  if (!matchesRetryOn(failed, options)) return NO_RETRY;
  const limit = options.maxAttempts + (exhausted.memory ?? 0) + (exhausted.timeout ?? 0);
  return attempts < limit ? { limit, delayMs } : { limit, delayMs: 0 };
};
