/**
 * A time-limited permit to run commands, which the master renews with its heartbeats [P-332]. It is
 * held by the worker host, the child process that runs the commands.
 *
 * The worker host tracks the expiry itself, because a master that is blocked on the file server
 * cannot act. A long gap between renewals also indicates a file server outage, which does not count
 * towards a command's time limit.
 */
import { open } from 'node:fs/promises';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { WorkerPermit } from '../../base/records/generated/worker-permit.ts';
import { OUTAGE_MS_MIN } from '../../base/records/timing.ts';
import { monotonicMs } from './messages.ts';

export class RunPermit {
  /**
   * True while the permit is expired. This master may then have been dropped from the view, so
   * another master may be running the same items.
   */
  hasExpired = false;
  private readonly directory: string | undefined;
  private readonly onChange: () => void;
  private latest: { readonly receivedAtMs: number; readonly isOutage: boolean } | null = null;
  private untilMs = Number.POSITIVE_INFINITY;
  private expiry: NodeJS.Timeout | undefined;

  /** `directory` is on the job's file server. `onChange` is called when `hasExpired` changes. */
  constructor(directory: string | undefined, onChange: () => void) {
    this.directory = directory;
    this.onChange = onChange;
  }

  /** The time since the permit expired. The expiry is noticed late if this process was suspended. */
  get overdueMs(): number {
    return Math.max(0, monotonicMs() - this.untilMs);
  }

  /** Whether the time since the last renewal counts as an outage. */
  get isOutage(): boolean {
    const { latest } = this;
    if (latest === null) return false;
    return latest.isOutage || monotonicMs() - latest.receivedAtMs >= OUTAGE_MS_MIN;
  }

  /**
   * Like `isOutage`, but first waits for a response from the file server, because an outage may
   * only just have started. Opening the directory forces a request to the server.
   */
  async checkForOutage(): Promise<boolean> {
    if (this.latest === null || this.directory === undefined) return false;
    await open(this.directory)
      .then((handle) => handle.close())
      .catch(ignoreFailure);
    return this.isOutage;
  }

  renew({ untilMs, isOutage }: WorkerPermit): void {
    this.latest = { receivedAtMs: monotonicMs(), isOutage };
    this.untilMs = untilMs;
    const remainingMs = untilMs - monotonicMs();
    clearTimeout(this.expiry);
    if (remainingMs > 0) this.expiry = setTimeout(() => this.setExpired(true), remainingMs);
    this.setExpired(remainingMs <= 0);
  }

  private setExpired(hasExpired: boolean): void {
    if (hasExpired === this.hasExpired) return;
    this.hasExpired = hasExpired;
    this.onChange();
  }
}
