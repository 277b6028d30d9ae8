/** Checks that test/golden has no files left over from deleted or renamed tests. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

test('every golden file belongs to a test file that uses it', () => {
  const files = projectFiles().filter((path) => path.startsWith('test/golden/'));
  assert.ok(files.length > 0, 'the golden files are found');
  const orphans = files.filter((path) => {
    const source = join(projectRoot, path.replace('golden/', '').replace(/\.txt$/, '.test.ts'));
    return !existsSync(source) || !readFileSync(source, 'utf8').includes('support/golden.ts');
  });
  assert.deepEqual(orphans, []);
});
