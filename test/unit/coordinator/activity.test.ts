/** Tests how CPU usage determines whether a program with a pending receive counts as idle. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProgramActivity, type GroupOperation } from '../../../src/coordinator/group/activity.ts';

/**
 * Returns the idle time after each second, given the CPU time that the program uses in each second.
 */
const idleTimes = (
  usedMsBySecond: readonly number[],
  operation: GroupOperation = { type: 'receive', id: 1 },
  held: readonly { id: number }[] = [],
): number[] => {
  let [nowMs, usedMs] = [0, 0];
  const activity = new ProgramActivity(
    { now: () => nowMs, wall: () => nowMs, sleep: async () => {} },
    {
      awaitsItem: () => false,
      isServing: () => false,
      processUse: () => ({ usedMs, isStopped: false }),
    },
    { held },
  );
  activity.begin(operation);
  activity.sample();
  return usedMsBySecond.map((ms) => {
    nowMs += 1_000;
    usedMs += ms;
    activity.sample();
    return activity.idleMs;
  });
};

test('P-301: a program that computes during a pending receive is not idle, even at 10% CPU', () => {
  for (const usedMs of [1_000, 100])
    assert.deepEqual(idleTimes(Array(60).fill(usedMs)), Array(60).fill(0));
});

test('P-301: idle time starts when computation ends and is not reset by reading events', () => {
  assert.deepEqual(idleTimes([0, 0, 1_000, 10, 10]), [1_000, 2_000, 0, 1_000, 2_000]);
});

test('a program waiting for a lock is idle only if its own lock-holding tasks are also waiting', () => {
  const lock = { type: 'lock', id: 2, name: 'b' } as const;
  const held = [{ id: 1 }];
  assert.deepEqual(idleTimes([0], lock, held), [0]);
  assert.deepEqual(idleTimes([0], { ...lock, inside: [1] }, held), [1_000]);
  assert.deepEqual(idleTimes([0], { type: 'receive', id: 2 }, held), [1_000]);
});
