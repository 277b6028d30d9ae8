/**
 * Tests `map`, which distributes the calls of a function among the members of a group, in a
 * simulated cluster.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import {
  startCluster,
  type ClusterOptions,
  type TestCluster,
  type TestMember,
} from '../../src/testing/index.ts';
import { NO_FAULTS } from '../../src/testing/sim/index.ts';
import { seeds } from '../support/long.ts';

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const square = (x: number): number => x * x;

const start = async (t: TestContext, options: ClusterOptions): Promise<TestCluster> => {
  const cluster = await startCluster(options);
  t.after(() => cluster.close());
  return cluster;
};

const onAll = <T>(
  { members }: TestCluster,
  program: (member: TestMember, rank: number) => Promise<T>,
): Promise<T[]> => Promise.all(members.map(program));

/** Claims and completes items until the job ends, and resolves to their names. */
const claimAll = async (member: TestMember): Promise<(string | null)[]> => {
  const names: (string | null)[] = [];
  for await (const item of member) {
    names.push(item.name);
    await item.complete();
  }
  return names;
};

test('map distributes its calls, runs each once and returns all results in order on every member', async (t) => {
  const cluster = await start(t, { masters: 3, clients: 3 });
  const ran: number[][] = [[], [], []];
  const values = range(60).map((index) => (index % 5) - 2);
  const all = await onAll(cluster, (member, rank) =>
    member.map(values, async (value, index) => {
      ran[rank]?.push(index);
      await cluster.sleep(300);
      return `${index}: ${value}`;
    }),
  );
  for (const results of all)
    assert.deepEqual(
      results,
      values.map((value, index) => `${index}: ${value}`),
    );
  assert.deepEqual(
    ran.flat().toSorted((a, b) => a - b),
    range(60),
  );
  assert.ok(ran.every(({ length }) => length > 0));
});

test('map continues when a member dies, and a late joiner gets the results without recomputing them', async (t) => {
  for (const seed of seeds(2, 2, 0)) {
    const cluster = await start(t, { masters: 3, clients: 3, join: true, seed });
    const ran: number[] = [];
    const program = (member: TestMember): Promise<number[]> =>
      member.map(range(40), async (value) => {
        if (ran.push(value) === 10 + 15 * (seed % 2)) member.kill();
        await cluster.sleep(200);
        return square(value);
      });
    const ends = await Promise.allSettled(cluster.members.map(program));
    const results = ends.flatMap((end) => (end.status === 'fulfilled' ? [end.value] : []));
    assert.deepEqual(results, [range(40).map(square), range(40).map(square)]);
    assert.equal(ran.length, 41);
    assert.deepEqual(await program(await cluster.add()), range(40).map(square));
    assert.equal(ran.length, 41);
    await cluster.close();
  }
});

test('a map gets every result although hosts see new files late', async (t) => {
  for (const seed of seeds(2, 2, 0)) {
    const late = { probability: 0.5, minMs: 100, maxMs: 2_000 };
    const visibility = { ...NO_FAULTS.visibility, names: late, contents: late };
    const faults = { visibility };
    const cluster = await start(t, { masters: 3, clients: 3, seed, faults });
    let calls = 0;
    const resultOf = (value: number) => (value % 2 === 0 ? value : Float64Array.of(value));
    const all = await onAll(cluster, (member) =>
      member.map(range(20), (value) => ((calls += 1), resultOf(value))),
    );
    for (const results of all) assert.deepEqual(results, range(20).map(resultOf));
    assert.equal(calls, 20);
    await cluster.close();
  }
});

test('the concurrency option limits parallel map calls, regardless of the workers option', async (t) => {
  const cluster = await start(t, { masters: 1, options: { workers: 1 } });
  const [member] = cluster.members as [TestMember];
  for (const concurrency of [1, 4]) {
    let [running, most] = [0, 0];
    const call = async (): Promise<void> => {
      most = Math.max(most, (running += 1));
      await cluster.sleep(1_000);
      running -= 1;
    };
    await member.map(range(12), call, { concurrency });
    assert.equal(most, concurrency);
  }
});

