/**
 * Checks that the exit status of each request command (`stop`, `pause`, `cancel` and so on) matches
 * its effect. `finish` checks each history with test/support/requests-judge.ts. Targeted cases
 * cover races that random seeds rarely reach.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { sha256 } from '../support/fs.ts';
import { assertReached, seeds } from '../support/long.ts';
import type { Intent } from '../support/requests-history.ts';
import { describeTally, runRequests, type Tally } from '../support/requests-run.ts';
import type { Trouble } from '../support/requests-troubles.ts';
import { SteeredJob, TTL_MS, type JobPlan } from '../support/requests-world.ts';

const SEEDS = seeds(10, 1_000);

const EVENTS = [
  ...['stop', 'stop-now', 'pause', 'resume', 'cancel', 'add', 'add-retry', 'retry', 'gc'].map(
    (kind) => `${kind} 0`,
  ),
  ...['0', '1', '69', '75', '76', 'killed'].map((status) => `status ${status}`),
  ...['command', 'gc', 'master'].flatMap((whom) => [`kill of ${whom}`, `stall of ${whom}`]),
  'fail of command',
  'full disk',
  'ENOSPC',
  'lost reply',
  'late name',
  'live',
  'stored',
  'ledger cancel',
  'ledger again',
  'ledger expire',
  'master E_INTERRUPTED',
];

test('exit statuses of random control commands and gc match their effects, even when processes stall or die', async (context) => {
  const tally: Tally = new Map();
  for (const seed of SEEDS) await runRequests(seed, tally);
  context.diagnostic(describeTally(tally));
  for (const what of EVENTS) assertReached((tally.get(what) ?? 0) > 0, `${what} has happened`);
});

const inJob = (plan: Partial<JobPlan>, body: (job: SteeredJob) => Promise<void>) => () =>
  simulate({ seed: 1, clients: 3 }, async (world) => {
    const job = new SteeredJob(world, { inputs: [...'abcd'], durationMs: () => 1_000, ...plan });
    await body(job);
    await job.finish();
  });

const statusOf = async (job: SteeredJob, intent: Intent): Promise<unknown> =>
  (await job.startCommand(2, intent).ended).end?.status;

/**
 * Runs and stops a job, leaving it with unfinished items and a master that has announced its exit.
 */
const runAndStop = async (job: SteeredJob): Promise<void> => {
  const { ended } = job.startMaster(0);
  await job.until('a start', () => job.history.starts.length > 0);
  assert.equal(await statusOf(job, { kind: 'stop-now' }), 0);
  await ended;
  await job.world.sleep(TTL_MS);
};

/**
 * Calls `attempt` with each fault point in turn, until it returns false because the point was not
 * reached.
 */
const atEachPoint = async (attempt: (point: number) => Promise<boolean>): Promise<void> => {
  for (let point = 0; await attempt(point);) point += 1;
};

test(
  'a request is stored at most once, even if its command fails or dies at any file operation',
  inJob({}, async (job) => {
    await runAndStop(job);
    const statuses = new Set<unknown>();
    const troubles: Trouble[] = [
      { kind: 'kill' },
      { kind: 'fail', calls: 1, effect: 'after' },
      { kind: 'fail', calls: 2, effect: 'after' },
      { kind: 'fail', calls: Infinity, effect: 'before' },
    ];
    for (const trouble of troubles)
      await atEachPoint(async (point) => {
        const { process, ended } = job.startCommand(1, { kind: 'pause' });
        job.troubles.arm(process, trouble, point);
        statuses.add((await ended).end?.status);
        return job.troubles.hasStruck(process);
      });
    await job.finish();
    assert.deepEqual(statuses, new Set([0, 1, 69, 76, 'killed']));
  }),
);

test(
  'a stalled cancel is not applied again after a later retry request',
  inJob({}, async (job) => {
    await runAndStop(job);
    const items = [sha256('d')];
    await atEachPoint(async (point) => {
      const { process, ended } = job.startCommand(1, { kind: 'cancel', items });
      const { directory, clock } = process.ports;
      const createOnce = directory.createOnce.bind(directory);
      let records = 0;
      directory.createOnce = async (...words) => {
        if (records++ === point) await clock.sleep(5_000);
        return createOnce(...words);
      };
      await job.world.sleep(1_000);
      await statusOf(job, { kind: 'add-retry', items });
      await ended;
      assert.equal(await statusOf(job, { kind: 'retry' }), 0);
      return records > point;
    });
  }),
);

