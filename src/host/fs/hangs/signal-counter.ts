/**
 * Counts stop signals while the main thread is blocked in a file call, so that a second Ctrl-C can
 * kill the process. The main thread still receives each signal when its call returns.
 *
 * Node exposes signals only to the main thread, although libuv can deliver them to any event loop.
 * This code runs in the watchdog thread (guard-main.ts), so it uses Node's internal binding. If a
 * Node release lacks that binding, the count stays at 0.
 */
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { callForeign } from '../../../base/errors/expected-failures.ts';
import { textOrEmpty } from '../../process/small-file.ts';

interface SignalHandle {
  onsignal: () => void;
  start(signal: number): number;
  close(): void;
}

interface Internals {
  internalBinding(name: 'signal_wrap'): { readonly Signal: new () => SignalHandle };
}

/**
 * How often to check for pending signals. This must be shorter than the time between two presses of
 * Ctrl-C, because the kernel merges identical pending signals.
 */
const POLL_MS = 50;

const listen = (signal: NodeJS.Signals, onSignal: () => void): SignalHandle | undefined =>
  callForeign(() => {
    const internals = createRequire(process.execPath)('internal/test/binding') as Internals;
    const handle = new (internals.internalBinding('signal_wrap').Signal)();
    handle.onsignal = onSignal;
    handle.start(constants.signals[signal]);
    return handle;
  }).value;

/**
 * Linux directs a signal to the main thread even if it is in an uninterruptible call, so the signal
 * stays pending. A further signal goes to another thread, which then handles all pending signals.
 * Send a harmless SIGCHLD to trigger that.
 */
const deliverPendingSignals = (): void => {
  if (/^ShdPnd:\s*0*[1-9a-f]/m.test(textOrEmpty('/proc/self/status')))
    process.kill(process.pid, 'SIGCHLD');
};

export class SignalCounter {
  count = 0;
  private readonly handles = [
    listen('SIGINT', () => this.count++),
    listen('SIGTERM', () => this.count++),
    // `deliverPendingSignals` needs this no-op handler, because the kernel discards a SIGCHLD that
    // has no handler.
    listen('SIGCHLD', () => undefined),
  ];
  private readonly poll = setInterval(deliverPendingSignals, POLL_MS);

  close(): void {
    clearInterval(this.poll);
    for (const handle of this.handles) handle?.close();
  }
}
