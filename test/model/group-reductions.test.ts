/**
 * Tests P-307: rank 0 reduces large values on behalf of all members, and each gets the result that
 * its own reducer would produce.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Transfer } from '../../src/coordinator/wire/values/transfer.ts';
import { startCluster, type TestMember } from '../../src/testing/index.ts';

const SIZE = 4;
const large = (number: number): Float64Array => new Float64Array(9_000).fill(number);
const add = (left: Float64Array, right: Float64Array) =>
  left.map((each, at) => each + (right[at] ?? NaN));

const start = async (t: TestContext) => {
  const cluster = await startCluster({
    masters: SIZE,
    clients: 2,
    options: { memberTtlMs: 4_000 },
  });
  t.after(() => cluster.close());
  const { files } = cluster.world ?? assert.fail('the cluster is simulated');
  const all = <T>(part: (member: TestMember) => Promise<T>) =>
    Promise.all(cluster.members.map(part));
  const checkIntact = async (): Promise<void> => {
    await all((member) => member.barrier());
    await cluster.sleep(1_000);
    const names = files.pristineNames('shared/payloads') ?? [];
    assert.deepEqual(
      names.filter((name) => name.includes('.value')),
      [],
    );
  };
  return { cluster, all, checkIntact };
};

test('in allreduce, rank 0 reads all values and reduces them in rank order, and the others read its result', async (t) => {
  const { all, checkIntact } = await start(t);
  const { mock } = t.mock.method(Transfer.prototype, 'read');
  const results = await all((member) =>
    member.allreduce(large(member.rank + 1), (left, right) =>
      Float64Array.from(left, (each, at) => 10 * each + Math.abs(right[at] ?? NaN)),
    ),
  );
  assert.deepEqual(results, Array(SIZE).fill(large(1234)));
  assert.equal(mock.callCount(), 2 * SIZE - 1);
  await checkIntact();
});

test('a reducer that captures local state runs on every member with the original values', async (t) => {
  const { all, checkIntact } = await start(t);
  await all(async (member) => {
    const { rank } = member;
    const out = large(0);
    const intoOut = (left: Float64Array, right: Float64Array) => {
      left[0] = (left[0] ?? NaN) + (right[0] ?? NaN);
      out.set(left);
      return left;
    };
    await member.allreduce(large(1), intoOut);
    assert.equal(out[0], SIZE);
    const hidden = (): unknown => {
      try {
        return rank;
      } catch {
        return 0;
      }
    };
    assert.equal(await member.allreduce<unknown>(large(1), hidden), rank);
    const owner = {
      rank,
      reducer(): () => unknown {
        return () => this.rank;
      },
    };
    assert.equal(await member.allreduce<unknown>(large(1), owner.reducer()), rank);
  });
  await checkIntact();
});

test('a reducer that calls Math.random gives each member a different result', async (t) => {
  const { all } = await start(t);
  const drawn = await all((member) => member.allreduce<unknown>(large(1), () => Math.random()));
  assert.equal(new Set(drawn).size, SIZE);
});

const UNTRAVELLED: Record<string, () => unknown> = {
  'cannot be serialized': () => ({ method: Math.abs }),
  'serialization would alter': () => Object.assign(Object.create(null) as object, { a: 1 }),
  'is undefined': () => undefined,
};

for (const [what, make] of Object.entries(UNTRAVELLED))
  test(`allreduce gives every member a result that ${what}`, async (t) => {
    const { all, checkIntact } = await start(t);
    const results = await all((member) => member.allreduce<unknown>(large(1), make));
    assert.deepEqual(results, Array.from({ length: SIZE }, make));
    await checkIntact();
  });

test('a member that passes a different reducer to allreduce gets its own result', async (t) => {
  const { all, checkIntact } = await start(t);
  const last = (_: Float64Array, right: Float64Array) => right;
  const results = await all((member) =>
    member.allreduce(large(member.rank), member.rank === 2 ? last : add),
  );
  assert.deepEqual(results, [6, 6, 3, 6].map(large));
  await checkIntact();
});

test('an exception thrown by the reducer reaches every member and leaves the group usable', async (t) => {
  const { all, checkIntact } = await start(t);
  const fail = (): never => {
    throw new RangeError('no sum');
  };
  await all((member) => assert.rejects(member.allreduce(large(1), fail), RangeError));
  await checkIntact();
});

for (const fate of ['dies', 'stalls'])
  test(`allreduce completes for the other members if rank 0 ${fate} while reducing`, async (t) => {
    const { cluster } = await start(t);
    const [root] = cluster.members;
    // Only rank 0 copies a result, so this hook runs only there.
    t.mock.method(Transfer.prototype, 'copy', (result: unknown) => {
      if (fate === 'dies') root?.kill();
      else root?.pause(3_000);
      return result;
    });
    const options = { deadlineMs: fate === 'stalls' ? 2_000 : undefined };
    const sums = cluster.members.map((member) => member.allreduce(large(1), add, options));
    const beganMs = cluster.now;
    const [own, ...others] = sums;
    own?.catch(() => undefined);
    assert.deepEqual(await Promise.all(others), Array(SIZE - 1).fill(large(SIZE)));
    const tookMs = cluster.now - beganMs;
    assert.ok(
      tookMs > 1_000 && (fate === 'dies' || tookMs < 2_500),
      `they waited for ${tookMs} ms`,
    );
  });
