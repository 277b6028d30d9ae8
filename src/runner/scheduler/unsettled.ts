/**
 * Tracks the attempts whose command has ended but whose outcome is not yet in the ledger, so that
 * an evicted master can store them after it has rejoined [P-335].
 */
import type { CommandResult } from '../../base/ports/workers.ts';
import type { AttemptDependencies, Lease } from '../../base/records/items/item.ts';
import type { RunningAttempt } from './workload.ts';

export interface EndedAttempt {
  readonly running: RunningAttempt;
  readonly result: CommandResult;
  /** What `running.dependenciesAtEnd` and `running.recordEnd` returned. */
  readonly versions: Promise<AttemptDependencies> | undefined;
  readonly recorded: Promise<void> | undefined;
}

/** An attempt of an evicted master, in the form in which its next incarnation can continue it. */
export interface UnsettledAttempt {
  readonly running: RunningAttempt;
  /** Null if the command had not ended. */
  readonly ended: EndedAttempt | null;
  /** Resolves to false if the attempt must not be continued, whatever the ledger says. */
  readonly isUsable: Promise<boolean>;
}

/**
 * Prepares a running attempt for the next incarnation. Its dependencies are checked without delay,
 * because the timers of the evicted incarnation never fire.
 */
export const unendedAttempt = (running: RunningAttempt, isUsable: boolean): UnsettledAttempt => {
  const { dependenciesAtEnd } = running;
  return {
    running: {
      ...running,
      dependenciesAtEnd:
        dependenciesAtEnd && ((_, hasFailed) => dependenciesAtEnd(false, hasFailed)),
    },
    ended: null,
    isUsable: Promise.resolve(isUsable),
  };
};

export class UnstoredResults {
  /** Each attempt, with the promise of the task that stores it. */
  private readonly tasks = new Map<EndedAttempt, Promise<void>>();

  /** The time that the commands of these results took. */
  get durationMs(): number {
    return [...this.tasks.keys()].reduce((sum, { result }) => sum + result.durationMs, 0);
  }

  /** Tracks an attempt until `stored` resolves. If it rejects, the attempt stays unsettled. */
  add(attempt: EndedAttempt, stored: Promise<void>): Promise<void> {
    this.tasks.set(attempt, stored);
    return stored.then(() => void this.tasks.delete(attempt));
  }

  /** Stops tracking an attempt whose result will not be stored. */
  forget(lease: Lease): void {
    for (const attempt of this.tasks.keys())
      if (attempt.running.lease === lease) this.tasks.delete(attempt);
  }

  /**
   * Lists the attempts. Each is usable only if `isSealed` accepts it once the evicted incarnation
   * has stopped working on it. The next incarnation would not know of a failed fsync, and its own
   * could succeed although the output is lost.
   */
  list(isSealed: (lease: Lease) => boolean): UnsettledAttempt[] {
    return [...this.tasks].map(([ended, stored]) => ({
      running: ended.running,
      ended,
      isUsable: Promise.allSettled([stored]).then(() => isSealed(ended.running.lease)),
    }));
  }
}
