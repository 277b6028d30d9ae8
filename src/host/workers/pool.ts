/**
 * The master's interface to the worker host, the child process that runs its commands ("the host"
 * in this file). The pool sends assignments (requests to run one item's command), and shuts down in
 * bounded time. It reports to the master through the `result`, `ready` and `died` callbacks of
 * `WorkerEvents`. Workers are numbered 1..size.
 *
 * Guarantees:
 * - A worker's result is delivered before the worker is reported ready again.
 * - An assignment is either sent before `assign` returns or expires after ASSIGNMENT_TTL_MS. A
 *   master that hangs in a file operation may lose its leases, and must not start stale work when
 *   it wakes up.
 * - If the host dies, every process group that it reported and every process with its mark (a
 *   unique ID in the environment) is killed before `died` is called.
 * - A message that does not match its schema is quarantined (counted and discarded). It may have
 *   carried a result, so the pool then fails rather than wait forever for that item. The exception
 *   is a worker's acknowledgement of a stop request.
 * - The pool fails if the host has not terminated its commands KILL_ANSWER_MS_MAX after the kill
 *   grace period.
 */
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { FlockstepError, isFlockstepError, messageOf } from '../../base/errors/errors.ts';
import { assertNever, invariant } from '../../base/errors/assert.ts';
import {
  startShutdown,
  shutdownOutcome,
  stepShutdown,
  type ShutdownEvent,
  type ShutdownState,
  type ShutdownStep,
} from './rules/shutdown.ts';
import { helperEnvironment } from '../../base/records/helper-environment.ts';
import type {
  Assignment,
  CommandResult,
  ShutdownOutcome,
  WorkerEvents,
  WorkerPool,
} from '../../base/ports/workers.ts';
import type { Child } from '../process/child.ts';
import type { HostConfiguration, HostGuard } from './host-main.ts';
import { parseCrashOutput, startHostProcess, type SpareHost } from './host-process.ts';
import { createLengthChecker } from './command/check.ts';
import {
  MessageBatcher,
  monotonicMs,
  parseFromHost,
  refusedResult,
  type FromHost,
  type WorkerAssign,
} from './messages.ts';
import { HostResources, type ResourceOptions } from './host-resources.ts';
import { MemoryKills } from './command/memory-kills.ts';
import { killCommand } from '../process/descendants.ts';
import { killMarked } from '../process/process-group.ts';
import { rawVariables } from '../process/raw-bytes.ts';
import { withChanges, type EnvironmentChanges } from './setup-shell.ts';
import { HostTurns } from './start-turns.ts';
import { LineSplitter } from '../../base/strings/lines.ts';
import { isProgrammingError } from '../../base/errors/expected-failures.ts';
import { deferred, type Deferred } from '../../base/async/queues.ts';
import { COMMAND_DEFAULTS, type CommandOptions } from './command/options.ts';
import { pausingClock } from '../../base/async/pausing-clock.ts';
import { RealClock, TIMER_MS_MAX } from '../process/clock.ts';
import { outages } from '../fs/hangs/outages.ts';
import { PERMIT_STEP_FRACTION } from '../../base/records/timing.ts';

/** How messages refer to the worker host. */
const HOST_DESCRIPTION = "flockstep's helper process for running commands";
const START_MS_MAX = 30_000;
/** How long the host may take to exit after a shutdown, in addition to the kill grace. */
const EXIT_MS_MAX = 5000;
/** How long to wait for a killed host, which may be stuck in a call to a dead file system. */
const KILLED_MS_MAX = 1000;
/** How long after the kill grace the host must have sent a result for every command. */
const KILL_ANSWER_MS_MAX = 10_000;
/** The longest interval between two checks of the shutdown deadline. */
const POLL_MS_MAX = 50;
/**
 * The lifetime of an assignment that is buffered instead of sent at once. If it arrives later than
 * this, the host hands it back without running it. Buffering lasts one iteration of the master's
 * event loop, which takes this long only if the master has stalled.
 */
