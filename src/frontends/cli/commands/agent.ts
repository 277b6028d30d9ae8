/**
 * Implements `agent`: one master, controlled over standard input and output by a program in any
 * language.
 *
 * Guarantees:
 * - Standard output carries only protocol messages.
 * - Reading is paused while too much input or output is queued.
 * - Once its input is closed, the agent exits within --shutdown-grace plus a margin. A file server
 *   outage extends this deadline.
 * - If the program dies, the agent exits within about --member-ttl, even during an outage.
 * - Informational events are dropped while the program is not reading. Replies are never dropped.
 */
import { randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent } from '../../../library/agent/agent.ts';
import type { ProcessUse } from '../../../coordinator/group/activity.ts';
import {
  AGENT_LINE_BYTES_MAX,
  FAIL_FAST,
  type AgentMessage,
  type AgentMessageOf,
} from '../../../coordinator/wire/messages.ts';
import { processState, PROC_TICK_MS } from '../../../host/process/process-table.ts';
import { FlockstepError, type ErrorCode } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { RealClock, withinRealTime } from '../../../host/process/clock.ts';
import { fileCorpusOptions, openPorts } from '../../../library/api/host.ts';
import { reportOf } from '../../../jobs/reader/report-record.ts';
import { jsonText } from '../../../display/text/format.ts';
import { silentLog, type LogSwitches } from '../../../base/ports/log.ts';
import { runPlainMaster } from '../../../runner/master/plain-master.ts';
import { memberPlacementOf } from '../../../jobs/site/launcher.ts';
import { FiguresPublisher } from '../../run/figures.ts';
import { MetricsAndNotify } from '../../run/metrics-and-notify.ts';
import { formatEventLine } from '../../../display/text/progress.ts';
import { Notes } from '../../run/notes.ts';
import { DATA, errorLine, printJson, printMessage, printWarning } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { readSwitch } from '../../../library/options/values.ts';
import { settingsOf, withJoinByDefault, type Settings } from '../../../library/options/settings.ts';
import { callDeadlineMs } from '../../../host/fs/hangs/deadline.ts';
import { COMMAND_DEFAULTS } from '../../../host/workers/command/options.ts';
import {
  EXIT_MS,
  exitWith,
  guardEventLoop,
  guardExit,
  guardStop,
} from '../../../host/fs/hangs/guard.ts';
import { listenForStopRequests } from '../../terminal/stop-requests.ts';
import { LineSplitter } from '../../../base/strings/lines.ts';
import { workingDirectory } from '../../../host/process/raw-bytes.ts';
import { version } from '../version.ts';
import { makeJobPrivate } from '../../../host/fs/private-job.ts';
import { writeWithParents } from '../../../host/fs/user-files.ts';
import { createFailureLog } from '../../run/agent-failures.ts';
import { extraMemberNotice } from '../../../library/agent/extra-member.ts';
import { pausingClock } from '../../../base/async/pausing-clock.ts';
import { outages } from '../../../host/fs/hangs/outages.ts';
import { reconnectMsOf, ridesOutOutages } from '../../../coordinator/members/outage-policy.ts';
import { DISCONNECT_MARGIN_MS } from '../../../base/records/timing.ts';

/** Input is paused while the output that the program has not read exceeds this size. */
const BACKLOG_BYTES_MAX = 1024 * 1024;
/** Informational events are dropped while the unread output exceeds this size. */
const EVENT_BACKLOG_BYTES_MAX = 64 * 1024;
/** How long to wait at exit for pending writes to the log. */
const LOG_CLOSE_MS = 5_000;
const PARENT_POLL_MS = 500;
/**
 * How long to wait before checking whether the program has died. An exiting process closes its
 * pipes first, so the agent can see the end of its input before its parent process ID changes.
 */
const DEATH_CHECK_DELAY_MS = 500;
/**
 * If the program dies within this time of a stop signal, it counts as stopped rather than crashed.
 * If it survives longer, it is assumed to have handled the signal.
 */
const STOP_SIGNAL_WINDOW_MS = 5_000;

const INFORMATIONAL: ReadonlySet<AgentMessage['type']> = new Set(['progress', 'notice', 'waiting']);

/** Writes messages, and drops informational events while the reader is behind. */
class Output {
  private readonly stream = process.stdout;
  onFailure = (): void => {};

  get isBehind(): boolean {
    return this.stream.writableLength > BACKLOG_BYTES_MAX;
  }

  send(message: AgentMessage): void {
    if (INFORMATIONAL.has(message.type) && this.stream.writableLength > EVENT_BACKLOG_BYTES_MAX)
      return;
    printJson(message).catch((error: unknown) => {
      this.onFailure();
      ignoreFailure(error);
    });
  }

  flushed(): Promise<void> {
    return new Promise((resolve) => this.stream.write('', () => resolve()));
  }
}

/**
 * Detects the death of the client program by watching the parent process ID. End of input is not
 * enough, because a forked child may keep the pipes open.
 */
