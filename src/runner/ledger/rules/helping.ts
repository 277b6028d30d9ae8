/**
 * Work stealing in a job with many masters. A master normally claims items from the shards assigned
 * to it, and becomes a "helper" in another shard once those are empty. This module decides which
 * shard it helps with, and when [P-148].
 *
 * A helper must first read the shard's transaction log. If all idle masters did that for the last
 * few items, the reads would occupy the server for longer than the items take to run. Helpers
 * therefore start in turns, a few at a time. Each turn lasts long enough for their claims to appear
 * in the item counts that the root master reports, so that later helpers can see whether any work
 * is left.
 */
import { pollMsForViewSize } from '../../../coordinator/members/rules/intervals.ts';
import { spreadOf } from './shard-owners.ts';

/**
 * Helpers spread over this fraction of the shards, fullest first. They all see the same report, and
 * would otherwise pick the same shard.
 */
const FULLEST_SHARE = 1 / 3;
/** Masters whose ranks are equal modulo this number choose the same shard. */
const CHOICES = 32;
/**
 * The maximum number of helpers that start per shard in one turn. A shard takes one transaction at
 * a time, so any more would only wait for its lock.
 */
const HELPERS_PER_SHARD = 8;
/** A claim appears in the root master's report after about this many poll intervals. */
const POLLS_PER_TURN = 4;
/**
 * A turn is extended by the time needed to read the log, estimated at this many transactions per
 * poll interval.
 */
const READS_PER_POLL = 64;
/** The limit on how much a turn is extended for reading the log, in poll intervals. */
const READ_POLLS_MAX = 8;
/**
 * The maximum number of turns that a helper waits. Its turn must not be too far off, because it may
 * be the only master that can run a pending item.
 */
const TURNS_MAX = 32;

/**
 * Chooses the shard that the master with this rank helps with. `shards` is sorted by backlog,
 * largest first, and the shards near the front are chosen by the most ranks.
 */
export const shardToHelp = <T>(shards: readonly T[], rank: number): T | undefined => {
  const fraction = (rank % CHOICES) / CHOICES;
  return shards[Math.floor(fraction ** 2 * shards.length * FULLEST_SHARE)];
};

export interface HelperDemand {
  readonly masters: number;
  readonly leased: number;
  readonly pending: number;
  /** The number of shards that have pending items; at least one. */
  readonly shards: number;
  /** The number of transactions that this helper would have to read. */
  readonly unread: number;
  /** How many shards this helper has read without finding an item, since it last claimed one. */
  readonly misses: number;
}

/**
 * How long a helper waits for its turn. Each turn admits about one helper per item that is still
 * pending. The reported counts are seconds old, so that number is estimated as `pending - leased`,
 * on the assumption that every busy worker has since claimed another item.
 */
export const helperWaitMs = (rank: number, demand: HelperDemand): number => {
  const { masters, leased, pending, shards, unread, misses } = demand;
  const helpersPerTurn = Math.min(Math.max(pending - leased, shards), HELPERS_PER_SHARD * shards);
  const turn = Math.floor(spreadOf(rank) * Math.min(TURNS_MAX, masters / helpersPerTurn));
  const polls = POLLS_PER_TURN + Math.min(READ_POLLS_MAX, unread / READS_PER_POLL);
  return Math.min(TURNS_MAX, turn + misses) * polls * pollMsForViewSize(masters, null);
};
