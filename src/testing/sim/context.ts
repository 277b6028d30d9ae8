/**
 * The state shared by all ports (file, lock and clock interfaces) of one simulated process. It also
 * applies latency and injected faults to their operations.
 */
import { storeError } from '../../base/errors/errors.ts';
import type { Faults } from './faults.ts';
import type { FileOperation } from './server.ts';
import type { SimulatedFiles } from './files.ts';
import type { SeededRandom } from './random.ts';
import type { Owner, Scheduler } from './scheduler.ts';

/**
 * Thrown by a synchronous operation of a killed process, so that its code has no further effect.
 */
export class SimulatedCrash extends Error {
  constructor(process: string) {
    super(`simulated process ${process} is dead`);
    this.name = 'SimulatedCrash';
  }
}

/** Builds an error like those of Node's fs module. */
export const systemError = (errno: string, operation: string): Error =>
  Object.assign(new Error(`${errno}: simulated, ${operation}`), { code: errno });

type SharedPart = 'name' | 'client' | 'owner' | 'scheduler' | 'files' | 'faults' | 'random';

export interface ProcessParts extends Pick<ProcessContext, SharedPart> {
  /** Kills this process and releases its locks. */
  readonly kill: () => void;
}

/**
 * The state that all ports of one simulated process share.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class ProcessContext {
  readonly name: string;
  /** The index of the host on which the process runs. */
  readonly client: number;
  /** The process as the scheduler knows it, through which its events are paused or dropped. */
  readonly owner: Owner;
  readonly scheduler: Scheduler;
  readonly files: SimulatedFiles;
  readonly faults: Faults;
  readonly random: SeededRandom;
  private readonly kill: () => void;

  constructor(parts: ProcessParts) {
    this.name = parts.name;
    this.client = parts.client;
    this.owner = parts.owner;
    this.scheduler = parts.scheduler;
    this.files = parts.files;
    this.faults = parts.faults;
    this.random = parts.random;
    this.kill = parts.kill;
  }

  /**
   * Waits for the latency of one asynchronous operation. Never resolves once the process is dead.
   * `label` describes the operation in the trace, and `operation` determines its load on the
   * server.
   */
  async pass(label: string, operation?: FileOperation): Promise<void> {
    const latencyMs = this.random.between(this.faults.plan.latencyMs) + this.queuedMs(operation);
    await this.scheduler.delay(this.owner, latencyMs, label);
  }

  /**
   * Runs `effect` as one asynchronous operation. After the latency, the fault plan may kill the
   * process or inject a store error, either before or after the effect.
   */
  async perform<T>(operation: FileOperation, path: string, effect: () => T): Promise<T> {
    await this.pass(`${operation} ${path}`, operation);
    if (this.killIfPlanned(operation, 'before', path)) return neverResolves();
    const failure = this.faults.failure(operation, this.client, path);
    if (failure?.effect === 'before') throw this.storeFailure(failure.errno, operation, path);
    const result = effect();
    if (this.killIfPlanned(operation, 'after', path)) return neverResolves();
    if (failure !== null) throw this.storeFailure(failure.errno, operation, path);
    return result;
  }

  /** Like `perform`, for a synchronous operation. The process is blocked for its duration. */
  performNow<T>(operation: FileOperation, path: string, effect: () => T): T {
    if (!this.owner.alive) throw new SimulatedCrash(this.name);
    const busyMs = this.faults.plan.synchronousMs + this.queuedMs(operation);
    this.scheduler.occupy(this.owner, busyMs);
    if (this.killIfPlanned(operation, 'before', path)) throw new SimulatedCrash(this.name);
    const failure = this.faults.failure(operation, this.client, path);
    if (failure?.effect === 'before') throw this.storeFailure(failure.errno, operation, path);
    const result = effect();
    if (this.killIfPlanned(operation, 'after', path)) throw new SimulatedCrash(this.name);
    if (failure !== null) throw this.storeFailure(failure.errno, operation, path);
    return result;
  }

  /** Builds the error that flockstep reports when a file system call fails with `errno`. */
  storeFailure(errno: string, operation: string, path: string): Error {
    return storeError(operation, path, systemError(errno, operation));
  }

  /** The time that an operation which begins now spends in the server's queue. */
  private queuedMs(operation?: FileOperation): number {
    const beganMs = Math.max(this.scheduler.now, this.owner.stoppedUntilMs);
    return this.faults.queuedMs(beganMs, operation);
  }

  /** Kills this process if a rule of the fault plan applies here, and returns whether it did. */
  private killIfPlanned(operation: FileOperation, when: 'before' | 'after', path: string): boolean {
    const { client, name: process } = this;
    if (!this.faults.kills({ operation, when, client, process, path })) return false;
    this.kill();
    return true;
  }
}

const neverResolves = <T>(): Promise<T> => new Promise<T>(() => undefined);