class Program {
  /** The parent process ID when `watch` was called, or null before that. */
  private parent: number | null = null;
  private signalledAtMs = Number.NEGATIVE_INFINITY;

  /**
   * Starts polling the parent process ID, and calls `onDeath` when it changes. Call this only once
   * the first input has arrived. By then, a wrapper that only launches the agent, such as setsid,
   * has exited, so its exit is not mistaken for the program's.
   */
  watch(onDeath: () => void): void {
    this.parent = process.ppid;
    // The library sends SIGURG to the agent when the program receives a stop signal
    // (library/api/program-exit.ts). If the program dies soon after, its items do not count as
    // failed.
    process.on('SIGURG', () => (this.signalledAtMs = performance.now()));
    setInterval(() => {
      if (process.ppid !== this.parent) onDeath();
    }, PARENT_POLL_MS).unref();
  }

  /**
   * Returns the CPU time of the program, whose process ID is `pid`, and whether it is stopped.
   * `pid` is searched for among the agent's ancestors, because a wrapper may sit between the two.
   * Falls back to the parent if it is not found, as can happen with a container's PID namespace.
   * Returns null before `watch` is called, and once the parent has exited.
   */
  readProcessUse(pid = process.ppid): ProcessUse | null {
    if (this.parent !== process.ppid) return null;
    const parent = processState(this.parent);
    let state = parent;
    while (state !== null && state.pid !== pid) state = processState(state.parent);
    state ??= parent;
    return state && { usedMs: state.usedTicks * PROC_TICK_MS, isStopped: state.isStopped };
  }

  /**
   * Whether the program has died unexpectedly, as opposed to closing the agent's input or exiting
   * on a recent stop signal. An unchanged parent process ID is inconclusive, because the parent may
   * be a wrapper that outlives the program. In that case, a test message shows whether the output
   * pipe still has a reader.
   */
  async hasDied(): Promise<boolean> {
    await sleep(DEATH_CHECK_DELAY_MS);
    if (performance.now() - this.signalledAtMs < STOP_SIGNAL_WINDOW_MS) return false;
    if (process.ppid !== this.parent) return true;
    const probe: AgentMessage = { type: 'stopping', why: 'the program has disconnected' };
    await withinRealTime(DEATH_CHECK_DELAY_MS, printJson(probe).catch(ignoreFailure));
    return DATA.stdout.isClosed;
  }
}

/**
 * Feeds input lines to the agent, with backpressure. Calls `gone` when the input ends, and `died`
 * when the parent process exits or the output can no longer be written.
 */
const readLines = (
  agent: Agent,
  output: Output,
  program: Program,
  { gone, died }: Readonly<Record<'gone' | 'died', () => void>>,
): void => {
  const { stdin } = process;
  const lines = new LineSplitter(
    (line, _bytes, head) => agent.receive(line, head),
    AGENT_LINE_BYTES_MAX,
  );
  const resume = (): void => {
    if (agent.hasRoom && !output.isBehind) stdin.resume();
  };
  agent.onRoom = resume;
  process.stdout.on('drain', resume);
  stdin.once('data', () => program.watch(died));
  stdin.on('data', (chunk: Buffer) => {
    lines.push(chunk);
    if (!agent.hasRoom || output.isBehind) stdin.pause();
  });
  for (const event of ['end', 'error', 'close'] as const) stdin.once(event, gone);
  process.stdout.on('error', died);
  output.onFailure = died;
};

/**
 * Returns the function with which the agent runs its master. That function opens the job's
 * directories, runs the master until it ends, and then flushes the master's metrics and logs.
 */
const createMasterRunner = (
  settings: Settings,
  log: typeof silentLog,
  flags: Parsed['values'],
): ConstructorParameters<typeof Agent>[0]['run'] => {
  const metrics = new MetricsAndNotify(flags, settings, (line) => void printMessage(line));
  const metricsPublisher =
    flags.metrics === undefined
      ? null
      : new FiguresPublisher(settings.master.workers, (message) => metrics.onMessage(message));
  return async (pool, control) => {
    const notes = new Notes(settings);
    const host = { ...settings, log: notes.wrap(log) };
    const corpus = await fileCorpusOptions(host, settings.master);
    const ports = await openPorts(host, settings.master, corpus, pool);
    const attempts = createFailureLog(settings.dir);
    const outcome = await runPlainMaster(settings.master, notes.follow(ports), {
      ...control,
      attempts,
      ...metricsPublisher?.callbacks,
      onEvent: (event) => {
        notes.onEvent(event);
        metricsPublisher?.onEvent(event);
        if (event.kind === 'renewals' && event.hasFailed && !settings.quiet)
          void printMessage(`flockstep: ${formatEventLine(event)}\n`);
        control.onEvent?.(event);
      },
    });
    metricsPublisher?.end();
    await Promise.all([notes.end(outcome), metrics.endMetrics(outcome.exitCode, outcome.summary)]);
    await withinRealTime(LOG_CLOSE_MS, attempts.close());
    return outcome;
  };
};

