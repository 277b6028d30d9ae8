/**
 * The clock of one simulated process. Like a real host's, it has its own origin, drift and
 * wall-clock offset from virtual time. It is monotonic, and no sleep ends early by this clock.
 */
import { setMaxListeners } from 'node:events';
import type { Clock } from '../../base/ports/clock.ts';
import type { Owner, Scheduler } from './scheduler.ts';

/** How the clock of a simulated process differs from virtual time. */
export interface ClockSkew {
  /** The value of `now()` at virtual time 0. */
  readonly originMs: number;
  /** Local milliseconds per virtual millisecond: 1.0001 gains 100 ppm. */
  readonly rate: number;
  /** The value of `wall()` at virtual time 0, in Unix milliseconds. */
  readonly wallMs: number;
}

/** A clock that matches virtual time exactly, and whose wall time starts on 1 January 2027. */
export const NO_SKEW: ClockSkew = { originMs: 0, rate: 1, wallMs: Date.UTC(2027, 0, 1) };

/**
 * The clock of one simulated process, with its own origin and drift.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedClock implements Clock {
  readonly skew: ClockSkew;
  /** The virtual time that the wall clock has missed. */
  wallLagMs = 0;
  private readonly scheduler: Scheduler;
  private readonly owner: Owner;

  constructor(scheduler: Scheduler, owner: Owner, skew: ClockSkew = NO_SKEW) {
    if (!(skew.rate > 0))
      throw new RangeError('the rate of a simulated clock must be greater than 0');
    this.scheduler = scheduler;
    this.owner = owner;
    this.skew = skew;
  }

  now(): number {
    const awakeMs = this.scheduler.timeOf(this.owner) - this.owner.sleptMs;
    return this.skew.originMs + awakeMs * this.skew.rate;
  }

  wall(): number {
    const countedMs = this.scheduler.timeOf(this.owner) - this.wallLagMs;
    return Math.round(this.skew.wallMs + countedMs * this.skew.rate);
  }

  /** Stops this clock and its process. See `SimulatedWorld.suspendClient`. */
  suspend(durationMs: number, stopsWallClock: boolean): void {
    this.scheduler.suspend(this.owner, durationMs);
    if (stopsWallClock) this.wallLagMs += durationMs;
  }

  /** Virtual milliseconds until this clock reads `localMs`. */
  virtualUntil(localMs: number): number {
    return Math.max(0, (localMs - this.now()) / this.skew.rate);
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    // Many sleeps may share one signal, so turn off Node's warning about leaked listeners.
    if (signal !== undefined) setMaxListeners(0, signal);
    const delayMs = signal?.aborted ? 0 : Math.max(0, ms) / this.skew.rate;
    return new Promise((resolve) => {
      const wake = (): void => {
        signal?.removeEventListener('abort', abort);
        resolve();
      };
      const timer = this.scheduler.schedule(this.owner, delayMs, 'slept', wake);
      const abort = (): void => {
        timer.cancel();
        signal?.removeEventListener('abort', abort);
        this.scheduler.schedule(this.owner, 0, 'sleep aborted', resolve);
      };
      if (signal !== undefined && !signal.aborted) signal.addEventListener('abort', abort);
    });
  }
}
