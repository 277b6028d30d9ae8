/**
 * `logs --follow`: waits for an item, and yields its output until the item or its job has ended.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { AttemptFollower, type FollowedEntry } from '../../../jobs/reader/logs/attempt-follower.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import { findJob, portsOf, readItemState, requireJob } from '../../../jobs/reader/open.ts';
import { findResults } from '../../../jobs/reader/results/item-query.ts';
import { LedgerFollower } from '../../../runner/ledger/follower.ts';
import { shardOf } from '../../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import { lastSelection } from '../../../runner/ledger/selection/selections.ts';
import { ERRORS } from '../../../base/errors/errors.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { layout } from '../../../base/records/layout.ts';
import { printable } from '../../../base/strings/words.ts';
import { DATA, printNotice } from '../../terminal/output.ts';
import { StatusFollower } from '../../../library/api/status/follower.ts';

const POLL_MS = 500;
/**
 * A search for an item may read the whole ledger. To limit the load, the pause before the next
 * search is extended by the last search's duration times this factor.
 */
const SEARCH_PAUSE_FACTOR = 4;
const BUFFERING_HINT_DELAY_MS = 10_000;

export const BUFFERING_HINT =
  'many programs buffer output until they exit; use `python3 -u` or `stdbuf -oL PROGRAM` to flush each line';

export interface FollowedItem {
  readonly epoch: string;
  readonly item: string;
}

/**
 * Whether the item is still waiting or running. An item in the `committing` phase counts as
 * finished: it already has its result, but may stay in that phase until its master next writes to
 * the ledger.
 */
const isUnfinished = (state: ItemState | undefined): boolean =>
  state !== undefined && ['pending', 'leased'].includes(state.phase);

const isActive = ({ status: { state }, isSuspended }: StatusFollower): boolean =>
  state === 'running' || state === 'queued' || isSuspended;

/**
 * Whether the masters are still listing inputs, and so may add an item or queue it to run again.
 */
const isListing = async (job: StatusFollower, epoch: string): Promise<boolean> => {
  const { status, directory } = job;
  // `workers` is undefined until the root master has published its first status overview.
  const isStarting =
    status.state === 'running' &&
    (status.incomplete === true || status.masters.every((it) => it.workers === undefined));
  return isStarting || (isActive(job) && (await lastSelection(directory, epoch)).isIncomplete);
};

export class ItemFollower {
  /**
   * The exit status for `logs --follow`. Read it only after the `entries` iterator has finished.
   */
  exitCode = 0;
  /** A message to print after the output, or ''. */
  remark = '';
  private readonly dirs: JobDirs;
  private readonly query: string;
  private readonly job: StatusFollower;
  private readonly printedNotices = new Set<string>();

  constructor(dirs: JobDirs, query: string) {
    this.dirs = dirs;
    this.query = query;
    this.job = new StatusFollower(dirs.dir);
  }

  /**
   * Finds the item to follow, repeating `search` while the masters may still add the item or queue
   * it to run again. `search` resolves to the key of the matching item, if any. Returns null if
   * there is nothing to follow.
   */
  async find(search: (epoch: string) => Promise<string | undefined>): Promise<FollowedItem | null> {
    const { directory } = this.job;
    for (;;) {
      await this.job.poll();
      const { status } = this.job;
      const startedMs = performance.now();
      const queued = await this.searchQueuedInputs();
      const job = await findJob(directory);
      const hasLedger = job?.hasLedger() === true;
      // The job started after the status was read, so poll again.
      if (hasLedger && status.epoch === null) {
        await sleep(POLL_MS);
        continue;
      }
      if (queued === 'waiting' && !isActive(this.job)) return null;
      if (queued !== 'waiting' && hasLedger) {
        const { epoch } = job.view;
        const isListingFinished = !(await isListing(this.job, epoch));
        const item = await search(epoch);
        if (isListingFinished) return item === undefined ? null : { epoch, item };
        if (item !== undefined && isUnfinished(await readItemState(directory, epoch, item)))
          return { epoch, item };
      } else if (queued === 'other') return null;
      else if (queued === null && (await job?.members())?.members.some((it) => it.alive) !== true)
        requireJob(await findJob(directory), directory.root, 'logs');
      await this.printNoticeOnce('waiting for the masters to list the inputs');
      await sleep(POLL_MS + SEARCH_PAUSE_FACTOR * (performance.now() - startedMs));
    }
  }

