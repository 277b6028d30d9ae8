/** Tests the result store on real files. It must never rely on data whose fsync has failed. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { test, type TestContext } from 'node:test';
import { ResultStore } from '../../../src/runner/commit/result-store.ts';
import { lostOutputErrno } from '../../../src/runner/commit/stage-errors.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { storeError } from '../../../src/base/errors/errors.ts';
import { outputLayout, StageLayout } from '../../../src/base/records/output-layout.ts';
import { buildResult } from '../../../src/base/records/result.ts';
import { callsFor } from '../../../src/host/fs/file-calls.ts';
import { openForReading } from '../../../src/host/fs/open.ts';
import { RealOutputFiles } from '../../../src/host/fs/output-files.ts';
import { syncSlotsFor, withSyncSlot } from '../../../src/host/fs/sync-slots.ts';
import { poolThreads } from '../../../src/host/process/thread-pool.ts';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';
import { isTransientStoreError } from '../../../src/base/async/retry-policy.ts';
import { isLaterAttempt, latestInTables } from '../../../src/jobs/store/published.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const EPOCH = 'e'.repeat(64);
const STAGES = new StageLayout(EPOCH);
const ITEM = 'ab'.repeat(32);
const OUTPUT = Buffer.from('long output\n');
const STREAM = { sha256: contentDigest(OUTPUT), bytes: OUTPUT.length };
const STORED = outputLayout.file(STREAM.sha256);
const RESULT = outputLayout.result(ITEM);
const BUDGETS = { outputFilesMax: 9, outBytesMax: 99, outputFileBytesMax: 99 };

const recordOf = (token: number, more: { isLong?: true; reason?: string } = {}): Uint8Array => {
  const lease = { item: ITEM, name: 'x', token };
  return buildResult({
    epoch: EPOCH,
    lease,
    files: [],
    result: noResult(lease, 1),
    streams: { stdout: more.isLong ? STREAM : null, stderr: null },
    ...(more.reason === undefined ? {} : { reason: more.reason }),
  });
};

/** Creates a store that logs each sync and link, and can make the next sync of a path fail. */
const scene = (context: TestContext, results: 'files' | 'table' = 'files') => {
  const root = temporaryDirectory(context);
  const calls: string[] = [];
  const appended: Uint8Array[] = [];
  let failing: RegExp | null = null;
  const sync = async <T>(file: string | Buffer, real: () => Promise<T>): Promise<T> => {
    const path = String(file);
    if (failing?.test(path) === true) {
      failing = null;
      throw storeError('sync', path, { code: 'EIO' });
    }
    const outcome = await real();
    calls.push(`sync ${path}`);
    return outcome;
  };
  class Files extends RealOutputFiles {
    override syncFile(path: string, options?: { hashes: boolean }) {
      return sync(path, () => super.syncFile(path, options));
    }
    override syncDirectory(path: string) {
      return sync(path, () => super.syncDirectory(path));
    }
    override async create(path: string, bytes: Uint8Array) {
      const isCreated = await super.create(path, bytes);
      if (isCreated) await sync(path, async () => undefined);
      return isCreated;
    }
    override link(source: string, target: string) {
      calls.push(`link ${target}`);
      return super.link(source, target);
    }
    override async createAppendOnly(path: string) {
      const file = await super.createAppendOnly(path);
      calls.push('new table');
      const append = (bytes: Uint8Array): Promise<void> => {
        appended.push(bytes);
        return file.append(bytes);
      };
      return { ...file, append, sync: () => sync('table', () => file.sync()) };
    }
  }
  const open = (epoch = EPOCH, how = results) =>
    new ResultStore(new Files(root), { epoch, results: how, budgets: BUDGETS });
  const store = open();
  const at = (path: string): string => join(root, path);
  const write = (path: string, bytes: Uint8Array): void => {
    fs.mkdirSync(dirname(at(path)), { recursive: true });
    fs.writeFileSync(at(path), bytes);
  };
  const publish = async (token: number, record = recordOf(token)) => {
    await store.seal(ITEM, token, [], record, true);
    return store.publish(ITEM, token, contentDigest(record), record);
  };
  const spool = (token: number): string => {
    const path = STAGES.stream(ITEM, token, 'stdout');
    write(path, OUTPUT);
    return path;
  };
  const failNext = (path: RegExp): void => void (failing = path);
  return { root, store, open, calls, appended, at, write, publish, spool, failNext };
};

