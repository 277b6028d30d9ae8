/**
 * Tests when a master counts as lost: after its TTL, or sooner if it ran on the observer's host and
 * its process is gone.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isLost } from '../../../src/coordinator/members/intervals.ts';

const [here, gone] = [() => false, () => true];

test('a silent master is presumed dead after its TTL, or sooner if its local process is gone', () => {
  assert.equal(isLost(29_000, 30_000, here), false);
  assert.equal(isLost(30_001, 30_000, here), true);
  assert.equal(isLost(7_000, 30_000, gone), true);
});

test('a master whose process cannot be found is presumed dead only after a missed heartbeat', () => {
  // Heartbeats are 3.75 s apart with this TTL, and 5 s with the next one.
  assert.equal(isLost(5_000, 30_000, gone), false);
  assert.equal(isLost(8_000, 60_000, gone), false);
  // Even with a short TTL, the master's commands must be given time to exit.
  assert.equal(isLost(2_500, 4_000, gone), false);
});
