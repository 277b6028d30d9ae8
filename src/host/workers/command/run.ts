/**
 * One execution of a command, from its start until its process group is empty.
 *
 * The command's main process is the leader of its own process group (starter.ts). If the leader
 * exits by itself, the remaining processes ("leftovers") get a bounded time to finish and are then
 * killed. On a timeout or a stop, all descendants get TERM, and KILL after the grace period,
 * whether or not the leader has exited by then.
 *
 * A command is "fenced" (suspended) while its master cannot write heartbeats, because another
 * master may take over the item. A "warning" is a signal with which a batch system announces a
 * limit. A command is "interrupted" if an outside signal, rather than the command itself, probably
 * caused its exit.
 *
 * Guarantee: `timedOut` or `isStopped` is set if and only if TERM reached a command that was still
 * running, whatever its exit status. If a command exits by itself, a descendant that has left its
 * group (setsid) survives until this process, the worker host (host-main.ts), exits.
 */
import { boundedText, messageOf } from '../../../base/errors/errors.ts';
import type { AttemptUsage } from '../../../base/records/items/item.ts';
import {
  STARTING_RUN,
  stepRun,
  terminationFlagsOf,
  type RunEvent,
  type RunState,
  type StopCause,
} from '../rules/run.ts';
import { Descendants } from '../../process/descendants.ts';
import { watchMemory } from './memory-watch.ts';
import { isGroupAlive, isChildless, signalBit, signalGroup } from '../../process/process-group.ts';
import { processState } from '../../process/process-table.ts';
import { signalEach, treeOf } from '../../process/process-tree.ts';
import { RunClock, type RunTimer } from './run-clock.ts';
import { createWorkingDirectory, describeStartFailure } from './start-errors.ts';
import type { Starter, StartRequest } from './starter.ts';
import type { CommandOptions } from './options.ts';
import { TimeLimit } from './time-limit.ts';
import { Fence } from './fence.ts';
import { reenterWorkingDirectory } from '../../fs/hangs/working-directory.ts';
import { doublingPauses } from '../../../base/async/waiting.ts';
import { FENCE_DELAY_MS_MAX } from '../../../base/records/timing.ts';

/**
 * How long to wait for a killed group. Only a member in uninterruptible sleep takes noticeable
 * time.
 */
const GROUP_GONE_MS_MAX = 1000;
const POLL_MS = 2;
const POLL_MS_MAX = 50;
/**
 * How long to wait for leftovers that have neither stdout nor stderr open. Most of these are
 * daemons that will never exit, so the wait is short. It is just long enough for a filter that has
 * closed its streams and is about to exit.
 */
const DETACHED_WAIT_MS = 250;
/**
 * The time allowed for an outside signal to reach all processes of the job. An interrupted
 * command's result is held back until this long after the signal, so that the master learns that
 * the job is stopping before it sees the command fail.
 */
const SIGNAL_SPREAD_MS = 1000;
/**
 * The memory sampling interval when there is only a reservation to warn about. The warning is not
 * urgent, and quick commands are never sampled.
 */
const RESERVATION_SAMPLE_MS = 1_000;

/**
 * A failure this soon after a fence is lifted may have been caused by the fence. For example,
 * SIGSTOP makes an NFSv3 lock request fail with EINTR if it is waiting out the server's grace
 * period.
 */
const AFTER_FENCE_MS = 5_000;
/**
 * Before killing leftovers, `killLeftovers` checks for a file server outage. If that check itself
 * takes this long, the server is slow and the leftovers may be waiting for it, so they get more
 * time.
 */
const SLOW_OUTAGE_CHECK_MS = 1_000;

/** The signals with which batch systems announce a limit (frontends/terminal/stop-requests.ts). */
export const WARNING_SIGNALS = ['SIGUSR1', 'SIGUSR2', 'SIGXCPU'] as const;
/**
 * The maximum number of samples that `sampleIgnoredSignals` takes. By then, the command is assumed
 * to have set up its signal handling.
 */
const SAMPLES_MAX = 8;
const WARNING_BITS = WARNING_SIGNALS.reduce((bits, signal) => bits | signalBit(signal), 0);

