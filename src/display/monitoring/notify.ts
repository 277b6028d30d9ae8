/**
 * Implements `--notify`: runs a command when the job ends or needs attention. The command receives
 * the details in environment variables and the message on standard input.
 *
 * This process sends each kind of event once, except `bug`, and the job does not wait for the
 * command. A command that fails or times out causes a one-line warning.
 */
import { reenterWorkingDirectory } from '../../host/fs/hangs/working-directory.ts';
import { Child } from '../../host/process/child.ts';
import { withoutLauncher } from '../../host/workers/launcher-variables.ts';
import { boundedText, messageOf } from '../../base/errors/errors.ts';
import { durationText, printable } from '../../base/strings/words.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import type { Campaign } from '../../base/ports/exploration.ts';
import { bugCountOf, formatBugTitle } from '../text/campaign.ts';
import { lastLine } from '../../base/strings/error-text.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';

/** The job's output directory, and its coordination directory (`dir`). */
export interface JobDirectories {
  readonly output: string;
  readonly dir: string;
}

const TIMEOUT_MS = 30_000;
/** How long to wait for the rest of a failed command's stderr, which the warning quotes. */
const STDERR_DRAIN_MS = 500;
const STDERR_CHARACTERS_MAX = 4_096;

/**
 * The values of FLOCKSTEP_EVENT.
 *
 * - `done`: all items have finished, though some may have failed.
 * - `outdated`: all items have finished, but some results are not up to date.
 * - `failures`: the run reached `--max-failures`.
 * - `finding`: `--stop-on-finding` stopped the run.
 * - `time`: the run reached its time limit.
 * - `disk-full`, `lock`: a full disk or a failed lock proof stopped the run.
 * - `stopped`: the run was stopped on request.
 * - `failed`: some other error stopped the run.
 * - `alone`: all other hosts were dropped. The job continues.
 * - `bug`: an exploration found a bug. The job continues.
 */
export type Event =
  | 'done'
  | 'outdated'
  | 'failures'
  | 'finding'
  | 'time'
  | 'disk-full'
  | 'lock'
  | 'stopped'
  | 'failed'
  | 'alone'
  | 'bug';

export interface JobNotification {
  readonly event: Event;
  readonly message: string;
  readonly counts: { readonly done: number; readonly failed: number; readonly left: number };
  /** Null while the job continues. */
  readonly exitStatus: number | null;
  /** Present if the job is an exploration. */
  readonly campaign?: Campaign | undefined;
}

const EVENT_BY_ERROR_CODE: Readonly<Record<string, Event>> = {
  E_FAILURES: 'failures',
  E_NO_SPACE: 'disk-full',
  E_LOCK: 'lock',
  E_NOT_QUALIFIED: 'lock',
  E_SLOW: 'lock',
  E_INTERRUPTED: 'stopped',
  E_FINDING: 'finding',
  E_OUTDATED: 'outdated',
  E_EARLIER_FAILED: 'done',
  E_EARLIER_UNFINISHED: 'stopped',
};

/**
 * Chooses the event for the end of a run. `isTimeUp` is true if a master of this run was stopped by
 * the time limit.
 */
export const endEvent = (
  { error, renewals }: Pick<Report, 'error' | 'renewals'>,
  isTimeUp: boolean,
): Event => {
  if (error === null) return 'done';
  if (renewals !== null && renewals.failures > 0) return 'lock';
  if (error.code === 'E_INTERRUPTED' && isTimeUp) return 'time';
  return EVENT_BY_ERROR_CODE[error.code] ?? 'failed';
};

/**
 * FLOCKSTEP_NOTIFY and FLOCKSTEP_METRICS are removed, so that a notification command that itself
 * runs flockstep does not trigger another notification.
 */
