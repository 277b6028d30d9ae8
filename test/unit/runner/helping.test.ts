/** Tests which shards the masters of a large view claim from, and how many leases they prefetch. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  helperWaitMs,
  shardToHelp,
  type HelperDemand,
} from '../../../src/runner/ledger/rules/helping.ts';
import { emptyShard } from '../../../src/runner/ledger/rules/ledger.ts';
import type { ViewRank, WorkReport } from '../../../src/runner/ledger/rules/shard-owners.ts';
import { ShardOwners } from '../../../src/runner/ledger/shard-owners.ts';
import type { ShardLog } from '../../../src/runner/ledger/shard/shard.ts';
import { Prefetch } from '../../../src/runner/scheduler/prefetch.ts';

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

const MASTERS = 256;
const SHARDS = upTo(64);

const ownersAt = (viewRank: Partial<ViewRank>): ShardOwners => {
  const logs = SHARDS.map((shard) => ({
    state: emptyShard('0'.repeat(64), shard, SHARDS.length),
    writtenAtMs: Number.NEGATIVE_INFINITY,
  }));
  return new ShardOwners(logs as ShardLog[], { rank: 0, size: MASTERS, view: 1, ...viewRank });
};

const preferredBy = (owners: ShardOwners): number[] =>
  SHARDS.filter((shard) => owners.prefers(shard));

const reportOf = (shard: number, pending = 0, leased = 0): WorkReport => ({
  idle: false,
  positions: [],
  active: 1,
  unbegun: 0,
  imported: true,
  published: 0,
  failed: 0,
  attempts: 0,
  home: {
    items: pending + leased,
    pending,
    leased,
    committing: 0,
    done: 0,
    failed: 0,
    pendingIn: pending > 0 ? [shard] : [],
    failedIn: [],
  },
});

/**
 * A member that has read root's summary of these shard owners' reports. All other shards are empty.
 */
const memberAfter = (reports: Record<number, WorkReport | null>): ShardOwners => {
  const [root, member] = [ownersAt({}), ownersAt({ rank: 70 })];
  root.updateReports(
    Object.assign(
      SHARDS.map((shard) => reportOf(shard)),
      reports,
    ),
  );
  const summary = root.reportOfView(reportOf(0), { calling: [], mailed: false });
  member.updateReports([{ ...reportOf(0), ...summary }]);
  return member;
};

test('P-148: a master that owns no shard keeps its preferred shard when its rank changes', () => {
  const owners = ownersAt({ rank: 70 });
  owners.enterView({ rank: 65, size: 200 });
  assert.deepEqual(preferredBy(owners), [6]);
  owners.enterView({ rank: 60, size: 190 });
  assert.deepEqual(preferredBy(owners), [60]);
});

test('P-148: masters that join with the same rank in successive views prefer different shards', () => {
  const shards = upTo(20).flatMap((index) => preferredBy(ownersAt({ rank: 255, view: 2 + index })));
  assert.equal(new Set(shards).size, 20);
});

test('P-148: a shard is assumed to have pending items until its new owner has reported its item counts', () => {
  assert.deepEqual(memberAfter({ 6: null, 9: reportOf(9, 1) }).viewReport?.pendingIn, [9, 6]);
});

test('P-175: during a view change a master forgets the pending items of all shards but its own', () => {
  const member = memberAfter({ 6: reportOf(6, 5), 9: reportOf(9, 5) });
  member.forgetPending();
  assert.deepEqual(member.viewReport?.pendingIn, [6]);
});

test('P-148: idle masters spread across the shards with the most pending items per lease', () => {
  const member = memberAfter({
    1: reportOf(1, 5, 4),
    2: reportOf(2, 40, 20),
    3: reportOf(3, 20, 2),
  });
  assert.deepEqual(
    member.byBacklog.slice(0, 3).map(({ state }) => state.shard),
    [3, 2, 1],
  );
  const chosen = new Set(upTo(MASTERS).map((rank) => shardToHelp(upTo(12), rank)));
  assert.deepEqual([...chosen], [0, 1, 2, 3]);
});

const waitsFor = (
  demand: Pick<HelperDemand, 'pending' | 'shards'> & Partial<HelperDemand>,
): number[] =>
  upTo(MASTERS).map((rank) =>
    helperWaitMs(rank, { masters: MASTERS, leased: MASTERS, unread: 0, misses: 0, ...demand }),
  );

test('P-148: idle masters claim from other shards immediately if there are enough items for all', () => {
  assert.equal(Math.max(...waitsFor({ pending: 900, shards: 40 })), 0);
});

test('P-148: when few items remain, only about as many idle masters as there are spare items try to claim at once', () => {
  const waits = waitsFor({ pending: MASTERS + 16, shards: 4 });
  const atOnce = waits.filter((ms) => ms === 0).length;
  assert.ok(atOnce >= 14 && atOnce <= 18, `${atOnce} helpers`);
  assert.ok(Math.max(...waitsFor({ misses: 500, pending: 0, shards: 1 })) < 60_000);
});

test('P-148: an idle master backs off after finding a shard empty, even if items are reported pending', () => {
  assert.ok(Math.min(...waitsFor({ pending: 900, shards: 40, misses: 1 })) > 0);
});

const leasesAhead = ({ commandMs = 5_000, claimMs = 200, asksServer = true, pending = 9_000 }) => {
  const prefetch = new Prefetch({
    clock: { now: () => 0 },
    workers: 1,
    asksServer: () => asksServer,
    masters: () => MASTERS,
    pending: () => pending,
  });
  for (let count = 0; count < 20; count += 1) {
    prefetch.noteClaim(claimMs);
    prefetch.noteResult(commandMs);
  }
  return prefetch.leaseCount();
};

test('P-135: items that take seconds are claimed in advance only if claims are slow', () => {
  assert.equal(leasesAhead({}), 1);
  assert.equal(leasesAhead({ claimMs: 10 }), 0);
  assert.equal(leasesAhead({ asksServer: false }), 0);
  assert.equal(leasesAhead({ commandMs: 3_600_000 }), 0);
  assert.equal(leasesAhead({ pending: 3 * MASTERS }), 0);
});
