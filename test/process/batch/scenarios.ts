/**
 * Scenarios that `submit` must handle on every batch system. Each ends with every item done exactly
 * once and an empty queue.
 *
 * Commands wait while the file `hold` exists, so no scenario depends on the machine's speed. The
 * only fixed durations are those of a pause and the outages, which a slow machine can only
 * lengthen. With FLOCKSTEP_TEST_LONG=1, the scenarios use two nodes instead of one, the default
 * timeouts, and a longer pause.
 */
import assert from 'node:assert/strict';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isLong, skipUnlessLong } from '../../support/long.ts';
import type { Cluster } from './cluster.ts';
import { User } from './user.ts';
import { pipelineWithKilledNode, steeredPipeline } from './pipeline.ts';

const NODES = isLong ? 2 : 1;
const ITEMS = 4 * NODES;
/** The shortest time limit that Slurm supports. */
const LIMIT_S = 60;
/** When a node comes back, Slurm detects a lost batch job only if it is more than 20 s old. */
const NODE_DOWN_MS = isLong ? 60_000 : 25_000;
/** Each call of scontrol keeps trying for 18 s, so a master's first requeue fails only after 36 s. */
const CONTROLLER_DOWN_MS = 60_000;

const distinct = (words: readonly string[]): string[] => [...new Set(words)];

const threeRounds = async (user: User): Promise<void> => {
  await user.run('touch hold one-each');
  await user.submit(`--nodes ${NODES} --time ${LIMIT_S}s`);
  // In each allocation, one command ends, and the time limit interrupts the next.
  for (const round of [1, 2, 3]) await user.untilWitnessed('ended', round * NODES);
  assert.ok((await user.witnessed('starts')).length >= 3 * NODES);
  await user.run('rm hold');
  await user.assertDoneOnce(ITEMS);
};

const longPause = async (user: User): Promise<void> => {
  await user.run('touch hold');
  // Without `--leave-idle`, the time limit expires before the paused masters leave by themselves.
  await user.submit(`--nodes ${NODES} --time ${LIMIT_S}s ${isLong ? '' : '--leave-idle 2'}`);
  await user.untilWitnessed('begun', NODES);
  await user.run('flockstep pause out; rm hold');
  const { length: begun } = await user.witnessed('begun');
  await Promise.all([user.untilQueued(0), sleep(1_000 * LIMIT_S * (isLong ? 2.5 : 1))]);
  assert.deepEqual([await user.queue(), (await user.witnessed('begun')).length], [[], begun]);
  await user.run('flockstep resume out');
  await user.assertDoneOnce(ITEMS);
};

const controllerDown = async (user: User): Promise<void> => {
  const { cluster } = user;
  await user.run('touch hold');
  await user.submit('--time 20m');
  await user.untilWitnessed('begun', 1);
  // Send the time-limit warning, so that the master requests its replacement as soon as its command
  // finishes.
  const { host, pid } = (await user.status()).masters[0] ?? assert.fail('no master');
  assert.equal((await cluster.on(host, `kill -USR2 ${pid}`)).status, 0);
  const isDraining = async (): Promise<boolean> =>
    (await user.status()).masters[0]?.lifecycle === 'draining';
  await user.until('the master to drain', isDraining);
  await cluster.kill('ctl');
  await user.run('rm hold');
  await user.untilWitnessed('ended', 1);
  await sleep(CONTROLLER_DOWN_MS);
  assert.equal((await user.witnessed('ended')).length, 1);
  await cluster.start('ctl');
  await user.assertDoneOnce(ITEMS);
  assert.ok((await user.witnessed('starts')).length >= 2);
};

const loseNode = async (user: User): Promise<void> => {
  await user.untilWitnessed('begun', NODES);
  const { node } = (await user.witnessed('begun'))[0] ?? assert.fail();
  await user.cluster.kill(node);
  // With its default settings, Grid Engine restarts a batch job only when its node is back.
  await sleep(NODE_DOWN_MS);
  await user.cluster.start(node);
  await user.untilWitnessed('starts', NODES + 1);
};

const killedNode = async (user: User): Promise<void> => {
  await user.run('touch hold');
  await user.submit(`--nodes ${NODES} --time 20m ${isLong ? '' : '--member-ttl 20'}`);
  await loseNode(user);
  await user.run('rm hold');
  await user.assertDoneOnce(ITEMS);
};

