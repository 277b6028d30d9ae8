/**
 * A registry of the resources held by one user's masters on one machine: worker numbers, devices,
 * CPUs and directories.
 *
 * Each master has a file in a shared local directory, and keeps it locked while it is alive. Every
 * change is made under a registry-wide lock, which is held for about a millisecond.
 *
 * Guarantee: no resource is given to two masters, even while the commands of a killed master are
 * still being terminated. The next master removes the directories of dead masters. Masters that do
 * not share /tmp, such as batch jobs with a private /tmp, have separate registries and are not
 * coordinated.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, ftruncateSync, openSync, readdirSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { FlockstepError, errnoOf } from '../../base/errors/errors.ts';
import { removeGradually } from '../fs/remove-gradually.ts';
import { releaseFlock, tryFlock } from '../fs/locks/flock.ts';
import { returnAllMovedFiles } from './target-directory.ts';
import type { EnvironmentChanges } from './setup-shell.ts';
import { processState } from '../process/process-table.ts';
import { openRegistry } from '../process/registry.ts';
import { parseJson } from '../../base/strings/json.ts';
import { textOrEmpty } from '../process/small-file.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';

const LOCK_FILE = 'guard';
const LOCK_WAIT_MS_MAX = 5_000;
const LOCK_RETRY_MS = 2;

export interface Setup {
  /**
   * A digest of the job and its `--setup` command. Masters with the same key share one execution of
   * that command.
   */
  readonly key: string;
  /** `runs` means that the command is still running. */
  readonly state: 'runs' | 'done' | 'failed';
  /** The setup's scratch directory, which commands get as FLOCKSTEP_HOST_SCRATCH. */
  readonly directory: string;
  /** Why the setup failed, or ''. */
  readonly said: string;
  /**
   * The setup's environment changes. They may contain secrets, but the registry is local and
   * readable only by this user.
   */
  readonly changes?: EnvironmentChanges;
}

export interface HeldResources {
  /** The worker numbers (FLOCKSTEP_WORKER) that the master uses. */
  readonly numbers: readonly number[];
  /**
   * The IDs of the devices held. If `deviceFraction` is set, each entry stands for that fraction of
   * a device, so an ID is repeated for each worker that shares it.
   */
  readonly devices: readonly string[];
  readonly deviceFraction?: number;
  /** The numbers of the CPUs reserved for `--pin`. */
  readonly processors: readonly number[];
  /** Asks the other masters to release their idle CPUs. */
  readonly lacksProcessors?: boolean;
  /** A directory is removed when no master lists it any more. */
  readonly directories: readonly string[];
  readonly setup: Setup | null;
  /**
   * The pid and start time of the worker host, the child process that runs the master's commands.
   * It outlives a killed master while it terminates them, and the resources stay reserved until it
   * has exited.
   */
  readonly host: string | null;
}

const NO_RESOURCES: HeldResources = {
  numbers: [],
  devices: [],
  processors: [],
  directories: [],
  setup: null,
  host: null,
};

/** Identifies a live process by its pid and start time, because pids are reused. */
export const processIdentity = (pid: number): string | null => {
  const state = processState(pid);
  return state?.isAlive === true ? `${pid} ${state.startTicks}` : null;
};

const isAlive = (identity: string | null): boolean =>
  identity !== null && processIdentity(Number(identity.split(' ')[0])) === identity;

/** Only paths of this form are ever removed, whatever a registry file lists. */
const isScratch = (path: string): boolean => /^\/.*\/flockstep-scratch-[0-9a-f]{12}$/.test(path);

/** Returns a new path without creating it. */
export const newScratchPath = (parent: string): string =>
  join(parent, `flockstep-scratch-${randomBytes(6).toString('hex')}`);

/** Reads a master's file. A file left incomplete by a crash is treated as empty. */
const read = (path: string): HeldResources => {
  const holding = {
    ...NO_RESOURCES,
    ...(parseJson(textOrEmpty(path)) as Partial<HeldResources> | undefined),
  };
  if (!Array.isArray(holding.directories)) return NO_RESOURCES;
  return { ...holding, directories: holding.directories.filter(isScratch) };
};

const write = (descriptor: number, holding: HeldResources): void => {
  const text = JSON.stringify(holding);
  writeSync(descriptor, text, 0);
  ftruncateSync(descriptor, Buffer.byteLength(text));
};

const sleep = (ms: number): void => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
};

