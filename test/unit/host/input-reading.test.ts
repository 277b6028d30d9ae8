/**
 * Tests which input files are read, and when their size and modification time are trusted instead.
 */
import assert from 'node:assert/strict';
import { chmodSync, renameSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { FileClocks } from '../../../src/host/inputs/files/file-clocks.ts';
import { ReadingProgress } from '../../../src/host/inputs/files/reading-progress.ts';
import { ledgerCopy } from '../../../src/runner/ledger/copy.ts';
import { emptyShard } from '../../../src/runner/ledger/rules/ledger.ts';
import { Selector } from '../../../src/runner/ledger/selection/selector.ts';
import type { FoundInput } from '../../../src/base/ports/inputs.ts';
import { silentLog } from '../../../src/base/ports/log.ts';
import type { CorpusOptions } from '../../../src/host/inputs/corpus.ts';
import { enteredJob, newItemOf } from '../../../src/runner/scheduler/input-import.ts';
import { bytesReadBy } from '../../support/bytes-read.ts';
import { golden } from '../../support/golden.ts';
import { someResult } from '../../support/ledger-world.ts';
import { ALL, fixture, namesOf, refusedIn, scan, taken } from '../support/inputs.ts';

const MIB = 2 ** 20;

const sparse = (path: string, bytes: number, start = path): void => {
  writeFileSync(path, start);
  truncateSync(path, bytes);
};

interface Run extends Partial<CorpusOptions> {
  /** The items stay pending. */
  readonly isStopped?: boolean;
  /** Simulates a release that did not record file times. */
  readonly isOld?: boolean;
  readonly isRerun?: boolean;
}

/** A job in memory. Each run scans, opens and completes its inputs, and reports the MiB it read. */
const jobOn = (t: TestContext, isNamed = true) => {
  const place = fixture(t);
  const state = emptyShard('e'.repeat(64), 0, 1);
  let view = 0;
  const run = async ({ isStopped, isOld, isRerun, ...more }: Run = {}) => {
    const options = { view: ++view, selection: view, outdated: new Set(isRerun ? [0] : []) };
    const ledger = ledgerCopy([state], options, silentLog);
    const selector = new Selector({ ...options, isNamed }, ledger);
    const corpus = place.corpus(undefined, more);
    corpus.enterJob(enteredJob(selector));
    const before = bytesReadBy(process.pid);
    const found = taken(await scan(corpus));
    const withoutTime = ({ modifiedNs: _, ...input }: FoundInput): FoundInput => input;
    await selector.add((isOld ? found.map(withoutTime) : found).map(newItemOf));
    const claimed = await ledger.submit(0, { kind: 'claim', count: isStopped ? 0 : 99 });
    assert.ok(claimed.kind === 'claim');
    for (const lease of claimed.leases) {
      const { item, token, content = item } = lease;
      assert.ok('path' in (await corpus.open({ ...lease, id: content })));
      await ledger.submit(0, { kind: 'complete', item, token, result: someResult });
    }
    const ran = claimed.leases.map(({ name }) => name ?? '').toSorted();
    return { ran: ran.join(), mib: Math.floor((bytesReadBy(process.pid) - before) / MIB) };
  };
  return { ...place, run, path: (name: string) => join(place.inputs, name) };
};

test('input files, including duplicates, are hashed once unless a rehash or rerun is requested', async (t) => {
  const { run, path } = jobOn(t);
  for (const name of ['a', 'twin']) sparse(path(name), 2 * MIB, 'same');
  assert.deepEqual(await run({ isStopped: true }), { ran: '', mib: 4 });
  assert.deepEqual(await run(), { ran: 'a,twin', mib: 0 });
  assert.deepEqual(await run(), { ran: '', mib: 0 });
  assert.deepEqual(await run({ rehash: true }), { ran: '', mib: 4 });
  assert.deepEqual(await run({ isRerun: true }), { ran: 'a,twin', mib: 4 });
  assert.deepEqual(await run(), { ran: '', mib: 0 });
});

test('an edited or replaced input is detected even if its size and mtime are unchanged', async (t) => {
  const { run, path, root } = jobOn(t);
  const put = (target: string, content: string): void => {
    sparse(target, 2 * MIB, content);
    utimesSync(target, 1000, 1000);
  };
  put(join(root, 'other'), 'other');
  put(path('a'), 'first');
  assert.deepEqual(await run(), { ran: 'a', mib: 2 });
  put(path('a'), 'later');
  assert.deepEqual(await run(), { ran: 'a', mib: 2 });
  renameSync(join(root, 'other'), path('a'));
  assert.deepEqual(await run(), { ran: 'a', mib: 2 });
  put(path('a'), 'first');
  assert.deepEqual(await run(), { ran: '', mib: 2 });
  assert.deepEqual(await run(), { ran: '', mib: 0 });
});

test('a very large input is not rerun when a copy truncates its mtime to whole seconds', async (t) => {
  const { run, path } = jobOn(t);
  const runAt = async (seconds: number, bytes = 2 * MIB): Promise<string> => {
    sparse(path('a'), bytes);
    utimesSync(path('a'), seconds, seconds);
    return (await run({ hashedBytesMax: MIB })).ran;
  };
  assert.equal(await runAt(1000.25), 'a');
  assert.equal(await runAt(1000.5), 'a', 'an edit within the second');
  assert.equal(await runAt(1000), '');
  assert.equal(await runAt(1000), '');
  assert.equal(await runAt(1000, 3 * MIB), 'a');
  assert.equal(await runAt(1001), 'a');
});

test('an opened input counts as changed after cp -p, but not after chmod', async (t) => {
  const { inputs, corpus } = fixture(t);
  const path = join(inputs, 'a');
  const put = (content: string): void => {
    sparse(path, 2 * MIB, content);
    utimesSync(path, 1000, 1000);
  };
  put('first');
  const master = corpus();
  const [found] = taken(await scan(master));
  assert.ok(found !== undefined);
  const opened = await master.open({ ...found, adopted: false });
  chmodSync(path, statSync(path).mode);
  assert.equal(await master.hasChanged(opened), false);
  put('later');
  assert.equal(await master.hasChanged(opened), true);
});

test('an input edited between the scan and its attempt is reported as changed', async (t) => {
  const { inputs, corpus } = fixture(t);
  for (const more of [{}, { hashedBytesMax: MIB }]) {
    sparse(join(inputs, 'a'), 2 * MIB, 'first');
    const master = corpus(undefined, more);
    const [found] = taken(await scan(master));
    assert.ok(found?.modifiedNs !== undefined);
    sparse(join(inputs, 'a'), 2 * MIB, 'later');
    assert.ok('changed' in (await master.open({ ...found, adopted: false })));
  }
});

test('an input with the same size and mtime but a different inode is rehashed', async (t) => {
  const { inputs, corpus } = fixture(t);
  sparse(join(inputs, 'a'), 2 * MIB);
  const master = corpus();
  const [found] = taken(await scan(master));
  assert.ok(found?.modifiedNs !== undefined);
  // A test cannot set a file's ctime, so simulate a replaced file by changing the item instead:
  // give it a different digest, and then a different inode too.
  const item = { ...found, id: '1'.repeat(64), adopted: false };
  assert.ok('path' in (await master.open(item)));
  assert.ok('changed' in (await master.open({ ...item, inode: '1' })));
  const options = { view: 1, selection: 1, outdated: new Set<number>() };
  const ledger = ledgerCopy([emptyShard('e'.repeat(64), 0, 1)], options, silentLog);
  const selector = new Selector({ ...options, isNamed: true }, ledger);
  await selector.add([newItemOf({ ...item, inode: '1' })]);
  master.enterJob(enteredJob(selector));
  assert.equal(taken(await scan(master))[0]?.id, found.id);
  await ledger.submit(0, { kind: 'claim', count: 1 });
  await ledger.submit(0, { kind: 'complete', item: item.id, token: 1, result: someResult });
  assert.equal(taken(await scan(master))[0]?.id, found.id);
});

test('the mtime of a small, just-modified input is not recorded', async (t) => {
  const { inputs, corpus } = fixture(t);
  let nowMs = performance.now();
  t.mock.method(performance, 'now', () => nowMs);
  const master = corpus();
  sparse(join(inputs, 'a'), 5000);
  assert.equal(taken(await scan(master))[0]?.modifiedNs, undefined);
  nowMs += 40;
  assert.notEqual(taken(await scan(master))[0]?.modifiedNs, undefined);
});

test('inputs of a job from an older release are rehashed once without rerunning very large files', async (t) => {
  const { run, path } = jobOn(t);
  sparse(path('a'), 2 * MIB);
  assert.equal((await run({ isOld: true })).ran, 'a');
  assert.deepEqual(await run({ hashedBytesMax: MIB }), { ran: '', mib: 2 });
  assert.deepEqual(await run({ hashedBytesMax: MIB }), { ran: '', mib: 0 });
});

test("with --once-per-content, a duplicate does not overwrite the original file's recorded mtime", async (t) => {
  const { run, path } = jobOn(t, false);
  sparse(path('b'), 2 * MIB, 'same');
  assert.deepEqual(await run({ hashedBytesMax: MIB }), { ran: 'b', mib: 2 });
  sparse(path('a'), 2 * MIB, 'same');
  assert.deepEqual(await run(), { ran: '', mib: 2 });
  assert.deepEqual(await run(), { ran: '', mib: 2 });
});

test('an input over 256 MiB is identified by size and mtime, and rejected only if a size limit is set', async (t) => {
  const { run, path, corpus } = jobOn(t);
  for (const name of ['a', 'b']) sparse(path(name), 256 * MIB + 1);
  assert.deepEqual(await run(), { ran: 'a,b', mib: 0 });
  assert.deepEqual(await run({ needsDigest: true }), { ran: '', mib: 0 });
  utimesSync(path('b'), 1000, 1000);
  assert.deepEqual(await run(), { ran: 'b', mib: 0 });
  assert.deepEqual(await run({ isRerun: true }), { ran: 'a,b', mib: 0 });
  assert.equal(refusedIn(await scan(corpus(undefined, { itemBytesMax: 256 * MIB }))).length, 2);
});

test('an unhashed item is hashed when a command needs its digest', async (t) => {
  const { inputs, corpus } = fixture(t);
  sparse(join(inputs, 'a'), 2 * MIB);
  const [unhashed] = taken(await scan(corpus(undefined, { hashedBytesMax: MIB })));
  const master = corpus(undefined, { hashedBytesMax: MIB, needsDigest: true });
  const [hashed] = taken(await scan(master));
  assert.ok(unhashed?.unhashed === true && hashed?.unhashed === undefined);
  const opened = await master.open({ ...unhashed, adopted: false });
  assert.equal('changed' in opened && opened.changed.id, hashed?.id);
});

test('masters share the hashing of large files in an input list, and add each file to the ledger as soon as it is hashed', async (t) => {
  const { root, inputs, corpus } = fixture(t);
  const names = ['a', 'b', 'c', 'd', 'e', 'small'];
  for (const name of names) sparse(join(inputs, name), name === 'small' ? 9 : 16 * MIB);
  writeFileSync(join(root, 'list'), names.map((name) => `in/${name}\n`).join(''));
  const places = new Map<string | null, string | undefined>();
  for (const rank of [0, 1]) {
    let flushes = 0;
    const flush = async (): Promise<void> => void (flushes += 1);
    const entries = await scan(corpus(join(root, 'list')), { rank, size: 2, flush });
    assert.ok(entries.length > 0 && flushes >= entries.length - 1);
    assert.equal(namesOf(entries).includes('in/small'), rank === 0);
    for (const { name, parameters } of taken(entries)) {
      assert.ok(!places.has(name));
      places.set(name, parameters?.[0]?.value);
    }
  }
  const expected = names.map((name, index) => [`in/${name}`, `${index + 1}`] as const);
  assert.deepEqual(places, new Map(expected));
  const joined = await scan(corpus(join(root, 'list')), { ...ALL, overlaps: true });
  assert.deepEqual([namesOf(joined)[0], joined.length], ['in/small', names.length]);
});

test('a stop aborts a long read without marking the input as bad', async (t) => {
  const { inputs, corpus } = fixture(t);
  sparse(join(inputs, 'a'), 2 ** 36);
  const master = corpus(undefined, { needsDigest: true });
  assert.deepEqual(taken(await scan(master, { ...ALL, signal: AbortSignal.timeout(50) })), []);
  assert.ok('unseen' in (await master.open({ id: '0'.repeat(64), name: 'a', adopted: false })));
});

test("a file timestamp is trusted only after its own file system's clock has advanced past it", (t) => {
  const { root } = fixture(t);
  const { dev: device, ctimeNs } = statSync(root, { bigint: true });
  const second = 1_000_000_000n;
  const waitMs = (changedNs: bigint, on = device + 1n): number =>
    new FileClocks(root).waitMs({ device: on, changedNs });
  assert.equal(waitMs((ctimeNs - second) | 1n, device), 0);
  assert.ok(waitMs((ctimeNs - 60n * second) | 1n) > 20, 'another server may lag');
  assert.ok(waitMs((ctimeNs / second - 60n) * second) > 2000, 'whole seconds');
  assert.equal(waitMs(ctimeNs - 600n * second), 0);
  const clocks = new FileClocks();
  assert.equal(clocks.waitMs({ device, changedNs: (ctimeNs + 600n * second) | 1n }), 25);
  assert.ok(clocks.waitMs({ device, changedNs: ctimeNs | 1n }) > 20, 'the future proves nothing');
  t.mock.method(Date, 'now', () => Number(ctimeNs / 1_000_000n) + 3_600_000);
  assert.ok(waitMs((ctimeNs + 60n * second) | 1n, device) > 20, 'the job’s server lags an hour');
});

test('long hashing shows progress at growing intervals', (t) => {
  const lines: string[] = [];
  let nowMs = 0;
  const progress = new ReadingProgress(
    (line) => lines.push(line),
    () => nowMs,
  );
  const onRead = progress.startFile('reads.bam', 1000 * MIB);
  for (nowMs = 1000; nowMs <= 10_000; nowMs += 1000) onRead(100 * MIB);
  assert.deepEqual(
    lines.map((line) => /\d+%/.exec(line)?.[0]),
    ['30%', '90%'],
  );
  golden(t, lines.join('\n'));
});
