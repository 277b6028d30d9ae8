/** Classifies the result of one command, and converts it to the form that the ledger stores. */
import { NO_SPACE_ERRNOS } from '../../base/errors/errors.ts';
import { isOutageErrno, isServerErrno } from '../../base/errors/file-failure.ts';
import type { CommandResult, StreamDigest } from '../../base/ports/workers.ts';
import { contentDigest } from '../../base/records/content.ts';
import { lastLineOfTail } from '../../base/records/output-cut.ts';
import { accepts, type LimitName } from '../../base/records/items/accepted-ends.ts';
import { lastLine } from '../../base/strings/error-text.ts';
import { messageBeforeBacktrace } from '../../base/strings/failure-message.ts';
import type { AttemptResult, Lease } from '../ledger/ledger.ts';
import type { FailureCause } from '../../base/records/items/item.ts';
import { enforcesMemory, type AttemptLimits } from './attempt-limits.ts';
import type { TaskOptions } from './options.ts';
import {
  NOT_STARTED,
  STOPPED,
  timeLimitText,
  memoryLimitText,
  exitStatusText,
} from '../../base/records/items/failure-reasons.ts';

/** Statistics about the work of this master alone, rather than of the whole job. */
export interface WorkCounters {
  attempts: number;
  /** Results that this master has committed and published. */
  published: number;
  failed: number;
  /** Items that were created from the files of results, as with `--feedback`. */
  adopted: number;
  /** Items that were added, or queued again, from inputs. */
  imported: number;
  refusedInputs: number;
  /** The first few inputs that this master rejected. `refusedInputs` counts all of them. */
  readonly refused: { readonly name: string; readonly reason: string }[];
  /** Outcomes that the ledger rejected because this master no longer held the lease. */
  staleRefused: number;
  /** Results that the ledger rejected as duplicates. */
  duplicatesRefused: number;
  /** The total duration of all attempts. */
  busyMs: number;
}

export const noCounters = (): WorkCounters => ({
  attempts: 0,
  published: 0,
  failed: 0,
  adopted: 0,
  imported: 0,
  refusedInputs: 0,
  refused: [],
  staleRefused: 0,
  duplicatesRefused: 0,
  busyMs: 0,
});

/**
 * Whether the command was interrupted by a suspension, after which the job continues. Grid Engine
 * sends USR1 before suspending a job, and flockstep sends STOP during an outage.
 */
export const isSuspended = (result?: CommandResult): boolean =>
  result?.interruptedBy === 'SIGUSR1' || result?.interruptedBy === 'SIGSTOP';

/** The exit statuses of a shell whose program was ended by HUP, INT, KILL, USR2, TERM or XCPU. */
const STATUSES_OF_STOPPED: ReadonlySet<number> = new Set([129, 130, 137, 140, 143, 152]);

const OUT_OF_MEMORY =
  'ended by signal SIGKILL: the memory of this host or job was used up ' +
  '(--memory-per-item lets fewer commands run at once)';

/** The signals with which a program crashes. */
const CRASH_SIGNALS: ReadonlySet<string> = new Set([
  'SIGABRT',
  'SIGBUS',
  'SIGFPE',
  'SIGILL',
  'SIGSEGV',
  'SIGSYS',
  'SIGTRAP',
]);

/** With --feedback the job searches for inputs, so a crash is a finding and not a failure. */
export const findingOf = (
  { signal, timedOut }: Pick<CommandResult, 'signal' | 'timedOut'>,
  { feedback }: Pick<TaskOptions, 'feedback'>,
): 'crash' | null => (feedback && !timedOut && CRASH_SIGNALS.has(signal ?? '') ? 'crash' : null);

/** False for an agent's item that timed out: it has no process, and so no exit status or signal. */
const hasProcessEnded = ({ exitStatus, signal }: CommandResult): boolean =>
  (exitStatus ?? signal) !== null;

/**
 * True if the command of a --feedback job was ended by its time limit. Such a command is searching
 * for new inputs, so the timeout is not a failure, and the files that it wrote are still used.
 */
