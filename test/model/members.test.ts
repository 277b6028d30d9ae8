/**
 * Tests the items, collectives and messages of members in a simulated cluster, under seeded random
 * faults.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster, FlockstepError } from '../../src/index.ts';
import { HEARTBEAT_MS } from '../../src/base/records/timing.ts';
import { startCluster, type TestCluster } from '../../src/testing/index.ts';
import { SeededRandom } from '../../src/testing/sim/index.ts';
import { drawFitFaults } from '../support/fit-faults.ts';
import { seeds } from '../support/long.ts';

const withCluster = async (
  options: Parameters<typeof startCluster>[0],
  body: (cluster: TestCluster) => Promise<void>,
): Promise<void> => {
  const cluster = await startCluster(options);
  try {
    await body(cluster);
  } finally {
    await cluster.close();
  }
};

const each = <T>(cluster: TestCluster, part: (member: Cluster) => Promise<T>): Promise<T[]> =>
  Promise.all(cluster.members.map(part));

const code = (expected: string, reason?: string) => (error: FlockstepError) => {
  assert.equal(error.code, expected, error.message);
  if (reason !== undefined) assert.equal(error.details['reason'], reason);
  return true;
};

/** The maximum number of file calls and timers during startup. The actual number is about 1 230. */
const START_EVENTS_MAX = 1_500;

test('eight simulated members start in less than one heartbeat interval', (context) =>
  withCluster({ masters: 8 }, async ({ world }) => {
    assert.ok(world !== null);
    const { events, virtualMs } = world.scheduler.statistics;
    context.diagnostic(`${events} events in ${Math.round(virtualMs)} virtual ms`);
    assert.ok(virtualMs < HEARTBEAT_MS, 'no step of the start waits for a heartbeat');
    assert.ok(events < START_EVENTS_MAX, `${events} events`);
  }));

test('members share the items, feed outputs back as new items and exit when no work is left', () =>
  withCluster(
    { masters: 3, inputs: { a: '1', b: '2', c: '3' }, options: { feedback: true }, clients: 3 },
    async (cluster) => {
      const [first] = cluster.members;
      assert.ok(first !== undefined);
      assert.equal((await first.publish({ name: 'd', content: '4' })).added, true);
      assert.equal((await first.publish({ name: 'e', content: '4' })).added, false);
      const seen: string[] = [];
      const done = await each(cluster, async (member) => {
        let count = 0;
        for await (const item of member) {
          const text = Buffer.from(await item.read()).toString();
          seen.push(text);
          if (text.length < 3) await item.write('child', `${text}0`);
          assert.equal(await item.complete({ stdout: text }), 'published');
          count += 1;
        }
        return count;
      });
      assert.deepEqual(
        seen.toSorted(),
        ['1', '2', '3', '4', '10', '20', '30', '40', '100', '200', '300', '400'].toSorted(),
      );
      assert.equal(
        done.reduce((sum, count) => sum + count),
        12,
      );
      const ends = await each(cluster, (member) => member.ended);
      assert.deepEqual(
        ends.map(({ exitCode }) => exitCode),
        [0, 0, 0],
      );
      assert.equal(await first.claim(), null);
    },
  ));

test('a claimed item can be released, failed or timed out, and cannot be completed afterwards', () =>
  withCluster(
    { masters: 1, inputs: { a: '1' }, options: { maxAttempts: 2, timeoutMs: 5_000 } },
    async ({ members: [member], sleep }) => {
      assert.ok(member !== undefined);
      const next = async () => {
        const item = await member.claim();
        assert.ok(item !== null);
        return item;
      };
      const first = await next();
      assert.equal(await first.release(), 'released');
      await assert.rejects(first.complete(), code('E_LEASE'));
      const second = await next();
      assert.equal(second.token, first.token + 1);
      assert.equal(await second.fail('not yet'), 'retried');
      const third = await next();
      await sleep(6_000);
      assert.ok(third.signal.aborted);
      await assert.rejects(third.complete(), code('E_LEASE'));
      assert.equal(await member.claim(), null);
      assert.equal((await member.ended).exitCode, 1);
    },
  ));

