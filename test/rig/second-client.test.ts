/**
 * Runs second-client.ts on a file system with simulated caches and, with FLOCKSTEP_TEST_LONG=1, on
 * real servers.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skipUnlessLong } from '../support/long.ts';
import { reasonToSkip, RIGS } from './catalogue.ts';
import { launchRig } from './launch.ts';

const NAMES = ['caching-fuse', 'nfs4.2', 'moosefs', 'glusterfs'];

for (const spec of RIGS.filter(({ name }) => NAMES.includes(name)))
  test(
    `${spec.name}: a second client can inspect and control a job`,
    { skip: (spec.name !== 'caching-fuse' && skipUnlessLong) || reasonToSkip(spec) },
    async () => {
      const { status, record } = await launchRig(spec.name, 'commands');
      assert.equal(status, 0, record?.failed);
    },
  );

for (const spec of RIGS.filter(({ name }) => ['nfs4.2', 'nfs3'].includes(name)))
  test(
    `${spec.name}: a run uses the script and the samples that another client has just replaced`,
    { skip: skipUnlessLong || reasonToSkip(spec) },
    async () => {
      const { status, record } = await launchRig(spec.name, 'replaced');
      assert.equal(status, 0, record?.failed);
    },
  );
