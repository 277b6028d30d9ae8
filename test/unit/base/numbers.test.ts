/** Tests that shortening a number for display preserves its magnitude. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fit } from '../../../src/base/strings/columns.ts';

test('a number shortened to fit a column keeps its order of magnitude', () => {
  const shown = {
    '5.66350324302699e-13': '5.66…e-13',
    '-1.2345678901E+300': '-1.2…e300',
    '0.566350324302699': '0.566350…',
    '0.000000000001': '1e-12    ',
    '0.00000012345678': '1.234…e-7',
    '123456789012.5': '1.234…e11',
    '123456789': '123456789',
  };
  for (const [number, text] of Object.entries(shown)) assert.equal(fit(number, 9), text);
});

test('truncation never separates a number from its exponent', () => {
  assert.equal(fit('{"p":5.66350324e-13}', 14), '{"p":…        ');
  assert.equal(fit('{"p":5.6e-13,"q":1}', 14), '{"p":5.6e-13,…');
  assert.equal(fit('sample-12345678901234', 14), 'sample-123456…');
});
