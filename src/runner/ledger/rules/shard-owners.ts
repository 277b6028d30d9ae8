/**
 * Assigns the ledger's shards to the members of a view, and builds the reports that members publish
 * about them. Each shard has exactly one owner, for any number of members and shards.
 *
 * A position is a transaction number in a shard's log. `knownPositions` holds, for each shard, the
 * highest position that is known to exist. As in MPI, a view's `size` is its number of members.
 */
import { RANKS_NAMED_MAX } from '../../../base/records/limits.ts';
import type { ShardState } from './ledger.ts';
import { countsOf, selectionCounts } from './counts.ts';
import type { LedgerCounts } from '../../../base/records/items/item.ts';
import { largestOf } from '../../../base/records/items/needs.ts';
import type { Frame } from '../../../base/records/record-kinds.ts';

/** The work report that a master publishes in its state file. */
export type WorkReport = NonNullable<Frame['work']>;
/** A member's item counts for the shards that it owns, stored in the report's `home` field. */
export type OwnShardsReport = NonNullable<WorkReport['home']>;
/** The part of a report that is only displayed. */
export type StatusReport = NonNullable<WorkReport['shown']>;
/** The root master's summary of all members' reports. */
export type ViewReport = NonNullable<WorkReport['all']>;

/**
 * Compares two reports. Ignores the display-only field `shown`, because a change there is not worth
 * rewriting the state file.
 */
export const isSameReport = (a: WorkReport, b: WorkReport | null): boolean =>
  JSON.stringify({ ...a, shown: undefined }) === JSON.stringify({ ...b, shown: undefined });

/**
 * The rank of a shard's owner. The owner reads the whole shard, fences off writers from earlier
 * views, compacts it, and reports when all its items are finished.
 */
export const shardOwner = (shard: number, size: number): number => shard % size;

export interface ViewRank {
  readonly rank: number;
  readonly size: number;
  readonly view: number;
}

const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

/** Maps a number to a fraction below 1, such that consecutive numbers are spread about evenly. */
export const spreadOf = (number: number): number => (number * GOLDEN_RATIO) % 1;

/**
 * The shard from which a member claims items first if it owns no shard. The view number is part of
 * the calculation because masters that replace each other all join with the same rank, and would
 * otherwise all pick the same shard.
 */
export const fallbackShard = ({ rank, view }: ViewRank, shards: number): number =>
  (rank + Math.floor(spreadOf(Math.max(0, view - 1)) * shards)) % shards;

interface Sized {
  readonly size: number;
}

/**
 * Whether an owner has read its shards up to their known positions and found no unfinished item.
 */
export const areShardsQuiet = (
  own: readonly (Pick<ShardState, 'shard' | 'number'> &
    Readonly<Record<'pending' | 'leased' | 'committing', Sized>>)[],
  knownPositions: readonly number[],
): boolean =>
  own.every(
    ({ shard, number, pending, leased, committing }) =>
      number >= (knownPositions[shard] ?? 0) && pending.size + leased.size + committing.size === 0,
  );

/** Whether a member has read its own shards up to `knownPositions`. */
export const hasReadOwnShards = (
  positions: readonly number[],
  knownPositions: readonly number[],
  viewRank: { readonly rank: number; readonly size: number },
): boolean =>
  positions.length === knownPositions.length &&
  knownPositions.every(
    (number, shard) =>
      shardOwner(shard, viewRank.size) !== viewRank.rank || (positions[shard] ?? 0) >= number,
  );

export const ownShardsReport = (states: readonly ShardState[]): OwnShardsReport => {
  const shardsWith = (phase: 'pending' | 'failed'): number[] =>
    states.filter((state) => state[phase].size > 0).map(({ shard }) => shard);
  return {
    ...countsOf(states),
    pendingIn: shardsWith('pending'),
    failedIn: shardsWith('failed'),
  };
};

/**
 * Adjusts an unresponsive owner's last report, marking the shards written since then as having
 * pending items. Otherwise no master would check them for new items until the owner is dropped.
 */
