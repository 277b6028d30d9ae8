/**
 * Keeps an evicted master's commands alive, though suspended, while it rejoins [P-335]. It carries
 * the worker pool and the unsettled attempts from one incarnation of the master to the next.
 *
 * Guarantee: a suspended command continues only after the ledger has returned its lease to this
 * master. Otherwise it is terminated, and its result is never stored.
 */
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { FOR_PEOPLE } from '../../base/ports/log.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import type { CommandResult, WorkerEvents, WorkerPool } from '../../base/ports/workers.ts';
import { plural } from '../../base/strings/words.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { UnsettledAttempt } from '../scheduler/unsettled.ts';
import type { Scheduler } from '../scheduler/work.ts';
import type { LateWrites } from './late-writes.ts';
import { DISCARD_MS } from '../../base/records/timing.ts';

interface Cargo {
  readonly pool: WorkerPool;
  readonly attempts: readonly UnsettledAttempt[];
  /** The version of the command that the attempts run. */
  readonly revision: number;
  /** The results that the pool has reported since the eviction. */
  readonly results: CommandResult[];
}

/** The parts of the rejoined master that take the work over. */
interface Successor {
  readonly ledger: Ledger;
  readonly work: Scheduler;
  readonly revision: number;
  readonly events: WorkerEvents;
  readonly logPath: string;
  /** False once the rejoined master is exiting in turn. */
  readonly isActive: () => boolean;
}

export class CarriedWork {
  /** The number of attempts that this master has resumed so far. */
  resumedCount = 0;
  private readonly ports: Pick<MasterPorts, 'log' | 'random'>;
  private readonly lateWrites: LateWrites;
  private cargo: Cargo | null = null;

  constructor(ports: Pick<MasterPorts, 'log' | 'random'>, lateWrites: LateWrites) {
    this.ports = ports;
    this.lateWrites = lateWrites;
  }

  /** The pool with the suspended commands, or null if nothing is being carried. */
  get pool(): WorkerPool | null {
    return this.cargo?.pool ?? null;
  }

  get items(): string[] {
    return (this.cargo?.attempts ?? []).map(({ running }) => running.lease.item);
  }

  /**
   * The computing time that would be lost with the carried attempts. A suspended command is worth
   * the whole outage timeout, but not Infinity, because it cannot end by itself (see `FullDisk`).
   */
  get workAtStakeMs(): number {
    return (this.cargo?.attempts ?? []).reduce(
      (sum, { ended }) => sum + (ended?.result.durationMs ?? Number.MAX_SAFE_INTEGER),
      0,
    );
  }

  /** Takes the pool from an evicted master, and suspends its commands if they are still running. */
  take(pool: WorkerPool, attempts: readonly UnsettledAttempt[], revision: number): void {
    const results: CommandResult[] = [];
    this.cargo = { pool, attempts, revision, results };
    pool.permitRunning?.(0);
    pool.handOver?.({
      result: (result) => results.push(result),
      // The next `handOver` repeats these two events.
      ready: () => undefined,
      died: () => undefined,
    });
  }

  /**
   * Reclaims the leases that nobody has taken over, and terminates the other commands. If this
   * master is evicted again meanwhile, the work is still carried afterwards.
   */
  async resume({ ledger, work, revision, events, logPath, isActive }: Successor): Promise<void> {
    const { cargo } = this;
    if (cargo === null) return;
    const { pool, attempts, results } = cargo;
    const reclaim = async ({ running, isUsable }: UnsettledAttempt): Promise<boolean> =>
      (await isUsable) && revision === cargo.revision && ledger.reclaim(running.lease);
    const areReclaimed = await Promise.all(attempts.map(reclaim));
    if (!isActive()) return;
    this.cargo = null;
    for (const [index, attempt] of attempts.entries()) {
      if (areReclaimed[index] === true) this.lateWrites.forget(attempt.running.lease);
      work.adopt(attempt, areReclaimed[index] === true);
    }
    for (const result of results) events.result(result);
    pool.handOver?.(events, logPath);
    const resumed = areReclaimed.filter(Boolean).length;
    this.resumedCount += resumed;
    this.ports.log.info(
      FOR_PEOPLE,
      `rejoined the run, and kept ${resumed} of the ${plural(attempts.length, 'item')} that ` +
        'this master was working on',
    );
  }

  /** Terminates the carried commands, because this master will not resume them. */
  async discard(): Promise<void> {
    const { cargo } = this;
    if (cargo === null) return;
    this.cargo = null;
    cargo.pool.killAll();
    await cargo.pool.shutdown({ seed: this.ports.random.hex(32), graceMs: DISCARD_MS });
    for (const result of cargo.results) this.lateWrites.noteEnd(result);
    this.lateWrites.noteShutdown();
    const unended = cargo.attempts.filter(({ ended }) => ended === null);
    await Promise.all(
      unended.map(async ({ running }) => running.recordEnd?.().catch(ignoreFailure)),
    );
  }
}
