/** Helpers for waiting on an event, an abort signal or a timeout. */
import { setMaxListeners } from 'node:events';
import type { Clock } from '../ports/clock.ts';
import { deferred } from './queues.ts';

/**
 * Settles like `work`, unless the signal aborts first, in which case it rejects with the signal's
 * reason.
 */
export const unlessAborted = async <T>(work: Promise<T>, signal?: AbortSignal): Promise<T> => {
  const aborted = deferred<never>();
  const abort = (): void => aborted.reject(signal?.reason);
  if (signal?.aborted === true) abort();
  signal?.addEventListener('abort', abort);
  try {
    return await Promise.race([aborted.promise, work]);
  } finally {
    signal?.removeEventListener('abort', abort);
  }
};

/** Resolves to the result of `work`, or to undefined after `limitMs`. Leaves no timer running. */
export const within = async <T>(
  clock: Pick<Clock, 'sleep'>,
  limitMs: number,
  work: Promise<T> | undefined,
): Promise<T | void> => {
  const timer = new AbortController();
  try {
    return await Promise.race([work, clock.sleep(limitMs, timer.signal)]);
  } finally {
    timer.abort('ended');
  }
};

/** Calls `use` with a signal that aborts after `limitMs`. Leaves no timer running. */
export const withDeadline = <T>(
  clock: Pick<Clock, 'sleep'>,
  limitMs: number,
  use: (signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  const limit = new AbortController();
  void clock.sleep(limitMs, limit.signal).then(() => limit.abort());
  return use(limit.signal).finally(() => limit.abort('ended'));
};

/**
 * Exponential backoff. Each call of the returned function yields the next delay, starting at
 * `firstMs` and doubling up to `maxMs`.
 */
export const doublingPauses = (firstMs: number, maxMs: number): (() => number) => {
  let nextMs = firstMs;
  return () => {
    const pauseMs = nextMs;
    nextMs = Math.min(2 * nextMs, maxMs);
    return pauseMs;
  };
};

/** An asynchronous condition variable. */
export class Condition {
  private readonly waiters = new Set<() => void>();

  /** Resolves on `notifyAll` or on abort. */
  wait(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        signal?.removeEventListener('abort', wake);
        this.waiters.delete(wake);
        resolve();
      };
      this.waiters.add(wake);
      // Disable the listener limit, because root may have a waiter for every member on the same
      // signal.
      if (signal !== undefined) setMaxListeners(0, signal);
      signal?.addEventListener('abort', wake);
      if (signal?.aborted === true) wake();
    });
  }

  /** Like `wait`, but also resolves after `timeoutMs`. */
  async waitUpTo(clock: Clock, timeoutMs: number): Promise<void> {
    const timer = new AbortController();
    const notified = this.wait(timer.signal);
    await Promise.race([notified, clock.sleep(timeoutMs, timer.signal)]);
    timer.abort('ended');
  }

  notifyAll(): void {
    for (const wake of this.waiters) wake();
  }
}
