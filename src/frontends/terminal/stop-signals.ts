/**
 * Signal handlers that must be installed while the program is still loading. start.js loads this
 * module before the command's bundle, so it must not import other flockstep modules.
 * stop-requests.ts decides what each signal means.
 */
import { readFileSync } from 'node:fs';

const SIGNALS = [
  'SIGTERM',
  'SIGINT',
  'SIGHUP',
  'SIGUSR1',
  'SIGUSR2',
  'SIGXCPU',
  'SIGALRM',
] as const;
export type StopSignal = (typeof SIGNALS)[number];

/**
 * The delay before checking a second time for a debugger opened by USR1. Node opens it from another
 * thread, which may run a little after the signal.
 */
const LATE_DEBUGGER_MS = 250;

/**
 * Detects whether HUP was ignored at startup. Node resets an ignored HUP, so the shell header of
 * main.js (pack/launcher.ts) checks first and sets FLOCKSTEP_NOHUP. `node main.js` bypasses that
 * header. The fallback is to check for a write-only standard input, which nohup(1) substitutes for
 * a terminal.
 */
const isUnderNohup = (): boolean => {
  if (process.env['FLOCKSTEP_NOHUP'] === `${process.pid}`) return true;
  try {
    return /^flags:\s+[0-7]*1$/m.test(readFileSync('/proc/self/fdinfo/0', 'latin1'));
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) return false;
    throw error;
  }
};

let isHangupIgnored = false;

/** Ignores HUP if this process was started with HUP ignored. */
export const honourNohup = (): void => {
  isHangupIgnored = isUnderNohup();
  delete process.env['FLOCKSTEP_NOHUP'];
  if (isHangupIgnored) process.on('SIGHUP', () => {});
};

let continuedAtMs = Number.NEGATIVE_INFINITY;

/** The time since the last CONT that arrived while `listen` was active. */
export const sinceContinuedMs = (): number => performance.now() - continuedAtMs;

const received = new Set<StopSignal>();

/** The stop signals that arrived while `listen` was active. */
export const receivedSignals = (): ReadonlySet<StopSignal> => received;

export const listen = (onSignal: (signal: StopSignal) => void): (() => void) => {
  const signals = SIGNALS.filter((signal) => signal !== 'SIGHUP' || !isHangupIgnored);
  const handler = (signal: StopSignal): void => {
    received.add(signal);
    onSignal(signal);
  };
  for (const signal of signals) process.on(signal, handler);
  const onContinued = (): void => void (continuedAtMs = performance.now());
  process.on('SIGCONT', onContinued);
  return () => {
    process.off('SIGCONT', onContinued);
    for (const signal of signals) process.off(signal, handler);
  };
};

/**
 * Replaces Node's USR1 handler, which opens a debugger, and closes any debugger that the signal
 * opened while Node was starting. A debugger requested with `--inspect` is left open.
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
let stopHolding = (): void => {};

/** Buffers stop signals while the process is loading, for the first caller of `onStopSignals`. */
export const holdStopSignals = (): void => {
  stopHolding = listen((signal) => void held.push(signal));
};

/** Stops buffering, and returns the buffered signals. */
export const takeHeldSignals = (): StopSignal[] => {
  stopHolding();
  return held.splice(0);
};
