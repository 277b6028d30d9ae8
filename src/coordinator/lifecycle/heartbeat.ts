/**
 * Writes heartbeats independently of the main loop, which may be waiting for something else. Each
 * heartbeat rewrites the master's state file, including its latest message to its peers. Heartbeats
 * are fast while peers may be waiting for such a message, and slow otherwise.
 */
import type { RetryPolicy } from '../../base/async/retry-policy.ts';
import { HEARTBEAT_MS } from '../../base/records/limits.ts';
import type { ViewMembership } from '../members/membership.ts';
import { memberIntervalsOf } from '../members/intervals.ts';
import type { OwnRegister } from '../members/register.ts';
import { largeViewBeatMs } from '../members/rules/intervals.ts';

/**
 * The states in which no peer is waiting for a message from this master, so the slow heartbeat is
 * enough.
 */
const SLOW_HEARTBEAT_STATES: ReadonlySet<string> = new Set(['running', 'draining', 'leaving']);

/**
 * Whether the interval between fast heartbeats may grow. This is allowed only during a view's first
 * lock proof, and only if this master rewrites its state file in place instead of creating a new
 * file for each write. It must also have no pending change to the state file's `carrier` field,
 * through which masters agree on that write mode [P-16].
 */
const mayBackOff = ({ current, writeModeControl }: OwnRegister): boolean => {
  if (current.lifecycle !== 'qualifying' || current.carrier.uses !== 'in-place') return false;
  const next = writeModeControl?.next() ?? current.carrier;
  return next.uses === current.carrier.uses && next.sees === current.carrier.sees;
};

/**
 * Writes heartbeats until `signal` aborts. During a view's first proof, fast heartbeats serve only
 * to resend a message whose write failed or was missed. The interval after each message therefore
 * doubles until it reaches the slow heartbeat interval.
 */
export const runHeartbeat = async (
  { options, ports, own, view }: ViewMembership,
  retryPolicy: RetryPolicy,
  signal: AbortSignal,
): Promise<void> => {
  const { clock } = ports;
  let previousState = own.current;
  let messageAtMs = clock.now();
  let beatAtMs = messageAtMs;
  while (!signal.aborted) {
    const isSlow = SLOW_HEARTBEAT_STATES.has(own.current.lifecycle);
    const intervals = memberIntervalsOf({ options, ports });
    const beatMs = isSlow
      ? intervals.beatMs
      : Math.max(HEARTBEAT_MS, largeViewBeatMs(view.members.length, intervals));
    await clock.sleep(beatMs, signal);
    if (signal.aborted) return;
    const now = clock.now();
    const { contribution, decision } = own.current;
    // These two fields hold the messages: a master's contribution to a barrier, and root's decision
    // on it.
    if (contribution !== previousState.contribution || decision !== previousState.decision)
      messageAtMs = now;
    previousState = own.current;
    // Waiting as long again as from the message to the last beat is what doubles the interval.
    const isRepeatDue = now > messageAtMs && now - beatAtMs >= beatAtMs - messageAtMs;
    const isSlowBeatDue = now + beatMs - beatAtMs > intervals.beatMs;
    if (isRepeatDue || isSlowBeatDue || !mayBackOff(own)) {
      beatAtMs = now;
      own.beat();
    }
    retryPolicy.logSlowCalls();
  }
};
