/**
 * Tests Python's packed encoding of values, both alone (test/process/python/packing.py) and against
 * the TypeScript implementation.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { NdArray } from '../../../src/coordinator/wire/values/nd-array.ts';
import { pack, unpack } from '../../../src/coordinator/wire/values/pack.ts';
import { repository } from '../../process/targets/support.ts';
import { missingCloudpickle, missingNumpy, PACKAGE_PATH, PYTHON } from '../../support/python.ts';

const PLAIN = { prelude: 'sys.modules["numpy"] = None', skip: missingCloudpickle };
const NUMPY = { prelude: 'import numpy as np', skip: missingNumpy() };

const python = (words: readonly string[], input?: Buffer): Buffer =>
  execFileSync(PYTHON, ['-B', ...words], {
    input: input ?? '',
    stdio: 'pipe',
    env: {
      ...process.env,
      PYTHONPATH: `${PACKAGE_PATH}:${join(repository, 'test/process/python')}`,
    },
  });

/**
 * Asserts that Python decodes `sent` to the value of `expression`. Returns what TypeScript decodes
 * when Python sends `answer`.
 */
const throughPython = (
  { prelude }: { readonly prelude: string },
  sent: unknown,
  expression: string,
  answer = 'got',
): unknown => {
  const program = `
import sys
from array import array
from packing import packed, unpacked
${prelude}
got = unpacked(sys.stdin.buffer.read())
assert repr(got) == repr(${expression}), got
sys.stdout.buffer.write(packed(${answer}))`;
  return unpack(python(['-c', program], Buffer.concat(pack(sent))));
};

test('the Python value packing tests pass without NumPy @mutants', { skip: PLAIN.skip }, () => {
  python(['-m', 'unittest', 'packing.Plain']);
});

test('the Python value packing tests pass for NumPy arrays', { skip: NUMPY.skip }, () => {
  python(['-m', 'unittest', 'packing.WithNumpy']);
});

test('typed arrays and bytes round-trip through Python without NumPy', { skip: PLAIN.skip }, () => {
  const same = {
    floats: Float64Array.of(NaN, -0, 0.1),
    inner: [BigInt64Array.of(-(2n ** 63n)), Uint8Array.of(10), new Uint16Array(0)],
    texts: ['\ud800', '😀\n'],
    zero: -0,
    large: 2 ** 60,
  };
  const sent = { ...same, buffer: Buffer.from('a'), absent: undefined, holes: [undefined] };
  const expression = String.raw`{
    "floats": array("d", [float("nan"), -0.0, 0.1]),
    "inner": [array("q", [-2**63]), b"\n", array("H")],
    "texts": ["\ud800", "\U0001F600\n"],
    "zero": -0.0, "large": 2.0 ** 60, "buffer": b"a", "holes": [None]}`;
  assert.deepEqual(throughPython(PLAIN, sent, expression), {
    ...same,
    buffer: Uint8Array.of(97),
    holes: [null],
  });
});

test(
  'infinities, NaN and arbitrarily large integers round-trip through Python',
  { skip: PLAIN.skip },
  () => {
    // The double nearest to the last integer prints with the same digits, but has a different
    // value.
    const same = [NaN, Infinity, -Infinity, 2n ** 53n + 1n, -(2n ** 64n), 1700000000123456800n];
    const expression = `[float("nan"), float("inf"), float("-inf"), 2**53 + 1, -2**64,
    1700000000123456800, 7, 2**53, -10**20]`;
    const sent = [...same, 7n, 2n ** 53n, -(10n ** 20n)];
    assert.deepEqual(throughPython(PLAIN, sent, expression), [...same, 7, 2 ** 53, -1e20]);
    const huge = -(7n ** 20_000n);
    const program = `import packing, sys
assert packing.unpacked(sys.stdin.buffer.read()) == -7**20000
sys.stdout.buffer.write(packing.packed(-7**20000))`;
    assert.ok(unpack(python(['-c', program], Buffer.concat(pack(huge)))) === huge);
  },
);

test(
  'without their "number" type marker, NaN, infinities and large integers sent to Python decode correctly or raise an error',
  { skip: PLAIN.skip },
  () => {
    const withoutField = (value: unknown): Buffer =>
      Buffer.from(String(Buffer.concat(pack(value))).replaceAll('"number":', '"unknown":'));
    const program = 'import packing, sys; print(packing.unpacked(sys.stdin.buffer.read()))';
    const read = (value: unknown): string => String(python(['-c', program], withoutField(value)));
    assert.equal(
      read([NaN, -Infinity, 1n, 2n ** 64n + 1n]),
      '[nan, -inf, 1, 18446744073709551617]\n',
    );
    assert.throws(() => read(2n ** 2048n), /FlockstepError: .*an integer of more than 2048 bits/);
  },
);

test('Python tuples become arrays and dictionary keys become strings', { skip: PLAIN.skip }, () => {
  const answer = '{1: (1.0, bytearray(b"a")), None: (), False: 0, 0.5: 1}';
  assert.deepEqual(throughPython(PLAIN, null, 'None', answer), {
    1: [1, Uint8Array.of(97)],
    null: [],
    false: 0,
    0.5: 1,
  });
});

test('multidimensional arrays round-trip through NumPy', { skip: NUMPY.skip }, () => {
  const sent = [
    Float32Array.of(1.5),
    new NdArray(Int32Array.of(1, 2, 3, 4, 5, 6), [2, 3]),
    new NdArray(Uint8Array.of(1, 0), [2], 'bool'),
    new NdArray(Float64Array.of(1, 2), [1], 'complex128'),
    new NdArray(Uint16Array.of(0x3c00), [1], 'float16'),
  ];
  const expression = `[np.array([1.5], "f4"), np.array([[1, 2, 3], [4, 5, 6]], "i4"),
    np.array([True, False]), np.array([1 + 2j]), np.array([1], "f2")]`;
  const answer = '[*got, got[1].astype(">i2").T, np.int64(7), np.bool_(True), np.float64(0.5)]';
  assert.deepEqual(throughPython(NUMPY, sent, expression, answer), [
    ...sent,
    new NdArray(Int16Array.of(1, 4, 2, 5, 3, 6), [3, 2]),
    7,
    true,
    0.5,
  ]);
});
