/**
 * Tests that an attempt's record is found in each possible location, and that large numbers of rows
 * are returned in order.
 */
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { listingOf } from '../../../src/jobs/reader/results/listing.ts';
import { ResultRecords } from '../../../src/jobs/store/records.ts';
import { buildResultRow } from '../../../src/jobs/reader/results/rows.ts';
import { decodeCompletionsFile } from '../../../src/runner/ledger/completions-file.ts';
import { mentionsAny } from '../../../src/runner/ledger/completions.ts';
import { readingProgress } from '../../../src/base/async/reading-progress.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { outputLayout, StageLayout, tableName } from '../../../src/base/records/output-layout.ts';
import { ENDINGS } from '../../../src/base/records/record-kinds.ts';
import { buildResult } from '../../../src/base/records/result.ts';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { EPOCH, itemOf, ORIGIN, someResult } from '../../support/ledger-world.ts';

const FILE = { name: 'made', sha256: contentDigest(Buffer.from('x')), bytes: 1 };
const attemptOf = (index: number, token = 1) => ({ epoch: EPOCH, item: itemOf(index), token });

const recordOf = (index: number, token = 1, files = [FILE]): Uint8Array => {
  const lease = { ...attemptOf(index, token), name: ',"token":9' };
  return buildResult({ epoch: EPOCH, lease, files, result: noResult(lease, 1) });
};

const scene = (t: TestContext) => {
  const root = temporaryDirectory(t);
  const at = (path: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  return { at, records: new ResultRecords(root) };
};

test('a result record is found whether it is staged, published or replaced', (t) => {
  const { at, records } = scene(t);
  const attempt = attemptOf(1);
  const { item } = attempt;
  const stages = new StageLayout(EPOCH);
  const [staged, stored] = [at(`${stages.out(item, 1)}/made`), at(outputLayout.file(FILE.sha256))];
  assert.equal(records.ofAttempt(attempt), null);
  appendFileSync(staged, 'x');
  appendFileSync(at(stages.sealed(item, 1)), recordOf(1));
  const record = records.ofAttempt(attempt);
  assert.ok(record !== null && !records.isPublished(record));
  assert.equal(records.contentPath(record, FILE.sha256), staged);
  renameSync(staged, stored);
  renameSync(at(stages.sealed(item, 1)), at(outputLayout.result(item)));
  assert.ok(records.isPublished(record));
  assert.equal(records.contentPath(record, FILE.sha256), stored);
  assert.deepEqual(records.ofAttempt(attempt), record);
  renameSync(at(outputLayout.result(item)), at(outputLayout.replaced(item, attempt)));
  appendFileSync(at(outputLayout.result(item)), recordOf(1, 2));
  assert.deepEqual(records.ofAttempt(attempt), record);
});

test('a growing results table is read incrementally, including a line first seen half written', (t) => {
  const { at, records } = scene(t);
  const table = at(`results/${tableName(EPOCH, 'a'.repeat(16))}`);
  const many = Array.from({ length: 2000 }, (_, index) => ({ ...FILE, name: `${index}` }));
  appendFileSync(table, recordOf(0, 1, many));
  for (let index = 1; index < 300; index++) appendFileSync(table, recordOf(index));
  assert.equal(records.ofAttempt(attemptOf(0))?.files.length, many.length);
  let readBytes = 0;
  readingProgress.listener = { onRead: (_, bytes) => (readBytes += bytes), onItems: () => {} };
  t.after(() => (readingProgress.listener = null));
  const line = recordOf(7, 2);
  appendFileSync(table, line.subarray(0, 250));
  assert.equal(records.ofAttempt(attemptOf(7, 2)), null);
  appendFileSync(table, line.subarray(250));
  assert.equal(records.ofAttempt(attemptOf(7, 2))?.token, 2);
  assert.ok(readBytes > 0 && readBytes < 5 * line.length, `${readBytes} bytes`);
  assert.equal(records.ofAttempt(attemptOf(7))?.token, 1);
});

test('sorted chunks of result rows are merged in input order', () => {
  const rows = Array.from({ length: 3001 }, (_, index) => ({
    ...buildResultRow(itemOf(index), { status: index % 3 === 0 ? 'failed' : 'done', path: null }),
    parameters: [
      { name: '#', value: `${index + 1}` },
      { name: 'wide', value: 'x'.repeat(4000) },
    ],
  }));
  const shuffled = rows.toSorted((a, b) => (a.item < b.item ? -1 : 1));
  const listing = listingOf(shuffled, { areMarked: false });
  assert.ok(listing.parts.runs.length > 4);
  assert.deepEqual([...listing.rows()], rows);
});

test('a large completion record file is decoded in chunks, and a corrupted byte is detected', () => {
  const endings = Array.from({ length: 900 }, (_, index) => ({
    item: itemOf(index),
    token: 1,
    ...(index === 500 && { reason: 'exit status 1' }),
    last: `é,{"item":"],"digest":" "reason": <${index}>`,
    result: someResult,
  }));
  const about = { schema: ENDINGS.schema, epoch: EPOCH, shard: 0, segment: `1-${ORIGIN}` };
  const bytes = Buffer.from(sealRecord({ ...about, endings }));
  const read = (texts?: string[]): unknown[] =>
    [...decodeCompletionsFile(bytes, texts && mentionsAny(texts))].flatMap((part): unknown =>
      'reason' in part ? part.reason : part.endings,
    );
  assert.ok([...decodeCompletionsFile(bytes)].length > 3);
  assert.deepEqual(read(), endings);
  assert.deepEqual(read(['": <899>']), [endings[500], endings[899]]);
  bytes.write('8', bytes.indexOf('<7>') + 1);
  assert.deepEqual(read([]), ['its checksum does not match the content']);
});
