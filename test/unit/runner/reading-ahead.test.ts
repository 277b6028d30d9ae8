/** Tests that the records of completed Python calls are read concurrently. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { openForReading } from '../../../src/host/fs/open.ts';
import { TableIndex } from '../../../src/jobs/store/table-index.ts';
import { TableReader } from '../../../src/jobs/store/table-reader.ts';
import { doneState } from '../../../src/runner/ledger/rules/item-table.ts';
import type { NewItem } from '../../../src/runner/ledger/rules/requests.ts';
import { outputLayout, tableName } from '../../../src/base/records/output-layout.ts';
import { MapFollower, type FollowerContext } from '../../../src/runner/scheduler/map-follower.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const TABLE = `${outputLayout.results}/${tableName('0'.repeat(64), '0'.repeat(16))}`;

const keyOf = (number: number): string => hash('sha256', String(number));

test('a results table is indexed once and read in large blocks, regardless of line length', async (t) => {
  const root = temporaryDirectory(t);
  mkdirSync(join(root, outputLayout.results));
  const texts: string[] = [];
  const append = (...lengths: number[]): void => {
    for (const length of lengths) {
      const line = `{"text":"${'x'.repeat(length)}","item":"${keyOf(texts.length)}","token":1}\n`;
      texts.push(line);
      appendFileSync(join(root, TABLE), line);
    }
  };
  const output = openForReading(root);
  const [index, reader] = [new TableIndex(output, outputLayout.results), new TableReader(output)];
  const part = t.mock.method(reader, 'part');
  const readAll = (): Promise<string[]> => {
    const lines = texts.flatMap((_, number) => index.linesOf(keyOf(number)));
    return Promise.all(lines.map(async (line) => String(await reader.line(line))));
  };

  append(...Array<number>(200).fill(900), 3_000_000, 10);
  await index.updateWith(reader);
  assert.deepEqual(await readAll(), texts);
  assert.ok(part.mock.callCount() < 12, `${part.mock.callCount()} reads`);

  append(20, 30);
  index.expire();
  const updated = index.updateWith(reader);
  assert.equal(index.linesOf(keyOf(texts.length - 1)).length, 1, 'a search overtakes the update');
  await updated;
  assert.deepEqual(await readAll(), texts);
});

test('map reads the results of finished calls concurrently, once each', async () => {
  const items = Array.from({ length: 40 }, (_, number) => ({ item: keyOf(number) }) as NewItem);
  const reads = { all: 0, open: 0, most: 0 };
  const result = async (item: string): Promise<unknown> => {
    reads.all += 1;
    reads.most = Math.max(reads.most, ++reads.open);
    await nextTurn();
    reads.open -= 1;
    return { stdout: { text: item }, files: [] };
  };
  const context = {
    ledger: { item: () => doneState(1, ''), owners: { catchUpTargets: () => null } },
    clock: { now: () => 0 },
    corpus: {},
    stored: { result },
    isEarlierFailure: () => false,
  } as unknown as FollowerContext;
  const outcomes = await new MapFollower(items, context).next(new AbortController().signal);
  assert.deepEqual(
    outcomes,
    items.map(({ item }, index) => ({ index, stdout: item })),
  );
  assert.deepEqual(reads, { all: 40, open: 0, most: 16 });
});
