/** Tests that a member that finishes does not renumber the others [P-380, P-381]. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster, JournalProcedure } from '../../src/group.ts';
import { startCluster, type TestCluster } from '../../src/testing/index.ts';
import { SeededRandom } from '../../src/testing/sim/index.ts';
import { seeds } from '../support/long.ts';

const ELEMENTS = 24;
const SETTLE_MS = 10_000;

const ticket: JournalProcedure<object, number, number, number> = {
  effect: 'journal',
  initialState: 1,
  decide: (next) => ({ outcome: { ok: true, result: next }, effect: 1 }),
  reduce: (next, taken) => next + taken,
};

const withCluster = async (
  options: Parameters<typeof startCluster>[0],
  body: (cluster: TestCluster) => Promise<void>,
): Promise<void> => {
  const memberOf = (rank: number) => ({
    procedures: {
      ticket,
      who: { effect: 'none', run: (_: object, from: string) => `${from} to ${rank}` } as const,
    },
  });
  const cluster = await startCluster({ memberOf, options: { memberTtlMs: 3_000 }, ...options });
  try {
    await body(cluster);
  } finally {
    await cluster.close();
  }
};

const memberAt = ({ members }: TestCluster, index: number) => members[index] ?? assert.fail();

const finish = async (cluster: TestCluster, index: number): Promise<void> => {
  await memberAt(cluster, index).leave();
  await cluster.sleep(SETTLE_MS);
};

const call = async (from: Cluster, peer: number | string, procedure: string): Promise<unknown> => {
  const answer = await from.call(peer, procedure, {});
  if (answer.kind === 'unknown') assert.fail(answer.text);
  return answer.kind === 'replied' && answer.ok ? answer.result : answer.status;
};

test('while members finish at random times, each rank has one program and a loop split by rank covers each element once', async () => {
  for (const seed of seeds(12, 200)) {
    const random = new SeededRandom(seed);
    const masters = 2 + random.below(5);
    await withCluster({ masters, seed, clients: 1 + random.below(masters) }, async (cluster) => {
      const beginsWithIterate = random.chance(0.5);
      const handled: number[] = [];
      const run = async (member: Cluster, startRank: number): Promise<void> => {
        const pauseMs = random.pick([0, 50, 500, 3_000]);
        if (beginsWithIterate) await member.iterate(0, (n) => n + 1, { until: (n) => n === 2 });
        for (let element = 0; element < ELEMENTS; element += 1) {
          assert.deepEqual([member.rank, member.size], [startRank, masters], `seed ${seed}`);
          if (element % member.size !== member.rank) continue;
          await cluster.sleep(random.unit() * pauseMs);
          handled.push(element);
        }
        await (random.chance(0.5) ? member.leave() : member[Symbol.asyncDispose]());
      };
      await Promise.all(cluster.members.map(run));
      assert.deepEqual(
        handled.toSorted((a, b) => a - b),
        [...Array(ELEMENTS).keys()],
        `seed ${seed}`,
      );
    });
  }
});

test('a death, a join, a failure with `view` and a recovery each drop the finished members', async () => {
  const causes: Record<string, (cluster: TestCluster) => unknown> = {
    death: (cluster) => memberAt(cluster, 2).kill(),
    join: (cluster) => cluster.add(),
    failure: (cluster) => assert.rejects(memberAt(cluster, 1).barrier(), /has finished/),
    recovery: (cluster) => Promise.all([1, 2].map((index) => memberAt(cluster, index).recover())),
  };
  for (const [name, cause] of Object.entries(causes))
    await withCluster({ masters: 1, join: true }, async (cluster) => {
      const standby = await cluster.add();
      await cluster.add();
      await finish(cluster, 0);
      assert.deepEqual([standby.rank, standby.size], [1, 3], name);
      await cause(cluster);
      await cluster.sleep(SETTLE_MS);
      assert.equal(standby.rank, 0, name);
    });
});

test('calls and new communicators keep the ranks after a member has finished', () =>
  withCluster({ masters: 4 }, async (cluster) => {
    const [receiver, sender] = [memberAt(cluster, 2), memberAt(cluster, 3)];
    await finish(cluster, 1);
    assert.equal(await call(sender, 2, 'who'), 'rank-3 to 2');
    await sender.communicator().send(2, 0, 'hello');
    assert.equal((await receiver.communicator().receive()).from, 3);
    assert.deepEqual([receiver.rank, sender.rank], [2, 3]);
  }));

test('a member that has moved to another rank refuses journal calls by its id and its former rank', () =>
  withCluster({ masters: 3 }, async (cluster) => {
    const [moved, caller] = [memberAt(cluster, 1), memberAt(cluster, 2)];
    assert.equal(await call(caller, moved.id, 'ticket'), 1);
    await finish(cluster, 0);
    assert.equal(await call(caller, moved.id, 'ticket'), 'VIEW');
    assert.equal(caller.rank, 2);
    assert.equal(await call(caller, 1, 'ticket'), 'VIEW');
    assert.equal(caller.rank, 1);
    assert.equal(await call(caller, 1, 'ticket'), 2);
  }));