export interface RunOptions {
  readonly starter: Starter;
  readonly request: StartRequest;
  /** A unique ID in the command's environment, used to find its descendants. */
  readonly mark: string;
  /**
   * If true, the command is fenced from the outset, and does not start until `resume` is called.
   */
  readonly isFenced?: boolean;
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  /**
   * Checks for a file server outage before the command or its leftovers are killed for taking too
   * long.
   */
  readonly checkForOutage?: () => Promise<boolean>;
  /** Above this resident memory, the command and its descendants are killed. */
  readonly memoryBytes?: number | undefined;
  /**
   * A memory reservation, used only if `memoryBytes` is not set. `onAbove` is called once if the
   * resident memory exceeds `bytes`.
   */
  readonly reserved?: { readonly bytes: number; readonly onAbove: (bytes: number) => void };
  readonly commands: CommandOptions;
  readonly onStart: (pid: number) => void;
  readonly onEnd: (end: CommandOutcome) => void;
}

export interface CommandOutcome {
  readonly exitStatus: number | null;
  readonly signal: string | null;
  readonly timedOut: boolean;
  readonly exceededMemory: boolean;
  /** True if flockstep terminated the command because it was told to stop it. */
  readonly isStopped: boolean;
  /** A signal that a launcher or user sent to the processes of the job while the command ran. */
  readonly interruptedBy: string | null;
  /**
   * True if leftovers were still running when their time was up, and were killed or had their
   * output streams closed.
   */
  readonly leftoversKilled: boolean;
  /**
   * True if the command was fenced and never got its permit back, but may have written all the same.
   * See `CommandResult`.
   */
  readonly mayWriteLate: boolean;
  readonly mayHaveSurvivors: boolean;
  /** How long the leader was fenced before it continued. */
  readonly suspendedMs: number;
  /** Both pipes were read to their end. */
  readonly isOutputClosed: boolean;
  readonly startError: string | null;
  /** The running time of the leader. */
  readonly durationMs: number;
  /**
   * The resource usage. Null if it is unknown, or may be incomplete because the leader did not wait
   * for all its children.
   */
  readonly usage: AttemptUsage | null;
}

type Interruption = { readonly signal: string; readonly at: number };

export class CommandRun {
  /** The id of the process group, or null until the command has started. */
  private pid: number | null = null;
  private readonly clock = new RunClock();
  private readonly startedAt = this.clock.now();
  private readonly descendants: Descendants;
  private readonly options: RunOptions;
  private state: RunState = STARTING_RUN;
  /** How the leader ended, or null until it has. */
  private leader: { exitStatus: number | null; signal: string | null } | null = null;
  private startError: string | null = null;
  private durationMs = 0;
  private usage: AttemptUsage | null = null;
  /**
   * Set if processes other than the leader were signalled. The leader may not have reaped them, so
   * its usage figures may omit them.
   */
  private isUsagePartial = false;
  private timeLimit: TimeLimit | undefined;
  /** Set while another master may be running the same item. */
  private activeFence: Fence | null = null;
  /** When the current fence began, or null if the leader was not running at the time. */
  private fencedAtMs: number | null = null;
  /** True if the command may have run between a takeover and the start of its latest fence. */
  private wasFencedLate = false;
  /** Set when a fenced command is terminated. See `CommandOutcome`. */
  private mayWriteLate = false;
  /** True if a process of such a command needed KILL, even though the leader may have exited. */
  private hasOutlivedTerm = false;
  private suspendedMs = 0;
  /** When the command last resumed from a fence that may have interrupted a system call. */
  private disturbedAtMs = Number.NEGATIVE_INFINITY;
  private stopMemoryWatch: (() => void) | undefined;
  private interruption: Interruption | null = null;
  /**
   * The latest warning signal. If the command ends within `lastsMs` of it, the command counts as
   * interrupted by that signal.
   */
  private warning: (Interruption & { readonly lastsMs: number }) | null = null;
  /**
   * Periodic samples of which warning signals the leader was ignoring, as bit masks, oldest first.
   * See `noteWarning`.
   */
  private readonly ignoredSamples: number[] = [];
  private killTimer: RunTimer | undefined;
  /** An empty group gets no further signal, because its id may be reused. */
  private isGroupEmpty = false;
  private isOutputClosed = false;

