/** Tests which interruptions show that an item needs more time than an allocation provides. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { masterOptionsOf } from '../../../src/library/api/defaults.ts';
import { graceWithin } from '../../../src/runner/master/rules/deadline.ts';
import type { Clock } from '../../../src/base/ports/clock.ts';
import { Interruptions } from '../../../src/runner/scheduler/interruptions.ts';
import { golden } from '../../support/golden.ts';
import { World, incarnationOf, newItem } from '../../support/ledger-world.ts';

const leaseOf = (index: number) => ({ ...newItem(index), token: 1, attempts: 1 });

/**
 * The master is ready at time 0, starts an item at each time in `startsS`, and kills them all at
 * 100 s.
 */
const causesOf = (
  startsS: readonly number[],
  isTimeUp = true,
  signalledLimitS?: number,
): string[] => {
  let nowMs = 0;
  const clock = { now: () => nowMs } as Clock;
  const maxTime = { ms: 1000 * (signalledLimitS ?? 105), why: '' };
  const options = masterOptionsOf({ command: ['x'], maxTime });
  const interruptions = new Interruptions({ clock, options, isTimeUp: () => isTimeUp });
  interruptions.noteReady();
  const leases = startsS.map((startS, index) => {
    nowMs = 1000 * startS;
    const lease = leaseOf(index);
    interruptions.noteStart(lease);
    return lease;
  });
  nowMs = 100_000;
  return leases.map((lease) => interruptions.causeOf(lease, signalledLimitS !== undefined));
};

test('P-169: an attempt counts as too long only if it used the whole allocation and hit the time limit', () => {
  assert.deepEqual(causesOf([1, 5, 20, 90]), ['overrun', 'overrun', 'stop', 'stop']);
  assert.deepEqual(causesOf([30]), ['overrun'], 'after a slow listing');
  assert.deepEqual(causesOf([60]), ['stop'], 'after a long wait for work');
  assert.deepEqual(causesOf([1], false), ['stop'], 'stopped by a user');
  assert.deepEqual(causesOf([1], false, 120), ['overrun'], 'ended by the warning before the limit');
  assert.deepEqual(causesOf([1], false, 600), ['stop'], 'preempted');
});

test('P-169: an item fails after outlasting three allocations, unless --max-interruptions allows more', (t) => {
  const whyLast = (overruns: number, maxInterruptions?: number): string | null => {
    const options = masterOptionsOf({ command: ['x'], maxInterruptions });
    const interruptions = new Interruptions({ clock: new World(1).clock, options });
    return interruptions.finalOverrunReason({ ...leaseOf(0), overruns }, 7_080_400);
  };
  assert.deepEqual([whyLast(1), whyLast(2, 4), whyLast(99, 0)], [null, null, null]);
  golden(t, whyLast(2) ?? '');
});

test('P-169: interruptions are counted separately from attempts, and --retry-failed resets the overrun count', async () => {
  const ledger = new World(1).ledger({ incarnation: incarnationOf(0) });
  await ledger.recover();
  await ledger.add([newItem(0)]);
  const claim = async () => (await ledger.claim(1))[0] ?? assert.fail('no lease');
  for (const cause of [undefined, 'stop', 'overrun'] as const)
    await ledger.release(await claim(), cause);
  const lease = await claim();
  assert.deepEqual([lease.attempts, lease.interruptions, lease.overruns], [1, 2, 1]);
  await ledger.fail(lease, 'too long', { final: true });
  await ledger.selector.retryFailed();
  const again = await claim();
  assert.deepEqual([again.attempts, again.interruptions, again.overruns], [1, 3, undefined]);
});

test('a shutdown grace period that would leave no time for work is shortened', () => {
  assert.equal(graceWithin(3_600_000, 600_000), 600_000);
  assert.equal(graceWithin(25_000, 30_000), 10_000);
});
