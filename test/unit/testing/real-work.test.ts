import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { RealWork } from '../../../src/testing/real-work.ts';

const JEST_MARKER = Symbol.for('jest-native-promise');

/**
 * Imitates Jest, which has one timer of its own. Returns a function that lists the pending work at
 * a given time, with a given number of timers.
 */
const imitateJest = (context: TestContext) => {
  const state = { nowMs: 0, timers: 1 };
  Reflect.set(globalThis, JEST_MARKER, Promise);
  context.after(() => Reflect.deleteProperty(globalThis, JEST_MARKER));
  context.mock.method(performance, 'now', () => state.nowMs);
  context.mock.method(process, 'getActiveResourcesInfo', () =>
    Array.from({ length: state.timers }, () => 'Timeout'),
  );
  const work = new RealWork();
  return (nowMs: number, timers: number): string[] => {
    Object.assign(state, { nowMs, timers });
    return work.pending();
  };
};

test("Jest's redraw timer does not count as pending work, even after a long gap between checks", (context) => {
  const pendingAt = imitateJest(context);
  assert.deepEqual(pendingAt(0, 1), []);
  assert.deepEqual(pendingAt(2000, 2), []);
  assert.deepEqual(pendingAt(2200, 1), []);
  assert.deepEqual(pendingAt(3000, 2), []);
});

test('under Jest, a timer that stays pending counts as pending work', (context) => {
  const pendingAt = imitateJest(context);
  assert.deepEqual(pendingAt(0, 2), []);
  assert.deepEqual(pendingAt(600, 2), ['Timeout']);
});
