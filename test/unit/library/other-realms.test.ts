/**
 * Tests values from another JavaScript realm. Under Jest, the values that Node creates are in a
 * different realm from the library.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { isProgrammingError, messageOf } from '../../../src/base/errors/errors.ts';
import { exactJson } from '../../../src/coordinator/wire/exact-json.ts';
import { NdArray } from '../../../src/coordinator/wire/values/nd-array.ts';
import { pack } from '../../../src/coordinator/wire/values/pack.ts';

test('typed arrays from another JavaScript realm are packed like local ones', () => {
  for (const type of [Float64Array, Uint8Array, Uint8ClampedArray, BigInt64Array])
    assert.deepEqual(pack(runInNewContext(`new ${type.name}(2)`)), pack(new type(2)));
  assert.equal(new NdArray(runInNewContext('new Int16Array(2)'), [1, 2]).dtype, 'int16');
});

test('a Map of another realm is rejected, not sent as an empty object', () => {
  const request = { type: 'call', value: runInNewContext('new Map([[1, 2]])') };
  assert.throws(() => exactJson(request), { code: 'E_USAGE' });
});

test('errors from another JavaScript realm are recognised', () => {
  const error: unknown = runInNewContext('new TypeError("wrong")');
  assert.deepEqual([messageOf(error), isProgrammingError(error)], ['wrong', true]);
});