const ASSIGNMENT_TTL_MS = 250;
/**
 * The host runs commands only until its run permit expires (run-permit.ts), and each heartbeat
 * renews the permit. Heartbeats can be very frequent, so a renewal is sent only if it moves the
 * expiry by PERMIT_STEP_FRACTION of the permit's duration, or by this time if that is less.
 */
const PERMIT_STEP_MS_MAX = 1_000;

export interface PoolOptions {
  readonly size: number;
  /** This master's log. The file and its directory are created with the first record. */
  readonly logPath: string;
  readonly commands?: Partial<CommandOptions>;
  /** Variables of this process that commands and the setup do not inherit. */
  readonly unsetVariables?: readonly string[];
  /** If omitted, commands get no worker number, devices, scratch directory or setup. */
  readonly resources?: ResourceOptions;
  /** A host that was started early. If it is still running, it is used instead of a new one. */
  readonly spare?: SpareHost;
  /** If omitted, hung writes of logs or command output are not detected. */
  readonly guard?: HostGuard;
  /**
   * If true, the pool is started only once there is an item to run. See
   * `WorkerPool.startsOnDemand`.
   */
  readonly startsOnDemand?: boolean;
  /** Gets the commands' environment once `--setup` has succeeded, before any of them starts. */
  readonly onSetUp?: (changes: EnvironmentChanges) => void;
  /** Lets tests substitute a faulty worker host. */
  readonly hostProgram?: string;
  /** Receives warnings, such as a failed log write or a process that escaped its group. */
  readonly onNotice?: (kind: string, text: string) => void;
  /** Receives the lines that a crashed host has printed. */
  readonly onCrash?: (trace: readonly string[]) => void;
}

/**
 * The fields of `Assignment` that are not sent to the host, because HostResources has already
 * turned them into environment variables and arguments.
 */
type MasterFields = 'cpus' | 'gpus' | 'devices';

/**
 * Converts an assignment to a message for the host. The `satisfies` clause ensures that no field is
 * forgotten: each field of `Assignment` must either be copied here and listed in
 * schemas/worker-assign.json, or be one of `MasterFields`. Undefined fields are dropped when the
 * message is serialized.
 */
const assignMessage = (worker: number, assignment: Assignment): WorkerAssign =>
  ({
    schema: 'flockstep-worker-assign-v1',
    worker,
    item: assignment.item,
    token: assignment.token,
    name: assignment.name ?? null,
    argv: [...assignment.argv],
    directory: assignment.directory,
    environment: assignment.environment,
    timeoutMs: Math.min(Math.ceil(assignment.timeoutMs), TIMER_MS_MAX),
    memoryBytes: assignment.memoryBytes,
    reservedBytes: assignment.reservedBytes || undefined,
    spool: assignment.spool,
  }) satisfies {
    [Field in 'schema' | 'worker' | Exclude<keyof Assignment, MasterFields>]: WorkerAssign[Field];
  } as WorkerAssign;

