/** A real Slurm and its squeue: the signals of the early warning do not end a long command. */
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { PAST_SECOND_REQUEST_MS, untilDraining } from './batch/draining.ts';
import { missingSlurm, SlurmCluster } from './slurm-cluster.ts';
import { publishedResults } from './targets/support.ts';
import { waitUntil } from '../support/wait.ts';

test(
  'CONT and TERM to a running job let its command finish',
  { skip: missingSlurm() },
  async (t) => {
    const cluster = await SlurmCluster.start(t, 1);
    const began = join(cluster.root, 'began');
    const output = join(cluster.root, 'out');
    const command = `sh -c 'touch ${began}; while [ -e ${began} ]; do sleep 0.5; done; echo $0' {} ::: 1 2`;
    const job = await cluster.submit([
      `--wrap=exec flockstep run --workers 1 --output ${output} -- ${command}`,
    ]);
    await waitUntil(() => existsSync(began), 'the command to begin');
    // What --signal=B:TERM@120 does, without waiting for a limit, which counts in minutes.
    for (const signal of ['CONT', 'TERM']) {
      const sent = await cluster.command('scancel', ['--batch', `--signal=${signal}`, job]);
      assert.equal(sent.status, 0, sent.stderr);
      await sleep(300);
    }
    await untilDraining(output);
    await sleep(PAST_SECOND_REQUEST_MS);
    rmSync(began);
    await cluster.untilEmpty();
    assert.equal((await cluster.verdict(job)).status, '75:0');
    assert.equal(publishedResults(output).length, 1);
  },
);
