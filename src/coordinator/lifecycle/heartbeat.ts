/**
 * Writes heartbeats independently of the main loop, which may be waiting for something else. Each
 * heartbeat rewrites the master's state file, including its latest message to its peers. Heartbeats
 * are fast while peers may be waiting for such a message, and slow otherwise.
 */
import type { RetryPolicy } from '../../base/async/retry-policy.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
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
 * Whether the interval between fast heartbeats may grow. All of the following must hold:
 * - The view's first lock proof is in progress.
 * - This master's write mode is `in-place`: it rewrites its state file instead of creating a new
 *   file for each write.
 * - It has no news about write modes to announce. Masters agree on a mode through the `carrier`
 *   field of their state files, and it is the heartbeat that publishes changes to it [P-16].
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
    // Repeat the message once it is twice as old as it was at the last heartbeat. For example, a
    // heartbeat 1 s after the message is followed by others at 2 s and 4 s.
    const isRepeatDue = now > messageAtMs && now - beatAtMs >= beatAtMs - messageAtMs;
    const isSlowBeatDue = now + beatMs - beatAtMs > intervals.beatMs;
    if (isRepeatDue || isSlowBeatDue || !mayBackOff(own)) {
      beatAtMs = now;
      own.beat();
    }
    retryPolicy.logSlowCalls();
  }
};
