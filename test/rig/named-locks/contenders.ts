/** Starts programs that contend for one lock. They report events through files outside the mount. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inDirectory } from '../../process/mpi-helpers.ts';
import { repository } from '../../process/targets/support.ts';
import { waitFor, type Client, type Running } from '../rig.ts';

const NODE = [process.execPath, join(import.meta.dirname, 'contender.js')];
/** The distribution's interpreter, which finds the package python3-filelock. */
const PYTHON = ['/usr/bin/python3', join(repository, 'test/rig/named-locks/contender.py')];
const PROGRAMS = {
  flockstep: NODE,
  'flockstep-python': PYTHON,
  'proper-lockfile': NODE,
  FileLock: PYTHON,
  SoftFileLock: PYTHON,
};
const TIMEOUT_MS = 600_000;

export type Tool = keyof typeof PROGRAMS;

/**
 * - `idle` takes no lock, and `hold` holds it until stopped.
 * - `compute` holds it through a busy loop of one minute.
 * - `count` increments the file `counter` until stopped. `count-slowly` reads it, and writes when stopped.
 * - `time` measures uncontended acquisitions.
 */
export type Action = 'idle' | 'hold' | 'compute' | 'count' | 'count-slowly' | 'time';
type Event = 'ready' | 'acquired' | 'computed' | 'counted' | 'lock-ms' | 'journal-ms';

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
    const running = await client.start([...inDirectory(local), `FLOCKSTEP_LOCK=${lock}`, ...words]);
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

  async stop(): Promise<void> {
    writeFileSync(`${this.prefix}.stop`, '');
    await waitFor(this.running.isOver, 'a contender to exit', TIMEOUT_MS);
    const { status, stderr } = await this.running.ended;
    assert.equal(status, 0, stderr);
  }
}
