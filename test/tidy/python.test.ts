/** The Python of the product passes a linter and a strict type check, for its oldest version. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { singlePythonFile } from '../../src/pack/python-file.ts';
import { missingPrograms } from '../process/targets/support.ts';
import { projectRoot } from './files.ts';

const STARTER = join(projectRoot, 'src/host/workers/command/starter.py');
const PACKAGE = 'src/python/flockstep';
const BACKEND = 'src/pack/build_backend.py';
const SINGLE = 'docs/examples/python/flockstep.py';
const SUBPACKAGE_IMPORT = /^\s*from (?:\.\.|flockstep\.)(_member|_inference|_executor|mpi)\b/gm;
const STRICT = ['--strict', '--cache-dir=/dev/null'];
const LINTED = [STARTER, PACKAGE, SINGLE, BACKEND, 'bench', 'test/process/python'];
const CHECKS = [
  ['flake8', 'the product, its tests and benchmarks', ['--max-line-length=100', ...LINTED]],
  ['mypy', 'the starter', [...STRICT, '--python-version=3.8', STARTER]],
  ['mypy', 'the package', [...STRICT, '--python-version=3.9', PACKAGE, BACKEND]],
  ['mypy', 'the single file', [...STRICT, '--python-version=3.9', SINGLE]],
] as const;

for (const [checker, what, words] of CHECKS)
  test(`${checker} accepts ${what}`, { skip: missingPrograms({ [checker]: checker }) }, () => {
    const run = spawnSync(checker, words, { cwd: projectRoot, encoding: 'utf8' });
    assert.equal(run.status, 0, `${run.stdout}${run.stderr}`);
  });

test('the single file agrees with the package’s master (npm run generate:docs)', () => {
  const joined = singlePythonFile(join(projectRoot, PACKAGE));
  assert.equal(readFileSync(join(projectRoot, SINGLE), 'utf8'), joined);
});

test('the member and the inference import no other subpackage, and the executor no member', () => {
  const allowed = { _member: [], _inference: [], _executor: ['_inference'] };
  for (const [name, others] of Object.entries(allowed)) {
    const folder = join(projectRoot, PACKAGE, name);
    const imported = readdirSync(folder)
      .filter((file) => file.endsWith('.py'))
      .flatMap((file) => [...readFileSync(join(folder, file), 'utf8').matchAll(SUBPACKAGE_IMPORT)])
      .map(([, subpackage]) => subpackage);
    assert.deepEqual([...new Set(imported)], others, name);
  }
});

test('the text of the starter, which is on its command line, matches no kill by our name', () => {
  assert.doesNotMatch(readFileSync(STARTER, 'utf8'), /flockstep|node/i);
});