test('map returns values unchanged and rejects those that would not survive serialization', async (t) => {
  const [member] = (await start(t, { masters: 1 })).members as [TestMember];
  const values = [undefined, null, -0, '', '\ud800\0{}', 'é'.repeat(50_000), Buffer.from('ab')];
  assert.deepEqual(await member.map(values, (value) => value), values);
  const numbers = [NaN, 'NaN', -Infinity, 1n, 1, { seed: 2n ** 64n + 1n }];
  assert.deepEqual(await member.map(numbers, (value) => value), numbers);
  assert.deepEqual(await member.map([], square), []);
  await assert.rejects(
    member.map([1, new Date()], (value) => value),
    { code: 'E_USAGE', message: /\[1\]: value is an instance of Date/ },
  );
  await assert.rejects(
    member.map([1], () => new Map()),
    { code: 'E_USAGE', message: /instance of Map/, index: 0 },
  );
  await assert.rejects(member.map([1], square, { concurrency: 0 }), { code: 'E_USAGE' });
});

test('a map callback cannot start another map', async (t) => {
  const cluster = await start(t, { masters: 1 });
  const [member] = cluster.members as [TestMember];
  const outer = member.map([1], async () => {
    await cluster.sleep(1);
    return member.map([2], square);
  });
  await assert.rejects(outer, /cannot start another map/);
});

test('sequential or concurrent maps with the same function and values keep their results separate', async (t) => {
  const cluster = await start(t, { masters: 2 });
  let calls = 0;
  const all = await onAll(cluster, async (member) => {
    const times = (factor: number): Promise<number[]> =>
      member.map([1, 2, 3], (value) => ((calls += 1), value * factor));
    return [await times(1), await times(2), ...(await Promise.all([times(3), times(4)]))];
  });
  const expected = [1, 2, 3, 4].map((factor) => [factor, 2 * factor, 3 * factor]);
  assert.deepEqual(all, [expected, expected]);
  assert.equal(calls, 12);
});

test('members that pass different values to map each get their own results', async (t) => {
  const cluster = await start(t, { masters: 2 });
  const all = await onAll(cluster, (member, rank) => member.map([1, 2 + rank, 5], square));
  assert.deepEqual(all, [
    [1, 4, 25],
    [1, 9, 25],
  ]);
});

test('map never consumes published items, and claim never returns map calls', async (t) => {
  const cluster = await start(t, { masters: 2, inputs: { a: 'one', b: 'two' } });
  const [mapping, claiming] = cluster.members as [TestMember, TestMember];
  const slowly = async (value: number): Promise<number> => {
    await cluster.sleep(500);
    return value;
  };
  assert.deepEqual(await mapping.map(range(3), slowly), range(3));
  const claimed = claimAll(claiming);
  await cluster.sleep(10_000);
  assert.deepEqual(await mapping.map(range(9), slowly), range(9));
  assert.deepEqual(await claimAll(mapping), []);
  assert.deepEqual(new Set(await claimed), new Set(['a', 'b']));
  assert.equal((await mapping.ended).exitCode, 0);
});

test('a pending map keeps the job open while the same member is claiming items', async (t) => {
  const cluster = await start(t, { masters: 1 });
  const [member] = cluster.members as [TestMember];
  const mapped = member.map(range(5), square);
  assert.deepEqual(await claimAll(member), []);
  assert.deepEqual(await mapped, range(5).map(square));
});

test('a map call that throws is retried', async (t) => {
  const [member] = (await start(t, { masters: 1 })).members as [TestMember];
  let attempts = 0;
  const results = await member.map([7], (value) => {
    if ((attempts += 1) < 3) throw new Error('not yet');
    return value;
  });
  assert.deepEqual(results, [7]);
});

