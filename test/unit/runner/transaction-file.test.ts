import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFlockstepError, storeError } from '../../../src/base/errors/errors.ts';
import type { CreateOnceOutcome } from '../../../src/base/ports/directory.ts';
import { createTransaction } from '../../../src/runner/ledger/shard/transaction-file.ts';
import type { LedgerContext } from '../../../src/runner/ledger/types.ts';

const TIMEOUT_MS = 1_000;

/**
 * A directory whose `createOnce` fails `failures` times with `errno`, and a clock that advances on
 * each sleep.
 */
const failing = (errno: string, failures: number) => {
  const seen = { nowMs: 0, attempts: 0, listed: [] as string[], asked: 0 };
  const fault = Object.assign(new Error(errno), { code: errno });
  const context = {
    ports: {
      clock: {
        now: () => seen.nowMs,
        sleep: async (ms: number) => void (seen.nowMs += ms),
      },
      directory: {
        createOnce: async (path: string): Promise<CreateOnceOutcome> => {
          seen.attempts += 1;
          if (seen.attempts <= failures) throw storeError('link', path, fault);
          return { outcome: 'created' };
        },
        hostPath: (path: string) => `/job/${path}`,
        listFresh: (path: string) => void seen.listed.push(path),
      },
    },
    ended: () => null,
    visibilityTimeoutMs: TIMEOUT_MS,
  } as unknown as LedgerContext;
  const create = (isDecided: () => boolean = () => false): Promise<CreateOnceOutcome | null> =>
    createTransaction(context, {
      path: 'shard/segment/7.json',
      bytes: new Uint8Array(1),
      isDecided,
      segmentPath: 'shard/segment',
      loadNewerSnapshot: async () => void (seen.asked += 1),
    });
  return { seen, create };
};

const hasErrno = (errno: string) => (error: unknown) =>
  isFlockstepError(error) && error.details['errno'] === errno;

test('a transaction write relists and retries until its segment directory is visible', async () => {
  const { seen, create } = failing('ENOENT', 5);
  assert.deepEqual(await create(), { outcome: 'created' });
  assert.deepEqual([seen.attempts, seen.asked], [6, 5]);
  assert.deepEqual(seen.listed[0], 'shard/segment');
});

test('a transaction write fails with ENOENT after the timeout if its ledger segment directory never appears', async () => {
  const { seen, create } = failing('ENOENT', Infinity);
  await assert.rejects(create(), hasErrno('ENOENT'));
  assert.ok(seen.nowMs >= TIMEOUT_MS && seen.nowMs < 2 * TIMEOUT_MS);
});

test('the error for a missing segment directory says how to restore one that a copy has dropped', async () => {
  await assert.rejects(
    failing('ENOENT', Infinity).create(),
    (error) =>
      isFlockstepError(error) &&
      /\/job\/shard\/segment is missing.*mkdir/.test(`${error.details['remedy']}`),
  );
});

test('a transaction write that fails with EIO is attempted three times', async () => {
  const { seen, create } = failing('EIO', Infinity);
  await assert.rejects(create(), hasErrno('EIO'));
  assert.deepEqual([seen.attempts, seen.asked], [3, 3]);
});

test('a transaction write stops retrying once that transaction number has been read from the ledger', async () => {
  const { seen, create } = failing('EEXIST', Infinity);
  assert.equal(await create(() => seen.attempts === 1), null);
  assert.equal(seen.asked, 0);
});
