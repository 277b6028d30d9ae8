/** Tests the lock on a path between two clients of each real file system. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amount, skipUnlessLong } from '../support/long.ts';
import { reasonToSkip, RIGS } from './catalogue.ts';
import { launchRig } from './launch.ts';

const NFS = ['nfs4.2', 'nfs3-nolock'];
const OTHERS = ['smb3.1.1', 'glusterfs', 'moosefs', 'cephfs'];

const run = async (rig: string, ...words: string[]): Promise<void> => {
  const { status, record } = await launchRig(rig, 'named-locks', words);
  assert.equal(status, 0, record?.failed);
};

for (const spec of RIGS.filter(({ name }) => [...NFS, ...OTHERS].includes(name))) {
  const { name } = spec;
  test(
    `${name}: a race has one winner and a counter stays exact, or the mount is refused`,
    { skip: (name !== 'moosefs' && skipUnlessLong) || reasonToSkip(spec) },
    () => run(name, 'path-race', `${amount('FLOCKSTEP_TEST_RACES', 200, 2_000)}`),
  );
  if (NFS.includes(name))
    test(
      `${name}: a counter stays exact through a killed holder, a cut-off host and server restarts`,
      { skip: skipUnlessLong || reasonToSkip(spec) },
      () => run(name, 'path-faults'),
    );
}