test("storing a failed attempt's long output syncs the file, links it into files/, then syncs the directories", async (t) => {
  const { store, calls, spool } = scene(t);
  const staged = spool(1);
  await store.publishFailure(ITEM, 1, recordOf(1, { isLong: true, reason: 'bad' }));
  const linked = calls.indexOf(`link ${STORED}`);
  assert.ok(calls.slice(0, linked).includes(`sync ${staged}`), calls.join('\n'));
  for (const path of [dirname(STORED), 'files', 'failures/ab', 'failures', ''])
    assert.ok(calls.slice(linked).includes(`sync ${path}`), path);
});

test("storing a result's output syncs the file, links it into files/, then syncs only the directories that lead to that link", async (t) => {
  const { store, calls, spool } = scene(t);
  const staged = spool(1);
  await store.seal(ITEM, 1, [], recordOf(1, { isLong: true }), true);
  assert.deepEqual(calls.slice(0, 2), [`sync ${staged}`, `link ${STORED}`]);
  assert.deepEqual(calls.slice(2).sort(), ['sync ', 'sync files', `sync ${dirname(STORED)}`]);
});

test('a file already in the store is synced, and hashed only once', async (t) => {
  const { store, spool, write } = scene(t);
  spool(1);
  write(STORED, OUTPUT);
  const hashes = t.mock.method(RealOutputFiles.prototype, 'hash').mock;
  const syncs = t.mock.method(RealOutputFiles.prototype, 'syncFile').mock;
  await store.seal(ITEM, 1, [], recordOf(1, { isLong: true }), true);
  const synced = await syncs.calls.find((call) => call.arguments[0] === STORED)?.result;
  assert.ok(synced);
  assert.deepEqual([hashes.callCount(), synced.content], [1, undefined]);
});

test('staging a result record syncs all its parent directories if the ledger will hold no copy of the record', async (t) => {
  const { store, calls, spool } = scene(t);
  const attempt = dirname(spool(1));
  await store.seal(ITEM, 1, [], recordOf(1), false);
  for (const path of [attempt, dirname(attempt), dirname(dirname(attempt)), ''])
    assert.ok(calls.includes(`sync ${path}`), path);
});

test('upgrading a 0.3.0 staging directory syncs its new parent directories', async (t) => {
  const { store, calls, at, write } = scene(t);
  write(new StageLayout(EPOCH, 2).sealed(ITEM, 1), recordOf(1));
  await store.upgradeStage(ITEM, 1);
  assert.ok(fs.existsSync(at(STAGES.sealed(ITEM, 1))));
  assert.deepEqual(calls.slice(0, 2).sort(), ['sync ', 'sync .flockstep-stage']);
  assert.deepEqual(calls.slice(2), ['sync .flockstep-stage/a']);
});

test('upgrading a second staging directory lists each directory once and syncs the parents again', async (t) => {
  const { store, calls, write } = scene(t);
  for (const token of [1, 2]) write(new StageLayout(EPOCH, 2).sealed(ITEM, token), recordOf(token));
  await store.upgradeStage(ITEM, 1);
  calls.length = 0;
  const { mock } = t.mock.method(RealOutputFiles.prototype, 'list');
  await store.upgradeStage(ITEM, 2);
  const listed = mock.calls.map((call) => call.arguments[0]);
  assert.deepEqual(listed, ['.flockstep-stage/ab', '.flockstep-stage/a']);
  assert.ok(calls.includes('sync .flockstep-stage'));
});

