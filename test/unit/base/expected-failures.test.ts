import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { invariant } from '../../../src/base/errors/assert.ts';
import { FlockstepError } from '../../../src/base/errors/errors.ts';
import { onFailure, unlessFailing } from '../../../src/base/errors/expected-failures.ts';

const later = async (call: () => unknown): Promise<unknown> => call();

test('unlessFailing and onFailure return the fallback on I/O and data errors', async () => {
  for (const call of [
    () => readFileSync('/absent/file'),
    () => readFileSync('a\0b'),
    () => JSON.parse('{') as unknown,
    () => new ArrayBuffer(2 ** 52),
    () => 'a'.repeat(2 ** 30),
    () => new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.of(255)),
    () => {
      throw new FlockstepError('E_RECORD', 'damaged');
    },
  ]) {
    assert.equal(unlessFailing(call), null);
    assert.equal(await later(call).catch(onFailure('fallback')), 'fallback');
  }
});

test('unlessFailing and onFailure rethrow programming errors', async () => {
  for (const call of [
    () => (undefined as unknown as string).length,
    () => readFileSync(undefined as unknown as string),
    () => 'a'.repeat(-1),
    () => invariant(false, 'this holds'),
  ]) {
    assert.throws(() => unlessFailing(call));
    await assert.rejects(later(call).catch(onFailure(null)));
  }
});
