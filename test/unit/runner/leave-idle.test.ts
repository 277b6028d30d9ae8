/** When `--leave-idle` gives a node back, in virtual time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  leavingWhenIdle,
  type MasterRunner,
  type ProgressEvent,
} from '../../../src/frontends/run/idle.ts';
import type { MasterOptions } from '../../../src/runner/master/options.ts';
import type { MasterEvent, MasterOutcome } from '../../../src/coordinator/members/events.ts';
import type { MasterPorts } from '../../../src/base/ports/master.ts';

/** The progress that an idle master sees while another master runs the last item. */
const IDLE: ProgressEvent = {
  kind: 'progress',
  items: 9,
  done: 8,
  failed: 0,
  pending: 0,
  leased: 1,
  active: 0,
};

/** The second at which a master with `--leave-idle 60` is asked to leave, or null if it stays. */
const leavesAt = async (
  rank: number,
  progressAt: (second: number) => Partial<ProgressEvent> = () => ({}),
): Promise<number | null> => {
  let second = 0;
  let leftAt: number | null = null;
  const master: MasterRunner = async (_options, _ports, { onEvent, leave }) => {
    leave?.addEventListener('abort', () => (leftAt = second));
    onEvent({ kind: 'joined', rank } as MasterEvent);
    for (; second < 600; second += 1) onEvent({ ...IDLE, ...progressAt(second) });
    return {} as MasterOutcome;
  };
  const ports = { clock: { now: () => 1_000 * second } } as MasterPorts;
  const { signal } = new AbortController();
  const control = { drain: signal, now: signal, onEvent: () => {} };
  await leavingWhenIdle(master, { 'leave-idle': 60_000 })({} as MasterOptions, ports, control);
  return leftAt;
};

test('an idle master, including the root master, leaves exactly when --leave-idle expires', async () => {
  assert.deepEqual([await leavesAt(0), await leavesAt(1)], [60, 60]);
});

test('a running command, pending item or input scan resets the --leave-idle timer', async () => {
  for (const work of [{ active: 1 }, { pending: 1 }, { firstOpen: () => 0 }])
    assert.equal(await leavesAt(1, (second) => (second === 29 ? work : {})), 90);
});

test('an idle master stays if all other masters are leaving', async () => {
  for (const rank of [0, 1])
    assert.equal(await leavesAt(rank, () => ({ isLastToStay: () => true })), null);
});

test('if no items are leased, the root master stays while other idle masters leave', async () => {
  const nothingHeld = () => ({ leased: 0 });
  assert.deepEqual([await leavesAt(0, nothingHeld), await leavesAt(1, nothingHeld)], [null, 60]);
});
