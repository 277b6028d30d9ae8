/**
 * Tests how `submit` maintains its batch jobs, against a simulated batch system that answers late,
 * incorrectly or not at all. Each batch job holds a ticket, a stored permission to work that can be
 * revoked (made `void`).
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MISSING_MS } from '../../src/jobs/batch/rules/queue-plan.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { isLong, seeds } from '../support/long.ts';
import { BatchWorld, CALM, WORK_MS, type Weather } from './batch-world.ts';

const SEEDS = isLong ? 1_000 : 8;
const COMMANDS = 16;
const NODES_MAX = 5;
/** Long enough for every queued batch job to start, and to notice if its ticket is revoked. */
const SETTLE_MS = 5 * WORK_MS;

/** Brief faults: each wrong answer is corrected before a missing batch job is considered gone. */
const BRIEF: Weather = { ...CALM, failing: 0.15, lateMs: 2_000, emptying: 0.1, emptyMs: 3_000 };
const WILD: Weather = {
  failing: 0.3,
  lateMs: 20 * MISSING_MS,
  forgetting: 0.1,
  emptying: 0.2,
  emptyMs: 5 * MISSING_MS,
};

const forSeeds = async (
  count: number,
  run: (batch: BatchWorld, world: SimulatedWorld) => Promise<void>,
): Promise<void> => {
  for (const seed of seeds(count, count))
    await simulate({ seed, clients: 3 }, async (world) => {
      const batch = new BatchWorld(world, 1 + (seed % NODES_MAX), seed % 2 === 0);
      await run(batch, world);
      batch.assertSound();
    });
};

const submitLine = (batch: BatchWorld, killedAfterMs?: number): Promise<void> =>
  batch.command({ atLeast: batch.wanted.nodes, isTyped: true }, killedAfterMs);

/** Simulates a random user command: pause, resume, or submit with the same or new options. */
const steer = (batch: BatchWorld, killedAfterMs?: number): Promise<void> => {
  const kind = batch.between(0, 5);
  if (kind === 0) batch.isPaused = true;
  if (kind <= 2 && kind > 0) batch.isPaused = false;
  if (kind <= 2) return batch.command({}, killedAfterMs);
  if (kind === 3) batch.wanted = { ...batch.wanted, options: [`queue ${batch.between(1, 3)}`] };
  return submitLine(batch, killedAfterMs);
};

const withValidTickets = (batch: BatchWorld): number => {
  const { voidTickets } = batch;
  return [...batch.jobs.values()].filter(({ ticket }) => !voidTickets.has(ticket)).length;
};

/**
 * Stops the faults. Asserts that one command restores the requested nodes, and that ending the job
 * releases them all.
 */
const assertRecovers = async (batch: BatchWorld, world: SimulatedWorld): Promise<void> => {
  batch.weather = CALM;
  batch.isDown = batch.isPaused = false;
  await world.sleep(SETTLE_MS);
  await submitLine(batch);
  assert.equal(withValidTickets(batch), batch.wanted.nodes);
  await world.sleep(SETTLE_MS);
  const { options } = batch.wanted;
  for (const job of batch.working) assert.deepEqual(job.options, options);
  batch.isClosed = true;
  const { submissions } = batch;
  const waiting = (): string[] =>
    [...batch.jobs.values()].filter(({ state }) => state !== 'running').map(({ id }) => id);
  const waited = new Set(waiting());
  await batch.command({});
  // Check only the batch jobs that were already waiting before the command. One that is requeuing
  // itself at this moment escapes cancellation, and exits when it next starts.
  const uncancelled = waiting().filter((id) => waited.has(id));
  assert.deepEqual(uncancelled, []);
  await world.sleep(SETTLE_MS);
  assert.deepEqual([...batch.jobs.keys()], [], 'none is left behind');
  assert.equal(batch.submissions, submissions, 'nothing is submitted after the end');
};

test('active batch jobs never exceed the requested nodes, despite scheduler errors and racing or killed commands', () =>
  forSeeds(SEEDS, async (batch, world) => {
    batch.weather = WILD;
    batch.check = () => assert.ok(withValidTickets(batch) <= batch.wanted.nodes);
    const commands = [submitLine(batch), submitLine(batch)];
    for (let step = 0; step < COMMANDS; step += 1) {
      await world.sleep(batch.between(0, 1) * batch.between(0, WORK_MS) + batch.between(0, 500));
      batch.isDown = batch.between(0, 7) === 0;
      const [victim] = batch.working;
      if (victim !== undefined && batch.between(0, 3) === 0) batch.requeue(victim.id);
      commands.push(steer(batch, batch.between(0, 3) === 0 ? batch.between(0, 2_000) : undefined));
    }
    await Promise.all(commands);
    await assertRecovers(batch, world);
  }));