  constructor(options: RunOptions) {
    this.options = options;
    this.descendants = new Descendants(options.mark, () => {
      this.signal(0);
      return this.isGroupEmpty ? null : this.pid;
    });
    if (options.isFenced === true) this.fence();
    const { directory } = options.request;
    if (directory === undefined) this.start();
    else
      createWorkingDirectory(directory).then(
        () => this.start(),
        (error: unknown) => this.failToStart(messageOf(error)),
      );
  }

  private start(): void {
    const { starter, request } = this.options;
    if (this.activeFence !== null) return this.startAfterFence();
    reenterWorkingDirectory();
    starter.start(request, {
      started: (pid) => this.handleStart(pid),
      failed: (error) => this.failToStart(describeStartFailure(request, error)),
      ended: (exitStatus, signal, mayHaveLeftovers, usage) => {
        this.usage = mayHaveLeftovers ? null : (usage ?? null);
        this.handleLeaderExit(exitStatus, signal, mayHaveLeftovers);
        this.awaitLeftovers({ outputMs: 0, detachedMs: 0 });
      },
      returned: (exitStatus, usage) => {
        this.usage = usage;
        this.isOutputClosed = true;
        this.handleLeaderExit(exitStatus, null, false);
        this.end();
      },
      isBeingEnded: () => this.state.termination !== null,
      setTimed: (isTimed) => this.setTimed(isTimed),
    });
  }

  /**
   * Postpones the start of a fenced command. The clock is paused, so the timer fires only once the
   * fence is lifted.
   */
  private startAfterFence(): void {
    if (this.state.termination === null) this.clock.after(0, () => this.start());
    else this.failToStart('stopped during a file server outage');
  }

  private applyEvent(event: RunEvent): void {
    this.state = stepRun(this.state, event);
  }

  private get hasEnded(): boolean {
    return this.state.phase === 'ended';
  }

  /** Restarts the timeout from zero, or cancels it if `isTimed` is false. */
  private setTimed(isTimed: boolean): void {
    const { timeoutMs, checkForOutage } = this.options;
    const { killGraceMs } = this.options.commands;
    this.timeLimit?.cancel();
    if (!isTimed || timeoutMs <= 0) return;
    const onExceeded = (): void => this.terminate(killGraceMs, 'timeout');
    this.timeLimit = new TimeLimit({ clock: this.clock, timeoutMs, checkForOutage, onExceeded });
  }

  /**
   * Tells the time limit that the master has written a heartbeat, and whether a file server outage
   * preceded it.
   */
  noteHeartbeat(wasOutage: boolean): void {
    this.timeLimit?.noteHeartbeat(wasOutage);
  }

  /**
   * Handles the start of the leader. It is called again with a new pid if a persistent worker
   * process (resident-starter.ts) had to be replaced before it could run the command.
   */
  private handleStart(pid: number): void {
    const { memoryBytes, reserved, onStart } = this.options;
    const isReplacement = this.pid !== null;
    this.pid = pid;
    if (!isReplacement) this.applyEvent({ kind: 'started' });
    onStart(pid);
    if (this.clock.isPaused) this.descendants.suspend();
    const { termination } = this.state;
    // `terminate` was called before the command had started.
    if (termination !== null) this.sendTermination(termination.signal);
    if (isReplacement) return;
    this.setTimed(true);
    const limitBytes = memoryBytes ?? reserved?.bytes;
    if (limitBytes === undefined) return;
    this.stopMemoryWatch = watchMemory({
      limitBytes,
      sets: () => [this.descendants.sample()],
      ...(memoryBytes === undefined && { fixedPauseMs: RESERVATION_SAMPLE_MS }),
      onAbove: (pids, bytes) => {
        if (memoryBytes !== undefined) return this.killAboveMemory(pids);
        this.stopMemoryWatch?.();
        reserved?.onAbove(bytes);
      },
    });
  }

  /**
   * Kills a command that has exceeded its memory limit. There is no grace period, because the
   * command would keep allocating during it.
   */
  private killAboveMemory(sampled: readonly number[]): void {
    const monitors = this.descendants.listMonitors();
    const pids = sampled.filter((pid) => !monitors.includes(pid));
    // Stop the processes so that they cannot fork, then list them again to include children created
    // since the sample.
    signalEach(pids, 'SIGSTOP');
    const all = treeOf(...pids);
    this.terminate(0, 'memory');
    signalEach(all, 'SIGKILL');
  }

