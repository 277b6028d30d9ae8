/**
 * Follows a job's items as they finish, without joining the job. It writes nothing and takes no
 * lock.
 *
 * Guarantee: a consumer that applies all changes in order has the same finished items as the ledger
 * at the last poll. Each shard is a log of numbered transactions, and the follower's position
 * consists of those numbers, so it stays valid across compaction, views and runs. After resuming
 * from a saved position, some changes may be repeated.
 *
 * The first poll loads each shard's newest snapshot. Later polls cost one directory listing per
 * shard, a few job-level reads, and the new transactions. There is one exception: if a requested
 * rerun is abandoned, the item gets its old result back (rules/retained.ts), whose details must be
 * found in the older part of the log.
 */
import { latestView } from '../../coordinator/members/stored-view.ts';
import { pacer } from '../../base/async/pacer.ts';
import { readUnlessRemoved, listWithRetry } from '../../base/async/record-reader.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { JOB, type Job } from '../../base/records/record-kinds.ts';
import { hasShards, readerContext, type LedgerReaderOptions } from './reader.ts';
import type { ShardState } from './rules/ledger.ts';
import { lastSelection } from './selection/selections.ts';
import {
  ShardFollower,
  START_POSITION,
  type ItemChange,
  type ShardPosition,
} from './shard/follower.ts';
import type { LedgerPorts } from './types.ts';
import { lacksLedger } from './deferred.ts';
import { fetchShortLogs } from './shard/prefetch.ts';

/** How far a follower has read. It is plain JSON, so that another process can resume from it. */
export interface FollowPosition {
  /** The digest of the job record, which identifies the job uniquely. */
  readonly job: string;
  readonly shards: readonly ShardPosition[];
}

interface FollowOptions {
  /** A saved position from which to resume. By default, the follower starts at the beginning. */
  readonly from?: FollowPosition | undefined;
  /**
   * Restricts the first poll to failed items, and done items whose record contains one of these
   * strings.
   */
  readonly mentioning?: readonly string[] | undefined;
  /**
   * Restricts the follower to one shard. Receives the number of shards, and returns the shard to
   * read.
   */
  readonly only?: (shards: number) => number;
  /**
   * Reads every transaction after the newest snapshots, instead of skipping ahead with incremental
   * snapshots (deltas).
   */
  readonly replays?: boolean;
  /** Called for each transaction that is read, shard by shard and in order. */
  readonly applied?: LedgerReaderOptions['applied'];
}

/**
 * A stale file handle looks like a missing file, so a job counts as removed only after several
 * checks.
 */
const CHECKS_BEFORE_REMOVED = 3;
const CHECK_PAUSE_MS = 100;

const findJobRecord = async (ports: LedgerPorts): Promise<Job | null> => {
  const view = await latestView(ports);
  if (view === null) return null;
  const names = await listWithRetry(ports.directory, layout.state(view.epoch));
  if (!names.includes('job.json')) return null;
  return readUnlessRemoved(ports, layout.job(view.epoch), JOB);
};

export class LedgerFollower {
  readonly #ports: LedgerPorts;
  readonly #options: FollowOptions;
  #job: Job | null = null;
  #shards: readonly ShardFollower[] = [];
  /** A shard's remaining changes, if the consumer stopped iterating partway through a poll. */
  #unreported: Generator<ItemChange, void> | null = null;
  #isListing = true;

  constructor(ports: LedgerPorts, options: FollowOptions = {}) {
    this.#ports = ports;
    this.#options = options;
  }

  /**
   * How far the follower has read. A shard's position advances once all of its changes have been
   * consumed. Until the job has a ledger, this is the `from` option, if any.
   */
  get position(): FollowPosition | undefined {
    if (this.#job === null) return this.#options.from;
    const { digest: job, shards: length } = this.#job;
    const shards = Array.from(
      { length },
      (_, shard) => this.#options.from?.shards[shard] ?? START_POSITION,
    );
    for (const { state, position } of this.#shards) shards[state.shard] = position;
    return { job, shards };
  }

  get epoch(): string | null {
    return this.#job?.epoch ?? null;
  }

  /**
   * Whether the latest run's input scan was incomplete at the last poll. A run starts with an empty
   * selection, so while this is true, an unselected item may still be selected again.
   */
  get isListing(): boolean {
    return this.#isListing;
  }

  /** The shards that are read, as of the last poll. */
  states(): readonly ShardState[] {
    return this.#shards.map(({ state }) => state);
  }

  /**
   * Polls once; polls must not overlap. Yields nothing while the job has no ledger. If the job is
   * gone, throws E_DIRECTORY with `details.job` set to 'removed' or 'replaced'.
   */
  changes(): AsyncGenerator<ItemChange> {
    return this.#poll(async (shard) => {
      await shard.prefetch();
      this.#unreported = shard.changes();
    });
  }

