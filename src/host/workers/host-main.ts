/**
 * The worker host: the child process of a master that starts all of its commands. In this file,
 * "host" means this process, not the machine. An "assignment" is the master's instruction to run
 * one item's command on one worker.
 *
 * The host keeps process creation off the master's event loop, and writes the log of command
 * output. When the pipe to the master closes, the host sends TERM to all process groups, sends KILL
 * after the grace period, and exits. TSTP suspends all commands, and CONT resumes them. They are
 * also suspended when the run permit, which the master renews with each heartbeat, expires
 * (run-permit.ts).
 *
 * Guarantee: while the host is alive, no process group outlives its command, and no command
 * outlives the master by more than the grace period plus a few seconds. If the host is killed, the
 * master kills the groups that the host has reported (pool.ts). If both are killed at once, the
 * commands run to completion, but their results are not published.
 *
 * Usage: node host.js, with the pipe to the master as descriptor 3. The first line is the
 * configuration.
 */
import '../fs/hangs/install-pooled.ts';
import { Socket } from 'node:net';
import { hostname } from 'node:os';
import { boundedText, storeError } from '../../base/errors/errors.ts';
import { assertNever } from '../../base/errors/assert.ts';
import { truncateToJsonBytes } from '../../base/strings/error-text.ts';
import { createCapturePipes, type CapturePipe } from './command/capture-pipe.ts';
import { MemoryWarnings } from './command/memory-warnings.ts';
import { CommandOutput, type StreamName } from './command/output.ts';
import { usr1BlamePeriodMs } from './command/grid-engine-signal.ts';
import { CommandRun, WARNING_SIGNALS, type CommandOutcome } from './command/run.ts';
import { withoutLauncher } from './launcher-variables.ts';
import { LogWriter } from './log-writer.ts';
import {
  MessageBatcher,
  resultForMalformedAssignment,
  monotonicMs,
  parseToHost,
  refusedResult,
  type FromHost,
  type ToHost,
  type WorkerAssign,
} from './messages.ts';
import {
  closeInherited,
  groupsCatching,
  killMarked,
  markedEnvironment,
  markVariable,
} from '../process/process-group.ts';
import { processState } from '../process/process-table.ts';
import { MONITOR_EXIT_MS } from '../process/descendants.ts';
import { PythonStarter } from './command/python-starter.ts';
import type { HostActivity } from './command/spool-file.ts';
import { ResidentStarter } from './command/resident-starter.ts';
import { isResident } from '../../runner/template/resident.ts';
import { withChanges, type EnvironmentChanges } from './setup-shell.ts';
import { LineSplitter } from '../../base/strings/lines.ts';
import { mapUncaughtErrors } from '../process/stack-traces.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { withinRealTime } from '../process/clock.ts';
import { deferred } from '../../base/async/queues.ts';
import { hangText } from '../fs/hangs/deadline.ts';
import { waitThroughErrors, type ErrorWaitPolicy } from '../fs/hangs/error-waits.ts';
import { watchPool } from '../fs/hangs/pool-watch.ts';
import { pooledCallsInProgress, watchDirectory } from '../fs/hangs/watched-calls.ts';
import type { CommandOptions } from './command/options.ts';
import type { WorkerNotice } from '../../base/records/generated/worker-notice.ts';
import { RunPermit } from './run-permit.ts';
import type { SlowCall } from '../fs/hangs/outages.ts';

mapUncaughtErrors();

export interface HostConfiguration {
  readonly workers: number;
  /** The path of the log of command output, as seen from this machine. */
  readonly logPath: string;
  /**
   * A unique ID that is put in the environment of every process that this host starts, so that
   * those processes can be found and killed.
   */
  readonly mark: string;
  /**
   * Variables that commands must get but cannot inherit from the host, because they were removed
   * from its environment or contain non-UTF-8 bytes. Null unsets a variable.
   */
  readonly withheld?: EnvironmentChanges;
  readonly commands: CommandOptions;
  readonly guard?: HostGuard | undefined;
}

/**
 * Configures hang detection: the host reports any file operation in `directories` that has not
 * returned after `deadlineMs`. These operations all run in the thread pool, so the event loop
 * remains free to detect them.
 */
export interface HostGuard {
  readonly directories: readonly string[];
  readonly deadlineMs: number;
  /** If omitted, a file operation that fails does not wait for the file system to recover. */
  readonly errorWaits?: ErrorWaitPolicy | undefined;
}

/**
 * How often to flush each running command's output to the log, and to sample which signals the
 * command ignores.
 */
