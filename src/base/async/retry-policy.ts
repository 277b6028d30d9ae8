/**
 * Retries file operations that fail transiently. retry-decision.ts decides which errors
 * are retried and for how long.
 *
 * Each master creates one RetryPolicy (coordinator/lifecycle/enter.ts) and passes it to
 * `retryingPorts`, which wraps its ports (its I/O interfaces). The wrappers retry each asynchronous
 * call as a whole, with new temporary files. A synchronous call cannot wait, so it only gets a few
 * immediate tries; a caller that needs backoff uses `withRetry` or `PolledRead`.
 * test/model/outage-sites.test.ts and test/fault/outage-sites.test.ts catch callers that forget
 * this. Commands that inspect a job from outside use plain ports, which never retry.
 *
 * Retrying is safe even if an operation succeeded but reported a failure: `createOnce` recognises
 * its own bytes, and removing a missing file succeeds.
 */
import { types } from 'node:util';
import {
  FlockstepError,
  boundedText,
  isFlockstepError,
  storeErrnoOf,
  wrapFileError,
  isProgrammingError,
  hasCode,
  messageOf,
  outageOf,
} from '../errors/errors.ts';
import { durationText } from '../strings/words.ts';
import { isServerErrno, mayBeTransient } from '../errors/file-failure.ts';
import { decideRetry } from './retry-decision.ts';
import type { Clock } from '../ports/clock.ts';
import type { CorpusPort } from '../ports/corpus.ts';
import type { SharedDirectory } from '../ports/directory.ts';
import type { Log } from '../ports/log.ts';
import type { MasterPorts } from '../ports/master.ts';
import { lacksSpace, type FullDisk } from './full-disk.ts';
import { doublingPauses } from './waiting.ts';

const DELAY_MS = 20;
const DELAY_MS_MAX = 1_000;
/** A brief retry waits 50, 100, 200, 400 and 800 ms, about 1.5 s in all. */
const BRIEF_DELAY_MS = 50;
const BRIEF_RETRIES = 5;
const IMMEDIATE_TRIES = 3;
const SPACE_POLL_MS = 500;
/** A call that has not returned after this time is logged. */
const SLOW_CALL_MS = 5_000;
/**
 * Methods that are never logged as slow. They read all of a command's output, so a long call does
 * not indicate a hung file system.
 */
const LONG_RUNNING_METHODS: ReadonlySet<string> = new Set<keyof CorpusPort>([
  'inventory',
  'spooled',
  'seal',
]);

/** The errno of a failed file operation, or null for any other error. */
const storeErrno = (error: unknown): string | null =>
  hasCode(error, 'E_STORE') ? storeErrnoOf(error) : null;

/** Whether the error is a failed file operation that a retry may cure. */
export const isTransientStoreError = (error: unknown): boolean => mayBeTransient(storeErrno(error));

const RETRY_TIME = '; retried for ';

/** States in the error's message how long the operation was retried, including any inner retries. */
export const withRetryTime = (error: unknown, lastedMs: number): unknown => {
  if (!isFlockstepError(error) || lastedMs < DELAY_MS) return error;
  const [failure] = error.message.split(RETRY_TIME);
  const text = `${failure}${RETRY_TIME}${durationText(lastedMs)}`;
  return new FlockstepError(error.code, boundedText(text), {
    details: { ...error.details },
    cause: error,
  });
};

/** `backOff` runs after each failure. It either waits for the next try or throws to give up. */
const retryLoop = async <T>(
  step: () => T | Promise<T>,
  backOff: (error: unknown, failures: number) => Promise<unknown>,
): Promise<T> => {
  for (let failures = 1; ; failures++)
    try {
      return await step();
    } catch (error) {
      await backOff(error, failures);
    }
};

/** Retries a synchronous call, which cannot wait. */
export const retryAtOnce = <T>(call: () => T, isTransient: (error: unknown) => boolean): T => {
  for (let tries = 1; ; tries++)
    try {
      return call();
    } catch (error) {
      if (tries === IMMEDIATE_TRIES || !isTransient(error)) throw error;
    }
};

