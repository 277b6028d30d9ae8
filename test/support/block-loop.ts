/**
 * A preload (`--import`) that makes SIGURG block the event loop for BLOCKED_MS, as a long
 * synchronous computation would. The program's other threads and child processes keep running.
 */
import { isMainThread } from 'node:worker_threads';

if (isMainThread)
  process.on('SIGURG', () => {
    const word = new Int32Array(new SharedArrayBuffer(4));
    Atomics.wait(word, 0, 0, Number(process.env['BLOCKED_MS']));
  });