const POLL_MS = 250;
const MASTER_PIPE_DESCRIPTOR = 3;
/**
 * Once a command has run this long, the assignments queued behind it are handed back to the master,
 * so that another worker can take them.
 */
const QUEUE_WAIT_MS_MAX = 50;
/**
 * If a worker has at least this many queued assignments, its messages to the master are batched,
 * because it will not need new work soon.
 */
const BATCHING_QUEUE_LENGTH_MIN = 3;
const MESSAGE_DELAY_MS = 50;
/**
 * How long to wait for the Python helper that starts commands (python-starter.ts), which may be
 * loading from a slow file system.
 */
const STARTER_WAIT_MS_MAX = 1_000;
/** How long the host waits for its commands to end after the final KILL. */
const KILL_WAIT_MS_MAX = 2_000;
/** The same after the last monitor is due. The master kills a host that takes much longer. */
const KILL_MARGIN_MS = 500;
/** How long an exiting host waits for its log. A master that was killed cannot end that wait. */
const LOG_WAIT_MS_MAX = 10_000;
/** A file operation that delays the host's exit for this long is reported. */
const EXIT_HANG_REPORT_MS = 3_000;
/** Limits an item's name in a notice. */
const NAME_BYTES_MAX = 200;

const leftoversWarning = (name: string, { isOutputClosed }: CommandOutcome): string => {
  const effect = isOutputClosed ? '' : '; its output may be incomplete';
  const shortName = truncateToJsonBytes(name, NAME_BYTES_MAX, 'end');
  return `${shortName}: the command left processes running, which were killed${effect}`;
};

class Worker {
  phase: 'idle' | 'running' | 'stopped' = 'idle';
  /** The item and token of the current assignment, whose result has not been sent yet. */
  lease = '';
  run: CommandRun | null = null;
  output: CommandOutput | null = null;
  /** Starts the commands that reuse one long-lived process (command/resident-starter.ts). */
  readonly resident = new ResidentStarter();
  /** The assignments that wait for the running command (`WorkerPool.queuesAssignments`). */
  readonly queue: WorkerAssign[] = [];
  /** Hands the queued assignments back to the master when it fires. Restarted with each command. */
  queueTimer: NodeJS.Timeout | undefined;
  readonly number: number;
  stdout: CapturePipe;
  stderr: CapturePipe;
  constructor(number: number, stdout: CapturePipe, stderr: CapturePipe) {
    this.number = number;
    this.stdout = stdout;
    this.stderr = stderr;
  }
}

class Host {
  private readonly configuration: HostConfiguration;
  private readonly outbox: MessageBatcher;
  private log: LogWriter;
  /** The logs from before the master rejoined. Commands of that time still write to them. */
  private readonly earlierLogs: LogWriter[] = [];
  private readonly workers: Worker[] = [];
  private readonly starter: PythonStarter;
  private readonly memoryWarnings = new MemoryWarnings((text) =>
    this.sendNotice('above-memory', text),
  );
  private readonly hostname = hostname();
  /** The environment that all commands share. */
  private environment: Readonly<Record<string, string>>;
  private runCount = 0;
  private isSuspended = false;
  private isStopping = false;
  private isMasterGone = false;
  private readonly permit: RunPermit;
  /** Resolves to a description of the first file operation that hangs. */
  private readonly hung = deferred<string>();

  constructor(configuration: HostConfiguration, socket: Socket) {
    this.configuration = configuration;
    // Read once: enumerating process.env costs more than a quick command's bookkeeping.
    this.environment = markedEnvironment(
      withoutLauncher(withChanges(process.env, configuration.withheld ?? {})),
      configuration.mark,
    );
    this.starter = new PythonStarter(this.environment, configuration.mark);
    this.starter.onSignal = (signal) => this.noteSignal(signal);
    this.outbox = new MessageBatcher(socket);
    this.permit = new RunPermit(configuration.guard?.directories[0], () => this.applySuspension());
    this.log = this.openLog(configuration.logPath);
    if (configuration.guard !== undefined) this.watchFileOperations(configuration.guard);
    const pipes = createCapturePipes(2 * configuration.workers);
    // Open both ends of all pipes once, so that a shortage of file descriptors is detected before
    // any work is accepted.
    for (const pipe of pipes) pipe.hold();
    for (const pipe of pipes) pipe.finish();
    for (let index = 0; index < configuration.workers; index++) {
      const [stdout, stderr] = pipes.slice(2 * index) as [CapturePipe, CapturePipe];
      this.workers.push(new Worker(index + 1, stdout, stderr));
    }
    // If the Python helper fails or is slow to launch, commands are spawned directly from Node.
    const launched = this.starter.launch(pipes[0] as CapturePipe).catch(ignoreFailure);
    void withinRealTime(STARTER_WAIT_MS_MAX, launched).then(() => {
      for (const worker of this.workers) this.reportReady(worker);
    });
  }

