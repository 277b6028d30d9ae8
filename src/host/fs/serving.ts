/**
 * Shared code for a helper process: a child of a master that serves its requests, for example to
 * take a lock (locks/lock-process-main.ts). Each request and each answer is one line.
 *
 * Between requests the helper blocks in read(2), so that an answer needs no turn of an event loop.
 */
import { readSync } from 'node:fs';
import { errnoOf } from '../../base/errors/errors.ts';
import { exitWhenPipeCloses } from './locks/flock.ts';
import { forEachLine } from '../../base/strings/lines.ts';
import { writeAllAt } from './durable.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

const REQUESTS_DESCRIPTOR = 0;
const ANSWERS_DESCRIPTOR = 1;
const LIFELINE_DESCRIPTOR = 3;
const CHUNK_BYTES = 16 * 1024;

/**
 * A stop signal may go to the whole process group. The helper ignores it, because the helper may
 * hold locks that the master needs until the master itself exits.
 */
const SIGNALS_LEFT_TO_MASTER: readonly NodeJS.Signals[] = [
  'SIGHUP',
  'SIGINT',
  'SIGTERM',
  'SIGUSR1',
  'SIGUSR2',
  'SIGXCPU',
  'SIGALRM',
];

/**
 * Makes this process exit with the master. Descriptor 3 is a pipe that carries no data. When the
 * master's end of it closes, the kernel kills this process, even during a hung call, unless it is
 * in uninterruptible sleep.
 */
export const exitWithMaster = (): void => {
  for (const signal of SIGNALS_LEFT_TO_MASTER) process.on(signal, () => {});
  exitWhenPipeCloses(LIFELINE_DESCRIPTOR);
};

/** Yields request lines until the input ends, blocking while it waits for each. */
export function* requestLines(): Generator<string> {
  const chunk = Buffer.alloc(CHUNK_BYTES);
  const lines: string[] = [];
  const push = forEachLine((line) => lines.push(line));
  for (;;) {
    let count: number;
    try {
      count = readSync(REQUESTS_DESCRIPTOR, chunk);
    } catch (error) {
      ignoreFailure(error);
      if (errnoOf(error) === 'EINTR') continue;
      return;
    }
    if (count === 0) return;
    push(chunk.subarray(0, count));
    yield* lines.splice(0);
  }
}

export const writeAnswer = (text: string): void =>
  writeAllAt(ANSWERS_DESCRIPTOR, Buffer.from(text), null);
