/**
 * Implements `--leave-idle`: a master leaves the job once it has been idle for the given time. It
 * is idle while it runs no commands and no items are waiting to run.
 *
 * Two rules ensure that at least one master stays:
 * - The root master leaves only while an item is leased, so that the master working on that item
 *   remains. When a `--watch` job runs out of items, the root master therefore stays to wait for
 *   new files.
 * - A master does not leave if all the others are already leaving.
 */
import type { runMaster } from '../../runner/master/master.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';
import { formatCompactDuration } from '../../base/strings/error-text.ts';
import type { FlagValues } from '../../library/options/flags.ts';

export type MasterRunner = typeof runMaster;

export type ProgressEvent = Extract<MasterEvent, { kind: 'progress' }>;

export const eitherSignal = (given: AbortSignal | undefined, own: AbortController): AbortSignal =>
  given === undefined ? own.signal : AbortSignal.any([given, own.signal]);

/**
 * Whether any waiting items could use a free host. Items that need more resources than any host has
 * do not count: they stay pending until all other items finish, so keeping a node for them would
 * waste it.
 */
export const hasBacklog = ({ pending, areAllTooLarge }: ProgressEvent): boolean =>
  pending > 0 && areAllTooLarge?.() !== true;

/**
 * Whether the job can do without this master at the moment. `isWatching` is true with `--watch`.
 */
const isSpare = (progress: ProgressEvent, isRoot: boolean, isWatching: boolean): boolean => {
  const { active, leased, firstOpen } = progress;
  if (active > 0 || hasBacklog(progress) || (isRoot && leased === 0)) return false;
  if (progress.isLastToStay?.() === true) return false;
  // Stay while the inputs are being listed, because more items may appear. --watch is an exception:
  // its listing never ends, so an idle master would stay forever. `firstOpen` normally returns the
  // position of the first unfinished input, and returns 0 until the listing is complete.
  const isListing = firstOpen?.() === 0;
  return isWatching || !isListing;
};

/**
 * Wraps `run` so that the master leaves when idle. It then reports E_INTERRUPTED, but exits with
 * status 0.
 */
export const leavingWhenIdle = (run: MasterRunner, values: FlagValues): MasterRunner => {
  const { 'leave-idle': idleMs = 0, watch = false } = values;
  if (idleMs === 0 || values['fail-fast'] === true || (values.fuzzers ?? 0) > 0) return run;
  return async (options, ports, control) => {
    const idle = new AbortController();
    const why = `idle for ${formatCompactDuration(idleMs)}`;
    let isRoot = false;
    let idleSinceMs: number | null = null;
    const onEvent = (event: MasterEvent): void => {
      control.onEvent(event);
      if (event.kind === 'joined' || event.kind === 'view') isRoot = event.rank === 0;
      if (event.kind !== 'progress' || control.leave?.aborted === true) return;
      const nowMs = ports.clock.now();
      idleSinceMs = isSpare(event, isRoot, watch) ? (idleSinceMs ?? nowMs) : null;
      if (idleSinceMs !== null && nowMs - idleSinceMs >= idleMs) idle.abort(why);
    };
    const leave = eitherSignal(control.leave, idle);
    const outcome = await run(options, ports, { ...control, leave, onEvent });
    const hasLeft = outcome.othersGoOn === true && outcome.error?.code === 'E_INTERRUPTED';
    if (!idle.signal.aborted || !hasLeft) return outcome;
    const message = `this master left after being ${why}; the others continue`;
    return { ...outcome, exitCode: 0, error: { code: 'E_INTERRUPTED', message } };
  };
};
