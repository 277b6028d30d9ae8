/**
 * Tests inode numbers of 2^63 or more, which GlusterFS and BeeGFS use and Node reports as negative.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { isInProcLocks } from '../../../src/host/doctor/locks.ts';
import { imitateSlurm } from '../imitated-slurm.ts';
import { command } from '../../support/command.ts';
import { linesIn, temporaryDirectory } from '../../support/fs.ts';

test('submit queues a job in a directory with a large inode number @gate', async (context) => {
  const cwd = temporaryDirectory(context);
  for (const name of ['submitted', 'queue']) fs.writeFileSync(join(cwd, name), '');
  const { statSync } = fs;
  context.mock.method(fs, 'statSync', (...given: Parameters<typeof statSync>) => {
    const status = statSync(...given);
    if (typeof status?.ino === 'bigint') status.ino = BigInt.asIntN(64, status.ino | (2n ** 63n));
    return status;
  });
  syncBuiltinESMExports();
  context.after(() => {
    context.mock.reset();
    syncBuiltinESMExports();
  });
  const words = ['submit', '--', 'echo', ':::', 'a'];
  const { status, stderr } = await command(words, { cwd, environment: imitateSlurm(cwd) });
  assert.equal(status, 0, stderr);
  assert.equal(linesIn(join(cwd, 'queue')).length, 1);
});

test('doctor finds the lock of a file with a large inode number', () => {
  const listing = '1: FLOCK  ADVISORY  WRITE 7 00:01:18446744073709551615 0 EOF';
  assert.ok(isInProcLocks(listing, { device: 1n, inode: -1n }));
});
