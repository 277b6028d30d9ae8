/**
 * Tests that code that tolerates failed file system calls still propagates programming errors, and
 * nothing else.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { hashFile } from '../../../src/host/fs/content.ts';
import { toWireError } from '../../../src/host/fs/locks/lock-messages.ts';
import { returnAllMovedFiles } from '../../../src/host/workers/target-directory.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('a programming error while reading an input is thrown rather than reported as an unreadable file', async (t) => {
  const path = `${temporaryDirectory(t)}/input`;
  writeFileSync(path, 'text');
  const failingWith = (error: Error) =>
    hashFile(path, {
      maxBytes: 100,
      onStatus: () => {
        throw error;
      },
    });
  await assert.rejects(failingWith(new TypeError('a bug')), TypeError);
  const denied = Object.assign(new Error('denied'), { code: 'EACCES' });
  assert.equal((await failingWith(denied)).kind, 'unreadable');
});

test('a bug in the lock process is not reported as a failed lock', () => {
  assert.equal(toWireError(new TypeError('a bug')).code, 'E_INVARIANT');
  assert.equal(toWireError(new Error('a failure')).code, 'E_LOCK');
});

test('a half-created scratch directory left by a killed master can be cleaned up', (t) => {
  const scratch = temporaryDirectory(t);
  writeFileSync(`${scratch}/.flockstep-target-made`, '');
  assert.doesNotThrow(() => returnAllMovedFiles(scratch));
});
