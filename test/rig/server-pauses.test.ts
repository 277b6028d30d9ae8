/**
 * Tests that every way of using flockstep survives a file server pause with default options. The
 * pause is simulated by sending SIGSTOP to bindfs. Each case has its own mounts, so all cases wait
 * concurrently.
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
/** Stagger the cases, because startup accounts for most of their CPU time. */
const START_INTERVAL_MS = 4_000;

const skip = skipUnlessLong || reasonToSkip(bindfs) || missingCloudpickle;
let started = 0;
const awaitTurn = (): Promise<void> => sleep(START_INTERVAL_MS * started++);
// Each concurrent `launchRig` adds signal listeners.
process.setMaxListeners(Infinity);

describe('a paused server', { concurrency: true }, () => {
  for (const seconds of PAUSES_SECONDS) {
    for (const { name } of WORKLOADS)
      test(
        `${name} survives when the file server is suspended for ${seconds} s`,
        { skip },
        async () => {
          await awaitTurn();
          const { status, record } = await launchRig(bindfs.name, 'pause', [name, `${seconds}`]);
          assert.equal(status, 0, record?.failed ?? JSON.stringify(record?.pause, null, 2));
        },
      );

    const title = `submit keeps its allocations while the file server is suspended for ${seconds} s`;
    test(title, { skip: skip || missingSlurm() }, async (context) => {
      await awaitTurn();
      await pauseUnderSubmit(context, seconds);
    });
  }
});