/** Runs `action` under the common lock of the registry in `directory`. */
export const withRegistryLock = <T>(directory: string, action: () => T): T => {
  const descriptor = openSync(join(directory, LOCK_FILE), 'a', 0o600);
  try {
    const untilMs = performance.now() + LOCK_WAIT_MS_MAX;
    while (tryFlock(descriptor).kind !== 'acquired') {
      if (performance.now() > untilMs)
        throw new FlockstepError(
          'E_STORE',
          `timed out waiting for another process to unlock ${directory}/${LOCK_FILE}`,
        );
      sleep(LOCK_RETRY_MS);
    }
    return action();
  } finally {
    releaseFlock(descriptor);
    closeSync(descriptor);
  }
};

/** The registry file of a master that has exited, and the directories that it left behind. */
interface DeadMaster {
  readonly path: string;
  readonly descriptor: number;
  readonly directories: readonly string[];
}

export class Neighbours {
  readonly directory: string;
  private readonly path: string;
  private readonly descriptor: number;
  private own = NO_RESOURCES;
  /** The removal of dead masters' directories that is in progress. */
  private removal: Promise<void> = Promise.resolve();

  /** `parents` overrides the directories in which the registry may be created. */
  constructor(parents?: readonly string[]) {
    this.directory = openRegistry(parents);
    this.path = join(this.directory, `${randomBytes(8).toString('hex')}.json`);
    this.descriptor = withRegistryLock(this.directory, () => {
      const descriptor = openSync(this.path, 'wx+', 0o600);
      tryFlock(descriptor);
      return descriptor;
    });
  }

  get holding(): HeldResources {
    return this.own;
  }

  /**
   * Atomically updates the resources that this master holds. `decide` computes them from those of
   * the other live masters. Also starts cleaning up after any dead masters.
   */
  change(
    decide: (others: readonly HeldResources[], own: HeldResources) => HeldResources,
  ): HeldResources {
    const dead: DeadMaster[] = [];
    withRegistryLock(this.directory, () => {
      const others = this.scanOtherMasters(dead);
      this.own = decide(others, this.own);
      write(this.descriptor, this.own);
      const stillListed = new Set([...others, this.own].flatMap(({ directories }) => directories));
      for (const one of dead) {
        const toRemove = one.directories.filter((directory) => !stillListed.has(directory));
        // Free the dead master's other resources now, but keep its directories in its file until
        // they have been removed.
        write(one.descriptor, { ...NO_RESOURCES, directories: toRemove });
        this.removal = this.removal.then(() => removeDead({ ...one, directories: toRemove }));
      }
    });
    return this.own;
  }

  /** Registers a scratch directory, so that the next master removes it if this one crashes. */
  addDirectory(path: string): void {
    this.change((_, own) => ({ ...own, directories: [...own.directories, path] }));
  }

  /** Releases all resources of this master. */
  async close(): Promise<void> {
    let toRemove = this.own.directories;
    // This fails if a /tmp cleanup job has deleted the registry. All of this master's directories
    // are then removed, because no other master has a record of them.
    unlessFailing(() => {
      this.change((others, { directories }) => {
        const stillListed = new Set(others.flatMap((other) => other.directories));
        toRemove = directories.filter((directory) => !stillListed.has(directory));
        return { ...NO_RESOURCES, directories: toRemove };
      });
    });
    await this.removal;
    await removeDead({ path: this.path, descriptor: this.descriptor, directories: toRemove });
  }

  /**
   * Returns the resources of the other live masters, and appends the dead masters to `dead`. The
   * file of each dead master is left open and locked, so that no other master cleans up after it.
   */
  private scanOtherMasters(dead: DeadMaster[]): HeldResources[] {
    const living: HeldResources[] = [];
    for (const name of readdirSync(this.directory)) {
      const path = join(this.directory, name);
      if (!name.endsWith('.json') || path === this.path) continue;
      const holding = read(path);
      const descriptor = openIfExists(path);
      if (descriptor === null) continue;
      if (tryFlock(descriptor).kind === 'acquired' && !isAlive(holding.host))
        dead.push({ path, descriptor, directories: holding.directories });
      else {
        closeSync(descriptor);
        living.push(holding);
      }
    }
    return living;
  }
}

const openIfExists = (path: string): number | null => {
  try {
    return openSync(path, 'r+');
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return null;
    throw error;
  }
};

/**
 * Removes an exited master's directories, and then its registry file. The file goes last, so that
 * if this is interrupted, the next master still finds the list of directories.
 */
const removeDead = async ({ path, descriptor, directories }: DeadMaster): Promise<void> => {
  try {
    for (const directory of directories) {
      returnAllMovedFiles(directory);
      await removeGradually(directory);
    }
    unlinkSync(path);
  } catch (error) {
    // A process may still be writing to a directory, in which case the next master retries. Or the
    // registry file may already be gone.
    ignoreFailure(error);
  } finally {
    closeSync(descriptor);
  }
};
