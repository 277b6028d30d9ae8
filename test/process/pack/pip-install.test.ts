/**
 * Tests that pip can build the package from source. A full build takes a minute, so it runs only
 * with FLOCKSTEP_TEST_LONG=1.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { skipUnlessLong } from '../../support/long.ts';
import { gitUrlOfWorkingTree, missingRegistry, run } from '../installed-helpers.ts';
import { repository } from '../targets/support.ts';
import { installCommand, PYTHON, whyNoWheel } from '../wheel-helpers.ts';

const SWEEP = `
import flockstep
with flockstep.Executor(workers=1) as pool:
    print(*pool.map(lambda x: x * x, range(4)))
`;

const skip = whyNoWheel();

test(
  'a pip build without Node fails with a message that lists the requirements',
  { skip },
  (context) => {
    const cwd = temporaryDirectory(context);
    const words = ['-m', 'pip', 'wheel', '--no-index', '--no-cache-dir', repository];
    const env = { PATH: cwd, PYTHONDONTWRITEBYTECODE: '1' };
    const { status, stderr } = spawnSync(PYTHON, words, { cwd, env, encoding: 'utf8' });
    assert.equal(status, 1);
    assert.match(stderr, /flockstep: PATH lacks node, npm.* Node >=\d+/);
  },
);

test(
  'the Python package installed from a git URL can run a parallel map',
  { skip: skipUnlessLong || skip },
  (context) => {
    const root = temporaryDirectory(context);
    const missing = missingRegistry(join(root, 'cache'));
    if (missing !== false) return context.skip(missing);
    const venv = join(root, 'venv');
    run(root, ...installCommand(gitUrlOfWorkingTree(root), venv));
    assert.equal(run(root, join(venv, 'bin/python'), '-I', '-c', SWEEP), '0 1 4 9\n');
  },
);
