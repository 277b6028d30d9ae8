/** Implements base/ports/clock.ts with real time. */
import { setMaxListeners } from 'node:events';
import { performance } from 'node:perf_hooks';
import type { Clock } from '../../base/ports/clock.ts';
import { within } from '../../base/async/waiting.ts';

/** The longest delay that `setTimeout` supports. A longer one overflows and fires immediately. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

const sleepOnce = (ms: number, keepsAlive: boolean, signal?: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const finish = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', finish);
      resolve();
    };
    const timer = setTimeout(finish, ms);
    if (!keepsAlive) timer.unref();
    // Many sleeps may share one signal, so turn off Node's warning about leaked listeners.
    if (signal !== undefined) setMaxListeners(0, signal);
    signal?.addEventListener('abort', finish, { once: true });
  });

export class RealClock implements Clock {
  private readonly keepsAlive: boolean;

  /** Without `keepsAlive`, a pending sleep does not prevent the process from exiting. */
  constructor({ keepsAlive = true } = {}) {
    this.keepsAlive = keepsAlive;
  }

  now(): number {
    return performance.now();
  }

  wall(): number {
    return Date.now();
  }

  async sleep(ms: number, signal?: AbortSignal): Promise<void> {
    let restMs = ms;
    while (restMs > 0) {
      if (signal?.aborted) return;
      await sleepOnce(Math.min(restMs, TIMER_MS_MAX), this.keepsAlive, signal);
      restMs -= TIMER_MS_MAX;
    }
  }
}

/** Waits for `work` for at most `limitMs` of real time. Resolves to undefined on a timeout. */
export const withinRealTime = <T>(limitMs: number, work?: Promise<T>): Promise<T | void> =>
  within(new RealClock(), limitMs, work);
