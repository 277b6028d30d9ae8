/** How often the main loop polls its peers. The interval grows while nothing changes [P-188]. */
import { HEARTBEAT_MS } from '../../../base/records/limits.ts';
import { BUSY_POLL_MS, nextPollMs, type Pace } from '../../members/rules/pace.ts';

/** Initial poll interval while a worker is idle or this master waits for a peer. */
const WAITING_POLL_MS = 25;
/** Longest poll interval in a large view while a worker waits for the inputs to be added. */
const IMPORT_POLL_MS = 500;

export interface PollFacts {
  readonly isRoot: boolean;
  readonly isRenewalDue: boolean;
  readonly isWaitingForPeers: boolean;
  /** True if any member has an idle worker. */
  readonly hasIdleWorkers: boolean;
  /** The time since anything changed. */
  readonly waitedMs: number;
  /** The lower bound that the size of the view imposes. */
  readonly floorMs: number;
  readonly largeView: { readonly rootSilentMs: number; readonly awaitsItems: boolean } | null;
}

/** Root's upper bound is higher, because it reads every member's register. */
export const pollIntervalFor = ({ beatMs, pollMs }: Pace, facts: PollFacts): number => {
  const { isRoot, largeView } = facts;
  // Root is about to request a renewal. No worker waits for it, so the base interval suffices.
  if (!isRoot && facts.isRenewalDue) return HEARTBEAT_MS;
  const isAwaited = facts.isWaitingForPeers || (isRoot && facts.hasIdleWorkers);
  // Helpers that find logs changed restart their backoff, but a silent root has no news for them.
  const isRootSilent = largeView !== null && largeView.rootSilentMs > 2 * beatMs;
  const initialMs = isAwaited && !isRootSilent ? WAITING_POLL_MS : BUSY_POLL_MS;
  const leastMs = Math.max(facts.floorMs, initialMs);
  // News of the first items passes through root, their owner and root again, so backoff adds up.
  const importMs = largeView?.awaitsItems === true ? Math.max(leastMs, IMPORT_POLL_MS) : Infinity;
  const mostMs = Math.min(isRoot ? beatMs : pollMs, importMs);
  return nextPollMs(facts.waitedMs, { leastMs, mostMs });
};