test('upgrading a staging directory recreates a deleted parent directory', async (t) => {
  const { store, at, write } = scene(t);
  await store.stage(ITEM, 1);
  fs.rmSync(at('.flockstep-stage'), { recursive: true });
  write(new StageLayout(EPOCH, 2).sealed(ITEM, 2), recordOf(2));
  await store.upgradeStage(ITEM, 2);
  assert.ok(fs.existsSync(at(STAGES.sealed(ITEM, 2))));
});

test('staging directories discarded concurrently share one directory listing', async (t) => {
  const { store } = scene(t);
  const items = ['ab', 'ac', 'ad'].map((digits) => digits.repeat(32));
  const earlier = await Promise.all(items.map((item) => store.stage(item, 1)));
  const { mock } = t.mock.method(RealOutputFiles.prototype, 'list');
  await Promise.all(items.map((item) => store.discard(item, 2)));
  assert.deepEqual(earlier.filter(fs.existsSync), []);
  assert.equal(mock.calls.filter((call) => call.arguments[0] === '.flockstep-stage/a').length, 1);
});

test('a staging directory passes its integrity check on a mount that forbids setting timestamps', async (t) => {
  const { store } = scene(t);
  const out = await store.stage(ITEM, 1);
  const refusal = Object.assign(new Error('not permitted'), { code: 'EPERM' });
  const { mock } = t.mock.method(callsFor(out), 'utimes', () => Promise.reject(refusal));
  assert.deepEqual([await store.isStageIntact(ITEM, 1), mock.callCount()], [true, 1]);
});

test('publishing a committed but still staged file syncs its directories before the item finishes', async (t) => {
  const { store, calls, spool } = scene(t);
  spool(1);
  const record = recordOf(1, { isLong: true });
  await store.publish(ITEM, 1, contentDigest(record), record);
  await store.settle();
  const linked = calls.indexOf(`link ${STORED}`);
  for (const path of [dirname(STORED), 'files'])
    assert.ok(linked >= 0 && calls.slice(linked).includes(`sync ${path}`), path);
});

test('a failed fsync of a staged file is reported as lost output and is not retryable', async (t) => {
  const { at, publish, spool, failNext } = scene(t);
  spool(1);
  failNext(/stdout$/);
  await assert.rejects(
    publish(1, recordOf(1, { isLong: true })),
    (error) => lostOutputErrno(error) === 'EIO' && !isTransientStoreError(error),
  );
  assert.ok(!fs.existsSync(at(STORED)));
});

for (const state of ['whole', 'unwritable', 'cut short', 'empty'] as const)
  test(`publishing syncs or replaces a stored file that an older release left unsynced and ${state}`, async (t) => {
    const { calls, at, write, publish, spool, failNext } = scene(t);
    const length = { whole: 99, unwritable: 99, 'cut short': 4, empty: 0 }[state];
    write(STORED, OUTPUT.subarray(0, length));
    const { ino } = fs.statSync(at(STORED));
    if (state === 'unwritable') failNext(new RegExp(STORED));
    spool(2);
    await publish(2, recordOf(2, { isLong: true }));
    assert.deepEqual(fs.readFileSync(at(STORED)), OUTPUT);
    assert.equal(calls.includes(`sync ${STORED}`), state === 'whole');
    assert.equal(fs.statSync(at(STORED)).ino === ino, state === 'whole');
  });

test('a record whose fsync has failed is written to a new file', async (t) => {
  const { at, publish, failNext } = scene(t);
  failNext(/\.json$/);
  await assert.rejects(publish(1), /EIO/);
  const { ino } = fs.statSync(at(RESULT));
  assert.equal(await publish(1), 'published');
  assert.notEqual(fs.statSync(at(RESULT)).ino, ino);
  assert.deepEqual(fs.readFileSync(at(RESULT)), Buffer.from(recordOf(1)));
});

test('publishing replaces a truncated result record but not a newer one', async (t) => {
  const { at, write, publish } = scene(t);
  for (const length of [0, 1, 200]) {
    write(RESULT, recordOf(2).subarray(0, length));
    assert.equal(await publish(2), 'published');
  }
  assert.equal(await publish(1), 'duplicate');
  assert.deepEqual(fs.readFileSync(at(RESULT)), Buffer.from(recordOf(2)));
  assert.deepEqual(fs.readdirSync(dirname(at(RESULT))), [`${ITEM}.json`]);
});

