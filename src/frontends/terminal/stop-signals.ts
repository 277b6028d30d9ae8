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
 * A USR1 that arrives during startup makes Node open its debugger, which `ignoreDebugSignal`
 * closes. Node does this on another thread, possibly after the first check, so the check is
 * repeated after this delay.
 */
const LATE_DEBUGGER_MS = 250;

/**
 * Whether this process was started with HUP ignored, as by nohup(1).
 *
 * This cannot be checked directly, because Node restores the default action for HUP at startup. The
 * shell script at the top of main.js (shell-launcher.ts) therefore checks before it starts Node, and
 * sets FLOCKSTEP_NOHUP. Running `node main.js` skips that script, so also test for a side effect of
 * nohup: if standard input was a terminal, it is replaced with a write-only descriptor.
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

export const ignoresHangup = (): boolean => isHangupIgnored;

let continuedAtMs = Number.NEGATIVE_INFINITY;

/** The time since the last CONT that arrived while `listen` was active. */
export const sinceContinuedMs = (): number => performance.now() - continuedAtMs;

const received = new Set<StopSignal>();

/** The stop signals that arrived while `listen` was active. */
export const receivedSignals = (): ReadonlySet<StopSignal> => received;

/**
 * Calls `onSignal` for each stop signal, except HUP under nohup. Returns a function that removes
 * the handlers.
 */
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

/**
 * Buffers stop signals instead of letting them kill the process, for example while the command is
 * loading. `onStopSignals` in stop-requests.ts replays them when it is next called.
 */
export const holdStopSignals = (): void => {
  stopHolding = listen((signal) => void held.push(signal));
};

/** Stops buffering, and returns the buffered signals. */
export const takeHeldSignals = (): StopSignal[] => {
  stopHolding();
  return held.splice(0);
};
