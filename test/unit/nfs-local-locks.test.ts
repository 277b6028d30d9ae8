import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mountFindings } from '../../src/mounts/mount-findings.ts';

const KEEPS_FLOCK_LOCAL = { none: false, posix: false, flock: true, all: true };

for (const [value, isLocal] of Object.entries(KEEPS_FLOCK_LOCAL))
  test(`local_lock=${value} is ${isLocal ? 'a' : 'no'} finding`, () => {
    const options = `rw,vers=3,local_lock=${value}`;
    const codes = mountFindings({ type: 'nfs', source: 'server:/', options }).map(
      ({ code }) => code,
    );
    assert.equal(codes.includes('nfs-local-lock'), isLocal);
  });
