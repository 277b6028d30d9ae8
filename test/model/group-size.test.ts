/**
 * Tests how a member's file operations scale with the size of its group, and how members discover
 * calls addressed to them. Uses a simulated cluster.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { HEARTBEAT_MS } from '../../src/base/records/timing.ts';
import { startCluster, type ClusterOptions, type TestMember } from '../../src/testing/index.ts';

/**
 * Long enough for the members to choose a write mode, and to stop polling the peers with which they
 * last exchanged messages.
 */
const SETTLE_MS = 8_000;

/** By default each member has a host of its own, and each file call takes half a millisecond. */
const start = async (t: TestContext, masters: number, more: Partial<ClusterOptions> = {}) => {
  const cluster = await startCluster({
    masters,
    clients: masters,
    faults: { synchronousMs: 0.5 },
    options: { renewIntervalMs: 0 },
    ...more,
  });
  t.after(() => cluster.close());
  const { faults, files } = cluster.world ?? assert.fail('the cluster is simulated');
  const { members } = cluster;
  const all = <T>(part: (member: TestMember) => Promise<T>) => Promise.all(members.map(part));
  const barrier = () => all((member) => member.barrier());
  const ring = () =>
    all(async (member) => {
      const world = member.communicator();
      const from = (world.rank + masters - 1) % masters;
      await Promise.all([world.send((world.rank + 1) % masters, 0, 0), world.receive({ from })]);
    });

  /** Returns each client's mean number of file calls per `action`, over `times` repetitions. */
  const callsOf = async (times: number, action: () => Promise<unknown>, kind?: string) => {
    const counts = members.map(() => 0);
    // The simulation calls `failure` for every file call, so wrapping it counts them.
    const failure = faults.failure.bind(faults);
    faults.failure = (...call) => {
      const [operation, client] = call;
      if ((kind ?? operation) === operation) counts[client] = (counts[client] ?? 0) + 1;
      return failure(...call);
    };
    for (let time = 0; time < times; time += 1) await action();
    faults.failure = failure;
    return counts.map((count) => count / times);
  };

  await barrier();
  await cluster.sleep(SETTLE_MS);
  return { cluster, files, members, all, barrier, ring, callsOf };
};

/** Returns the mean over all members except root. */
const meanOf = ([, ...others]: number[]): number =>
  others.reduce((sum, count) => sum + count, 0) / others.length;

for (const size of [4, 64])
  test(`P-305: file operations per member stay within fixed limits in a group of ${size}`, async (t) => {
    const { cluster, barrier, ring, callsOf } = await start(t, size);
    const second = () => cluster.sleep(1_000);
    const idle = meanOf(await callsOf(2, second));
    await callsOf(5, barrier);
    const barriers = await callsOf(4, barrier);
    await callsOf(2, ring);
    const rings = meanOf(await callsOf(4, ring));
    await cluster.sleep(SETTLE_MS);
    const idleAgain = meanOf(await callsOf(2, second));
    t.diagnostic(JSON.stringify({ idle, barrier: meanOf(barriers), rings, idleAgain }));
    assert.ok(idle <= 15, `${idle} calls in an idle second`);
    assert.ok(meanOf(barriers) <= 12, `${meanOf(barriers)} calls for a barrier`);
    // In each step of the ring, every member exchanges messages with its neighbours. Meanwhile,
    // root reads the state files of all members, and the others poll root and their two neighbours.
    assert.ok(rings <= 45, `${rings} calls for a step of a ring`);
    assert.ok(idleAgain <= 15, `${idleAgain} calls in an idle second after the ring`);
    // Continuing to poll a former neighbour would cost four reads per second.
    assert.ok(idleAgain < idle + 4, `${idleAgain} calls after the ring, and ${idle} before`);
  });

test('P-306: on a single host, members read a register only after it changes and miss no update', async (t) => {
  const { cluster, members, barrier, ring, callsOf } = await start(t, 8, {
    clients: 1,
    faults: {},
  });
  await ring();
  for (const step of [barrier, ring]) {
    const beganMs = cluster.now;
    const [reads = NaN] = await callsOf(20, step, 'read');
    // Root reads every member's writes, while the other members read only those of root and two
    // neighbours.
    const mostEach = step === barrier ? 4 : 12;
    assert.ok(reads / members.length <= mostEach, `${reads} reads`);
    assert.ok(cluster.now - beganMs < HEARTBEAT_MS, `20 steps took ${cluster.now - beganMs} ms`);
  }
});

const msToSend = async (from: TestMember, to: TestMember, now: () => number): Promise<number> => {
  const beganMs = now();
  await from.communicator().send(to.id, 0, 'first');
  return now() - beganMs;
};