  /** Polls once without reporting changes, for a caller that needs only `states`. */
  async advance(): Promise<void> {
    for await (const _ of this.#poll((shard) => shard.skip()));
  }

  /**
   * Instead of polling, reads the job once. No shard is retained after its visit, so that a large
   * job need not fit into memory.
   */
  async visitShards(
    visit: (shard: ShardState, changes: Iterable<ItemChange>) => Promise<void>,
  ): Promise<void> {
    const { directory } = this.#ports;
    const job = await this.#readFollowedJob();
    if (job === null || !(await withRetry(directory, () => hasShards(this.#ports, job.epoch))))
      return;
    const shards = this.#open(job);
    try {
      const hasNoLedger = await lacksLedger(directory, job);
      const logs = hasNoLedger
        ? []
        : await fetchShortLogs(
            this.#ports,
            shards.map(({ state }) => state),
            job.incarnation,
          );
      for (let shard = shards.shift(); shard !== undefined; shard = shards.shift()) {
        if (!hasNoLedger) await shard.read(job.incarnation, logs.shift());
        await shard.prefetch();
        await visit(shard.state, shard.changes());
      }
    } finally {
      // Check whether the job was removed during the read, in which case its shards would merely
      // appear damaged or incomplete.
      await this.#readFollowedJob();
    }
  }

  async *#poll(onRead: (shard: ShardFollower) => Promise<void> | void): AsyncGenerator<ItemChange> {
    const job = await this.#readFollowedJob();
    if (job === null) return;
    if (this.#job === null) {
      const ports = this.#ports;
      if (!(await withRetry(ports.directory, () => hasShards(ports, job.epoch)))) return;
      this.#shards = this.#open(job);
    }
    try {
      yield* this.#report();
      const { selection, isIncomplete } = await lastSelection(this.#ports.directory, job.epoch);
      const hasRead = this.#shards.some(({ position }) => position.number > 0);
      const hasNoLedger = !hasRead && (await lacksLedger(this.#ports.directory, job));
      const unread = hasRead || hasNoLedger ? [] : this.states();
      const logs = await fetchShortLogs(this.#ports, unread, job.incarnation);
      for (const shard of hasNoLedger ? [] : this.#shards) {
        await shard.read(job.incarnation, logs.shift());
        this.#isListing ||= isIncomplete || shard.state.selection > selection;
        await onRead(shard);
        yield* this.#report();
      }
      this.#isListing = isIncomplete || this.states().some((it) => it.selection > selection);
    } catch (error) {
      // A job that was removed during the poll looks like a damaged ledger, so check for removal
      // first.
      await this.#readFollowedJob();
      throw error;
    }
  }

  #open(job: Job): ShardFollower[] {
    const { from, mentioning, applied, only, replays = false } = this.#options;
    const deltasUntil = replays ? 0 : Infinity;
    const context = readerContext(
      { ...job, deltasUntil, ...(applied && { applied }) },
      this.#ports,
    );
    this.#job = job;
    const chosen = only
      ? [only(job.shards)]
      : Array.from({ length: job.shards }, (_, shard) => shard);
    return chosen.map(
      (shard) => new ShardFollower(context, shard, { position: from?.shards[shard], mentioning }),
    );
  }

  /**
   * Yields the changes in `#unreported`. It calls `next` manually, because a `for` loop would close
   * the generator if the consumer stopped early, and the remaining changes would be lost.
   */
  async *#report(): AsyncGenerator<ItemChange> {
    const { clock } = this.#ports;
    const yieldIfDue = pacer(clock);
    for (;;) {
      const next = this.#unreported?.next();
      if (next === undefined || next.done === true) return;
      yield next.value;
      await yieldIfDue();
    }
  }

  /**
   * Reads the job record, or returns null if there is no job yet. Throws if the job being followed
   * has been removed or replaced.
   */
  async #readFollowedJob(): Promise<Job | null> {
    const followed = this.#job?.digest ?? this.#options.from?.job;
    for (let attempt = 1; ; attempt++) {
      const job = await findJobRecord(this.#ports);
      if (followed === undefined || job?.digest === followed) return job;
      if (job !== null) throw this.#goneError('replaced');
      if (attempt === CHECKS_BEFORE_REMOVED) throw this.#goneError('removed');
      await this.#ports.clock.sleep(CHECK_PAUSE_MS);
    }
  }

  #goneError(job: 'removed' | 'replaced'): FlockstepError {
    const directoryPath = this.#ports.directory
      .hostPath(layout.marker)
      .slice(0, -layout.marker.length - 1);
    const what =
      job === 'removed'
        ? 'was removed'
        : 'was replaced by another job, so the outcome of the original job is unknown';
    return new FlockstepError('E_DIRECTORY', `the job in ${directoryPath} ${what}`, {
      details: { job },
    });
  }
}
