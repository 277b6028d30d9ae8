/** The directory that a master prepares for `--with`. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { PreparedShared } from '../../../src/jobs/pipelines/shared/prepared.ts';
import { temporaryDirectory } from '../../support/fs.ts';

// From Node 23 on, `rmSync` removes a tree in one call, which the guard would take for a hang.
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