export class HostedWorkerPool implements WorkerPool {
  readonly size: number;
  readonly queuesAssignments = true;
  readonly startsOnDemand: boolean;
  /** Spaces out the starts of commands. Set only with `--delay`. */
  readonly turns: HostTurns | undefined;
  /** Messages of the host that did not match their schema. */
  quarantinedMessages = 0;
  private readonly options: PoolOptions & Required<Pick<PoolOptions, 'onNotice'>>;
  private readonly commands: CommandOptions;
  private readonly mark = randomBytes(16).toString('hex');
  private readonly resources: HostResources | null = null;
  private readonly memoryKills = new MemoryKills();
  /** Workers that the host has reported ready, and that have had no assignment since. */
  private readonly idle = new Set<number>();
  /** Workers that have never been ready. */
  private readonly unstarted: Set<number>;
  /**
   * Idle workers that have not been reported to the master as ready, because they are still waiting
   * for devices, CPUs or `--setup`.
   */
  private readonly unadmitted = new Set<number>();
  /** The assignments without a result, at index worker - 1. */
  private readonly assigned: Assignment[][];
  /** Returns the reason why an assignment's command cannot be started, or null if it can. */
  private checkStart = createLengthChecker(this.mark);
  /** The process group of each running command, by lease. */
  private readonly groups = new Map<string, number>();
  private host: Child | null = null;
  private outbox: MessageBatcher | null = null;
  private events: WorkerEvents | null = null;
  /**
   * Settles the promise returned by `start`. Null once every worker has reported ready at least
   * once.
   */
  private starting: Deferred | null = null;
  /** Set while the `--setup` command runs. */
  private onSetupResult: ((result: CommandResult) => void) | null = null;
  private shutdownState: ShutdownState | null = null;
  /**
   * The clock for the deadlines of the host, which an outage delays too.
   */
  private readonly clock = pausingClock(new RealClock({ keepsAlive: false }), outages);
  private readonly shutdownEnded = deferred();
  private shutdownResult: Promise<ShutdownOutcome> | null = null;
  /** Cancels the deadlines for replies of the host when it is gone. */
  private readonly hostDeadlines = new AbortController();
  /** True once the host has exited or been killed. */
  private isHostGone = false;
  private deathReason: string | null = null;
  /**
   * When the last run permit expires. Null if the master does not wait out file server outages, and
   * therefore issues no permits.
   */
  private permittedUntilMs: number | null = null;

  constructor(options: PoolOptions) {
    invariant(Number.isSafeInteger(options.size) && options.size >= 1, 'a pool has a worker');
    this.options = { onNotice: () => {}, ...options };
    this.commands = { ...COMMAND_DEFAULTS, ...options.commands };
    this.size = options.size;
    this.startsOnDemand = options.startsOnDemand ?? false;
    const { job = '', delayMs = 0 } = options.resources ?? {};
    this.turns = delayMs > 0 ? new HostTurns(job, delayMs) : undefined;
    this.assigned = Array.from({ length: options.size }, () => []);
    this.unstarted = new Set(this.assigned.map((_, index) => index + 1));
    if (options.resources === undefined) return;
    this.resources = new HostResources(options.resources, {
      workers: options.size,
      onNotice: this.options.onNotice,
      runSetup: (assignment) => this.runSetup(assignment),
      changeEnvironment: (changes) => this.changeEnvironment(changes),
      isIdle: (worker) => this.idle.has(worker),
      recall: (worker) => this.recall(worker),
      onAdmitted: () => this.unadmitted.forEach((worker) => this.announce(worker)),
    });
  }

  get hostPid(): number | null {
    return this.host?.process.pid ?? null;
  }

  async start(events: WorkerEvents): Promise<void> {
    invariant(this.host === null, 'a pool starts once');
    this.events = events;
    this.starting = deferred();
    const started = this.starting.promise;
    this.expectReplyWithin(START_MS_MAX, () => {
      if (this.starting !== null)
        this.fail(
          `cannot run any items, because ${HOST_DESCRIPTION} was not ready within ` +
            `${START_MS_MAX / 1000} s; this host may be overloaded`,
        );
    });
    this.spawnHost();
    this.resources?.open(this.hostPid);
    await started;
    this.resources?.prepare().catch((error: unknown) => {
      const reason = messageOf(error);
      events.died(
        reason,
        isFlockstepError(error) ? error : new FlockstepError('E_WORKERS', reason),
      );
    });
  }

  scratch(): string | null {
    return this.resources?.scratch() ?? null;
  }

  assign(worker: number, assignment: Assignment): void {
    invariant(this.resources?.admits(worker) !== false, `worker ${worker} has its resources`);
    this.send(worker, this.resources?.configure(worker, assignment) ?? assignment);
  }

  private runSetup(assignment: Assignment): Promise<CommandResult> {
    return new Promise((resolve) => {
      this.onSetupResult = resolve;
      this.unadmitted.delete(1);
      this.send(1, assignment);
    });
  }