test('collectives give every member the same values in rank order, for small and large payloads', () =>
  withCluster({ masters: 5, clients: 2 }, async (cluster) => {
    const exchanged = await each(cluster, (member) => member.exchange({ rank: member.rank }));
    for (const payloads of exchanged)
      assert.deepEqual(
        payloads,
        [0, 1, 2, 3, 4].map((rank) => ({ rank })),
      );
    await each(cluster, (member) => member.barrier());
    assert.deepEqual(
      await each(cluster, (member) => member.broadcast(member.rank * 10, 3)),
      [30, 30, 30, 30, 30],
    );
    assert.deepEqual(await each(cluster, (member) => member.gather(member.rank, 1)), [
      null,
      [0, 1, 2, 3, 4],
      null,
      null,
      null,
    ]);
    // Concatenation is not commutative, so this checks that values are reduced in rank order.
    const joined = await each(cluster, (member) =>
      member.allreduce(`${member.rank}`, (left, right) => left + right),
    );
    assert.deepEqual(joined, Array(5).fill('01234'));
    const large = await each(cluster, (member) =>
      member.exchange<string>(`${member.rank}`.repeat(40_000)),
    );
    for (const payloads of large)
      assert.deepEqual(
        payloads.map((text) => [text.length, text[0]]),
        [0, 1, 2, 3, 4].map((rank) => [40_000, `${rank}`]),
      );
  }));

test('a failed collective reports its reason: timeout, mismatched operation or cancellation', () =>
  withCluster({ masters: 2 }, async ({ members: [first, second] }) => {
    assert.ok(first !== undefined && second !== undefined);
    await assert.rejects(first.barrier({ deadlineMs: 500 }), code('E_EXCHANGE', 'deadline'));
    await assert.rejects(second.barrier(), code('E_EXCHANGE', 'broken'));
    await Promise.all([first.recover(), second.recover()]);
    await Promise.all(
      [second.barrier(), first.exchange(1)].map((exchange) =>
        assert.rejects(exchange, code('E_EXCHANGE', 'mismatch')),
      ),
    );
    await Promise.all([first.recover(), second.recover()]);
    const reason = new Error('enough');
    const abort = new AbortController();
    const aborted = first.barrier({ signal: abort.signal });
    abort.abort(reason);
    await assert.rejects(aborted, (error) => error === reason);
    await assert.rejects(first.claim({ signal: abort.signal }), (error) => error === reason);
    const waiting = new AbortController();
    const claim = first.claim({ signal: waiting.signal });
    waiting.abort(reason);
    await assert.rejects(claim, (error) => error === reason);
    // The cancelled claim must not take the next item.
    await second.publish({ name: 'late', content: 'late' });
    const item = await second.claim();
    assert.equal(item?.name, 'late');
    await item.complete();
  }));

test("members can call each other's procedures", async () => {
  const asked: string[] = [];
  await withCluster(
    {
      masters: 2,
      memberOf: (rank) => ({
        procedures: {
          greet: {
            effect: 'none',
            run: (args, from) => {
              asked.push(from);
              if ('no' in args) throw new Error('not you');
              return { hello: (args as { name: string }).name, by: rank };
            },
          },
        },
      }),
    },
    async ({ members: [first] }) => {
      assert.ok(first !== undefined);
      assert.deepEqual(await first.call(1, 'greet', { name: 'a' }), {
        kind: 'replied',
        ok: true,
        result: { hello: 'a', by: 1 },
      });
      const no = await first.call(0, 'greet', { no: 1 });
      assert.ok(no.kind === 'replied' && !no.ok && no.text === 'not you');
      const absent = await first.call(1, 'absent', {});
      assert.ok(absent.kind === 'replied' && !absent.ok && absent.status === 'OP_ILLEGAL');
      const abort = new AbortController();
      abort.abort();
      const late = await first.call(1, 'greet', {}, { signal: abort.signal });
      assert.notEqual(late.kind, 'replied');
      assert.deepEqual(asked, ['rank-0', 'rank-0']);
    },
  );
});

