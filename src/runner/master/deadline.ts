/**
 * Enforces a master's time limit (`maxTime`) by asking the master to leave before the limit is
 * reached. If all masters leave, the job stops [P-179].
 *
 * No item starts if it might not finish in time. Running commands get SIGTERM early enough for the
 * kill grace period to elapse and their leases to be released. The master may still overrun the
 * limit if the file system hangs.
 */
import type { Clock } from '../../base/ports/clock.ts';
import { graceWithin, measuringMs, reserveMs, DurationEstimate } from './rules/deadline.ts';
import type { MasterControl, Membership } from './membership.ts';
import type { MasterOptions } from './options.ts';
import { TimeUp } from '../../coordinator/lifecycle/outcome.ts';

/** The interval at which the remaining time is checked. */
const CHECK_MS = 1_000;

/** Whether the time limit, and not a user, made this master kill its commands. */
export const wasStoppedByTimeLimit = ({ now }: Pick<MasterControl, 'now'>): boolean =>
  now.reason instanceof TimeUp;

/**
 * How long an exploration may keep measuring coverage after this master starts killing its
 * commands. See `measuringMs`.
 */
export const measuringMsOf = ({ options, control, ports }: Membership): number => {
  const { maxTime, killGraceMs = 0 } = options;
  const leftMs = (control.endsAtMs ?? Infinity) - ports.clock.now();
  return measuringMs(killGraceMs, maxTime === undefined ? null : { totalMs: maxTime.ms, leftMs });
};

export interface TimeLimitedControl {
  readonly control: MasterControl;
  readonly dispose: () => void;
}

const anyOf = (signal: AbortSignal | undefined, own: AbortController): AbortSignal =>
  signal === undefined ? own.signal : AbortSignal.any([signal, own.signal]);

/**
 * Adds the time limit to the abort signals in `control`: first `leave`, which stops new items from
 * starting, then `now`, which kills running commands.
 */
export const withTimeLimit = (
  {
    maxTime,
    timeoutMs,
    killGraceMs = 0,
  }: Pick<MasterOptions, 'maxTime' | 'timeoutMs' | 'killGraceMs'>,
  clock: Clock,
  control: MasterControl,
): TimeLimitedControl => {
  if (maxTime === undefined) return { control, dispose: () => undefined };
  // The time available for commands: the limit, less the time reserved for exiting and for the kill
  // grace period.
  const workMs = maxTime.ms - reserveMs(maxTime.ms) - graceWithin(maxTime.ms, killGraceMs);
  const untilMs = clock.now() + workMs;
  const itemDuration = new DurationEstimate({ timeoutMs, workMs });
  const leave = new AbortController();
  const now = new AbortController();
  const disposed = new AbortController();
  const check = (): void => {
    const leftMs = untilMs - clock.now();
    if (leftMs <= itemDuration.ms) {
      if (control.leave?.aborted !== true) control.onTimeUp?.();
      leave.abort(new TimeUp(maxTime.why));
    }
    if (leftMs <= 0) now.abort(new TimeUp(maxTime.why));
  };
  const watch = async (): Promise<void> => {
    while (!disposed.signal.aborted && !now.signal.aborted) {
      await clock.sleep(Math.min(CHECK_MS, Math.max(1, untilMs - clock.now())), disposed.signal);
      if (!disposed.signal.aborted) check();
    }
  };
  void watch();
  return {
    control: {
      ...control,
      endsAtMs: clock.now() + maxTime.ms,
      leave: anyOf(control.leave, leave),
      now: anyOf(control.now, now),
      onRan: (durationMs) => {
        itemDuration.note(durationMs);
        check();
        control.onRan?.(durationMs);
      },
    },
    dispose: () => disposed.abort(),
  };
};
