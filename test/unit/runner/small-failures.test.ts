/**
 * Tests the rules that keep a failure from spreading: which items run alone, which master takes
 * which item, and when a job is stopped.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sealRecord, sealedDigest } from '../../../src/base/records/envelope.ts';
import { FailureLimit } from '../../../src/base/records/failure-limit.ts';
import type { Transaction } from '../../../src/base/records/generated/transaction.ts';
import type { Operation } from '../../../src/base/records/items/item.ts';
import { HostHealth } from '../../../src/runner/ledger/rules/host-health.ts';
import { lossesAlone } from '../../../src/runner/ledger/rules/lease.ts';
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
  decodeSnapshot,
  describeDifference,
  encodeSnapshot,
  captureShard,
} from '../../../src/runner/ledger/rules/snapshot.ts';
import { FailureBackoff } from '../../../src/runner/scheduler/failure-backoff.ts';
import { incarnationOf, itemOf, newItem, someResult } from '../../support/ledger-world.ts';

const epoch = 'e'.repeat(64);
const [first, second, third] = [incarnationOf(0), incarnationOf(1), incarnationOf(2)];

const append = (
  state: ShardState,
  operations: [Operation, ...Operation[]],
  { view, incarnation }: { readonly view: number; readonly incarnation: string },
): void => {
  const body = {
    schema: 'flockstep-transaction-v5' as const,
    epoch,
    shard: 0,
    number: state.number + 1,
    previous: state.last,
    view,
    incarnation,
    nonce: '0'.repeat(32),
    operations,
  };
  const digest = sealedDigest(sealRecord(body));
  assert.deepEqual(applyTransaction(state, { ...body, digest }), { ok: true });
};

const write = (state: ShardState, request: LedgerRequest, view: number, incarnation = second) => {
  const members = view === 1 ? [first, second] : [second];
  const prepared = prepareTransaction(state, { incarnation, view, members }, [request]);
  assert.ok(prepared.ok);
  const [operation, ...others] = prepared.operations;
  assert.ok(operation !== undefined);
  append(state, [operation, ...others], { view, incarnation });
  return prepared.outcomes[0];
};

const begun = (): ShardState => {
  const state = emptyShard(epoch, 0, 1);
  write(state, { kind: 'add', items: [newItem(0), newItem(1)] }, 1);
  write(state, { kind: 'claim', count: 2 }, 1, first);
  return state;
};

const found = (state: ShardState, index = 0) => {
  const { phase, attempts, losses } = state.items.get(itemOf(index)) ?? {};
  return { phase, attempts, losses };
};

test('an item whose master dies twice runs in isolation, and only further deaths count as attempts', () => {
  const state = begun();
  const members = [second, third, first, second];
  for (const [index, member] of members.entries()) {
    const losses = index + 1;
    const view = { view: index + 2, incarnation: member };
    append(state, [{ kind: 'view', members: [member], lone: true }], view);
    const attempts = Math.max(0, losses - 2);
    assert.deepEqual(found(state), { phase: 'pending', attempts, losses });
    assert.equal(lossesAlone({ losses }), losses < 2 ? null : losses - 2);
    assert.deepEqual(found(state, 1), { phase: 'pending', attempts: 0, losses: 1 });
    const token = losses + 1;
    append(state, [{ kind: 'claim', item: itemOf(0), token }], view);
  }
});

test('with an old-format view record, every lost lease still counts as an attempt', () => {
  const state = begun();
  append(state, [{ kind: 'view', members: [second] }], { view: 2, incarnation: second });
  assert.deepEqual(found(state), { phase: 'pending', attempts: 1, losses: undefined });
});

test("an item's count of lost leases survives a snapshot and is reset by a retry", () => {
  const state = begun();
  write(state, { kind: 'fence' }, 2);
  const segment = `${state.number + 2}-${'a'.repeat(32)}`;
  append(state, [{ kind: 'roll', segment }], { view: 2, incarnation: second });
  const last = <T>(steps: Generator<void, T>): T => {
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
    }
  };
  const bytes = last(encodeSnapshot(captureShard(state), second));
  const restored = last(decodeSnapshot(bytes, { epoch, shard: 0, shards: 1 }));
  assert.ok(restored.ok);
  assert.equal(describeDifference(state, restored.state), null);
  assert.equal(found(restored.state).losses, 1);
  write(state, { kind: 'claim', count: 1 }, 2);
  write(state, { kind: 'fail', item: itemOf(0), token: 2, reason: 'why', limit: 1 }, 2);
  write(state, { kind: 'retry', item: itemOf(0) }, 2);
  assert.deepEqual(found(state), { phase: 'pending', attempts: 0, losses: undefined });
});

const items = new Map();
const note = (
  fitness: HostHealth,
  incarnation: string,
  about: { item?: number; ok?: boolean; durationMs?: number; atMs?: number },
): void => {
  const { item = 0, ok = false, durationMs = 5, atMs = 0 } = about;
  const result = { ...someResult, durationMs };
  const name = { item: itemOf(item), token: 1 };
  const operations: Transaction['operations'] = [
    ok
      ? { kind: 'complete', ...name, result }
      : { kind: 'fail', ...name, reason: 'why', limit: 3, final: false, result },
  ];
  fitness.note({ incarnation, operations }, { items, atMs });
};

test('an item that failed on this host is left to other hosts for a while', () => {
  const fitness = new HostHealth();
  const isForOthers = (members: string[], nowMs = 0): boolean =>
    fitness.isForOthers(itemOf(0), { incarnation: first, members }, nowMs);
  assert.ok(!isForOthers([first, second]));
  note(fitness, first, {});
  assert.ok(isForOthers([first, second]));
  assert.ok(!isForOthers([first]), 'nobody else is there');
  assert.ok(!isForOthers([first, second], 10_000), 'the others are busy');
  note(fitness, second, {});
  assert.ok(!isForOthers([first, second]), 'it has failed on all');
  assert.ok(isForOthers([first, second, third]));
  for (let item = 1; item <= 5; item += 1) note(fitness, third, { item });
  assert.ok(!isForOthers([first, second, third]), 'the third fails always');
});

test('a host is unhealthy after consecutive quick failures, with a higher threshold after a false alarm', () => {
  const fitness = new HostHealth();
  const fail = (count: number, durationMs = 5): boolean => {
    for (let item = 0; item < count; item += 1) note(fitness, first, { item, durationMs });
    return fitness.isFailing(first);
  };
  assert.ok(!fail(4));
  assert.ok(!fail(1, 2_000), 'a slow one begins anew');
  assert.ok(!fail(4) && fail(1));
  note(fitness, first, { ok: true });
  assert.ok(!fail(9) && fail(1), 'five in a row were no sign');
});

test('a failing host backs off with growing pauses, and resumes if the others are idle', () => {
  const rest = new FailureBackoff();
  const trouble = { failures: 5, last: null, othersWork: true };
  const look = (nowMs: number, othersWork = true) =>
    rest.update({ ...trouble, othersWork }, { nowMs, isPending: true });
  assert.equal(look(0), 'begins');
  assert.deepEqual([look(999), look(1_000)], ['rests', 'tries']);
  rest.pause(1_000);
  assert.deepEqual([look(2_999), look(3_000)], ['rests', 'tries']);
  for (let count = 0; count < 20; count += 1) rest.pause(10_000);
  assert.deepEqual([look(69_999), look(70_000)], ['rests', 'tries']);
  assert.equal(look(80_000, false), 'tries');
  assert.equal(look(140_000, false), 'works');
  assert.equal(rest.update(null, { nowMs: 140_000, isPending: true }), 'works');
  assert.equal(look(140_001), 'begins');
});

test('--max-failures counts only the current run, and a percentage applies only after 20 items', () => {
  const byCount = new FailureLimit({ count: 2 });
  assert.equal(byCount.check({ done: 10, failed: 5 }), null);
  assert.equal(byCount.check({ done: 10, failed: 6 }), null);
  assert.match(byCount.check({ done: 12, failed: 7 }) ?? '', /^2 of 4 items/);
  // The failure count drops when failed items are retried.
  assert.equal(byCount.check({ done: 12, failed: 0 }), null);
  assert.match(byCount.check({ done: 12, failed: 2 }) ?? '', /^2 of 4 items/);
  const byPart = new FailureLimit({ percent: 10 });
  assert.equal(byPart.check({ done: 0, failed: 0 }), null);
  assert.equal(byPart.check({ done: 0, failed: 19 }), null);
  assert.match(byPart.check({ done: 18, failed: 2 }) ?? '', /^2 of 20 items/);
  assert.equal(byPart.check({ done: 19, failed: 2 }), null);
});
