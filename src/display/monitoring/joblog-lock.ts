/**
 * Ensures that only one master at a time writes to the `--joblog` file. NFS appends are not atomic,
 * because each client writes at its cached file size. NFS does guarantee close-to-open consistency,
 * so each writer opens, appends to and closes the file while holding this lock.
 *
 * The lock file is in the coordination directory, where the lock proof has shown that locks work. A
 * dead or suspended host can hold a lock indefinitely, so after one member TTL, the waiting masters
 * switch to a new lock file with the next number. The lock does not protect against a master that
 * later wakes up in the middle of an append, or against the masters of another job.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { LockDescriptor, LockPort } from '../../base/ports/locks.ts';
import { silentLog } from '../../base/ports/log.ts';
import { RetryPolicy } from '../../base/async/retry-policy.ts';
import { RealClock } from '../../host/process/clock.ts';
import { layout } from '../../base/records/layout.ts';

const RETRY_MS_MIN = 10;
const RETRY_MS_MAX = 500;

export interface JoblogLockPorts {
  readonly directory: Pick<SharedDirectory, 'listFresh'>;
  readonly locks: LockPort;
}

export class JoblogLock {
  private readonly ports: JoblogLockPorts;
  private readonly epoch: string;
  private readonly memberTtlMs: number;
  private readonly retries: RetryPolicy;

  constructor(ports: JoblogLockPorts, epoch: string, memberTtlMs: number) {
    this.ports = ports;
    this.epoch = epoch;
    this.memberTtlMs = memberTtlMs;
    const { signal } = new AbortController();
    this.retries = new RetryPolicy({ clock: new RealClock(), log: silentLog, memberTtlMs, signal });
  }

  /** Acquires the lock, runs `work`, and releases the lock. */
  async hold(work: () => Promise<void>): Promise<void> {
    const lock = await this.retries.retry(() => this.acquire());
    try {
      await work();
    } finally {
      await lock.close();
    }
  }

  close(): void {
    this.ports.locks.close?.();
  }

  /** The highest number among the job's lock files, or 0 if there are none. */
  private latestNumber(): number {
    const names = this.ports.directory.listFresh(layout.outputs(this.epoch)) ?? [];
    return Math.max(
      0,
      ...names.map((name) => Number(/^joblog\.(\d+)\.lock$/.exec(name)?.[1] ?? 0)),
    );
  }

  private async acquire(): Promise<LockDescriptor> {
    for (let number = this.latestNumber(); ;) {
      const path = layout.joblogLock(this.epoch, number);
      const lock = await this.ports.locks.open(path, { create: true });
      let isHeld = false;
      try {
        isHeld = (await this.waitFor(lock, number)) && this.latestNumber() <= number;
        if (isHeld) return lock;
      } finally {
        if (!isHeld) await lock.close();
      }
      number = Math.max(number + 1, this.latestNumber());
    }
  }

  /**
   * Returns false if the lock is still held after the member TTL, or if another master has switched
   * to a newer lock file.
   */
  private async waitFor(lock: LockDescriptor, number: number): Promise<boolean> {
    // Add up the pauses instead of reading the clock, so that time during which this process is
    // suspended does not count.
    for (let waitedMs = 0; waitedMs < this.memberTtlMs;) {
      const outcome = await lock.tryExclusive();
      if (outcome.kind === 'acquired') return true;
      if (outcome.kind === 'failed')
        throw new FlockstepError(
          'E_LOCK',
          'cannot write to the --joblog file, because its lock in the coordination directory ' +
            `cannot be acquired: ${outcome.text}`,
        );
      if (this.latestNumber() > number) return false;
      const pauseMs = RETRY_MS_MIN + Math.random() * Math.min(waitedMs, RETRY_MS_MAX);
      await sleep(pauseMs);
      waitedMs += pauseMs;
    }
    return false;
  }
}