test("superseding an item's result durably removes the records of earlier attempts and keeps those of later ones", async (t) => {
  const { store, calls, at, publish } = scene(t);
  await publish(1);
  await store.publishFailure(ITEM, 3, recordOf(3, { reason: 'bad' }));
  calls.length = 0;
  await store.supersede(ITEM, 2);
  assert.ok(fs.existsSync(at(outputLayout.replaced(ITEM, { epoch: EPOCH, token: 1 }))));
  assert.ok(!fs.existsSync(at(RESULT)) && fs.existsSync(at(outputLayout.failure(ITEM))));
  assert.ok(calls.includes('sync results/ab') && calls.includes('sync history/ab'));
  await store.supersede(ITEM, 4);
  assert.ok(!fs.existsSync(at(outputLayout.failure(ITEM))));
  assert.equal(calls.at(-1)?.startsWith('sync '), true);
});

test('a directory whose sync has failed is synced by the next call', async (t) => {
  const { store, calls, publish, failNext } = scene(t);
  await publish(1);
  failNext(/^results\/ab$/);
  await assert.rejects(store.settle(), /EIO/);
  calls.length = 0;
  await store.settle();
  assert.deepEqual(calls, ['sync results/ab']);
});

test('after a failed sync, the results table continues in a new, durably created file', async (t) => {
  const { root, store, calls, at, publish, failNext } = scene(t, 'table');
  await publish(1);
  await store.settle();
  const [first = ''] = fs.readdirSync(at('results'));
  await publish(3);
  failNext(/table/);
  await assert.rejects(store.settle(), /EIO/);
  calls.length = 0;
  await store.settle();
  assert.deepEqual(calls.slice(0, 2), ['new table', 'sync table']);
  assert.ok(calls.includes('sync results'));
  const second = at(`results/${fs.readdirSync(at('results')).find((name) => name !== first)}`);
  assert.deepEqual(fs.readFileSync(second), Buffer.from(recordOf(3)));
  fs.appendFileSync(second, recordOf(9).subarray(0, 300));
  const latest = latestInTables(openForReading(root), EPOCH).get(ITEM);
  assert.equal(latest?.result.token, 3);
  assert.ok([relative(root, second), `results/${first}`].includes(latest.path));
});

test('results published concurrently are appended to the table in one write', async (t) => {
  const { appended, publish } = scene(t, 'table');
  // Avoid token 1: a first attempt skips one lookup, so it would not be batched with the others.
  const tokens = [2, 3, 4];
  await Promise.all(tokens.map((token) => publish(token)));
  assert.deepEqual(appended, [Buffer.concat(tokens.map((token) => recordOf(token)))]);
});

test('long output is salvaged from the staging directory only for failed attempts @mutants', async (t) => {
  const root = temporaryDirectory(t);
  const keepStream = t.mock.fn(async (): Promise<void> => undefined);
  const options = { epoch: EPOCH, results: 'files', budgets: BUDGETS, keepStream } as const;
  const store = new ResultStore(new RealOutputFiles(root), options);
  await store.stage(ITEM, 1);
  await store.publish(ITEM, 1, contentDigest(recordOf(1)), recordOf(1));
  await store.discard(ITEM, 1);
  assert.equal(keepStream.mock.callCount(), 0);
  await store.stage(ITEM, 2);
  await store.publishFailure(ITEM, 2, recordOf(2, { reason: 'exit 1' }));
  await store.discard(ITEM, 2);
  assert.equal(keepStream.mock.callCount(), 2);
});

test('mayHaveTableLine is true if the item ran before or another job left a results table', async (t) => {
  const { store, open, publish } = scene(t, 'table');
  const answers = (each: ResultStore) =>
    Promise.all([false, true].map((was) => each.mayHaveTableLine(was)));
  assert.deepEqual(await answers(open(EPOCH, 'files')), [false, false]);
  assert.deepEqual(await answers(store), [false, true]);
  await publish(1);
  assert.deepEqual(await answers(open(EPOCH, 'files')), [false, true]);
  assert.deepEqual(await answers(open('f'.repeat(64), 'files')), [true, true]);
});