test('P-305: the first message between two members arrives promptly, even while root is stalled @mutants', async (t) => {
  // The view must be large, because in a small one all members poll each other anyway while root is
  // silent.
  const { cluster, members } = await start(t, 18);
  const [root, caller, ...callees] = members as [TestMember, TestMember, ...TestMember[]];
  const send = (to: TestMember) => msToSend(caller, to, () => cluster.now);
  for (const callee of callees.slice(0, 5)) {
    const tookMs = await send(callee);
    assert.ok(tookMs < 3 * HEARTBEAT_MS, `${tookMs} ms through root`);
  }
  root.pause(15_000);
  for (const callee of callees.slice(5, 10)) {
    const tookMs = await send(callee);
    assert.ok(tookMs < 3_000, `${tookMs} ms while root is stopped`);
  }
});

test('P-305: a silent root does not make the members flood a slow server', async (t) => {
  const { cluster, members, callsOf } = await start(t, 18, { faults: { synchronousMs: 10 } });
  members[0]?.pause(15_000);
  await cluster.sleep(2_000);
  const reads = meanOf(await callsOf(5, () => cluster.sleep(1_000), 'read'));
  assert.ok(reads <= 20, `${reads} reads a second`);
});

test('P-290: a barrier among 16 members creates no files', async (t) => {
  const { barrier, callsOf } = await start(t, 16);
  assert.deepEqual(new Set(await callsOf(3, barrier, 'link')), new Set([0]));
});

test("P-305: members detect root's death after the member TTL", async (t) => {
  const memberTtlMs = 30_000;
  const { cluster, members } = await start(t, 5, { options: { memberTtlMs } });
  const [root, ...others] = members as [TestMember, ...TestMember[]];
  const killedMs = cluster.now;
  root.kill();
  await Promise.all(
    others.map((member) => assert.rejects(member.barrier(), /member 0 .* is gone/)),
  );
  assert.ok(cluster.now - killedMs < memberTtlMs + 1_000, `${cluster.now - killedMs} ms`);
});

test('P-308: messages queued for the same receiver are sent in batches and arrive in order', async (t) => {
  const { members, callsOf } = await start(t, 2);
  const [receiver, sender] = members.map((member) => member.communicator());
  assert.ok(receiver && sender);
  const numbers = Array.from({ length: 600 }, (_, index) => index);
  // Some messages are near the size limit for inline values, so that batches hit their byte limit
  // too.
  const messages = numbers.map((number) => ({
    number,
    text: 'x'.repeat(number < 20 ? 30_000 : 0),
  }));
  const burst = () => Promise.all(messages.map((message) => sender.send(0, 0, message)));
  const [, writes = NaN] = await callsOf(1, burst, 'register-write');
  assert.ok(writes < 30, `${writes} writes for ${messages.length} messages`);
  for (const message of messages) assert.deepEqual((await receiver.receive()).data, message);
  assert.equal(await receiver.probe(), null);
});

test('P-308: a message that times out waiting for a full inbox is never delivered, but later messages are @mutants', async (t) => {
  const { cluster, members } = await start(t, 2);
  const [receiver, sender] = members.map((member) => member.communicator());
  assert.ok(receiver && sender);
  const room = 1_024;
  let sent = 0;
  const numbers = Array.from({ length: room + 3 }, (_, index) => index);
  const sends = numbers.map((number) => sender.send(0, 0, number).then(() => (sent += 1)));
  const late = sender.send(0, 0, 'late', { deadlineMs: 3_000 });
  sends.push(sender.send(0, 0, 'last').then(() => 0));
  await assert.rejects(late, { details: { reason: 'deadline' } });
  await cluster.sleep(100);
  assert.equal(sent, room);
  for (const expected of [...numbers, 'last'])
    assert.equal((await receiver.receive()).data, expected);
  await Promise.all(sends);
});

test('a large message arrives intact even if its send timed out in transit @mutants', async (t) => {
  const { cluster, members } = await start(t, 2);
  const [receiver, sender] = members as [TestMember, TestMember];
  const value = Buffer.alloc(100_000, 7);
  await sender.communicator().send(0, 1, 'opens the session');
  receiver.pause(2_000);
  const sent = sender.communicator().send(0, 0, value, { deadlineMs: 500 });
  await assert.rejects(sent, { details: { reason: 'deadline' } });
  await cluster.sleep(3_000);
  assert.deepEqual((await receiver.communicator().receive({ tag: 0 })).data, value);
});

test('P-192: members that finish together exit without a view change', async (t) => {
  const { cluster, files, all } = await start(t, 8, { clients: 1 });
  const ends = await all(async (member) => {
    await cluster.sleep(100 * member.rank);
    return (await member.leave()).exitCode;
  });
  assert.deepEqual(new Set(ends), new Set([0]));
  assert.deepEqual(files.pristineNames('shared/views'), ['1.json']);
});
