/**
 * Checks that the examples in the Python reference work, and that the reference generator detects
 * missing documentation.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { repository } from '../targets/support.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { CLI } from '../../support/processes.ts';
import { missingCloudpickle, PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { pythonEntries } from '../../tools/docs/python-reference/page.ts';

const skip = missingCloudpickle;

test('the examples in api-python.md print the documented output', { skip }, (context) => {
  const cwd = temporaryDirectory(context);
  const page = readFileSync(join(repository, 'docs/reference/api-python.md'), 'utf8');
  // Remove the code fences, which doctest would treat as expected output.
  writeFileSync(join(cwd, 'page.txt'), page.replaceAll('```', ''));
  const command = join(cwd, 'command');
  writeFileSync(command, `#!/bin/sh\nexec '${process.execPath}' '${CLI}' "$@"\n`, { mode: 0o755 });
  const ran = spawnSync(PYTHON, ['-B', '-X', 'utf8', '-m', 'doctest', '-v', 'page.txt'], {
    cwd,
    env: { ...process.env, PYTHONPATH: PACKAGE_PATH, FLOCKSTEP: command },
    encoding: 'utf8',
    timeout: 300_000,
  });
  assert.equal(ran.status, 0, ran.stdout + ran.stderr);
  assert.match(ran.stdout, /^[1-9]\d* passed/m);
});

test(
  'the Python reference generator rejects an undocumented public method, parameter or attribute',
  { skip },
  (context) => {
    const folder = temporaryDirectory(context);
    for (const [member, message] of [
      ['def run(self) -> None: pass', /Task\.run has no docstring/],
      ['def run(self, limit: int) -> None: "Runs."', /Task\.run and its code differ in limit/],
      ['def __init__(self) -> None: self.count = 0', /Task and its code differ in count/],
    ] as const) {
      const source = `__all__ = ["Task"]\nclass Task:\n  "A task."\n  ${member}\n`;
      writeFileSync(join(folder, '__init__.py'), source);
      assert.throws(() => pythonEntries(folder), message);
    }
  },
);
