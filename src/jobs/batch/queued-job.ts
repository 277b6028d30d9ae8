/**
 * Provides item counts and result listings for a submitted job whose masters have not started
 * listing its inputs. Its ledger is then missing or still reflects the previous run.
 *
 * `submit` checks the inputs before queueing the job, and stores the items that have to run ("the
 * check"). This file combines those items, and any `add` or `cancel` requests made since, with the
 * existing ledger.
 */
import type { RealDirectory } from '../../host/fs/directory.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import type { PendingItem } from '../../host/inputs/preview.ts';
import type { ResultsDirs } from '../reader/locate.ts';
import { findJob, portsOf, type JobReader } from '../reader/open.ts';
import type { ItemResult } from '../reader/results/item-result.ts';
import { listsRetained, type ListOptions } from '../reader/results/job-listing.ts';
import { listingOf, type ResultListing } from '../reader/results/listing.ts';
import { jobOfResults, readListing } from '../reader/results/results.ts';
import { buildResultRow } from '../reader/results/rows.ts';
import { lastSelection } from '../../runner/ledger/selection/selections.ts';
import type { LedgerCounts } from '../../base/records/items/item.ts';
import type { Submission } from '../../base/records/record-kinds.ts';
import { readAddition } from '../../runner/steering/additions.ts';
import { readHeldCancels } from '../../runner/steering/held-cancels.ts';
import { readItemRequests, readLogEnd, type LogEnd } from '../../runner/steering/log.ts';
import { readCheckedItems } from './checked-items.ts';
import { StoredSubmission } from './submission.ts';
import { AWAITS_RERUN } from '../reader/results/retained.ts';
import { CANCELLED } from '../../base/records/items/failure-reasons.ts';

/** Stands in for the result of the check when there is no usable one. */
const UNCHECKED = {
  counts: { items: 0, pending: 0, leased: 0, committing: 0, done: 0, failed: 0 },
  request: 0,
};

export const queuedItemIdentity = ({
  name,
  origin,
}: Pick<PendingItem, 'name' | 'origin'>): string =>
  origin === undefined ? `name ${name}` : `origin ${origin}`;

export interface QueuedItem extends PendingItem {
  readonly isCancelled: boolean;
}

/**
 * Merges the queued items into the stored results. A queued item normally replaces its stored
 * result. If `keepsResults` is true, a successful result is listed instead, marked as outdated.
 */
function* withQueued(
  stored: Iterable<ItemResult> | null,
  queued: Iterable<QueuedItem>,
  keepsResults: boolean,
): Generator<ItemResult> {
  const retained = new Set<string>();
  // Maps the key of each queued item to the details of its stored result, if it has one.
  const storedDetails = new Map<string, Pick<ItemResult, 'content' | 'parameters'> | undefined>();
  if (stored !== null) for (const { item = '' } of queued) storedDetails.set(item, undefined);
  for (const result of stored ?? []) {
    const { item, content, parameters } = result;
    if (storedDetails.has(item) && keepsResults && result.status === 'done' && !result.superseded) {
      retained.add(item);
      yield { ...result, ...AWAITS_RERUN, current: true };
    } else if (storedDetails.has(item)) storedDetails.set(item, { content, parameters });
    // Waiting items that are not part of the submission will be set aside.
    else yield result.status === 'waiting' ? { ...result, current: false } : result;
  }
  for (const { item = '', isCancelled, name, origin = null, parameters = [] } of queued) {
    if (retained.has(item)) continue;
    const before = storedDetails.get(item);
    storedDetails.delete(item);
    yield {
      ...buildResultRow(before === undefined ? '' : item, {
        status: isCancelled ? 'failed' : 'waiting',
        path: null,
      }),
      ...(before === undefined ? {} : { content: before.content }),
      name,
      origin,
      parameters: before?.parameters ?? parameters,
      reason: isCancelled ? CANCELLED : '',
    };
  }
}

export class QueuedJob {
  readonly submission: StoredSubmission;
  /**
   * A reader of the job's ledger, which does not reflect this submission yet. Null if there is no
   * ledger.
   */
  readonly job: JobReader | null;
  /**
   * The latest position and state of the job's log of requests (`add`, `cancel` and so on) when
   * this object was created.
   */
  readonly end: LogEnd;

  private constructor(submission: StoredSubmission, job: JobReader | null, end: LogEnd) {
    this.submission = submission;
    this.job = job;
    this.end = end;
  }

  /** Null if nothing was submitted, or if there is nothing to overlay on the ledger. */
  static async open(directory: RealDirectory): Promise<QueuedJob | null> {
    const submission = await StoredSubmission.open(directory);
    if (submission === null) return null;
    const found = await findJob(directory);
    const job = found?.hasLedger() === true ? found : null;
    const epoch = found?.view.epoch ?? submission.firstEpoch;
    if (job !== null) {
      const { checked } = submission.record;
      if (checked === undefined || submission.isClosed) return null;
      // A master has begun to list the inputs since the check, so the ledger is up to date.
      if ((await lastSelection(directory, epoch)).selection > checked.view) return null;
    }
    return new QueuedJob(submission, job, await readLogEnd(portsOf(directory), epoch));
  }

