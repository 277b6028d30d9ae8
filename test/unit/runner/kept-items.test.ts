/** Tests how a run adds the finished items of an earlier run to its selection in bulk. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ledgerCopy } from '../../../src/runner/ledger/copy.ts';
import { checkState } from '../../../src/runner/ledger/rules/invariants.ts';
import { Draft, emptyShard, type ShardState } from '../../../src/runner/ledger/rules/ledger.ts';
import { prepareTransaction, type NewItem } from '../../../src/runner/ledger/rules/requests.ts';
import {
  runToCompletion,
  captureShard,
  decodeSnapshot,
  encodeSnapshot,
  type CapturedShard,
} from '../../../src/runner/ledger/rules/snapshot.ts';
import { Selector } from '../../../src/runner/ledger/selection/selector.ts';
import { silentLog } from '../../../src/base/ports/log.ts';
import { BINARY } from '../../../src/base/records/items/snapshot-forms.ts';
import type { Operation } from '../../../src/base/records/items/item.ts';
import { EPOCH, itemOf, newItem, ORIGIN, someResult } from '../../support/ledger-world.ts';
import type { SelectorOptions } from '../../../src/runner/ledger/types.ts';

const RECORD = 'a'.repeat(64);
const ALL = Array.from({ length: 12 }, (_, index) => ({ ...newItem(index), modifiedNs: '1' }));
const [COMMITTING, FAILED] = [0, 1];

/** Sets a dummy digest, because the transactions of an in-memory ledger copy have none. */
const withDigest = (state: ShardState): ShardState => Object.assign(state, { last: RECORD });

/** A run on one shard, which records what it writes. */
const runOn = (state: ShardState, selection: number, options: SelectorOptions = {}) => {
  const states = [state];
  const copy = ledgerCopy(states, { view: selection, selection, outdated: new Set() }, silentLog);
  const log = { state };
  const written: Operation[] = [];
  const submit: typeof copy.submit = (shard, request) => {
    const [incarnation = ''] = log.state.members;
    const writer = { incarnation, view: selection, members: [incarnation], selection };
    const prepared = prepareTransaction(log.state, writer, [request]);
    if (prepared.ok) written.push(...prepared.operations);
    return copy.submit(shard, request);
  };
  const ledger = { ...copy, logs: [log], submit };
  const selector = new Selector({ selection, keptItemsMin: 0, ...options }, ledger);
  const list = async (items: readonly NewItem[]): Promise<Operation[]> => {
    await selector.add(selector.noteKept(items));
    await selector.kept.write();
    assert.equal(checkState(withDigest(log.state)), null);
    return written;
  };
  const replace = (other: ShardState): void => void (log.state = states[0] = other);
  return { selector, list, replace };
};

/**
 * A shard in which one item is committing and one has failed. The others are done, and half of them
 * have a result record.
 */
const finished = async (): Promise<ShardState> => {
  const state = emptyShard(EPOCH, 0, 1);
  const { submit } = ledgerCopy([state], { view: 1, selection: 1, outdated: new Set() }, silentLog);
  await submit(0, { kind: 'add', items: ALL });
  await submit(0, { kind: 'claim', count: ALL.length, revision: 1 });
  for (const [index, { item }] of ALL.entries()) {
    const lease = { item, token: 1 };
    if (index === FAILED) await submit(0, { kind: 'fail', ...lease, reason: 'exit 1', limit: 1 });
    else if (index % 2 === 1) await submit(0, { kind: 'complete', ...lease, result: someResult });
    else await submit(0, { kind: 'commit', ...lease, record: RECORD });
    if (index !== COMMITTING && index % 2 === 0) await submit(0, { kind: 'finish', ...lease });
  }
  return state;
};

const restored = (captured: CapturedShard): ShardState => {
  const bytes = runToCompletion(encodeSnapshot(captured, ORIGIN, BINARY));
  const found = runToCompletion(decodeSnapshot(bytes, captured.header, BINARY));
  assert.ok(found.ok, found.ok ? '' : found.reason);
  return found.state;
};

const outside = ({ items, selection }: ShardState): string[] =>
  [...items].flatMap(([item, state]) => (state.selection === selection ? [] : [item])).toSorted();

const kindsOf = (operations: readonly Operation[]): string[] => operations.map(({ kind }) => kind);

