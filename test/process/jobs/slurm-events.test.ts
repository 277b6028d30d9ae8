/**
 * Tests jobs on a real Slurm under time limits, preemption, node failures and changes made by the
 * user. Scenarios that are not specific to Slurm are in batch/scenarios.ts.
 *
 * Each test starts its own Slurm and spends most of its time waiting, so several run concurrently.
 * The tests that wait for a time limit come first, because Slurm's shortest limit is a minute.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { untilDraining } from '../batch/draining.ts';
import { missingSlurm } from '../slurm-cluster.ts';
import { Site, until } from '../slurm-site.ts';
import { publishedResults, repository } from '../targets/support.ts';
import { stepsOf } from '../../support/console-page.ts';

const together = { skip: missingSlurm(), concurrency: 6 };
const ONE_JOB = 'docs/examples/slurm/one-job.sh cases flockstep-out ./solve {}';

/**
 * The manual's Slurm pages, with each console block converted to a shell block that contains only
 * the commands.
 */
const PAGES = ['submit.md', 'slurm-scripts.md']
  .map((name) => readFileSync(join(repository, 'docs/how-to', name), 'utf8'))
  .join('')
  .replaceAll(/```console untested\n[\s\S]*?```/g, (block) => {
    const commands = stepsOf(block.replace(' untested', '')).map(({ typed }) => typed);
    // Two blocks need special handling: one demonstrates an error, and the other leaves batch jobs
    // that never start.
    if (block.includes('[E_USAGE]'))
      return `\`\`\`sh\n${commands.join('').trim()} 2>&1 | grep 'an item needs'\n\`\`\``;
    if (block.includes('PartitionDown')) commands.push('flockstep stop --output p\n');
    return `\`\`\`sh\n${commands.join('')}\`\`\``;
  });

