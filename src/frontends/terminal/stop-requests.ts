/**
 * Turns signals into stop requests. The first TERM, INT or HUP drains the master, and the second
 * stops it at once. A master that `run` started also drains when that `run` is gone, so that a
 * closed terminal leaves no work running.
 *
 * USR2 and XCPU are warnings: they drain the master, and never count as the second request. LSF
 * sends USR2 ten minutes before it kills a job (bsub -W), and Grid Engine before a kill under
 * `qsub -notify`. Both send XCPU at a limit of processor time (bsub -c; s_cpu in queue_conf(5)),
 * and the kernel repeats it each second (setrlimit(2)).
 *
 * Slurm ends a job with CONT, TERM, and KILL after KillWait (30 s by default). Commands may get no
 * signal from Slurm, so in that case a timer issues the second request, unless the signals were
 * Slurm's early warning.
 *
 * PBS sends KILL 10 s after TERM by default, and no signal to commands, which have sessions of their
 * own. So its TERM counts as both requests.
 *
 * With a given --shutdown-grace, every TERM but Slurm's warning of its time limit counts as both requests.
 * Whoever evicts a master sends KILL soon after, and the commands need that time for a checkpoint.
 *
 * USR1 is a warning if Grid Engine has sent it at s_rt. Otherwise it is ignored, because Grid Engine
 * also sends it before it merely suspends a job.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  isGridEngineTimeUp,
  isPastSoftLimit,
} from '../../jobs/batch/systems/grid-engine-own-job.ts';
import {
  isInSlurmStep,
  isPreempted,
  isSlurmWarning,
} from '../../jobs/batch/systems/slurm-own-job.ts';
import { isPbsEnding } from '../../jobs/batch/systems/pbs-own-job.ts';
import { TimeUp } from '../../protocol/master/deadline.ts';
import { listen, sinceContinuedMs, takeHeldSignals, type StopSignal } from './stop-signals.ts';

const WARNINGS: ReadonlySet<StopSignal> = new Set(['SIGUSR1', 'SIGUSR2', 'SIGXCPU']);

const PARENT_POLL_MS = 1000;
/** A TERM this soon after a CONT comes from Slurm. */
const CONT_TO_TERM_MS = 5_000;
/**
 * Linux delivers pending signals by their numbers, so a process that has not run between Slurm's CONT
 * and TERM gets TERM first. Its CONT follows within this time.
 */
const TERM_TO_CONT_MS = 250;
/** The delay of the second request. Commands that end within it need not run again. */
const SECOND_REQUEST_MS = 10_000;

const ignore = (): void => {};

export interface StopRequests {
  readonly drain: AbortSignal;
  readonly now: AbortSignal;
  /** Restores the default handling of the signals. */
  dispose(): void;
}

/** Calls `onSignal` for each stop signal; the result removes the handlers. */
export const onStopSignals = (
  onSignal: (signal: StopSignal) => void,
  hasGrace = false,
): (() => void) => {
  let isFirst = true;
  let secondRequest: NodeJS.Timeout | undefined;
  const removed = new AbortController();
  const endCommands = (): void => {
    clearTimeout(secondRequest);
    if (!removed.signal.aborted) onSignal('SIGTERM');
  };
  const endIfKillFollows = async (): Promise<void> => {
    const hasContinued = (): boolean => sinceContinuedMs() < CONT_TO_TERM_MS;
    if (!hasContinued() && isInSlurmStep(process.env))
      await sleep(TERM_TO_CONT_MS, undefined, { ref: false });
    if (removed.signal.aborted) return;
    if (!hasContinued()) return hasGrace ? endCommands() : undefined;
    secondRequest = setTimeout(endCommands, SECOND_REQUEST_MS);
    const isWarning = await isSlurmWarning(process.env, removed.signal);
    if (isWarning) clearTimeout(secondRequest);
    if (hasGrace && (!isWarning || (await isPreempted()))) endCommands();
  };
  const endIfPbsDoes = async (): Promise<void> => {
    if (await isPbsEnding(process.env, removed.signal)) endCommands();
  };
  const handle = (signal: StopSignal): void => {
    if (signal === 'SIGUSR1' && !isPastSoftLimit(process.env)) return;
    if (!isFirst && WARNINGS.has(signal)) return;
    const isFirstTerm = isFirst && signal === 'SIGTERM';
    isFirst = false;
    onSignal(signal);
    if (!isFirstTerm) return;
    void endIfKillFollows();
    void endIfPbsDoes();
  };
  const remove = listen(handle);
  // A warning that is repeated while the report is being written must not end the process.
  for (const signal of WARNINGS) process.off(signal, ignore).on(signal, ignore);
  for (const signal of takeHeldSignals()) handle(signal);
  return () => {
    clearTimeout(secondRequest);
    removed.abort();
    remove();
  };
};

export const stopRequests = (parent: number | null, hasGrace = false): StopRequests => {
  const drain = new AbortController();
  const now = new AbortController();
  const request = (why: string): void => {
    if (drain.signal.aborted) now.abort(`${why}, the second request`);
    else if (isGridEngineTimeUp(process.env))
      drain.abort(new TimeUp('the Grid Engine job has reached its time limit'));
    else drain.abort(why);
  };
  const remove = onStopSignals(request, hasGrace);
  // An orphaned process gets a new parent, so polling the parent's pid detects its death.
  const watch =
    parent === null
      ? null
      : setInterval(() => {
          if (process.ppid === parent) return;
          if (watch !== null) clearInterval(watch);
          if (!drain.signal.aborted) drain.abort('the starting process is gone');
        }, PARENT_POLL_MS);
  watch?.unref();
  return {
    drain: drain.signal,
    now: now.signal,
    dispose: () => {
      remove();
      if (watch !== null) clearInterval(watch);
    },
  };
};
