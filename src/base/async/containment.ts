/**
 * Helpers that catch errors and time out hung operations while other masters are waiting for this
 * one, as in a lock proof.
 *
 * Programming errors, and the errors thrown when the master is interrupted or an operation is
 * aborted, always propagate. Any other error is called ordinary here. A master must turn an
 * ordinary error into a message to its peers, which would otherwise see only a timeout.
 */
import { boundedText, errnoOf, FlockstepError, isProgrammingError } from '../errors/errors.ts';
import { lockFailure, type FailureKind } from '../errors/failure-kinds.ts';
import type { Clock } from '../ports/clock.ts';
import { BEGAN_LATE, NOT_RETURNED } from '../records/timeout-texts.ts';
import { ignoreFailure, callForeign } from '../errors/expected-failures.ts';
import { isError } from '../errors/is-error.ts';

/** Whether the error must be rethrown instead of being reported to the peers. */
export const mustPropagate = (error: unknown): boolean =>
  errnoOf(error) === 'E_INTERRUPTED' ||
  isProgrammingError(error) ||
  (isError(error) && error.name === 'AbortError');

/** Ignores an ordinary error, and rethrows any other. */
export const ignoreOrdinaryError = (error: unknown): void => {
  if (mustPropagate(error)) throw error;
};

/**
 * Describes any thrown value in one line, even if converting it to a string throws. Never empty.
 */
export const describe = (error: unknown): string =>
  callForeign(() => {
    const isPlain = error instanceof FlockstepError || !isError(error);
    const text = isError(error) ? error.message : String(error);
    const name = isPlain || error.name === 'Error' ? '' : `${error.name}: `;
    return boundedText(`${name}${text}` || 'an unexpected error occurred, with no error message');
  }).value ?? 'an unexpected error occurred, with an unreadable error message';

/**
 * Runs an operation that may hang, and throws at the deadline. `what` names the operation in the
 * error message. If the operation succeeds after the deadline, its result is passed to
 * `cleanUpLateResult` for cleanup, such as closing a descriptor.
 */
export type Bounded = <T>(
  what: string,
  operation: () => Promise<T>,
  cleanUpLateResult?: (value: T) => Promise<unknown>,
) => Promise<T>;

/**
 * An operation that times out counts as hung only if at least this fraction of the overall time
 * limit remained when it started. Otherwise, it may simply have started too late.
 */
export const FAIR_FRACTION = 0.25;

/**
 * The message for an operation that timed out. `hadEnoughTime` is true if the operation had enough
 * time (see `FAIR_FRACTION`), in which case the message reports a hang rather than a late start.
 */
export const operationTimeoutMessage = (what: string, hadEnoughTime: boolean): string =>
  hadEnoughTime ? `${what} ${NOT_RETURNED}` : `${what} ${BEGAN_LATE}`;

const EXPIRED: unique symbol = Symbol('expired');

/**
 * The number of microtask turns in which an operation that does no waiting is expected to finish.
 */
const IMMEDIATE_TURNS = 32;

/**
 * A timeout is implemented as two consecutive sleeps, and this is the maximum length of the second.
 * A single sleep could expire while the process is suspended, and report a hang as soon as it
 * resumes. The second sleep gives the operation time to finish in that case.
 */
const LAST_WAIT_MS_MAX = 1_000;

const sleepInTwoParts = async (clock: Clock, ms: number, signal: AbortSignal): Promise<void> => {
  const lastMs = Math.min(LAST_WAIT_MS_MAX, ms / 2);
  await clock.sleep(ms - lastMs, signal);
  if (!signal.aborted) await clock.sleep(lastMs, signal);
};

/**
 * Creates a `Bounded` with the deadline `untilMs`, on the monotonic clock. An operation gets at
 * least 1 ms even after the deadline. The timer starts only if the operation is still pending after
 * a few microtasks, because most operations on small local files finish sooner.
 *
 * If the operation started with less than `fairMs` left, the error reports a late start rather than
 * a hang. `onLateError` receives the error of an operation that fails after the deadline.
 */
export const boundedBy =
  (
    clock: Clock,
    untilMs: number,
    fairMs = 0,
    onLateError = ignoreFailure,
    hangKind: FailureKind = 'file-call-hung',
  ): Bounded =>
  async (what, operation, cleanUpLateResult) => {
    const hadEnoughTime = clock.now() + fairMs <= untilMs;
    const running = operation();
    let pending = true;
    const settled = (): void => void (pending = false);
    running.then(settled, settled);
    for (let turn = 0; pending && turn < IMMEDIATE_TURNS; turn++) await Promise.resolve();
    if (!pending) return running;
    const timer = new AbortController();
    try {
      const remainingMs = Math.max(1, untilMs - clock.now());
      const expiry = sleepInTwoParts(clock, remainingMs, timer.signal).then(() => EXPIRED);
      const winner = await Promise.race([running, expiry]);
      if (winner !== EXPIRED) return winner as Awaited<typeof running>;
      running.then(cleanUpLateResult).catch(onLateError);
      throw lockFailure(
        hadEnoughTime ? hangKind : 'timeout',
        operationTimeoutMessage(what, hadEnoughTime),
      );
    } finally {
      // Pass a reason, because `abort()` would otherwise construct an exception with a stack trace,
      // which is slow.
      timer.abort('settled');
    }
  };