  /**
   * Searches the inputs of a job that `submit` has queued. Returns 'waiting' if the query matches
   * an item that is waiting to run, and 'other' if it does not. Returns null if the job is not
   * queued, for example because a master has started listing its inputs.
   */
  private async searchQueuedInputs(): Promise<'waiting' | 'other' | null> {
    const queued = await QueuedJob.open(this.job.directory);
    if (queued === null || (queued.job !== null && !isActive(this.job))) return null;
    const { dir, output } = this.dirs;
    const options = { output: output ?? dir, dir, lastLines: false, unfinished: true };
    const found = findResults((await queued.listing(options)).rows(), this.query);
    return found.some(({ state }) => state.status === 'waiting') ? 'waiting' : 'other';
  }

  /**
   * Yields the item's log entries as they are written, until the item finishes, leaves the
   * selection, or has no master to run it. Then sets `exitCode` and `remark`.
   */
  async *entries({ epoch, item }: FollowedItem): AsyncIterable<FollowedEntry> {
    const ports = portsOf(this.job.directory);
    const attempts = new AttemptFollower(join(this.dirs.dir, layout.logs(epoch)), item);
    const ledger = new LedgerFollower(ports, {
      only: (shards) => shardOf(item, shards),
      applied: attempts.note.bind(attempts),
    });
    let startedMs: number | undefined;
    let hasStdout = false;
    for (;;) {
      // Read the masters' status, then the ledger, then the logs. The order matters: if the status
      // shows that the job has stopped, the ledger read after it is final, and if the ledger shows
      // that the item has finished, the logs read after it are complete.
      await this.job.poll();
      const { status } = this.job;
      await ledger.advance();
      const [shard] = ledger.states();
      const state = shard?.items.get(item);
      if (shard === undefined || state === undefined) return this.end(1, 'is not in the job');
      const isStopped = !isActive(this.job) || status.epoch !== epoch;
      const alive = new Set(status.masters.flatMap((it) => (it.alive ? [it.incarnation] : [])));
      for (const entry of attempts.read({ nowMs: performance.now(), state, alive, isStopped })) {
        startedMs ??= performance.now();
        hasStdout ||= 'stream' in entry && entry.stream === 'stdout';
        yield entry;
        if (DATA.stdout.isClosed) return;
      }
      const isOutsideSelection = !ledger.isListing && !isSelected(state, shard.selection);
      if (attempts.isIdle && (isStopped || isOutsideSelection || !isUnfinished(state)))
        return this.conclude(state, isOutsideSelection);
      if (this.job.isSuspended)
        await this.printNoticeOnce(
          "the job's masters have stopped sending heartbeats and may have been suspended; " +
            'waiting for them to resume (see `flockstep why`)',
        );
      if (startedMs === undefined) {
        if (isUnfinished(state)) await this.printNoticeOnce('waiting for the item to start');
      } else if (
        !hasStdout &&
        state.phase === 'leased' &&
        performance.now() - startedMs > BUFFERING_HINT_DELAY_MS
      )
        await this.printNoticeOnce(`stdout is empty so far: ${BUFFERING_HINT}`);
      await sleep(POLL_MS);
    }
  }

  private conclude({ phase, reason }: ItemState, isOutsideSelection: boolean): void {
    if (phase === 'done' || phase === 'committing') return;
    if (phase === 'failed') return this.end(1, `has failed: ${printable(reason)}`);
    if (phase === 'withdrawn' || isOutsideSelection)
      return this.end(1, 'is no longer among the inputs');
    this.end(ERRORS.E_INTERRUPTED.exitCode, 'is not done, and no master is working on the job');
  }

  private end(exitCode: number, what: string): void {
    this.exitCode = exitCode;
    this.remark = `${JSON.stringify(printable(this.query))} ${what}`;
  }

  private async printNoticeOnce(text: string): Promise<void> {
    if (!this.printedNotices.has(text)) await printNotice(text);
    this.printedNotices.add(text);
  }
}
