/** Tests that all real lock types behave alike, even between descriptors in one process. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LockProcess } from '../../../src/host/fs/locks/lock-process.ts';
import { FileLocks } from '../../../src/host/fs/locks/locks.ts';
import { LOCK_KINDS } from '../../../src/base/records/lock-kinds.ts';
import { temporaryDirectory } from '../../support/fs.ts';

for (const kind of LOCK_KINDS)
  test(`P-7: a ${kind} lock is owned by its file descriptor, not by the process`, async (context) => {
    const root = temporaryDirectory(context);
    const here = new FileLocks(root);
    const elsewhere = new LockProcess({ root, callTimeoutMs: 60_000 });
    context.after(() => elsewhere.close());
    const options = { create: true, kind };
    const holder = await here.open('a.lock', options);
    const neighbour = await here.open('a.lock', options);
    const other = await elsewhere.open('a.lock', options);
    assert.equal((await holder.tryExclusive()).kind, 'acquired');
    assert.equal((await holder.tryExclusive()).kind, 'acquired');
    assert.equal((await neighbour.tryExclusive()).kind, 'contended');
    await neighbour.close();
    assert.equal((await other.tryExclusive()).kind, 'contended');
    await holder.close();
    assert.equal((await other.tryExclusive()).kind, 'acquired');
    await other.close();
  });
