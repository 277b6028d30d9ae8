/** Tests the rules of named locks, one at a time, in a simulated cluster. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { deferred } from '../../src/base/async/queues.ts';
import type { HeldLock } from '../../src/library/client/locks.ts';
import { startCluster, type ClusterOptions, type TestMember } from '../../src/testing/index.ts';
import { startGc } from '../support/simulated-gc.ts';

const TTL_MS = 4_000;
/** Long enough for root to receive a request. */
const SETTLE_MS = 1_000;
const DEADLINE = { code: 'E_EXCHANGE', details: { reason: 'deadline' } };

const start = async (context: TestContext, more: Partial<ClusterOptions> = {}) => {
  const options = { memberTtlMs: TTL_MS, ...more.options };
  const cluster = await startCluster({ masters: 1, clients: 3, join: true, ...more, options });
  context.after(() => cluster.close());
  const root = cluster.members[0] ?? assert.fail();
  return { cluster, root, second: await cluster.add(), third: await cluster.add() };
};

const take = (member: TestMember, name: string, deadlineMs?: number): Promise<number> =>
  member.withLock(name, ({ token }) => token, { deadlineMs });

const hold = async (member: TestMember, name: string) => {
  const [entered, finished] = [deferred<HeldLock>(), deferred()];
  const ended = member.withLock(name, (lock) => {
    entered.resolve(lock);
    return finished.promise;
  });
  ended.catch(entered.reject);
  const release = (): Promise<void> => {
    finished.resolve();
    return ended;
  };
  return { ...(await entered.promise), release };
};

test('withLock with a deadline of 0 tries only once, and the lock is released when the callback ends', async (context) => {
  const { root, second, third } = await start(context);
  const held = await hold(second, 'a');
  for (const member of [root, second, third]) await assert.rejects(take(member, 'a', 0), DEADLINE);
  await take(third, 'b', 0);
  await held.release();
  const failure = new Error('from the block');
  await assert.rejects(
    third.withLock('a', () => Promise.reject(failure)),
    failure,
  );
  assert.ok((await take(root, 'a', 0)) > held.token);
});

test('withLock compares lock names exactly and rejects invalid arguments', async (context) => {
  const { root, second } = await start(context);
  for (const name of [
    'a',
    'A',
    'a/',
    './a',
    '../..',
    '__proto__',
    ' ',
    '\0\n',
    '🔒'.repeat(1024),
  ]) {
    await hold(root, name);
    await assert.rejects(take(second, name, 0), DEADLINE);
  }
  for (const name of ['', 'x'.repeat(1025), '\ud800', 7 as never])
    await assert.rejects(take(root, name), { code: 'E_USAGE' });
  for (const deadlineMs of [-1, NaN, 2 ** 31])
    await assert.rejects(take(root, 'b', deadlineMs), { code: 'E_USAGE' });
  for (const options of [{ ifAvailable: true }, 100, null])
    await assert.rejects(
      root.withLock('b', () => {}, options as never),
      { code: 'E_USAGE' },
    );
  await assert.rejects(root.withLock('b', {} as never), { code: 'E_USAGE' });
});

test('withLock rejects reentrant locking, but allows it from a task that outlives the callback', async (context) => {
  const { root, second } = await start(context);
  const over = deferred();
  const { later } = await root.withLock('a', async () => {
    await assert.rejects(
      root.withLock('b', () => take(root, 'a')),
      { code: 'E_USAGE' },
    );
    await assert.rejects(take(second, 'a', 0), DEADLINE);
    return { later: over.promise.then(() => take(root, 'a')) };
  });
  over.resolve();
  await later;
});