  /**
   * Sends TERM now and KILL after the grace period. A later call can only bring the KILL forward.
   */
  terminate(graceMs: number, cause: StopCause = 'stop'): void {
    const { activeFence } = this;
    if (activeFence !== null && (this.pid === null || cause === 'memory'))
      return this.killFenced(cause);
    if (activeFence !== null)
      this.mayWriteLate = this.wasFencedLate || activeFence.mayWriteLate || this.survivesTerm();
    const before = this.state.termination;
    this.applyEvent({ kind: 'terminate', cause, killAtMs: this.clock.now() + graceMs });
    if (this.state.termination === before) return;
    if (before === null) this.sendTermination(cause === 'memory' ? 'SIGKILL' : 'SIGTERM');
    this.clock.cancel(this.killTimer);
    this.killTimer = this.clock.after(graceMs, () => {
      this.hasOutlivedTerm = this.mayWriteLate;
      this.kill();
    });
    // A fenced command must run to handle TERM. A client such as `docker run` passes that
    // signal on, whereas KILL would leave its work running. A process without a handler dies before
    // it executes anything [P-332].
    if (activeFence !== null) this.resume();
  }

  private survivesTerm(): boolean {
    return this.descendants.sample().some((pid) => {
      const { caughtSignals = 0, ignoredSignals = 0, blockedSignals = 0 } = processState(pid) ?? {};
      return ((caughtSignals | ignoredSignals | blockedSignals) & signalBit('SIGTERM')) !== 0;
    });
  }

  /** Kills a fenced command that has not started, or has already had its chance to exit. */
  private killFenced(cause: StopCause): void {
    const isFirst = this.state.termination === null;
    this.applyEvent({ kind: 'terminate', cause, killAtMs: this.clock.now() });
    if (isFirst) this.sendTermination('SIGKILL');
    this.kill();
    this.clock.resume();
  }

  /**
   * Suspends the command, like `suspend`, and keeps track of whether it can still write (`Fence`).
   * `overdueMs` is the time since the permit expired, in which the whole job was probably suspended.
   */
  fence(overdueMs = 0): void {
    if (this.activeFence !== null || this.hasEnded) return;
    this.fencedAtMs = this.pid === null ? null : performance.now() - overdueMs;
    this.wasFencedLate = overdueMs > FENCE_DELAY_MS_MAX;
    this.activeFence = new Fence({
      signalGroup: (signal) => this.signal(signal),
      processes: () => (this.pid === null ? null : this.descendants.sample()),
    });
    this.clock.pause();
    // Deferred until every command's process group has been stopped, because scanning /proc can
    // itself block on the file server.
    setImmediate(() => {
      if (this.activeFence === null || this.hasEnded) return;
      if (this.state.termination !== null) this.killFenced('stop');
      else if (this.pid !== null) this.descendants.suspend();
    });
  }

  /** Until `resume`, the command does not run, and no time counts towards its limits. */
  suspend(): void {
    if (this.clock.isPaused) return;
    this.clock.pause();
    if (this.pid !== null) this.descendants.suspend();
  }

  resume(): void {
    if (this.fencedAtMs !== null && this.leader === null)
      this.suspendedMs += performance.now() - this.fencedAtMs;
    this.fencedAtMs = null;
    if (this.activeFence?.mayWriteLate === true) this.disturbedAtMs = performance.now();
    this.descendants.resume();
    this.activeFence?.lift();
    this.activeFence = null;
    this.clock.resume();
  }

  /**
   * Records that a launcher has signalled the processes of the job, and so probably this command
   * too.
   */
  noteSignal(signal: string): void {
    if (!this.hasEnded) this.interruption ??= { signal, at: performance.now() };
  }

