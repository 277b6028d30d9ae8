/**
 * Tests how Python's `Executor` records which calls reuse the results of earlier runs. A single
 * request adds all of those calls to the current selection. The tests cover how the request encodes
 * them, and when it is stored.
 */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { ReusedCalls } from '../../../src/frontends/executor/reused-calls.ts';
import { doneState } from '../../../src/runner/ledger/rules/item-table.ts';
import { emptyShard, type ShardState } from '../../../src/runner/ledger/rules/ledger.ts';
import {
  encodeReusedSet,
  countListedKeys,
  unselectedIn,
} from '../../../src/runner/steering/rules/reused-set.ts';

const PRESENT = 9;
const keyOf = (number: number): string => hash('sha256', String(number));
const keysOf = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => keyOf(from + index));

/** A shard in which item n is done, and was last part of selection `selections[n]`. */
const shardWith = (selections: readonly number[]): ShardState => {
  const state = emptyShard('0'.repeat(64), 0, 1);
  for (const [number, selection] of selections.entries())
    state.items.set(keyOf(number), { ...doneState(1, ''), selection });
  state.selection = PRESENT;
  return state;
};

const repeated = (count: number, selection: number): number[] =>
  Array<number>(count).fill(selection);

test('a request to add already finished Python calls to the selection selects exactly those calls, even if they come from different runs', () => {
  const selections = [1, 1, 2, 2, 2, 5, 5, PRESENT];
  const states = [shardWith(selections)];
  const all = keysOf(0, selections.length);
  for (let chosen = 0; chosen < 2 ** all.length; chosen++) {
    const keys = new Set(all.filter((_, at) => (chosen >> at) % 2 === 1));
    const set = encodeReusedSet(states, keys, keys);
    assert.deepEqual(
      [...unselectedIn(states, set)],
      [...keys].filter((key) => key !== all.at(-1)),
    );
    assert.ok(countListedKeys(set) <= Math.min(keys.size, all.length - keys.size));
  }
});

test('when a Python script repeats most calls of an earlier run, the request that selects them names that run and lists only the differences', () => {
  const states = [shardWith([...repeated(500, 1), ...repeated(500, 2)])];
  const keys = new Set(keysOf(499, 999));
  assert.deepEqual(encodeReusedSet(states, keys, keys), {
    keys: [keyOf(499)],
    since: { selection: 2, except: [keyOf(999)] },
  });
});

test('a request that selects the finished Python calls of an earlier run does not also select a call that finishes after the request is made', () => {
  const state = shardWith(repeated(10, 1));
  state.items.set(keyOf(10), { ...doneState(1, ''), phase: 'committing', selection: 1 });
  const keys = new Set(keysOf(0, 10));
  const set = encodeReusedSet([state], keys, keys);
  state.items.set(keyOf(10), { ...doneState(1, ''), selection: 1 });
  assert.deepEqual([...unselectedIn([state], set)], [...keys]);
});

test("Python's Executor adds already finished calls to the selection within seconds if the request is short, but delays a long request", (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const states = [shardWith(repeated(3_000, 1))];
  const lengths: number[] = [];
  const onDue = t.mock.fn();
  const calls = new ReusedCalls(() => states, onDue);
  const wait = (seconds: number): void => {
    for (let second = 0; second < seconds; second++) {
      t.mock.timers.tick(1_000);
      if (onDue.mock.callCount() > lengths.length)
        lengths.push(...calls.take().map(countListedKeys));
    }
  };
  for (const key of keysOf(0, 1_500)) calls.tryAdd(key);
  wait(30);
  assert.deepEqual(lengths, []);
  wait(2);
  assert.deepEqual(lengths, [1_500]);
  for (const key of keysOf(1_500, 2_999)) calls.tryAdd(key);
  wait(2);
  assert.deepEqual(lengths, [1_500]);
  wait(1);
  assert.deepEqual(lengths, [1_500, 1]);
});

test("in a job with fewer than 100 items, Python's Executor reuses finished calls one by one instead of in batches", () => {
  const states = [shardWith(repeated(99, 1))];
  assert.equal(new ReusedCalls(() => states, assert.fail).tryAdd(keyOf(0)), false);
});
