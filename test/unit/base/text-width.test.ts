import assert from 'node:assert/strict';
import { test } from 'node:test';
import { displayWidthOf } from '../../../src/base/strings/columns.ts';

test('a text is as wide as the cells that a terminal gives it', () => {
  assert.deepEqual(['data', 'データ', 'ｱｲｳ', 'e\u0301', '…'].map(displayWidthOf), [4, 6, 3, 1, 1]);
});
