/**
 * Measures the cost of a step that reads a large upstream job with synthetic results. With
 * FLOCKSTEP_TEST_LONG=1, that job has 100 000 items.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { makeLargeJob } from '../../../bench/large-job.ts';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { EarlierResults } from '../../../src/jobs/pipelines/earlier-results.ts';
import { openStep } from '../../../src/jobs/pipelines/step.ts';
import { amount } from '../../support/long.ts';
import { procFile } from '../../support/processes.ts';
import { Shell } from '../pipeline-helpers.ts';
import { waitUntil } from '../cli-helpers.ts';

const ITEMS = amount('FLOCKSTEP_STEP_ITEMS', 1_000, 100_000);
const NEW = 100;

/** Counts the file reads and directory listings in one poll. */
const requestsOf = async (context: TestContext, results: EarlierResults): Promise<number> => {
  const methods = (['listFresh', 'readFresh', 'readPart', 'examine'] as const).map((name) =>
    context.mock.method(RealDirectory.prototype, name),
  );
  results.changedKeys.clear();
  await results.poll();
  const count = methods.reduce((sum, { mock }) => sum + mock.callCount(), 0);
  context.mock.reset();
  return count;
};

test(`with ${ITEMS} upstream items, a step's file requests scale with new results, and --gather stays within 500 MB`, async (context) => {
  const shell = new Shell(context);
  const output = await makeLargeJob(shell.path, { items: ITEMS + NEW, done: ITEMS });
  const own = { directory: join(shell.path, 'none'), output: join(shell.path, 'none') };
  const { from } = await openStep({ from: [output], gathers: false, allowsFailed: false }, own);
  const results = new EarlierResults(from[0] ?? assert.fail(), {
    keyedBy: 'origin',
    notify: assert.fail,
  });
  shell.write('hold');
  // One item stays unfinished, so that the job is still running at every poll.
  const script =
    'echo >>begun; gate=hold; mkdir first && gate=begun; while [ -e $gate ]; do sleep 0.2; done; echo {}';
  // The synthetic results came from another command.
  await shell.expect(0, 'run --each-line list --output out --touch', script);
  const run = shell.start('run --output out --workers 2', script);
  await shell.untilLines('begun', 2);
  await waitUntil(
    () => results.poll().then(() => results.changedKeys.size === ITEMS),
    'the old results',
    600_000,
  );
  const idle = await requestsOf(context, results);
  shell.remove('hold');
  await shell.untilLines('begun', NEW);
  const busy = await requestsOf(context, results);
  const { size: news } = results.changedKeys;
  shell.remove('begun');
  assert.equal((await run.ended).status, 0);

  const gather = shell.start('run --from out --gather --output all', 'ls {} | wc -l >count');
  let peakKiB = 0;
  const sampler = setInterval(() => {
    peakKiB = Number(
      /VmHWM:\s*(\d+)/.exec(procFile(gather.child.pid ?? 0, 'status'))?.[1] ?? peakKiB,
    );
  }, 100);
  const { status, stderr } = await gather.ended.finally(() => clearInterval(sampler));
  const peakMB = Math.round((peakKiB * 1024) / 1e6);
  context.diagnostic(`${idle} requests for nothing new, ${busy} for ${news} results; ${peakMB} MB`);
  assert.deepEqual([status, shell.lines('count')], [0, [`${ITEMS + NEW}`]], stderr);
  // Each new item costs one result and at most three ledger transactions. A result that is still
  // being published takes extra requests to find.
  assert.ok(idle < 100 && news > 0 && busy < idle + 10 * NEW);
  assert.ok(peakMB > 0 && peakMB <= 500);
});
