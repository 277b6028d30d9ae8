/**
 * The worker pool of one simulated master. A command is a JavaScript function that receives the
 * input's bytes and the assignment (the item and command line), and returns its outcome and its
 * duration in virtual time.
 *
 * Each worker repeatedly reports that it is ready, receives an assignment and returns a result. It
 * acknowledges a shutdown request once it is idle. The fault plan can kill the worker host (the
 * process that runs the commands), hang a command, deliver a result twice, or make a worker ignore
 * the shutdown request.
 */
import { invariant } from '../../base/errors/assert.ts';
import { streamDigestOf } from '../../library/agent/completion.ts';
import { RESULT_TAIL_BYTES, STDOUT_KEPT_BYTES } from '../../base/records/limits.ts';
import type {
  Assignment,
  CommandResult,
  ShutdownOutcome,
  WorkerEvents,
  WorkerPool,
} from '../../base/ports/workers.ts';
import type { ProcessContext } from './context.ts';
import type { Timer } from './scheduler.ts';

/** The outcome of a simulated command. */
export interface SimulatedExecution {
  readonly stdout?: Uint8Array | string;
  readonly stderr?: Uint8Array | string;
  /** The files to write into {out}, by relative name. */
  readonly files?: Readonly<Record<string, Uint8Array | string>>;
  /** Default: 0. */
  readonly exitStatus?: number;
  /** The signal that ends the command, instead of an exit status. */
  readonly signal?: string;
  /** Default: 1. With Infinity, the command never ends. */
  readonly durationMs?: number;
  /**
   * The memory in use when `durationMs` has elapsed. If this exceeds the assignment's memory limit,
   * the command is reported as killed at that time.
   */
  readonly memoryBytes?: number;
  /** Together with `signal`, indicates that the kernel's OOM killer ended the command. */
  readonly lackedMemory?: true;
  /** If set, the command fails to start, with this message. */
  readonly startError?: string;
}

/**
 * A stand-in for an item's command. It returns the output, files and duration that the command
 * would have.
 */
export type SimulatedCommand = (input: Uint8Array, assignment: Assignment) => SimulatedExecution;

/** File access by host path, as a command would perform it. */
export interface HostFiles {
  read(hostPath: string): Uint8Array | null;
  write(hostPath: string, bytes: Uint8Array): void;
}

interface Worker {
  /** Workers are numbered from 1. */
  readonly index: number;
  /**
   * `down` means that the worker has yet to report that it is ready, at startup or after a result.
   * `stopped` means that it has acknowledged the shutdown request.
   */
  state: 'down' | 'ready' | 'busy' | 'stopped';
  assignment: Assignment | null;
  startedMs: number;
  finishTimer: Timer | null;
}

const toBytes = (content: Uint8Array | string | undefined): Uint8Array =>
  typeof content === 'string' ? Buffer.from(content, 'utf8') : (content ?? new Uint8Array(0));

const headOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.subarray(0, STDOUT_KEPT_BYTES)).toString('base64');

const tailOf = (bytes: Uint8Array): string =>
  Buffer.from(bytes.subarray(-RESULT_TAIL_BYTES)).toString('base64');

/** How long a command takes to exit after it is killed. */
const KILL_MS = 2;
const ACKNOWLEDGE_MS = 1;
const LATE_RESULT_MS = { min: 500, max: 5_000 };

