import assert from 'node:assert/strict';
import { test } from 'node:test';
import { displayWidthOf } from '../../../src/base/strings/columns.ts';

test('displayWidthOf measures text in terminal cells', () => {
  assert.deepEqual(['data', 'データ', 'ｱｲｳ', 'e\u0301', '…'].map(displayWidthOf), [4, 6, 3, 1, 1]);
});
