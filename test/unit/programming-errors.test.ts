/** A programming error is never taken for a failure of the file system, or for damaged data. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from '../../src/base/records/assert.ts';
import { storeError } from '../../src/base/records/errors.ts';
import { unlessFailing } from '../../src/base/records/expected-failures.ts';
import { jsonTextOf } from '../../src/base/strings/json.ts';
import { FirstError } from '../../src/protocol/members/membership.ts';

const BUG = new TypeError('x is not a function');

test('a bug in a file operation is no E_STORE, and so is not retried', () => {
  const { code, cause } = storeError('read', 'file', BUG);
  assert.deepEqual({ code, cause }, { code: 'E_INVARIANT', cause: BUG });
  const failure = Object.assign(new Error('i/o error'), { code: 'EIO' });
  assert.equal(storeError('read', 'file', failure).code, 'E_STORE');
});

test('a bug ends a master with E_INVARIANT', () => {
  const first = new FirstError();
  first.set(BUG);
  assert.equal(first.error?.code, 'E_INVARIANT');
});

test('a failed assertion of the pure rules is not ignored', () => {
  assert.throws(() => unlessFailing(() => check(false, 'it holds')), /it holds/);
});

test('JSON that is nested too deeply to be written again is damage, not a bug', () => {
  const depth = 100_000;
  assert.equal(jsonTextOf(JSON.parse('['.repeat(depth) + ']'.repeat(depth)) as object), null);
});