test(
  'a joiner is not rejected if the disk fills temporarily during its lock proof',
  inJob({ durationMs: () => 20_000 }, async (job) => {
    const { world, history, troubles } = job;
    job.startMaster(0);
    await job.until('a start', () => history.starts.length > 0);
    const { kills } = world.faults;
    world.faults.kills = (call) => {
      if (history.fullDisks.length === 0 && call.operation === 'write' && /litmus/.test(call.path))
        troubles.setFull(true);
      return kills?.(call) ?? false;
    };
    job.startMaster(1);
    await job.until('the probation', () => history.fullDisks.length > 0);
    await world.sleep(TTL_MS / 4);
    troubles.setFull(false);
  }),
);

const FAILING: Partial<JobPlan> = {
  inputs: ['bad-a', 'bad-b', 'bad-c', 'bad-d', 'long'],
  durationMs: (name) => (name === 'long' ? 20_000 : 10),
  options: { maxAttempts: 1 },
};
const BAD = ['bad-a', 'bad-b', 'bad-c', 'bad-d'].map(sha256);

const untilFailed = (job: SteeredJob): Promise<void> =>
  job.until('the failures', () => BAD.every((item) => job.history.phaseOf(item) === 'failed'));

test(
  'a retry request completed by a new root does not reopen an item that has already failed again',
  inJob(FAILING, async (job) => {
    const { history } = job;
    const root = job.startMaster(0, { size: 3, rank: 0 }).process;
    for (const rank of [1, 2]) job.startMaster(rank, { size: 3, rank });
    await untilFailed(job);
    const isReopened = (item: string): boolean =>
      history.steps.get(item)?.some(({ kind }) => kind === 'again') === true;
    // Prevent root from recording that the request is complete.
    const { directory } = root.ports;
    const createOnce = directory.createOnce.bind(directory);
    directory.createOnce = (path, bytes, options) =>
      BAD.some(isReopened) && Buffer.from(bytes).includes('"kind":"applied"')
        ? new Promise(() => undefined)
        : createOnce(path, bytes, options);
    const { ended } = job.startCommand(2, { kind: 'retry' });
    const hasFailedAgain = (item: string): boolean =>
      isReopened(item) && history.phaseOf(item) === 'failed';
    await job.until('a second failure', () => BAD.some(hasFailedAgain));
    root.kill();
    assert.equal((await ended).end?.status, 0);
  }),
);

test(
  'add runs a failed item again only with --retry-failed',
  inJob(FAILING, async (job) => {
    for (const rank of [0, 1]) job.startMaster(rank, { size: 2, rank });
    await untilFailed(job);
    assert.equal(await statusOf(job, { kind: 'add', items: BAD }), 0);
    assert.equal(await statusOf(job, { kind: 'add-retry', items: BAD.slice(0, 1) }), 0);
    await job.world.sleep(TTL_MS);
    const starts = BAD.map((key) => job.history.starts.filter(({ item }) => item === key).length);
    assert.deepEqual(starts, [2, 1, 1, 1]);
  }),
);

for (const kind of ['pause', 'stop'] as const)
  test(
    `a master waiting to join obeys a ${kind} request that becomes visible late on its host`,
    inJob({ visibilityMs: 2_000 }, async (job) => {
      const { world } = job;
      await runAndStop(job);
      job.startMaster(1, { run: 'next', size: 2, rank: 1 });
      await world.sleep(100);
      const link = world.files.link.bind(world.files);
      world.files.link = (client, path, ...rest) => {
        const isNew = link(client, path, ...rest);
        if (isNew && client !== 1 && path.startsWith('shared/requests/'))
          world.files.holdBack(1, path, world.now + 2_000);
        return isNew;
      };
      assert.equal(await statusOf(job, { kind }), 0);
      job.startMaster(0, { run: 'next', size: 2, rank: 0 });
      await world.sleep(3 * TTL_MS);
    }),
  );

test(
  'a stop request does not affect a run that starts later',
  inJob({}, async (job) => {
    await runAndStop(job);
    assert.equal(await statusOf(job, { kind: 'stop' }), 0);
    const { end } = await job.startMaster(1).ended;
    assert.equal(typeof end?.outcome === 'object' && end.outcome.exitCode, 0);
  }),
);