const logOf = (settings: Settings) => ({
  ...silentLog,
  warn: ({ isAboutOption }: LogSwitches, message: string): void => {
    if (isAboutOption === true && !settings.quiet) printWarning(message);
  },
  error: (fields: Record<string, unknown>, message: string): void => {
    if (!settings.quiet) void printMessage(`${message} ${jsonText(fields)}\n`);
  },
});

/** Only `map` stores anything in the output directory. */
const makePrivate = ({ dir, output }: Settings, operation: 'map' | 'iterate'): void =>
  makeJobPrivate(
    { directory: dir, ...(operation === 'map' && { output }) },
    `the arguments of ${operation}`,
  );

/**
 * Forces an exit if the agent's shutdown takes too long, unless `signal` aborts first. A clean
 * shutdown needs the file server and the other members, so an outage does not count, and the
 * members get time to reconnect after it.
 */
const enforceShutdownDeadline = async (
  options: Settings['master'],
  signal: AbortSignal,
): Promise<void> => {
  const clock = pausingClock(new RealClock(), ridesOutOutages(options) ? outages : undefined);
  const deadlineMs = options.shutdownGraceMs + DISCONNECT_MARGIN_MS;
  await clock.sleep(deadlineMs, signal);
  if (ridesOutOutages(options))
    await clock.sleep(deadlineMs + reconnectMsOf(options) - outages.sinceLastMs, signal);
  if (!signal.aborted) await exitWith(70);
};

/**
 * Schedules a forced exit after the program has died. Unlike the shutdown deadline, this one is not
 * extended during a file server outage.
 */
const exitAsOrphan = ({ memberTtlMs }: Settings['master']): void => {
  const withinMs = callDeadlineMs(memberTtlMs);
  // The watchdog thread kills the process if the event loop is too busy to run the timer below.
  guardExit(withinMs);
  setTimeout(() => void exitWith(70), withinMs - 2 * EXIT_MS);
};

/**
 * Prints the notices that the user must see even with --quiet: a long wait for a member, and the
 * loss of one under --fail-fast. The program may never call another operation that would report
 * that loss.
 */
const printIfUrgent = ({ kind, text }: AgentMessageOf<'notice'>): void => {
  if (kind === FAIL_FAST.lost || kind === 'member-silent') printWarning(text);
  if (kind === 'member-back') void printMessage(`flockstep: ${text}\n`);
};

export const agent = async (parsed: Parsed): Promise<number> => {
  const launched = memberPlacementOf(process.env);
  const settings = settingsOf(withJoinByDefault(parsed, launched), launched, {
    directory: workingDirectory(),
    processors: availableParallelism(),
    randomRun: randomBytes(8).toString('hex'),
  });
  const startedMs = performance.now();
  const stop = listenForStopRequests(null);
  const output = new Output();
  const program = new Program();
  const log = logOf(settings);
  const { run } = settings.master;
  const agentInstance = new Agent({
    clock: new RealClock(),
    outages,
    version: version(),
    pid: process.pid,
    workers: settings.master.workers,
    acceptsChangedCode: readSwitch(process.env['FLOCKSTEP_COMPARE_CODE'] || '1') === false,
    makePrivate: (operation) => makePrivate(settings, operation),
    send: (message) => {
      output.send(message);
      const extraMember = extraMemberNotice(message, settings.master);
      if (extraMember !== null) {
        output.send(extraMember);
        if (!settings.quiet) printWarning(extraMember.text);
      }
      if (message.type === 'notice') printIfUrgent(message);
      if (message.type !== 'ended' || message.error === null || settings.quiet) return;
      const { code, message: text } = message.error;
      // The user asked for the interruption, so it needs no message.
      if (code === 'E_INTERRUPTED') return;
      void printMessage(`${errorLine(new FlockstepError(code as ErrorCode, text), 'agent')}\n`);
    },
    writeFile: writeWithParents,
    hasClientDied: () => program.hasDied(),
    processUse: (pid) => program.readProcessUse(pid),
    run: createMasterRunner(settings, log, parsed.values),
    leave: stop.drain,
    now: stop.now,
    reportOf: (outcome) =>
      settings.json ? reportOf(outcome, { run, elapsedMs: performance.now() - startedMs }) : null,
  });
  guardStop(stop, COMMAND_DEFAULTS.killGraceMs);
  const releaseEventLoop = guardEventLoop();
  const ended = new AbortController();
  let shutdownDeadline: Promise<void> | undefined;
  const gone = (): void => {
    shutdownDeadline ??= enforceShutdownDeadline(settings.master, ended.signal);
    agentInstance.clientGone();
  };
  const died = (): void => {
    exitAsOrphan(settings.master);
    gone();
  };
  readLines(agentInstance, output, program, { gone, died });
  const exitCode = await agentInstance.ended;
  ended.abort();
  stop.dispose();
  releaseEventLoop();
  await withinRealTime(2000, output.flushed());
  return exitCode;
};
