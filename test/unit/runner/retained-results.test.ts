/**
 * Tests that an item that is due to run again keeps its previous result until the new command may
 * have started.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Lease } from '../../../src/base/records/items/item.ts';
import type { Ledger } from '../../../src/runner/ledger/ledger.ts';
import { readLedger } from '../../../src/runner/ledger/reader.ts';
import { checkState } from '../../../src/runner/ledger/rules/invariants.ts';
import { restoreRetained } from '../../../src/runner/ledger/rules/retained.ts';
import type { LedgerOptions } from '../../../src/runner/ledger/types.ts';
import {
  EPOCH,
  incarnationOf,
  newItem,
  ORIGIN,
  someResult,
  World,
} from '../../support/ledger-world.ts';
import { Prefetch } from '../../../src/runner/scheduler/prefetch.ts';

const INPUT = newItem(0);
const { item } = INPUT;
const CAPABILITY = 'requires.retained-results';

const open = async (
  world: World,
  view: number,
  options: Partial<LedgerOptions> = {},
): Promise<Ledger> => {
  const ledger = world.ledger({
    incarnation: incarnationOf(view),
    view,
    selection: view,
    revision: view,
    ...options,
  });
  await ledger.recover();
  return ledger;
};

const claim = async (ledger: Ledger): Promise<Lease> => (await ledger.claim(1))[0] as Lease;

const reopened = async (
  options: Partial<LedgerOptions> = {},
): Promise<{ world: World; rerun: Ledger }> => {
  const world = new World(1);
  const first = await open(world, 1);
  await first.add([INPUT]);
  await first.releaseUnstarted(await claim(first));
  await first.complete(await claim(first), someResult);
  assert.equal(world.directories.has(CAPABILITY), false);
  const rerun = await open(world, 2, { outdated: new Set([1]), ...options });
  await rerun.add([INPUT]);
  assert.deepEqual([world.directories.has(CAPABILITY), rerun.counts().pending], [true, 1]);
  return { world, rerun };
};

const cancel = (ledger: Ledger): Promise<unknown> =>
  ledger.selector.submit({ kind: 'cancel', item, reason: 'cancelled' });

const EVENTS: [what: string, keeps: boolean, happen: (ledger: Ledger) => Promise<unknown>][] = [
  ['was never claimed', true, async () => undefined],
  [
    'was claimed in advance and released unstarted',
    true,
    async (it) => it.releaseUnstarted(await claim(it)),
  ],
  [
    'was set aside by a master that lacked its input',
    true,
    async (it) => it.miss(await claim(it), 'absent', true),
  ],
  ['was cancelled while pending', true, cancel],
  ['was cancelled and retried', true, (it) => cancel(it).then(() => it.selector.retryFailed())],
  ['was cancelled while leased', false, (it) => claim(it).then(() => cancel(it))],
  ['was interrupted', false, async (it) => it.release(await claim(it), 'stop')],
  ['was released after its command had started', false, async (it) => it.release(await claim(it))],
  [
    'failed once and awaits a second attempt',
    false,
    async (it) => it.fail(await claim(it), 'exit status 1', { result: someResult }),
  ],
  [
    'was rejected before its command started',
    true,
    async (it) => it.fail(await claim(it), 'refused', { final: true }),
  ],
  ['has lost its input', true, async (it) => it.miss(await claim(it), 'absent')],
  ['was leased to a master that died', false, claim],
];

for (const [what, keeps, happen] of EVENTS)
  test(`after a stopped rerun, an item that ${what} ${keeps ? 'returns' : 'does not return'} to its previous result`, async () => {
    const { world, rerun } = await reopened();
    await happen(rerun);
    const continued = await open(world, 3, { selection: 2 });
    assert.equal(continued.counts().done, 0, 'the same selection continues the rerun');
    const copy = await readLedger({ epoch: EPOCH, shards: 4, origin: ORIGIN }, world.ports());
    assert.equal(restoreRetained(copy).has(item), keeps);
    const next = await open(world, 4);
    await next.add([INPUT]);
    const { phase, grants, round: revision } = next.item(item) ?? {};
    assert.equal(phase === 'done', keeps);
    if (keeps) assert.deepEqual({ grants, round: revision }, { grants: 2, round: 1 });
    for (const state of [...copy, ...next.states()]) assert.equal(checkState(state), null);
  });

test("every master sees results restored after a stopped rerun, even before the shard's owner starts", async () => {
  const members = [incarnationOf(3), incarnationOf(4)];
  for (const incarnation of members) {
    const { world } = await reopened();
    assert.equal((await open(world, 3, { members, incarnation })).item(item)?.phase, 'done');
  }
});

const STORED_FORMS: [form: string, path: RegExp, options: Partial<LedgerOptions>][] = [
  ['a packed snapshot', /requires\.packed-items/, { snapshotEvery: 1, packedItemsMin: 0 }],
  ['a checkpoint file', /\.checkpoint$/, { packedItemsMin: 0 }],
  ['a file of incremental shard changes', /\/derived\//, { stretchBytes: 1 }],
];

for (const [form, path, options] of STORED_FORMS)
  test(`after a stopped rerun, an unstarted item's previous result is restored when the ledger is loaded from ${form}`, async () => {
    const { world, rerun } = await reopened(options);
    rerun.compact(true);
    await rerun.releaseUnstarted(await claim(rerun));
    await rerun.add(Array.from({ length: 40 }, (_, index) => newItem(index + 1)));
    rerun.compact();
    for (let turn = 0; turn < 400; turn++) await world.clock.sleep(0);
    await rerun.stop();
    assert.ok([...world.files.keys(), ...world.directories].some((each) => path.test(each)));
    const job = { epoch: EPOCH, shards: 4, origin: ORIGIN, deltasUntil: Infinity };
    const copy = await readLedger(
      { ...job, applied: () => assert.fail('a transaction is replayed') },
      world.ports(),
    );
    assert.deepEqual([...restoreRetained(copy)], [item]);
    const { phase, grants } = (await open(world, 3)).item(item) ?? {};
    assert.deepEqual({ phase, grants }, { phase: 'done', grants: 2 });
  });

test('a suspended master cannot commit under a lease token that has since been reissued', async () => {
  const { world, rerun: frozen } = await reopened();
  const old = await claim(frozen);
  await frozen.releaseUnstarted(old);
  const next = await open(world, 3, { outdated: new Set([1]) });
  await next.add([INPUT]);
  const lease = await claim(next);
  assert.equal(lease.token, old.token);
  const commit = (ledger: Ledger, digit: string) =>
    ledger.beginCommit(lease, digit.repeat(64), { result: someResult });
  assert.deepEqual(await commit(frozen, 'a'), { ok: false, refusal: 'stale' });
  assert.equal((await commit(next, 'b')).ok, true);
  assert.equal((await open(world, 4)).item(item)?.record, 'b'.repeat(64));
});

test('a lease token held by a suspended master is never reissued', async () => {
  const { world, rerun: frozen } = await reopened();
  const held = await claim(frozen);
  const next = await open(world, 3, { outdated: new Set([1]) });
  await next.add([INPUT]);
  assert.equal((await claim(next)).token, held.token + 1);
  await assert.rejects(frozen.complete(held, someResult), { code: 'E_EVICTED' });
});

test('an item whose result was explicitly discarded stays pending if the rerun is stopped before the item starts', async () => {
  const { world } = await reopened();
  await (await open(world, 3)).selector.repeat(INPUT);
  assert.equal((await open(world, 4)).item(item)?.phase, 'pending');
});

test('a single master releases leases queued behind a slow command only during a rerun', () => {
  const lone = {
    workers: 1,
    asksServer: () => false,
    masters: () => 1,
    pending: () => 9,
  };
  for (const isRerun of [false, true])
    assert.equal(new Prefetch({ ...lone, clock: { now: () => 60_000 }, isRerun }).isStuck, isRerun);
});
