/**
 * Tests the guarantees that groups give when no member dies, with one simulated scenario for each
 * rule.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { Cluster } from '../../src/index.ts';
import { deferred } from '../../src/base/async/queues.ts';
import type { MemberState } from '../../src/base/records/generated/member-state.ts';
import { startCluster, type ClusterOptions, type TestMember } from '../../src/testing/index.ts';

const TTL_MS = 4_000;
const add = (left: number, right: number): number => left + right;
const failure = (reason: string, message = /./) => ({
  code: 'E_EXCHANGE',
  details: { reason },
  message,
});

const start = async (context: TestContext, masters: number, more: Partial<ClusterOptions> = {}) => {
  const options = { memberTtlMs: TTL_MS };
  const cluster = await startCluster({ masters, clients: 2, options, ...more });
  context.after(() => cluster.close());
  const { files } = cluster.world ?? assert.fail('the cluster is simulated');
  const [a, b, c] = cluster.members as [TestMember, TestMember, TestMember];
  const folder = `shared/epochs/${a.epoch}/members`;
  const stateFiles = ({ id }: Cluster): string[] =>
    (files.pristineNames(folder) ?? []).filter((name) => name.startsWith(id));
  const stateOf = (member: Cluster): MemberState => {
    const [name, ...others] = stateFiles(member);
    assert.deepEqual(others, []);
    return JSON.parse(Buffer.from(files.pristine(`${folder}/${name}`) ?? []).toString());
  };
  return { cluster, a, b, c, stateFiles, stateOf };
};

const LOOKS: Readonly<Record<string, (member: Cluster) => unknown>> = {
  rank: (member) => member.rank,
  size: (member) => member.size,
  members: (member) => member.members,
  'a communicator': (member) => member.communicator(),
};

for (const [what, look] of Object.entries(LOOKS))
  test(`P-300: the first collective fails if a member has joined since the program read ${what}`, async (context) => {
    const { cluster, a } = await start(context, 1, { join: true });
    look(a);
    const b = await cluster.add();
    const late = b.allreduce(1, add);
    await assert.rejects(a.allreduce(1, add), failure('view', /a member has joined/));
    assert.deepEqual(await Promise.all([a.allreduce(1, add), late]), [2, 2]);
  });

test('P-300: after a member joins, the first collective succeeds only if the program has reread the group size', async (context) => {
  const { cluster, a } = await start(context, 1, { join: true });
  assert.equal(a.size, 1);
  const b = await cluster.add();
  assert.deepEqual([a.size, b.size], [2, 2]);
  assert.deepEqual(await Promise.all([a, b].map((each) => each.allreduce(1, add))), [2, 2]);

  const other = await start(context, 1, { join: true });
  assert.equal(other.a.size, 1);
  await other.cluster.add();
  assert.equal(other.a.rank, 0);
  await assert.rejects(other.a.allreduce(1, add), failure('view'));
});

test('P-301: a wildcard receive keeps waiting after one worker leaves while another is still computing', async (context) => {
  const { cluster, a, b, c } = await start(context, 3);
  const [root, slow] = [a.communicator(), c.communicator()];
  await root.send(1, 0, 'stop');
  const next = root.receive();
  await b.leave();
  await cluster.sleep(60_000);
  await slow.send(0, 1, 'result');
  assert.equal((await next).data, 'result');
  const last = assert.rejects(root.receive(), failure('view', /all other members have finished/));
  await c.leave();
  await last;
});

const IDLE_WORKERS: Readonly<Record<string, (member: Cluster) => Promise<unknown>>> = {
  'in a receive': (member) => member.communicator().receive(),
  'in a barrier': (member) => member.barrier().catch(() => member.barrier()),
  'for an item': (member) => member.claim(),
  'in receives with a deadline': async (member) => {
    for (let turn = 0; turn < 100; turn += 1)
      await assert.rejects(
        member.communicator().receive({ from: 0 }, { deadlineMs: 500 }),
        failure('deadline'),
      );
  },
};

for (const [how, wait] of Object.entries(IDLE_WORKERS))
  test(`P-301: a wildcard receive fails if one worker left without replying and the other is waiting ${how}`, async (context) => {
    const { cluster, a, b, c } = await start(context, 3);
    const root = a.communicator();
    await root.send(1, 0, 'a task');
    await b.leave();
    await cluster.sleep(1_000);
    const sinceMs = cluster.now;
    wait(c).catch(() => undefined);
    const expected = failure('view', /member 1 .* has finished without answering/);
    await assert.rejects(root.receive({}, { deadlineMs: 30_000 }), expected);
    assert.ok(cluster.now - sinceMs >= 5_000);
  });

test('P-301: a wildcard receive keeps waiting among idle members if no departed member owes a reply', async (context) => {
  const { a, b, c } = await start(context, 3);
  const root = a.communicator();
  await b.leave();
  c.communicator()
    .receive()
    .catch(() => undefined);
  await assert.rejects(root.receive({}, { deadlineMs: 30_000 }), failure('deadline'));
});

test('P-301: after one worker leaves, a wildcard receive keeps waiting for a worker that polls for messages, but fails once that worker has replied', async (context) => {
  const { cluster, a, b, c } = await start(context, 3);
  const [root, worker] = [a.communicator(), c.communicator()];
  await Promise.all([1, 2].map((rank) => root.send(rank, 0, 'a task')));
  await b.leave();
  const poll = async (turns: number): Promise<void> => {
    for (let turn = 0; turn < turns; turn += 1) {
      await worker.probe({ from: 0, tag: 9 });
      await cluster.sleep(500);
    }
  };
  const result = root.receive();
  await poll(30);
  await worker.send(0, 1, 'result');
  assert.equal((await result).data, 'result');
  await Promise.all([
    poll(20),
    assert.rejects(root.receive({}, { deadlineMs: 9_000 }), failure('view')),
  ]);
});

const GOOD_ENDS: Readonly<Record<string, (member: Cluster) => Promise<unknown>>> = {
  finished: (member) => member.leave(),
  'been disposed of': (member) => member[Symbol.asyncDispose](),
};

for (const [how, end] of Object.entries(GOOD_ENDS))
  test(`probing for a message from a member that has ${how} fails unless the program also polls other members`, async (context) => {
    const { cluster, a, b } = await start(context, 3);
    const world = a.communicator();
    await b.communicator().send(0, 1, 'last');
    await end(b);
    await cluster.sleep(1_000);
    assert.equal((await world.probe({ from: 1 }))?.tag, 1);
    await world.receive({ from: 1 });
    for (const from of [1, 2, 1, 2, 1]) assert.equal(await world.probe({ from }), null);
    await assert.rejects(
      world.probe({ from: 1 }),
      failure('view', /member 1 .* no pending message from it/),
    );
    assert.deepEqual([await world.probe(), await world.probe()], [null, null]);
  });

test('a receive from a finished member fails with an error that names the member and the tag', async (context) => {
  const { a, b } = await start(context, 2);
  const expected = failure(
    'view',
    /member 1 .* has finished, and there is no pending message from it with tag 7$/,
  );
  await Promise.all([
    assert.rejects(a.communicator().receive({ from: 1, tag: 7 }), expected),
    b.leave(),
  ]);
});

for (const [how, words] of [
  ['leave', 'has finished'],
  ['kill', 'is gone'],
] as const)
  test(`a collective and a send both report that a member ${words}`, async (context) => {
    const { a, b } = await start(context, 2);
    const world = a.communicator();
    const expected = failure('view', new RegExp(`member 1 .* ${words}`));
    await Promise.all([assert.rejects(a.barrier(), expected), b[how]()]);
    await assert.rejects(world.send(1, 0, 'late'), expected);
  });

test('receive rejects a malformed filter and accepts a probe result as a filter', async (context) => {
  const { a } = await start(context, 1);
  const world = a.communicator();
  await world.send(0, 3, 'own');
  for (const filter of [0, { source: 0 }, { from: '0' }, { from: [0] }, { tag: 'three' }])
    await assert.rejects(world.receive(filter as object), { code: 'E_USAGE' });
  assert.equal((await world.receive((await world.probe()) ?? {})).data, 'own');
});

test('probing for a message fails if the expected sender is in recover() or has died', async (context) => {
  const { cluster, a, b } = await start(context, 3);
  const world = a.communicator();
  b.recover().catch(() => undefined);
  await cluster.sleep(2_000);
  for (const filter of [{ from: 1 }, {}])
    await assert.rejects(world.probe(filter), failure('broken'));
  assert.equal(await world.probe({ from: 2 }), null);
  b.kill();
  await cluster.sleep(3 * TTL_MS);
  for (const filter of [{ from: 1 }, {}])
    await assert.rejects(world.probe(filter), failure('view'));
});

test('send, receive and probe reject an out-of-range rank', async (context) => {
  const { a } = await start(context, 2);
  const world = a.communicator();
  for (const rank of [-1, 2]) {
    const expected = {
      code: 'E_USAGE',
      message: new RegExp(`no rank ${rank}; the ranks are 0 to 1`),
    };
    await assert.rejects(world.send(rank, 0, null), expected);
    await assert.rejects(world.receive({ from: rank }), expected);
    await assert.rejects(world.probe({ from: rank }), expected);
  }
});

test('a communicator created before a recovery reports an error if one of its messages was dropped', async (context) => {
  const { a, b } = await start(context, 2);
  const older = a.communicator();
  const block = 'x'.repeat(30_000);
  const fitting = 279;
  for (let count = 0; count < fitting; count += 1) await b.communicator().send(0, 1, block);
  await Promise.all([a.recover(), b.recover()]);
  await b.communicator().send(0, 2, block);
  assert.equal((await a.communicator().receive()).tag, 2);
  await assert.rejects(older.receive({ from: 1, tag: 1 }), {
    code: 'E_RECORD',
    message: /was discarded/,
  });
});

test('P-304: slow calls do not block collectives or messages, and a queued call still times out on schedule @mutants', async (context) => {
  const gate = deferred();
  const procedures = { slow: { effect: 'outside', run: () => gate.promise } } as const;
  const { cluster, a, b } = await start(context, 2, { memberOf: () => ({ procedures }) });
  const calls = Array.from({ length: 100 }, () => b.call(0, 'slow', {}));
  await cluster.sleep(1_000);
  const limit = { deadlineMs: 5_000 };
  await Promise.all([a.barrier(limit), b.barrier(limit), b.communicator().send(0, 0, null, limit)]);
  const sinceMs = cluster.now;
  const late = await b.call(0, 'slow', {}, { deadlineMs: 300 });
  assert.ok(late.kind === 'refused' && late.status === 'DEADLINE' && cluster.now - sinceMs < 400);
  gate.resolve();
  for (const answer of await Promise.all(calls)) assert.equal(answer.kind, 'replied');
});

test("P-302: only long waits update a member's state file, and a clean exit removes the file", async (context) => {
  const { cluster, a, b, c, stateFiles, stateOf } = await start(context, 3);
  const first = stateFiles(a);
  for (let round = 0; round < 20; round += 1) {
    const waiting = [a.barrier(), b.barrier()];
    await cluster.sleep(1_000);
    await Promise.all([...waiting, c.barrier()]);
  }
  assert.deepEqual(stateFiles(a), first);
  await c.communicator().send(0, 8, null);
  const receives = [1, 2].map((from) => a.communicator().receive({ from, tag: 7 }));
  await cluster.sleep(4_000);
  const lasting = stateFiles(a);
  const { program, waits, unreceived } = stateOf(a);
  assert.deepEqual(
    { program, unreceived, waits: waits.map((wait) => ({ ...wait, waitedMs: 0 })) },
    {
      program: 'waits',
      unreceived: [{ sender: c.id, tag: 8, count: 1 }],
      waits: [{ type: 'receive', members: [b.id, c.id], tag: 7, count: 2, waitedMs: 0 }],
    },
  );
  await cluster.sleep(60_000);
  assert.deepEqual(stateFiles(a), lasting);
  await Promise.all([...receives, ...[b, c].map((each) => each.communicator().send(0, 7, null))]);
  await cluster.sleep(1_500);
  assert.deepEqual([stateOf(a).program, stateOf(a).waits], ['computes', []]);
  await a.leave();
  assert.deepEqual(stateFiles(a), []);
});

test("P-302: a dead member's state file remains until a program that has noticed the death finishes", async (context) => {
  const { cluster, a, b, c, stateFiles } = await start(context, 3);
  const world = a.communicator();
  c.kill();
  await cluster.sleep(3 * TTL_MS);
  await b.leave();
  assert.equal(stateFiles(c).length, 1);
  await assert.rejects(world.receive({ from: 2 }), failure('view'));
  await a.leave();
  assert.deepEqual(stateFiles(c), []);
});

test('P-302: a finishing program removes the state files of members that died before it joined', async (context) => {
  const { cluster, a, b, stateFiles } = await start(context, 2, { join: true });
  await cluster.sleep(1_000);
  a.kill();
  await cluster.sleep(3 * TTL_MS);
  const successor = await cluster.add();
  await cluster.sleep(1_000);
  assert.equal(stateFiles(a).length, 1);
  await successor.leave();
  assert.deepEqual([stateFiles(a).length, stateFiles(b).length], [0, 1]);
});

test('P-302: the state file of a member that polls for a message shows it as computing and names the expected sender', async (context) => {
  const { cluster, a, b, stateOf } = await start(context, 2);
  for (let turn = 0; turn < 10; turn += 1) {
    await a.communicator().probe({ from: 1 });
    await cluster.sleep(500);
  }
  const { program, waits } = stateOf(a);
  assert.deepEqual([program, waits[0]?.type, waits[0]?.members], ['computes', 'probe', [b.id]]);
});
