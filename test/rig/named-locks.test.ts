/**
 * Tests named locks on real NFS clients. Each test has to wait through the grace periods of two
 * server restarts.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skipUnlessLong } from '../support/long.ts';
import { reasonToSkip, RIGS } from './catalogue.ts';
import { launchRig } from './launch.ts';

for (const spec of RIGS.filter(({ name }) => ['nfs4.2', 'nfs3-nolock'].includes(name))) {
  const skip = skipUnlessLong || reasonToSkip(spec);
  test(
    `${spec.name}: a counter stays exact through a killed holder and server restarts`,
    { skip },
    async () => {
      const { status, record } = await launchRig(spec.name, 'named-locks', ['counter']);
      assert.equal(status, 0, record?.failed);
    },
  );
}