  /**
   * The result of the check: the item counts, and the position in the request log up to which they
   * are current. It is ignored if `gc` has since removed the ledger that it was based on.
   */
  private get checked(): Pick<NonNullable<Submission['checked']>, 'counts' | 'request'> {
    const { checked } = this.submission.record;
    return checked === undefined || (checked.view > 0 && this.job === null) ? UNCHECKED : checked;
  }

  /** The items that requests have added or requeued since the check. */
  private async readRequestedItems(): Promise<Record<'added' | 'retried', QueuedItem[]>> {
    const ports = portsOf(this.submission.directory);
    const { request: since } = this.checked;
    const additions = new Map<string, PendingItem>();
    for (const { request } of await readItemRequests(ports, this.end, since))
      if (request.kind === 'add')
        for (const item of await readAddition(ports, this.end.state.epoch, request.addition))
          additions.set(queuedItemIdentity(item), item);
    if (this.job === null) {
      const added = [...additions.values()].map((item) => ({ ...item, isCancelled: false }));
      return { added, retried: [] };
    }
    // When no master is running, `add` and `cancel` apply their requests directly to the ledger, so
    // read the effects from there.
    const [added, retried]: [QueuedItem[], QueuedItem[]] = [[], []];
    for (const { items, pending, failed } of (await this.job.ledger()).states)
      for (const item of [...pending, ...failed]) {
        const state = items.get(item);
        if (state === undefined) continue;
        const isChangedByRequest = (state.request ?? 0) > since;
        const row = { ...state, item, isCancelled: state.phase === 'failed' };
        if (row.isCancelled && !isChangedByRequest) continue;
        if (additions.has(queuedItemIdentity(state))) added.push(row);
        else if (isChangedByRequest) retried.push(row);
      }
    return { added, retried };
  }

  /**
   * Returns all queued items. `added` and `retried` count those that later requests added or
   * requeued, excluding any that the check had already found.
   */
  private async read(): Promise<{ items: Iterable<QueuedItem>; added: number; retried: number }> {
    const checked = this.checked === UNCHECKED ? [] : readCheckedItems(this.submission);
    // The names of items that were cancelled before they were in the ledger.
    const cancelledNames = await readHeldCancels(portsOf(this.submission.directory), this.end);
    const requested = await this.readRequestedItems();
    const unchecked = new Set([...requested.added, ...requested.retried].map(queuedItemIdentity));
    if (unchecked.size > 0) for (const item of checked) unchecked.delete(queuedItemIdentity(item));
    const added = requested.added.filter((item) => unchecked.has(queuedItemIdentity(item)));
    const retried = requested.retried.filter((item) => unchecked.has(queuedItemIdentity(item)));
    const items = {
      *[Symbol.iterator](): Generator<QueuedItem> {
        for (const item of checked)
          yield { isCancelled: cancelledNames.has(item.name ?? ''), ...item };
        for (const item of [...added, ...retried])
          yield { ...item, isCancelled: item.isCancelled || cancelledNames.has(item.name ?? '') };
      },
    };
    return { items, added: added.length, retried: retried.length };
  }

  /**
   * The waiting items, including any that have been cancelled. The result can be iterated
   * repeatedly.
   */
  async items(): Promise<Iterable<QueuedItem>> {
    return (await this.read()).items;
  }

  /** The counts that the job will have once its inputs are listed. */
  async counts(): Promise<LedgerCounts> {
    const { counts, request } = this.checked;
    // The counts still hold if no request has added or cancelled items since the check.
    if (this.end.state.lastOnItems <= request) return counts;
    const { items, added, retried } = await this.read();
    let cancelled = 0;
    for (const { isCancelled } of items) if (isCancelled) cancelled += 1;
    return {
      ...counts,
      items: counts.items + added,
      pending: counts.pending + added + retried - cancelled,
      failed: Math.max(0, counts.failed - retried) + cancelled,
    };
  }

  /**
   * Lists the stored results together with the queued items. An item that is not in the ledger yet
   * has '' as its key.
   */
  async listing(options: ListOptions, job = this.job): Promise<ResultListing> {
    return listingOf(await this.results(options, job), { ...options, areMarked: true });
  }

  /** The rows of `listing`, unsorted. The result can be iterated repeatedly. */
  async results(options: ListOptions, job = this.job): Promise<Iterable<ItemResult>> {
    const retained = listsRetained(options);
    const stored =
      job === null ? null : await readListing({ ...options, unfinished: true, retained }, job);
    const queued = await this.items();
    return { [Symbol.iterator]: () => withQueued(stored?.rows() ?? null, queued, retained) };
  }
}

export interface OpenedResults {
  /** Null if there is no ledger. */
  readonly job: JobReader | null;
  readonly queued: QueuedJob | null;
  readonly list: (options: ListOptions) => Promise<ResultListing>;
}

/**
 * Opens a job's results like `jobOfResults` and `readListing`, but includes the queued items if the
 * job is still waiting to start.
 */
export const openResults = async (dirs: ResultsDirs): Promise<OpenedResults> => {
  const queued =
    dirs.dir === null ? null : await QueuedJob.open(openCoordinationForReading(dirs.dir));
  const job = queued?.job === null ? null : await jobOfResults(dirs);
  return {
    job,
    queued,
    list: (wanted) => queued?.listing(wanted, job) ?? readListing(wanted, job),
  };
};
