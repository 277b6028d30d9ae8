/**
 * Explores every interleaving of two writers on one ledger shard. Each writer prepares a
 * transaction from the state that it has read, later tries to link it under the next number, and
 * reads the winner if that fails. There is no lock: safety depends only on each number being
 * created once.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sealRecord, openRecord } from '../../src/base/records/envelope.ts';
import type { Transaction } from '../../src/base/records/generated/transaction.ts';
import type { Operation } from '../../src/base/records/items/item.ts';
import { TRANSACTION } from '../../src/base/records/record-kinds.ts';
import { checkState } from '../../src/runner/ledger/rules/invariants.ts';
import {
  applyTransaction,
  emptyShard,
  type ShardState,
} from '../../src/runner/ledger/rules/ledger.ts';
import {
  prepareTransaction,
  type LedgerOutcome,
  type LedgerRequest,
} from '../../src/runner/ledger/rules/requests.ts';
import { incarnationOf, itemOf, newItem, someResult } from '../support/ledger-world.ts';

const epoch = 'e'.repeat(64);
const members = [incarnationOf(0), incarnationOf(1)];

/**
 * One step of a writer's program. It builds a request from the leases that the writer believes it
 * holds. `evicted` has those of the second writer, for a third that is its next incarnation.
 */
type Instruction = (held: readonly string[], evicted: readonly string[]) => LedgerRequest;

const claimOne: Instruction = () => ({ kind: 'claim', count: 1 });
const nameOf = (grant: string): { item: string; token: number } => {
  const [item = '', token = ''] = grant.split(':');
  return { item, token: Number(token) };
};
const held =
  (make: (name: { item: string; token: number }) => LedgerRequest): Instruction =>
  (grants) => {
    const last = grants.at(-1);
    return last === undefined ? { kind: 'claim', count: 1 } : make(nameOf(last));
  };
const release = held((name) => ({ kind: 'release', ...name }));
const complete = held((name) => ({ kind: 'complete', ...name, result: someResult }));
const reclaim: Instruction = (_, [grant]) => ({
  kind: 'reclaim',
  lease: { ...newItem(0), attempts: 1, ...nameOf(grant ?? `${itemOf(2)}:1`) },
});

interface WriterState {
  readonly read: number;
  readonly prepared: { readonly transaction: Transaction; readonly outcome: LedgerOutcome } | null;
  readonly counter: number;
  readonly held: readonly string[];
  readonly completed: readonly string[];
  readonly evicted: boolean;
}

interface Global {
  readonly log: readonly Transaction[];
  readonly writers: readonly WriterState[];
}

interface Search {
  readonly programs: readonly (readonly Instruction[])[];
  /** Simulates a broken file system, on which linking overwrites an existing name. */
  readonly overwrite: boolean;
  /** View of each writer. */
  readonly views: readonly { readonly view: number; readonly members: readonly string[] }[];
  states: number;
  resumptions: number;
  violations: Set<string>;
}

const replay = (log: readonly Transaction[], count: number): ShardState => {
  const state = emptyShard(epoch, 0, 1);
  for (const transaction of log.slice(0, count)) {
    const applied = applyTransaction(state, transaction);
    assert.ok(applied.ok, applied.ok ? '' : applied.invalid);
  }
  assert.equal(checkState(state), null);
  return state;
};

const replace = (all: readonly WriterState[], index: number, changes: Partial<WriterState>) =>
  all.map((writer, at) => (at === index ? { ...writer, ...changes } : writer));

/**
 * Returns the state after writer `index` takes its next step, or null if its program has finished.
 */
const advance = (search: Search, global: Global, index: number): Global | null => {
  const writer = global.writers[index];
  const view = search.views[index];
  const instruction = search.programs[index]?.[writer?.counter ?? 0];
  if (!writer || !view || !instruction || writer.evicted) return null;
  if (writer.prepared === null) {
    const state = replay(global.log, writer.read);
    const incarnation = incarnationOf(index);
    const prepared = prepareTransaction(state, { incarnation, ...view }, [
      instruction(writer.held, global.writers[1]?.held ?? []),
    ]);
    if (!prepared.ok)
      return { ...global, writers: replace(global.writers, index, { evicted: true }) };
    const [outcome] = prepared.outcomes;
    assert.ok(outcome);
    if (prepared.operations.length === 0)
      return { ...global, writers: replace(global.writers, index, reported(writer, outcome)) };
    const body = {
      schema: TRANSACTION.schema,
      epoch,
      shard: 0,
      number: writer.read + 1,
      previous: state.last,
      view: view.view,
      incarnation,
      nonce: index.toString().repeat(32),
      operations: prepared.operations,
    };
    const opened = openRecord(sealRecord(body), TRANSACTION);
    assert.ok(opened.ok);
    const next = { transaction: opened.value, outcome };
    return { ...global, writers: replace(global.writers, index, { prepared: next }) };
  }
  const { transaction, outcome } = writer.prepared;
  const stands = global.log[transaction.number - 1];
  if (stands !== undefined && !search.overwrite)
    return {
      ...global,
      writers: replace(global.writers, index, { prepared: null, read: transaction.number }),
    };
  const log = [...global.log.slice(0, transaction.number - 1), transaction];
  const changes = { ...reported(writer, outcome), prepared: null, read: transaction.number };
  return { log, writers: replace(global.writers, index, changes) };
};

