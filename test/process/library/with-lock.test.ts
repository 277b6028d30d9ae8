/** Tests `flockstep/lock` within one process. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { FlockstepError } from 'flockstep';
import { withLock } from 'flockstep/lock';
import { temporaryDirectory } from '../../support/fs.ts';

test('tasks take turns, and each gets the result or the error of its block @gate', async (context) => {
  const path = join(temporaryDirectory(context), 'a.lock');
  const events: number[] = [];
  const task = (index: number) =>
    withLock(path, async ({ token }) => {
      events.push(token);
      await sleep(5);
      events.push(token);
      if (index === 0) throw new Error('own');
      return index;
    }).catch((error: Error) => error.message);
  assert.deepEqual(await Promise.all([0, 1, 2, 3].map(task)), ['own', 1, 2, 3]);
  assert.deepEqual(
    events.map((token) => token - events[0]!),
    [0, 0, 1, 1, 2, 2, 3, 3],
  );
});

test('a nested request fails, but a task that outlives the block may take the lock', async (context) => {
  const path = join(temporaryDirectory(context), 'a.lock');
  let proceed = (): void => {};
  const { later } = await withLock(path, async () => {
    await assert.rejects(withLock(`${path}/`, assert.fail as never), { code: 'E_USAGE' });
    const ended = new Promise<void>((resolve) => (proceed = resolve));
    return { later: ended.then(() => withLock(path, () => 'later')) };
  });
  proceed();
  assert.equal(await later, 'later');
});

test('a request that is cancelled at any point rejects with the reason and holds nothing', async (context) => {
  const path = join(temporaryDirectory(context), 'a.lock');
  await withLock(path, () => {});
  for (let turns = 0, hasRun = false; !hasRun; turns = Math.ceil(1.2 * turns + 1)) {
    const cancel = new AbortController();
    const request = withLock(path, () => 'ran', { signal: cancel.signal }).catch(String);
    for (let turn = 0; turn < turns; turn += 1) await new Promise(setImmediate);
    cancel.abort('cancelled');
    assert.match(await request, /^(ran|cancelled)$/);
    hasRun = (await request) === 'ran';
    assert.match(readdirSync(path).join(' '), /^v1,free,\S+$/);
  }
});

test('a block that never yields keeps sending heartbeats', async (context) => {
  const path = join(temporaryDirectory(context), 'a.lock');
  const block = (): void => {
    const endMs = performance.now() + 60_000;
    while (!(Number(readdirSync(path)[0]?.split(',')[4]) >= 3)) {
      assert.ok(performance.now() < endMs, 'no heartbeats');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    }
  };
  await withLock(path, block, { ttlMs: 1000 });
});

test('invalid arguments are refused', async () => {
  const block = (): void => assert.fail();
  const calls: unknown[][] = [
    ...[
      ['', block],
      [3, block],
      ['a\0', block],
      ['a', {}],
    ],
    ...[{ timeout: 1 }, { deadlineMs: -1 }, { ttlMs: 30 }, { signal: {} }, { log: 1 }, null].map(
      (options) => ['a', block, options],
    ),
  ];
  for (const call of calls)
    await assert.rejects(withLock(...(call as Parameters<typeof withLock>)), { code: 'E_USAGE' });
});

test("an error is an instance of the main entry point's class, but not of a subclass", async (context) => {
  const path = join(temporaryDirectory(context), 'missing/a.lock');
  const error = await withLock(path, () => {}).catch((thrown: unknown) => thrown);
  class OwnError extends FlockstepError {}
  assert.deepEqual([error instanceof FlockstepError, error instanceof OwnError], [true, false]);
  assert.ok(new OwnError('E_USAGE', '') instanceof OwnError);
});
