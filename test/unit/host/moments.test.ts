import assert from 'node:assert/strict';
import { test } from 'node:test';
import { retryBriefly } from '../../../src/base/async/retry-policy.ts';
import { retryInputRead } from '../../../src/host/fs/presence.ts';

const failing = (code: string, times: number) => {
  const looks = { count: 0 };
  const step = async (): Promise<string> => {
    looks.count += 1;
    if (looks.count <= times) throw Object.assign(new Error(code), { code });
    return 'read';
  };
  return { looks, step };
};

test('reading an input retries on ESTALE but fails immediately on EACCES', async () => {
  const busy = failing('ESTALE', 2);
  assert.equal(await retryInputRead(busy.step), 'read');
  assert.equal(busy.looks.count, 3);
  const closed = failing('EACCES', 1);
  await assert.rejects(retryInputRead(closed.step), { code: 'EACCES' });
  assert.equal(closed.looks.count, 1);
});

test('a read that keeps failing is eventually reported', async () => {
  const gone = failing('EIO', Infinity);
  await assert.rejects(retryInputRead(gone.step), { code: 'EIO' });
  assert.ok(gone.looks.count > 3);
});

test('the pauses between brief retries add up to less than five seconds', async () => {
  let sleptMs = 0;
  const sleep = async (ms: number): Promise<number> => (sleptMs += ms);
  await assert.rejects(
    retryBriefly(failing('EIO', Infinity).step, sleep, () => true),
    { code: 'EIO' },
  );
  assert.ok(sleptMs > 0 && sleptMs < 5_000, `${sleptMs} ms`);
});