test('brief scheduler errors never leave more batch jobs queued than requested, apart from those exiting', () =>
  forSeeds(SEEDS, async (batch, world) => {
    batch.weather = BRIEF;
    batch.check = () => {
      const { voidTickets } = batch;
      // Exclude revoked batch jobs whose cancellation was attempted. If the cancellation fails and
      // the batch system's next listing is wrongly empty, no command can tell that they still
      // exist.
      const staying = [...batch.jobs.values()].filter(
        ({ id, state, ticket }) =>
          !voidTickets.has(ticket) || (state === 'waiting' && !batch.cancelled.has(id)),
      );
      assert.ok(staying.length <= batch.wanted.nodes, JSON.stringify(staying.map(({ id }) => id)));
    };
    for (let step = 0; step < COMMANDS; step += 1) {
      await submitLine(batch);
      await world.sleep(batch.between(0, WORK_MS));
    }
    await assertRecovers(batch, world);
  }));

test('a submitted job regains all its requested nodes after a one-minute scheduler outage or a resume that races with a pause', () =>
  forSeeds(SEEDS, async (batch, world) => {
    // Any command would replace a lost node, so count the nodes before running the next one.
    const hasAllNodes = async (): Promise<void> => {
      await world.sleep(15_000);
      await world.until(() => withValidTickets(batch) === batch.wanted.nodes, 10_000, 'all nodes');
    };
    await submitLine(batch);
    for (let step = 0; step < COMMANDS / 2; step += 1) {
      await world.sleep(batch.between(0, WORK_MS));
      batch.isDown = true;
      await world.sleep(60_000);
      batch.isDown = false;
      await hasAllNodes();
      batch.isPaused = true;
      const pausing = batch.command({});
      await world.sleep(batch.between(0, 20_000));
      batch.isPaused = false;
      await Promise.all([pausing, batch.command({})]);
      await hasAllNodes();
    }
    await assertRecovers(batch, world);
  }));

test('submitting the next batch job is retried if the scheduler goes down just beforehand', () =>
  simulate({ seed: 1, clients: 3 }, async (world) => {
    const batch = new BatchWorld(world, 1, false);
    await submitLine(batch);
    batch.onSubmit = () => (batch.isDown = true);
    await world.until(() => batch.isDown, 3 * WORK_MS, 'the submission of a successor');
    batch.onSubmit = () => undefined;
    await world.sleep(30_000);
    batch.isDown = false;
    await world.until(() => batch.starts === 2, 2 * WORK_MS, 'the start of the successor');
    await assertRecovers(batch, world);
    batch.assertSound();
  }));

test('reducing the node count keeps running batch jobs first, and pausing removes all batch jobs', () =>
  forSeeds(SEEDS / 4, async (batch, world) => {
    batch.wanted = { ...batch.wanted, nodes: NODES_MAX };
    await submitLine(batch);
    await world.until(() => batch.working.length > 0, WORK_MS, 'a start');
    batch.wanted = { ...batch.wanted, nodes: 1 };
    await submitLine(batch);
    const { voidTickets } = batch;
    const kept = [...batch.jobs.values()].filter(({ ticket }) => !voidTickets.has(ticket));
    assert.deepEqual(
      kept.map(({ state }) => state),
      ['running'],
    );
    batch.isPaused = true;
    await batch.command({});
    const { submissions } = batch;
    await world.sleep(SETTLE_MS);
    assert.deepEqual([batch.jobs.size, batch.submissions], [0, submissions]);
    await assertRecovers(batch, world);
  }));

for (const [name, weather] of Object.entries({
  'never receives them': { ...CALM, isDeaf: true },
  'forgets every batch job': { ...CALM, forgetting: 1 },
  'forgets every batch job, and often does not answer': { ...CALM, forgetting: 1, failing: 0.5 },
  'never lists any batch jobs': { ...CALM, emptying: 1, emptyMs: 1e9, failing: 0.5 },
}))
  test(`submission attempts are bounded if the batch system ${name}`, () =>
    forSeeds(SEEDS / 4, async (batch, world) => {
      await submitLine(batch);
      await world.until(() => batch.working.length > 0, WORK_MS, 'a start');
      batch.weather = weather;
      await submitLine(batch);
      await world.sleep(10 * WORK_MS);
      // The command may retry two submissions, and each batch job makes up to three rounds of three
      // attempts.
      const { nodes } = batch.wanted;
      assert.ok(batch.submissions <= 2 * nodes + 2 + 9 * batch.starts, `${batch.submissions}`);
      await assertRecovers(batch, world);
    }));

test("work continues past the time limit when the scheduler's job limit equals the node count", () =>
  forSeeds(SEEDS / 2, async (batch, world) => {
    Object.assign(batch, { allowsRequeue: false, startsAtOnce: true, jobsMax: 2 });
    batch.wanted = { ...batch.wanted, nodes: 2 };
    await submitLine(batch);
    await world.until(() => batch.starts > 3, 3 * WORK_MS, 'a third round');
  }));

test('a batch job ends instead of holding its node if the scheduler refuses commands from compute nodes', () =>
  forSeeds(1, async (batch, world) => {
    Object.assign(batch, { allowsRequeue: false, startsAtOnce: true, deniesNodes: true });
    await submitLine(batch);
    await world.sleep(WORK_MS + 10_000);
    assert.equal(batch.jobs.size, 0);
    await batch.command({});
    assert.equal(batch.jobs.size, batch.wanted.nodes, 'a command on the login node asks again');
  }));