  private changeEnvironment(changes: EnvironmentChanges): void {
    this.checkStart = createLengthChecker(this.mark, withChanges(process.env, changes));
    this.outbox?.send({ schema: 'flockstep-worker-environment-v1', changes });
    this.options.onSetUp?.(changes);
  }

  private send(worker: number, assignment: Assignment): void {
    // `died` has reported the cause already. An error from here would only hide it.
    if (this.isHostGone) return;
    const assigned = this.assigned[worker - 1];
    invariant(assigned !== undefined, `the pool has a worker ${worker}`);
    invariant(this.shutdownState === null, 'no work is given after the shutdown began');
    const refusal = this.checkStart(assignment);
    // Deferred, because the caller may record the assignment only after this call.
    if (refusal !== null) return void setImmediate(() => this.refuse(worker, assignment, refusal));
    assigned.push(assignment);
    const message = assignMessage(worker, assignment);
    // `isAhead` tells the host to queue the assignment if the worker is still busy.
    if (!this.idle.delete(worker)) message.isAhead = true;
    // If the worker is busy, the assignment is not urgent, so it is batched with others from the
    // same event loop iteration.
    const isBatched = assigned.length > 1;
    if (isBatched) message.expiresAtMs = monotonicMs() + ASSIGNMENT_TTL_MS;
    this.outbox?.send(message);
    if (!isBatched) this.outbox?.flush();
  }

  /**
   * Reports a failure for an assignment that cannot be started. It was never sent to the host, so
   * the worker's state does not change.
   */
  private refuse(worker: number, { item, token }: Assignment, reason: string): void {
    if (this.isHostGone) return;
    this.deliver(refusedResult({ worker, item, token }, reason));
    if (this.idle.has(worker)) this.noteReady(worker);
  }

  kill({ item, token }: Pick<Assignment, 'item' | 'token'>): void {
    if (this.isHostGone) return;
    const { killGraceMs: graceMs } = this.commands;
    this.outbox?.send({ schema: 'flockstep-worker-kill-v1', lease: `${item} ${token}`, graceMs });
  }

  releaseQueued(): void {
    if (this.isHostGone || this.assigned.every(({ length }) => length <= 1)) return;
    this.outbox?.send({ schema: 'flockstep-worker-release-v1' });
    this.outbox?.flush();
  }

  killAll(): void {
    this.resources?.cancel();
    if (this.isHostGone) return;
    const { killGraceMs: graceMs } = this.commands;
    this.outbox?.send({ schema: 'flockstep-worker-kill-v1', graceMs });
    const beingKilled = new Set(this.assigned.flat());
    const boundMs = graceMs + KILL_ANSWER_MS_MAX;
    this.expectReplyWithin(boundMs, () => {
      const workers = this.assigned.flatMap((assigned, index) =>
        assigned.some((each) => beingKilled.has(each)) ? [index + 1] : [],
      );
      if (workers.length === 0) return;
      const noun = workers.length === 1 ? 'worker' : 'workers';
      this.fail(
        `the commands on ${noun} ${workers.join(', ')} could not be ` +
          `killed within ${boundMs / 1000} s and may still be running; check this host with ps`,
      );
    });
  }

  permitRunning(forMs: number): void {
    const untilMs = Math.max(0, Math.floor(monotonicMs() + forMs));
    const stepMs = Math.min(PERMIT_STEP_MS_MAX, PERMIT_STEP_FRACTION * forMs);
    if (Math.abs(untilMs - (this.permittedUntilMs ?? -Infinity)) < stepMs) return;
    this.permittedUntilMs = untilMs;
    this.sendPermit();
  }

  handOver(events: WorkerEvents, logPath?: string): void {
    this.events = events;
    if (this.deathReason !== null) return events.died(this.deathReason);
    if (logPath !== undefined)
      this.outbox?.send({ schema: 'flockstep-worker-log-v1', path: logPath });
    for (const worker of this.idle) this.announce(worker);
  }

