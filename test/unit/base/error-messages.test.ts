import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageOf } from '../../../src/base/errors/errors.ts';

test('truncating a message never splits a surrogate pair, which an envelope would reject', () => {
  const prefix = 'x'.repeat(511);
  assert.equal(messageOf(new Error(`${prefix}😀`)), prefix);
});
