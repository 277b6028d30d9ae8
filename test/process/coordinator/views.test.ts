/**
 * Tests real masters that join, leave, stall or are killed while the job continues. The timing of a
 * takeover is tested in model/takeover.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { skipUnlessLong } from '../../support/long.ts';
import { publishedResults, type Started } from '../targets/support.ts';
import { allExitWith, WitnessedJob } from '../witnessed-job.ts';
import { reportIn, waitUntil } from '../cli-helpers.ts';

const ITEMS = 12;

const viewsOf = (job: WitnessedJob): string[] =>
  readdirSync(join(job.directory, 'views')).toSorted();

/** Kills both masters of a job that has some results, and lets their successors complete it. */
const killAndResume = async (
  context: TestContext,
  resume: (job: WitnessedJob) => Started[],
): Promise<WitnessedJob> => {
  const job = new WitnessedJob(context, ITEMS);
  const masters = job.startRun(2);
  await job.untilBusy('first/1');
  job.release('first/1');
  const wholeResults = () => publishedResults(job.output, { isKilled: true });
  await waitUntil(
    () => existsSync(join(job.output, 'results')) && wholeResults().length === 2,
    'two results',
  );
  for (const { pid } of masters) process.kill(pid, 'SIGKILL');
  await Promise.all(masters.map(({ ended }) => ended));
  const before = wholeResults();
  job.releaseAll();
  await allExitWith(0, resume(job));
  job.assertComplete();
  const after = new Set(publishedResults(job.output).map(({ bytes }) => bytes));
  for (const { bytes } of before) assert.ok(after.has(bytes), 'a result is never replaced');
  return job;
};

describe('views', { concurrency: 2 }, () => {
  // Killing a master other than root is tested in process/frontends/cli-signals.
  test("row 34: the other masters take over root's items after it is killed with SIGKILL", async (context) => {
    const job = new WitnessedJob(context, ITEMS);
    const masters = job.startRun(3);
    const name = 'first/0';
    await job.untilBusy(name);
    await job.untilProved(1);
    process.kill(masters[0]!.pid, 'SIGKILL');
    await job.untilProved(2);
    job.releaseAll();
    const [root] = await allExitWith(0, masters.slice(1));
    const report = reportIn(root!);
    assert.deepEqual([report.masters, report.items, report.failed], [2, ITEMS, 0]);
    job.assertComplete();
    assert.deepEqual(
      job
        .lines()
        .filter(({ master }) => master === name)
        .map(({ event }) => event),
      ['start', 'start'],
      'no command of the killed master outlived its lease',
    );
  });

  // The next two cases are also simulated in model/views, and process/runner/storm covers them with
  // real processes.
  test(
    'a root that stalls past the TTL rejoins, and the new root prints the report',
    { skip: skipUnlessLong },
    async (context) => {
      const job = new WitnessedJob(context, ITEMS);
      const [sleeper, peer] = job.startRun(2) as [Started, Started];
      await Promise.all([job.untilBusy('first/0'), job.untilBusy('first/1')]);
      process.kill(sleeper.pid, 'SIGSTOP');
      await job.untilProved(2);
      process.kill(sleeper.pid, 'SIGCONT');
      await job.untilProved(3);
      job.releaseAll();
      const [dropped, root] = await allExitWith(0, [sleeper, peer]);
      assert.equal(dropped?.stdout, '', 'only root prints the report');
      const { view, items, published, failed } = reportIn(root!);
      assert.deepEqual([view, items, published, failed], [3, ITEMS, ITEMS, 0]);
      job.assertComplete();
    },
  );

  test(
    'no item runs twice when masters join, stall briefly or leave mid-run, including root',
    { skip: skipUnlessLong },
    async (context) => {
      const job = new WitnessedJob(context, ITEMS);
      const flags = ['--join', '--member-ttl', '60'];
      const first = job.startMaster('a', flags);
      await job.untilBusy('a');
      const second = job.startMaster('b', flags);
      const third = job.startMaster('c', [...flags, '--run-id', 'default']);
      await Promise.all([job.untilBusy('b'), job.untilBusy('c')]);
      const views = viewsOf(job);
      process.kill(second.pid, 'SIGSTOP');
      await sleep(2_000);
      process.kill(second.pid, 'SIGCONT');
      assert.deepEqual(viewsOf(job), views, 'the view did not change');
      process.kill(first.pid, 'SIGTERM');
      job.release('a');
      const [left] = await allExitWith(75, [first]);
      assert.equal(reportIn(left!).error?.code, 'E_INTERRUPTED');
      job.releaseAll();
      const ends = await allExitWith(0, [second, third]);
      assert.equal(job.starts('a').length, 2, 'it started nothing more');
      assert.ok(ends.some((end) => reportIn(end).masters === 2));
      assert.equal(job.starts().length, ITEMS, 'nothing ran twice');
      job.assertComplete();
    },
  );

  // Resuming under a different run ID is tested in process/runner/compaction.
  test('row 32: a run can be restarted immediately under the same ID after all masters are killed', async (context) => {
    const job = await killAndResume(context, (killed) => killed.startRun(2));
    assert.deepEqual(viewsOf(job), ['1.json', '2.json']);
  });

  test('joiners started right after all masters are killed do not wait for the dead masters', async (context) => {
    await killAndResume(context, (job) =>
      ['a', 'b'].map((name) => job.startMaster(name, ['--join'])),
    );
  });
});
