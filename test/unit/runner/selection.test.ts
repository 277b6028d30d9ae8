/** Tests the selection within one ledger shard, and the other features of storage format 3. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLog } from '../../../src/base/ports/log.ts';
import type { Transaction } from '../../../src/base/records/generated/transaction.ts';
import type { Operation } from '../../../src/base/records/items/item.ts';
import { TRANSACTION } from '../../../src/base/records/record-kinds.ts';
import { segmentName } from '../../../src/base/records/segment.ts';
import { ledgerCopy } from '../../../src/runner/ledger/copy.ts';
import { checkState } from '../../../src/runner/ledger/rules/invariants.ts';
import {
  applyTransaction,
  emptyShard,
  type ShardState,
} from '../../../src/runner/ledger/rules/ledger.ts';
import { prepareTransaction } from '../../../src/runner/ledger/rules/requests.ts';
import {
  continuesRevision,
  jobRevisionOf,
  revisionRequest,
} from '../../../src/runner/ledger/rules/revisions.ts';
import {
  decodeSnapshot,
  describeDifference,
  encodeSnapshot,
  captureShard,
  type CapturedShard,
} from '../../../src/runner/ledger/rules/snapshot.ts';
import { countsOf } from '../../../src/runner/ledger/rules/counts.ts';
import { incarnationOf, itemOf, newItem, someResult } from '../../support/ledger-world.ts';

const epoch = 'e'.repeat(64);
const [DONE, FAILED, PENDING, LEASED] = [itemOf(0), itemOf(1), itemOf(2), itemOf(3)];

/**
 * Applies a transaction in `view`. Each view has a single, different member. Returns why the
 * transaction is invalid, or ''.
 */
const write = (state: ShardState, view: number, operations: Operation[]): string => {
  const incarnation = incarnationOf(view);
  const entry: Operation = { kind: 'view', members: [incarnation], lone: true, selection: view };
  const transaction: Transaction = {
    schema: 'flockstep-transaction-v6',
    epoch,
    shard: 0,
    number: state.number + 1,
    previous: state.last,
    view,
    incarnation,
    nonce: '0'.repeat(32),
    operations: view > state.view ? [entry, ...operations] : operations,
    digest: 'd'.repeat(64),
  };
  assert.ok(TRANSACTION.is(transaction), TRANSACTION.why());
  const applied = applyTransaction(state, transaction);
  assert.equal(checkState(state), null);
  return applied.ok ? '' : applied.invalid;
};

const claim = (item: string, token = 1): Operation => ({ kind: 'claim', item, token });
const select = (item: string): Operation => ({ kind: 'select', item });

const afterFirstRun = (): ShardState => {
  const state = emptyShard(epoch, 0, 1);
  const invalid = write(state, 1, [
    ...[0, 1, 2, 3].map((index): Operation => ({ kind: 'add', ...newItem(index) })),
    ...[DONE, FAILED, LEASED].map((item) => claim(item)),
    { kind: 'complete', item: DONE, token: 1, result: someResult },
    { kind: 'fail', item: FAILED, token: 1, reason: 'no', limit: 1, final: true },
  ]);
  assert.equal(invalid, '');
  return state;
};

const finished = <T>(steps: Generator<void, T>): T => {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
};

const pictured = (state: ShardState): CapturedShard => {
  const segment = segmentName(state.number + 2, '1'.repeat(32));
  assert.equal(write(state, state.view, [{ kind: 'roll', segment }]), '');
  return captureShard(state);
};

const restored = (picture: CapturedShard): ShardState => {
  const bytes = finished(encodeSnapshot(picture, incarnationOf(1)));
  const decoded = finished(decodeSnapshot(bytes, { epoch, shard: 0, shards: 1 }));
  assert.ok(decoded.ok, decoded.ok ? '' : decoded.reason);
  return decoded.state;
};

test('P-162: a new selection starts empty, and unselected items cannot be claimed', () => {
  const state = afterFirstRun();
  assert.equal(write(state, 2, []), '');
  const none = { pending: 0, leased: 0, committing: 0, failed: 0 };
  assert.deepEqual(countsOf([state]), { ...none, items: 1, done: 1, earlier: 1, setAside: 3 });
  assert.match(write(state, 2, [claim(PENDING)]), /not-pending/);
  assert.match(write(state, 2, [claim(LEASED, 2)]), /not-pending/);
  assert.equal(write(state, 2, [DONE, FAILED, PENDING].map(select)), '');
  const counts = { items: 3, done: 1, failed: 1, pending: 1, failedBefore: 1, setAside: 1 };
  assert.deepEqual(countsOf([state]), { ...none, ...counts });
  assert.equal(write(state, 2, [claim(PENDING)]), '');
});

