/**
 * Decides how long a master waits for space on a full disk or quota [P-337]. While any step is
 * waiting, the master starts no command.
 *
 * It waits for as long as commands are running. After that, it waits as long as the results that
 * it holds took to compute, so a job of quick items ends promptly.
 */
import { hasCode, storeErrnoOf, type FlockstepError } from '../errors/errors.ts';
import type { Clock } from '../ports/clock.ts';
import { DESPITE_QUIET, type Log } from '../ports/log.ts';
import { durationText } from '../strings/words.ts';
import { pausingClock } from './pausing-clock.ts';

interface FullDiskOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** The outage timeout, or null if the master must fail quickly. */
  readonly timeoutMs: number | null;
  /** True if the user has asked to terminate the commands. */
  readonly isStopping: () => boolean;
  /** True if the user has asked to stop once the running commands have finished. */
  readonly isDraining?: () => boolean;
  /** The work at stake that a rejoining master has kept, but not yet resumed. */
  readonly carriedWorkMs?: (() => number) | undefined;
}

/** A shorter wait is not worth a warning. It typically precedes the master's exit. */
const WARNING_MS = 1_000;

type Warning = 'full' | 'deadline' | 'stop';

/** Whether free space would cure the error. It does not help with a file size limit (EFBIG). */
export const lacksSpace = (error: unknown): error is FlockstepError =>
  hasCode(error, 'E_NO_SPACE') && storeErrnoOf(error) !== 'EFBIG';

export class FullDisk {
  /**
   * Returns the computing time that this master would lose by exiting now, or Infinity while
   * commands are running. `fullForMs` is the time since the disk filled up.
   */
  workAtStakeMs: (fullForMs: number) => number = () => 0;
  /** Called when no step is waiting any more. */
  onSpace: () => void = () => undefined;
  private readonly options: FullDiskOptions;
  private readonly waiters = new Set<object>();
  /** The current wait. Its clock started when the disk filled up. */
  private wait: { readonly clock: Clock; idleSinceMs: number; warned: Set<Warning> } | null = null;

  constructor(options: FullDiskOptions) {
    this.options = options;
  }

  get isFull(): boolean {
    return this.wait !== null;
  }

  /**
   * Records that a step has failed for lack of space, and returns true if it should be tried again.
   * The caller must call `stopWaiting` with the same `waiter` once it has succeeded or given up.
   */
  keepsWaiting(waiter: object, cause: string): boolean {
    const { clock, timeoutMs, isStopping, isDraining, carriedWorkMs } = this.options;
    if (timeoutMs === null || isStopping()) return false;
    this.waiters.add(waiter);
    const wait = (this.wait ??= { clock: pausingClock(clock), idleSinceMs: 0, warned: new Set() });
    const nowMs = wait.clock.now();
    const stakeMs = this.workAtStakeMs(nowMs) + (carriedWorkMs?.() ?? 0);
    if (stakeMs === Infinity) wait.idleSinceMs = nowMs;
    const leftMs = wait.idleSinceMs + Math.min(stakeMs, timeoutMs) - nowMs;
    if (leftMs <= 0) return false;
    if (nowMs < WARNING_MS) return true;
    this.warnOnce(
      'full',
      `the disk or quota is full (${cause}). Running work continues, but no new command starts ` +
        'and no result is stored until you free some space',
    );
    if (stakeMs !== Infinity)
      this.warnOnce(
        'deadline',
        `waiting up to ${durationText(leftMs)} more for space; after that, the work that ` +
          'has not been stored is lost',
      );
    if (isDraining?.() === true)
      this.warnOnce('stop', 'stopping once the results are stored; press Ctrl-C again to exit now');
    return true;
  }

  private warnOnce(warning: Warning, text: string): void {
    if (this.wait === null || this.wait.warned.has(warning)) return;
    this.wait.warned.add(warning);
    this.options.log.warn(DESPITE_QUIET, text);
  }

  stopWaiting(waiter: object, hasSucceeded: boolean): void {
    if (!this.waiters.delete(waiter) || this.waiters.size > 0) return;
    if (hasSucceeded && this.wait?.warned.has('full') === true)
      this.options.log.warn(DESPITE_QUIET, 'the disk has space again, so the job continues');
    this.wait = null;
    this.onSpace();
  }
}
