import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Batcher } from '../../../src/base/async/queues.ts';

test('Batcher defers new items to the next flush and continues after a failed flush', async () => {
  const flushes: string[] = [];
  const endings: ((error?: Error) => void)[] = [];
  const batcher = new Batcher<number>(
    (key, items) =>
      new Promise((resolve, reject) => {
        flushes.push(`${key}:${items.join()}`);
        endings.push((error) => (error === undefined ? resolve() : reject(error)));
      }),
  );
  const first = batcher.add('a', 1);
  await setImmediate();
  const later = [batcher.add('a', 2), batcher.add('b', 3), batcher.add('a', 4)];
  await setImmediate();
  assert.deepEqual(flushes, ['a:1', 'b:3']);
  endings[0]?.(new Error('failed'));
  await assert.rejects(first, /failed/);
  await setImmediate();
  assert.deepEqual(flushes, ['a:1', 'b:3', 'a:2,4']);
  for (const end of endings) end();
  await Promise.all(later);
});
