/**
 * Stops all the waits of a master or agent when it ends, as exiting its process would.
 *
 * A master that is embedded in a program shares that program's event loop. Its shutdown has a time
 * limit, so abandoned work, such as a wait for a lock or a retried read, can outlive it.
 *
 * After `end()`, no wait holds a timer, and a wait returns only if its own signal is aborted.
 * Abandoned loops therefore block forever without keeping the process alive. They never release
 * their resources, so a master must still close its components first.
 */
import { setMaxListeners } from 'node:events';
import type { Clock } from '../ports/clock.ts';
import type { Wakeup } from '../ports/wakeup.ts';

const untilAborted = (signal?: AbortSignal): Promise<void> =>
  new Promise((resolve) => signal?.addEventListener('abort', () => resolve(), { once: true }));

export class Lifetime {
  readonly #timers = new Set<AbortController>();
  #hasEnded = false;

  end(): void {
    this.#hasEnded = true;
    for (const timer of this.#timers) timer.abort();
  }

  /** Wraps a clock so that, after `end()`, its sleeps hold no timer and return only if aborted. */
  clock(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      wall: () => clock.wall(),
      sleep: (ms, signal) =>
        signal?.aborted === true ? clock.sleep(ms, signal) : this.#sleep(clock, ms, signal),
    };
  }

  /**
   * Wraps a `Wakeup` (the object on which a master waits between polls) so that its waits block
   * after `end()`. A closed `Wakeup` returns from every wait immediately, which would make a
   * polling loop spin.
   */
  wakeup(wakeup: Wakeup): Wakeup {
    return {
      wait: (untilMs, attempt) => (this.#hasEnded ? untilAborted() : wakeup.wait(untilMs, attempt)),
      idle: (untilMs, calmMs) => (this.#hasEnded ? untilAborted() : wakeup.idle(untilMs, calmMs)),
      follow: (incarnations, options) => wakeup.follow?.(incarnations, options),
      notifications: (incarnation) => wakeup.notifications?.(incarnation) ?? 0,
      nudge: (cause) => wakeup.nudge(cause),
      ...(wakeup.otherWakeups && { otherWakeups: wakeup.otherWakeups.bind(wakeup) }),
      close: () => wakeup.close(),
    };
  }

  async #sleep(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
    // Disable the listener limit, because any number of sleeps may share one signal.
    if (signal !== undefined) setMaxListeners(0, signal);
    if (!this.#hasEnded) {
      const timer = new AbortController();
      // Pass a reason, because `abort()` would otherwise construct an error with a stack trace,
      // which is slow.
      const cancel = (): void => timer.abort('cancelled');
      this.#timers.add(timer);
      signal?.addEventListener('abort', cancel);
      await clock.sleep(ms, timer.signal);
      signal?.removeEventListener('abort', cancel);
      this.#timers.delete(timer);
    }
    if (this.#hasEnded && signal?.aborted !== true) await untilAborted(signal);
  }
}