const environmentOf = (
  { event, message, counts, exitStatus, campaign }: JobNotification,
  { output, dir }: JobDirectories,
): NodeJS.ProcessEnv => {
  const environment: NodeJS.ProcessEnv = {
    ...withoutLauncher(exactEnvironment()),
    FLOCKSTEP_EVENT: event,
    FLOCKSTEP_MESSAGE: boundedText(message.split('\n')[0] ?? ''),
    FLOCKSTEP_DONE: `${counts.done}`,
    FLOCKSTEP_FAILED: `${counts.failed}`,
    FLOCKSTEP_LEFT: `${counts.left}`,
    FLOCKSTEP_EXIT: exitStatus === null ? '' : `${exitStatus}`,
    FLOCKSTEP_BUGS: `${(campaign && bugCountOf(campaign)) ?? ''}`,
    FLOCKSTEP_CRASHES: `${campaign?.crashes ?? ''}`,
    FLOCKSTEP_HANGS: `${campaign?.hangs ?? ''}`,
    FLOCKSTEP_BUG_ID: campaign?.newestBug?.id ?? '',
    FLOCKSTEP_BUG_TITLE: formatBugTitle(campaign?.newestBug?.title ?? ''),
    FLOCKSTEP_JOB: output,
    FLOCKSTEP_JOB_DIR: dir,
  };
  delete environment['FLOCKSTEP_NOTIFY'];
  delete environment['FLOCKSTEP_METRICS'];
  return environment;
};

/** Returns why the command failed, or null. */
const runCommand = async (
  command: string,
  environment: NodeJS.ProcessEnv,
  text: string,
  timeoutMs: number,
): Promise<string | null> => {
  reenterWorkingDirectory();
  // The command may contain a secret address, so it stays off the shell's command line.
  const child = new Child('/bin/sh', ['-c', 'eval "unset flockstep_notify; $flockstep_notify"'], {
    env: { ...environment, flockstep_notify: command },
    // A separate process group lets us kill the command with all its children, and shields it from
    // terminal signals.
    detached: true,
    signalsGroup: true,
    stdio: ['pipe', 'ignore', 'pipe'],
    stderrCharactersMax: STDERR_CHARACTERS_MAX,
    pipeWaitMs: (status) => (status === 0 ? 0 : STDERR_DRAIN_MS),
  });
  child.setDeadline(timeoutMs);
  child.process.stdin?.end(text);
  const { status, signal, startError, timedOut } = await child.ended;
  // A background process of the command may still hold this pipe.
  child.process.stderr?.destroy();
  if (startError !== null) return `could not be started: ${messageOf(startError)}`;
  if (timedOut) return `did not exit within ${durationText(timeoutMs)}`;
  if (status === 0) return null;
  const last = lastLine(child.stderrTail, Infinity);
  const how = signal === null ? `exited with status ${status}` : `was killed by ${signal}`;
  return `${how}${last === '' ? '' : `: ${last}`}`;
};

export class Notifier {
  private readonly command: string;
  private readonly directories: JobDirectories;
  private readonly print: (line: string) => void;
  private readonly timeoutMs: number;
  /** For each kind of event already sent, a promise that resolves when its command ends. */
  private readonly sent = new Map<Event, Promise<void>>();

  constructor(
    command: string,
    directories: JobDirectories,
    print: (line: string) => void,
    timeoutMs = TIMEOUT_MS,
  ) {
    this.timeoutMs = timeoutMs;
    this.command = command;
    this.directories = directories;
    this.print = print;
  }

  /** Starts the command without waiting for it, unless this kind of event was already sent. */
  notify(notice: JobNotification): void {
    if (!this.sent.has(notice.event)) this.sent.set(notice.event, this.send(notice));
  }

  /**
   * Runs the command even if the event was sent before. Resolves when it has ended or timed out.
   */
  async send(notice: JobNotification): Promise<void> {
    const environment = environmentOf(notice, this.directories);
    const text = `${notice.message}\n`;
    const why = await runCommand(this.command, environment, text, this.timeoutMs);
    if (why !== null) this.print(`flockstep: warning: the --notify command ${printable(why)}\n`);
  }

  /** Resolves when every command started by `notify` has exited or timed out. */
  async settled(): Promise<void> {
    await Promise.all(this.sent.values());
  }
}