  /**
   * Records that the batch system has sent a warning signal, and decides how it affects this
   * command's result. `catchingGroups` are the process groups that have a handler for the signal.
   *
   * A handler may make the command exit early with status 0, so if there is one, any exit within
   * `lastsMs` counts as an interruption. A command that has no handler and keeps running has
   * ignored or never received the signal, so its result is valid.
   */
  noteWarning(signal: string, catchingGroups: ReadonlySet<number>, lastsMs = Infinity): void {
    if (this.pid === null || this.state.phase !== 'running') return this.noteSignal(signal);
    // `catchingGroups` misses a handler that has already run and set the signal to SIG_IGN. To
    // detect that case, check whether the command now ignores a warning signal that it did not
    // ignore before. `ignoredSamples` records what it ignored earlier. Use the second newest
    // sample, because the newest may have been taken after the handler ran.
    const isNewlyIgnored = (this.ignoredSignals() & ~(this.ignoredSamples.at(-2) ?? 0)) !== 0;
    const isHandled = isNewlyIgnored || catchingGroups.has(this.pid);
    if (isHandled && lastsMs === Infinity) return this.noteSignal(signal);
    const handledMs = isHandled ? lastsMs : 0;
    this.warning = { signal, at: performance.now(), lastsMs: SIGNAL_SPREAD_MS + handledMs };
  }

  /**
   * Call this periodically. It gives `noteWarning` a baseline of the signals that the command was
   * already ignoring.
   */
  sampleIgnoredSignals(): void {
    if (this.ignoredSamples.length < SAMPLES_MAX) this.ignoredSamples.push(this.ignoredSignals());
  }

  private ignoredSignals(): number {
    return this.pid === null ? 0 : (processState(this.pid)?.ignoredSignals ?? 0) & WARNING_BITS;
  }

  /** Sends a terminating signal to the group and to the descendants that have left it. */
  private sendTermination(signal: NodeJS.Signals): void {
    if (this.pid === null) return;
    // The command may already have exited without the exit being reported yet.
    const hasMembers = this.hasMembers();
    this.applyEvent({ kind: 'signalled', hasMembers });
    this.isUsagePartial = hasMembers && !isChildless(this.pid);
    // Find the descendants before signalling the group, because some can be traced only through a
    // parent that the signal will kill.
    if (this.descendants.signalOutsideGroup(signal)) this.isUsagePartial = true;
    this.signal(signal);
  }

  /** Whether flockstep is terminating the command itself, rather than only its leftovers. */
  private get isTerminatingCommand(): boolean {
    const { termination } = this.state;
    return this.pid !== null && termination !== null && termination.cause !== 'leftovers';
  }

  private kill(): void {
    this.applyEvent({ kind: 'grace-over' });
    if (this.hasEnded) return;
    if (this.isTerminatingCommand) this.descendants.signalOutsideGroup('SIGKILL');
    this.signal('SIGKILL');
  }

  /** Signals the process group, and notes if it is empty. Signal 0 only makes that check. */
  private signal(signal: NodeJS.Signals | 0): void {
    if (this.pid !== null && !this.isGroupEmpty) this.isGroupEmpty = !signalGroup(this.pid, signal);
  }

  private hasMembers(): boolean {
    this.signal(0);
    return this.pid !== null && !this.isGroupEmpty && isGroupAlive(this.pid);
  }

  private failToStart(reason: string): void {
    this.startError = boundedText(reason);
    this.applyEvent({ kind: 'leader-ended' });
    this.awaitLeftovers({ outputMs: 0, detachedMs: 0 });
  }

  /** `mayHaveLeftovers` is false if the leader's process group is known to be empty. */
  private handleLeaderExit(
    exitStatus: number | null,
    signal: string | null,
    mayHaveLeftovers: boolean,
  ): void {
    this.leader = { exitStatus, signal };
    this.durationMs = this.clock.now() - this.startedAt;
    if (this.warning !== null && performance.now() < this.warning.at + this.warning.lastsMs)
      this.interruption ??= this.warning;
    if (
      exitStatus !== 0 &&
      performance.now() - this.disturbedAtMs < AFTER_FENCE_MS &&
      this.state.termination === null
    )
      this.interruption ??= { signal: 'SIGSTOP', at: this.disturbedAtMs };
    this.timeLimit?.cancel();
    if (!mayHaveLeftovers) this.isGroupEmpty = true;
    this.applyEvent({ kind: 'leader-ended' });
  }

