/**
 * Checks before the start that the limits on open files and processes suffice. The estimate counts
 * one process for each command, and assumes that what is free now stays free.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { addedThreads } from '../../host/process/thread-pool.ts';
import { FlockstepError } from '../../base/records/errors.ts';
import { plural } from '../../base/strings/words.ts';
import { ignoreFailure } from '../../base/records/expected-failures.ts';
import { textOrEmpty } from '../../host/process/small-file.ts';

export interface Needs {
  /** Masters that are started here. */
  readonly masters: number;
  /** Workers of each master. */
  readonly workers: number;
}

export interface Limits {
  /** Infinity: no limit. */
  readonly files: number;
  /** Processes and threads that this user may still start. */
  readonly processes: number;
}

/** Files that a master has open at once while it copies inputs; measured. */
const FILES_OF_MASTER = 96;
/** Files that the worker host has open, besides those of each worker. */
const FILES_OF_HOST = 32;
const FILES_OF_WORKER = 6;
/** A Node process with its threads. */
const THREADS = 12;
/** The master itself, its lock process and its worker host. */
const PROCESSES_OF_MASTER = 3;
/** With a limit this high, counting the user's threads is not worth the time. */
const PROCESSES_PLENTY = 16_384;

/** The message for a limit that is too low, or ''. */
export const whyTooLow = ({ masters, workers }: Needs, limits: Limits): string => {
  const who =
    masters === 1
      ? `a master with ${plural(workers, 'worker')}`
      : `${masters} masters with ${plural(workers, 'worker')} each`;
  const files = Math.max(FILES_OF_MASTER, FILES_OF_HOST + workers * FILES_OF_WORKER);
  if (limits.files < files)
    return `only ${limits.files} files may be open at once here, and ${who} may need ${files} (ulimit -n ${files})`;
  // A single master is this process, whose threads already run.
  const others = masters === 1 ? -THREADS : addedThreads(masters);
  const processes = masters * (PROCESSES_OF_MASTER * THREADS + workers + others);
  if (limits.processes < processes)
    return (
      `this user may begin only ${limits.processes} more processes and threads here, ` +
      `and ${who} may need ${processes} (ulimit -u)`
    );
  return '';
};

const limitOf = (text: string, name: string): number => {
  const found = new RegExp(`^${name} +(\\d+) `, 'm').exec(text)?.[1];
  return found === undefined ? Infinity : Number(found);
};

const CAP_SYS_ADMIN = 21n;
const CAP_SYS_RESOURCE = 24n;

/** The kernel does not apply the process limit to root or to these capabilities. */
const isExempt = (status: string): boolean => {
  const rights = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'}`);
  const has = (right: bigint): boolean => ((rights >> right) & 1n) === 1n;
  return process.getuid?.() === 0 || has(CAP_SYS_ADMIN) || has(CAP_SYS_RESOURCE);
};

const threadsOfUser = (): number => {
  const user = String(process.getuid?.());
  return readdirSync('/proc')
    .filter((name) => /^[1-9][0-9]*$/.test(name))
    .reduce((sum, name) => {
      // The status is empty if the process has ended since the listing.
      const status = textOrEmpty(`/proc/${name}/status`);
      const isOurs = /^Uid:\s*([0-9]+)/m.exec(status)?.[1] === user;
      return sum + (isOurs ? Number(/^Threads:\s*([0-9]+)/m.exec(status)?.[1] ?? 1) : 0);
    }, 0);
};

const limitsHere = (): Limits => {
  try {
    const text = readFileSync('/proc/self/limits', 'utf8');
    const files = limitOf(text, 'Max open files');
    const processes = limitOf(text, 'Max processes');
    const isPlenty =
      processes >= PROCESSES_PLENTY || isExempt(readFileSync('/proc/self/status', 'utf8'));
    return { files, processes: isPlenty ? Infinity : Math.max(0, processes - threadsOfUser()) };
  } catch (error) {
    ignoreFailure(error);
    return { files: Infinity, processes: Infinity }; // Without /proc the limits are unknown.
  }
};

/** Throws E_LIMIT. */
export const checkResources = (needs: Needs): void => {
  const why = whyTooLow(needs, limitsHere());
  if (why !== '') throw new FlockstepError('E_LIMIT', why);
};
