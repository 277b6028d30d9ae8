/**
 * The watchdog thread of guard.ts. It counts its own ticks instead of reading a clock, so that a
 * suspension of the whole process does not count.
 */
import { writeSync } from 'node:fs';
import { workerData } from 'node:worker_threads';

interface Watched {
  /**
   * Element 0 counts the event loop's heartbeats. Element 1 is set when this thread has started.
   */
  readonly beats: Int32Array;
  readonly silenceMs: number;
  readonly text: string;
}

const TICK_MS = 500;

const { beats, silenceMs, text } = workerData as Watched;
const never = new Int32Array(new SharedArrayBuffer(4));
let seen = Atomics.load(beats, 0);
let quietMs = 0;
Atomics.store(beats, 1, 1);
while (quietMs < silenceMs) {
  Atomics.wait(never, 0, 0, TICK_MS);
  const now = Atomics.load(beats, 0);
  quietMs = now === seen ? quietMs + TICK_MS : 0;
  seen = now;
}
writeSync(2, text);
process.kill(process.pid, 'SIGKILL');
