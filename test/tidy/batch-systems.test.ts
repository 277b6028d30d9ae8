/**
 * Checks that the differences between batch systems stay behind the `BatchSystem` interface
 * (docs/CONTRIBUTING.md).
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

const SYSTEMS = 'src/jobs/batch/systems/';
const LISTS = [`${SYSTEMS}known.ts`, `${SYSTEMS}enclosing.ts`];

test('code outside the batch system modules imports only their registries', () => {
  const outside = projectFiles().filter(
    (path) => /^src\/.*\.ts$/.test(path) && !path.startsWith(SYSTEMS),
  );
  const imports = outside.flatMap((path) =>
    (readFileSync(join(projectRoot, path), 'utf8').match(/(?<=')\.[^']*\.ts(?=')/g) ?? [])
      .map((target) => ({ path, target: join(dirname(path), target) }))
      .filter(({ target }) => target.startsWith(SYSTEMS)),
  );
  assert.ok(imports.length > 0, 'the imports of the list are found');
  assert.deepEqual(
    imports.filter(({ target }) => !LISTS.includes(target)),
    [],
  );
});