test('when a member is killed, operations that wait for it fail and its item is reassigned', () =>
  withCluster(
    { masters: 3, options: { memberTtlMs: 4_000 }, inputs: { a: 'a' } },
    async ({ members: [first, second, third] }) => {
      assert.ok(first !== undefined && second !== undefined && third !== undefined);
      const held = await third.claim();
      assert.ok(held !== null);
      const old = first.communicator();
      const barriers = [first.barrier(), second.barrier()].map((barrier) =>
        assert.rejects(barrier, code('E_EXCHANGE', 'view')),
      );
      const again = first.claim();
      third.kill();
      await assert.rejects(third.ended, code('E_CONTROL'));
      await assert.rejects(held.complete(), code('E_LEASE'));
      await Promise.all(barriers);
      const item = await again;
      assert.deepEqual([item?.id, item?.token], [held.id, held.token + 1]);
      assert.deepEqual([first.size, first.view, second.view], [2, 2, 2]);
      await assert.rejects(old.send(2, 0, 0), code('E_EXCHANGE', 'view'));
      const sums = await Promise.all(
        [first, second].map((member) => member.allreduce(1, (a, b) => a + b)),
      );
      assert.deepEqual(sums, [2, 2]);
      await first.communicator().send(second.rank, 1, 'here');
      assert.equal((await second.communicator().receive()).data, 'here');
      await item?.complete();
    },
  ));

test('members join and leave, and a pause shorter than the TTL has no effect', () =>
  withCluster({ masters: 1, join: true, options: { memberTtlMs: 4_000 } }, async (cluster) => {
    const [first] = cluster.members;
    assert.ok(first !== undefined);
    first.hold(true);
    const second = await cluster.add();
    assert.deepEqual([second.size, second.rank], [2, 1]);
    second.pause(1_000);
    await Promise.all([first.barrier(), second.barrier()]);
    await first.publish({ name: 'late', content: 'late' });
    const item = await second.claim();
    const left = second.leave();
    assert.equal(await item?.complete(), 'published');
    assert.equal((await left).exitCode, 0);
    assert.equal(await second.claim(), null);
    while (first.view < 3) await cluster.sleep(100);
    await assert.rejects(first.barrier(), code('E_EXCHANGE', 'view'));
    await first.barrier();
    first.hold(false);
    assert.equal((await first.ended).exitCode, 0);
  }));

interface Sent {
  readonly from: number;
  readonly tag: number;
  readonly index: number;
}

/**
 * Makes every member send messages to every member concurrently. Returns the messages of each rank,
 * in the order received.
 */
const talk = async (seed: number): Promise<Map<number, Sent[]>> => {
  const masters = 2 + (seed % 3);
  const count = 6;
  const received = new Map<number, Sent[]>();
  await withCluster(
    {
      masters,
      clients: masters,
      seed,
      faults: drawFitFaults(seed, { visibilityMsMax: 80, budget: 6 }),
    },
    async (cluster) => {
      await each(cluster, async (member) => {
        const random = new SeededRandom(`${seed} ${member.rank}`);
        const communicator = member.communicator();
        const sending = Array.from({ length: masters }, (_, to) => to).flatMap((to) =>
          Array.from({ length: count }, (__, index) => {
            const tag = random.below(2);
            // Large messages take a slower path, which gives later small messages a chance to
            // overtake them.
            const padding = 'x'.repeat(random.chance(0.3) ? 20_000 : 0);
            return communicator.send(to, tag, { from: member.rank, tag, index, padding });
          }),
        );
        const own: Sent[] = [];
        received.set(member.rank, own);
        for (let taken = 0; taken < masters * count; taken += 1) {
          const wanted = random.chance(0.3) ? await communicator.probe() : null;
          const filter = wanted === null ? {} : { from: wanted.from, tag: wanted.tag };
          own.push((await communicator.receive(filter)).data as Sent);
        }
        await Promise.all(sending);
        assert.equal(await communicator.probe(), null);
      });
    },
  );
  return received;
};

/** Asserts that every message arrived exactly once, and in order for each sender and tag. */
const judge = (received: Map<number, Sent[]>, count: number): void => {
  for (const [rank, messages] of received) {
    const keys = messages.map(({ from, index }) => `${from}.${index}`);
    assert.equal(new Set(keys).size, received.size * count, `rank ${rank}: each once`);
    for (const from of received.keys())
      for (const tag of [0, 1]) {
        const indexes = messages
          .filter((message) => message.from === from && message.tag === tag)
          .map(({ index }) => index);
        assert.deepEqual(
          indexes,
          indexes.toSorted((a, b) => a - b),
          `rank ${rank} from ${from}`,
        );
      }
  }
};

