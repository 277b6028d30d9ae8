/**
 * Tests how the outcome of a collective gets from root to the other members, in a simulated
 * cluster.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Bulletins } from '../../src/coordinator/rpc/bulletins.ts';
import { MemberCallService } from '../../src/coordinator/rpc/index.ts';
import { startCluster, type TestMember } from '../../src/testing/index.ts';
import { SimulatedDirectory } from '../../src/testing/sim/directory.ts';

/**
 * A value that is too large for a member's register (state file), but too small to get its own
 * file.
 */
const MEDIUM = 'x'.repeat(20_000);

const start = async (t: TestContext, masters: number) => {
  const cluster = await startCluster({ masters, options: { memberTtlMs: 4_000 } });
  t.after(() => cluster.close());
  const { files } = cluster.world ?? assert.fail('the cluster is simulated');
  const all = <T>(part: (member: TestMember) => Promise<T>) =>
    Promise.all(cluster.members.map(part));
  const payloads = (): string[] =>
    (files.pristineNames('shared/payloads') ?? []).map((name) => `shared/payloads/${name}`);
  const calls = t.mock.method(MemberCallService.prototype, 'call').mock;
  return { cluster, files, all, payloads, calls };
};

test('P-315: root posts a single barrier result whose content does not depend on the group size', async (t) => {
  const posts = t.mock.method(Bulletins.prototype, 'post').mock;
  for (const size of [2, 5]) {
    const { all, calls } = await start(t, size);
    await all((member) => member.barrier());
    assert.equal(calls.callCount(), 0);
  }
  const [small, ...large] = posts.calls.map((call) => call.arguments);
  assert.deepEqual(large, [small]);
});

test('P-314: a large collective result is stored in one file, which root removes once all members have read it', async (t) => {
  const { cluster, all, payloads, calls } = await start(t, 3);
  const values = await all((member) => member.broadcast(member.rank === 0 ? MEDIUM : null));
  assert.deepEqual(values, [MEDIUM, MEDIUM, MEDIUM]);
  assert.equal(payloads().length, 1);
  assert.equal(calls.callCount(), 0);
  await cluster.sleep(2_000);
  assert.deepEqual(payloads(), []);
});

for (const fate of ['lives', 'dies'])
  test(`P-314: a slow member still gets a collective result when its file is damaged and root ${fate} @mutants`, async (t) => {
    const { cluster, files, payloads } = await start(t, 3);
    const [root, slow, quick] = cluster.members as [TestMember, TestMember, TestMember];
    const late = slow.broadcast(null);
    await cluster.sleep(500);
    slow.pause(1_000);
    await Promise.all([root.broadcast(MEDIUM), quick.broadcast(null)]);
    const path = payloads()[0] ?? assert.fail('the outcome has a file');
    files.put(path, Buffer.from(files.pristine(path) ?? []).fill('y', 10_000, 10_001));
    if (fate === 'dies') root.kill();
    assert.equal(await late, MEDIUM);
  });

test('P-314: a member gets a collective result whose file appears late, even if root leaves immediately @mutants', async (t) => {
  const { cluster } = await start(t, 2);
  const [root, slow] = cluster.members as [TestMember, TestMember];
  const visibleAtMs = cluster.now + 1_200;
  const read = Reflect.get(SimulatedDirectory.prototype, 'readFresh');
  t.mock.method(
    SimulatedDirectory.prototype,
    'readFresh',
    function (this: SimulatedDirectory, path: string, maxBytes: number) {
      const isHidden = path.startsWith('payloads/') && cluster.now < visibleAtMs;
      return isHidden ? null : read.call(this, path, maxBytes);
    },
  );
  const late = slow.broadcast(null);
  await cluster.sleep(500);
  slow.pause(400);
  await root.broadcast(MEDIUM);
  const [value] = await Promise.all([late, root.leave()]);
  assert.equal(value, MEDIUM);
});

test('P-314: members fall back to RPC calls if they cannot see a collective result posted by root', async (t) => {
  t.mock.method(Bulletins.prototype, 'read', () => null);
  const { all } = await start(t, 2);
  assert.deepEqual(await all((member) => member.allreduce(member.rank, Math.max)), [1, 1]);
});
