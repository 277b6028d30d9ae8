import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

const textOf = (paths: RegExp): string =>
  projectFiles()
    .filter((path) => paths.test(path))
    .map((path) => readFileSync(join(projectRoot, path), 'utf8'))
    .join('\n');

test('every fault injection point appears once in the source and is enabled by a test', () => {
  const points = textOf(/^src\/.*\/fault-points\.ts$/).match(/(?<=\| )'[a-z-]+'/g) ?? [];
  const checked = textOf(/^src\/.*\.ts$/).match(/(?<=isFaultInjected\()'[a-z-]+'/g);
  assert.deepEqual(checked?.toSorted(), points.toSorted());
  const tests = textOf(/^test\/.*mutants\.test\.ts$/);
  const unused = points.filter((point) => !tests.includes(point));
  assert.deepEqual(unused, []);
});