test('a claim on a shard with an outdated selection records the new selection and returns no leases', () => {
  const incarnation = incarnationOf(2);
  const writer = { incarnation, view: 2, members: [incarnation], selection: 2 };
  const prepared = prepareTransaction(afterFirstRun(), writer, [{ kind: 'claim', count: 1 }]);
  assert.ok(prepared.ok);
  assert.deepEqual(prepared.operations, [
    { kind: 'view', members: [incarnation], lone: true, selection: 2 },
  ]);
  assert.deepEqual(prepared.outcomes, [{ kind: 'claim', leases: [] }]);
});

test('a snapshot preserves the selection as of its capture', () => {
  const state = afterFirstRun();
  write(state, 2, [select(FAILED)]);
  const picture = pictured(state);
  assert.equal(describeDifference(state, restored(picture)), null);
  write(state, 2, [select(DONE)]);
  const older = restored(picture);
  assert.equal(checkState(older), null);
  assert.deepEqual([older.items.get(DONE)?.selection, state.items.get(DONE)?.selection], [1, 2]);
});

test("cancelling an item marks it as failed and rejects its lease holder's result", () => {
  const state = afterFirstRun();
  const cancel = (item: string, token: number): string =>
    write(state, 1, [{ kind: 'cancel', item, token, reason: 'cancelled' }]);
  assert.deepEqual([cancel(LEASED, 1), cancel(PENDING, 0)], ['', '']);
  assert.match(cancel(DONE, 1), /conflict/);
  const late: Operation = { kind: 'complete', item: LEASED, token: 1, result: someResult };
  assert.match(write(state, 1, [late]), /stale/);
  assert.equal(countsOf([state]).failed, 3);
  assert.equal(restored(pictured(state)).items.get(LEASED)?.cancelled, true);
});

test("an item's position, mtime, priority, resource needs and coverage features survive a snapshot", () => {
  const state = emptyShard(epoch, 0, 1);
  const more = { position: 7, modifiedNs: '17', rank: 2, needs: { cpus: 4 } };
  write(state, 1, [{ kind: 'add', ...newItem(0), ...more, features: [5, 9] }]);
  write(state, 1, [{ kind: 'add', ...newItem(1), ...more }, claim(itemOf(1))]);
  write(state, 1, [{ kind: 'complete', item: itemOf(1), token: 1, result: someResult }]);
  const after = restored(pictured(state));
  const { position, modifiedNs, rank, needs } = after.items.get(itemOf(0)) ?? {};
  assert.deepEqual({ position, modifiedNs, rank, needs }, more);
  assert.deepEqual([...after.features], [5, 9]);
  const digest = after.items.done.mark(0).subarray(4);
  assert.notDeepEqual(digest, Buffer.alloc(8));
  assert.deepEqual(digest, state.items.done.mark(0).subarray(4));
});

test('P-160: a command recorded in format 2 without program digests inherits them from the next run of the same command', () => {
  const request = (digest: string, rerun: 'changed' | null = null) =>
    revisionRequest(['./p'], [{ name: './p', sha256: digest.repeat(64) }], rerun);
  const { programs: _, ...old } = request('0');
  assert.equal(continuesRevision(old, request('a'), false), false, 'the programs are recorded');
  assert.equal(jobRevisionOf([old, request('a')]).changes.size, 0);
  const { outdated, changes } = jobRevisionOf([old, request('a'), request('b', 'changed')]);
  assert.deepEqual([[...outdated], [...changes.keys()].toSorted((a, b) => a - b)], [[0], [1, 2]]);
  assert.deepEqual(changes.get(1)?.edited, ['./p']);
  assert.equal(continuesRevision(request('b', 'changed'), request('b', 'changed'), false), true);
  assert.equal(continuesRevision(request('b', 'changed'), request('b', 'changed'), true), false);
});

test('a dry run applies --rerun to an item that a killed master was still committing', async () => {
  const state = afterFirstRun();
  const record = 'a'.repeat(64);
  const commit: Operation = { kind: 'commit', item: LEASED, token: 1, record, result: someResult };
  assert.equal(write(state, 1, [commit]), '');
  const outdated = new Set([0]);
  const copy = ledgerCopy([state], { view: 2, selection: 2, outdated }, silentLog);
  await copy.submit(0, { kind: 'add', items: [newItem(3)], outdated });
  assert.equal(state.items.get(LEASED)?.phase, 'pending');
});