describe("submit and the manual's examples on a real Slurm", together, () => {
  test('a batch job is no longer requeued after four allocations without progress', async (context) => {
    const site = await Site.open(context, { nodes: 1, items: 20 });
    await site.run('touch hold');
    const [id = ''] = await site.submit('--workers 1 --time 1m');
    assert.match(
      (await site.run('flockstep wait', 75)).stderr,
      /no command finished in its last 4/,
    );
    assert.deepEqual([await site.cluster.restarts(id), await site.cluster.queue()], [3, []]);
  });

  test('one-job.sh is still requeued and completes after a master is killed', async (context) => {
    const site = await Site.open(context, { nodes: 2, items: 16 });
    await site.run(`touch hold; echo 5 >seconds; sbatch --nodes=2 --time=1 ${ONE_JOB}`);
    await site.untilWorking(2);
    site.cluster.killMasterOn(1);
    await until('its command to end', () => site.cluster.commandsOn(1) === 0);
    await site.run('rm hold');
    await until('the requeue', async () => (await site.cluster.restarts('1')) > 0);
    await site.run('touch hold');
    const begun = site.witnessed('begun').length;
    await until('both masters', () => site.witnessed('begun').length >= begun + 2);
    site.cluster.killMasterOn(1);
    await until('its command to end', () => site.cluster.commandsOn(1) === 0);
    await site.run('echo 0 >seconds; rm hold');
    await site.assertDoneOnce();
    assert.deepEqual(await site.cluster.verdict('1'), { state: 'COMPLETED', status: '0:0' });
  });

  test('without SLURM_JOB_END_TIME, a master queries Slurm for the time limit and is requeued in time', async (context) => {
    const site = await Site.open(context, { nodes: 1, items: 14 });
    const line = /^sbatch .*--wrap=.*$/m.exec(PAGES)?.[0] ?? assert.fail();
    const short = line
      .replace(/--time=\S+/, '--time=1')
      .replace("'", "'unset SLURM_JOB_END_TIME; ");
    await site.run(`echo 5 >seconds; FLOCKSTEP_WORKERS=1 ${short}`);
    await until('the requeue', async () => (await site.cluster.restarts('1')) > 0);
    await site.assertDoneOnce();
    assert.deepEqual(await site.cluster.verdict('1'), { state: 'COMPLETED', status: '0:0' });
  });

  test('with --watch, one idle node stays allocated and another is requested when new files arrive', async (context) => {
    const site = await Site.open(context, { nodes: 2, items: 6 });
    await site.run('mkdir later; mv cases/* later');
    await site.submit('--nodes 2 --workers 1 --watch --watch-idle 60 --leave-idle 3');
    await until('a node to leave', async () => (await site.cluster.queue()).length === 1);
    await site.run('touch hold; mv later/* cases');
    await site.untilWorking(2);
    await site.run('rm hold; flockstep wait');
    await site.assertDoneOnce();
  });

  test("idle nodes, including root's, are released while the last long item runs", async (context) => {
    const site = await Site.open(context, { nodes: 3, items: 9 });
    await site.run('touch hold');
    await site.submit('--nodes 1 --workers 1');
    await site.untilWorking(1);
    await site.submit('--nodes 3 --workers 1');
    await site.untilWorking(3);
    const { item, node } = site.witnessed('begun').at(-1) ?? assert.fail();
    await site.run(`touch hold-${item}; rm hold`);
    await until('all other items', () => site.witnessed('ended').length === 8);
    await until('two nodes to leave', async () => (await site.cluster.queue()).length === 1);
    assert.equal((await site.run('squeue -h -o %N')).stdout.trim(), node);
    await site.run(`rm hold-${item}; flockstep wait`);
    await site.assertDoneOnce();
  });

  test('one-job.sh completes on the remaining nodes when one node dies', async (context) => {
    const site = await Site.open(context, { nodes: 3, items: 9, nodeTimeoutSeconds: 30 });
    await site.run(`touch hold; FLOCKSTEP_MEMBER_TTL=20 sbatch --nodes=3 ${ONE_JOB}`);
    await site.untilWorking(3);
    site.cluster.killNode(2);
    await until('Slurm to notice', async () =>
      /down/.test((await site.run('sinfo -h -n n2 -o %t')).stdout),
    );
    await site.run('rm hold');
    await site.assertDoneOnce();
    assert.deepEqual(await site.cluster.verdict('1'), { state: 'COMPLETED', status: '0:0' });
    assert.equal(await site.cluster.restarts('1'), 0);
  });

  test("every command in the manual's Slurm pages works as written", async (context) => {
    const site = await Site.open(context, { nodes: 4, items: 6 });
    await site.run(`cp solve train; printf 'mesh,cpus\\nfine,4\\n' >runs.csv`);
    for (const [, block = ''] of PAGES.matchAll(/```sh\n([\s\S]*?)```/g)) {
      // Occupy the nodes, so that the batch jobs are still queued when they are stopped. A batch
      // job that had started would exit with 75.
      const occupy = `other=$(sbatch --parsable --partition=gpu -N4 --exclusive --wrap='sleep 600')`;
      const isStopped = block.includes('flockstep stop');
      await site.run(isStopped ? `${occupy}\n${block}\nscancel $other` : block);
      await site.cluster.untilEmpty();
    }
    for (const output of ['out', 'flockstep-out', 'direct', 'one', 'many'])
      assert.equal(publishedResults(join(site.cluster.root, output)).length, site.items, output);
    const stopped = /^seq [\s\S]*?\{\}$/m.exec(PAGES)?.[0] ?? assert.fail();
    await site.run(`${stopped}\nflockstep wait sweep`);
    assert.equal(publishedResults(join(site.cluster.root, 'sweep')).length, 8);
    await site.cluster.untilEmpty();
    assert.doesNotMatch((await site.run('scontrol show jobs')).stdout, /JobState=(FAILED|TIMEOUT)/);
  });

  test('a batch job is requeued and completes after its only master is killed', async (context) => {
    const site = await Site.open(context, { nodes: 1, items: 4 });
    await site.run('touch hold');
    const [id = ''] = await site.submit('--workers 1');
    await site.untilWorking(1);
    site.cluster.killMasterOn(0);
    await until('the next start', () => site.witnessed('begun').length === 2);
    await site.run('rm hold; flockstep wait');
    await site.assertDoneOnce();
    assert.equal(await site.cluster.restarts(id), 1);
  });

  test('a job whose script is edited before a requeue repeats nothing, and ends as outdated', async (context) => {
    const site = await Site.open(context, { nodes: 1, items: 4 });
    await site.run('touch hold');
    const [id = ''] = await site.submit('--workers 1');
    await site.untilWorking(1);
    // Replace the file, because the running shell is still reading it.
    await site.run(`cp -p solve edited; echo 'echo new' >>edited; mv edited solve`);
    // Send the time-limit warning, so that the batch job requeues itself after this item.
    const { pid } = (await site.status()).masters[0] ?? assert.fail('no master');
    await site.run(`kill -USR2 ${pid}`);
    await untilDraining(join(site.cluster.root, 'flockstep-out'));
    await site.run('rm hold');

    const { stderr } = await site.run('flockstep wait', 1);
    assert.match(stderr, /1 result is outdated.*solve.*\[E_OUTDATED\]/);
    await site.assertDoneOnce();
    assert.equal(site.witnessed('begun').length, site.items);
    assert.equal(await site.cluster.restarts(id), 1);
    assert.deepEqual(await site.cluster.verdict(id), { state: 'FAILED', status: '1:0' });
    await site.run('flockstep wait', 1);
  });

  for (const [how, options] of [
    ['requeues preempted batch jobs', ''],
    ['cancels preempted batch jobs', '--partition scavenger'],
    ['is not allowed to requeue the batch job', '--sbatch --no-requeue'],
  ])
    test(`a job completes after being preempted by a site that ${how}`, async (context) => {
      const site = await Site.open(context, { nodes: 1, items: 6 });
      await site.run('touch hold');
      await site.submit(`--workers 2 ${options}`);
      await site.untilWorking(1);
      await site.run('srun --partition=urgent --exclusive rm hold');
      await site.run('flockstep wait');
      await site.assertDoneOnce();
      assert.ok(site.witnessed('begun').length > site.items, 'commands were interrupted');
    });

  test('repeating the submit command resumes a stopped job', async (context) => {
    const site = await Site.open(context, { nodes: 2, items: 10 });
    await site.run('touch hold');
    await site.submit('--nodes 3 --workers 1');
    await site.untilWorking(2);
    await site.stopWhileHeld();
    await site.run('flockstep wait', 75);
    await site.cluster.untilEmpty();
    assert.equal(site.witnessed('ended').length, 2, 'the running commands finish, and no others');
    assert.equal((await site.submit('--nodes 3 --workers 1')).length, 3);
    await site.run('flockstep wait');
    await site.assertDoneOnce();
  });

  test('a batch job removed with scancel is replaced only when submit is repeated', async (context) => {
    const site = await Site.open(context, { nodes: 2, items: 10 });
    await site.run('touch hold');
    const [id = ''] = await site.submit('--nodes 2 --workers 1');
    await site.untilWorking(2);
    await site.run(`scancel ${id}`);
    assert.equal((await site.submit('--nodes 2 --workers 1')).length, 1);
    assert.equal((await site.cluster.verdict(id)).state, 'CANCELLED');
    await site.run('rm hold; flockstep wait');
    await site.assertDoneOnce();
  });

  test('batch jobs are not requeued when the command or --setup always fails', async (context) => {
    const site = await Site.open(context, { nodes: 2, items: 6 });
    const failing = await site.submit('--nodes 3', 'false');
    await site.run('flockstep wait', 1);
    assert.equal((await site.status()).items.failed, 6);
    const unfit = await site.submit('--nodes 2 --output other --setup false');
    assert.match((await site.run('flockstep wait other', 69)).stderr, /E_SETUP/);
    await site.cluster.untilEmpty();
    for (const id of [...failing, ...unfit]) assert.equal(await site.cluster.restarts(id), 0);
  });

  test('an invalid partition or an exceeded partition limit is reported, and a corrected submit succeeds', async (context) => {
    const site = await Site.open(context, { nodes: 1, items: 2 });
    const refused = await site.run(
      'flockstep submit --partition none --input cases -- ./solve {}',
      69,
    );
    assert.match(refused.stderr, /sbatch: invalid partition specified: none.*E_BATCH/);
    await site.submit('--partition short --time 1h');
    assert.match((await site.run('flockstep wait', 69)).stderr, /PartitionTimeLimit/);
    assert.match((await site.run('flockstep why', 1)).stdout, /PartitionTimeLimit/);
    await site.submit('--partition short --time 5m');
    await site.run('flockstep wait');
    await site.assertDoneOnce();
  });

  test('special characters in an output directory name are not interpreted by Slurm, even in the log path', async (context) => {
    const site = await Site.open(context, { nodes: 1, items: 2 });
    for (const output of [`100%j "o'\n#SBATCH -x`, String.raw`a\%j`]) {
      const typed = `'${output.replaceAll("'", String.raw`'\''`)}'`;
      const [id] = await site.submit(`--output ${typed}`);
      await site.run(`flockstep wait ${typed}`);
      await site.cluster.untilEmpty();
      assert.match(
        readFileSync(join(site.cluster.root, output, `allocations/${id}.log`), 'utf8'),
        /all 2 items done/,
      );
    }
  });

  test('stop reaches the masters of a Slurm job array and lets their commands finish', async (context) => {
    const site = await Site.open(context, { nodes: 2, items: 8 });
    await site.run(
      'touch hold; sbatch docs/examples/slurm/array.sh cases flockstep-out ./solve {}',
    );
    await until('both elements', () => site.witnessed('begun').length === 2);
    await site.stopWhileHeld();
    await site.cluster.untilEmpty();
    assert.equal(publishedResults(join(site.cluster.root, 'flockstep-out')).length, 2);
  });

  test("the manual's srun command gives each master its whole node", async (context) => {
    const site = await Site.open(context, { nodes: 4, items: 4 });
    const srun = /^srun .*(?=\\$)/m.exec(PAGES)?.[0] ?? assert.fail();
    // Make Node report 64 CPUs, because a master would otherwise limit its workers to this
    // machine's CPU count.
    const more = `require('node:os').availableParallelism = () => 64; require('node:module').syncBuiltinESMExports()`;
    await site.run(`echo "${more}" >more.cjs; touch hold`);
    const ran = site.run(
      `NODE_OPTIONS='--require ./more.cjs' ${srun} flockstep master --create --input cases -- ./solve {}`,
    );
    await site.untilWorking(1);
    await until(
      '16 workers on each node',
      async () =>
        (await site.status()).masters.filter(({ workers }) => workers === 16).length === 4,
    );
    await site.run('rm hold');
    await ran;
  });
});
