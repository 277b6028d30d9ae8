/**
 * Gives each command dedicated CPUs (`--pin`). The command is run through taskset(1), which works
 * however the command is spawned and sets the affinity before its first instruction. Nothing
 * prevents a program from changing its own affinity later.
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { affinityOf, parseCpuList } from '../process/affinity.ts';
import { locateProgram } from '../process/locate-program.ts';
import { textOrEmpty } from '../process/small-file.ts';

export interface PinOptions {
  /** The path of taskset. */
  readonly program: string;
  /** The CPUs that the master may use, in the order in which to hand them out. */
  readonly all: readonly number[];
  /**
   * If set, the master reserves this many CPUs as a pool, and each command borrows as many as its
   * item needs.
   */
  readonly pooled?: number;
}

/**
 * Returns the online CPUs in this process's affinity mask, in the order in which to hand them out.
 * If each command gets one CPU (`isOneEach`), one hardware thread of every core comes first, so
 * that commands share a core only when necessary. Otherwise the threads of a core are adjacent, so
 * that they go to the same command.
 */
export const allowedCpus = (isOneEach: boolean, read = textOrEmpty): number[] => {
  const system = '/sys/devices/system/cpu';
  return affinityOf('self', read)
    .map((number) => {
      const threads = parseCpuList(read(`${system}/cpu${number}/topology/thread_siblings_list`));
      return { number, rank: isOneEach ? threads.indexOf(number) : (threads[0] ?? number) };
    })
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ number }) => number);
};

/** Throws E_RESOURCES if this host has no taskset. */
export const locateTaskset = (searchPath: string | undefined): string => {
  const file = locateProgram('taskset', searchPath).file ?? locateProgram('taskset').file;
  if (file !== null) return file;
  throw new FlockstepError(
    'E_RESOURCES',
    '--pin needs taskset (util-linux), which is not in PATH',
    { details: { remedy: 'Install util-linux on this host, or omit --pin.' } },
  );
};

export class Pinning {
  private readonly options: PinOptions;
  private readonly perItem: number;
  /** The CPUs of each worker. With `pooled`, the whole pool is stored under worker 1. */
  private readonly cpuSets = new Map<number, readonly number[]>();
  /** The pooled CPUs in use by running commands, by lease. */
  private readonly lent = new Map<string, readonly number[]>();

  /** `perItem` is the number of CPUs for each worker when they are not pooled. */
  constructor(options: PinOptions, perItem: number) {
    this.options = options;
    this.perItem = perItem;
  }

  /**
   * Reserves CPU sets for up to `workers` workers, avoiding CPUs held by other masters. Returns all
   * CPUs that this master now holds.
   */
  reserve(workers: number, heldByOthers: readonly number[]): number[] {
    const { all, pooled } = this.options;
    const taken = new Set([heldByOthers, ...this.cpuSets.values()].flat());
    const free = all.filter((number) => !taken.has(number));
    const size = pooled ?? this.perItem;
    for (let worker = 1; worker <= workers && free.length >= size; worker += 1)
      if (!this.admits(worker)) this.cpuSets.set(worker, free.splice(0, size));
    return [...this.cpuSets.values()].flat();
  }

  /** Whether the worker has its CPUs, and may therefore run commands. */
  admits(worker: number): boolean {
    return this.cpuSets.has(this.options.pooled === undefined ? worker : 1);
  }

  /**
   * Releases each CPU set whose workers are all idle and can be taken out of service with `recall`.
   */
  releaseIdle(
    workers: readonly number[],
    idle: ReadonlySet<number>,
    recall: (worker: number) => boolean,
  ): void {
    for (const owner of this.cpuSets.keys()) {
      const users = this.options.pooled === undefined ? [owner] : workers;
      if (users.every((worker) => idle.has(worker)) && users.every(recall))
        this.cpuSets.delete(owner);
    }
  }

  /**
   * Returns the CPUs for one command. An item that needs more CPUs than the pool has runs alone and
   * gets all of them.
   */
  lend(worker: number, lease: string, cpus: number): readonly number[] {
    const { pooled } = this.options;
    if (pooled === undefined) return this.cpuSets.get(worker) ?? [];
    const taken = new Set([...this.lent.values()].flat());
    const count = Math.min(cpus, pooled);
    const lent = (this.cpuSets.get(1) ?? []).filter((number) => !taken.has(number)).slice(0, count);
    invariant(lent.length === count, 'an item is assigned only when its CPUs are free');
    this.lent.set(lease, lent);
    return lent;
  }

  release(lease: string): void {
    this.lent.delete(lease);
  }

  /**
   * Prefixes `argv` with taskset. A missing program is not wrapped, so that starting it fails with
   * the usual error.
   */
  pinned(argv: readonly string[], cpus: readonly number[], searchPath?: string): readonly string[] {
    if (locateProgram(argv[0] ?? '', searchPath).file === null) return argv;
    return [this.options.program, '-c', cpus.join(','), ...argv];
  }
}
