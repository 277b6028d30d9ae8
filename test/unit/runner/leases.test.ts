/**
 * Tests revoking leases from outside a job: which operations the ledger accepts from a non-member,
 * and races between an operator and the masters, with broken locks and lost replies. [P-59]
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openRecord, sealRecord } from '../../../src/base/records/envelope.ts';
import type { Transaction } from '../../../src/base/records/generated/transaction.ts';
import type { Operation } from '../../../src/base/records/items/item.ts';
import { TRANSACTION } from '../../../src/base/records/record-kinds.ts';
import { revokeLeases, surveyLeases } from '../../../src/runner/ledger/leases.ts';
import { checkState } from '../../../src/runner/ledger/rules/invariants.ts';
import {
  applyTransaction,
  emptyShard,
  type ShardState,
} from '../../../src/runner/ledger/rules/ledger.ts';
import { prepareTransaction } from '../../../src/runner/ledger/rules/requests.ts';
import { checkStep, imageOf } from '../../support/ledger-steps.ts';
import { golden } from '../../support/golden.ts';
import {
  EPOCH as epoch,
  ORIGIN as origin,
  World,
  incarnationOf,
  itemOf,
  newItem,
  someResult,
} from '../../support/ledger-world.ts';
import { seeds } from '../../support/long.ts';

const [first, second, outsider] = [incarnationOf(0), incarnationOf(1), incarnationOf(9)];
const members = [first, second];
const SHARDS = 4;

const transactionOf = (
  state: ShardState,
  operations: Operation[],
  changes: Partial<Transaction> = {},
): Transaction => {
  const body = {
    schema: 'flockstep-transaction-v1',
    epoch,
    shard: 0,
    number: state.number + 1,
    previous: state.last,
    view: 1,
    incarnation: first,
    nonce: '0'.repeat(32),
    operations,
  };
  const opened = openRecord(sealRecord({ ...body, ...changes }), TRANSACTION);
  assert.ok(opened.ok, opened.ok ? '' : opened.reason);
  return opened.value;
};

const revoke = (index: number, token = 1): Operation => ({
  kind: 'revoke',
  item: itemOf(index),
  token,
});
const claim = (index: number, token = 1): Operation => ({
  kind: 'claim',
  item: itemOf(index),
  token,
});
const commit = (index: number): Operation => ({
  kind: 'commit',
  item: itemOf(index),
  token: 1,
  record: 'a'.repeat(64),
});

/** Item 0 pending, 1 leased, 2 committing, 3 done. */
const started = (): ShardState => {
  const state = emptyShard(epoch, 0, 1);
  const adds = [0, 1, 2, 3].map((index): Operation => ({ kind: 'add', ...newItem(index) }));
  const complete: Operation = { kind: 'complete', item: itemOf(3), token: 1, result: someResult };
  const operations = [{ kind: 'view' as const, members }, ...adds];
  const moves = [...operations, claim(1), claim(2), commit(2), claim(3), complete];
  assert.deepEqual(applyTransaction(state, transactionOf(state, moves)), { ok: true });
  return state;
};

test('P-59 a non-member may only revoke leases', (t) => {
  const state = started();
  const foreign = { incarnation: outsider };
  const table: [string, Operation[], Partial<Transaction>][] = [
    ['a claim', [claim(0)], foreign],
    ['a claim beside it', [revoke(1), claim(0)], foreign],
    ['a view before it', [{ kind: 'view', members }, revoke(1)], { ...foreign, view: 2 }],
    ['a view unannounced', [revoke(1)], { ...foreign, view: 2 }],
    ['nothing is leased', [revoke(0)], foreign],
    ['an older token', [claim(0), revoke(1, 2)], {}],
    ['a decision', [revoke(2)], foreign],
    ['a completed one', [revoke(3)], foreign],
    ['an unknown one', [revoke(7)], foreign],
  ];
  for (const [name, operations, changes] of table) {
    const applied = applyTransaction(state, transactionOf(state, operations, changes));
    assert.ok(!applied.ok, name);
    golden(t, `${name}: ${applied.invalid}`);
  }
  const prior = imageOf(state);
  assert.ok(applyTransaction(state, transactionOf(state, [revoke(1)], foreign)).ok);
  assert.equal(checkState(state), null);
  assert.equal(checkStep(prior, imageOf(state)), null);
  const item = state.items.get(itemOf(1));
  assert.deepEqual([item?.phase, item?.owner, item?.grants, item?.attempts], ['pending', '', 1, 0]);
  // The former holder's completion is rejected as stale, and the next holder gets a higher token.
  const writer = { incarnation: first, view: 1, members };
  const late = prepareTransaction(state, writer, [
    { kind: 'complete', item: itemOf(1), token: 1, result: someResult },
  ]);
  assert.deepEqual(late.ok && late.outcomes, [{ kind: 'refused', refusal: 'stale' }]);
  assert.ok(applyTransaction(state, transactionOf(state, [claim(1, 2)])).ok);
});