  private sendPermit(): void {
    const { permittedUntilMs: untilMs } = this;
    if (untilMs === null || this.isHostGone) return;
    const isOutage = outages.sinceLastMs === 0;
    this.outbox?.send({ schema: 'flockstep-worker-permit-v1', untilMs, isOutage });
    // Send it now, because the master's next file operation may block the event loop.
    this.outbox?.flush();
  }

  /** Calls `check` after `boundMs`, unless the host is gone by then. */
  private expectReplyWithin(boundMs: number, check: () => void): void {
    const { signal } = this.hostDeadlines;
    void this.clock.sleep(boundMs, signal).then(() => signal.aborted || check());
  }

  /**
   * Stops the workers. Whatever the outcome, the host and all process groups of this pool are gone
   * afterwards.
   */
  shutdown(options: { seed: string; graceMs: number }): Promise<ShutdownOutcome> {
    this.shutdownResult ??= this.runShutdown(options);
    return this.shutdownResult;
  }

  private async runShutdown(options: { seed: string; graceMs: number }): Promise<ShutdownOutcome> {
    this.resources?.cancel();
    if (this.onSetupResult !== null) this.killAll();
    const startedAt = this.clock.now();
    // If no worker has become ready yet, no command can be running, so there are no workers to
    // stop.
    const workers = this.startsOnDemand && this.unstarted.size === this.size ? 0 : this.size;
    this.applyShutdownStep(
      startShutdown({ ...options, workers, ready: new Set(this.idle) }, startedAt),
    );
    if (this.isHostGone || this.host === null) this.advanceShutdown({ kind: 'gone' });
    this.outbox?.flush();
    // Let the event loop deliver messages that have already arrived. With a grace period of 0, this
    // is their only chance.
    await new Promise((resolve) => setImmediate(resolve));
    const timer = this.pollShutdownDeadline(startedAt + options.graceMs);
    await this.shutdownEnded.promise;
    clearInterval(timer);
    const outcome = shutdownOutcome(this.shutdownState as ShutdownState, this.clock.now());
    await this.endHost(outcome.clean);
    await this.resources?.close();
    return outcome;
  }

  /**
   * Checks periodically whether the shutdown deadline has passed. A single timeout would not do,
   * because a file server outage postpones the deadline.
   */
  private pollShutdownDeadline(deadlineMs: number): NodeJS.Timeout {
    const poll = (): void => {
      if (this.clock.now() >= deadlineMs) this.advanceShutdown({ kind: 'poll' });
    };
    poll();
    return setInterval(poll, Math.min(POLL_MS_MAX, Math.max(1, deadlineMs - this.clock.now())));
  }

  private spawnHost(): void {
    const configuration: HostConfiguration = {
      workers: this.size,
      logPath: this.options.logPath,
      mark: this.mark,
      withheld: {
        ...helperEnvironment(process.env).withheld,
        ...rawVariables(),
        ...Object.fromEntries((this.options.unsetVariables ?? []).map((name) => [name, null])),
      },
      commands: this.commands,
      guard: this.options.guard,
    };
    const { spare, hostProgram } = this.options;
    const host = spare?.take() ?? startHostProcess(hostProgram);
    this.host = host;
    // `host.ended` resolves only after the pipe from the host has been read to its end, so results
    // that the host sent before a crash are still delivered.
    void host.ended.then(({ status, signal, startError }) => {
      if (startError !== null)
        return this.fail(`cannot start ${HOST_DESCRIPTION}: ${messageOf(startError)}`);
      const { cause, trace } = parseCrashOutput(host.stderrTail);
      if (status !== 0 && signal !== 'SIGKILL' && trace.length > 1) this.options.onCrash?.(trace);
      this.fail(
        `${HOST_DESCRIPTION} exited (${signal ?? `status ${status}`})${cause && `: ${cause}`}`,
      );
    });
    // Close our end of the host's standard error, which a process that the host left behind could
    // otherwise keep open.
    void host.exited.then(() => host.process.stderr?.destroy());
    // If spawning failed with EMFILE or ENFILE, Node has created no pipes.
    if (host.process.stdio === undefined) return;
    const pipe = host.process.stdio[3] as Socket;
    pipe.write(`${JSON.stringify(configuration)}\n`);
    this.outbox = new MessageBatcher(pipe);
    this.sendPermit();
    const splitter = new LineSplitter((line) => this.receive(line));
    pipe.on('data', (chunk: Buffer) => splitter.push(chunk));
    pipe.on('error', () => this.advanceShutdown({ kind: 'communication-error' }));
  }