test('a cancelled or timed-out withLock leaves no lock held, even if it races with the grant', async (context) => {
  const { cluster, root, second, third } = await start(context);
  const held = await hold(root, 'a');
  await assert.rejects(take(second, 'a', SETTLE_MS), DEADLINE);
  await held.release();
  const outcomes = new Set<unknown>();
  for (let delayMs = 0; !outcomes.has('ran'); delayMs += 1) {
    const abort = new AbortController();
    const outcome = second.withLock('a', () => 'ran', { signal: abort.signal }).catch(String);
    await cluster.sleep(delayMs);
    abort.abort('cancelled');
    outcomes.add(await outcome);
    await take(third, 'a', TTL_MS);
  }
  assert.deepEqual([...outcomes], ['cancelled', 'ran']);
});

for (const end of ['kill', 'leave'] as const)
  test(`P-267: lock holders and the order of waiters are preserved across a join and the loss of root (${end}) @mutants`, async (context) => {
    const { cluster, root, second, third } = await start(context);
    const names = Array.from({ length: 60 }, (_, index) => `${index}`);
    const held = await Promise.all(names.map((name) => hold(third, name)));
    const order: number[] = [];
    const waits: Promise<unknown>[] = [];
    for (const [index, member] of [third, second, third, second].entries()) {
      waits.push(member.withLock('59', () => order.push(index)));
      await cluster.sleep(SETTLE_MS);
    }
    const fourth = await cluster.add();
    await root[end]();
    await Promise.all(names.map((name) => assert.rejects(take(fourth, name, 0), DEADLINE)));
    assert.equal(order.length, 0);
    await Promise.all([...held.map(({ release }) => release()), ...waits]);
    assert.deepEqual(order, [0, 1, 2, 3]);
  });

for (const who of ['root', 'second'] as const)
  test(`P-269: withLock rejects with E_EVICTED even if the callback ends before the eviction is noticed (${who}) @mutants`, async (context) => {
    const members = await start(context);
    const [early, late] = [await hold(members[who], 'a'), await hold(members[who], 'b')];
    members[who].pause(5 * TTL_MS);
    assert.ok((await take(members.third, 'a')) > early.token);
    await assert.rejects(early.release(), { code: 'E_EVICTED' });
    await members[who].ended;
    assert.ok(late.signal.aborted);
    await assert.rejects(late.release(), (error) => error === late.signal.reason);
  });

test('a departing member aborts its withLock callbacks before other members get the locks', async (context) => {
  const { second, third } = await start(context);
  const held = await hold(second, 'a');
  const waiting = assert.rejects(take(second, 'a'), { code: 'E_INTERRUPTED' });
  void second.leave();
  assert.ok(await third.withLock('a', () => held.signal.aborted));
  await assert.rejects(held.release(), { code: 'E_INTERRUPTED' });
  await waiting;
  await second.ended;
  await assert.rejects(take(second, 'a'), { code: 'E_INTERRUPTED' });
});

test('a departing member keeps its lock until the withLock callback has finished cleaning up', async (context) => {
  const { cluster, second, third } = await start(context);
  const held = await hold(second, 'a');
  const waiter = third.withLock('a', () => cluster.now);
  void second.leave();
  await cluster.sleep(4_000);
  const releasedAtMs = cluster.now;
  await assert.rejects(held.release(), { code: 'E_INTERRUPTED' });
  assert.ok((await waiter) >= releasedAtMs);
});

test('a stopping member can take locks until its items are done, and then aborts its withLock callbacks', async (context) => {
  const { cluster, root, second } = await start(context);
  await second.publish({ content: 'input' });
  const [item, last] = [await second.claim(), await hold(root, 'b')];
  void root.stop();
  await cluster.sleep(SETTLE_MS);
  assert.ok(last.signal.aborted);
  await take(second, 'a');
  await item?.complete({});
});

test("no member state files remain after a group takes over a dead member's lock and finishes", async (context) => {
  const { cluster, root, second, third } = await start(context);
  await hold(second, 'a');
  second.kill();
  await take(third, 'a');
  await Promise.all([root.leave(), third.leave()]);
  assert.deepEqual(cluster.world?.files.pristineNames(`shared/epochs/${root.epoch}/members`), []);
});

