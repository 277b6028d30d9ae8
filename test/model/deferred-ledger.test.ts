/**
 * Tests that a group creates its ledger only when it gets its first item (P-320, P-321). Some tests
 * repeat their scenario for each file change that a member (the victim) makes while opening the
 * ledger, and inject a fault just before that change. Without FLOCKSTEP_TEST_LONG=1, they try only
 * a sample of those changes.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferred } from '../../src/base/async/queues.ts';
import { layout } from '../../src/base/records/layout.ts';
import { auditDirectory } from '../../src/jobs/reader/audit.ts';
import { createShards, lacksLedger } from '../../src/runner/ledger/deferred.ts';
import { ensureJobRecord, readJob } from '../../src/runner/ledger/selection/job-record.ts';
import {
  startCluster,
  type ClusterOptions,
  type TestCluster,
  type TestMember,
} from '../../src/testing/index.ts';
import { NO_FAULTS, simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { amount } from '../support/long.ts';
import { RequestFollower } from '../../src/runner/steering/follower.ts';
import { createLedgerOpener } from '../../src/runner/steering/ledger-opener.ts';
import { tagIf } from '../support/tags.ts';

const STRIDE = amount('FLOCKSTEP_SWEEP_STRIDE', 7, 1);
const TTL_MS = 4_000;
const SHARDS = 3;
const CACHES = {
  negativeEntryMs: 30_000,
  visibility: { ...NO_FAULTS.visibility, names: { probability: 0.5, minMs: 1, maxMs: 300 } },
};

const withGroup = async (
  given: Partial<ClusterOptions>,
  body: (cluster: TestCluster, world: SimulatedWorld) => Promise<void>,
): Promise<void> => {
  const options = { memberTtlMs: TTL_MS, shards: SHARDS, ...given.options };
  const cluster = await startCluster({
    masters: 2,
    clients: 3,
    join: true,
    ...given,
    options,
  });
  try {
    for (const member of cluster.members) member.hold(true);
    cluster.world?.faults.update(CACHES);
    await body(cluster, cluster.world ?? assert.fail());
  } finally {
    await cluster.close();
  }
};

const ledgerPaths = (world: SimulatedWorld): string[] =>
  world.files.paths().filter((path) => /\/ledger\/\d/.test(path));

const withRank = ({ members }: TestCluster, rank: number): TestMember =>
  members.find((member) => member.rank === rank) ?? assert.fail(`no rank ${rank}`);

/** Works until the job ends, and resolves to the contents of the items that ran. */
const finish = async (members: readonly TestMember[]): Promise<string[]> => {
  const ran: string[] = [];
  const work = async (member: TestMember): Promise<void> => {
    member.hold(false);
    for await (const item of member.work()) {
      ran.push(Buffer.from(await item.read()).toString());
      await item.complete();
    }
  };
  await Promise.all(members.map(work));
  return ran.toSorted();
};

test('P-320: a group creates no ledger shards until a joiner brings inputs', () =>
  withGroup({}, async (cluster, world) => {
    const survivor = withRank(cluster, 1);
    withRank(cluster, 0).kill();
    await cluster.sleep(3 * TTL_MS);
    await (await cluster.add()).leave();
    assert.deepEqual(ledgerPaths(world), []);
    world.files.put('input/a', Buffer.from('a'));
    assert.deepEqual(await finish([survivor, await cluster.add()]), ['a']);
  }));

test('P-321: members of a fixed-size group that publish their first items concurrently create the ledger only once', () =>
  withGroup(
    { masters: 3, join: false, options: { failFast: true } },
    async ({ members }, world) => {
      await Promise.all(members.map((member, rank) => member.publish({ content: `${rank}` })));
      assert.deepEqual(world.files.pristineNames('shared/requests')?.toSorted(), [
        '1.json',
        '2.json',
      ]);
      assert.deepEqual(await finish(members), ['0', '1', '2']);
    },
  ));

test('P-321: publishing the first item makes the owner of every shard write its first transaction @mutants', () =>
  withGroup({}, async (cluster, world) => {
    await withRank(cluster, 1).publish({ content: 'a' });
    await cluster.sleep(TTL_MS);
    assert.equal(ledgerPaths(world).filter((path) => path.endsWith('/1.json')).length, SHARDS);
  }));

test('P-320: a master with a stale directory listing does not recreate compacted ledger files, and a ledger that lacks one shard is not treated as absent @mutants', () =>
  simulate({ seed: 1 }, async (world) => {
    const { directory, incarnation, random } = world.createMaster({ client: 0 }).ports;
    const epoch = 'e'.repeat(64);
    const job = await ensureJobRecord(directory, {
      epoch,
      incarnation,
      configuration: epoch,
      shards: 2,
      shardsOfNew: 2,
      defersLedger: true,
    });
    assert.equal(await lacksLedger(directory, job), true);
    await createShards({ directory, random }, job);
    await directory.retire(
      layout.segment(epoch, 0, `1-${incarnation}`),
      layout.segment(epoch, 0, 'retired'),
    );
    const stale = world.createMaster({ client: 0 }).ports;
    stale.directory.listFresh = () => [];
    await createShards(stale, job);
    assert.deepEqual(directory.listFresh(layout.shard(epoch, 0)), ['retired']);
    assert.deepEqual(directory.listFresh(layout.state(epoch)), ['job.json', 'ledger']);
    world.files.removeNow(`shared/${layout.shard(epoch, 1)}`);
    assert.equal(await lacksLedger(directory, job), false);
  }));

