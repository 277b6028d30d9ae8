/**
 * Tests `stop`, `pause`, `resume`, `cancel` and `add` through the CLI, with and without live
 * masters.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { golden } from '../../support/golden.ts';
import { tagIf } from '../../support/tags.ts';
import { askUntil, waitUntil } from '../cli-helpers.ts';
import { steeredJob } from '../steering-helpers.ts';
import { isRunning } from '../../support/processes.ts';

for (const masters of [1, 2])
  test(`stop, pause, resume, cancel and add work on a running job with ${masters} masters${tagIf(masters === 2, '@gate')}`, async (t) => {
    const job = steeredJob(t, masters + 1);
    const line = `run --input in --masters ${masters}`;
    const run = job.work(line);
    await job.untilBegun(masters);
    golden(t, await job.ask('pause'));
    const running = job.began();
    const cancelled = await job.ask(`cancel ${running.map(({ name }) => name).join(' ')}`);
    golden(t, cancelled.replaceAll(/\d\.txt/g, 'N.txt'));
    await waitUntil(() => !running.some(({ pid }) => isRunning(pid)), 'the commands to end');
    job.makeInputs('more', 'x', 'y');
    golden(t, await job.ask('add --input more'));
    golden(t, await job.ask('cancel x'));
    await askUntil(
      () => job.ask('status'),
      (text) => /: paused; /.test(text) && text.includes(`${masters + 1} failed, 2 left`),
    );
    assert.equal(job.began().length, masters, 'no command has started during the pause');
    golden(t, await job.ask('resume'));
    await job.untilBegun(2 * masters);
    golden(t, await job.ask('stop'));
    golden(t, await job.ask('stop --now'));
    assert.equal((await run.ended).status, 75);

    job.allow();
    const again = await job.workToEnd('run --input in --retry-failed --json');
    assert.equal(again.status, 0, again.stderr);
    assert.equal((JSON.parse(again.stdout) as { items: number }).items, masters + 3);
    assert.ok(
      job.began().some(({ name }) => name === 'x'),
      'an added item comes back too',
    );
    await job.ask('verify flockstep-out');
    const epochs = join(job.path, 'flockstep-out/.flockstep/epochs');
    const mailboxes = join(epochs, readdirSync(epochs)[0] ?? '', 'calls/rank-0');
    assert.deepEqual(readdirSync(mailboxes), [], 'a command removes its mailbox');
  });

test('requests made while no master is running are stored for the next run', async (t) => {
  const job = steeredJob(t, 1);
  job.allow();
  assert.equal((await job.workToEnd('run --input in')).status, 0);
  job.makeInputs('more', 'x', 'y');
  for (const line of ['stop', 'add --input more', 'cancel y', 'pause'])
    golden(t, await job.ask(line));
  golden(t, await job.ask('cancel 0.txt y', 1));
  golden(t, await job.ask('cancel x nothing', 2));
  assert.match(
    await job.ask('status', 1),
    /paused, and no master is running; .*\n.* 1 done, 1 failed, 1 left of 3/,
  );

  const run = job.work('run --verbose --input in');
  await waitUntil(
    () => run.words().includes('inputs found') || run.words().includes('input found'),
    'the run',
  );
  assert.match(run.words(), /the job is paused/);
  assert.match(await job.ask('why'), /^The job is paused/);
  assert.equal(job.began().length, 1);
  await job.ask('resume');
  assert.equal((await run.ended).status, 1);
  assert.deepEqual(
    job.began().map(({ name }) => name),
    ['0.txt', 'x'],
  );
  assert.match(
    await job.ask('results --failed --columns input,reason'),
    /^y\tcancelled on request$/,
  );
  golden(t, await job.ask('resume'));
  await job.ask('verify flockstep-out');
});
