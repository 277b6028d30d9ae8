/**
 * Where and when a master of a large view claims once its preferred shards have no item left [P-148].
 *
 * Such a helper must first read the shard's log. If all idle masters did so for the last few items,
 * their reads would occupy the server for longer than the items take.
 */
import { pollMsForViewSize } from '../../../coordinator/members/rules/pace.ts';
import { spreadOf } from './shard-owners.ts';

/** Helpers spread over this part of the shards, because all of them act on the same report. */
const FULLEST_SHARE = 1 / 3;
/** Ranks that are equal modulo this number choose the same shard. */
const CHOICES = 32;
/** A shard takes one transaction at a time, so more new helpers would only wait for its lock. */
const HELPERS_PER_SHARD = 8;
/** A claim shows in root's report after about this many poll intervals. */
const POLLS_PER_TURN = 4;
/** A turn is one poll interval longer for this many transactions that its helpers must read. */
const READS_PER_POLL = 64;
const READ_POLLS_MAX = 8;
/** Bounds the wait for an item that only one master can run. */
const TURNS_MAX = 32;

/** Chooses among shards that are ordered by backlog, largest first. The first get the most helpers. */
export const shardToHelp = <T>(shards: readonly T[], rank: number): T | undefined => {
  const place = (rank % CHOICES) / CHOICES;
  return shards[Math.floor(place ** 2 * shards.length * FULLEST_SHARE)];
};

export interface Demand {
  readonly masters: number;
  readonly leased: number;
  readonly pending: number;
  /** The number of shards that hold these items; at least one. */
  readonly shards: number;
  /** The transactions that this helper would have to read. */
  readonly unread: number;
  /** The logs that this helper has read in vain since it last found an item. */
  readonly misses: number;
}

/**
 * How long a helper waits. Each turn admits about as many masters as there are items to spare. The
 * counts are seconds old, so each lease is assumed to have been followed by another.
 */
export const helperWaitMs = (rank: number, demand: Demand): number => {
  const { masters, leased, pending, shards, unread, misses } = demand;
  const places = Math.min(Math.max(pending - leased, shards), HELPERS_PER_SHARD * shards);
  const turn = Math.floor(spreadOf(rank) * Math.min(TURNS_MAX, masters / places));
  const polls = POLLS_PER_TURN + Math.min(READ_POLLS_MAX, unread / READS_PER_POLL);
  return Math.min(TURNS_MAX, turn + misses) * polls * pollMsForViewSize(masters, null);
};
