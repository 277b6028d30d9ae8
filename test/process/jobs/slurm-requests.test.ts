/**
 * Tests how a real Slurm handles the resource requests of `submit`. unit/jobs/slurm.test.ts covers
 * the many variants.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { missingSlurm } from '../slurm-cluster.ts';
import { Site } from '../slurm-site.ts';

test(
  'unsatisfiable Slurm requests are reported, and per-item CPU and memory needs are allocated',
  { skip: missingSlurm() },
  async (context) => {
    const site = await Site.open(context, { nodes: 1, items: 2 });
    await site.submit('--cpus 17');
    assert.match((await site.run('flockstep wait', 69)).stderr, /Partition[^]*less time, CPUs/);
    site.cluster.administer('create', 'PartitionName=brief', 'Nodes=ALL', 'MaxTime=20');
    await site.submit('--partition short,brief --time 1h');
    assert.match((await site.run('flockstep wait', 69)).stderr, /Partition(TimeLimit|Config)/);
    const [held = ''] = await site.submit(
      '--cpus 4 --cpus-per-item 2 --memory-per-item 100M --sbatch=-QH',
    );
    const { stdout } = await site.run(`scontrol show job ${held}`);
    assert.match(stdout, /MinCPUsNode=4 MinMemoryNode=456M/);
    assert.match((await site.run('flockstep why', 1)).stdout, /JobHeldUser[^]*scontrol release/);
    await site.run(`scontrol release ${held}; flockstep wait`);
    await site.assertDoneOnce();
  },
);

test(
  'a whole-node batch job gets as much memory as the site allows',
  { skip: missingSlurm() },
  async (context) => {
    const site = await Site.open(context, { nodes: 2, items: 2 });
    const submit = (options: string): string =>
      `flockstep submit --input cases --workers 1 ${options} -- ./solve {}`;
    const refused = await site.run(`unset SBATCH_ACCOUNT; ${submit('--nodes 4')}`, 69);
    assert.match(refused.stderr, /name your project/);
    const log = readFileSync(join(site.cluster.root, 'controller.log'), 'utf8');
    assert.equal(
      log.match(/a request has come/g)?.length,
      2,
      'one with the memory, and one without',
    );

    // The first command creates the submission, and the others repeat or change it.
    for (const [options, memory, isWarned] of [
      ['--account plain', '500M', true],
      ['--account plain', '500M', false],
      ['--account exact', '250M', true],
      ['--partition capped', '3000M', false],
      ['--sbatch=--mem=700M', '700M', false],
    ] as const) {
      const { stdout, stderr } = await site.run(
        `${submit(`${options} --sbatch=--hold`)}; squeue -h -o %m`,
      );
      assert.deepEqual(
        [stdout.trim(), stderr.includes("all of a node's memory")],
        [memory, isWarned],
        options,
      );
    }

    await site.run(`touch hold; ${submit('--nodes 2')}`);
    await site.untilWorking(2);
    const { stdout } = await site.run('scontrol show nodes');
    assert.deepEqual(stdout.match(/(?<=AllocMem=)\d+/g), ['4000', '6000']);
    await site.run('rm hold; flockstep wait');
    await site.assertDoneOnce();
  },
);
