/**
 * A preload (`--import`) for every Node process in a test. It sends the process SIGUSR1 before its
 * program starts, and logs whether the debugger opened to `early-signal.log` in the working
 * directory.
 */
import { appendFileSync } from 'node:fs';
import { url } from 'node:inspector';
import { basename } from 'node:path';
import { isMainThread } from 'node:worker_threads';
// oxlint-disable-next-line import/no-unassigned-import -- it only patches spawn
import './inherit-preloads.ts';

const HANDLED_MS = 200;

if (isMainThread) {
  process.kill(process.pid, 'SIGUSR1');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, HANDLED_MS);
  const [, program = '', command] = process.argv;
  const name = program.endsWith('cli/main.js') ? command : basename(program);
  appendFileSync('early-signal.log', `${name} ${url() === undefined ? 'closed' : 'open'}\n`);
}
