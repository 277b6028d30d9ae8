/** Checks that the product does not call Node's recursive mkdir, which misreports most errors. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

const RECURSIVE_MKDIR = /\bmkdir(Sync)?\([^;]*\brecursive\b/;

test('the product calls makeDirectories instead of the recursive mkdir', () => {
  const found = projectFiles()
    .filter((path) => /^src\/(?!testing\/).*\.ts$/.test(path))
    .filter((path) => RECURSIVE_MKDIR.test(readFileSync(join(projectRoot, path), 'utf8')));
  assert.deepEqual(found, []);
});