  private receive(line: string | null): void {
    const parsed = line === null ? null : parseFromHost(line);
    if (parsed?.ok === true) return this.handle(parsed.message);
    this.quarantinedMessages++;
    const reason = parsed === null ? 'the message is too long' : parsed.reason;
    this.options.onNotice(
      'quarantined',
      `internal error: ${HOST_DESCRIPTION} sent an invalid message (${reason}); ` +
        'please report this bug',
    );
    if (parsed?.schema === 'flockstep-worker-stop-ack-v1')
      this.advanceShutdown({ kind: 'ack', source: parsed.worker ?? 0, ack: null });
    else
      this.fail(
        `this master stopped after an internal error: ${HOST_DESCRIPTION} sent ` +
          `a malformed message (${reason})`,
      );
  }

  private handle(message: FromHost): void {
    switch (message.schema) {
      case 'flockstep-worker-ready-v1':
        if (message.worker > this.size)
          return this.fail(
            `this master stopped after an internal error: ${HOST_DESCRIPTION} referred to ` +
              'an unknown worker',
          );
        // Ignore a stale READY: an assignment was sent while it was in transit, so the worker is
        // busy again.
        if (this.assigned[message.worker - 1]?.length !== 0) return;
        return this.noteReady(message.worker);
      case 'flockstep-worker-started-v1':
        this.groups.set(`${message.item} ${message.token}`, message.pid);
        return this.turns?.end(message);
      case 'flockstep-worker-result-v1':
        return this.deliver(message);
      case 'flockstep-worker-stop-ack-v1':
        this.advanceShutdown({ kind: 'ack', source: message.worker, ack: message });
        return;
      case 'flockstep-worker-outage-v1':
        return outages.report(this, message.slowCall ?? null);
      case 'flockstep-worker-notice-v1':
        // A hung call is normally reported through `died`. That is not called during a shutdown, so
        // send a notice instead.
        if (message.kind !== 'call-hung' || this.shutdownState !== null)
          this.options.onNotice(message.kind, message.text);
        return message.kind === 'call-hung' ? this.fail(message.text) : undefined;
      default:
        assertNever(message, 'message');
    }
  }

  private noteReady(worker: number): void {
    this.idle.add(worker);
    this.advanceShutdown({ kind: 'ready', worker });
    if (this.shutdownState !== null) return;
    this.announce(worker);
    if (!this.unstarted.delete(worker) || this.unstarted.size > 0) return;
    this.starting?.resolve();
    this.starting = null;
  }

  /** Reports an idle worker to the master as ready, unless it is still waiting for resources. */
  private announce(worker: number): void {
    if (this.isHostGone || this.shutdownState !== null) return;
    if (this.resources?.admits(worker) === false) return void this.unadmitted.add(worker);
    this.unadmitted.delete(worker);
    this.events?.ready(worker);
  }

  /**
   * Takes an idle worker out of service, so that its CPUs can be released. Returns false if the
   * master is about to use it.
   */
  private recall(worker: number): boolean {
    if (this.events?.recall?.(worker) !== true) return false;
    this.unadmitted.add(worker);
    return true;
  }