  private get activity(): HostActivity {
    if (this.isStopping || this.isMasterGone) return 'stopping';
    return this.workers.some(({ run }) => run !== null) ? 'busy' : 'idle';
  }

  private openLog(path: string): LogWriter {
    return new LogWriter(path, (text) => this.sendNotice('log-failed', text));
  }

  private watchFileOperations({ directories, deadlineMs, errorWaits }: HostGuard): void {
    if (errorWaits !== undefined) waitThroughErrors(errorWaits);
    for (const directory of directories) watchDirectory(directory);
    watchPool(() => deadlineMs, {
      onHang: this.hung.resolve,
      onSlow: (call) => this.reportSlow(call),
    });
    void this.hung.promise.then((text) => this.sendNotice('call-hung', text));
  }

  private reportSlow(slow: SlowCall | null): void {
    const slowCall = slow && {
      ...slow,
      path: boundedText(slow.path),
      waitedMs: Math.round(slow.waitedMs),
    };
    this.outbox.send({ schema: 'flockstep-worker-outage-v1', ...(slowCall && { slowCall }) });
  }

  /**
   * Handles a signal sent to the host. The goal is to detect that a launcher has signalled every
   * process of the job, so that a command that then exits counts as interrupted.
   *
   * A signal to the host is weak evidence of that, because a user who kills all `node` or
   * `flockstep` processes by name reaches the host but not the commands. The Python helper
   * (python-starter.ts) does not match those names, so while it is running, only the signals that
   * it receives are used.
   */
  receiveSignal(signal: string): void {
    if (!this.starter.isReady) this.noteSignal(signal);
  }

  /**
   * Tells each running command that the batch job was signalled. A warning signal, which announces
   * the end or suspension of the batch job, affects a command differently depending on whether it
   * has a handler.
   */
  private noteSignal(signal: string): void {
    // USR1 counts only if Grid Engine has sent it, and then possibly for a limited time.
    const lastsMs = signal === 'SIGUSR1' ? usr1BlamePeriodMs() : Infinity;
    if (lastsMs === null) return;
    const warning = WARNING_SIGNALS.find((name) => name === signal);
    const catchingGroups = warning === undefined ? null : groupsCatching(warning);
    for (const { run } of this.workers) {
      if (catchingGroups === null) run?.noteSignal(signal);
      else run?.noteWarning(signal, catchingGroups, lastsMs);
    }
  }

  setSuspended(isSuspended: boolean): void {
    this.isSuspended = isSuspended && !this.isMasterGone;
    this.applySuspension();
  }

  private applySuspension(): void {
    for (const { run } of this.workers) {
      // Without a permit, another master may have taken over the item.
      if (this.permit.hasExpired) run?.fence(this.permit.overdueMs);
      else if (this.isSuspended) run?.suspend();
      else run?.resume();
    }
  }

  /**
   * Handles a line from the master, or null for a line that exceeded the size limit. An invalid
   * message is "quarantined": reported to the master and otherwise ignored.
   */
  receive(line: string | null): void {
    if (line === null)
      return this.sendNotice(
        'quarantined',
        "internal error: flockstep's helper process discarded an oversized message from the " +
          'master, so an item may never start. If the run stalls, stop it and run it again',
      );
    const parsed = parseToHost(line);
    if (parsed.ok) return this.handle(parsed.message);
    this.sendNotice(
      'quarantined',
      "internal error: flockstep's helper process rejected an invalid message from the master " +
        `(${parsed.schema ?? 'unknown type'}: ${parsed.reason}). ` +
        'An item may fail or never start; please report this bug',
    );
    const answer = resultForMalformedAssignment(line, parsed.reason);
    if (answer === null) return;
    this.outbox.send(answer);
    const worker = this.workers[answer.worker - 1];
    if (worker !== undefined) this.reportReady(worker);
  }

