/**
 * Tests that a job's cached result listing stays correct after changes that involve no ledger
 * transaction.
 */
import assert from 'node:assert/strict';
import fs, { appendFileSync, mkdirSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { readFilePart } from '../../../src/host/fs/read.ts';
import { rowsForQueries } from '../../../src/jobs/reader/named-items.ts';
import { findResults } from '../../../src/jobs/reader/results/item-query.ts';
import { listingOfJob } from '../../../src/jobs/reader/results/job-listing.ts';
import { ListingBuilder } from '../../../src/jobs/reader/results/listing.ts';
import { keyOfName } from '../../../src/runner/ledger/selection/published-names.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import type { Lease } from '../../../src/base/records/items/item.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { outputLayout, tableName } from '../../../src/base/records/output-layout.ts';
import { buildResult, type Result } from '../../../src/base/records/result.ts';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { JobHistory } from '../../support/job-history.ts';
import { claimSome, EPOCH, incarnationOf, itemOf, someResult } from '../../support/ledger-world.ts';

const LINE = '{"x":1}';
const STREAM = { bytes: LINE.length, sha256: contentDigest(Buffer.from(LINE)) };
const TABLE = `results/${tableName(EPOCH, 'a'.repeat(16))}`;
const INPUT = { name: 'a', bytes: 1, parent: null, adopted: true };

const byItem = <Row extends { readonly item: string }>(rows: Iterable<Row>): Row[] =>
  [...rows].toSorted((a, b) => (a.item < b.item ? -1 : 1));

const scene = async (t: TestContext) => {
  const output = temporaryDirectory(t);
  const history = new JobHistory(1);
  history.create();
  await history.takeOver(false);
  t.after(() => history.kill());
  const append = (path: string, bytes: Uint8Array | string): void => {
    mkdirSync(dirname(join(output, path)), { recursive: true });
    appendFileSync(join(output, path), bytes);
  };
  const rows = async (fields = false) => {
    const options = { output, dir: output, fields, storedRowsMin: 0 };
    return [...(await listingOfJob(await history.reader(output), options)).rows()];
  };
  /**
   * Reports whether the listing was rebuilt (`made`) or cached (`stored`), and which rows are
   * current.
   */
  const read = async (): Promise<string> => {
    const options = { output, dir: output, storedRowsMin: 0 };
    const built = t.mock.method(ListingBuilder.prototype, 'finish').mock;
    const listing = await listingOfJob(await history.reader(output), options);
    built.restore();
    const current = byItem(listing.rows()).map((row) => Number(row.current));
    return `${built.callCount() > 0 ? 'made' : 'stored'} ${current.join('')}`;
  };
  return { history, append, rows, read };
};

const leaseNew = async ({ ledger }: JobHistory, index: number) => {
  await ledger.add([{ ...INPUT, item: itemOf(index) }]);
  const [lease] = await claimSome(ledger, 1);
  assert.ok(lease !== undefined);
  return lease;
};

/**
 * Finishes one item in the ledger. Returns its record, which is not in the output directory yet.
 */
const finishOne = async (history: JobHistory, kept: Partial<Result['stdout']>): Promise<Buffer> => {
  const lease = await leaseNew(history, 0);
  const blank = buildResult({ epoch: EPOCH, lease, files: [], result: noResult(lease, 1) });
  const { digest: _, ...result } = JSON.parse(Buffer.from(blank).toString()) as Result;
  const stdout = { ...result.stdout, ...STREAM, ...kept };
  const record = Buffer.from(sealRecord({ ...result, stdout }));
  const sealed = record.toString().trimEnd();
  await history.ledger.beginCommit(lease, contentDigest(record), { sealed });
  await history.ledger.finishCommit(lease);
  return record;
};

test('the cached results listing is refreshed once a partly written table is complete', async (t) => {
  const { history, append, rows } = await scene(t);
  const record = await finishOne(history, { text: LINE });
  append(TABLE, record.subarray(0, 100));
  await rows();
  append(TABLE, record.subarray(100));
  assert.equal((await rows())[0]?.path, TABLE);
});

test('the cached results listing stays valid only across runs that select the same items', async (t) => {
  const { history, read } = await scene(t);
  const inputs = byItem([0, 1, 2].map((at) => ({ ...INPUT, name: `${at}`, item: itemOf(at) })));
  await history.ledger.add(inputs);
  const [first, ...others] = byItem(await claimSome(history.ledger, 3));
  assert.ok(first !== undefined && others.length === 2);
  await history.ledger.fail(first, 'exit status 1', { result: someResult, final: true });
  for (const lease of others) await history.ledger.complete(lease, someResult);
  await history.kill();
  let view = 1;
  const afterRunOf = async (...named: number[]): Promise<string> => {
    view += 1;
    const run = {
      incarnation: incarnationOf(view),
      view,
      selection: view,
      shards: history.states.length,
    };
    const ledger = history.world.ledger({ ...run, keptItemsMin: 0 }, { dead: false });
    await ledger.recover();
    await ledger.add(ledger.selector.noteKept(inputs.filter((_, at) => named.includes(at))));
    await ledger.selector.kept.write();
    await ledger.stop();
    return read();
  };
  assert.equal(await read(), 'made 111');
  assert.equal(await afterRunOf(0, 1, 2), 'stored 111');
  assert.equal(await afterRunOf(0, 1), 'made 110');
  assert.equal(await afterRunOf(0, 1), 'stored 110');
  assert.equal(await afterRunOf(0, 2), 'made 101');
  await afterRunOf(0, 1, 2);
  assert.equal(await afterRunOf(1, 2), 'made 011');
});

test('the cached results listing is discarded if the ledger is restored with a different history', async (t) => {
  const { history, rows } = await scene(t);
  const { world } = history;
  const finish = async ({ ledger }: JobHistory, lease: Lease, durationMs: number) =>
    ledger.complete(lease, { ...someResult, durationMs });
  await finish(history, await leaseNew(history, 0), 1);
  await rows();
  const other = await scene(t);
  await finish(other.history, await leaseNew(other.history, 0), 2);
  for (const [path, file] of other.history.world.files) world.files.set(path, file);
  assert.equal((await rows())[0]?.durationMs, 2);
});

test('the results listing is cached only once long output files are readable', async (t) => {
  const { history, append, rows } = await scene(t);
  append(TABLE, await finishOne(history, { truncated: true, file: STREAM }));
  await rows(true);
  append(outputLayout.file(STREAM.sha256), LINE);
  const [row] = await rows(true);
  assert.deepEqual([row?.lastLine, row?.fields?.length], [LINE, 1]);
  assert.ok(history.world.files.has(layout.listing(EPOCH)));
});

test('completion records restored from a backup appear in the results listing', async (t) => {
  const { history, rows } = await scene(t);
  const { ledger, world } = history;
  const saved = () => [...world.files].filter(([path]) => path.includes('/endings-'));
  for (let index = 0; index < 200 && saved().length === 0; index++) {
    await ledger.complete(await leaseNew(history, index), someResult);
    ledger.compact(true);
  }
  await history.kill();
  const copies = [...world.files].filter(([path]) => /\/(endings|retired|1)-/.test(path));
  for (const [path] of copies) world.files.delete(path);
  assert.ok((await rows()).some(({ durationMs }) => durationMs === null));
  for (const [path, file] of copies) world.files.set(path, file);
  assert.ok((await rows()).every(({ durationMs }) => durationMs !== null));
});

test('looking up a reverted input by name returns the result for its reverted content', async (t) => {
  const { history } = await scene(t);
  const { ledger, world, states } = history;
  await ledger.add([1, 2].map((at) => ({ ...INPUT, item: itemOf(at), watchedNs: `${at}` })));
  world.directories.add(layout.republished(EPOCH));
  history.write(`${layout.republished(EPOCH)}/${keyOfName('a')}.3.${itemOf(1)}`, Buffer.of());
  const rows = await rowsForQueries(history.ports(), { epoch: EPOCH, states }, ['a']);
  assert.equal(findResults(rows, 'a')[0]?.item, itemOf(1));
});

test('a short read is not mistaken for the end of a results table', (t) => {
  const path = join(temporaryDirectory(t), 'table');
  appendFileSync(path, '0123456789');
  const { readSync } = fs;
  type Read = [descriptor: number, bytes: Buffer, at: number, length: number, position: number];
  const { mock } = t.mock.method(fs, 'readSync', (...[descriptor, bytes, at, , position]: Read) =>
    readSync(descriptor, bytes, at, 1, position),
  );
  syncBuiltinESMExports();
  try {
    assert.deepEqual(readFilePart(path, 2, 100), Buffer.from('23456789'));
  } finally {
    mock.restore();
    syncBuiltinESMExports();
  }
});
