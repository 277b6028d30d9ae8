/**
 * Every way to use flockstep survives a pause of its file server, with default options. SIGSTOP to
 * bindfs imitates the pause. Each case has its own mounts, and all of them wait at the same time.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { missingSlurm } from '../process/slurm-cluster.ts';
import { skipUnlessLong } from '../support/long.ts';
import { missingCloudpickle } from '../support/python.ts';
import { reasonToSkip } from './catalogue.ts';
import { launchRig } from './launch.ts';
import { pauseUnderSubmit } from './outages/submit.ts';
import { WORKLOADS } from './outages/workloads.ts';
import { sleep } from './rig.ts';
import { bindfs } from './systems/stacked.ts';

const PAUSES_SECONDS = [300, 45];
/** Starting takes most of the CPU time, so the cases take turns. */
const START_INTERVAL_MS = 4_000;

const skip = skipUnlessLong || reasonToSkip(bindfs) || missingCloudpickle;
let started = 0;
const awaitTurn = (): Promise<void> => sleep(START_INTERVAL_MS * started++);
// Each running rig listens for signals.
process.setMaxListeners(Infinity);

describe('a paused server', { concurrency: true }, () => {
  for (const seconds of PAUSES_SECONDS) {
    for (const { name } of WORKLOADS)
      test(`${name} survives a pause of ${seconds} s`, { skip }, async () => {
        await awaitTurn();
        const { status, record } = await launchRig(bindfs.name, 'pause', [name, `${seconds}`]);
        assert.equal(status, 0, record?.failed ?? JSON.stringify(record?.pause, null, 2));
      });

    const title = `submit keeps its allocations through a pause of ${seconds} s`;
    test(title, { skip: skip || missingSlurm() }, async (context) => {
      await awaitTurn();
      await pauseUnderSubmit(context, seconds);
    });
  }
});
