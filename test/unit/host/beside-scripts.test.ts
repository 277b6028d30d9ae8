import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { listFilesBesideScripts } from '../../../src/host/workers/command/neighbours.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('editor backups and .yours copies are not treated as possible script dependencies', async (t) => {
  const directory = temporaryDirectory(t);
  for (const name of ['run.sh', 'sum.txt', 'sum.txt~', 'sum.txt.yours', 'sum.txt.yours2'])
    writeFileSync(join(directory, name), '');
  const script = join(directory, 'run.sh');
  const found = await listFilesBesideScripts(new Map([[script, script]]), []);
  assert.deepEqual(
    found.map(({ name }) => basename(name)),
    ['sum.txt'],
  );
});
