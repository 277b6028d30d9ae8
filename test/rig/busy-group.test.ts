/**
 * Tests a busy group on real NFS clients. Each test has to wait through the server's grace period
 * after a restart.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skipUnlessLong } from '../support/long.ts';
import { reasonToSkip } from './catalogue.ts';
import { launchRig } from './launch.ts';
import { nfs3, nfs42 } from './systems/nfs.ts';

for (const spec of [nfs42, nfs3]) {
  const title = `${spec.name}: a group of four survives a killed member and a server restart`;
  test(title, { skip: skipUnlessLong || reasonToSkip(spec) }, async () => {
    const { status, record } = await launchRig(spec.name, 'busy-group');
    assert.equal(status, 0, record?.failed);
  });
}
