/** A user's tests, which test-runners.test.ts runs under each test runner. */
const assert = require('node:assert/strict');
const { mkdtempSync, readFileSync } = require('node:fs');

const add = (left, right) => left + right;

const sumRanks = async ({ members }) => {
  const sums = await Promise.all(members.map((member) => member.allreduce(member.rank + 1, add)));
  assert.deepEqual(sums, [3, 3]);
};

const takeOverItem = async ({ members: [first, second] }) => {
  await second.claim();
  const next = first.claim();
  second.kill();
  const item = await next;
  assert.equal(item.token, 2);
  assert.equal(Buffer.from(await item.read()).toString(), 'one');
  await item.complete();
};

const sendClone = async ({ members: [first, second] }) => {
  await first.communicator().send(1, 0, structuredClone(Float64Array.of(1, 2)));
  const { data } = await second.communicator().receive({ from: 0 });
  assert.deepEqual(data, Float64Array.of(1, 2));
};

const readMissingFile = ({ members: [member] }) =>
  assert.rejects(
    member.map(['missing'], (path) => readFileSync(path)),
    { code: 'ENOENT', index: 0 },
  );

module.exports = ({ test, startCluster, join }) => {
  const testCluster = (title, options, body) =>
    test(title, async () => {
      const cluster = await startCluster({ masters: 2, ...options });
      await body(cluster).finally(() => cluster.close());
    });

  testCluster('a collective completes', {}, sumRanks);
  testCluster('a cluster runs in a directory', { directory: mkdtempSync('job-') }, sumRanks);
  testCluster('an item outlives its holder', { inputs: { a: 'one' } }, takeOverItem);
  testCluster('a cloned typed array arrives unchanged', {}, sendClone);
  testCluster('a failed map keeps the code of a system error', { masters: 1 }, readMissingFile);

  test('a deadlock is reported', async () => {
    const cluster = await startCluster({ masters: 2 });
    await assert.rejects(cluster.members[0].barrier(), /deadlock: member 0 waits in barrier/);
    await cluster.close();
  });

  test('a program joins with a real agent', async () => {
    const root = mkdtempSync('job-');
    const member = await join({ dir: `${root}/job`, output: `${root}/out`, create: true });
    assert.equal(await member.allreduce(7, add).finally(() => member.leave()), 7);
  });
};