/**
 * The worker pool of one simulated master, which runs a `SimulatedCommand`.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedWorkers implements WorkerPool {
  readonly size: number;
  private readonly context: ProcessContext;
  private readonly command: SimulatedCommand;
  private readonly hostFiles: HostFiles;
  private readonly workers: Worker[];
  private events: WorkerEvents | null = null;
  /** True once the worker host has crashed or shut down. */
  private dead = false;

  constructor(
    context: ProcessContext,
    options: { size: number; command: SimulatedCommand; host: HostFiles },
  ) {
    this.context = context;
    this.size = options.size;
    this.command = options.command;
    this.hostFiles = options.host;
    this.workers = Array.from({ length: options.size }, (_, position) => ({
      index: position + 1,
      state: 'down',
      assignment: null,
      startedMs: 0,
      finishTimer: null,
    }));
  }

  async start(events: WorkerEvents): Promise<void> {
    invariant(this.events === null, 'a worker pool starts once');
    this.events = events;
    await this.context.pass('start workers');
    for (const worker of this.workers) this.after(0, 'worker up', () => this.becomeReady(worker));
    await this.context.pass('workers started');
  }

  assign(index: number, assignment: Assignment): void {
    const worker = this.workers[index - 1];
    invariant(worker !== undefined, `worker ${index} of ${this.size}`);
    invariant(this.dead || worker.state === 'ready', `worker ${index} is ready for an assignment`);
    if (this.dead) return;
    const { faults, scheduler } = this.context;
    worker.state = 'busy';
    worker.assignment = assignment;
    worker.startedMs = scheduler.now;
    const detail = `worker ${index} item ${assignment.item.slice(0, 8)}`;
    if (faults.strikes('workerCrashes', faults.plan.workers.crashes, detail)) {
      this.after(1, 'lost the helper process that runs its commands', () =>
        this.die('simulated crash of the helper process that runs commands'),
      );
      return;
    }
    if (faults.strikes('workerHangs', faults.plan.workers.hangs, detail)) return;
    this.execute(worker, assignment);
  }

  kill({ item, token }: Pick<Assignment, 'item' | 'token'>): void {
    this.killSome((assignment) => assignment.item === item && assignment.token === token);
  }

  handOver(events: WorkerEvents): void {
    this.events = events;
    if (this.dead) return events.died('the helper process that runs commands is gone');
    for (const { index, state } of this.workers) if (state === 'ready') events.ready(index);
  }

  killAll(): void {
    this.killSome(() => true);
  }

  private killSome(shouldKill: (assignment: Assignment) => boolean): void {
    for (const worker of this.workers) {
      const { index, state, assignment } = worker;
      if (state !== 'busy' || assignment === null || !shouldKill(assignment)) continue;
      worker.finishTimer?.cancel();
      worker.finishTimer = this.after(KILL_MS, `killed worker ${index}`, () =>
        this.finish(worker, assignment, { signal: 'SIGTERM' }),
      );
    }
  }

  async shutdown(options: { seed: string; graceMs: number }): Promise<ShutdownOutcome> {
    const { scheduler, faults, owner } = this.context;
    const startedMs = scheduler.now;
    const listening = this.workers.filter(
      ({ index }) =>
        !faults.strikes('workerDeafStops', faults.plan.workers.deafStops, `worker ${index}`),
    );
    for (;;) {
      await scheduler.delay(owner, ACKNOWLEDGE_MS, `stop ${options.seed.slice(0, 8)}`);
      for (const worker of listening)
        if (!this.dead && worker.state !== 'busy') worker.state = 'stopped';
      const elapsedMs = scheduler.now - startedMs;
      const outcome = this.outcome(elapsedMs);
      if (!outcome.clean && elapsedMs < options.graceMs) continue;
      this.end();
      return outcome;
    }
  }

  private execute(worker: Worker, assignment: Assignment): void {
    const { FLOCKSTEP_INPUT: inputPath, FLOCKSTEP_OUT: outPath } = assignment.environment;
    const input = inputPath === undefined ? null : this.hostFiles.read(inputPath);
    if (inputPath !== undefined && input === null) {
      const execution = { exitStatus: 66, stderr: `${inputPath}: no such file\n` };
      worker.finishTimer = this.after(1, `worker ${worker.index} failed`, () =>
        this.finish(worker, assignment, execution),
      );
      return;
    }
    const execution = this.command(input ?? new Uint8Array(0), assignment);
    const durationMs = execution.durationMs ?? 1;
    const timedOut = assignment.timeoutMs > 0 && durationMs > assignment.timeoutMs;
    if (!timedOut && durationMs === Number.POSITIVE_INFINITY) return;
    worker.finishTimer = this.after(
      timedOut ? assignment.timeoutMs + KILL_MS : durationMs,
      `worker ${worker.index} ended`,
      () => {
        if (!timedOut && outPath !== undefined)
          for (const [name, content] of Object.entries(execution.files ?? {}))
            this.hostFiles.write(`${outPath}/${name}`, toBytes(content));
        const ended = timedOut ? { ...execution, signal: 'SIGKILL' } : execution;
        this.finish(worker, assignment, ended, timedOut);
      },
    );
  }

  private finish(
    worker: Worker,
    assignment: Assignment,
    execution: SimulatedExecution,
    timedOut = false,
  ): void {
    if (this.dead || worker.assignment !== assignment) return;
    const { faults, random } = this.context;
    const result = this.resultOf(worker, assignment, execution, timedOut);
    worker.assignment = null;
    worker.finishTimer = null;
    worker.state = 'down';
    this.events?.result(result);
    this.after(0.1, `worker ${worker.index} ready`, () => this.becomeReady(worker));
    const detail = `worker ${worker.index} item ${assignment.item.slice(0, 8)}`;
    if (faults.strikes('workerLateResults', faults.plan.workers.lateResults, detail))
      this.after(random.between(LATE_RESULT_MS), 'result again', () => {
        if (!this.dead) this.events?.result(result);
      });
  }

  private resultOf(
    worker: Worker,
    assignment: Assignment,
    execution: SimulatedExecution,
    timedOut: boolean,
  ): CommandResult {
    const [stdout, stderr] = [toBytes(execution.stdout), toBytes(execution.stderr)];
    const isStarted = execution.startError === undefined;
    const exceedsMemoryLimit =
      !timedOut && (execution.memoryBytes ?? 0) > (assignment.memoryBytes ?? Infinity);
    const signal = isStarted ? (exceedsMemoryLimit ? 'SIGKILL' : (execution.signal ?? null)) : null;
    return {
      worker: worker.index,
      item: assignment.item,
      token: assignment.token,
      exitStatus: isStarted && signal === null ? (execution.exitStatus ?? 0) : null,
      signal,
      timedOut,
      ...(exceedsMemoryLimit && { exceededMemory: true }),
      ...(execution.lackedMemory && { lackedMemory: true }),
      startError: execution.startError ?? null,
      durationMs: Math.round(this.context.scheduler.now - worker.startedMs),
      stdout: streamDigestOf(stdout),
      stderr: streamDigestOf(stderr),
      stdoutBase64: headOf(stdout),
      stderrBase64: headOf(stderr),
      stdoutTailBase64: tailOf(stdout),
      stderrTailBase64: tailOf(stderr),
    };
  }

  private becomeReady(worker: Worker): void {
    if (this.dead || worker.state !== 'down') return;
    worker.state = 'ready';
    this.events?.ready(worker.index);
  }

  private die(reason: string): void {
    if (this.dead) return;
    this.end();
    this.events?.died(reason);
  }

  /** Ends the worker host, and with it all workers and their commands. */
  private end(): void {
    this.dead = true;
    for (const worker of this.workers) worker.finishTimer?.cancel();
  }

  private outcome(elapsedMs: number): ShutdownOutcome {
    const acknowledged: number[] = [];
    const pending: number[] = [];
    for (const { index, state } of this.workers)
      (state === 'stopped' ? acknowledged : pending).push(index);
    return {
      clean: pending.length === 0,
      acknowledged,
      pending,
      quarantinedAcks: 0,
      communicationErrors: this.dead && pending.length > 0 ? 1 : 0,
      elapsedMs: Math.round(elapsedMs),
    };
  }

  private after(delayMs: number, label: string, action: () => void): Timer {
    return this.context.scheduler.schedule(this.context.owner, delayMs, label, action);
  }
}
