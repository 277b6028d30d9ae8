/**
 * Implements `cancel`, which marks items as failed. All names are resolved first, so an invalid
 * name leaves the job unchanged.
 */
import { QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import type { CancelOutcome } from '../../../runner/steering/cancel.ts';
import { storeCancel, storeHeldCancel } from '../../../runner/steering/store.ts';
import { StoredLogs, openStoredSelector } from '../../../runner/steering/target.ts';
import {
  ID_CHARACTERS_MIN,
  findResults,
  matchesQuery,
  rejectAmbiguousQuery,
  type FoundItem,
} from '../../../jobs/reader/results/item-query.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import { listingOf } from '../../../jobs/reader/results/listing.ts';
import { rowsForQueries } from '../../../jobs/reader/named-items.ts';
import { NO_MASTER_STARTED, findQueuedJob } from './queued.ts';
import {
  rejectOlderMasters,
  confirm,
  NO_MASTER,
  buildSteeringAnswer,
  type SteeringAnswer,
  jobNotStartedError,
  type SteeringOutcome,
  type Steerable,
} from './request.ts';
import { sha256OfFile } from '../../../host/fs/content.ts';
import { decodeAttemptFailure } from '../../../base/records/items/failure-reasons.ts';

const MASTER_STARTED_MEANWHILE =
  'a master started at the same time and may not see it. Repeat this command';

const OUTCOME_TEXTS: Readonly<Record<CancelOutcome | 'requested', string>> = {
  requested: 'is marked for cancellation, but may still finish',
  'cancelled-running': 'was cancelled, and its command is being terminated',
  'cancelled-waiting': 'was cancelled while waiting to run',
  'cancelled-before': 'was already cancelled',
  done: 'was not cancelled: it is already done',
  failed: 'was not cancelled: it has already failed',
  withdrawn:
    'was not cancelled, because its input has changed; repeat this command to cancel the ' +
    'new version',
};

const DEAD_MASTER_TEXT = 'was cancelled; its master had died or stopped responding';

/**
 * Loads the result rows that may match the queries (the item names, numbers or IDs that the user
 * gave). It may also return rows that do not match.
 */
type RowLoader = (queries: readonly string[]) => Promise<readonly ItemResult[]>;

/** Returns the rows that match any query, in input order. */
const matchingRows = (rows: Iterable<ItemResult>, queries: readonly string[]): ItemResult[] => {
  const matches: ItemResult[] = [];
  for (const row of rows)
    if (queries.some((query) => matchesQuery(query, row.item, row))) matches.push(row);
  return [...listingOf(matches, { areMarked: true }).rows()];
};

const requireSingleMatch = (
  matches: readonly FoundItem<ItemResult>[],
  query: string,
): ItemResult => {
  const found = matches.map(({ state }) => state);
  const quoted = JSON.stringify(printable(query));
  const [item] = found;
  if (item === undefined)
    refuseUsage(
      `the job has no item ${quoted}: specify an item by its name, its position (#N), ` +
        `the path of its input or at least ${ID_CHARACTERS_MIN} characters of its id`,
    );
  if (found.length === 1) return item;
  const haveSameName = found.every(({ name }) => name === item.name);
  const names = found.map((each) => each.origin ?? (haveSameName ? null : each.name) ?? each.item);
  return rejectAmbiguousQuery(quoted, names);
};

/**
 * Resolves each query to one item. A query that matches no item is tried as the path of an input
 * file.
 */
const resolveQueries = async (
  loadRows: RowLoader,
  queries: readonly string[],
): Promise<ItemResult[]> => {
  const rows = await loadRows(queries);
  const matches = new Map(queries.map((query) => [query, findResults(rows, query)]));
  const digestsByQuery = new Map<string, string>();
  for (const [query, found] of matches) {
    const content = found.length > 0 ? null : await sha256OfFile(query);
    if (content !== null) digestsByQuery.set(query, content);
  }
  const rowsOfFiles = digestsByQuery.size === 0 ? [] : await loadRows([...digestsByQuery.values()]);
  for (const [query, content] of digestsByQuery)
    matches.set(query, findResults(rowsOfFiles, content));
  const items = Array.from(matches, ([query, found]) => requireSingleMatch(found, query));
  // Remove duplicates. The items of a queued job have no key yet, so compare their rows instead.
  return [...new Map(items.map((row) => [row.item === '' ? row : row.item, row])).values()];
};

/** Predicts the effect of cancelling an item of a queued job from the item's row. */
const outcomeOf = ({ status, reason }: ItemResult): CancelOutcome => {
  if (status === 'done') return 'done';
  if (status !== 'failed') return 'cancelled-waiting';
  return decodeAttemptFailure(reason) === 'cancelled' ? 'cancelled-before' : 'failed';
};

/**
 * For a queued job, the request identifies items by name, so each name must be unique among the
 * waiting items.
 */
const checkNamesAreUnique = (names: ReadonlySet<string>, results: Iterable<ItemResult>): void => {
  const seen = new Map<string, ItemResult>();
  for (const result of results) {
    const { name, status, current } = result;
    if (name === null || !names.has(name) || status !== 'waiting' || !current) continue;
    const other = seen.get(name);
    if (other !== undefined)
      refuseUsage(
        'nothing was cancelled: ' +
          [other, result].map(({ origin }) => printable(origin ?? name)).join(' and ') +
          ` are both named ${JSON.stringify(printable(name))}, and cannot be told apart while ` +
          'the job is queued. Try again once it has started',
      );
    seen.set(name, result);
  }
};

type Cancellation = Pick<SteeringOutcome, 'record' | 'confirmation'> & {
  readonly found: ItemResult[];
};

/** `cancel` for a job whose masters have not listed the inputs yet. */
const cancelInQueue = async (
  steerable: Steerable,
  queued: QueuedJob,
  queries: readonly string[],
): Promise<Cancellation> => {
  const { dir, output } = steerable.dirs;
  const options = { output: output ?? dir, dir, lastLines: false, unfinished: true };
  const results = await queued.results(options);
  const found = await resolveQueries(
    (some) => Promise.resolve(matchingRows(results, some)),
    queries,
  );
  const unfinishedItems = found.filter(
    ({ status }) => status === 'waiting' || status === 'running',
  );
  const names = new Set(
    unfinishedItems.flatMap(({ name, current }) => (current ? (name ?? []) : [])),
  );
  checkNamesAreUnique(names, results);
  const items = unfinishedItems.map(({ item }) => item).filter((item) => item !== '');
  const { record } = await storeHeldCancel(
    steerable.ports,
    queued.end.state.epoch,
    { items, names: [...names] },
    (await queued.job?.ledger())?.states[0]?.applied,
  );
  // A master reads cancellations by name only once, when it starts listing inputs. If a master
  // started while this request was being stored, it may have missed the request.
  const hasStarted = (await QueuedJob.open(steerable.directory)) === null;
  const confirmation = await confirm(steerable, record);
  const trouble = hasStarted ? MASTER_STARTED_MEANWHILE : confirmation.trouble;
  const outcomes = trouble === null ? found.map(outcomeOf) : [];
  return { record, confirmation: { ...confirmation, trouble, outcomes }, found };
};

const cancelInJob = async (
  steerable: Steerable,
  queries: readonly string[],
): Promise<Cancellation> => {
  const { job, ports } = steerable;
  if (job?.hasLedger() !== true) throw jobNotStartedError(steerable);
  const { epoch } = job.view;
  const logs = new StoredLogs();
  const { states, applied } = await openStoredSelector(job.ports, job.view, { stored: logs });
  const found = await resolveQueries(
    (some) => rowsForQueries(ports, { epoch, states }, some),
    queries,
  );
  const keys = found.map(({ item }) => item);
  const { record } = await storeCancel(ports, epoch, keys, applied);
  return { record, confirmation: await confirm(steerable, record, logs), found };
};

export const cancelItems = async (
  steerable: Steerable,
  queries: readonly string[],
): Promise<SteeringAnswer> => {
  const { job, directory } = steerable;
  const acceptsRequests = job?.hasLedger() === true || (await findQueuedJob(directory)) !== null;
  const queued = acceptsRequests ? await QueuedJob.open(directory) : null;
  await rejectOlderMasters(steerable);
  const { record, confirmation, found } = await (queued === null
    ? cancelInJob(steerable, queries)
    : cancelInQueue(steerable, queued, queries));
  const noMasterLine =
    queued === null
      ? `${NO_MASTER}; cancelled items will be skipped when you run the job again`
      : `${NO_MASTER_STARTED}; cancelled items will be skipped when the batch jobs start`;
  const { isLive, outcomes, trouble } = confirmation;
  const rows = found.map(({ item, name }, at) => {
    const reported = outcomes?.[at] ?? ('requested' as const);
    // If no master is alive, the lease belongs to a dead master, so there is no command to
    // terminate.
    const isHeldByDeadMaster = reported === 'cancelled-running' && !isLive;
    const outcome = isHeldByDeadMaster ? ('cancelled-waiting' as const) : reported;
    const outcomeText = isHeldByDeadMaster ? DEAD_MASTER_TEXT : OUTCOME_TEXTS[reported];
    const line = `${printable(name ?? item.slice(0, 12))} ${outcomeText}`;
    return { fields: { item, name, outcome }, line };
  });
  return buildSteeringAnswer(
    'cancel',
    { record, confirmation, items: rows.map(({ fields }) => fields) },
    [...(isLive || trouble !== null ? [] : [noMasterLine]), ...rows.map(({ line }) => line)],
  );
};