  /**
   * Removes a finished assignment from the pool's records, and passes its result on. During a
   * shutdown, a result that the master rejects makes the shutdown unclean instead of throwing.
   */
  private deliver(result: CommandResult): void {
    const { worker, item, token } = result;
    this.groups.delete(`${item} ${token}`);
    this.turns?.end(result);
    const assigned = this.assigned[worker - 1] ?? [];
    const index = assigned.findIndex((each) => each.item === item && each.token === token);
    if (index >= 0) assigned.splice(index, 1);
    const isShuttingDown = this.shutdownState !== null;
    // The outcome of the shutdown has been reported, so the caller expects no more results.
    if (this.shutdownState?.ended === true) return;
    let accepted = true;
    try {
      this.report(result);
    } catch (error) {
      if (!isShuttingDown || isProgrammingError(error)) throw error;
      accepted = false;
      this.options.onNotice('result-refused', messageOf(error));
    }
    this.advanceShutdown({ kind: 'result', worker, accepted });
  }

  private report(result: CommandResult): void {
    const { onSetupResult } = this;
    this.onSetupResult = null;
    if (onSetupResult !== null) return onSetupResult(result);
    this.resources?.release(result);
    const isKilled = (result.signal === 'SIGKILL' || result.exitStatus === 137) && !result.timedOut;
    const lackedMemory = isKilled && this.memoryKills.isRecent;
    this.events?.result(lackedMemory ? { ...result, lackedMemory } : result);
  }

  /** Passes an event to the shutdown state machine. Does nothing before the shutdown has begun. */
  private advanceShutdown(event: ShutdownEvent): void {
    if (this.shutdownState === null) return;
    this.applyShutdownStep(stepShutdown(this.shutdownState, event, this.clock.now()));
  }

  private applyShutdownStep(step: ShutdownStep): void {
    this.shutdownState = step.state;
    for (const effect of step.effects) {
      if (effect.kind === 'end') this.shutdownEnded.resolve();
      else {
        const { worker, token } = effect;
        this.outbox?.send({ schema: 'flockstep-worker-stop-v1', worker, token });
      }
    }
  }

  private async endHost(clean: boolean): Promise<void> {
    const host = this.host;
    if (host === null || this.isHostGone) return;
    // Closing the pipe makes the host end its commands and exit. After a clean shutdown it has
    // none.
    (host.process.stdio?.[3] as Socket | undefined)?.end();
    host.setDeadline(EXIT_MS_MAX + (clean ? 0 : this.commands.killGraceMs), KILLED_MS_MAX);
    const { timedOut, signal } = await host.ended;
    const { cause } = parseCrashOutput(host.stderrTail);
    if ((timedOut || signal === 'SIGKILL') && cause !== '')
      this.options.onNotice(
        'log-failed',
        `the flockstep process that writes this master's log did not exit cleanly (${cause}), ` +
          'so `flockstep logs` may lack the last output; results are stored separately',
      );
  }

  /** Kills the host, if it still runs, and every process that it started. */
  private fail(reason: string): void {
    if (this.isHostGone) return;
    this.isHostGone = true;
    this.deathReason = reason;
    outages.abandon(this);
    this.hostDeadlines.abort('gone');
    this.host?.signal('SIGKILL');
    for (const group of this.groups.values()) killCommand(group);
    // Also kill any commands whose start was never reported. There can be none if every worker has
    // acknowledged the stop.
    if (this.hostPid !== null && !this.areAllWorkersStopped()) this.killMarkedProcesses();
    this.groups.clear();
    this.idle.clear();
    if (this.shutdownState !== null) this.advanceShutdown({ kind: 'gone' });
    else if (this.starting !== null) this.starting.reject(new FlockstepError('E_CONTROL', reason));
    else this.events?.died(reason);
  }

  private areAllWorkersStopped(): boolean {
    return this.shutdownState?.phases.every((phase) => phase === 'stopped') ?? false;
  }

  private killMarkedProcesses(): void {
    killMarked(this.mark);
    // Search again shortly, because a child that is between fork and exec does not have the mark in
    // its environment yet.
    setTimeout(() => killMarked(this.mark), 100);
  }
}
