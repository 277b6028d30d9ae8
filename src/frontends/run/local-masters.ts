/**
 * Implements `run --masters N`: starts N `master` processes on this host, forwards stop signals,
 * collects their reports and exits with their most severe status.
 *
 * Only processes started here are signalled. Each has its own process group, so Ctrl-C reaches it
 * exactly once, forwarded by this process. If one master dies, the others detect it within the
 * member TTL, and continue or exit. The run's report then comes from a survivor and names the
 * missing master.
 */
import type { Child } from '../../host/process/child.ts';
import { errnoOf, FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { filesOf } from '../../host/inputs/values/load.ts';
import { isReport, type Report } from '../../base/records/generated/report.ts';
import {
  isMasterMessage,
  type MasterMessage,
} from '../../base/records/generated/master-message.ts';
import { spawnSelf } from '../../host/process/spawn-self.ts';
import { exactEnvironment } from '../../host/process/raw-bytes.ts';
import { poolVariables } from '../../host/process/thread-pool.ts';
import { printable } from '../../base/strings/words.ts';
import { stoppedEarly } from '../../coordinator/members/events.ts';
import { CLEAR_LINE } from '../../display/text/progress.ts';
import type { Outputs } from './outputs.ts';
import { masterArguments, type Settings } from '../../library/options/settings.ts';
import type { StopSignal } from '../terminal/stop-signals.ts';
import { onStopSignals } from '../terminal/stop-requests.ts';
import { aroundSuspension } from './suspension.ts';
import { mostSevere } from '../terminal/exit-statuses.ts';
import { modeOf, type SharedTerminal } from './terminal.ts';
import { LineSplitter } from '../../base/strings/lines.ts';
import { parseJson } from '../../base/strings/json.ts';

/** The limit on buffered output from one master. A valid report is far smaller. */
const STDOUT_BYTES_MAX = 16 * 1024 * 1024;
/**
 * How long to wait for a master's pipes to close after it exits. A process that it started may hold
 * them open.
 */
const STREAM_GRACE_MS = 2000;
/**
 * How long to wait for a master to exit after it closes its output without a report. A master that
 * kills itself closes its pipes first, but on FUSE it cannot exit until the server responds.
 */
const EXIT_WAIT_MS = 5000;
const MESSAGE_PREFIX = '{"schema":"flockstep-told-v1"';
/** Matches a path that refers to an open file descriptor, and captures its number. */
const DESCRIPTOR = /^\/(?:dev|proc\/self)\/fd\/([0-9]{1,4})$/;

export interface MasterEnd {
  readonly rank: number;
  /**
   * The master's exit status. A master that was killed by a signal counts as lost, with status 75.
   */
  readonly exitCode: number;
  /** How the master was lost, or null if it exited normally. */
  readonly lost: string | null;
  readonly report: Report | null;
}

export interface LocalRun {
  readonly exitCode: number;
  readonly ends: readonly MasterEnd[];
}

export const endOf = (
  rank: number,
  exit: {
    readonly status: number | null;
    readonly signal: string | null;
    /**
     * The stop signal that this process sent to the master, if any. A master that is still starting
     * up has no handler yet, so the signal kills it. That counts as a requested stop, not as a lost
     * master.
     */
    readonly asked?: string | null;
  },
  report: Report | null,
): MasterEnd =>
  exit.status === null && exit.signal !== exit.asked
    ? { rank, exitCode: 75, lost: `was killed by ${exit.signal ?? 'a signal'}`, report }
    : { rank, exitCode: exit.status ?? 75, lost: null, report };

/**
 * The most severe exit status of the masters. If the others completed the job, a master that was
 * lost, left or had a file error does not fail the run.
 */
export const exitCodeOf = (ends: readonly MasterEnd[], failFast: boolean): number => {
  const isDone = !failFast && ends.some(({ exitCode }) => exitCode === 0 || exitCode === 1);
  const isLocalFailure = ({ exitCode, report }: MasterEnd): boolean =>
    exitCode === 75 || report?.error?.code === 'E_STORE';
  const counted = isDone ? ends.filter((end) => !isLocalFailure(end)) : ends;
  return mostSevere(counted.map(({ exitCode }) => exitCode));
};

const readReport = (text: string): Report | null => {
  const value = parseJson(text);
  return isReport(value) ? value : null;
};

type StdioMode = 'inherit' | 'ignore';

/**
 * Chooses which file descriptors a master inherits, so that it can read piped input lists. Only
 * rank 0 gets standard input. All masters get the descriptors of a process substitution, such as
 * `--input <(find …)`.
 */
const inputDescriptors = (settings: Settings, rank: number): StdioMode[] => {
  const { input, values } = settings;
  const inputs = [input ?? [], values === null ? [] : filesOf(values)].flat();
  const namedDescriptors = inputs.map((path) => Number(DESCRIPTOR.exec(path)?.[1] ?? 0));
  const passed = new Set(
    rank === 0 && inputs.includes('-')
      ? [0, ...namedDescriptors]
      : namedDescriptors.filter(Boolean),
  );
  return Array.from({ length: Math.max(0, ...passed) + 1 }, (_, descriptor) =>
    passed.has(descriptor) ? 'inherit' : 'ignore',
  );
};

/** The consumers of the masters' output. */
interface Listeners {
  /** These receive the masters' messages about individual commands and statistics. */
  readonly consumers: readonly Pick<Outputs, 'onMessage' | 'onMasterEnd'>[];
  readonly terminal: Pick<SharedTerminal, 'write'>;
  readonly onJoined: (epoch: string) => void;
}

/**
 * Parses a message from a master. Returns null for any other line, which is treated as its final
 * report.
 */
const parseMasterMessage = (line: string): MasterMessage | null => {
  if (!line.startsWith(MESSAGE_PREFIX)) return null;
  const value: unknown = JSON.parse(line);
  return isMasterMessage(value) ? value : null;
};

class LocalMaster {
  readonly rank: number;
  readonly ended: Promise<MasterEnd>;
  readonly #child: Child;
  #stdout = '';
  /** The last stop signal that this process sent to the master. */
  #asked: StopSignal | null = null;

  constructor(rank: number, settings: Settings, env: NodeJS.ProcessEnv, listeners: Listeners) {
    const progress = modeOf(settings);
    const words = masterArguments(settings, { rank, parent: process.pid, progress });
    const input = inputDescriptors(settings, rank);
    this.rank = rank;
    this.#child = spawnSelf(words, {
      // A separate process group, so that the terminal's signals arrive only through this process.
      detached: true,
      env,
      stdio: [input[0] ?? 'ignore', 'pipe', 'pipe', ...input.slice(3)],
      pipeWaitMs: () => STREAM_GRACE_MS,
    });
    this.#relay(listeners, progress === 'live');
    this.ended = this.#watch();
  }

  signal(signal: StopSignal | 'SIGKILL'): void {
    if (signal !== 'SIGKILL') this.#asked = signal;
    this.#child.signal(signal);
  }

  /**
   * Suspends the master. No SIGCONT is needed later, because the master polls this process's state
   * and resumes when this process does.
   */
  suspend(): void {
    this.#child.process.kill('SIGTSTP');
  }

  continue(): void {
    this.#child.process.kill('SIGCONT');
  }

  /**
   * Forwards the master's messages and standard error, and buffers its final report.
   * `hasLiveProgress` is true if the terminal shows a progress line, which must be cleared before
   * printing.
   */
  #relay({ consumers, terminal, onJoined }: Listeners, hasLiveProgress: boolean): void {
    const { stdout, stderr } = this.#child.process;
    const lines = new LineSplitter((line) => {
      const message = line === null ? null : parseMasterMessage(line);
      if (message?.kind === 'joined') onJoined(message.epoch);
      else if (message !== null) for (const each of consumers) each.onMessage(message, this.rank);
      else if (this.#stdout.length < STDOUT_BYTES_MAX) this.#stdout += line ?? '';
    });
    stdout?.on('data', (bytes: Buffer) => lines.push(bytes));
    stdout?.on('end', () => {
      if (this.#stdout === '') this.#child.setDeadline(EXIT_WAIT_MS);
    });
    if (this.rank === 0) {
      // Forward the root master's output unchanged, because it may update its progress line in
      // place.
      stderr?.on('data', (bytes: Uint8Array) => terminal.write(bytes));
      return;
    }
    const clear = hasLiveProgress ? CLEAR_LINE : '';
    const prefix = `${clear}[master ${this.rank}] `;
    const errors = new LineSplitter((line) => terminal.write(`${prefix}${line}\n`), Infinity);
    stderr?.on('data', (chunk: Buffer) => errors.push(chunk)).on('end', () => errors.flush());
  }

  async #watch(): Promise<MasterEnd> {
    const { status, startError, ...end } = await this.#child.ended;
    const signal = end.timedOut ? 'SIGKILL' : end.signal;
    if (startError === null)
      return endOf(this.rank, { status, signal, asked: this.#asked }, readReport(this.#stdout));
    const hint = errnoOf(startError) === 'EAGAIN' ? ', probably because of a process limit' : '';
    const lost = `could not be started (${messageOf(startError)})${hint}`;
    return { rank: this.rank, exitCode: 69, lost, report: null };
  }
}

/**
 * Forwards the first two stop signals, and kills the masters on the third.
 *
 * With --shutdown-grace, CONT is forwarded too. Slurm sends CONT before the TERM that warns of an
 * approaching time limit, and the masters rely on that sequence to recognize the warning. Without
 * it, they would assume that KILL is imminent, and terminate their commands.
 */
const forwardSignals = (
  masters: readonly LocalMaster[],
  hasShutdownGrace: boolean,
): (() => void) => {
  let requests = 0;
  const forwardCont = (): void => masters.forEach((master) => master.continue());
  if (hasShutdownGrace) process.on('SIGCONT', forwardCont);
  const removeStopHandlers = onStopSignals((signal: StopSignal) => {
    requests += 1;
    for (const master of masters) master.signal(requests > 2 ? 'SIGKILL' : signal);
  });
  return () => {
    process.off('SIGCONT', forwardCont);
    removeStopHandlers();
  };
};

export const runLocalMasters = async (
  settings: Settings,
  listeners: Listeners,
): Promise<LocalRun> => {
  const masters: LocalMaster[] = [];
  const env = { ...exactEnvironment(), ...poolVariables(settings.localMasters) };
  const removeStopHandlers = forwardSignals(masters, settings.master.killGraceMs !== undefined);
  const removeSuspendHandler = aroundSuspension(() =>
    masters.forEach((master) => master.suspend()),
  );
  try {
    for (let rank = 0; rank < settings.localMasters; rank += 1)
      masters.push(new LocalMaster(rank, settings, env, listeners));
    const ends = await Promise.all(
      masters.map(async (master) => {
        const end = await master.ended;
        for (const each of listeners.consumers) each.onMasterEnd(master.rank);
        // Stop the others, which would otherwise wait until the join timeout for a master that
        // failed to start.
        if (end.exitCode === 69 && end.lost !== null)
          for (const other of masters) other.signal('SIGTERM');
        return end;
      }),
    );
    return { exitCode: exitCodeOf(ends, settings.master.failFast === true), ends };
  } finally {
    removeStopHandlers();
    removeSuspendHandler();
  }
};

/**
 * Builds the report for the whole run. It is based on rank 0's report, unless that master produced
 * none, or left or failed before the others finished the job.
 */
export const combinedReport = (run: LocalRun): Report | null => {
  const reports = run.ends.flatMap((end) => (end.report === null ? [] : [end.report]));
  const root = run.ends[0]?.report ?? null;
  // If the job completed, prefer the report of a master that was still present at the end.
  const completedReport = reports
    .filter(({ exitCode, quiescence }) => exitCode === run.exitCode && quiescence !== null)
    .filter(({ exitCode }) => exitCode <= 1)
    .toSorted((a, b) => b.perMaster.length - a.perMaster.length)[0];
  const hasRootFinished = root !== null && root.quiescence !== null && root.exitCode <= 1;
  const chosen =
    (hasRootFinished ? root : completedReport) ??
    root ??
    reports.find((report) => report.view !== null) ??
    reports[0];
  if (chosen === undefined) return null;
  const lost = run.ends.find((end) => end.lost !== null);
  const worst = run.ends.find((end) => end.exitCode === run.exitCode);
  let { error } = chosen;
  if (
    run.exitCode > 1 &&
    lost !== undefined &&
    (error === null || chosen.exitCode !== run.exitCode)
  )
    error = { code: 'E_MEMBER_LOST', message: `master ${lost.rank} ${lost.lost}` };
  else if (chosen.exitCode !== run.exitCode) error = worst?.report?.error ?? error;
  return { ...chosen, exitCode: run.exitCode, error };
};

/** One line for each master's loss or error that the run's report does not mention. */
export const describeUnreportedFailures = (run: LocalRun, report: Report | null): string[] => {
  const lines: string[] = [];
  const printed = new Set(report?.error === null ? [] : [report?.error.message]);
  for (const end of run.ends) {
    const message = end.report?.error?.message;
    if (end.lost !== null) lines.push(`[master ${end.rank}] ${end.lost}`);
    else if (end.report?.error?.code === 'E_OUTDATED') continue;
    else if (message !== undefined && !printed.has(message)) {
      printed.add(message);
      lines.push(`[master ${end.rank}] ${printable(message)} [${end.report?.error?.code ?? ''}]`);
    }
  }
  return lines;
};

/** The error for a run in which no master printed a report. */
export const noReportError = (run: LocalRun): FlockstepError => {
  if (run.ends.every(({ exitCode, lost }) => exitCode === 75 && lost === null))
    return stoppedEarly();
  const ends = run.ends.map(
    (end) => `master ${end.rank} ${end.lost ?? `exited with status ${end.exitCode}`}`,
  );
  const remedy = 'Fix any problem reported above, then run the same command again to resume.';
  return new FlockstepError(
    'E_MEMBER_LOST',
    `the run ended before any master reported its outcome: ${ends.join('; ')}`,
    { details: { remedy } },
  );
};
