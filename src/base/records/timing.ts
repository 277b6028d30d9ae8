/**
 * The durations on which safety or progress depends, and the relations between them, which are
 * checked at load time. Poll intervals stay with the code that polls. No commit relies on a clock,
 * so a violation costs evictions, stalls or overlapping commands (docs/internals/protocol.md).
 *
 * In a range, `fallback` is the default of an option. TTL alone means the member TTL. The relations
 * hold for the defaults; a TTL of a few seconds gives up some of their margins.
 */
import { check } from '../errors/assert.ts';

// File systems

/** The longest measured delay before another host sees a write, which was on CephFS. */
const VISIBILITY_DELAY_MS_MAX = 5_000;
/** How long a file that is known to exist may stay absent or empty. */
export const VISIBILITY_TIMEOUT_MS = 15_000;
/** How long after its server a client may be back. Linux caps TCP's backoff at this (TCP_RTO_MAX). */
export const RECONNECT_MS_MAX = 120_000;

check(VISIBILITY_TIMEOUT_MS >= 3 * VISIBILITY_DELAY_MS_MAX, 'a late file is not taken for lost');

// Membership. With the defaults, a master writes a heartbeat every 3.75 s. Once it cannot, it gives
// up a failing step after 24 s, suspends its commands after 27 s, and is evicted after 30 s.

export const MEMBER_TTL_MS = { least: 2_000, fallback: 30_000, most: 3_600_000 };
/** The heartbeat interval is this fraction of the TTL, from HEARTBEAT_MS to BEAT_MS_MAX. */
export const BEAT_FRACTION = 1 / 8;
export const HEARTBEAT_MS = 250;
export const BEAT_MS_MAX = 5_000;
/** If no write was tried for this fraction of the TTL, the heartbeat timer is starved [P-391]. */
export const STARVED_FRACTION = 1 / 4;
/** The fraction of the TTL for which a failing step is retried [P-98]. */
export const RETRY_FRACTION = 0.8;
/**
 * A master suspends itself after this fraction of the TTL [P-174], and its permit to run commands
 * expires [P-332]. It counts from the start of its last write, and its peers from when they see it.
 */
export const SELF_SUSPEND_FRACTION = 0.9;
/** Workers get a new permit only if it extends the last by this fraction of its duration. */
export const PERMIT_STEP_FRACTION = 1 / 20;
/** Commands that are suspended later than this after their permit may have outrun a takeover. */
export const FENCE_DELAY_MS_MAX = 1_000;

const TTL_MS = MEMBER_TTL_MS.fallback;
check(MEMBER_TTL_MS.least * BEAT_FRACTION >= HEARTBEAT_MS, 'every TTL has room for its beats');
check(
  TTL_MS > 3 * TTL_MS * BEAT_FRACTION + VISIBILITY_DELAY_MS_MAX,
  'a master survives two lost heartbeats and a late one',
);
check(STARVED_FRACTION >= 2 * BEAT_FRACTION, 'a punctual heartbeat timer is not called starved');
check(RETRY_FRACTION < SELF_SUSPEND_FRACTION, 'a file error is reported before its silence');
check(
  SELF_SUSPEND_FRACTION <= 0.9,
  'a master suspends itself before its eviction, even if its clock is 10% slow',
);
check(
  STARVED_FRACTION + PERMIT_STEP_FRACTION < SELF_SUSPEND_FRACTION,
  'a healthy master renews its permit before it expires',
);
check(
  TTL_MS * SELF_SUSPEND_FRACTION + FENCE_DELAY_MS_MAX < TTL_MS,
  'commands that count as suspended in time were suspended before the eviction',
);

// Lock proofs

export const CLUSTER_TIMEOUT_MS = { least: 100, fallback: 30_000, most: 3_600_000 };
/** A renewal's deadline is the TTL divided by this, unless the cluster timeout is less [P-94]. */
export const RENEWAL_TTL_DIVISOR = 3;
export const RENEW_INTERVAL_MS = 60_000;
/** A renewal is delayed by up to this fraction of the interval. */
export const RENEW_JITTER = 0.1;
/** How long a proof waits for another master's nonce file to appear. */
export const NAME_VISIBLE_MS_MAX = 6_000;

const RENEWAL_MS = Math.min(CLUSTER_TIMEOUT_MS.fallback, TTL_MS / RENEWAL_TTL_DIVISOR);
check(
  BEAT_FRACTION + 1 / RENEWAL_TTL_DIVISOR < SELF_SUSPEND_FRACTION,
  'a renewal ends before any master can count as silent',
);
check(NAME_VISIBLE_MS_MAX > VISIBILITY_DELAY_MS_MAX, 'a late nonce file is not called stale');
check(NAME_VISIBLE_MS_MAX < RENEWAL_MS, 'a renewal has time for a late nonce file');
check(
  RENEW_INTERVAL_MS * (1 + RENEW_JITTER) + RENEWAL_MS <= 76_000,
  'a broken lock is found within 76 s, which docs/reference/timing.md relies on',
);

// Outages

/** A file call or a gap between heartbeats that lasts this long counts as an outage. */
export const OUTAGE_MS_MIN = 10_000;
/** If two checks of the peers are this much further apart than planned, the master was stalled. */
export const SELF_STALL_MS = 2_000;
export const OUTAGE_TIMEOUT_MS = { least: 1_000, fallback: 30 * 60_000, most: 7 * 86_400_000 };
/** The permit of a view's only member, which nobody can evict. */
export const UNLIMITED_PERMIT_MS = 20 * 86_400_000;
/** Without an outage timeout, a file call may take the TTL plus the margin, or the minimum. */
export const CALL_DEADLINE_MARGIN_MS = 2_000;
export const CALL_DEADLINE_MS_MIN = 20_000;

