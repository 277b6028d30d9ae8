/**
 * Manages one lock process, the child that makes a master's lock calls so that the master itself
 * cannot hang in them. Starts the process, sends it requests in order, and abandons it if a call
 * hangs.
 *
 * Each call must finish within `callTimeoutMs`, not counting the time that it waits for earlier
 * calls. Otherwise the process is killed without waiting for its exit, and all calls on its
 * descriptors fail. The kernel may keep a killed process, and therefore its locks, for an unbounded
 * time.
 *
 * An idle lock process does not keep the event loop alive. It exits when the master's exit closes
 * its input.
 */
import {
  FlockstepError,
  boundedText,
  errnoOf,
  isFlockstepError,
  messageOf,
} from '../../../base/errors/errors.ts';
import {
  kindOfError,
  withFailureKind,
  type FailureKind,
} from '../../../base/errors/failure-kinds.ts';
import { helperEnvironment } from '../../../base/records/helper-environment.ts';
import { THREADS_OF_LOCK_PROCESS } from '../../../base/records/limits.ts';
import { LOCK_TEXTS } from '../../../base/records/lock-texts.ts';
import { Child } from '../../process/child.ts';
import {
  fromWireError,
  encodeLockMessage,
  type LockAnswer,
  type LockProcessRequest,
  type LockValues,
} from './lock-messages.ts';
import { packageFile } from '../../process/package-files.ts';
import { tightestTaskLimit, withTaskLimit } from '../../process/task-limits.ts';
import { pausingClock } from '../../../base/async/pausing-clock.ts';
import { RealClock } from '../../process/clock.ts';
import { errorTimeoutMs } from '../hangs/error-waits.ts';
import { outages } from '../hangs/outages.ts';

/**
 * Startup has its own generous timeout, because a slow start on a busy host does not indicate a
 * locking problem.
 */
const START_TIMEOUT_MS = 60_000;
const WATCHDOG_MS = 20;
/**
 * After a call has run this long, the unsent calls behind it move to another lock process, unless
 * they need a descriptor of this one. The time is long enough that a busy host rarely starts a
 * second process needlessly.
 */
const STALLED_MS = 250;
/** A call that has not returned after this time is reported through `onLate`. */
const LATE_MS = 5_000;

/** Our own errno names, for a call that timed out and for a lock process that has ended. */
const HUNG = 'ELOCKHANG';
const GONE = LOCK_TEXTS.processGone;
type OwnErrno = typeof HUNG | typeof GONE;

const createFailure = (errno: OwnErrno, text: string, kind: FailureKind): FlockstepError =>
  withFailureKind(kind, new FlockstepError('E_LOCK', boundedText(text), { details: { errno } }));

/** Whether the limit on processes and threads explains why a lock process did not start. */
const isAtTaskLimit = (startError: unknown): boolean => {
  const limit = tightestTaskLimit();
  return (
    limit !== null && (limit.free < THREADS_OF_LOCK_PROCESS || errnoOf(startError) === 'EAGAIN')
  );
};

/**
 * Returns the errno, message and kind of a HUNG or GONE failure, or null for an error from the call
 * itself.
 */
export const lockProcessFailureOf = (
  error: unknown,
): {
  readonly errno: OwnErrno;
  readonly text: string;
  readonly failureKind: FailureKind;
} | null => {
  if (!isFlockstepError(error)) return null;
  const { errno } = error.details;
  return errno === HUNG || errno === GONE
    ? { errno, text: error.message, failureKind: kindOfError(error) }
    : null;
};

export const goneFailure = (text: string): FlockstepError => createFailure(GONE, text, 'other');

export interface LockProcessCall {
  readonly request: LockProcessRequest;
  /** The operation and its file, for messages. */
  readonly what: string;
  /**
   * The operation and its file as separate fields, for outage reports. The path is relative to
   * `LockProcessOptions.root`.
   */
  readonly target: { readonly call: string; readonly path: string };
  /** Set once the call is waiting because the file system answers with this error. */
  errno?: string;
  /** `helper` is the process that answered. A handle is valid only in that process. */
  readonly resolve: (value: LockValues[LockProcessRequest['call']], helper: LockHelper) => void;
  readonly reject: (error: unknown) => void;
  /**
   * The number of times that the call was reassigned because its process exited before the call was
   * sent.
   */
  moves: number;
}

export interface LockProcessOptions {
  /** The coordination directory on this host. */
  readonly root: string;
  /** The timeout of each call, counted from when the lock process starts executing it. */
  readonly callTimeoutMs: number;
  /** Reports a call that is slow but has not yet timed out, unless it is waiting out errors. */
  readonly onLate?: (what: string) => void;
}

interface HelperOptions extends LockProcessOptions {
  /** Reassigns unsent calls that need no descriptor of this process. */
  readonly onDisplaced: (calls: readonly LockProcessCall[]) => void;
  /**
   * Called when this process has answered all its calls. It can then take over calls that are
   * queued for another lock process that is still starting.
   */
  readonly onIdle: () => void;
  /** Called once when the process has exited, which may be long after it was killed. */
  readonly onExit: () => void;
}

