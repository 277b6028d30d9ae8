/** Tests directories that are deeper than ordinary trees, under `--with` or named by a command. */
import assert from 'node:assert/strict';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { freshStatusAsync } from '../../../src/host/fs/file-stamp.ts';
import { readPathState } from '../../../src/host/inputs/paths/path-states.ts';
import { listFiles } from '../../../src/jobs/pipelines/shared/files.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test('a deep directory is listed completely, or refused if a path is too long', async (t) => {
  const root = temporaryDirectory(t);
  const chain = `${'d'.repeat(30)}/`.repeat(100);
  const [outer, inner] = [join(root, 'outer'), join(root, 'inner')];
  for (const top of [outer, inner]) mkdirSync(join(top, chain), { recursive: true });
  writeFileSync(join(inner, chain, 'f'), '');
  assert.deepEqual(
    (await listFiles(inner)).map(({ name }) => name),
    [`${chain}f`],
  );
  assert.ok((await readPathState(inner, freshStatusAsync))?.listing?.has(`${chain}f`));
  const nested = join(outer, chain, 'inner');
  renameSync(inner, nested);
  try {
    const refusal = { code: 'E_USAGE', message: /outer.* 4095 bytes/ };
    await assert.rejects(listFiles(outer), refusal);
    await assert.rejects(readPathState(outer, freshStatusAsync), refusal);
  } finally {
    // Node cannot remove a tree with such paths.
    renameSync(nested, inner);
  }
});