test("P-59 a non-member revokes leases within the shard's current view and cannot claim", () => {
  const state = started();
  const writer = { incarnation: outsider, view: 0, members: [], outside: true as const };
  const prepared = prepareTransaction(state, writer, [
    { kind: 'revoke', item: itemOf(1), token: 1 },
  ]);
  assert.deepEqual(prepared.ok && prepared.operations, [revoke(1)]);
  assert.throws(
    () => prepareTransaction(state, writer, [{ kind: 'claim', count: 1 }]),
    /only revokes/,
  );
});

test("when an operator's release races with a master's completion, exactly one succeeds", async () => {
  for (const seed of seeds(40, 40)) {
    const world = new World(seed, { lyingLock: 0.5, lostReply: 0.2 });
    const [a, b] = [first, second].map((incarnation) => world.ledger({ incarnation, members }));
    assert.ok(a !== undefined && b !== undefined);
    await Promise.all([a.recover(), b.recover()]);
    await a.add(Array.from({ length: 12 }, (_, index) => newItem(index)));
    await b.refresh();
    const leases = (await Promise.all([a.claim(6), b.claim(6)])).map((list) => [...list]);
    const options = { epoch, shards: SHARDS, origin };
    const { held } = await surveyLeases(options, world.ports());
    assert.equal(held.length, leases.flat().length, `seed ${seed}`);
    assert.ok(held.every(({ since }) => since !== null && since.view === 1));
    const wanted = held.map(({ item, state }) => ({ item, token: state.grants }));
    const finish = [a, b].flatMap((ledger, index) =>
      (leases[index] ?? []).map(async (lease) => {
        // While the leases are being revoked, some holders complete their item and others start a
        // commit.
        const isDecided = Number.parseInt(lease.item.slice(0, 2), 16) % 2 === 0;
        const moved = isDecided
          ? await ledger.beginCommit(lease, 'c'.repeat(64))
          : await ledger.complete(lease, someResult);
        return { item: lease.item, ok: moved.ok };
      }),
    );
    const released = revokeLeases(options, world.ports(), wanted);
    const completed = new Map((await Promise.all(finish)).map(({ item, ok }) => [item, ok]));
    for (const [index, outcome] of (await released).entries()) {
      const { item = '' } = wanted[index] ?? {};
      // Exactly one must succeed: the holder's completion or the operator's release.
      assert.equal(outcome === 'released', completed.get(item) === false, `seed ${seed} ${item}`);
      assert.ok(outcome === 'released' || outcome === 'decided', `seed ${seed} ${outcome}`);
    }
    await a.refresh();
    for (const lease of await a.claim(12)) assert.equal(lease.token, 2);
    for (const state of a.states()) assert.equal(checkState(state), null);
    await Promise.all([a.stop(), b.stop()]);
  }
});

test('a master detects that its lease was revoked without being notified by a peer', async () => {
  const world = new World(3);
  const ledger = world.ledger({ incarnation: first, members: [first] });
  await ledger.recover();
  await ledger.add([newItem(0), newItem(1)]);
  const leases = await ledger.claim(2);
  const [taken, kept] = leases;
  assert.ok(taken !== undefined && kept !== undefined);
  const options = { epoch, shards: SHARDS, origin };
  const { item, token } = taken;
  const answers = await revokeLeases(options, world.ports(), [{ item, token }]);
  assert.deepEqual(answers, ['released']);
  assert.equal(ledger.wasRevoked(taken), false, 'not yet');
  // Each call checks one shard.
  for (let looks = 0; looks < SHARDS; looks++) await ledger.checkRevocations();
  assert.deepEqual([ledger.wasRevoked(taken), ledger.wasRevoked(kept)], [true, false]);
  const again = await revokeLeases(options, world.ports(), [{ item, token }]);
  assert.deepEqual(again, ['moved'], 'asked again under the old token');
  const [next] = await ledger.claim(1);
  assert.deepEqual([next?.item, next?.token, next?.attempts], [item, 2, 1]);
  assert.ok(next !== undefined && !ledger.wasRevoked(next), 'the new lease is another one');
  await ledger.stop();
});