const retryFileCall = <T>(call: () => T): T => {
  try {
    return retryAtOnce(call, (error) => isTransientStoreError(wrapFileError(error)));
  } catch (error) {
    throw wrapFileError(error);
  }
};

/** Retries for about 1.5 s, for a step whose failure must be reported soon. */
export const retryBriefly = <T>(
  step: () => Promise<T>,
  sleep: (ms: number) => Promise<unknown>,
  isTransient: (error: unknown) => boolean,
): Promise<T> => {
  const nextPauseMs = doublingPauses(BRIEF_DELAY_MS, Infinity);
  return retryLoop(step, (error, failures) => {
    if (failures > BRIEF_RETRIES || !isTransient(error)) throw error;
    return sleep(nextPauseMs());
  });
};

/**
 * Retries a step of the lock proof, whose deadline all masters share. A server or connection error
 * is retried for half the remaining time, which leaves time to report the failure to the others.
 * Any other transient error, including one from a lock call, is retried only briefly.
 */
export const retryProofStep = <T>(
  { clock, deadlineMs }: { readonly clock: Clock; readonly deadlineMs: number },
  step: () => T | Promise<T>,
): Promise<T> => {
  const untilMs = (clock.now() + deadlineMs) / 2;
  return retryLoop(step, (error, failures) => {
    const isBrief = failures <= BRIEF_RETRIES && mayBeTransient(storeErrnoOf(error));
    if (!isBrief && !(isServerErrno(storeErrno(error)) && clock.now() < untilMs)) throw error;
    return clock.sleep(BRIEF_DELAY_MS * 2 ** (isBrief ? failures - 1 : 1));
  });
};

interface RetryOptions {
  readonly clock: Clock;
  readonly memberTtlMs: number;
  readonly log: Log;
  /** Aborted when the master has ended. Nothing is retried afterwards. */
  readonly signal: AbortSignal;
  /** If omitted, a step that finds the disk full fails at once. */
  readonly fullDisk?: FullDisk;
}

interface RunningCall {
  readonly method: string;
  readonly path: string;
  readonly sinceMs: number;
}

