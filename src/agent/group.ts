/** Limits, errors and deadlines that exchanges and point-to-point messages share. */
import { FlockstepError, boundedText } from '../records/errors.ts';
import type { Clock } from '../ports/clock.ts';
import type { Calls } from '../calls/index.ts';

/** Limit on the JSON size of one payload or message. */
export const GROUP_BYTES_MAX = 48 * 1024;

/** A view, and this member's rank in it. */
export interface GroupView {
  readonly view: number;
  readonly rank: number;
  readonly size: number;
}

export interface WaitOptions {
  readonly signal?: AbortSignal | undefined;
  /** Timeout in milliseconds, counted from the call. */
  readonly deadlineMs?: number | undefined;
}

export type FailureReason = 'deadline' | 'view' | 'cancelled' | 'mismatch' | 'unknown';

export const groupFailure = (reason: FailureReason, text: string): FlockstepError =>
  new FlockstepError('E_EXCHANGE', boundedText(text), { details: { reason } });

/** A failure with the reason `view`, after which another view follows unless this master ends. */
export const viewEnded = (what: string): FlockstepError =>
  new FlockstepError('E_EXCHANGE', boundedText(`${what}: the view changed`), {
    details: { reason: 'view', hasViewEnded: true },
  });

export const jsonBytes = (value: unknown): number =>
  Buffer.byteLength(JSON.stringify(value) ?? 'null');

/** Returns the JSON size of `value`. Throws E_BUDGET if it exceeds the limit. */
export const boundedBytes = (what: string, value: unknown): number => {
  const bytes = jsonBytes(value);
  if (bytes > GROUP_BYTES_MAX)
    throw new FlockstepError(
      'E_BUDGET',
      `${what} has ${bytes} bytes of JSON, above ${GROUP_BYTES_MAX}: pass a path or a digest`,
    );
  return bytes;
};

/** Applies one deadline and abort signal to an operation that may take several calls. */
export class GroupOperation {
  private readonly clock: Clock;
  private readonly options: WaitOptions;
  private readonly what: string;
  private readonly untilMs: number;
  private readonly isCurrent: () => boolean;

  /** `isCurrent` returns false once the view in which the operation began has ended. */
  constructor(what: string, clock: Clock, options: WaitOptions, isCurrent = (): boolean => true) {
    this.what = what;
    this.clock = clock;
    this.options = options;
    this.isCurrent = isCurrent;
    this.untilMs = clock.now() + (options.deadlineMs ?? Infinity);
  }

  /**
   * Throws E_EXCHANGE if the operation was cancelled, its view has ended or its deadline has
   * passed.
   */
  check(): void {
    if (this.options.signal?.aborted === true)
      throw groupFailure('cancelled', `${this.what} was cancelled`);
    if (!this.isCurrent()) throw viewEnded(this.what);
    if (this.clock.now() >= this.untilMs)
      throw groupFailure('deadline', `${this.what} did not complete in time`);
  }

  /** Calls an idempotent procedure and returns its result. Throws E_EXCHANGE. */
  async call(calls: Calls, peer: number, procedure: string, args: object): Promise<object> {
    this.check();
    const { signal } = this.options;
    const deadlineMs = Math.max(1, this.untilMs - this.clock.now());
    const result = await calls.call(peer, procedure, args, { guarded: true, signal, deadlineMs });
    if (result.kind === 'replied' && result.ok) return result.result;
    this.check();
    const text =
      result.kind === 'unknown' ? `no answer (${result.text})` : `${result.status} ${result.text}`;
    throw groupFailure('unknown', `${this.what}: ${text}`);
  }

  /**
   * Awaits `waited`, but throws E_EXCHANGE at the deadline or on abort. That does not cancel
   * `waited`.
   */
  async within<T>(waited: Promise<T>): Promise<T> {
    const { signal } = this.options;
    if (signal === undefined && this.untilMs === Infinity) return waited;
    const ended = new AbortController();
    const stop = (): void => ended.abort();
    signal?.addEventListener('abort', stop);
    const leftMs = this.untilMs - this.clock.now();
    const over = (async (): Promise<never> => {
      // Without a deadline only the signal should end the wait, so use the longest delay that
      // timers allow.
      await this.clock.sleep(Math.min(leftMs, 2_147_483_647), ended.signal);
      this.check();
      throw groupFailure('deadline', `${this.what} did not complete in time`);
    })();
    try {
      return await Promise.race([waited, over]);
    } finally {
      over.catch(() => undefined);
      signal?.removeEventListener('abort', stop);
      ended.abort();
    }
  }

  pause(ms: number): Promise<void> {
    return this.clock.sleep(ms, this.options.signal);
  }
}

/** A condition variable with a timeout, on which a procedure holds a call. */
export class Condition {
  private readonly waiters = new Set<() => void>();

  /** Resolves on `notifyAll`, on abort or after `timeoutMs`. */
  async wait(clock: Clock, timeoutMs: number, signal: AbortSignal): Promise<void> {
    const timer = new AbortController();
    const wake = (): void => timer.abort();
    this.waiters.add(wake);
    signal.addEventListener('abort', wake);
    if (!signal.aborted) await clock.sleep(timeoutMs, timer.signal);
    signal.removeEventListener('abort', wake);
    this.waiters.delete(wake);
  }

  notifyAll(): void {
    for (const wake of this.waiters) wake();
    this.waiters.clear();
  }
}