const suspendAndResume = async (user: User, id: string): Promise<void> => {
  await user.cluster.control?.('suspend', id);
  await user.until(
    'status to show the suspension',
    async () => (await user.status()).allocations?.suspended === 1,
  );
  const { stdout } = await user.run('flockstep why out');
  assert.match(stdout, /has suspended 1 batch job/);
  assert.doesNotMatch(stdout, /kill -/);
  await user.cluster.control?.('resume', id);
};

const plainJob = async (user: User): Promise<void> => {
  // On a cluster of two nodes, the third batch job stays queued until it is cancelled.
  const options = '--nodes 3 --time 20m';
  await user.run('touch hold');
  const { ids } = await user.submit(options);
  assert.equal(ids.length, 3);
  await user.untilWitnessed('begun', 2);
  assert.deepEqual((await user.submit(options)).ids, [], 'no node is missing');
  assert.equal((await user.queue()).length, 3);
  // Poll, because `status` may show a queue listing that is several seconds old.
  await user.until('status to count the batch jobs', async () => {
    const { state, allocations: { running = 0, waiting = 0 } = {} } = await user.status();
    return state === 'running' && running >= 2 && running + waiting === 3;
  });
  if (user.cluster.control !== undefined) await suspendAndResume(user, ids[0] ?? assert.fail());
  await user.run('rm hold');
  await user.assertDoneOnce(ITEMS);
};

const addAfterEnd = async (user: User): Promise<void> => {
  await user.submit(`--nodes ${NODES} --time 20m`);
  await user.run('exec flockstep wait out');
  await user.run(`mkdir more; echo more >more/${ITEMS + 1}; flockstep add out --input more`);
  await user.assertDoneOnce(ITEMS + 1);
};

const removedOutput = async (user: User): Promise<void> => {
  const options = `--nodes ${NODES} --time 20m ${user.inHold}`;
  const old = await user.submit(options, 'old');
  await user.run('rm -r out');
  const { ids, stderr } = await user.submit(options, 'new');
  for (const id of old.ids) assert.ok(stderr.includes(id), `no warning of ${id}: ${stderr}`);
  await user.release(old.ids);
  await user.untilQueued(NODES);
  assert.deepEqual(await user.witnessed('starts'), [], 'the old batch jobs do nothing');
  await user.release(ids);
  await user.assertDoneOnce(ITEMS);
  assert.deepEqual(distinct((await user.witnessed('begun')).map(({ word }) => word)), ['new']);
};

const changedQueue = async (user: User): Promise<void> => {
  const [first, second] = user.cluster.queues;
  const options = `--nodes ${NODES} --time 20m ${user.inHold}`;
  await user.run('touch hold');
  await user.submit(`${options} --partition ${first}`);
  const { ids } = await user.submit(`${options} --partition ${second}`);
  await user.untilQueued(NODES);
  assert.deepEqual(distinct((await user.queue()).map(({ queue }) => queue)), [second]);
  await user.release(ids);
  await user.run('rm hold');
  await user.assertDoneOnce(ITEMS);
  assert.deepEqual(distinct((await user.witnessed('begun')).map(({ queue }) => queue)), [second]);
};

/** The scenarios, longest first. */
const SCENARIOS: Readonly<Record<string, (user: User) => Promise<void>>> = {
  'three rounds of allocations': threeRounds,
  'a pause for longer than the time limit, then resume': longPause,
  'a controller that is down while a master needs its replacement': controllerDown,
  'a pipeline whose first step is steered': steeredPipeline,
  'a pipeline with a node killed in its first step': (user) =>
    pipelineWithKilledNode(user, NODES, loseNode),
  // The previous scenario covers this case too, but running it alone helps to locate a failure.
  'a killed node': killedNode,
  'a plain job, which the site suspends for a while @gate': plainJob,
  'add after the end': addAfterEnd,
  'a removed output directory': removedOutput,
  'a changed queue': changedQueue,
};

export const describeScenarios = (
  title: string,
  options: { readonly skip: string | false; readonly concurrency: number },
  clusterFor: (context: TestContext) => Promise<Cluster>,
): void => {
  void describe(title, options, () => {
    for (const [name, scenario] of Object.entries(SCENARIOS))
      test(name, { skip: scenario === killedNode && skipUnlessLong }, async (context) =>
        scenario(await User.logIn(await clusterFor(context), ITEMS)),
      );
  });
};
