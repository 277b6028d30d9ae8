/**
 * Enforces the rules for flockstep's Python code that flake8 and mypy (`npm run lint`) do not
 * check.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { singlePythonFile } from '../tools/pack/python-file.ts';
import { findCycle } from './cycles.ts';
import { projectFiles, projectRoot } from './files.ts';
import { pythonConstants } from '../tools/pack/python-constants.ts';

const STARTER = join(projectRoot, 'src/host/workers/command/starter.py');
const PACKAGE = 'src/python/flockstep';
const SINGLE = 'docs/examples/python/flockstep.py';
const FROM_IMPORT = /^ *from (\.*)([\w.]*) import (\([^)]*|.*)/gm;
const SUBPACKAGE_IMPORT = /^\s*from (?:\.\.|flockstep\.)(_member|_inference|_executor|mpi)\b/gm;

test('the Python constants match the TypeScript source (npm run generate:docs)', () => {
  assert.equal(
    readFileSync(join(projectRoot, PACKAGE, '_constants.py'), 'utf8'),
    pythonConstants(),
  );
});

test('the single-file Python client matches the package source (npm run generate:docs)', () => {
  const joined = singlePythonFile(join(projectRoot, PACKAGE));
  assert.equal(readFileSync(join(projectRoot, SINGLE), 'utf8'), joined);
});

test('_member and _executor import no subpackage except _inference, and it and _lock import none', () => {
  const allowed = { _member: ['_inference'], _inference: [], _lock: [], _executor: ['_inference'] };
  for (const [name, others] of Object.entries(allowed)) {
    const folder = join(projectRoot, PACKAGE, name);
    const imported = readdirSync(folder)
      .filter((file) => file.endsWith('.py'))
      .flatMap((file) => [...readFileSync(join(folder, file), 'utf8').matchAll(SUBPACKAGE_IMPORT)])
      .map(([, subpackage]) => subpackage);
    assert.deepEqual([...new Set(imported)], others, name);
  }
});

test('the package has no import cycle, even through local or type-only imports', () => {
  const files = projectFiles().filter((path) => path.startsWith(PACKAGE) && path.endsWith('.py'));
  const fileOf = (module: string): string | undefined =>
    [`${module}.py`, `${module}/__init__.py`].find((path) => files.includes(path));
  const importsOf = (path: string): string[] =>
    [...readFileSync(join(projectRoot, path), 'utf8').matchAll(FROM_IMPORT)].flatMap(
      ([, dots = '', name = '', members = '']) => {
        const base = dots === '' ? 'src/python' : join(path, '../'.repeat(dots.length));
        const module = join(base, ...name.split('.'), '.');
        return members
          .split(',')
          .flatMap((member) => /\w+/.exec(member) ?? [])
          .flatMap((member) => fileOf(join(module, member)) ?? fileOf(module) ?? []);
      },
    );
  assert.ok(importsOf(`${PACKAGE}/mpi/_rank/context.py`).includes(`${PACKAGE}/mpi/_frames.py`));
  assert.deepEqual(findCycle(files, importsOf), []);
});

test('`pkill -f flockstep` and `pkill -f node` do not match the Python helper process that starts commands', () => {
  assert.doesNotMatch(readFileSync(STARTER, 'utf8'), /flockstep|node/i);
});
