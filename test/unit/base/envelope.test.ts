/**
 * Tests that malicious sealed records (JSON with a digest; see base/records/envelope.ts) are
 * rejected with an error value, never an exception.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  parseSealedRecord,
  sealText,
  type RecordKind,
} from '../../../src/base/records/envelope.ts';
import { golden } from '../../support/golden.ts';

interface Anything {
  readonly schema: string;
  readonly digest: string;
}
const KIND: RecordKind<Anything> = {
  schema: 'anything-v1',
  is: (value): value is Anything => typeof value === 'object',
  why: () => 'unlikely',
};
const reasonOf = (text: string): string => {
  const opened = parseSealedRecord(text, KIND);
  return opened.ok ? '' : opened.reason;
};
const nest = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

test('a sealed record can be read back', () => {
  assert.equal(reasonOf(sealText({ schema: 'anything-v1', content: [[1]] })), '');
});

test('a record nested too deeply for JSON.stringify is rejected', (t) => {
  const depth = 100_000;
  assert.throws(() => JSON.stringify(JSON.parse(nest(depth))), RangeError);
  assert.equal(
    reasonOf(`{"schema":"anything-v1","deep":${nest(depth)}}`),
    'its JSON is nested too deeply',
  );
  golden(t, reasonOf(`{"schema":${nest(depth)}}`));
});

test('the rejection message stays short even for a huge schema name', (t) => {
  assert.ok(reasonOf(`{"schema":"${'x'.repeat(100_000)}"}`).length < 200);
  golden(t, reasonOf('{}'));
  golden(t, reasonOf('{"schema":"other-v1"}'));
});
