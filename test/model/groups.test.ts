/** Tests the protocol rules for groups, with one simulated scenario for each rule. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { CallResult, Cluster, Procedures } from '../../src/index.ts';
import { deferred } from '../../src/base/async/queues.ts';
import { startCluster, type ClusterOptions, type TestMember } from '../../src/testing/index.ts';

const TTL_MS = 4_000;
const add = (left: number, right: number): number => left + right;
const failure = (reason: string) => ({ code: 'E_EXCHANGE', details: { reason } });

const start = async (context: TestContext, masters: number, more: Partial<ClusterOptions> = {}) => {
  const options = { memberTtlMs: TTL_MS };
  const cluster = await startCluster({ masters, clients: 2, options, ...more });
  context.after(() => cluster.close());
  const { world } = cluster;
  assert.ok(world !== null);
  const [a, b, c, d] = cluster.members as [TestMember, TestMember, TestMember, TestMember];
  const valueFiles = (): string[] =>
    (world.files.pristineNames('shared/payloads') ?? []).filter((name) => name.includes('.value'));
  return { cluster, world, a, b, c, d, valueFiles };
};

const all = <T>(members: readonly Cluster[], part: (member: Cluster) => Promise<T>): Promise<T[]> =>
  Promise.all(members.map(part));

const resultOf = <T>(answer: CallResult<T>): T => {
  assert.ok(answer.kind === 'replied' && answer.ok, JSON.stringify(answer));
  return answer.result;
};

test("a member's death between collectives fails the next one, and recover reports who died", async (context) => {
  const { cluster, a, b, c } = await start(context, 3);
  assert.deepEqual(await all([a, b, c], (each) => each.allreduce(each.rank, Math.max)), [2, 2, 2]);
  a.kill();
  await cluster.sleep(3 * TTL_MS);
  await all([b, c], (each) => assert.rejects(each.allreduce(1, add), failure('view')));
  const [first, second] = await all([b, c], (each) => each.recover());
  const gone = [{ id: a.id, rank: 0, host: first?.gone[0]?.host }];
  assert.deepEqual(first, { rank: 0, size: 2, members: [b.id, c.id], gone, joined: [] });
  assert.deepEqual(second, { ...first, rank: 1 });
  assert.deepEqual(await all([b, c], (each) => each.allreduce(1, add)), [2, 2]);
});

test('all concurrent collectives fail after a member dies', async (context) => {
  const { cluster, a, b, c } = await start(context, 3);
  c.kill();
  await cluster.sleep(3 * TTL_MS);
  const large = new Float64Array(10_000);
  await all([a, b], (each) =>
    Promise.all(
      [each.barrier(), each.exchange(large)].map((one) => assert.rejects(one, failure('view'))),
    ),
  );
});

test('a new member interrupts collectives only if the group has already run one', async (context) => {
  const { cluster, a } = await start(context, 1, { join: true });
  const b = await cluster.add();
  assert.deepEqual(await all([a, b], (each) => each.allreduce(1, add)), [2, 2]);
  const late = await cluster.add();
  const refused = assert.rejects(late.barrier(), failure('broken'));
  await all([a, b], (each) => assert.rejects(each.barrier(), failure('view')));
  const recoveries = await all([a, b, late], async (each) => {
    if (each === late) await refused;
    return each.recover();
  });
  assert.deepEqual(
    recoveries.map(({ joined }) => joined),
    [[late.id], [late.id], [late.id]],
  );
});

test('collectives stay usable if all members pass an unsupported value, but not if just one member does', async (context) => {
  const { a, b } = await start(context, 2);
  await all([a, b], (each) => assert.rejects(each.exchange(new Date()), { code: 'E_USAGE' }));
  assert.deepEqual(await all([a, b], (each) => each.allreduce(1, add)), [2, 2]);
  await assert.rejects(a.exchange(new Map()), { code: 'E_USAGE' });
  await assert.rejects(b.exchange(1), {
    ...failure('broken'),
    message: /member 0 .* is an instance of Map/,
  });
  await all([a, b], (each) => assert.rejects(each.exchange(2), failure('broken')));
});

test('the other members can retry a collective after the member that made it fail leaves', async (context) => {
  const { a, b, c } = await start(context, 3);
  await assert.rejects(c.exchange(new Map()), { code: 'E_USAGE' });
  void c.leave();
  await all([a, b], (each) => assert.rejects(each.exchange(1), failure('view')));
  assert.deepEqual(await all([a, b], (each) => each.allreduce(1, add)), [2, 2]);
});

test('broadcast fails if members specify different roots, and scatter fails with too few values', async (context) => {
  const { a, b } = await start(context, 2);
  await all([a, b], (each) =>
    assert.rejects(each.broadcast(1, 1 - each.rank), failure('mismatch')),
  );
  await all([a, b], (each) => each.recover());
  await assert.rejects(a.scatter([1]), { code: 'E_USAGE', message: /each of the 2 members/ });
  await assert.rejects(b.scatter(null), failure('broken'));
});

test('every group operation delivers large values and leaves no files behind', async (context) => {
  const large = (seed: number) => ({ seed, numbers: new Float64Array(9_000).fill(seed) });
  const procedures = { echo: { effect: 'none', run: (args: object) => args } } as const;
  const { cluster, a, b, c, valueFiles } = await start(context, 3, {
    memberOf: () => ({ procedures }),
  });
  const values = [0, 1, 2].map(large);
  await all([a, b, c], async (each) => {
    const own = large(each.rank);
    assert.deepEqual(await each.exchange(own), values);
    assert.deepEqual(await each.broadcast(own, 1), values[1]);
    assert.deepEqual(await each.gather(own, 2), each === c ? values : null);
    assert.deepEqual(await each.scatter(each === b ? values : null, 1), own);
    assert.deepEqual(resultOf(await each.call((each.rank + 1) % 3, 'echo', own)), own);
    for (const data of [own, Buffer.alloc(3, 7), Buffer.alloc(70_000, 7), new Uint8Array(70_000)]) {
      await each.communicator().send(each.id, 0, data);
      assert.deepEqual((await each.communicator().receive()).data, data);
    }
  });
  await cluster.sleep(1_000);
  assert.deepEqual(valueFiles(), []);
});

test('a group operation copies the value passed to it, so the program may modify the value immediately', async (context) => {
  const { a } = await start(context, 1);
  const numbers = new Float64Array(9_000);
  const exchanged = a.exchange<Float64Array>(numbers);
  numbers.fill(1);
  assert.deepEqual(await exchanged, [new Float64Array(9_000)]);
  const sent = { numbers };
  const broadcast = a.broadcast(sent);
  numbers.fill(2);
  assert.deepEqual(await broadcast, { numbers: new Float64Array(9_000).fill(1) });
});

for (const damage of ['changed', 'cut short', 'removed'])
  test(`a broadcast fails if its payload file is ${damage}, and recover then reports a mismatch @mutants`, async (context) => {
    const { cluster, world, a, b, valueFiles } = await start(context, 2);
    const sent = a.broadcast(new Uint8Array(50_000));
    await cluster.sleep(500);
    const path = `shared/payloads/${valueFiles()[0]}`;
    const bytes = Buffer.from(world.files.pristine(path) ?? []);
    if (damage === 'removed') world.files.removeNow(path);
    else
      world.files.put(path, damage === 'changed' ? bytes.fill(1, 40_000) : bytes.subarray(0, -1));
    await assert.rejects(b.broadcast(null), { code: 'E_RECORD' });
    await sent;
    await assert.rejects(a.barrier(), failure('broken'));
    await all([a, b], (each) => assert.rejects(each.recover(), failure('mismatch')));
    await all([a, b], (each) => each.recover());
    await all([a, b], (each) => each.barrier());
  });

test('a communicator keeps its ranks and messages when others leave', async (context) => {
  const { cluster, a, b, c, d } = await start(context, 4);
  const [root, last] = [a.communicator(), d.communicator()];
  await b.communicator().send(0, 7, 'of 1');
  const waiting = root.receive({ tag: 8 });
  await b.leave();
  await cluster.sleep(1_000);
  await last.send(0, 8, 'of 3');
  assert.deepEqual(await waiting, { from: 3, tag: 8, data: 'of 3' });
  assert.equal((await a.communicator().probe())?.from, 1);
  assert.deepEqual(await root.receive({ from: 1 }), { from: 1, tag: 7, data: 'of 1' });
  await assert.rejects(root.receive({ from: 1 }), failure('view'));
  const fromAnybody = assert.rejects(root.receive(), {
    ...failure('view'),
    message: /new communicator/,
  });
  const fromLast = root.receive({ from: d.id });
  await c[Symbol.asyncDispose]();
  await fromAnybody;
  await last.send(0, 9, 'again');
  assert.equal((await fromLast).data, 'again');
});

test('a receive fails when its sender calls recover(), and messages sent before the recovery stay on the old communicator @mutants', async (context) => {
  const { a, b, c, d } = await start(context, 4);
  const [middle, last] = [c.communicator(), d.communicator()];
  await last.send(2, 0, 'border of the failed round');
  const waiting = [b, c, d].map(async (each) => {
    const left = each.communicator().receive({ from: each.rank - 1 });
    await assert.rejects(left, failure(each === b ? 'view' : 'broken'));
    await each.recover();
    if (each === d) await d.communicator().send(c.id, 0, 'border of the repeated round');
  });
  a.kill();
  await Promise.all(waiting);
  const message = await c.communicator().receive({ from: d.rank });
  assert.deepEqual([message.data, message.sender], ['border of the repeated round', d.id]);
  assert.equal((await middle.receive({ from: 3 })).data, 'border of the failed round');
});

test("a call survives an unrelated member's death, and a rank is never silently redirected to another member", async (context) => {
  const gate = deferred();
  let runs = 0;
  const memberOf = (rank: number): { procedures: Procedures } => ({
    procedures: {
      getRank: { effect: 'none', run: () => rank },
      take: { effect: 'outside', run: () => gate.promise.then(() => (runs += 1)) },
    },
  });
  const { cluster, a, b, c, d } = await start(context, 4, { memberOf });
  const answer = d.call(2, 'take', {});
  await cluster.sleep(500);
  a.kill();
  await cluster.sleep(3 * TTL_MS);
  gate.resolve();
  assert.deepEqual([resultOf(await answer), runs], [1, 1]);
  assert.equal(resultOf(await d.call(c.id, 'getRank', {})), 2);
  const refusals = await Promise.all([0, 1].map((rank) => d.call(rank, 'getRank', {})));
  for (const each of refusals) assert.ok(each.kind === 'refused' && each.status === 'VIEW');
  assert.equal(resultOf(await d.call(b.rank, 'getRank', {})), 1);
});

test('a procedure that throws is not retried, and one that times out is retried only if it has no side effects', async (context) => {
  const runs: string[] = [];
  const hang = (name: string) => () => new Promise(() => runs.push(name));
  const procedures: Procedures = {
    fail: {
      effect: 'none',
      run: () => {
        runs.push('fail');
        throw new Error('no such key');
      },
    },
    read: { effect: 'none', deadlineMs: 100, run: hang('read') },
    act: { effect: 'outside', deadlineMs: 100, run: hang('act') },
  };
  const { a } = await start(context, 2, { memberOf: () => ({ procedures }) });
  const thrown = { kind: 'replied', ok: false, status: 'SERVERFAULT', result: null };
  assert.deepEqual(await a.call(1, 'fail', {}), { ...thrown, text: 'no such key' });
  assert.deepEqual(await a.call(1, 'read', {}), {
    ...thrown,
    text: 'procedure "read" did not return within 100 ms',
  });
  assert.equal((await a.call(1, 'act', {})).kind, 'unknown');
  assert.deepEqual(runs, ['fail', 'read', 'read', 'read', 'act']);
  await assert.rejects(a.call(1, 'get best', {}), {
    code: 'E_USAGE',
    message: /not a valid procedure name/,
  });
  assert.ok('published' in resultOf(await a.call(1, 'flockstep.statistics', {})));
});

test('a member that takes over a rank inherits its procedure state and applies a stored effect only once', async (context) => {
  const marks: string[] = [];
  const memberOf = (rank: number): { procedures: Procedures } => ({
    procedures: {
      take: {
        effect: 'journal',
        initialState: 0,
        decide: (next) => ({ outcome: { ok: true, result: next }, effect: 1 }),
        reduce: (next: number, count: number) => next + count,
      },
      mail: {
        effect: 'marked',
        prepare: (letter) => ({ outcome: { ok: true, result: 'sent' }, effect: letter }),
        isApplied: (_, mark) => marks.includes(mark),
        apply: (_, mark) => (rank === 0 ? new Promise(() => {}) : void marks.push(mark)),
      },
    },
  });
  const { cluster, a, b, c } = await start(context, 3, { memberOf });
  const tickets = await all([a, b, c, c], async (each) => resultOf(await each.call(0, 'take', {})));
  assert.deepEqual(new Set(tickets), new Set([0, 1, 2, 3]));
  const mailed = c.call(0, 'mail', { to: 'all' });
  await cluster.sleep(1_000);
  a.kill();
  assert.equal((await mailed).kind, 'unknown');
  assert.equal(resultOf(await c.call(b.id, 'take', {})), 4);
  assert.equal(marks.length, 1);
  assert.equal(resultOf(await c.call(b.id, 'mail', {})), 'sent');
  assert.equal(new Set(marks).size, 2);
});

test('leave returns exit status 0 if all items are finished, and 75 otherwise', async (context) => {
  const { a, b, c } = await start(context, 3);
  assert.deepEqual(await c.leave(), { exitCode: 0, error: null });
  await a.publish({ content: 'open' });
  assert.equal((await b.leave()).exitCode, 75);
  await (await a.claim())?.complete();
  assert.deepEqual(await a.leave(), { exitCode: 0, error: null });
});

test('an item is retried if its for-await loop throws, but can still be completed after a break', async (context) => {
  const { a, b } = await start(context, 2, { inputs: { one: '1' } });
  await assert.rejects(async () => {
    for await (const item of a) throw new Error(item.name ?? '');
  }, /one/);
  let kept;
  for await (kept of b) break;
  assert.equal(kept?.token, 2);
  assert.equal(await kept.complete(), 'published');
});

test('disposing of a member fails the attempts on the items it has claimed', async (context) => {
  const options = { maxAttempts: 1 };
  const { a } = await start(context, 1, { inputs: { one: '1' }, options });
  await a.claim();
  await a[Symbol.asyncDispose]();
  assert.equal((await a.ended).exitCode, 1);
});

test('if a member aborts recover() just as the group completes it, its next recover() fails with a mismatch', async (context) => {
  const { cluster, a, b } = await start(context, 2);
  // Makes `b` cancel a step, and pauses it before it can withdraw its request, so that root
  // completes the step anyway.
  const miss = async (step: (each: Cluster, options: object) => Promise<unknown>) => {
    const giving = new AbortController();
    const missed = assert.rejects(step(b, { signal: giving.signal }), { name: 'AbortError' });
    await cluster.sleep(800);
    giving.abort();
    b.pause(1_000);
    await Promise.allSettled([step(a, {})]);
    await missed;
  };
  await miss((each, options) => each.barrier(options));
  await miss((each, options) => each.recover(options));
  const again = a.recover();
  await assert.rejects(b.recover(), failure('mismatch'));
  await Promise.all([again, b.recover()]);
  assert.deepEqual(await all([a, b], (each) => each.allreduce(1, add)), [2, 2]);
});

test('a null argument arrives as null, and an omitted one as an empty object', async (context) => {
  const received: unknown[] = [];
  const procedures = {
    note: { effect: 'none', run: (args: unknown) => void received.push(args) },
  } as const;
  const cluster = await startCluster({ masters: 2, memberOf: () => ({ procedures }) });
  context.after(() => cluster.close());
  for (const args of [null, undefined]) {
    const answer = await cluster.members[1]?.call(0, 'note', args);
    assert.deepEqual(answer, { kind: 'replied', ok: true, result: {} });
  }
  assert.deepEqual(received, [null, {}]);
});