export class RetryPolicy {
  readonly #options: RetryOptions;
  /** Calls that have not returned, oldest first. */
  readonly #running = new Set<RunningCall>();
  /** The errors after which a step has stopped waiting for space. Enclosing steps stop too. */
  readonly #abandoned = new WeakSet<FlockstepError>();
  #loggedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: RetryOptions) {
    this.#options = options;
  }

  get clock(): Clock {
    return this.#options.clock;
  }

  /**
   * Whether to try again after `failures` consecutive failures. `sinceMs` is the time at which the
   * first of them started.
   */
  shouldRetry(error: unknown, sinceMs: number, failures: number): boolean {
    const { clock, memberTtlMs, signal } = this.#options;
    const lastedMs = clock.now() - sinceMs;
    const decision = decideRetry({ errno: storeErrno(error), lastedMs, memberTtlMs, failures });
    return !signal.aborted && decision === 'again' && outageOf(error) !== 'timed-out';
  }

  get fullDisk(): FullDisk | undefined {
    return this.#options.fullDisk;
  }

  retry<T>(step: () => T | Promise<T>): Promise<T> {
    return this.#retryErrors(step).catch((error: unknown) => this.#awaitSpace(step, error));
  }

  /** Repeats a step that has failed with `firstError`, if and while it lacks space. */
  async #awaitSpace<T>(step: () => T | Promise<T>, firstError: unknown): Promise<T> {
    const { clock, signal, fullDisk } = this.#options;
    if (fullDisk === undefined) throw firstError;
    const waiter = {};
    let hasSucceeded = false;
    try {
      for (let error: unknown = firstError; ;) {
        if (!lacksSpace(error) || this.#abandoned.has(error)) throw error;
        if (signal.aborted || !fullDisk.keepsWaiting(waiter, messageOf(error))) {
          this.#abandoned.add(error);
          throw error;
        }
        await clock.sleep(SPACE_POLL_MS, signal);
        try {
          const value = await this.#retryErrors(step);
          hasSucceeded = true;
          return value;
        } catch (next) {
          error = next;
        }
      }
    } finally {
      fullDisk.stopWaiting(waiter, hasSucceeded);
    }
  }

  #retryErrors<T>(step: () => T | Promise<T>): Promise<T> {
    const { clock, signal, log } = this.#options;
    const sinceMs = clock.now();
    const nextPauseMs = doublingPauses(DELAY_MS, DELAY_MS_MAX);
    return retryLoop(step, (thrown, failures) => {
      const error = wrapFileError(thrown);
      if (lacksSpace(error) && this.#abandoned.has(error)) throw error;
      if (!this.shouldRetry(error, sinceMs, failures))
        throw withRetryTime(error, clock.now() - sinceMs);
      if (failures === 1)
        log.info({ error: (error as Error).message }, 'a file operation is being retried');
      return clock.sleep(nextPauseMs(), signal);
    });
  }

  /**
   * Calls a port's method with retries. A synchronous failure is retried immediately, a few times.
   * If the method returns a promise, a rejection is retried with backoff, and the call is tracked
   * for `logSlowCalls`.
   */
  call(method: string, path: string, invoke: () => unknown): unknown {
    let firstTry: unknown = retryFileCall(invoke);
    if (!types.isPromise(firstTry)) return firstTry;
    const result = this.retry(() => {
      const current = firstTry ?? invoke();
      firstTry = null;
      return current;
    });
    if (LONG_RUNNING_METHODS.has(method)) return result;
    const running = { method, path, sinceMs: this.clock.now() };
    this.#running.add(running);
    const forget = (): void => void this.#running.delete(running);
    result.then(forget, forget);
    return result;
  }

  /**
   * Logs the oldest slow call, repeatedly while it lasts, so that `flockstep why` can distinguish a
   * current hang from a past one. Called by the heartbeat loop.
   */
  logSlowCalls(): void {
    const { clock, log } = this.#options;
    const now = clock.now();
    const [call] = this.#running;
    if (call === undefined || now - Math.max(call.sinceMs, this.#loggedAtMs) < SLOW_CALL_MS) return;
    this.#loggedAtMs = now;
    log.info(
      { isLateCall: true, path: call.path, method: call.method },
      `this master has been waiting ${Math.floor((now - call.sinceMs) / 1000)} s for ` +
        'the file system to complete an operation on the following path',
    );
  }
}

/** For each method of a port, whether it is safe to call again after a failure. */
type Retryable<Port> = Readonly<Record<keyof Port, boolean>>;

const DIRECTORY_METHODS: Retryable<SharedDirectory> = {
  readFresh: true,
  readPart: true,
  readTogether: true,
  decodeLine: true,
  listFresh: true,
  prefetcher: true,
  existsNow: true,
  directOpener: false,
  createRegister: true,
  createTrail: true,
  createOnce: true,
  replace: true,
  // A second sync may report success even though the failed one lost the data.
  makeDurable: false,
  makeDirectory: true,
  makeContainers: true,
  examine: true,
  keepsOwnTime: true,
  hasOneClock: true,
  move: true,
  retire: true,
  removeDirectory: true,
  remove: true,
  // A failed append may have written part of its bytes.
  append: false,
  hostPath: true,
};

const CORPUS_METHODS: Retryable<CorpusPort> = {
  namesInputs: true,
  pipeState: true,
  inputOptions: true,
  enterJob: true,
  // A scan retries its own steps, through ScanShare.persist.
  scan: false,
  sources: true,
  // Not retried: the result is only used for a warning, which does not justify waiting for the
  // server to recover.
  findAppeared: false,
  open: true,
  layOut: true,
  prepareDeclared: true,
  settleSaved: true,
  valuesOf: true,
  copyToStage: true,
  isStep: true,
  hasChanged: true,
  keep: true,
  lacksRoom: true,
  stage: true,
  inventory: true,
  isStageIntact: true,
  spool: true,
  spooled: true,
  seal: true,
  sealStored: true,
  upgradeStage: true,
  // The commit code retries these two itself, because it must check before each try that the lock
  // proof is still valid.
  publish: false,
  publishFailure: false,
  settle: true,
  supersede: true,
  mayHaveTableLine: true,
  resultFiles: true,
  stored: true,
  expose: true,
  discard: true,
};

/** Wraps a port with retries. The wrapper exposes the policy as its `retryPolicy` property. */
const wrap = <Port extends object>(
  port: Port,
  methods: Retryable<Port>,
  retryPolicy: RetryPolicy,
): Port => {
  const wrapper: Record<string, unknown> = { retryPolicy };
  const target = port as Record<string, ((...args: unknown[]) => unknown) | undefined>;
  for (const [name, isRetryable] of Object.entries(methods)) {
    if (target[name] === undefined) continue;
    wrapper[name] = (...args: unknown[]): unknown => {
      const invoke = (): unknown => target[name]?.(...args);
      const path = typeof args[0] === 'string' ? args[0] : '';
      return isRetryable ? retryPolicy.call(name, path, invoke) : invoke();
    };
  }
  return wrapper as Port;
};

const policyOf = (port: { readonly retryPolicy?: RetryPolicy }): RetryPolicy | null =>
  port.retryPolicy ?? null;

/** Wraps the ports that use shared file systems, so that their calls are retried. */
export const retryingPorts = <P extends Pick<MasterPorts, 'directory'> & Partial<MasterPorts>>(
  ports: P,
  policy: RetryPolicy,
): P => {
  const { corpus } = ports;
  const wrapped = { ...ports, directory: wrap(ports.directory, DIRECTORY_METHODS, policy) };
  if (corpus === undefined) return wrapped;
  return { ...wrapped, corpus: (epoch: string) => wrap(corpus(epoch), CORPUS_METHODS, policy) };
};

/** The object that decides how long the steps of `port` wait for space, if they do. */
export const fullDiskOf = (port: object): FullDisk | undefined => policyOf(port)?.fullDisk;

/** Whether `port` threw this error only after it had retried for as long as its policy allows. */
export const wasRetried = (port: object, error: unknown): boolean =>
  policyOf(port) !== null && isTransientStoreError(error);

/**
 * Retries an idempotent step with the policy of `port`. If the port was not wrapped by
 * `retryingPorts`, the step runs only once.
 */
export const withRetry = <T>(port: object, step: () => T | Promise<T>): Promise<T> | T =>
  policyOf(port)?.retry(step) ?? step();

/**
 * Retries a step that returns its failure instead of throwing it. `errnoIn` extracts the errno from
 * an outcome, or returns null. `persist` is the retry loop to use, such as `retryProofStep`.
 *
 * Resolves to the first outcome that is not a server or connection error. If `persist` gives up,
 * resolves to the last failed outcome.
 */
export const retryOutcome = async <T>(
  persist: (step: () => Promise<T>) => Promise<T> | T,
  step: () => Promise<T>,
  errnoIn: (outcome: T) => string | null,
): Promise<T> => {
  const last: { failed?: { readonly outcome: T } } = {};
  try {
    return await persist(async () => {
      delete last.failed;
      const outcome = await step();
      const errno = errnoIn(outcome);
      if (errno === null || !isServerErrno(errno)) return outcome;
      last.failed = { outcome };
      throw new FlockstepError('E_STORE', errno, { details: { errno } });
    });
  } catch (error) {
    if (last.failed === undefined || isProgrammingError(error)) throw error;
    return last.failed.outcome;
  }
};

/**
 * Applies the policy of a port to a synchronous read that is polled: the next poll is the retry.
 */
export class PolledRead {
  readonly #policy: RetryPolicy | null;
  #failingSinceMs: number | null = null;
  #failures = 0;

  constructor(port: object) {
    this.#policy = policyOf(port);
  }

  /** Whether the last read failed. */
  get isFailing(): boolean {
    return this.#failingSinceMs !== null;
  }

  /** Returns null after a transient failure. Throws once the policy gives up. */
  poll<T>(read: () => T): T | null {
    if (this.#policy === null) return read();
    const { clock } = this.#policy;
    const beganMs = clock.now();
    try {
      const value = read();
      this.#failingSinceMs = null;
      this.#failures = 0;
      return value;
    } catch (error) {
      this.#failingSinceMs ??= beganMs;
      this.#failures += 1;
      if (this.#policy.shouldRetry(error, this.#failingSinceMs, this.#failures)) return null;
      throw withRetryTime(error, clock.now() - this.#failingSinceMs);
    }
  }
}