test('messages from one sender arrive exactly once and in order despite file system delays', async () => {
  for (const seed of seeds(3, 200)) judge(await talk(seed), 6);
  assert.deepEqual(await talk(3), await talk(3), 'one seed is one run');
});

test('an inbox is bounded, and a sender blocks while it is full', () =>
  withCluster({ masters: 2 }, async ({ members: [first, second], sleep }) => {
    assert.ok(first !== undefined && second !== undefined);
    const from = first.communicator();
    const to = second.communicator();
    // An inbox of 8 MiB holds 278 of these messages.
    const data = 'x'.repeat(30_000);
    let sent = 0;
    const sending = (async () => {
      for (let index = 0; index < 290; index += 1) {
        await from.send(1, 0, { index, data });
        sent += 1;
      }
    })();
    let before = -1;
    while (sent !== before) {
      before = sent;
      await sleep(3_000);
    }
    assert.ok(sent > 270 && sent < 290, `${sent}`);
    await assert.rejects(from.send(1, 0, 'more', { deadlineMs: 3_000 }), code('E_EXCHANGE'));
    for (let index = 0; index < 290; index += 1) {
      const message = await to.receive({ from: 0 });
      assert.equal((message.data as { index: number }).index, index);
    }
    await sending;
    const bytes = Uint8Array.of(0, 255, 10);
    await from.send(1, 9, bytes);
    assert.deepEqual((await to.receive({ tag: 9 })).data, bytes);
  }));

for (const lost of [0, 2])
  test(`when member ${lost} dies, the others already see the new group size when their operations fail`, () =>
    withCluster(
      { masters: 3, clients: 3, seed: 1, options: { memberTtlMs: 4000 } },
      async (cluster) => {
        await each(cluster, (member) => member.barrier());
        cluster.members[lost]?.kill();
        const failures = cluster.members
          .toSpliced(lost, 1)
          .flatMap((member) =>
            [
              member.barrier(),
              member.communicator().send(lost, 0, 'x'),
              member.communicator().receive({}, { deadlineMs: 600_000 }),
            ].map((operation) =>
              operation.catch((error: FlockstepError) => [error.details['reason'], member.size]),
            ),
          );
        for (const failure of await Promise.all(failures)) assert.deepEqual(failure, ['view', 2]);
      },
    ));

test('a call fails and leaves the stored state unchanged if the new state cannot be stored as JSON', () => {
  const keep = {
    effect: 'journal',
    initialState: 0,
    decide: (result: unknown, effect: object) =>
      ({ outcome: { ok: true, result }, effect }) as const,
    reduce: (_: unknown, effect: unknown) => effect,
  } as const;
  return withCluster(
    { masters: 1, memberOf: () => ({ procedures: { keep } }) },
    async ({ members: [member] }) => {
      assert.ok(member !== undefined);
      for (const least of [Infinity, NaN, 1n])
        assert.match(
          JSON.stringify(await member.call(0, 'keep', { least })),
          /SERVERFAULT.*stored as JSON.*state\.least cannot be a typed array/,
        );
      assert.deepEqual(await member.call(0, 'keep', {}), { kind: 'replied', ok: true, result: 0 });
    },
  );
});

test('broadcast rejects values that JSON cannot represent, and an item stays claimed if complete() rejects its oversized output', () =>
  withCluster({ masters: 1, inputs: { a: '1' } }, async ({ members: [member] }) => {
    assert.ok(member !== undefined);
    for (const value of [new Date(0), [new Set()], new Map([[1, 2]])])
      await assert.rejects(member.broadcast(value), code('E_USAGE'));
    assert.equal(await member.broadcast(2 ** 60), 2 ** 60);
    const item = await member.claim();
    assert.ok(item !== null);
    await assert.rejects(item.complete({ stdout: 'y'.repeat(2 ** 20 + 1) }), code('E_USAGE'));
    assert.equal(await item.complete({ stdout: 'y'.repeat(200_000) }), 'published');
  }));
