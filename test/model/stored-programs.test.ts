/** Tests that maps and items never get the stored results of a different program [P-383]. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { Cluster, MapOptions } from '../../src/group.ts';
import { startCluster, type ClusterOptions, type TestCluster } from '../../src/testing/index.ts';

const TTL_MS = 3_000;
const OUTDATED = { code: 'E_OUTDATED', message: /`model.js` has changed.*compareCode: false/ };

const start = async (context: TestContext, options: Partial<ClusterOptions> = {}) => {
  const cluster = await startCluster({
    masters: 1,
    join: true,
    options: { memberTtlMs: TTL_MS, maxAttempts: 1 },
    ...options,
  });
  context.after(() => cluster.close());
  return cluster;
};

/** Gives a simulated member a program whose module holds `gain`. */
const withGain = (member: Cluster, gain: number): Cluster => {
  const modules = [{ name: 'model.js', source: String(gain) }];
  member['channel'].mainProgram = () => ({ words: [], source: '', modules });
  return member;
};

const restart = async (cluster: TestCluster): Promise<Cluster> => {
  await cluster.members.at(-1)?.leave();
  return cluster.add();
};

const scale = (member: Cluster, gain: number, options?: MapOptions): Promise<number[]> =>
  withGain(member, gain).map([1, 2], (x) => x * (gain || assert.fail('no gain')), options);

test('map refuses an edited module, until a new version recomputes or compareCode: false keeps the results', async (context) => {
  const cluster = await start(context);
  const rerun = async (gain: number, options?: MapOptions) =>
    scale(await restart(cluster), gain, options);
  assert.deepEqual(await rerun(1), [1, 2]);
  await assert.rejects(rerun(10), OUTDATED);
  assert.deepEqual(await rerun(1), [1, 2]);
  assert.deepEqual(await rerun(10, { version: 2 }), [10, 20]);
  await assert.rejects(rerun(100, { version: 2 }), OUTDATED);
  assert.deepEqual(await rerun(10, { compareCode: false }), [1, 2]);
  assert.deepEqual(await rerun(10), [1, 2]);
  await assert.rejects(rerun(1), OUTDATED);
});

test('a program that has stored no result may be edited', async (context) => {
  const cluster = await start(context);
  await assert.rejects(scale(await restart(cluster), 0), /no gain/);
  assert.deepEqual(await scale(await restart(cluster), 10), [10, 20]);
});

test('results without a record count as those of the next program', async (context) => {
  const cluster = await start(context, { inputs: { a: '1', b: '2', c: '3' } });
  await (await cluster.members[0]?.claim())?.complete();
  const item = await withGain(await restart(cluster), 1).claim();
  assert.equal(await item?.complete(), 'published');
  await assert.rejects(withGain(await restart(cluster), 2).claim(), OUTDATED);
});

test('of two different programs that join at once, only one may claim items', async (context) => {
  const cluster = await start(context, { inputs: { a: '1', b: '2', c: '3' } });
  await cluster.add();
  const claims = cluster.members.map((member, gain) => withGain(member, gain).claim());
  const outcomes = (await Promise.allSettled(claims)).map(({ status }) => status);
  assert.deepEqual(outcomes.toSorted(), ['fulfilled', 'rejected']);
  const late = withGain(await cluster.add(), outcomes.indexOf('fulfilled'));
  assert.notEqual(await late.claim(), null);
});

test('members that start together may differ', async (context) => {
  const cluster = await start(context, { masters: 3, join: false });
  const maps = cluster.members.map((member, gain) => withGain(member, gain).map([1], (x) => x));
  assert.deepEqual(await Promise.all(maps), [[1], [1], [1]]);
});
