/**
 * Tests the simulated cluster's deadlock detector: operations that can never complete must fail the
 * test, while slow ones must not.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { startCluster, type TestCluster, type TestMember } from '../../src/testing/index.ts';

/** The detector waits for twice the longest of these timeouts, and for 2 s of real time. */
const options = {
  memberTtlMs: 4_000,
  joinTimeoutMs: 15_000,
  clusterTimeoutMs: 15_000,
  renewIntervalMs: 15_000,
  shutdownGraceMs: 15_000,
};
const REAL_MS = 2_500;

test('a deadlock fails all pending operations and reports what each member is waiting for', async () => {
  const cluster = await startCluster({ masters: 3, options });
  const [first, second, third] = cluster.members;
  assert.ok(first && second && third);
  const flood = async (): Promise<void> => {
    for (;;) await second.communicator().send(2, 3, 'x'.repeat(30_000));
  };
  const expected = new RegExp(
    'deadlock: member 0 waits in broadcast with root 1; ' +
      'member 1 waits in receive from 0 with tag 7, send to 2 with tag 3; member 2 is idle, with no operation in progress',
  );
  const operations = [
    first.broadcast(null, 1),
    second.communicator().receive({ from: 0, tag: 7 }),
    flood(),
  ];
  await Promise.all(operations.map((operation) => assert.rejects(operation, expected)));
  await assert.rejects(first.barrier(), expected, 'a program that tries again ends too');
  await cluster.close();
});

test('a deadlock is reported if one member never calls recover', async () => {
  const cluster = await startCluster({ masters: 2, options });
  const expected = /member 0 waits in recover; member 1 is idle, with no operation in progress/;
  await assert.rejects(async () => cluster.members[0]?.recover(), expected);
  await cluster.close();
});

test('a deadlock error lists the locks that each member holds and waits for', async () => {
  const cluster = await startCluster({ masters: 2, options });
  const expected = /member 0 holds lock "0" and waits in lock "1"; member 1 holds lock "1" and/;
  const programs = cluster.members.map(async (member, rank) => {
    await member.withLock('released', () => {});
    await member.withLock(`${rank}`, async () => {
      await member.barrier();
      await member.withLock(`${1 - rank}`, () => {});
    });
  });
  await Promise.all(programs.map((program) => assert.rejects(program, expected)));
  await cluster.close();
});

type Delay = (cluster: TestCluster, other: TestMember) => Promise<unknown>;

/** Far more virtual time than a machine can simulate during the detector's real-time wait. */
const LONG_MS = 10_000_000;

/**
 * Limits a wait to `REAL_MS` of real time, using a timer that Node does not list as an active
 * resource.
 */
const atMost = (waited: Promise<unknown>): Promise<unknown> =>
  Promise.race([waited.catch(() => undefined), setTimeout(REAL_MS, null, { ref: false })]);

const DELAYS: Readonly<Record<string, Delay>> = {
  'a sleep': (cluster) => atMost(cluster.sleep(LONG_MS)),
  'a deadline': (_, other) => atMost(other.communicator().receive({}, { deadlineMs: LONG_MS })),
  'an abort signal': (_, other) =>
    assert.rejects(other.communicator().receive({}, { signal: AbortSignal.timeout(REAL_MS) })),
};

for (const [name, delay] of Object.entries(DELAYS))
  test(`a member waiting for ${name} is not reported as deadlocked`, async () => {
    const cluster = await startCluster({ masters: 2, options });
    const [first, second] = cluster.members;
    assert.ok(first && second);
    await Promise.all([first.barrier(), delay(cluster, second).then(() => second.barrier())]);
    await cluster.close();
  });

test('the test cluster warns of a deadlock instead of failing if a real timer could still unblock a member', async (context) => {
  const timer = setInterval(() => {}, LONG_MS);
  context.after(() => clearInterval(timer));
  const cluster = await startCluster({ masters: 2, options });
  const [first, second] = cluster.members;
  assert.ok(first && second);
  const barrier = first.barrier();
  const [warning] = await once(process, 'warning');
  assert.match(String(warning), /^DeadlockWarning: .*member 0 waits in barrier.*Timeout/);
  await Promise.all([barrier, second.barrier()]);
  await cluster.close();
});

test("the result type of a test cluster's call() is inferred from the procedure definition", async () => {
  const square = { effect: 'none', run: ({ x }: { x: number }) => x * x } as const;
  const cluster = await startCluster({ masters: 1, memberOf: () => ({ procedures: { square } }) });
  const answer = await cluster.members[0]?.call(0, 'square', { x: 7 });
  await cluster.close();
  assert.ok(answer?.kind === 'replied' && answer.ok);
  assert.equal(answer.result + 1, 50);
});

test('an operation fails after the last member has left', async () => {
  const cluster = await startCluster({ masters: 1 });
  await cluster.members[0]?.leave();
  await assert.rejects(async () => cluster.members[0]?.barrier(), { code: 'E_CONTROL' });
  await cluster.close();
});