const reported = (writer: WriterState, outcome: LedgerOutcome): Partial<WriterState> => {
  const counter = writer.counter + 1;
  if (outcome.kind === 'claim')
    return {
      counter,
      held: [...writer.held, ...outcome.leases.map((l) => `${l.item}:${l.token}`)],
    };
  const last = writer.held.at(-1);
  if (outcome.kind === 'moved' && outcome.phase === 'done' && last !== undefined)
    return { counter, completed: [...writer.completed, last] };
  return { counter };
};

/**
 * Makes a writer read one more transaction without writing, as it does when a peer announces a new
 * position.
 */
const ring = (global: Global, index: number): Global | null => {
  const writer = global.writers[index];
  if (!writer || writer.prepared !== null || writer.read >= global.log.length) return null;
  return { ...global, writers: replace(global.writers, index, { read: writer.read + 1 }) };
};

const judge = (search: Search, global: Global): void => {
  const grants = global.writers.slice(0, 2).flatMap((writer) => writer.held);
  if (new Set(grants).size !== grants.length) search.violations.add('granted twice');
  const latest = new Map<string, Operation>();
  for (const operation of global.log.flatMap(({ operations }) => operations)) {
    if (!('token' in operation)) continue;
    const before = latest.get(operation.item);
    latest.set(operation.item, operation);
    if (!('resumes' in operation)) continue;
    search.resumptions += 1;
    if (before?.kind !== 'claim' || before.token !== operation.token)
      search.violations.add('resumed after the item had moved on');
  }
  const done = global.writers.flatMap((writer) => writer.completed.map((g) => nameOf(g).item));
  if (new Set(done).size !== done.length) search.violations.add('completed twice');
};

const explore = (search: Search, start: Global): void => {
  const seen = new Set<string>();
  const stack = [start];
  for (let global = stack.pop(); global !== undefined; global = stack.pop()) {
    const key = JSON.stringify(global);
    if (seen.has(key)) continue;
    seen.add(key);
    judge(search, global);
    if (search.violations.size > 0) break;
    for (const index of global.writers.keys())
      for (const next of [advance(search, global, index), ring(global, index)])
        if (next !== null) stack.push(next);
  }
  search.states = seen.size;
};

const fresh: WriterState = {
  read: 0,
  prepared: null,
  counter: 0,
  held: [],
  completed: [],
  evicted: false,
};

const run = (
  first: readonly Instruction[],
  second: readonly Instruction[],
  options: {
    overwrite?: boolean;
    takeover?: boolean;
    rejoined?: Instruction[];
    view?: number;
  } = {},
): Search => {
  const views = [
    options.takeover === true ? { view: 2, members: members.slice(0, 1) } : { view: 1, members },
    { view: 1, members },
    { view: 3, members: [incarnationOf(0), incarnationOf(2)] },
  ];
  if (options.view === 3) views.copyWithin(0, 2);
  const search: Search = {
    programs: [first, second, options.rejoined ?? []],
    overwrite: options.overwrite ?? false,
    views,
    states: 0,
    resumptions: 0,
    violations: new Set(),
  };
  const add: Instruction = () => ({ kind: 'add', items: [newItem(0), newItem(1)] });
  // The log begins with two items, added by the second writer in view 1.
  const seed = { ...search, programs: [[], [add]], overwrite: false };
  let start: Global = { log: [], writers: [fresh, fresh] };
  for (let next = advance(seed, start, 1); next !== null; next = advance(seed, start, 1))
    start = next;
  explore(search, {
    log: start.log,
    writers: [
      { ...fresh, read: 1 },
      { ...fresh, read: 1 },
      ...(options.rejoined === undefined ? [] : [{ ...fresh, read: 1 }]),
    ],
  });
  return search;
};

const programs: readonly (readonly Instruction[])[] = [
  [claimOne, complete],
  [claimOne, claimOne, complete],
  [claimOne, release, claimOne, complete],
];

test('no interleaving of two ledger writers leases or completes an item twice', () => {
  let states = 0;
  for (const first of programs)
    for (const second of programs) {
      const search = run(first, second);
      assert.deepEqual([...search.violations], []);
      states += search.states;
    }
  assert.ok(states > 500, `only ${states} states`);
});

test('no item is leased or completed twice when a writer from a newer view races with a stalled writer', () => {
  for (const first of programs)
    for (const second of programs)
      assert.deepEqual([...run(first, second, { takeover: true }).violations], []);
});

test('P-335: a rejoined writer resumes only a lease that nobody has taken over, and one result counts', () => {
  const finish: Instruction = (grants, evicted) =>
    grants.length === 0 ? { kind: 'fence' } : complete(grants, evicted);
  let resumptions = 0;
  for (const view of [2, 3])
    for (const survivor of programs)
      for (const evicted of programs) {
        const search = run(survivor, evicted, {
          takeover: true,
          rejoined: [reclaim, finish],
          view,
        });
        assert.deepEqual([...search.violations], []);
        resumptions += search.resumptions;
      }
  assert.ok(resumptions > 0);
});

test('the interleaving search detects a duplicate lease if transactions can be overwritten', () => {
  const search = run([claimOne, complete], [claimOne, complete], { overwrite: true });
  assert.ok(search.violations.has('granted twice'), `${search.states} states`);
  assert.equal(itemOf(0).length, 64);
});