const isTimedOutSearch = (
  result: CommandResult,
  { feedback }: Pick<TaskOptions, 'feedback'>,
): boolean => feedback && result.timedOut && hasProcessEnded(result);

/**
 * For a result that `failureReasonOf` treats as a success, returns the limit (time or memory) for
 * which the command was killed, if any.
 */
export const limitReached = (
  result: CommandResult,
  options: Pick<TaskOptions, 'feedback'>,
): LimitName | null => {
  if (result.timedOut && !isTimedOutSearch(result, options)) return 'timeout';
  return result.exceededMemory === true ? 'memory' : null;
};

/**
 * Returns why the attempt has failed, or null if it has succeeded. `draining` means that the master
 * is shutting down, so a command that a signal ended counts as stopped with the job.
 */
export const failureReasonOf = (
  result: CommandResult,
  options: Pick<TaskOptions, 'acceptExit' | 'feedback' | 'enforceMemory' | 'explore'>,
  draining: boolean,
  { timeoutMs, memoryBytes, raisable = [] }: AttemptLimits,
): string | null => {
  const { acceptExit } = options;
  if (result.failed !== undefined) return result.failed;
  if (result.startError !== null) return NOT_STARTED + result.startError;
  const isAcceptedLimit = (limit: LimitName): boolean =>
    accepts(acceptExit, limit) && !raisable.includes(limit);
  const isOutOfTime = isTimedOutSearch(result, options);
  if (result.timedOut && !isOutOfTime)
    return isAcceptedLimit('timeout') && hasProcessEnded(result) ? null : timeLimitText(timeoutMs);
  const { signal, exitStatus, interruptedBy, isStopped = false, lackedMemory = false } = result;
  // Checked before the exit status, because a program may exit with any status on a signal, or
  // crash in its handler.
  if (isStopped) return STOPPED;
  if (interruptedBy !== undefined)
    return draining || isSuspended(result) ? STOPPED : `interrupted by signal ${interruptedBy}`;
  if (isOutOfTime || findingOf(result, options) !== null) return null;
  // In an exploration, exceeding the memory limit is not a failure. As after a timeout, the
  // executor's children are still used.
  if (result.exceededMemory === true)
    return enforcesMemory(options) && !isAcceptedLimit('memory')
      ? memoryLimitText(memoryBytes)
      : null;
  const status = exitStatus ?? -1;
  const isAccepted = accepts(acceptExit, status);
  const endedWithJob = draining && (signal !== null || STATUSES_OF_STOPPED.has(status));
  if (signal === null && isAccepted && !endedWithJob) return null;
  if (lackedMemory) return OUT_OF_MEMORY;
  if (endedWithJob) return STOPPED;
  return signal === null ? exitStatusText(status) : `ended by signal ${signal}`;
};

/**
 * Returns why the attempt has failed if its long output met an error that waiting cannot cure, such
 * as EPERM. After any other error, the item runs again without using up an attempt.
 */
export const unstorableOutputOf = ({ spoolErrno: errno }: CommandResult): string | null =>
  errno === undefined || isServerErrno(errno) || isOutageErrno(errno) || NO_SPACE_ERRNOS.has(errno)
    ? null
    : `its output could not be stored: ${errno}`;

/**
 * The cause of a result that `failureReasonOf` counts as a failure. Null if the command is not to
 * blame.
 */
export const failureCauseOf = (
  result: CommandResult,
  options: Pick<TaskOptions, 'feedback' | 'explore'>,
): FailureCause | null => {
  // `failed` is set if an agent's program reported a failure, which is treated like a failing exit
  // status. In an exploration, it means that the children could not be evaluated, which is not the
  // command's fault.
  if (result.failed !== undefined) return options.explore === undefined ? 'exit' : null;
  if (result.timedOut && !isTimedOutSearch(result, options)) return 'timeout';
  const isInterrupted = result.isStopped === true || result.interruptedBy !== undefined;
  if (result.startError !== null || isInterrupted) return null;
  if (result.exceededMemory === true || result.lackedMemory === true) return 'memory';
  return result.signal === null ? 'exit' : 'signal';
};

