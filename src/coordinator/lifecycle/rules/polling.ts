/** How often the main loop polls its peers. The interval grows while nothing changes [P-188]. */
import { HEARTBEAT_MS } from '../../../base/records/timing.ts';
import { BUSY_POLL_MS, nextPollMs, type MemberIntervals } from '../../members/rules/intervals.ts';

/** Initial poll interval while a worker is idle or this master waits for a peer. */
const WAITING_POLL_MS = 25;
/**
 * The longest poll interval in a view with many members, while a worker is waiting for the job's
 * inputs to be added to the ledger.
 */
const IMPORT_POLL_MS = 500;

export interface PollFacts {
  readonly isRoot: boolean;
  readonly isRenewalDue: boolean;
  readonly isWaitingForPeers: boolean;
  /** True if any member has an idle worker. */
  readonly hasIdleWorkers: boolean;
  /** The time since anything changed. */
  readonly waitedMs: number;
  /** The minimum polling interval, which grows with the number of members. */
  readonly floorMs: number;
  /**
   * Null unless the view has many members. `rootSilentMs` is the time since root's last heartbeat.
   * `awaitsItems` is true while a worker is waiting for inputs to be added to the ledger.
   */
  readonly largeView: { readonly rootSilentMs: number; readonly awaitsItems: boolean } | null;
}

/**
 * The interval until the next poll. It is at most `beatMs` for root and `pollMs` for the others.
 * Root has the higher upper bound, because each of its polls reads a file from every member.
 */
export const pollIntervalFor = ({ beatMs, pollMs }: MemberIntervals, facts: PollFacts): number => {
  const { isRoot, largeView } = facts;
  // Root is about to request a renewal of the lock proof. That blocks no worker, so polling once
  // per heartbeat is fast enough.
  if (!isRoot && facts.isRenewalDue) return HEARTBEAT_MS;
  const expectsUpdate = facts.isWaitingForPeers || (isRoot && facts.hasIdleWorkers);
  // Do not poll quickly while root is silent, because no update can arrive. The backoff alone would
  // not ensure this, since every change to the ledger resets it.
  const isRootSilent = largeView !== null && largeView.rootSilentMs > 2 * beatMs;
  const initialMs = expectsUpdate && !isRootSilent ? WAITING_POLL_MS : BUSY_POLL_MS;
  const leastMs = Math.max(facts.floorMs, initialMs);
  // Cap the interval while inputs are being added, so that workers start promptly. News of the
  // first items takes three hops: from root to the master that owns their shard, back to root, and
  // then to this master. Each hop adds a polling delay.
  const importMs = largeView?.awaitsItems === true ? Math.max(leastMs, IMPORT_POLL_MS) : Infinity;
  const mostMs = Math.min(isRoot ? beatMs : pollMs, importMs);
  return nextPollMs(facts.waitedMs, { leastMs, mostMs });
};