test('attempts within a job are ordered by lease token, not by timestamp', () => {
  const first = { epoch: EPOCH, token: 1, startedAt: 9 };
  assert.ok(isLaterAttempt({ epoch: EPOCH, token: 2, startedAt: 1 }, first));
  assert.ok(!isLaterAttempt({ epoch: 'f'.repeat(64), token: 2, startedAt: 1 }, first));
});

test('concurrent syncs leave one pool thread free and never exceed 16', async () => {
  const sizes = [4, 1, 2, 17, 128];
  assert.deepEqual(sizes.map(syncSlotsFor), [3, 1, 1, 16, 16]);
  let running = 0;
  let most = 0;
  const sync = async (): Promise<void> => {
    most = Math.max(most, ++running);
    await new Promise((resolve) => setImmediate(resolve));
    running -= 1;
    throw new Error('a failure frees its slot');
  };
  await Promise.allSettled(Array.from({ length: 40 }, () => withSyncSlot(sync)));
  assert.equal(most, syncSlotsFor(poolThreads));
});

test('storing many output files blocks neither the event loop nor other syncs', async (t) => {
  const { root, write } = scene(t);
  const count = 100;
  for (let index = 0; index < count; index++) write(`${STAGES.out(ITEM, 1)}/${index}/x`, OUTPUT);
  let [waiting, mostWaiting, turns] = [0, 0, 0];
  const sync = async (): Promise<null> => {
    mostWaiting = Math.max(mostWaiting, ++waiting);
    await Promise.resolve();
    waiting -= 1;
    return null;
  };
  const turnsAtHashes = new Set<number>();
  class SlowFiles extends RealOutputFiles {
    override syncFile = sync;
    override hash(path: string | Buffer, maxBytes: number) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
      turnsAtHashes.add(turns);
      return super.hash(path, maxBytes);
    }
  }
  const timer = setInterval(() => (turns += 1), 1);
  t.after(() => clearInterval(timer));
  const budgets = { ...BUDGETS, outputFilesMax: count, outBytesMax: Infinity };
  const store = new ResultStore(new SlowFiles(root), { epoch: EPOCH, results: 'files', budgets });
  const inventory = await store.inventory(ITEM, 1);
  assert.ok('files' in inventory);
  assert.ok(turnsAtHashes.size >= 4, `${turnsAtHashes.size} turns`);
  const lease = { item: ITEM, name: 'x', token: 1 };
  const record = buildResult({ epoch: EPOCH, lease, result: noResult(lease, 1), ...inventory });
  await store.seal(ITEM, 1, inventory.files, record, true);
  assert.equal(mostWaiting, 32);
});

test('storing a result syncs symlink targets and files with non-UTF-8 paths', async (t) => {
  const { root, store, calls } = scene(t);
  const out = await store.stage(ITEM, 1);
  const odd = Buffer.concat([Buffer.from(out), Buffer.from('/\xff', 'latin1')]);
  fs.mkdirSync(odd);
  fs.writeFileSync(Buffer.concat([odd, Buffer.from('/x')]), 'x');
  fs.symlinkSync('nowhere', join(out, 'link'));
  for (const path of [odd, Buffer.concat([odd, Buffer.from('/x')])]) {
    fs.chmodSync(path, 0o750);
    fs.utimesSync(path, 5, 5);
  }
  const left = { mode: 0o750, modifiedUs: 5_000_000 };
  const inventory = await store.inventory(ITEM, 1);
  const sha256 = contentDigest(Buffer.from('nowhere'));
  assert.ok('files' in inventory);
  assert.deepEqual(
    { ...inventory },
    {
      directories: [{ name: '\\xff', nameBase64: '/w==', ...left }],
      files: [
        {
          name: '\\xff/x',
          nameBase64: '/y94',
          sha256: contentDigest(Buffer.from('x')),
          bytes: 1,
          ...left,
        },
        { name: 'link', sha256, bytes: 7, link: true },
      ],
    },
  );
  const lease = { item: ITEM, name: 'x', token: 1 };
  const record = buildResult({ epoch: EPOCH, lease, result: noResult(lease, 1), ...inventory });
  await store.seal(ITEM, 1, inventory.files, record, true);
  for (const path of [`${STAGES.links(ITEM, 1)}/${sha256}`, `${relative(root, out)}/\ufffd/x`])
    assert.ok(calls.includes(`sync ${path}`), path);
  for (const file of inventory.files)
    assert.ok(calls.includes(`sync ${dirname(outputLayout.file(file.sha256))}`), file.name);
});