test('a call that throws rejects the map with its error on every member, and a later map works', async (t) => {
  const cluster = await start(t, { masters: 3, clients: 3, options: { maxAttempts: 2 } });
  const attempts: number[] = [];
  const picky = (value: number): number => {
    if (value !== 40 && value !== 70) return value;
    attempts.push(value);
    throw Object.assign(new RangeError(`no ${value}\nplease`), { code: 'PICKY' });
  };
  await onAll(cluster, async (member, rank) => {
    // This member starts its map only after the call has failed its last attempt.
    if (rank === 2) await cluster.sleep(20_000);
    const values = range(10).map((index) => 10 * index);
    await assert.rejects(member.map(values, picky), {
      name: 'RangeError',
      message: 'no 40\nplease',
      code: 'PICKY',
      index: 4,
      stack: /at picky /,
    });
    assert.deepEqual(await member.map(range(10), square), range(10).map(square));
  });
  assert.deepEqual(
    attempts.filter((value) => value === 40),
    [40, 40],
  );
});

test("a call that times out rejects the map with an error that carries the call's index", async (t) => {
  const cluster = await start(t, { masters: 1, options: { timeoutMs: 1_000 } });
  const [member] = cluster.members as [TestMember];
  await assert.rejects(
    member.map([0, 1], (value) => (value === 0 ? value : new Promise(() => {}))),
    { index: 1, message: /failed for the value at index 1: exceeded its time/ },
  );
});

test('map rejects with E_INTERRUPTED and the reason when its member is stopped', async (t) => {
  const [member] = (await start(t, { masters: 1 })).members as [TestMember];
  await assert.rejects(
    member.map(range(10), () => void member.stop()),
    {
      code: 'E_INTERRUPTED',
      message: /^this program's map #1 did not finish \(stopped on request/,
    },
  );
});

test('an aborted map rejects on that member alone, and the others finish it', async (t) => {
  const cluster = await start(t, { masters: 2 });
  const stop = new AbortController();
  let calls = 0;
  const [first, second] = cluster.members.map((member, rank) =>
    member.map(
      range(20),
      async (value) => {
        if ((calls += 1) === 5) stop.abort(new Error('enough'));
        await cluster.sleep(100);
        return value;
      },
      rank === 0 ? { signal: stop.signal } : {},
    ),
  );
  await assert.rejects(first!, /enough/);
  assert.deepEqual(await second, range(20));
  assert.equal(calls, 20);
});

test('a call that is claimed while its map is aborted goes to another member', async (t) => {
  for (const delayMs of range(12)) {
    const cluster = await start(t, { masters: 2 });
    const stop = new AbortController();
    const [first, second] = cluster.members.map((member, rank) =>
      member.map(
        range(6),
        async (value) => {
          await cluster.sleep(rank === 0 ? 100 : 500);
          if (rank === 0) void cluster.sleep(delayMs).then(() => stop.abort(new Error('enough')));
          return value;
        },
        rank === 0 ? { signal: stop.signal } : {},
      ),
    );
    await assert.rejects(first!, /enough/);
    assert.deepEqual(
      await Promise.race([second, cluster.sleep(20_000)]),
      range(6),
      `${delayMs} ms`,
    );
    await cluster.close();
  }
});

test('leftover calls of an aborted map reach no later map or claim and do not keep the job open', async (t) => {
  const cluster = await start(t, { masters: 2 });
  let calls = 0;
  await onAll(cluster, async (member) => {
    const stop = new AbortController();
    const once = (): void => {
      calls += 1;
      stop.abort(new Error('enough'));
    };
    await assert.rejects(member.map(range(20), once, { signal: stop.signal }), /enough/);
    assert.deepEqual(await member.map(range(5), square), range(5).map(square));
    assert.deepEqual(await claimAll(member), []);
    assert.equal((await member.ended).error, null);
  });
  assert.equal(calls, 2);
});
