/**
 * Follows the request log for one master throughout its lifetime, across view changes and rejoins.
 *
 * A stop request that applies to the master triggers these abort signals, just as sending a signal
 * to `flockstep run` does:
 * - `leave`: only this master leaves the run.
 * - `drain`: the run stops once its running commands have finished.
 * - `now`: the running commands are also killed.
 */
import { isFlockstepError } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { REQUEST_RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { STORED_REQUEST } from '../../base/records/record-kinds.ts';
import type { Log } from '../../base/ports/log.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { stoppedEarly } from '../../coordinator/members/events.ts';
import { EMPTY_LOG, listedPosition, readAt, type LogEnd, type LogPorts } from './log.ts';
import { stopFor, type Stop } from './rules/state.ts';

/** How often a master that is waiting to become a member lists the log's directory. */
const WAITING_LISTING_MS = 2_000;

export class RequestFollower {
  /** The last entry that was read. */
  end: LogEnd = EMPTY_LOG;
  private readonly submission: string | undefined;
  /** When `refresh` last listed the log's directory. */
  listedAtMs = Number.NEGATIVE_INFINITY;
  /** The log's last position when this master started; null until `begin` is called. */
  private startPosition: number | null = null;
  /** The position of the last entry that was found damaged, kept to avoid repeating the warning. */
  private damagedPosition: number | null = null;
  /** The log's last position when this master became a member; null while it is not one. */
  private memberSince: number | null = null;
  private readonly leaving = new AbortController();
  private readonly draining = new AbortController();
  private readonly killing = new AbortController();
  readonly leave: AbortSignal = this.leaving.signal;
  readonly drain: AbortSignal = this.draining.signal;
  readonly now: AbortSignal = this.killing.signal;
  private readonly reads = new SerialQueue();

  /**
   * `submission` is the digest of the `flockstep submit` record that started this master, if any.
   */
  constructor(submission?: string) {
    this.submission = submission;
  }

  /** How this master must stop, or null if no stop request applies to it. */
  get stop(): Stop | null {
    const { startPosition: position, memberSince, submission } = this;
    return position === null
      ? null
      : stopFor(this.end.state, { position, memberSince, submission });
  }

  /**
   * Called each time the master joins or rejoins the job. Stops that are stored after the first
   * call apply to this master.
   */
  async begin(ports: LogPorts): Promise<void> {
    await ports.directory.makeContainers([layout.requests]);
    const position = await listedPosition(ports.directory);
    this.startPosition ??= position;
    this.memberSince = null;
    await this.readUntil(ports, position);
  }

  /**
   * Call this when root has opened a view that includes this master. `position` is the number of
   * the log's last entry at that time.
   */
  async enterView(ports: LogPorts, position: number): Promise<void> {
    await this.readUntil(ports, position);
    this.memberSince ??= position;
    this.triggerStopSignals();
  }

  /**
   * Reads up to the last entry in a fresh directory listing. On file systems without hard links, a
   * killed CLI command can leave that entry incomplete. An incomplete entry is not a request, and
   * must not fail the job.
   */
  async refresh(ports: LogPorts & { readonly log: Log }): Promise<void> {
    this.listedAtMs = ports.clock.now();
    const position = await listedPosition(ports.directory);
    const isStillDamaged = (): boolean =>
      !readRecordOnce(
        ports.directory,
        layout.request(position),
        STORED_REQUEST,
        REQUEST_RECORD_BYTES_MAX,
      ).ok;
    if (position === this.damagedPosition && (await withRetry(ports.directory, isStillDamaged)))
      return;
    try {
      await this.readUntil(ports, position);
    } catch (error) {
      if (!isFlockstepError(error) || error.code !== 'E_RECORD') throw error;
      this.damagedPosition = position;
      ports.log.warn(
        { error: error.message },
        'the job keeps running, but new requests (such as `add` or `cancel`) are blocked',
      );
      await this.readUntil(ports, position - 1);
    }
  }

  /** A rate-limited `refresh`, for a master that is waiting to become a member. */
  async refreshIfDue(ports: LogPorts & { readonly log: Log }): Promise<void> {
    if (ports.clock.now() - this.listedAtMs >= WAITING_LISTING_MS) await this.refresh(ports);
  }

  /**
   * Throws if a stop applies to this master, so that it cannot create a view and thereby start
   * another run.
   */
  async checkNotStopped(ports: LogPorts & { readonly log: Log }): Promise<void> {
    await this.refresh(ports);
    if (this.stop !== null) throw stoppedEarly();
  }

  /** Reads up to a position that is known to exist. */
  readUntil(ports: LogPorts, position: number): Promise<void> {
    return this.reads.run(async () => {
      if (position > this.end.position) this.advanceTo(await readAt(ports, position));
    });
  }

  /** Advances to an entry that this master has read or written. */
  advanceTo({ position, state }: LogEnd): void {
    if (position <= this.end.position) return;
    this.end = { position, state };
    this.triggerStopSignals();
  }

  private triggerStopSignals(): void {
    const { stop } = this;
    if (stop === 'leave') this.leaving.abort();
    if (stop === 'drain' || stop === 'now') this.draining.abort();
    if (stop === 'now') this.killing.abort();
  }
}
