/**
 * Tests the packed encoding (a line of JSON followed by raw bytes) in which group members exchange
 * values: round trips, rejected values and corrupt data.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { NdArray } from '../../../src/coordinator/wire/values/nd-array.ts';
import {
  pack,
  partsOf,
  sizeOf,
  unpack,
  Unpacker,
  VALUE_BYTES_MAX,
} from '../../../src/coordinator/wire/values/pack.ts';
import { amount } from '../../support/long.ts';

const bytesOf = (value: unknown): Buffer => Buffer.concat(pack(value));

test('a packed value round-trips regardless of chunk size', () => {
  const leaf = fc.oneof(
    fc.jsonValue({ maxDepth: 1 }).map((value) => JSON.parse(JSON.stringify(value)) as unknown),
    fc.constantFrom(undefined, -0, 2 ** 60, '\ud800', '\n'),
    fc.constantFrom(NaN, Infinity, -Infinity, 0n, -1n, 2n ** 2048n - 1n, -(2n ** 2048n)),
    fc.bigInt(),
    fc.float64Array(),
    fc.float32Array(),
    fc.int16Array(),
    fc.bigUint64Array(),
    fc.uint8Array(),
    fc.uint8ClampedArray(),
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    fc.int32Array().map((data) => new NdArray(data, [1, data.length])),
  );
  const keys = fc.constantFrom('a', 'marks', '0', '__proto__');
  const value = fc.array(fc.oneof(leaf, fc.dictionary(keys, leaf, { noNullPrototype: true })));
  fc.assert(
    fc.property(value, fc.integer({ min: 1, max: 200 }), (sent, chunkBytes) => {
      const bytes = bytesOf(sent);
      const unpacker = new Unpacker(bytes.length);
      for (let start = 0; start < bytes.length; start += chunkBytes)
        unpacker.push(bytes.subarray(start, start + chunkBytes));
      assert.deepEqual(unpacker.finish(), sent);
    }),
    { seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1), numRuns: 300 },
  );
});

test('the packed encoding is stable, because map uses it to identify calls', () => {
  const marks = [
    '{"path":["a",0],"type":"undefined"}',
    '{"path":["a",1],"type":"float"}',
    '{"path":["b"],"type":"undefined"}',
  ];
  assert.equal(
    String(bytesOf({ a: [undefined, 2 ** 60], b: undefined })),
    `{"value":{"a":[null,1152921504606847000]},"marks":[${marks.join()}]}\n`,
  );
});

test('a subarray is unpacked into its own buffer', () => {
  const part = unpack(bytesOf(Float64Array.of(1, 2, 3, 4).subarray(1, 3))) as Float64Array;
  assert.deepEqual([part, part.byteOffset, part.buffer.byteLength], [Float64Array.of(2, 3), 0, 16]);
});

test('neither the wrapper of a message nor a typed array counts as a level of nesting', () => {
  const nested = (levels: number): unknown =>
    levels === 0 ? new Uint8Array(1) : [nested(levels - 1)];
  assert.equal(partsOf({ json: nested(200) }, 1).arrays.length, 1);
  assert.throws(() => partsOf({ json: nested(201) }, 1), { code: 'E_USAGE' });
});

test('pack rejects an unsupported value and reports where it is nested', () => {
  class Point {
    x = 1;
  }
  class List extends Array {}
  const values = [new Date(), new Point(), new List(), new Map(), /a/, new ArrayBuffer(1)];
  for (const value of [...values, Object(1n), () => 1, Symbol('s'), { [Symbol('s')]: 1 }])
    assert.throws(() => pack({ list: [0, value] }), {
      code: 'E_USAGE',
      message: /^value\.list\[1\] is /,
    });
  const circle: unknown[] = [];
  circle.push(circle);
  assert.throws(() => pack(circle), { code: 'E_USAGE', message: /contains itself/ });
  assert.throws(() => new NdArray(Float64Array.of(1, 2, 3), [2, 2]), { code: 'E_USAGE' });
});

test('pack accepts values over 1 GiB but rejects those above the size limit', () => {
  const part = new Uint8Array(1024 * 1024);
  const parts = (count: number): unknown => Array.from({ length: count }, () => part);
  assert.ok(sizeOf(pack(parts(2000))) > 1024 ** 3);
  assert.throws(() => pack(parts(VALUE_BYTES_MAX / part.length)), { code: 'E_BUDGET' });
});

test('unpack rejects truncated, overlong and invalid data', () => {
  const bytes = bytesOf({ sums: Float64Array.of(1, 2) });
  const damaged = [bytes.subarray(0, -1), bytes.subarray(0, 5), Buffer.concat([bytes, bytes])];
  for (const each of [...damaged, Buffer.of(), Buffer.from('{}\n')])
    assert.throws(() => unpack(each), { code: 'E_RECORD' });
});