const EMPTY_STREAM: StreamDigest = {
  bytes: 0,
  sha256: contentDigest(new Uint8Array()),
  truncated: false,
};

/** A dummy result, for an item that fails without a command having finished. */
export const noResult = (
  { item, token }: Pick<Lease, 'item' | 'token'>,
  worker: number,
): CommandResult => ({
  worker,
  item,
  token,
  exitStatus: null,
  signal: null,
  timedOut: false,
  startError: null,
  durationMs: 0,
  stdout: EMPTY_STREAM,
  stderr: EMPTY_STREAM,
  stdoutBase64: '',
  stderrBase64: '',
});

const lastLineOf = (result: CommandResult, stream: 'stdout' | 'stderr'): string =>
  result[stream].truncated
    ? lastLineOfTail(Buffer.from(result[`${stream}TailBase64`] ?? '', 'base64'))
    : lastLine(Buffer.from(result[`${stream}Base64`] ?? '', 'base64').toString('utf8'));

/** The last line of the command's standard error or, if that is empty, of its standard output. */
export const lastOutputLine = (result: CommandResult): string =>
  lastLineOf(result, 'stderr') || lastLineOf(result, 'stdout');

/**
 * A failed command's own error message: the message before a backtrace, or else its last line of
 * output.
 */
export const failureMessageOf = (result: CommandResult): string => {
  const end = result.stderr.truncated ? result.stderrTailBase64 : result.stderrBase64;
  const text = Buffer.from(end ?? '', 'base64').toString('utf8');
  return messageBeforeBacktrace(text) ?? lastOutputLine(result);
};

const HOST_CHARACTERS_MAX = 128;

/** The summary of an attempt that the ledger stores. It can be read without any other record. */
export const summarizeAttempt = (
  result: CommandResult,
  lease: Pick<
    Lease,
    'name' | 'attempts' | 'content' | 'parameters' | 'origin' | 'byName' | 'watchedNs'
  >,
  about: {
    readonly host: string;
    readonly finding: 'crash' | null;
    readonly cause?: FailureCause | null | undefined;
    readonly limits?: AttemptLimits | undefined;
  },
): AttemptResult => {
  const host = about.host.slice(0, HOST_CHARACTERS_MAX);
  const cause = about.cause ?? (result.exceededMemory === true ? 'memory' : null);
  const { memoryBytes = 0, timeoutMs = 0 } = about.limits ?? {};
  const resources = {
    ...(memoryBytes > 0 && { memoryBytes }),
    ...(timeoutMs > 0 && { timeoutMs }),
  };
  return {
    exitStatus: result.exitStatus,
    signal: result.signal,
    durationMs: Math.round(result.durationMs),
    stdout: { bytes: result.stdout.bytes, sha256: result.stdout.sha256 },
    stderr: { bytes: result.stderr.bytes, sha256: result.stderr.sha256 },
    worker: result.worker,
    attempts: lease.attempts,
    ...(result.timedOut ? { timedOut: true } : {}),
    ...(result.leftoversKilled === true ? { leftoversKilled: true } : {}),
    ...(result.suspendedMs === undefined ? {} : { suspendedMs: result.suspendedMs }),
    ...(cause === null ? {} : { cause }),
    ...(memoryBytes + timeoutMs > 0 ? { resources } : {}),
    ...(result.usage === undefined ? {} : { usage: result.usage }),
    ...result.versions,
    ...(lease.watchedNs === undefined ? {} : { watchedNs: lease.watchedNs }),
    ...(result.startedAt === undefined ? {} : { startedAt: result.startedAt }),
    ...(about.finding === null ? {} : { finding: about.finding }),
    ...(host === '' ? {} : { host }),
    ...(lease.name === null ? {} : { name: lease.name }),
    ...(lease.origin === undefined || lease.byName === true ? {} : { origin: lease.origin }),
    ...(lease.content === undefined ? {} : { content: lease.content }),
    ...(lease.parameters === undefined ? {} : { parameters: lease.parameters }),
  };
};