test('a failed lock proof aborts a running withLock callback', async (context) => {
  const { second } = await start(context, {
    options: { renewIntervalMs: 10_000 },
    faults: { locks: [{ mode: 'always-grant', fromMs: 20_000 }] },
  });
  const held = await hold(second, 'a');
  await second.ended;
  assert.ok(held.signal.aborted);
  await assert.rejects(held.release(), { code: 'E_CONTROL' });
});

test('a holder keeps its lock through an outage of five minutes', async (context) => {
  const { cluster, second, third } = await start(context, { options: { memberTtlMs: 30_000 } });
  const held = await hold(second, 'a');
  const waiter = third.withLock('a', () => cluster.now);
  for (const member of cluster.members) member.pause(300_000);
  await cluster.sleep(360_000);
  const releasedAtMs = cluster.now;
  await held.release();
  assert.ok((await waiter) >= releasedAtMs);
});

test('P-266: with --lock names, lock tokens keep increasing after all members are killed', async (context) => {
  const { cluster, second } = await start(context, { options: { lock: 'names' } });
  const { token } = await hold(second, 'a');
  for (const member of cluster.members) member.kill();
  assert.ok((await take(await cluster.add(), 'a', 0)) > token);
});

for (const stopsWallClock of [false, true])
  test(`P-268: a lone holder whose host slept learns of its eviction at the release (wall clock ${stopsWallClock ? 'stopped' : 'running'})`, async (context) => {
    const cluster = await startCluster({ masters: 1, clients: 2, join: true });
    context.after(() => cluster.close());
    const sleeper = cluster.members[0] ?? assert.fail();
    const first = await hold(sleeper, 'a');
    const wakesAtMs = cluster.now + 60_000;
    cluster.world?.suspendClient(0, 60_000, { stopsWallClock });
    const second = await hold(await cluster.add(), 'a');
    assert.ok(second.token > first.token && cluster.now < wakesAtMs);
    await cluster.sleep(wakesAtMs - cluster.now + 2_000);
    assert.equal(first.signal.aborted, !stopsWallClock);
    await assert.rejects(first.release(), { code: 'E_EVICTED' });
    await second.release();
  });

test('P-268: a replaced root grants itself no lock', async (context) => {
  const cluster = await startCluster({ masters: 1, clients: 2, join: true });
  context.after(() => cluster.close());
  const sleeper = cluster.members[0] ?? assert.fail();
  cluster.world?.suspendClient(0, 60_000, { stopsWallClock: true });
  const request = take(sleeper, 'a', 0);
  await Promise.all([assert.rejects(request, { code: 'E_EVICTED' }), cluster.add()]);
});

test('a holder whose host slept without being replaced keeps its lock', async (context) => {
  const cluster = await startCluster({ masters: 1, clients: 2, join: true });
  context.after(() => cluster.close());
  const held = await hold(cluster.members[0] ?? assert.fail(), 'a');
  cluster.world?.suspendClient(0, 600_000);
  await cluster.sleep(610_000);
  await held.release();
});

test('P-351: gc thins out the history beside a holder, which keeps its lock, and tokens keep rising', async (context) => {
  const cluster = await startCluster({ masters: 1, join: true, options: { memberTtlMs: TTL_MS } });
  context.after(() => cluster.close());
  const world = cluster.world ?? assert.fail();
  const held = await hold(cluster.members[0] ?? assert.fail(), 'a');
  let token = 0;
  for (let count = 0; count < 20; count += 1) {
    const visitor = await cluster.add();
    token = await take(visitor, 'b');
    await visitor.leave();
  }
  assert.equal((await startGc(world, { client: 0 }).exit).kind, 'returned');
  assert.equal(world.files.pristineNames('shared/views')?.length, 32 + 1);
  const newcomer = await cluster.add();
  await assert.rejects(take(newcomer, 'a', 0), DEADLINE);
  assert.ok((await take(newcomer, 'b')) > token);
  await held.release();
});
