/** Results made visible behind the ledger: as a file each, and as lines of a table. */
import assert from 'node:assert/strict';
import fs, {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { GroupSync, Unsynced } from '../../src/fs/group-sync.ts';
import { openForReading } from '../../src/fs/open.ts';
import { ResultFiles, type ResultPlace } from '../../src/fs/result-files.ts';
import { ResultTable } from '../../src/fs/result-table.ts';
import { buildResult } from '../../src/protocol/result.ts';
import { latestInTables } from '../../src/runtime/result-tables.ts';

const EPOCH = 'e'.repeat(64);
const ITEM = 'ab'.repeat(32);
const SHA256 = 'c'.repeat(64);

const recordOf = (token: number, item = ITEM): Uint8Array =>
  buildResult({
    epoch: EPOCH,
    lease: { item, name: 'x', token },
    files: [],
    result: {
      ...{ exitStatus: 0, signal: null, timedOut: false, durationMs: 1 },
      stdout: { bytes: 1, sha256: SHA256, truncated: false },
      stderr: { bytes: 0, sha256: SHA256 },
      stdoutBase64: 'eA==',
    },
  });

interface Scene {
  readonly root: string;
  readonly place: ResultPlace;
  readonly synced: string[][];
  failNext(): void;
}

const sceneOf = (context: TestContext, how: 'files' | 'table'): Scene => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-test-'));
  context.after(() => rmSync(root, { recursive: true, force: true }));
  const synced: string[][] = [];
  let fails = false;
  const group = {
    sync: async ({ files }: Unsynced) => {
      const isFailing = fails;
      fails = false;
      if (isFailing) throw new Error('EIO');
      synced.push([...files]);
    },
  } as GroupSync;
  const files = new ResultFiles(root, { epoch: EPOCH, group });
  const place = how === 'files' ? files : new ResultTable(root, { epoch: EPOCH, group, files });
  return { root, place, synced, failNext: () => void (fails = true) };
};

test('a file that was cut short is replaced without a word, a later result is not', async (t) => {
  const { root, place } = sceneOf(t, 'files');
  const path = join(root, 'results', 'ab', `${ITEM}.json`);
  mkdirSync(join(path, '..'), { recursive: true });
  for (const part of [0, 1, 200]) {
    writeFileSync(path, recordOf(2).subarray(0, part));
    assert.equal(await place.put({ item: ITEM, token: 2, record: recordOf(2) }), 'published');
    assert.deepEqual(readFileSync(path), Buffer.from(recordOf(2)));
  }
  assert.equal(await place.put({ item: ITEM, token: 1, record: recordOf(1) }), 'duplicate');
  assert.deepEqual(readFileSync(path), Buffer.from(recordOf(2)));
  assert.deepEqual(readdirSync(join(path, '..')), [`${ITEM}.json`], 'nothing else is left there');
});

test('a table holds a line for each result, and all of them again after a failed sync', async (t) => {
  const { root, place, failNext } = sceneOf(t, 'table');
  const other = 'cd'.repeat(32);
  await place.put({ item: ITEM, token: 1, record: recordOf(1) });
  await place.put({ item: other, token: 1, record: recordOf(1, other) });
  await place.put({ item: ITEM, token: 3, record: recordOf(3) });
  const tables = (): string[] => readdirSync(join(root, 'results'));
  const [first = ''] = tables();
  assert.equal(tables().length, 1);
  failNext();
  await assert.rejects(place.settle(), /EIO/);
  await place.settle();
  const second = tables().find((name) => name !== first) ?? '';
  const [one, two] = [first, second].map((name) => readFileSync(join(root, 'results', name)));
  assert.deepEqual(one, two);
  rmSync(join(root, 'results', first));
  appendFileSync(join(root, 'results', second), recordOf(9).subarray(0, 300));
  const latest = latestInTables(openForReading(root), EPOCH);
  assert.deepEqual(
    [...latest].map(([item, { result }]) => [item, result.token]),
    [
      [ITEM, 3],
      [other, 1],
    ],
  );
});

test('a result is synced as it is written; after a failure it is written anew', async (t) => {
  const { root, place, synced } = sceneOf(t, 'files');
  const fsync = t.mock.method(fs, 'fsync');
  const other = 'cd'.repeat(32);
  await place.put({ item: other, token: 1, record: recordOf(1, other) });
  assert.equal(fsync.mock.callCount(), 1);
  const failing = (_: number, done: (error: Error) => void): void =>
    done(Object.assign(new Error('EIO'), { code: 'EIO' }));
  fsync.mock.mockImplementationOnce(failing as typeof fs.fsync);
  const result = { item: ITEM, token: 1, record: recordOf(1) };
  await assert.rejects(place.put(result), /EIO/);
  const path = join(root, 'results', 'ab', `${ITEM}.json`);
  const { ino } = statSync(path);
  assert.equal(await place.put(result), 'published');
  await place.settle();
  assert.notEqual(statSync(path).ino, ino);
  assert.deepEqual(synced, [[path]]);
});
