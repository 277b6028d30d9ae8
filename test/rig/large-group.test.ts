/**
 * Tests on real clients that a large group fits within an ordinary user's process limit, and
 * survives the death of a member.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amount } from '../support/long.ts';
import { reasonToSkip } from './catalogue.ts';
import { launchRig } from './launch.ts';
import { moosefs } from './systems/moosefs.ts';

const MEMBERS = amount('FLOCKSTEP_TEST_MEMBERS', 4, 64);

test(
  `${MEMBERS} members on two clients give the right sum under ulimit -u 4096, and again after one is killed`,
  { skip: reasonToSkip(moosefs) },
  async (t) => {
    const { status, record } = await launchRig(moosefs.name, 'large-group', [`${MEMBERS}`]);
    assert.equal(status, 0, record?.failed);
    const { seconds, peakThreads } = record?.largeGroup ?? assert.fail('the rig has no record');
    for (const [step, time] of Object.entries(seconds)) t.diagnostic(`${step}: ${time} s`);
    t.diagnostic(`peak threads of the user: ${peakThreads}`);
  },
);
