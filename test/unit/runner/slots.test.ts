/**
 * Tests how many commands may be assigned to a worker at once (its slots), and how the worker
 * pool's properties affect that.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WorkerPool } from '../../../src/base/ports/workers.ts';
import { WorkerSlots } from '../../../src/runner/scheduler/slots.ts';

const slotsFor = (
  traits: Partial<WorkerPool>,
  { mayTakeAhead = true, masters = 1 } = {},
): WorkerSlots =>
  new WorkerSlots({
    pool: { size: 2, ...traits } as WorkerPool,
    mayTakeAhead,
    masters: () => masters,
  });

const QUEUING = { queuesAssignments: true };

/** Fills the free slots as the work loop does, and returns how many there were. */
const assignAll = (slots: WorkerSlots): number => {
  let count = 0;
  for (; slots.freeCount > 0 && count < 100; count++) slots.noteAssigned(slots.take());
  return count;
};

/** Worker 1 runs `count` commands of 1 ms, one at a time. One slot is free afterwards. */
const afterQuickCommands = (count: number, slots = slotsFor(QUEUING)): WorkerSlots => {
  slots.noteReady(1);
  for (let done = 0; done < count; done++) assert.ok(slots.noteResult(slots.take(), 1));
  return slots;
};

test("a worker's queue starts with one slot and grows while commands are short", () => {
  assert.equal(assignAll(afterQuickCommands(0)), 1);
  // After 27 commands, the estimated duration has fallen to 28 ms, which is not yet short enough
  // for the queue to grow.
  assert.equal(assignAll(afterQuickCommands(27)), 1);
  // After 29, the estimate is 22 ms. A worker's queue holds 100 ms of work, which is five commands.
  const slots = afterQuickCommands(29);
  assert.equal(assignAll(slots), 5);
  slots.noteReady(2);
  assert.equal(assignAll(slots), 5);
  assert.equal(assignAll(afterQuickCommands(200)), 16);
});

test("a worker's queue shrinks to one slot after a slow command or after it returns an item unstarted", () => {
  for (const durationMs of [null, 10_000]) {
    const slots = afterQuickCommands(41);
    slots.noteResult(slots.take(), durationMs);
    assert.equal(assignAll(slots), 1);
  }
});

test("a worker's queue stays at one slot if prefetching is disabled or it is the job's only worker", () => {
  const slotCount = (slots: WorkerSlots): number => assignAll(afterQuickCommands(200, slots));
  assert.equal(slotCount(slotsFor(QUEUING, { mayTakeAhead: false })), 1);
  assert.equal(slotCount(slotsFor({ ...QUEUING, size: 1 })), 1);
  assert.equal(slotCount(slotsFor({ ...QUEUING, size: 1 }, { masters: 2 })), 16);
});

test('in a pool without queuing, a worker gets an item only after it reports ready', () => {
  const slots = slotsFor({});
  slots.noteReady(1);
  assert.equal(assignAll(slots), 1);
  assert.equal(slots.noteResult(1, 1), false);
  assert.equal(slots.freeCount, 0);
});

test('a master keeps the lease on an item returned unstarted only if it is the sole master and its workers have queues', () => {
  assert.equal(slotsFor(QUEUING).keepsReturned, true);
  assert.equal(slotsFor(QUEUING, { masters: 2 }).keepsReturned, false);
  assert.equal(slotsFor({}).keepsReturned, false);
});

test('leases are not prefetched for workers that request their own items', () => {
  assert.equal(slotsFor({}).takesLeasesAhead, true);
  assert.equal(slotsFor({ takesNoneAhead: true }).takesLeasesAhead, false);
  assert.equal(slotsFor({}, { mayTakeAhead: false }).takesLeasesAhead, false);
});

test('P-165: a worker pool that can report whether more inputs are coming counts as a source of inputs, unless it opts out', () => {
  const expectsInputs = (): boolean => false;
  assert.equal(slotsFor({}).bringsInputs, false);
  assert.equal(slotsFor({ bringsInputs: true }).bringsInputs, true);
  assert.equal(slotsFor({ expectsInputs }).bringsInputs, true);
  assert.equal(slotsFor({ expectsInputs, bringsInputs: false }).bringsInputs, false);
});

test('a worker pool may declare that it queues assignments or supplies inputs even after the master has started to use it', () => {
  const pool = { size: 2 } as WorkerPool;
  const slots = new WorkerSlots({ pool, mayTakeAhead: true, masters: () => 1 });
  Object.assign(pool, { queuesAssignments: true, expectsInputs: () => true });
  slots.noteReady(1);
  assert.equal(slots.noteResult(slots.take(), 5), true);
  assert.deepEqual([slots.freeCount, slots.bringsInputs], [1, true]);
});
