/**
 * Mounts a directory so that file system requests can be counted. bindfs logs each request from the
 * kernel, and these are the requests that a shared file system would have to serve.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, statSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

/** The maximum lifetime of a mount, even if the benchmark is killed. */
const LIMIT_SECONDS = 1800;
const READY_MS_MAX = 10_000;
const OPTIONS = ['-f', '--multithreaded', '--enable-lock-forwarding'];
/** Caches names and attributes as NFS does. Data is dropped at each open, so every read counts. */
export const CACHING = ['-o', 'attr_timeout=60,entry_timeout=60,negative_timeout=60,big_writes'];

const READ = /^ +read\[\d+\] (\d+) bytes/gm;
const REQUEST = /opcode: (\w+)/g;

export interface CountingMount {
  readonly point: string;
  /** Requests so far. */
  count(): number;
  /** The requests so far, by kind: LOOKUP, GETATTR, OPEN, READ … */
  counts(): ReadonlyMap<string, number>;
  readBytes(): number;
  close(): Promise<void>;
}

export interface Mount {
  readonly point: string;
  /** The file that receives the FUSE program's output. */
  readonly log: string;
  readonly close: () => Promise<void>;
}

/**
 * Runs a FUSE program that mounts `back` at `point` and stays in the foreground. On failure,
 * returns the reason as a string.
 */
export const openMount = async (
  command: readonly string[],
  back: string,
  point: string,
): Promise<Mount | string> => {
  mkdirSync(point);
  const log = `${point}.requests`;
  const output = openSync(log, 'a');
  const words = ['--foreground', '-k', '5', String(LIMIT_SECONDS), ...command];
  const child = spawn('timeout', words, { stdio: ['ignore', output, output] });
  closeSync(output);
  const ended = once(child, 'close').catch(() => undefined);
  const close = async (): Promise<void> => {
    child.kill();
    await ended;
  };
  const outside = statSync(back).dev;
  const deadline = performance.now() + READY_MS_MAX;
  while (statSync(point).dev === outside) {
    if (child.exitCode !== null || performance.now() > deadline) {
      await close();
      return readFileSync(log, 'utf8').trim().split('\n').at(-1) ?? '';
    }
    await delay(20);
  }
  return { point, log, close };
};

/**
 * Mounts `back` at `point`, or returns the reason for failure as a string. Without `isCounting`,
 * the mount is faster and its counts stay 0.
 */
export const openCountingMount = async (
  back: string,
  point: string,
  isCounting = true,
  more: readonly string[] = [],
): Promise<CountingMount | string> => {
  const words = ['bindfs', ...OPTIONS, ...(isCounting ? ['-d'] : []), ...more, back, point];
  const mount = await openMount(words, back, point);
  if (typeof mount === 'string') return `bindfs: ${mount}`;
  const reported = mount.log;
  const counts = (): Map<string, number> => {
    const found = new Map<string, number>();
    for (const [, kind = ''] of readFileSync(reported, 'latin1').matchAll(REQUEST))
      found.set(kind, (found.get(kind) ?? 0) + 1);
    return found;
  };
  return {
    point,
    count: () => [...counts().values()].reduce((sum, each) => sum + each, 0),
    counts,
    readBytes: () =>
      [...readFileSync(reported, 'latin1').matchAll(READ)].reduce(
        (sum, [, bytes]) => sum + Number(bytes),
        0,
      ),
    close: mount.close,
  };
};