  private handle(message: ToHost): void {
    switch (message.schema) {
      case 'flockstep-worker-assign-v1':
        return this.assignUnlessExpired(message);
      case 'flockstep-worker-stop-v1':
        return this.stop(message.worker, message.token);
      case 'flockstep-worker-release-v1':
        for (const worker of this.workers) this.releaseQueue(worker);
        return;
      case 'flockstep-worker-kill-v1':
        this.isStopping ||= message.lease === undefined;
        for (const worker of this.workers) {
          this.releaseQueue(worker);
          // A request that names no lease applies to every running command.
          if ((message.lease ?? worker.lease) === worker.lease)
            worker.run?.terminate(message.graceMs);
        }
        return;
      case 'flockstep-worker-permit-v1':
        for (const { run } of this.workers) run?.noteHeartbeat(this.permit.isOutage);
        return this.permit.renew(message);
      case 'flockstep-worker-log-v1':
        this.earlierLogs.push(this.log);
        this.log = this.openLog(message.path);
        return;
      case 'flockstep-worker-environment-v1':
        this.environment = withChanges(this.environment, message.changes);
        return;
      default:
        assertNever(message, 'message');
    }
  }

  /** Stops an idle worker. The acknowledgement echoes `token` (rules/shutdown.ts). */
  private stop(number: number, token: string): void {
    const worker = this.workers[number - 1];
    if (worker === undefined || worker.phase !== 'idle')
      return this.sendNotice(
        'quarantined',
        `internal error: worker ${number} was told to shut down while it was not idle, ` +
          'and ignored the request; please report this bug',
      );
    worker.phase = 'stopped';
    worker.stdout.close();
    worker.stderr.close();
    this.outbox.send({ schema: 'flockstep-worker-stop-ack-v1', worker: number, token });
  }

  private assignUnlessExpired(message: WorkerAssign): void {
    const worker = this.workers[message.worker - 1];
    const isExpired = monotonicMs() > (message.expiresAtMs ?? Infinity);
    if (worker === undefined || !isExpired) return this.assign(message);
    this.release(message);
    this.reportReady(worker);
  }

  private assign(message: WorkerAssign): void {
    const worker = this.workers[message.worker - 1];
    const { item, token } = message;
    const lease = `${item} ${token}`;
    // `isAhead` means that the master sent the assignment without waiting for the worker to be
    // idle.
    if (message.isAhead === true && worker?.phase === 'running') {
      worker.queue.push(message);
      worker.queueTimer ??= setTimeout(() => this.releaseQueue(worker), QUEUE_WAIT_MS_MAX);
      return;
    }
    if (worker === undefined || worker.phase !== 'idle' || this.isMasterGone) {
      const reason = `ASSIGN for worker ${message.worker}, which is not idle`;
      // Do not reject a duplicate of the running assignment: the master will get its result when
      // the command finishes.
      if (worker?.lease !== lease)
        this.outbox.send(refusedResult({ worker: message.worker, item, token }, reason));
      return this.sendNotice(
        'quarantined',
        `internal error: worker ${message.worker} was given item ${message.name ?? item} while ` +
          'it was not idle, and did not start it; please report this bug',
      );
    }
    worker.phase = 'running';
    worker.lease = lease;
    worker.queueTimer?.refresh();
    const { log: logWriter } = this;
    const log = logWriter.append.bind(logWriter);
    const output = new CommandOutput({
      commands: this.configuration.commands,
      item,
      token,
      worker: worker.number,
      log,
      spool: message.spool,
      hostActivity: () => this.activity,
      onSpoolFailure: (stream, error) =>
        this.sendNotice(
          'output-cut',
          storeError(`cannot store the ${stream} of`, message.name ?? item, error).message,
        ),
    });
    worker.output = output;
    const startedAtUnixMs = Date.now();
    log({
      schema: 'flockstep-log-v1',
      kind: 'start',
      item,
      token,
      worker: worker.number,
      name: message.name,
      startedAt: startedAtUnixMs,
      host: this.hostname,
    });
    const startedAt = performance.now();
    const elapsed = (): number => Math.round(performance.now() - startedAt);
    for (const stream of ['stdout', 'stderr'] as const)
      worker[stream].onData = (chunk) => {
        // To save CPU time, a pipe may delay its reads (command/capture-pipe.ts). Turn that off for
        // the other stream, or the log would interleave stdout and stderr in the wrong order.
        worker[stream === 'stdout' ? 'stderr' : 'stdout'].stopSpacing();
        return output.push(stream, chunk, elapsed()) ?? logWriter.caughtUp();
      };
    this.start(worker, message, (end) =>
      this.finish(worker, message, { output, log: logWriter, startedAt: startedAtUnixMs }, end),
    );
  }