test('a resumed run records either the finished items it selects or those it omits, whichever list is shorter', async () => {
  const most = await runOn(await finished(), 2).list(ALL.slice(1, -1));
  assert.deepEqual(most, [{ kind: 'keep', from: 1, except: [itemOf(11)] }]);
  const few = await runOn(await finished(), 2).list(ALL.slice(1, 4));
  assert.deepEqual(kindsOf(few), ['select', 'select', 'select']);
});

test('a resumed run selects finished items in bulk only in a large job, and counts earlier failures either way', async () => {
  for (const keptItemsMin of [ALL.length, ALL.length + 1]) {
    const state = await finished();
    const written = await runOn(state, 2, { keptItemsMin }).list(ALL);
    assert.equal(kindsOf(written).includes('keep'), keptItemsMin === ALL.length);
    assert.deepEqual([state.failedBefore, state.failed.size, outside(state)], [1, 1, []]);
  }
});

test('an item that finishes or is retried during the input scan is selected only if the inputs name it', async () => {
  const state = await finished();
  const { selector, list } = runOn(state, 2);
  assert.deepEqual(selector.noteKept(ALL.slice(1)), []);
  await selector.submit({ kind: 'finish', item: itemOf(COMMITTING), token: 1 });
  await selector.submit({ kind: 'retry', item: itemOf(FAILED), position: 1 });
  await list([]);
  assert.deepEqual([outside(state), [...state.pending]], [[itemOf(COMMITTING)], [itemOf(FAILED)]]);
});

test('a resumed run selects the right finished items even if the shard is reloaded from a snapshot during the input scan', async () => {
  const state = await finished();
  const { selector, list, replace } = runOn(state, 2);
  selector.noteKept(ALL.filter((_, index) => index !== 2));
  const other = restored(captureShard(withDigest(state), true));
  assert.notEqual(other.items.done.find(itemOf(2)), state.items.done.find(itemOf(2)));
  replace(other);
  await list([]);
  assert.deepEqual(outside(other), [itemOf(COMMITTING), itemOf(2)].toSorted());
});

test('when a resumed run selects finished items in bulk, it excludes modified, outdated and retried items', async () => {
  const changed = [
    { ...newItem(3), modifiedNs: '2' },
    ...ALL.slice(FAILED, FAILED + 1).map((item) => ({ ...item, stored: true })),
  ];
  assert.deepEqual(runOn(await finished(), 2).selector.noteKept(changed), changed);
  const moved = ALL.slice(FAILED).map((item) => ({ ...item, position: 7 }));
  assert.deepEqual(runOn(await finished(), 2).selector.noteKept(moved), []);
  const outdated = new Set([1]);
  assert.deepEqual(runOn(await finished(), 2, { outdated }).selector.noteKept(ALL), ALL);
  const retrying = runOn(await finished(), 2, { retriesFailed: true });
  assert.deepEqual(retrying.selector.noteKept(ALL), ALL.slice(0, FAILED + 1));
});

test('a shard snapshot shows finished items as selected only if captured after the resumed run selected them in bulk', async () => {
  const state = await finished();
  const { list } = runOn(state, 2);
  const before = captureShard(withDigest(state), true);
  await list(ALL);
  assert.equal(outside(restored(before)).length, ALL.length);
  for (const isPacked of [false, true])
    assert.deepEqual(outside(restored(captureShard(withDigest(state), isPacked))), []);
});

test('selecting finished items in bulk requires an earlier selection and counts each failed item once', async () => {
  const state = await finished();
  runOn(state, 2);
  const draft = new Draft(state, ORIGIN);
  assert.equal(draft.apply({ kind: 'keep', from: 2, except: [] }), 'conflict');
  draft.apply({ kind: 'keep', from: 1, except: [] });
  draft.apply({ kind: 'select', item: itemOf(FAILED) });
  draft.merge();
  assert.deepEqual([state.failedBefore, checkState(withDigest(state))], [1, null]);
});

test('when a resumed run selects all finished items in bulk, items that were rerun earlier are not listed as exceptions', async () => {
  const state = await finished();
  const { selector } = runOn(state, 1);
  const { submit } = ledgerCopy([state], { view: 1, selection: 1, outdated: new Set() }, silentLog);
  await selector.repeat(newItem(3));
  await submit(0, { kind: 'claim', count: 1 });
  await submit(0, { kind: 'complete', item: itemOf(3), token: 2, result: someResult });
  await selector.repeat(newItem(5));
  const written = await runOn(state, 2).list(ALL);
  assert.deepEqual(written.at(-1), { kind: 'keep', from: 1, except: [] });
});
