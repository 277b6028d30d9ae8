/**
 * Tests members that join and leave a group while the others keep publishing items and making
 * calls.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deferred } from '../../src/base/async/queues.ts';
import { startCluster, type TestMember } from '../../src/testing/index.ts';
import { seeds } from '../support/long.ts';

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

const take = {
  effect: 'journal',
  initialState: 0,
  decide: (next: number) => ({ outcome: { ok: true, result: next } as const, effect: 1 }),
  reduce: (next: number, count: number) => next + count,
} as const;

for (const seed of seeds(2, 40, 0))
  test(`P-260: journaled RPC calls to a departing member are either answered or refused, seed ${seed}`, async (context) => {
    const memberOf = () => ({ procedures: { take } });
    const cluster = await startCluster({ masters: 2, clients: 2, seed, memberOf });
    context.after(() => cluster.close());
    const [first, second] = cluster.members;
    assert.ok(first && second);
    const tickets: number[] = [];
    const takeTickets = async (): Promise<void> => {
      while (tickets.length < 16) {
        const answer = await second.call(0, 'take', {});
        if (answer.kind === 'refused') {
          await cluster.sleep(20);
          continue;
        }
        assert.ok(answer.kind === 'replied' && answer.ok, JSON.stringify(answer));
        tickets.push(answer.result);
        if (tickets.length === 8) void first.leave();
      }
    };
    await Promise.all(range(4).map(takeTickets));
    assert.equal(second.rank, 0);
    assert.deepEqual(
      tickets.toSorted((a, b) => a - b),
      range(tickets.length),
    );
  });

test('P-260: a call has an unknown outcome if a departing member committed it but never replied', async (context) => {
  const applying = deferred();
  const mail = {
    effect: 'marked',
    prepare: () => ({ outcome: { ok: true, result: 'sent' } as const, effect: {} }),
    isApplied: () => false,
    apply: () => {
      applying.resolve();
      return deferred().promise;
    },
  } as const;
  const cluster = await startCluster({ masters: 2, memberOf: () => ({ procedures: { mail } }) });
  context.after(() => cluster.close());
  const [first, second] = cluster.members;
  assert.ok(first && second);
  const answer = second.call(0, 'mail', {});
  await applying.promise;
  await first.leave();
  assert.equal((await answer).kind, 'unknown');
});

test('P-260: a departing member keeps serving calls while it still holds an item', async (context) => {
  const memberOf = () => ({ procedures: { take } });
  const cluster = await startCluster({ masters: 2, inputs: { a: 'one' }, memberOf });
  context.after(() => cluster.close());
  const [first, second] = cluster.members;
  assert.ok(first && second);
  const item = await first.claim();
  const left = first.leave();
  await cluster.sleep(1_000);
  const answers = [await first.call(0, 'take', {}), await second.call(0, 'take', {})];
  await item?.complete();
  await left;
  assert.deepEqual(
    answers.map(({ kind }) => kind),
    ['replied', 'replied'],
  );
});

test('a joiner can publish new items while it is still reading the ledger', async (context) => {
  const cluster = await startCluster({ masters: 1, clients: 2, join: true });
  context.after(() => cluster.close());
  const publish = (member: TestMember, batch: number) =>
    Promise.all(range(16).map((index) => member.publish({ content: `${batch}.${index}` })));
  await publish(cluster.members[0] ?? assert.fail(), 1);
  const joining = cluster.add();
  // Delay the joiner's reading of the ledger, which starts with this call.
  const { directory, clock } = cluster.world?.masters[1]?.ports ?? assert.fail();
  const makeDirectory = directory.makeDirectory.bind(directory);
  directory.makeDirectory = async (path) => {
    if (path.endsWith('/locks')) await clock.sleep(2_000);
    return makeDirectory(path);
  };
  const published = await publish(await joining, 2);
  assert.ok(published.every(({ added }) => added));
});