check(OUTAGE_MS_MIN >= 2 * BEAT_MS_MAX, 'one lost heartbeat is not an outage');
check(SELF_STALL_MS + BEAT_MS_MAX < OUTAGE_MS_MIN, 'a master notices each outage as its own stall');
check(
  OUTAGE_TIMEOUT_MS.fallback > RECONNECT_MS_MAX + 2 * TTL_MS + CLUSTER_TIMEOUT_MS.fallback,
  'the outage timeout allows for a reconnection, two evictions and a proof',
);
check(UNLIMITED_PERMIT_MS > OUTAGE_TIMEOUT_MS.most, 'an unlimited permit outlasts every outage');
check(UNLIMITED_PERMIT_MS < 2 ** 31, 'an unlimited permit does not overflow a timer');
check(CALL_DEADLINE_MARGIN_MS > 0, 'a hung call kills a master only once it can be evicted');
check(CALL_DEADLINE_MS_MIN > OUTAGE_MS_MIN, 'a call that is merely slow kills no master');

// Stopping

/** The time between TERM and KILL for a command. */
export const KILL_GRACE_MS = 2_000;
/** The shortest silence after which a master whose process has disappeared is lost [P-172]. */
export const MISSING_PROCESS_TIMEOUT_MS_MIN = 3_000;
/** With slow heartbeats, that silence is this many of them, plus the margin. */
export const MISSING_PROCESS_BEATS = 1.5;
export const MISSING_PROCESS_MARGIN_MS = 1_000;
/** How long an evicted master waits for the commands that it will not resume. */
export const DISCARD_MS = 10_000;
/** How long a stopping master waits for its workers. */
export const SHUTDOWN_GRACE_MS = 30_000;
/** How long after that grace a master gives up on its workers, and an agent on its master. */
export const SHUTDOWN_MARGIN_MS = 5_000;
export const DISCONNECT_MARGIN_MS = 10_000;
/** How long a leaving member waits for its locked blocks, which may never end [P-269]. */
export const LEAVE_GRACE_MS = 5_000;

// The silence counts from the last heartbeat, which can precede the death by a whole interval.
const BEAT_MS = TTL_MS * BEAT_FRACTION;
check(
  BEAT_MS + KILL_GRACE_MS < MISSING_PROCESS_BEATS * BEAT_MS + MISSING_PROCESS_MARGIN_MS,
  "a dead master's commands are killed before its items run again",
);
check(
  HEARTBEAT_MS + KILL_GRACE_MS < MISSING_PROCESS_TIMEOUT_MS_MIN,
  "a dead master's commands are killed in time under the shortest TTL",
);
check(KILL_GRACE_MS < DISCARD_MS, 'an evicted master outlives the commands that it discards');
check(KILL_GRACE_MS < SHUTDOWN_GRACE_MS, 'a stopping master outlives its commands');
check(SHUTDOWN_MARGIN_MS < DISCONNECT_MARGIN_MS, 'an agent outlives the shutdown of its master');
check(LEAVE_GRACE_MS < TTL_MS, 'leaving frees a named lock sooner than an eviction would');

// Calls

/** The delay before an unanswered call is sent again. It doubles from `first` to `most`. */
export const CALL_RETRY_MS = { first: 2_000, most: 30_000 };
/** How long a callee keeps the slots of a silent caller [P-233]. */
export const CALL_LEASE_MS = 90_000;

check(CALL_LEASE_MS > 2 * CALL_RETRY_MS.most, "a caller's slots survive one lost retry");

// The lock on a path (docs/internals/lock.md)

export const LOCK_TTL_MS = { least: 1_000, fallback: 30_000, most: 86_400_000 };
/** A holder sends this many heartbeats in its TTL, or more if they would be too far apart. */
export const LOCK_BEATS_PER_TTL = 4;
export const LOCK_HEARTBEAT_MS_MAX = 2_000;
/** A heartbeat is late after this many intervals. A keeper then sends it, and waiters refresh. */
export const LOCK_OVERDUE_BEATS = 1.5;
/** How often a waiter shows that it can write to the lock, while a heartbeat is late. */
export const LOCK_REFRESH_MS = 1_000;
/** Recording less would let impatient waiters change the name faster than its holder can find it. */
export const LOCK_RECORDED_SILENCE_MS_MIN = 500;
/** How often the shell that stands in for a keeper checks the holder, and the least TTL for it. */
export const LOCK_STANDBY_WAIT_MS = 3_000;
export const LOCK_STANDBY_TTL_MS_MIN = 15_000;

check(LOCK_OVERDUE_BEATS > 1, 'a punctual heartbeat of a lock is not late');
check(LOCK_OVERDUE_BEATS + 1 < LOCK_BEATS_PER_TTL, 'a keeper stands in before a takeover');
check(
  LOCK_OVERDUE_BEATS * LOCK_HEARTBEAT_MS_MAX + LOCK_REFRESH_MS + VISIBILITY_DELAY_MS_MAX <
    LOCK_TTL_MS.fallback,
  'a waiter refreshes its listing, and sees a late heartbeat, before a takeover',
);
check(
  LOCK_RECORDED_SILENCE_MS_MIN < LOCK_TTL_MS.least,
  'waiters that give up can add up their silence under every TTL',
);
check(LOCK_STANDBY_WAIT_MS > LOCK_HEARTBEAT_MS_MAX, 'a healthy holder never starts its keeper');
check(
  2 * LOCK_STANDBY_WAIT_MS + LOCK_HEARTBEAT_MS_MAX < LOCK_STANDBY_TTL_MS_MIN,
  'the shell, which can need two checks, starts the keeper before a takeover',
);
check(RECONNECT_MS_MAX > LOCK_TTL_MS.fallback, 'a holder that reconnects gets more than its TTL');
