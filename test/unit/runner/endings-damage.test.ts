/**
 * Tests that corruption in ledger transactions that a snapshot already covers is reported, and that
 * their segment (a directory of transactions) is not removed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layout } from '../../../src/base/records/layout.ts';
import { segmentName, segmentStart } from '../../../src/base/records/segment.ts';
import { TRANSACTION } from '../../../src/base/records/record-kinds.ts';
import { visitCompletions } from '../../../src/runner/changes/rerun-decisions.ts';
import { findDamagedCompletions, readCompletions } from '../../../src/runner/ledger/completions.ts';
import { Snapshots } from '../../../src/runner/ledger/shard/snapshots.ts';
import {
  EPOCH,
  World,
  claimSome,
  incarnationOf,
  newItem,
  someResult,
} from '../../support/ledger-world.ts';

const FOLDER = layout.shard(EPOCH, 0);
const SHARD = { epoch: EPOCH, shard: 0 };

/** A ledger with one snapshot, which covers its first segment. */
const ledgerWithSnapshot = async () => {
  const world = new World(1);
  const ledger = world.ledger({ incarnation: incarnationOf(0), shards: 1, snapshotEvery: 8 });
  const ports = world.ports();
  const { directory } = ports;
  const names = (): string[] => directory.listFresh(FOLDER) ?? [];
  await ledger.recover();
  await ledger.add(Array.from({ length: 40 }, (_, index) => newItem(index)));
  while (!names().some((name) => name.startsWith('snapshot-'))) {
    const [lease] = await claimSome(ledger, 1);
    assert.ok(lease !== undefined);
    await ledger.complete(lease, someResult);
    ledger.compact();
  }
  await ledger.stop();
  const first = names().find((name) => segmentStart(name) === 1) ?? '';
  const last = directory.listFresh(`${FOLDER}/${first}`)?.length ?? 0;
  const snapshots = new Snapshots({ ports, epoch: EPOCH, shards: 1, ended: () => null }, 0);
  return {
    world,
    states: ledger.states(),
    directory,
    names,
    first,
    last,
    retire: () => snapshots.retire(last),
    read: () => [...readCompletions(directory, SHARD, { after: 0, until: last })],
    write: (path: string, text: string) =>
      world.files.set(path, { bytes: Buffer.from(text), born: 0 }),
  };
};

for (const damage of ['garbled', 'empty', 'missing'] as const)
  for (const where of ['first', 'middle', 'last'] as const)
    test(`if the ${where} transaction of a ledger segment is ${damage}, it is reported and the segment is not compacted`, async () => {
      const { world, directory, names, first, last, retire, read, write } =
        await ledgerWithSnapshot();
      const whole = read();
      const path = `${FOLDER}/${first}/${{ first: 1, middle: 4, last }[where]}.json`;
      const copy = world.files.get(path);
      assert.ok(copy !== undefined && whole.length > 0);
      if (damage === 'missing') world.files.delete(path);
      else write(path, damage === 'empty' ? '' : '{"schema":\n');
      const before = names();
      const reported = { code: 'E_RECORD', message: new RegExp(`^${path}: .*from a backup`) };
      await assert.rejects(retire(), reported);
      assert.deepEqual(names(), before);
      assert.throws(read, reported);
      assert.deepEqual(
        findDamagedCompletions(directory, SHARD).map((finding) => finding.path),
        [path],
      );
      world.files.set(path, copy);
      await retire();
      assert.ok(!names().includes(first));
      assert.deepEqual(read(), whole);
    });

test('visitCompletions parses only transactions with completion records but detects damage in all', async (t) => {
  const { world, states, first, last, read, write } = await ledgerWithSnapshot();
  const ports = world.ports();
  const warnings: string[] = [];
  const log = { ...ports.log, warn: (_: object, text: string) => void warnings.push(text) };
  const compare = (): Promise<void> =>
    visitCompletions({ ...ports, log }, states, [last], () => undefined);
  const needed = new Set([...read().map(({ transaction }) => transaction), last]);
  const validated = t.mock.method(TRANSACTION, 'is').mock;
  await compare();
  assert.deepEqual([validated.callCount(), warnings.length], [needed.size, 0]);
  for (let number = 1; number <= last; number++) {
    const path = `${FOLDER}/${first}/${number}.json`;
    const text = Buffer.from(world.files.get(path)?.bytes ?? []).toString();
    // The reader skips parsing a transaction whose bytes lack "exitStatus", which every completion
    // record contains. This corruption removes that word, and must be reported nevertheless.
    write(path, text.replaceAll(/Status|kind/g, 'x'));
    await compare();
    assert.ok(warnings.pop()?.startsWith(path), path);
    write(path, text);
  }
});

test('a damaged completion record file is reported, and its ledger segment is kept', async () => {
  const { names, first, retire, read, write } = await ledgerWithSnapshot();
  const path = layout.endings(EPOCH, 0, 1);
  write(path, '{}\n');
  const reported = { code: 'E_RECORD', message: new RegExp(`^${path}: `) };
  await assert.rejects(retire(), reported);
  assert.ok(names().includes(first));
  assert.throws(read, reported);
});

test('an empty ledger segment left by a writer that lost a race is not reported as damage', async () => {
  const { world, directory, names, retire } = await ledgerWithSnapshot();
  const orphan = segmentName(3, 'f'.repeat(32));
  world.directories.add(`${FOLDER}/${orphan}`);
  assert.deepEqual(findDamagedCompletions(directory, SHARD), []);
  await retire();
  assert.ok(!names().some((name) => name.includes(orphan)));
});