export const withUnreadPending = (
  report: WorkReport,
  knownPositions: readonly number[],
  { rank, size }: Pick<ViewRank, 'rank' | 'size'>,
): WorkReport => {
  const { home, positions } = report;
  if (home === undefined) return report;
  const unread = knownPositions.flatMap((number, shard) =>
    shardOwner(shard, size) === rank && number > (positions[shard] ?? 0) ? [shard] : [],
  );
  return { ...report, home: { ...home, pendingIn: [...home.pendingIn, ...unread] } };
};

/** Adds up the item counts of several groups of shards. */
export const sumCounts = (parts: readonly LedgerCounts[]): LedgerCounts => {
  const sum = (key: keyof LedgerCounts): number =>
    parts.reduce((total, part) => total + (part[key] ?? 0), 0);
  return {
    items: sum('items'),
    pending: sum('pending'),
    leased: sum('leased'),
    committing: sum('committing'),
    done: sum('done'),
    failed: sum('failed'),
    ...selectionCounts(sum),
    ...(sum('delayed') > 0 && { delayed: sum('delayed') }),
  };
};

const sortedUnique = (numbers: Iterable<number>): number[] =>
  [...new Set(numbers)].sort((a, b) => a - b);

/**
 * An owner's backlog: the number of pending items per leased item in its shards. This estimates how
 * long the current workers will take to empty those shards.
 */
const backlogOf = ({ pending, leased }: OwnShardsReport): number => pending / (leased + 1);

/** The shards with pending items, sorted by their owner's backlog, largest first. */
const pendingShardsByBacklog = (ownerReports: readonly OwnShardsReport[]): number[] => {
  const sorted = ownerReports.toSorted((a, b) => backlogOf(b) - backlogOf(a));
  return [...new Set(sorted.flatMap(({ pendingIn }) => pendingIn))];
};

/**
 * Builds the root master's summary. `reports` is indexed by rank, with null for a member that has
 * not reported in this view. `mail` is passed through: `calling` lists the ranks that have calls
 * for other members, and `mailed` is true if any call was written to a mailbox file.
 *
 * The other fields are combined from the members' reports:
 * - `imported`: every member has added its share of the inputs to the ledger.
 * - `hungry`: the number of idle workers.
 * - `failing`: the ranks whose commands all fail immediately.
 * - `taken`: the number of leases claimed by members that are not failing.
 */
export const combineReports = (
  reports: readonly (WorkReport | null)[],
  mail: Pick<ViewReport, 'calling' | 'mailed'>,
): ViewReport => {
  const sum = (of: (report: WorkReport) => number): number =>
    reports.reduce((total, report) => total + (report === null ? 0 : of(report)), 0);
  const ownerReports = reports.flatMap((report) => report?.home ?? []);
  const capacities = reports.flatMap((report) => report?.capacity ?? []);
  return {
    imported: reports.every((report) => report?.imported === true),
    hungry: sum(({ hungry = 0 }) => hungry),
    taken: sum(({ taken = 0, failing }) => (failing === true ? 0 : taken)),
    pendingIn: pendingShardsByBacklog(ownerReports),
    failedIn: sortedUnique(ownerReports.flatMap(({ failedIn }) => failedIn)),
    failing: reports
      .flatMap((report, rank) => (report?.failing === true ? [rank] : []))
      .slice(0, RANKS_NAMED_MAX),
    calling: mail.calling.slice(0, RANKS_NAMED_MAX),
    mailed: mail.mailed,
    ...(capacities.length === reports.length ? { capacities: largestOf(capacities) } : {}),
  };
};

/**
 * Whether the root master died while inputs were still being listed, according to its last
 * published state. The job is then incomplete even if all its items are finished. This also works
 * for runs that record no selection. A root master that exited normally has the lifecycle state
 * `left`.
 */
export const diedWhileListing = (root: Pick<Frame, 'lifecycle' | 'work'> | null): boolean => {
  const work = root?.work ?? null;
  if (root === null || work === null || root.lifecycle === 'left') return false;
  return !(work.all?.imported ?? work.imported);
};