  /**
   * Polls until the leftovers have exited or their time is up. `waited` is the time spent so far
   * while they held an output stream open (`outputMs`) and while they held none (`detachedMs`).
   */
  private awaitLeftovers(
    waited: { outputMs: number; detachedMs: number },
    nextPauseMs = doublingPauses(POLL_MS, POLL_MS_MAX),
  ): void {
    const { request, commands } = this.options;
    const pipes = [request.stdout, request.stderr];
    // While output backpressure blocks the leftovers, the time does not count against them.
    const isBlocked = waited.outputMs > 0 && pipes.some((pipe) => pipe.isPaused);
    const held = isBlocked ? pipes : pipes.filter((pipe) => pipe.finish() === 'held');
    this.isOutputClosed = held.length === 0;
    if (this.state.termination !== null) {
      if (!this.isOutputClosed) this.applyEvent({ kind: 'output-held' });
      for (const pipe of held) pipe.listen();
      return this.awaitGroup();
    }
    if (this.isOutputClosed && !this.hasMembers()) return this.awaitGroup();
    const isOverdue = this.isOutputClosed
      ? waited.detachedMs >= DETACHED_WAIT_MS
      : waited.outputMs >= commands.leftoverWaitMs;
    if (isOverdue) return void this.killLeftovers();
    this.signal(0);
    const pauseMs = nextPauseMs();
    if (!isBlocked) {
      waited[this.isOutputClosed ? 'detachedMs' : 'outputMs'] += pauseMs;
      for (const pipe of held) pipe.listen();
    }
    this.clock.after(pauseMs, () => this.awaitLeftovers(waited, nextPauseMs));
  }

  /**
   * Kills the leftovers, unless there is an outage: a filter that is still writing the command's
   * output may just be blocked on the file server.
   */
  private async killLeftovers(): Promise<void> {
    const askedAtMs = performance.now();
    const isOutage = await this.options.checkForOutage?.();
    if (isOutage === true || performance.now() - askedAtMs >= SLOW_OUTAGE_CHECK_MS)
      return this.awaitLeftovers({ outputMs: 0, detachedMs: 0 });
    this.applyEvent({ kind: 'leftovers-overdue', nowMs: this.clock.now() });
    this.kill();
    this.awaitGroup();
  }

  /**
   * Ends the run. If the command is being terminated, first waits a bounded time for its processes
   * to exit.
   */
  private awaitGroup(nextPauseMs = doublingPauses(POLL_MS, POLL_MS_MAX)): void {
    const { termination } = this.state;
    const mayWait =
      termination !== null &&
      (this.clock.now() < termination.killAtMs + GROUP_GONE_MS_MAX ||
        this.descendants.sparesMonitors);
    if (
      mayWait &&
      (this.hasMembers() || (this.isTerminatingCommand && this.descendants.isAnyAlive))
    ) {
      // A process outside the group may have started another just before the KILL.
      if (termination.signal === 'SIGKILL') this.kill();
      return void this.clock.after(nextPauseMs(), () => this.awaitGroup(nextPauseMs));
    }
    // Kills any member that the scan of /proc has missed.
    this.kill();
    this.end();
  }

  private end(): void {
    if (this.hasEnded) return;
    this.applyEvent({ kind: 'ended' });
    this.timeLimit?.cancel();
    this.clock.cancel(this.killTimer);
    // Resume any surviving processes now, because nothing will resume them later.
    this.descendants.resume();
    this.activeFence?.lift();
    this.stopMemoryWatch?.();
    const end: CommandOutcome = {
      exitStatus: this.leader?.exitStatus ?? null,
      signal: this.leader?.signal ?? null,
      ...terminationFlagsOf(this.state),
      ...(this.hasOutlivedTerm && { leftoversKilled: true }),
      interruptedBy: this.interruption?.signal ?? null,
      mayHaveSurvivors: this.descendants.mayHaveSurvivors,
      mayWriteLate: this.mayWriteLate || (this.pid !== null && this.activeFence !== null),
      suspendedMs: Math.round(this.suspendedMs),
      isOutputClosed: this.isOutputClosed,
      startError: this.startError,
      durationMs: this.durationMs,
      usage: this.isUsagePartial || this.interruption !== null ? null : this.usage,
    };
    if (this.interruption === null || end.isStopped) return this.options.onEnd(end);
    const delayMs = this.interruption.at + SIGNAL_SPREAD_MS - performance.now();
    setTimeout(() => this.options.onEnd(end), Math.max(0, delayMs));
  }
}