test('P-320: a ledger that has lost all its shards is not mistaken for one that was never created', () =>
  withGroup({}, async (cluster, world) => {
    await withRank(cluster, 0).publish({ content: 'a' });
    await cluster.sleep(1_000);
    for (const member of cluster.members) member.kill();
    const { ports } = world.createMaster({ client: 2 });
    const [epoch = ''] = ports.directory.listFresh(layout.epochs) ?? [];
    world.files.removeNow(`shared/${layout.ledger(epoch)}`);
    await cluster.sleep(1_000);
    assert.equal(await lacksLedger(ports.directory, await readJob(ports, epoch)), false);
  }));

test('P-321: a ledger that a group creates for its first item counts as existing only from that view onwards @mutants', () =>
  withGroup({}, async (cluster, world) => {
    await withRank(cluster, 0).publish({ content: 'a' });
    await cluster.sleep(1_000);
    const { ports } = world.createMaster({ client: 2 });
    const log = new RequestFollower();
    await log.begin(ports);
    const opener = createLedgerOpener(ports, log);
    assert.deepEqual(
      [1, 2, 3].map((view) => opener.isOpenIn(view)),
      [false, true, true],
    );
  }));

interface Fault {
  readonly strike: (victim: TestMember, cluster: TestCluster) => void;
  /** If true, the survivor publishes its item before the victim wakes up. */
  readonly isOvertaken?: boolean;
}

/**
 * Stalls the victim and hides the view that drops it, so that it continues to open the ledger when
 * it wakes up.
 */
const stall: Fault['strike'] = (victim, { world, members }) => {
  const { directory } = world?.masters[members.indexOf(victim)]?.ports ?? assert.fail();
  const list = directory.listFresh.bind(directory);
  directory.listFresh = (path) =>
    path === layout.views || path === layout.requests ? [] : list(path);
  victim.pause(4 * TTL_MS);
};

const FAULTS: Readonly<Record<string, Fault>> = {
  'is killed': { strike: (victim) => victim.kill() },
  'loses power': {
    strike: (victim, { world, members }) => world?.crashClient(members.indexOf(victim)),
  },
  'is stalled and dropped': { strike: stall },
  'is stalled and overtaken': { strike: stall, isOvertaken: true },
};

/**
 * Injects the fault before file change number `point`. Resolves to false if the member publishes
 * its item with fewer changes.
 */
const strikeAt = async (
  { strike, isOvertaken }: Fault,
  rank: number,
  point: number,
): Promise<boolean> => {
  let changes = 0;
  await withGroup({ seed: point }, async (cluster, world) => {
    const [victim, survivor] = [withRank(cluster, rank), withRank(cluster, 1 - rank)];
    const master = world.masters[cluster.members.indexOf(victim)] ?? assert.fail();
    const struck = deferred();
    world.faults.kills = ({ when, operation, process, path }) => {
      const isChange = when === 'before' && operation !== 'read' && operation !== 'list';
      const isOpening = /\/shard-|\/ledger\/|^requests/.test(path);
      if (process !== master.name || !isChange || !isOpening || changes++ !== point) return false;
      strike(victim, cluster);
      struck.resolve();
      return !master.alive;
    };
    let isConfirmed = false;
    const publishing = victim.publish({ content: 'first' }).then(
      () => (isConfirmed = true),
      () => false,
    );
    await Promise.race([struck.promise, publishing]);
    world.faults.kills = () => false;
    if (changes <= point) return;
    await cluster.sleep(3 * TTL_MS);
    assert.equal(survivor.size, 1);
    if (isOvertaken === true) await survivor.publish({ content: 'second' });
    await cluster.sleep(TTL_MS / 2);
    const records = (): string[] =>
      world.files.paths().filter((path) => /\/(ledger|requests)\/.*\.json$/.test(path));
    const before = records();
    await cluster.sleep(2 * TTL_MS);
    assert.deepEqual(records(), before, 'a dropped member writes nothing');
    await survivor.publish({ content: 'second' });
    const { directory } = world.createMaster({ client: 2 }).ports;
    await cluster.sleep(1_000);
    assert.deepEqual(auditDirectory({ directory, output: null }).findings, []);
    const ran = await finish([survivor]);
    assert.deepEqual(ran, isConfirmed || ran.length > 1 ? ['first', 'second'] : ['second']);
  });
  return changes > point;
};

for (const [name, fault] of Object.entries(FAULTS))
  for (const rank of [0, 1])
    test(`P-321: the group recovers if rank ${rank} ${name} at any step of creating the ledger for its first item${tagIf(name === 'is stalled and dropped', '@mutants')}`, async () => {
      let point = (2 * rank) % STRIDE;
      while (await strikeAt(fault, rank, point)) point += STRIDE;
      assert.ok(point > 3 * SHARDS, 'the sweep has passed the creation of the shards');
    });
