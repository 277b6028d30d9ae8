/**
 * Tests file server failovers on real NFS, with default options and a grace period of 90 s. The
 * scenarios are in outages/scenarios.ts.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { skipUnlessLong } from '../support/long.ts';
import { reasonToSkip } from './catalogue.ts';
import { launchRig } from './launch.ts';
import { nfs3, nfs42 } from './systems/nfs.ts';

const TITLES = {
  restart: 'a job and a group survive a restart of the server',
  'late-client':
    'a job and a group survive a failover in which one client reconnects a minute after the other',
  takeover:
    'a host cut off from the file server is replaced, and damages no output when it reconnects',
};

describe('failovers', { concurrency: 2 }, () => {
  for (const spec of [nfs42, nfs3])
    for (const [name, title] of Object.entries(TITLES))
      test(`${spec.name}: ${title}`, { skip: skipUnlessLong || reasonToSkip(spec) }, async () => {
        const { status, record } = await launchRig(spec.name, 'failover', [name]);
        assert.equal(status, 0, record?.failed ?? JSON.stringify(record?.failovers, null, 2));
      });
});
