/**
 * Turns signals into stop requests. The first request drains the master: it starts no more
 * commands, but lets running ones finish. The second terminates the commands immediately. A master
 * that `run` started also drains when that `run` is gone, so that closing the terminal leaves no
 * work running.
 *
 * TERM, INT and HUP normally count as one request each. There are two exceptions for the first
 * TERM:
 * - A batch system ends a job with TERM, followed shortly by KILL, often without signalling the
 *   commands. If `EnclosingJob.isEnding` detects this, this module issues the second request
 *   itself.
 * - With --shutdown-grace, TERM counts as both requests, so that the commands have as long as
 *   possible to write a checkpoint before a KILL. This does not apply if the TERM is only the batch
 *   system's advance warning of the time limit.
 *
 * USR2 and XCPU are warnings: they drain the master, but never count as the second request. LSF
 * sends USR2 ten minutes before it kills a job (bsub -W), and Grid Engine sends it before a kill
 * under `qsub -notify`. Both send XCPU at a CPU time limit (bsub -c; s_cpu in queue_conf(5)), and
 * the kernel repeats it every second (setrlimit(2)).
 *
 * ALRM counts as both requests. Flux sends it at the time limit, and kills the job soon after.
 *
 * USR1 is ignored, unless the batch system uses it as a warning.
 */
import type { EnclosingJob, TermContext } from '../../jobs/batch/batch-system.ts';
import { ENCLOSING_JOBS } from '../../jobs/batch/systems/enclosing.ts';
import { TimeUp } from '../../coordinator/lifecycle/outcome.ts';
import { listen, sinceContinuedMs, takeHeldSignals, type StopSignal } from './stop-signals.ts';

const WARNINGS: ReadonlySet<StopSignal> = new Set(['SIGUSR1', 'SIGUSR2', 'SIGXCPU']);

const PARENT_POLL_MS = 1000;
/**
 * Slurm sends CONT shortly before TERM, which helps to distinguish its TERM from a user's. This is
 * the longest gap at which the two signals still count as such a pair.
 */
const CONT_TO_TERM_MS = 5_000;

const ignore = (): void => {};

export interface StopRequests {
  /** Aborted by the first request: start no more commands. */
  readonly drain: AbortSignal;
  /** Aborted by the second request: terminate the running commands. */
  readonly now: AbortSignal;
  /** Stops listening for stop requests. USR1, USR2 and XCPU remain ignored afterwards. */
  dispose(): void;
}

/**
 * Calls `onSignal` once for each stop request, so one signal may cause two calls, or none (see
 * above). `hasShutdownGrace` is true if --shutdown-grace is set. Returns a function that removes
 * the handlers.
 */
export const onStopSignals = (
  onSignal: (signal: StopSignal) => void,
  hasShutdownGrace = false,
): (() => void) => {
  let isFirst = true;
  let secondRequest: NodeJS.Timeout | undefined;
  const handlersRemoved = new AbortController();
  const endCommands = (): void => {
    if (!handlersRemoved.signal.aborted) onSignal('SIGTERM');
  };
  const termContext: TermContext = {
    hasContinued: () => sinceContinuedMs() < CONT_TO_TERM_MS,
    signal: handlersRemoved.signal,
  };
  const endIfKillFollows = async (system: EnclosingJob): Promise<void> => {
    const dueMs = performance.now() + (system.endingMs ?? 0);
    if (
      (await system.isEnding?.(process.env, termContext)) !== true ||
      handlersRemoved.signal.aborted
    )
      return;
    clearTimeout(secondRequest);
    secondRequest = setTimeout(endCommands, Math.max(0, dueMs - performance.now()));
  };
  const endUnlessEarlyWarning = async (): Promise<void> => {
    for (const system of ENCLOSING_JOBS)
      if ((await system.isEarlyWarning?.(process.env, termContext)) === true) return;
    endCommands();
  };
  const handle = (signal: StopSignal): void => {
    if (signal === 'SIGUSR1' && !ENCLOSING_JOBS.some((system) => system.warnsByUsr1?.(process.env)))
      return;
    if (!isFirst && WARNINGS.has(signal)) return;
    // ALRM counts as both requests: this call is the first, and the one below is the second.
    if (isFirst && signal === 'SIGALRM') onSignal(signal);
    const isFirstTerm = isFirst && signal === 'SIGTERM';
    isFirst = false;
    onSignal(signal);
    if (!isFirstTerm) return;
    if (hasShutdownGrace) void endUnlessEarlyWarning();
    else for (const system of ENCLOSING_JOBS) void endIfKillFollows(system);
  };
  const removeHandlers = listen(handle);
  // Leave no-op handlers installed, so that a repeated warning signal cannot kill the process while
  // it writes the report.
  for (const signal of WARNINGS) process.off(signal, ignore).on(signal, ignore);
  for (const signal of takeHeldSignals()) handle(signal);
  return () => {
    clearTimeout(secondRequest);
    handlersRemoved.abort();
    removeHandlers();
  };
};

/** The name of the batch system whose time limit caused the first stop request, if any. */
const systemAtTimeLimit = (reason: string): string | undefined =>
  reason === 'SIGALRM' && 'FLUX_JOB_ID' in process.env
    ? 'Flux'
    : ENCLOSING_JOBS.find((system) => system.isTimeUp?.(process.env))?.name;

/**
 * Starts listening for stop requests. Unless `parentPid` is null, the exit of the parent process
 * with that pid also drains the master. `hasShutdownGrace` is true if --shutdown-grace is set.
 */
export const listenForStopRequests = (
  parentPid: number | null,
  hasShutdownGrace = false,
): StopRequests => {
  const drain = new AbortController();
  const now = new AbortController();
  const request = (reason: string): void => {
    if (drain.signal.aborted) return now.abort(`${reason} (second stop request)`);
    const name = systemAtTimeLimit(reason);
    drain.abort(
      name === undefined ? reason : new TimeUp(`the ${name} job has reached its time limit`),
    );
  };
  const removeHandlers = onStopSignals(request, hasShutdownGrace);
  // An orphaned process gets a new parent, so polling the parent's pid detects its death.
  const checkParent = (): void => {
    if (process.ppid !== parentPid) drain.abort('the parent process has exited');
  };
  const parentTimer =
    parentPid === null ? undefined : setInterval(checkParent, PARENT_POLL_MS).unref();
  return {
    drain: drain.signal,
    now: now.signal,
    dispose: () => {
      removeHandlers();
      clearInterval(parentTimer);
    },
  };
};