const dependsOnHandle = ({ request }: LockProcessCall): boolean => 'handle' in request;

/**
 * Processes that are not ready yet, which are killed when the master exits. If Node cannot create
 * its threads, it hangs before running any code, and would otherwise outlive the master.
 */
const startingProcesses = new Set<Child>();
const abandonStarting = (): void => startingProcesses.forEach((child) => child.abandon());

export class LockHelper {
  readonly #options: HelperOptions;
  readonly #child: Child;
  #queue: LockProcessCall[] = [];
  /**
   * The calls that were sent and not yet answered, in the order in which the process performs them.
   */
  #inFlight: LockProcessCall[] = [];
  /** When the process started the oldest call in flight. */
  #startedAtMs = performance.now();
  /** Outages do not count towards the startup, because Node may be installed on the server. */
  readonly #startupClock = pausingClock(new RealClock(), outages);
  #isReady = false;
  /**
   * The `#startedAtMs` of the last call that was passed to `onLate`. It ensures that each slow call
   * is reported only once.
   */
  #reportedStartMs = 0;
  /** Why the process was abandoned, or null while it is in use. */
  #endReason: string | null = null;
  #endKind: FailureKind = 'other';
  #watchdog: NodeJS.Timeout | null = null;

  constructor(options: HelperOptions) {
    this.#options = options;
    // The process makes one call at a time, so the V8 and libuv thread pools each need only one
    // thread.
    const child = Child.node(['--v8-pool-size=1', packageFile('lockProcess'), options.root], {
      // A signal to the master's process group, as from a terminal, must reach only the master.
      detached: true,
      env: { ...helperEnvironment(process.env).given, UV_THREADPOOL_SIZE: '1' },
      stdio: ['pipe', 'pipe', 'ignore', 'pipe'],
    });
    this.#child = child;
    if (!process.listeners('exit').includes(abandonStarting)) process.on('exit', abandonStarting);
    startingProcesses.add(child);
    child.readLines((line) => this.#onAnswer(JSON.parse(line) as LockAnswer));
    void child.exited.then(() => options.onExit());
    void child.ended.then(({ status, signal, startError }) =>
      startError === null
        ? this.giveUp(`ended with ${signal ?? `exit status ${status}`}`, 'lock-process-lost')
        : this.giveUp(
            `could not be started: ${messageOf(startError)}`,
            isAtTaskLimit(startError) ? 'task-limit' : 'other',
          ),
    );
    child.keepAlive(false);
  }

  get pid(): number | null {
    return this.#child.process.pid ?? null;
  }

  get isServing(): boolean {
    return this.#isReady && this.#endReason === null;
  }

  get isGone(): boolean {
    return this.#endReason !== null;
  }

  /** True while a call takes so long that new calls should go to another process. */
  get isStalled(): boolean {
    return this.#inFlight.length > 0 && performance.now() - this.#startedAtMs >= STALLED_MS;
  }

  /** The number of calls that are queued or in flight. */
  get load(): number {
    return this.#queue.length + this.#inFlight.length;
  }

  submit(call: LockProcessCall): void {
    if (this.#endReason !== null) {
      call.reject(this.#goneError(call));
      return;
    }
    if (this.load === 0) this.#child.keepAlive(true);
    this.#queue.push(call);
    this.#sendNext();
  }

  /** Removes and returns the unsent calls that need no descriptor of this process. */
  takeMovableCalls(): readonly LockProcessCall[] {
    const movable = this.#queue.filter((call) => !dependsOnHandle(call));
    this.#queue = this.#queue.filter(dependsOnHandle);
    if (movable.length > 0 && this.load === 0) this.#child.keepAlive(false);
    return movable;
  }

  /**
   * Kills the process without waiting for its exit, and fails all calls that need it. `reason`
   * completes the sentence "the lock process …" in their errors. If `timeoutError` is given, the
   * call in progress fails with that error instead.
   */
  giveUp(reason: string, kind: FailureKind = 'other', timeoutError?: FlockstepError): void {
    if (this.#endReason !== null) return;
    this.#endReason = this.#isReady ? reason : withTaskLimit(reason);
    this.#endKind = !this.#isReady && isAtTaskLimit(null) ? 'task-limit' : kind;
    if (this.#watchdog !== null) clearInterval(this.#watchdog);
    startingProcesses.delete(this.#child);
    outages.abandon(this);
    this.#child.abandon();
    const calls = this.#queue;
    this.#queue = [];
    const [first, ...others] = this.#inFlight;
    this.#inFlight = [];
    first?.reject(timeoutError ?? this.#goneError(first));
    for (const call of others) call.reject(this.#goneError(call));
    for (const call of calls.filter(dependsOnHandle)) call.reject(this.#goneError(call));
    const movable = calls.filter((call) => !dependsOnHandle(call));
    // If the process never became ready, a replacement would fail too, so its calls are rejected
    // instead of reassigned.
    if (this.#isReady) this.#options.onDisplaced(movable);
    else for (const call of movable) call.reject(this.#goneError(call));
  }

  #goneError({ what, request }: LockProcessCall): FlockstepError {
    const locksNote = 'handle' in request ? ', and every lock that it held is lost' : '';
    // No call can start at the task limit, so naming this one would mislead.
    const prefix = this.#endKind === 'task-limit' ? '' : `${what}: `;
    return createFailure(
      GONE,
      `${prefix}the lock process ${this.#endReason ?? 'ended'}${locksNote}`,
      this.#endKind,
    );
  }

  #sendNext(): void {
    let lines = '';
    while (this.#isReady) {
      const [call] = this.#queue;
      // A call on an open descriptor can run only in this process, so it is sent without waiting
      // for earlier answers. Any other call stays queued until the process is idle, so that it can
      // move to another process if this one stalls.
      if (call === undefined || (this.#inFlight.length > 0 && !dependsOnHandle(call))) break;
      this.#queue.shift();
      if (this.#inFlight.length === 0) this.#startedAtMs = performance.now();
      this.#inFlight.push(call);
      lines += encodeLockMessage({ ...call.request, timeoutMs: errorTimeoutMs() });
    }
    if (lines !== '') this.#child.process.stdin?.write(lines);
    if (this.load === 0) this.#child.keepAlive(false);
    else this.#startWatchdog();
  }

  #onAnswer(answer: LockAnswer): void {
    if (answer.kind === 'ready') {
      this.#isReady = true;
      startingProcesses.delete(this.#child);
    } else if (answer.kind === 'waiting') {
      const [call] = this.#inFlight;
      if (call !== undefined) call.errno = answer.errno;
    } else {
      const call = this.#inFlight.shift();
      outages.report(this, null);
      this.#startedAtMs = performance.now();
      if (answer.kind === 'value') call?.resolve(answer.value, this);
      // An error that arrives with no call in flight reports a startup failure.
      else if (call === undefined) this.giveUp(`could not be started: ${answer.error.message}`);
      else call.reject(fromWireError(answer.error));
    }
    this.#sendNext();
    if (this.load === 0) this.#options.onIdle();
  }

  /** One timer checks all calls. It stops when there are none. */
  #startWatchdog(): void {
    if (this.#watchdog !== null || this.#endReason !== null) return;
    this.#watchdog = setInterval(() => this.#checkDeadlines(), WATCHDOG_MS);
    this.#watchdog.unref();
  }

  #checkDeadlines(): void {
    if (this.load === 0) {
      if (this.#watchdog !== null) clearInterval(this.#watchdog);
      this.#watchdog = null;
      return;
    }
    const startedAtMs = this.#startedAtMs;
    const ageMs = this.#isReady ? performance.now() - startedAtMs : this.#startupClock.now();
    const limitMs = this.#isReady ? this.#options.callTimeoutMs : START_TIMEOUT_MS;
    const [oldestCall] = this.#inFlight;
    if (oldestCall !== undefined && ageMs >= LATE_MS && this.#reportedStartMs !== startedAtMs) {
      this.#reportedStartMs = startedAtMs;
      if (oldestCall.errno === undefined) this.#options.onLate?.(oldestCall.what);
    }
    if (oldestCall !== undefined && ageMs >= LATE_MS)
      setImmediate(() => this.reportOutage(oldestCall, ageMs));
    if (ageMs >= limitMs) {
      // This event loop may itself have been blocked, so first read any answer that has already
      // arrived.
      setImmediate(() => {
        if (this.#startedAtMs === startedAtMs && this.load > 0) this.#expire(limitMs);
      });
    } else if (this.isStalled) {
      const movable = this.takeMovableCalls();
      if (movable.length > 0) this.#options.onDisplaced(movable);
    }
  }

  /**
   * Reports a slow call as an outage, unless its answer had already arrived and was merely waiting
   * to be read.
   */
  private reportOutage(oldestCall: LockProcessCall, waitedMs: number): void {
    if (this.#inFlight[0] !== oldestCall) return;
    const { target, errno } = oldestCall;
    const path = `${this.#options.root}/${target.path}`;
    outages.report(this, { call: target.call, path, waitedMs, ...(errno && { errno }) });
  }

  /**
   * Abandons the process because its startup or its current call has taken longer than `limitMs`.
   */
  #expire(limitMs: number): void {
    const [call] = this.#inFlight;
    if (call === undefined) {
      this.giveUp(`was not ready within ${limitMs} ms`);
      return;
    }
    const text = `${call.what} ${LOCK_TEXTS.notReturned} within ${limitMs} ms: ${LOCK_TEXTS.serviceHangs}`;
    this.giveUp(
      `was killed because ${text}`,
      'lock-call-hung',
      createFailure(HUNG, text, 'lock-call-hung'),
    );
  }
}
