/**
 * Prevents the masters of a Python executor's job from exiting while the program may still submit
 * more calls.
 */
import { join } from 'node:path';
import { isResident } from '../../runner/template/resident.ts';
import { freshStatus } from '../../host/fs/file-stamp.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import { PYTHON_DIRECTORY } from '../../base/records/items/python-call.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import type { MasterRunner } from './idle.ts';

const POLL_INTERVAL_MS = 1_000;

/**
 * A marker file that exists while a program may submit more calls to the batch jobs. It is left
 * behind if the program is killed.
 */
export const attachedPath = (output: string): string => join(output, PYTHON_DIRECTORY, 'attached');

/**
 * Returns `ports` with a worker pool that keeps an idle master running while `expectsInputs`
 * returns true.
 */
export const withHold = (ports: MasterPorts, expectsInputs: () => boolean): MasterPorts => ({
  ...ports,
  workers: (...master) =>
    Object.assign(ports.workers(...master), { expectsInputs, bringsInputs: false }),
});

/** Keeps an idle master running while the marker file exists, for at most --leave-idle. */
export const waitingForCalls =
  (run: MasterRunner, { output = '', 'leave-idle': idleMs = 0 }: FlagValues): MasterRunner =>
  (options, ports, control) => {
    if (!isResident(options.command)) return run(options, ports, control);
    let lastActivity = { atMs: ports.clock.now(), items: -1 };
    let lastPoll = { atMs: Number.NEGATIVE_INFINITY, isAttached: false };
    const onEvent = (event: MasterEvent): void => {
      control.onEvent(event);
      if (event.kind === 'progress' && (event.leased > 0 || event.items !== lastActivity.items))
        lastActivity = { atMs: ports.clock.now(), items: event.items };
    };
    const expectsCalls = (): boolean => {
      const atMs = ports.clock.now();
      if (atMs - lastPoll.atMs >= POLL_INTERVAL_MS)
        lastPoll = { atMs, isAttached: freshStatus(attachedPath(output)) !== null };
      return lastPoll.isAttached && atMs - lastActivity.atMs < idleMs;
    };
    return run(options, withHold(ports, expectsCalls), { ...control, onEvent });
  };
