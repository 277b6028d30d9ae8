/**
 * Tests, with a real Slurm and squeue, that the warning signals sent before a time limit do not
 * terminate a long-running command.
 */
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { PAST_SECOND_REQUEST_MS, untilDraining } from '../batch/draining.ts';
import { askUntil } from '../cli-helpers.ts';
import { missingSlurm, SlurmCluster } from '../slurm-cluster.ts';
import { publishedResults } from '../targets/support.ts';
import { waitUntil } from '../../support/wait.ts';

/** A batch job whose command runs until `began` is removed. */
const runningJob = async (t: TestContext) => {
  const cluster = await SlurmCluster.start(t, 1);
  const began = join(cluster.root, 'began');
  const output = join(cluster.root, 'out');
  const command = `sh -c 'trap "touch saved; exit" TERM; touch ${began}; while [ -e ${began} ]; do sleep 0.5; done; echo $0' {} ::: 1 2`;
  const job = await cluster.submit([
    `--wrap=exec flockstep run --workers 1 --shutdown-grace 60 --output ${output} -- ${command}`,
  ]);
  await waitUntil(() => existsSync(began), 'the command to begin');
  // Sends the same signals as --signal=B:TERM@120. This avoids waiting for a real time limit, which
  // Slurm measures in minutes.
  const warn = async (): Promise<void> => {
    for (const signal of ['CONT', 'TERM']) {
      const sent = await cluster.command('scancel', ['--batch', `--signal=${signal}`, job]);
      assert.equal(sent.status, 0, sent.stderr);
      await sleep(300);
    }
  };
  return { cluster, began, output, job, warn };
};

describe('CONT and TERM to a running job', { skip: missingSlurm(), concurrency: true }, () => {
  test("Slurm's warning signals let the running command finish, even with --shutdown-grace", async (t) => {
    const { cluster, began, output, job, warn } = await runningJob(t);
    await warn();
    await untilDraining(output);
    await sleep(PAST_SECOND_REQUEST_MS);
    rmSync(began);
    await cluster.untilEmpty();
    assert.equal((await cluster.verdict(job)).status, '75:0');
    assert.equal(publishedResults(output).length, 1);
  });

  test("with --shutdown-grace, the running command is signalled during a Slurm preemption's grace time @gate", async (t) => {
    const { cluster, job, warn } = await runningJob(t);
    cluster.administer('update', 'PartitionName=main', 'GraceTime=3600');
    await cluster.submit(['--partition=urgent', '--exclusive', '--wrap=true']);
    await askUntil(
      () => cluster.command('scontrol', ['show', 'job', job]),
      ({ stdout }) => / PreemptTime=[0-9]/.test(stdout),
    );
    await warn();
    await waitUntil(() => existsSync(join(cluster.root, 'saved')), 'the checkpoint');
  });
});
