/**
 * Stop requests of the outside world: TERM, INT and HUP once mean "finish what runs and stop", a
 * second one "stop now". A master that `run` started also drains when that `run` is gone, so that
 * nobody's machine keeps working for a terminal that was closed.
 *
 * Slurm ends a job by CONT, TERM, and KILL after its KillWait (30 s unless configured). Commands may hear of
 * it from their master alone, so the second request comes by itself then.
 *
 * USR1 is ignored. It is no request to stop, because Grid Engine sends it before it merely suspends a job.
 *
 * Not guaranteed: anything after SIGKILL.
 */
const SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const;
export type StopSignal = (typeof SIGNALS)[number];

const PARENT_POLL_MS = 1000;
/** From CONT to the TERM that belongs to it. */
const TOGETHER_MS = 5_000;
/** Commands that end in this time need not run again. */
const HURRY_MS = 10_000;
/** Node opens its debugger by way of another thread, which may run a little after the signal. */
const LATE_DEBUGGER_MS = 250;

export interface StopRequests {
  readonly drain: AbortSignal;
  readonly now: AbortSignal;
  /** Gives the signals back to their defaults. */
  dispose(): void;
}

const listen = (onSignal: (signal: StopSignal) => void): (() => void) => {
  const handlers = SIGNALS.map((signal) => {
    const handler = (): void => onSignal(signal);
    process.on(signal, handler);
    return { signal, handler };
  });
  return () => {
    for (const { signal, handler } of handlers) process.off(signal, handler);
  };
};

/**
 * Replaces Node's handler of USR1, which opens a debugger, and closes a debugger that the signal has
 * opened while Node was starting. A debugger that the user has asked for by `--inspect` stays.
 */
export const ignoreDebugSignal = (): void => {
  process.on('SIGUSR1', () => {});
  const options = [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].join(' ');
  if (!process.features.inspector || /--inspect(-brk|-wait)?(=|\s|$)/.test(options)) return;
  const inspector = process.getBuiltinModule('node:inspector');
  const close = (): void => {
    if (inspector.url() !== undefined) inspector.close();
  };
  close();
  setTimeout(close, LATE_DEBUGGER_MS).unref();
};

const held: StopSignal[] = [];
let letGo = (): void => {};

/** Keeps the requests of a process that is still loading for whoever listens first. */
export const holdStopSignals = (): void => {
  letGo = listen((signal) => void held.push(signal));
};

let continuedAtMs = Number.NEGATIVE_INFINITY;
if (process.env['SLURM_JOB_ID'] !== undefined)
  process.on('SIGCONT', () => void (continuedAtMs = performance.now()));

/** Calls `onSignal` for each stop signal; the result removes the handlers. */
export const onStopSignals = (onSignal: (signal: StopSignal) => void): (() => void) => {
  let isFirst = true;
  let hurry: NodeJS.Timeout | undefined;
  const hear = (signal: StopSignal): void => {
    const isEndOfJob = signal === 'SIGTERM' && performance.now() - continuedAtMs < TOGETHER_MS;
    if (isFirst && isEndOfJob) hurry = setTimeout(() => onSignal(signal), HURRY_MS);
    isFirst = false;
    onSignal(signal);
  };
  const remove = listen(hear);
  letGo();
  for (const signal of held.splice(0)) hear(signal);
  return () => {
    clearTimeout(hurry);
    remove();
  };
};

export const stopRequests = (parent: number | null): StopRequests => {
  const drain = new AbortController();
  const now = new AbortController();
  const request = (why: string): void => {
    if (drain.signal.aborted) now.abort(`${why}, the second request`);
    else drain.abort(why);
  };
  const remove = onStopSignals(request);
  // A process whose parent died has another one: no file, socket or message is needed to see it.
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