  private start(
    worker: Worker,
    message: WorkerAssign,
    finish: (end: CommandOutcome) => unknown,
  ): void {
    const mark = `${this.configuration.mark}-${++this.runCount}`;
    worker.run = new CommandRun({
      starter: isResident(message.argv) ? worker.resident : this.starter,
      mark,
      request: {
        argv: message.argv,
        directory: message.directory,
        common: this.environment,
        environment: Object.assign(message.environment, markVariable(this.environment, mark)),
        stdout: worker.stdout,
        stderr: worker.stderr,
      },
      timeoutMs: message.timeoutMs,
      checkForOutage: () => this.permit.checkForOutage(),
      isFenced: this.permit.hasExpired,
      memoryBytes: message.memoryBytes,
      commands: this.configuration.commands,
      onStart: (pid) => queueMicrotask(() => this.onCommandStarted(worker, message, pid)),
      onEnd: finish,
      ...this.memoryWarnings.watchOptionsFor(message),
    });
    if (this.isSuspended) worker.run.suspend();
  }

  private releaseQueue(worker: Worker): void {
    clearTimeout(worker.queueTimer);
    worker.queueTimer = undefined;
    for (const message of worker.queue.splice(0)) this.release(message);
  }

  /** Hands an assignment back to the master without running it. */
  private release({ worker, item, token }: WorkerAssign): void {
    const emptyResult = refusedResult({ worker, item, token }, 'not begun');
    this.outbox.send({ ...emptyResult, released: true, startError: null });
  }

  /**
   * Sends a message, or batches it if the worker has plenty queued. A nonzero exit is always sent
   * immediately, because it may stop the job.
   */
  private report(worker: Worker, message: FromHost): void {
    const mayHaveFailed = 'exitStatus' in message && message.exitStatus !== 0;
    if (worker.queue.length >= BATCHING_QUEUE_LENGTH_MIN && !mayHaveFailed)
      this.outbox.sendLater(message, MESSAGE_DELAY_MS);
    else this.outbox.send(message);
  }

  /** Reports the start and streams the output, unless the command has already ended. */
  private onCommandStarted(worker: Worker, { item, token }: WorkerAssign, pid: number): void {
    if (worker.run === null) return;
    worker.stdout.listen();
    worker.stderr.listen();
    const schema = 'flockstep-worker-started-v1';
    this.report(worker, { schema, worker: worker.number, item, token, pid });
  }

  private async finish(
    worker: Worker,
    message: WorkerAssign,
    { output, log, startedAt }: { output: CommandOutput; log: LogWriter; startedAt: number },
    end: CommandOutcome,
  ): Promise<void> {
    const { item, token, name } = message;
    this.memoryWarnings.checkPeak(message, end);
    if (!end.isOutputClosed) this.drainPipes(worker, name ?? item);
    if (end.leftoversKilled)
      this.sendNotice('leftovers-killed', leftoversWarning(name ?? item, end));
    worker.run = null;
    const { exitStatus, signal, timedOut, startError } = end;
    const at = Math.round(end.durationMs);
    const written = await output.end(at);
    const logged = (stream: StreamName) => ({
      bytes: written[stream].bytes,
      sha256: written[stream].sha256,
      truncated: output.isLogTruncated(stream),
    });
    // These object literals list their keys explicitly, because V8 takes a slow path for each key
    // that follows a spread.
    log.append(
      {
        schema: 'flockstep-log-v1',
        kind: 'end',
        item,
        token,
        worker: worker.number,
        at,
        exitStatus,
        signal,
        timedOut,
        startError,
        stdout: logged('stdout'),
        stderr: logged('stderr'),
      },
      end.leftoversKilled,
    );
    this.report(worker, {
      schema: 'flockstep-worker-result-v1',
      item,
      token,
      worker: worker.number,
      exitStatus,
      signal,
      timedOut,
      startError,
      durationMs: end.durationMs,
      startedAt,
      ...written,
      ...(end.usage === null ? {} : { usage: end.usage }),
      ...(end.exceededMemory ? { exceededMemory: true } : {}),
      ...(end.isStopped ? { isStopped: true } : {}),
      ...(end.interruptedBy === null ? {} : { interruptedBy: end.interruptedBy }),
      ...(end.leftoversKilled ? { leftoversKilled: true } : {}),
      ...(end.suspendedMs > 0 ? { suspendedMs: end.suspendedMs } : {}),
      ...(end.mayWriteLate ? { mayWriteLate: true } : {}),
      ...(end.mayHaveSurvivors ? { mayHaveSurvivors: true } : {}),
    });
    worker.output = null;
    worker.lease = '';
    await log.caughtUp();
    worker.phase = 'idle';
    const next = worker.queue.shift();
    if (next === undefined) this.reportReady(worker);
    else this.assign(next);
  }

