/**
 * The handlers that must be in place while the program is still loading. start.js loads this module
 * before the bundle, so it imports nothing of ours. stop-requests.ts gives the signals their meaning.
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

/** Node opens its debugger from another thread, which may run a little after the signal. */
const LATE_DEBUGGER_MS = 250;

/**
 * Node resets an ignored HUP when it starts, so the shell header of main.js (pack/launcher.ts) looks
 * first and sets the variable. `node main.js` skips the header. The remaining evidence is then that
 * nohup(1) replaces a terminal on standard input with a file that is open for writing only.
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

/** The time since the last CONT that came while `listen` was in effect. */
export const sinceContinuedMs = (): number => performance.now() - continuedAtMs;

const received = new Set<StopSignal>();

/** The signals that have come while `listen` was in effect. */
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
let stopHolding = (): void => {};

/** Buffers stop signals while the process is loading, for the first caller of `onStopSignals`. */
export const holdStopSignals = (): void => {
  stopHolding = listen((signal) => void held.push(signal));
};

/** Ends the buffering, and returns the signals that have come. */
export const takeHeldSignals = (): StopSignal[] => {
  stopHolding();
  return held.splice(0);
};
