/**
 * Tests that concurrent loops behave like sequential ones, and that nested loops share one
 * concurrency limit.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { forEachConcurrently, mapConcurrently } from '../../../src/base/async/concurrency.ts';

const afterTurns = async (count: number): Promise<number> => {
  for (let done = 0; done < count; done++) await turn();
  return count;
};

test('mapConcurrently returns results in input order', async () => {
  assert.deepEqual(await mapConcurrently([5, 1, 3, 0], 3, afterTurns), [5, 1, 3, 0]);
});

test('after a failure, forEachConcurrently starts no new calls, awaits running ones and throws the first error', async () => {
  const lanes = { spare: 2 };
  const finished: number[] = [];
  const loop = forEachConcurrently([3, 1, 6, 0], lanes, async (turns, index) => {
    finished.push(await afterTurns(turns));
    if (index < 2) throw new Error(`value ${index}`);
  });
  await assert.rejects(loop, /value 0/);
  assert.deepEqual([finished, lanes.spare], [[1, 3, 6], 2]);
});

test('nested loops reach their shared concurrency limit without exceeding it', async () => {
  for (const length of [1, 2, 9]) {
    const lanes = { spare: 3 };
    let [running, most] = [0, 0];
    await forEachConcurrently(Array.from({ length }), lanes, () =>
      forEachConcurrently([1, 2, 3, 1, 2, 3], lanes, async (turns) => {
        most = Math.max(most, ++running);
        await afterTurns(turns);
        running -= 1;
      }),
    );
    assert.deepEqual([most, lanes.spare], [4, 3]);
  }
});
