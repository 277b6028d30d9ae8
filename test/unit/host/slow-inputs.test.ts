/**
 * Tests that hung input files cannot exhaust the master's thread pool, and that a large hard-linked
 * file is read at most once.
 */
import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { modifiedUsOf } from '../../../src/host/fs/file-stamp.ts';
import { copyInput, pooledInputCalls } from '../../../src/host/fs/input-calls.ts';
import { listEntries } from '../../../src/host/fs/listing.ts';
import { readConcurrently } from '../../../src/host/inputs/files/overlapping-reads.ts';
import { poolThreads } from '../../../src/host/process/thread-pool.ts';
import { DamageCheck, FileHistories } from '../../../src/jobs/pipelines/damage.ts';
import { bytesReadBy } from '../../support/bytes-read.ts';
import { sha256, temporaryDirectory } from '../../support/fs.ts';
import { MountFixture, mountsMissing } from '../../support/mounts.ts';
import { waitUntil } from '../../support/wait.ts';

test('hung reads of input files cannot exhaust the thread pool', async (context) => {
  const pipe = join(temporaryDirectory(context), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const opens = Array.from({ length: 2 * poolThreads }, () => pooledInputCalls.open(pipe, 'r'));
  try {
    let hasAnswered = false;
    fs.stat(pipe, () => (hasAnswered = true));
    await waitUntil(() => hasAnswered, 'another call');
  } finally {
    const writer = fs.openSync(pipe, 'r+');
    for (const descriptor of [...(await Promise.all(opens)), writer]) fs.closeSync(descriptor);
  }
});

test('copying inputs never occupies the whole thread pool', async (context) => {
  const source = join(temporaryDirectory(context), 'source');
  fs.writeFileSync(source, 'x');
  const copies = Array.from({ length: poolThreads }, (_, at) => copyInput(source, source + at));
  const requests = process.getActiveResourcesInfo().filter((kind) => kind === 'FSReqPromise');
  await Promise.all(copies);
  assert.ok(requests.length > 0 && requests.length < poolThreads, `${requests.length} at once`);
});

test(
  'listing a directory without entry types does not queue one stat call per file',
  { skip: mountsMissing },
  async (context) => {
    const fixture = new MountFixture(context);
    const [image, directory] = [`${fixture.root}/image`, `${fixture.root}/untyped`];
    execFileSync('mkfs.ext4', ['-q', '-O', '^filetype', image, '16M']);
    const why = fixture.mount('untyped', ['-o', 'loop', image]);
    if (why !== '') return context.skip(why);
    for (let name = 0; name < 1000; name++) fs.writeFileSync(`${directory}/${name}`, '');
    let requests = 0;
    const hook = createHook({ init: (_, kind) => (requests += Number(kind.startsWith('FSREQ'))) });
    hook.enable();
    const listed = await listEntries(directory).finally(() => hook.disable());
    assert.equal(listed.filter(({ entry }) => entry.isFile()).length, 1000);
    assert.ok(requests < 100, `${requests} requests`);
  },
);

test('readConcurrently overlaps reads and yields results in order', async () => {
  const files = Array.from({ length: 60 }, (_, index) => index);
  let [open, most] = [0, 0];
  const read = async (file: number): Promise<number | null> => {
    most = Math.max(most, (open += 1));
    await sleep(5 - (file % 5));
    open -= 1;
    return file === 7 ? null : file;
  };
  const entries: number[] = [];
  for await (const entry of readConcurrently(files, { read })) entries.push(entry);
  assert.deepEqual([entries, most], [files.filter((file) => file !== 7), 24]);
});

test('a large file copied by several attempts is verified once, and again after it is modified', async (context) => {
  const bytes = Buffer.alloc(4 << 20);
  const path = join(temporaryDirectory(context), sha256(bytes));
  fs.writeFileSync(path, bytes);
  const histories = new FileHistories();
  const check = () => new DamageCheck(histories).beforeLargeCopy(path);
  const before = bytesReadBy(process.pid);
  assert.deepEqual([await check(), await check(), await check()], [null, null, null]);
  assert.equal(Math.floor((bytesReadBy(process.pid) - before) / bytes.length), 1);
  fs.appendFileSync(path, 'more');
  assert.notEqual(await check(), null);
});

test('a file hard-linked by several attempts is read at most once, but modifications are still detected', async (context) => {
  const directory = temporaryDirectory(context);
  const bytes = Buffer.alloc(4 << 20);
  const path = join(directory, sha256(bytes));
  fs.writeFileSync(path, bytes);
  const attributes = { mode: 0o444, modifiedUs: modifiedUsOf(fs.statSync(path, { bigint: true })) };
  const histories = new FileHistories();
  /** Sleeps for longer than one tick of the file system's clock. */
  const tick = (): Promise<void> => sleep(12);
  const begin = async (name: string): Promise<DamageCheck> => {
    const check = new DamageCheck(histories);
    assert.equal(await check.beforeLink({ path, size: bytes.length, attributes }), null);
    fs.linkSync(path, join(directory, name));
    await check.afterLink(path, name);
    await tick();
    return check;
  };
  const before = bytesReadBy(process.pid);
  const reads = (): number => Math.floor((bytesReadBy(process.pid) - before) / bytes.length);
  let earlier = await begin('0');
  for (let attempt = 1; attempt < 5; attempt++) {
    const later = await begin(`${attempt}`);
    assert.equal(await earlier.afterCommand(), null);
    fs.unlinkSync(join(directory, `${attempt - 1}`));
    earlier = later;
  }
  assert.equal(reads(), 0, 'the links of this master explain each change');
  for (const name of ['a', 'b', 'c']) {
    const check = await begin(name);
    fs.linkSync(path, join(directory, 'of another master'));
    fs.unlinkSync(join(directory, 'of another master'));
    assert.equal(await check.afterCommand(), null);
  }
  assert.equal(reads(), 1);
  const writer = await begin('writer');
  fs.writeFileSync(path, 'x', { flag: 'r+' });
  assert.match((await writer.afterCommand()) ?? '', /^writer was changed while the command ran/);
});
