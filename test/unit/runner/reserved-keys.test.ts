/**
 * Tests the record keys that storage format 5 reserves but this release never writes itself. When
 * it reads a record with such a key, it must either preserve the key or reject the record.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readCompletions, completionsOf } from '../../../src/runner/ledger/completions.ts';
import {
  applyTransaction,
  emptyShard,
  type ShardState,
} from '../../../src/runner/ledger/rules/ledger.ts';
import {
  prepareTransaction,
  type LedgerRequest,
} from '../../../src/runner/ledger/rules/requests.ts';
import {
  captureShard,
  decodeSnapshot,
  describeDifference,
  encodeSnapshot,
} from '../../../src/runner/ledger/rules/snapshot.ts';
import { Snapshots } from '../../../src/runner/ledger/shard/snapshots.ts';
import { openRecord, sealRecord } from '../../../src/base/records/envelope.ts';
import type { Operation } from '../../../src/base/records/items/item.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { TRANSACTION } from '../../../src/base/records/record-kinds.ts';
import { buildResult, openResult } from '../../../src/base/records/result.ts';
import { segmentName } from '../../../src/base/records/segment.ts';
import {
  claimSome,
  EPOCH,
  incarnationOf,
  itemOf,
  newItem,
  someResult,
  World,
} from '../../support/ledger-world.ts';

const SHARD = { epoch: EPOCH, shard: 0, shards: 1 };
const incarnation = incarnationOf(0);
const nonce = 'a'.repeat(32);
const item = itemOf(0);
const from = [
  { epoch: '1'.repeat(64), item: itemOf(5), token: 2 },
  { epoch: '2'.repeat(64), list: '3'.repeat(64) },
];
const delay = { ms: 30_000, since: 1_700_000_000_000 };
const exhausted = { memory: 1 };
const attempt = {
  ...someResult,
  cause: 'memory',
  resources: { cpus: 2, memoryBytes: 4096, timeoutMs: 60_000 },
  programs: [{ name: './solve', sha256: '4'.repeat(64) }],
  namedFiles: [{ name: 'a.dat', bytes: 3, modifiedNs: '1700000000000000000' }],
};

const transactionOf = (state: ShardState, operations: readonly Operation[], more = {}) =>
  sealRecord({
    schema: TRANSACTION.schema,
    epoch: EPOCH,
    shard: 0,
    number: state.number + 1,
    previous: state.last,
    view: 1,
    incarnation,
    nonce,
    operations,
    ...more,
  });

const write = (state: ShardState, operations: readonly Operation[], more = {}): void => {
  const opened = openRecord(transactionOf(state, operations, more), TRANSACTION);
  assert.ok(opened.ok, opened.ok ? '' : opened.reason);
  assert.deepEqual(applyTransaction(state, opened.value), { ok: true });
};

const ask = (state: ShardState, request: LedgerRequest, more = {}): void => {
  const prepared = prepareTransaction(state, { incarnation, view: 1, members: [incarnation] }, [
    request,
  ]);
  assert.ok(prepared.ok);
  write(state, prepared.operations, more);
};

const run = <T>(steps: Generator<void, T>): T => {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
};

const throughSnapshot = (state: ShardState): ShardState => {
  write(state, [{ kind: 'roll', segment: segmentName(state.number + 2, nonce) }]);
  const back = run(decodeSnapshot(run(encodeSnapshot(captureShard(state), incarnation)), SHARD));
  assert.ok(back.ok, back.ok ? '' : back.reason);
  assert.equal(describeDifference(state, back.state), null);
  return back.state;
};

test('ledger snapshots preserve an item\'s "from", "delay" and "exhausted" fields', () => {
  let state = emptyShard(EPOCH, 0, 1);
  const keysAfter = (request: LedgerRequest, more = {}): unknown[] => {
    ask(state, request, more);
    state = throughSnapshot(state);
    const found = state.items.get(item);
    return [found?.from, found?.delay, found?.exhausted];
  };
  const claim = { kind: 'claim', count: 1 } as const;
  const fail = { kind: 'fail', item, reason: 'no luck', result: attempt } as const;
  const counts = { items: 1, pending: 1, leased: 0, committing: 0, done: 0, failed: 0 };
  const none = undefined;
  const add = { kind: 'add', items: [{ ...newItem(0), from }] } as const;
  assert.deepEqual(keysAfter(add, { counts }), [from, none, none]);
  ask(state, claim);
  const delayed = { ...fail, token: 1, limit: 9, delay, exhausted };
  assert.deepEqual(keysAfter(delayed), [from, delay, exhausted]);
  assert.deepEqual(keysAfter(claim), [from, none, exhausted]);
  assert.deepEqual(keysAfter({ ...fail, token: 2, limit: 2, delay }), [from, none, exhausted]);
  assert.deepEqual(keysAfter({ kind: 'retry', item }), [from, none, none]);
});

test('comparing a snapshot with the ledger detects a difference in an item\'s "from", "delay" or "exhausted" field', () => {
  const state = emptyShard(EPOCH, 0, 1);
  ask(state, { kind: 'add', items: [newItem(0)] });
  for (const [key, value] of Object.entries({ from, delay, exhausted })) {
    const other = throughSnapshot(state);
    const entry = other.items.get(item);
    assert.ok(entry !== undefined);
    other.items.set(item, { ...entry, [key]: value });
    assert.match(describeDifference(state, other) ?? '', new RegExp(`field '${key}' `));
  }
});

test("ledger compaction preserves the transaction numbers and reserved optional fields of finished items' records", async () => {
  const world = new World(1);
  const ledger = world.ledger({ incarnation, shards: 1, snapshotEvery: 8 });
  const ports = world.ports();
  const names = (): string[] => ports.directory.listFresh(layout.shard(EPOCH, 0)) ?? [];
  await ledger.recover();
  await ledger.add(Array.from({ length: 200 }, (_, index) => newItem(index)));
  const numbers = new Map<string, number | undefined>();
  while (!names().includes('endings-1.json')) {
    const [lease] = await claimSome(ledger, 1);
    assert.ok(lease !== undefined);
    await ledger.complete(lease, attempt);
    numbers.set(lease.item, ledger.states()[0]?.number);
    ledger.compact();
  }
  await ledger.stop();
  assert.ok(!names().some((name) => name.startsWith('1-')));
  const [[first, transaction = 0] = ['', 0]] = numbers;
  const [ending] = readCompletions(ports.directory, SHARD, { after: 0, until: transaction });
  assert.deepEqual(ending, { item: first, token: 1, result: attempt, transaction });
});

test('a result embedded in a ledger transaction keeps its reserved optional fields when read back as a completion record', () => {
  const stream = { ...someResult.stdout, truncated: false };
  const bytes = buildResult({
    epoch: EPOCH,
    lease: { item, name: null, token: 1 },
    attempt,
    files: [],
    result: { ...someResult, timedOut: false, stdout: stream, stdoutBase64: '' },
  });
  assert.ok(openResult(bytes).ok);
  const sealed = Buffer.from(bytes).toString().trimEnd();
  const commit = { kind: 'commit', item, token: 1, record: EPOCH, sealed } as const;
  const opened = openRecord(transactionOf(emptyShard(EPOCH, 0, 1), [commit]), TRANSACTION);
  assert.ok(opened.ok);
  assert.deepEqual(completionsOf(opened.value)[0]?.result, attempt);
});

test("a record that requires an unknown capability is rejected with the capability's name", () => {
  const reasonOf = (more: object, damage = (text: string) => text): string => {
    const operations = [{ kind: 'finish', item, token: 1 } as const];
    const text = Buffer.from(transactionOf(emptyShard(EPOCH, 0, 1), operations, more)).toString();
    const opened = openRecord(Buffer.from(damage(text)), TRANSACTION);
    return opened.ok ? '' : opened.reason;
  };
  const named = /^unknown version: it requires "one, two", which this release does not support$/;
  const requires = ['one', 'two'];
  assert.equal(reasonOf({}), '');
  assert.match(reasonOf({ requires }), named);
  assert.match(reasonOf({ requires, operations: [{ kind: 'split' }], more: 1 }), named);
  assert.match(
    reasonOf({ requires }, (text) => text.replace('two', 'twi')),
    /^malformed/,
  );
  for (const odd of [[], 'one', [1], null]) assert.match(reasonOf({ requires: odd }), /^malformed/);
});

test('a snapshot that requires an unknown capability is rejected rather than skipped as damaged', async () => {
  const world = new World(1);
  const ports = world.ports();
  const header = sealRecord({ schema: 'flockstep-snapshot-v7', requires: ['rows'] });
  await ports.directory.makeDirectory(layout.shard(EPOCH, 0));
  await ports.directory.createOnce(layout.snapshot(EPOCH, 0, 9), header);
  const snapshots = new Snapshots({ ports, epoch: EPOCH, shards: 1, ended: () => null }, 0);
  await assert.rejects(snapshots.newest(0), {
    code: 'E_RECORD',
    message: /snapshot-9\.jsonl: it was written by another release .* requires "rows"/,
  });
});
