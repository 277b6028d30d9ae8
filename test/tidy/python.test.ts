/** The rules for the product's Python that flake8 and mypy (`npm run lint`) do not check. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { singlePythonFile } from '../tools/pack/python-file.ts';
import { projectRoot } from './files.ts';

const STARTER = join(projectRoot, 'src/host/workers/command/starter.py');
const PACKAGE = 'src/python/flockstep';
const SINGLE = 'docs/examples/python/flockstep.py';
const SUBPACKAGE_IMPORT = /^\s*from (?:\.\.|flockstep\.)(_member|_inference|_executor|mpi)\b/gm;

test('the single file agrees with the package’s master (npm run generate:docs)', () => {
  const joined = singlePythonFile(join(projectRoot, PACKAGE));
  assert.equal(readFileSync(join(projectRoot, SINGLE), 'utf8'), joined);
});

test('the member and the executor import only the inference, which imports no subpackage', () => {
  const allowed = { _member: ['_inference'], _inference: [], _executor: ['_inference'] };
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
