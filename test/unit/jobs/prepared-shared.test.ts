/** The directory that a master prepares for `--with`. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { PreparedShared } from '../../../src/jobs/pipelines/shared/prepared.ts';
import { temporaryDirectory } from '../../support/fs.ts';

// Since Node 23, `rmSync` removes a whole tree in one call, which flockstep would mistake for a
// hung file system call.
test('the directory prepared for --with is removed asynchronously', async (t) => {
  const run = { output: temporaryDirectory(t), epoch: 'epoch' };
  const prepared = new PreparedShared([], run as ConstructorParameters<typeof PreparedShared>[1]);
  const root = Reflect.get(prepared, 'root') as string;
  mkdirSync(join(root, 'all/item'), { recursive: true });
  const closed = prepared.close();
  assert.ok(existsSync(root));
  await closed;
  assert.ok(!existsSync(root));
});
