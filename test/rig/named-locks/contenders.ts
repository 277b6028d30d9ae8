/** Starts programs that contend for one lock. They report events through files outside the mount. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inDirectory } from '../../process/mpi-helpers.ts';
import { repository } from '../../process/targets/support.ts';
import { waitFor, type Client, type Ended, type Running } from '../rig.ts';

const NODE = [process.execPath, join(import.meta.dirname, 'contender.js')];
const PYTHON = ['/usr/bin/python3', join(repository, 'test/rig/named-locks/contender.py')];
const SHELL = ['bash', join(repository, 'test/rig/named-locks/contender.sh')];
/** A directory from which Python can import filelock, outside /tmp, which the guests do not see. */
const FILELOCK = `FILELOCK_PATH=${process.env['FLOCKSTEP_TEST_FILELOCK'] ?? ''}`;
/** The first two are a group's lock, and the next three the lock on a path. */
const PROGRAMS = {
  flockstep: NODE,
  'flockstep-python': PYTHON,
  Lock: PYTHON,
  withLock: NODE,
  'flockstep-lock': SHELL,
  flock: SHELL,
  'proper-lockfile': NODE,
  FileLock: PYTHON,
  SoftFileLock: PYTHON,
  SoftReadWriteLock: PYTHON,
};
const TIMEOUT_MS = 600_000;

export type Tool = keyof typeof PROGRAMS;

/**
 * - `idle` takes no lock, and `hold` holds it until stopped.
 * - `once` takes it and exits, and `compute` holds it for two minutes without yielding.
 * - `count` increments the file `counter` until stopped. `count-slowly` reads it, and writes when stopped.
 * - `tally` keeps its counter in a file name, because some clients cache a file's content.
 * - `time` measures uncontended acquisitions.
 */
export type Action =
  'idle' | 'once' | 'hold' | 'compute' | 'count' | 'count-slowly' | 'tally' | 'time';
/** The value of `acquired` is the pid of the process that does the work. */
type Event = 'ready' | 'acquired' | 'computed' | 'counted' | 'lock-ms';

export interface Contest {
  /** The name of the directory on the mount that holds the lock. */
  readonly name: string;
  /** The value of `--lock`. All other options have their defaults. */
  readonly lock: 'auto' | 'names';
}

export class Contender {
  readonly running: Running;
  private readonly prefix: string;

  private constructor(running: Running, prefix: string) {
    this.running = running;
    this.prefix = prefix;
  }

  static async start(
    { name, lock }: Contest,
    client: Client,
    tool: Tool,
    action: Action,
  ): Promise<Contender> {
    const local = mkdtempSync(join(client.local, 'contender-'));
    const prefix = join(local, 'event');
    const words = [...PROGRAMS[tool], tool, action, join(client.directory, name), prefix];
    const running = await client.start([
      ...inDirectory(local),
      `FLOCKSTEP_LOCK=${lock}`,
      FILELOCK,
      ...words,
    ]);
    const contender = new Contender(running, prefix);
    await contender.reach('ready');
    return contender;
  }

  /** Returns the latest value reported for an event, or null if it has not occurred. */
  read(event: Event): number | null {
    const path = `${this.prefix}.${event}`;
    return existsSync(path) ? Number(readFileSync(path, 'utf8')) : null;
  }

  async reach(event: Event, least = 0): Promise<void> {
    const isReached = (): boolean => (this.read(event) ?? -1) >= least;
    await waitFor(() => isReached() || this.running.isOver(), event, TIMEOUT_MS);
    if (!isReached()) assert.fail(`exited before ${event}: ${(await this.running.ended).stderr}`);
  }

  /** Asks the program to exit, and waits for it. */
  async end(): Promise<Ended> {
    writeFileSync(`${this.prefix}.stop`, '');
    await waitFor(this.running.isOver, 'a contender to exit', TIMEOUT_MS);
    return this.running.ended;
  }

  async stop(): Promise<void> {
    const { status, stderr } = await this.end();
    assert.equal(status, 0, stderr);
  }
}