  /**
   * Reads the remaining output, and replaces each pipe that a process outside the group still
   * holds.
   */
  private drainPipes(worker: Worker, item: string): void {
    const held = (['stdout', 'stderr'] as const).filter(
      (stream) => worker[stream].finish() === 'held',
    );
    for (const stream of held) {
      worker[stream].close();
      worker[stream] = createCapturePipes(1)[0] as CapturePipe;
    }
    if (held.length > 0)
      this.sendNotice(
        'escaped-process',
        `the command for item ${item} left a detached process running with its ` +
          `${held.join(' and ')} open; further output from that process is not recorded`,
      );
  }

  private reportReady(worker: Worker): void {
    if (worker.phase === 'idle')
      this.outbox.send({ schema: 'flockstep-worker-ready-v1', worker: worker.number });
  }

  private sendNotice(kind: WorkerNotice['kind'], text: string): void {
    this.outbox.send({ schema: 'flockstep-worker-notice-v1', kind, text: boundedText(text) });
  }

  poll(): void {
    // A killed master's pipe stays open for as long as one of its threads hangs in a file call.
    if (processState(process.ppid)?.letter === 'Z') this.onMasterGone();
    for (const { output, run } of this.workers) {
      output?.flush();
      run?.sampleIgnoredSignals();
    }
  }

  onMasterGone(): void {
    if (this.isMasterGone) return;
    this.isMasterGone = true;
    this.setSuspended(false);
    // Report hung file operations on stderr. The master waits only briefly for the host to exit,
    // and then shows the user what the host has printed.
    void this.hung.promise.then(console.error);
    setTimeout(() => {
      const [call] = pooledCallsInProgress;
      if (call !== undefined)
        console.error(hangText(call.name, call.target.path, EXIT_HANG_REPORT_MS));
    }, EXIT_HANG_REPORT_MS);
    void this.endEverything().finally(() => {
      // process.exit() would block on the operations pending in the thread pool.
      if (pooledCallsInProgress.size > 0) process.kill(process.pid, 'SIGKILL');
      process.exit(0);
    });
  }

  private async endEverything(): Promise<void> {
    const { killGraceMs } = this.configuration.commands;
    for (const worker of this.workers) {
      worker.queue.length = 0;
      worker.run?.terminate(killGraceMs);
    }
    const untilMs = performance.now() + killGraceMs + MONITOR_EXIT_MS + KILL_MARGIN_MS;
    // killMarked ends whatever still runs after this wait.
    while (this.workers.some(({ run }) => run !== null) && performance.now() < untilMs)
      await new Promise((resolve) => setTimeout(resolve, 10));
    const reaped = Promise.all(this.workers.map(({ resident }) => resident.end()));
    killMarked(this.configuration.mark);
    await withinRealTime(KILL_WAIT_MS_MAX, reaped);
    const closed = Promise.all([...this.earlierLogs, this.log].map((log) => log.close()));
    const written = withinRealTime(LOG_WAIT_MS_MAX, Promise.race([closed, this.hung.promise]));
    await Promise.all([written, this.starter.awaitReaped()]);
  }
}

const main = (): void => {
  closeInherited(MASTER_PIPE_DESCRIPTOR + 1);
  let host: Host | null = null;
  // A launcher signals every process of a job, but only the master decides when the host ends.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', ...WARNING_SIGNALS] as const)
    process.on(signal, () => host?.receiveSignal(signal));
  process.on('SIGTSTP', () => host?.setSuspended(true));
  process.on('SIGCONT', () => host?.setSuspended(false));
  process.on('SIGPIPE', () => {});
  const socket = new Socket({ fd: MASTER_PIPE_DESCRIPTOR, readable: true, writable: true });
  const splitter = new LineSplitter((line) => {
    if (host !== null) return host.receive(line);
    host = new Host(JSON.parse(line ?? 'null') as HostConfiguration, socket);
    setInterval(() => host?.poll(), POLL_MS).unref();
  });
  socket.on('data', (chunk: Buffer) => splitter.push(chunk));
  for (const event of ['end', 'error', 'close'])
    socket.on(event, () => (host === null ? process.exit(0) : host.onMasterGone()));
};

main();
