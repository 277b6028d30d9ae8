/**
 * A manual clock for a child process, advanced by the parent test. Only disk operations take real
 * time. A test step is complete when no file operation is in progress.
 */
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { Clock } from '../../src/base/ports/clock.ts';

/** Types of active Node resources that complete without outside help. */
const PASSING: ReadonlySet<string> = new Set(['FSReqCallback', 'FSReqPromise', 'Timeout']);

const TURNS = 3;

/** Resolves when the process is idle, and only the clock or another process can wake it. */
export const rest = async (): Promise<void> => {
  for (let quiet = 0; quiet < TURNS;) {
    await setImmediate();
    if (process.getActiveResourcesInfo().some((kind) => PASSING.has(kind))) {
      quiet = 0;
      await setTimeout(1);
    } else quiet += 1;
  }
};

interface Timer {
  readonly atMs: number;
  readonly ring: () => void;
}

export class ChildClock implements Clock {
  #nowMs: number;
  readonly #timers = new Set<Timer>();

  constructor(startMs: number) {
    this.#nowMs = startMs;
  }

  now(): number {
    return this.#nowMs;
  }

  wall(): number {
    return this.#nowMs;
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    if (ms <= 0 || signal?.aborted === true) return Promise.resolve();
    return new Promise((resolve) => {
      const ring = (): void => {
        this.#timers.delete(timer);
        signal?.removeEventListener('abort', ring);
        resolve();
      };
      const timer = { atMs: this.#nowMs + ms, ring };
      this.#timers.add(timer);
      signal?.addEventListener('abort', ring, { once: true });
    });
  }

  /** The time of the earliest timer, or Infinity if there is none. */
  get nextMs(): number {
    let nextMs = Infinity;
    for (const { atMs } of this.#timers) nextMs = Math.min(nextMs, atMs);
    return nextMs;
  }

  /** Advances the clock, stopping at each timer until the process is idle again. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.#nowMs + ms;
    while (this.nextMs <= untilMs) {
      this.#nowMs = Math.max(this.#nowMs, this.nextMs);
      this.ring();
      await rest();
    }
    this.#nowMs = untilMs;
  }

  /** Fires all timers that are due. */
  ring(): void {
    for (const { atMs, ring } of [...this.#timers]) if (atMs <= this.#nowMs) ring();
  }
}
