import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mountDiagnoses } from '../../../src/base/mounts/mount-diagnoses.ts';

const KEEPS_FLOCK_LOCAL = { none: false, posix: false, flock: true, all: true };

for (const [value, isLocal] of Object.entries(KEEPS_FLOCK_LOCAL))
  test(`the NFS option local_lock=${value} produces ${isLocal ? 'a' : 'no'} local-lock diagnosis`, () => {
    const options = `rw,vers=3,local_lock=${value}`;
    const codes = mountDiagnoses({ type: 'nfs', source: 'server:/', options }).map(
      ({ code }) => code,
    );
    assert.equal(codes.includes('nfs-local-lock'), isLocal);
  });