test('an {out} directory that exceeds --max-out-files is rejected, but its files are preserved', async (t) => {
  const { root, at, write } = scene(t);
  class CrowdedFiles extends RealOutputFiles {
    override walk(path: string) {
      return super.walk(path, 1);
    }
  }
  const options = { epoch: EPOCH, results: 'files', budgets: BUDGETS } as const;
  const store = new ResultStore(new CrowdedFiles(root), options);
  for (const name of ['a', 'b']) write(`${STAGES.out(ITEM, 1)}/${name}`, OUTPUT);
  const inventory = await store.inventory(ITEM, 1);
  const kept = outputLayout.unlisted(ITEM, { epoch: EPOCH, token: 1 });
  assert.ok('refused' in inventory && inventory.isOverLimit);
  assert.ok(inventory.refused.includes('--max-out-files') && inventory.refused.endsWith(kept));
  assert.deepEqual(await store.inventory(ITEM, 1), inventory);
  await store.discard(ITEM, 1);
  assert.deepEqual(fs.readdirSync(at(kept)), ['a', 'b']);
});

// Covered here because none of the jobs in support/losses is an exploration or has this many files.
test('an {out} with too many files is durably moved before a record refers to it', async (t) => {
  const { store, calls, at } = scene(t);
  const kept = outputLayout.unlisted(ITEM, { epoch: EPOCH, token: 1 });
  t.mock.method(RealOutputFiles.prototype, 'walk', async () => null);
  const { move } = RealOutputFiles.prototype;
  t.mock.method(
    RealOutputFiles.prototype,
    'move',
    async function (this: RealOutputFiles, source: string, target: string) {
      await move.call(this, source, target);
      calls.push('moved');
    },
  );
  await store.stage(ITEM, 1);
  await store.inventory(ITEM, 1);
  assert.ok(fs.existsSync(at(kept)));
  assert.equal(calls[0], 'moved');
  assert.deepEqual(calls.slice(1).sort(), ['sync ', 'sync failures', `sync ${dirname(kept)}`]);
});

test('a file exported to corpus/ is a separate copy, and its directory is synced', async (t) => {
  const { at, store, calls, write } = scene(t);
  write(STORED, OUTPUT);
  await store.expose([{ ...STREAM, folder: 'corpus' }]);
  assert.deepEqual(calls.slice(-2).sort(), ['sync ', 'sync corpus']);
  const copy = at(`corpus/${STREAM.sha256}`);
  assert.deepEqual(fs.readFileSync(copy), fs.readFileSync(at(STORED)));
  assert.equal(fs.statSync(copy).nlink, 1);
});

for (const [state, script] of [
  ['is removed', 'rm "$0"'],
  ['is rewritten', 'echo other >"$0"'],
  ['becomes a pipe', 'rm "$0"; mkfifo "$0"'],
  ['becomes a directory', 'rm "$0"; mkdir "$0"'],
] as const)
  test(`a staged file that ${state} between the command's exit and being stored is rejected as changed`, async (t) => {
    const { at, publish, spool } = scene(t);
    execFileSync('sh', ['-c', script, at(spool(1))]);
    await assert.rejects(publish(1, recordOf(1, { isLong: true })), /changed after its command/);
  });
