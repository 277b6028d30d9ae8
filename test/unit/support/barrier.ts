/** A virtual clock, and an in-memory barrier through which masters exchange messages in tests. */
import type { Clock } from '../../../src/base/ports/clock.ts';
import type { Exchange, ExchangeResult } from '../../../src/base/ports/exchange.ts';

/** A clock that jumps to the end of the next sleep, but only when every task is waiting. */
export class VirtualClock implements Clock {
  #nowMs = 1000;
  readonly #sleepers = new Set<{ readonly atMs: number; readonly wake: () => void }>();

  now = (): number => this.#nowMs;
  wall = (): number => 0;

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted) return resolve();
      const sleeper = { atMs: this.#nowMs + Math.max(0, ms), wake: resolve };
      this.#sleepers.add(sleeper);
      signal?.addEventListener('abort', () => {
        if (this.#sleepers.delete(sleeper)) resolve();
      });
    });
  }

  async drive<T>(work: Promise<T>): Promise<T> {
    let settled = false;
    const done = (): void => void (settled = true);
    work.then(done, done);
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      if (settled) return work;
      const next = [...this.#sleepers].sort((left, right) => left.atMs - right.atMs)[0];
      if (next === undefined) throw new Error('everything waits and nobody sleeps');
      this.#sleepers.delete(next);
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.wake();
    }
  }
}

/** An all-masters barrier in memory, with one deadline. */
export class Bus {
  readonly phases: string[] = [];
  /** Called once all messages of a phase have arrived, before any master receives them. */
  onPhase: (phase: string) => void = () => undefined;
  /** Returns the message that the others receive in place of the one that a master sent. */
  tamper: (phase: string, rank: number, word: Record<string, unknown>) => unknown = (
    _phase,
    _rank,
    word,
  ) => word;
  readonly #members: readonly number[];
  readonly #clock: Clock;
  readonly #deadlineMs: number;
  readonly #open = new Map<
    string,
    { words: Map<number, unknown>; done: Promise<void>; resolve: () => void }
  >();

  constructor(members: readonly number[], clock: Clock, deadlineMs: number) {
    this.#members = members;
    this.#clock = clock;
    this.#deadlineMs = deadlineMs;
  }

  exchangeOf(rank: number, token: string): Exchange {
    return async (phase, payload): Promise<ExchangeResult> => {
      const key = `${token} ${phase}`;
      let gathering = this.#open.get(key);
      if (gathering === undefined) {
        let resolve = (): void => undefined;
        const done = new Promise<void>((call) => (resolve = call));
        gathering = { words: new Map(), done, resolve };
        this.#open.set(key, gathering);
      }
      const { words, done, resolve } = gathering;
      const word = JSON.parse(JSON.stringify(payload)) as Record<string, unknown>;
      words.set(rank, this.tamper(phase, rank, word));
      if (words.size === this.#members.length) {
        this.phases.push(phase);
        this.onPhase(phase);
        resolve();
      }
      const timer = new AbortController();
      const expiry = this.#clock.sleep(this.#deadlineMs - this.#clock.now(), timer.signal);
      await Promise.race([done, expiry]);
      timer.abort();
      const missing = this.#members.filter((member) => !words.has(member));
      return missing.length === 0
        ? { ok: true, payloads: this.#members.map((member) => words.get(member)) }
        : {
            ok: false,
            error: `timed out waiting for masters [${missing.join(', ')}]`,
            silent: true,
          };
    };
  }
}
