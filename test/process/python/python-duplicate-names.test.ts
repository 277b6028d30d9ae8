/**
 * Tests that the Python executor does not confuse different functions with the same name, or even
 * the same fingerprint.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { cleanEnvironment, CLI } from '../../support/processes.ts';
import { missingCloudpickle as skip, PACKAGE_PATH, PYTHON } from '../../support/python.ts';

const DEFINITIONS = `
import flockstep
from functools import partial

def make(is_linear):
    if is_linear:
        def model(x): return x
    else:
        def model(x): return x * x
    return model

def gap(truth, fit, x): return truth(x) - fit(x)
def gap_of_globals(x): return first(x) - second(x)
def is_shared(pair): return pair[0] is pair[1]

a, b = make(True), make(False)
`;

const printedBy = (cwd: string, script: string): string =>
  execFileSync(PYTHON, ['-B', '-'], {
    input: DEFINITIONS + script,
    cwd,
    env: { ...cleanEnvironment, FLOCKSTEP: CLI, PYTHONPATH: PACKAGE_PATH },
    encoding: 'utf8',
  });

test(
  'an Executor does not confuse submitted calls that differ only in same-named functions or in shared references',
  { skip },
  (context) => {
    const script = `
functions = [partial(gap, a, b, 3), partial(gap, b, a, 3)]
functions += [partial(is_shared, [[0]] * 2), partial(is_shared, [[0], [0]])]
with flockstep.Executor("job", 1) as pool:
    print(*(pool.submit(each).result() for each in functions))
`;
    assert.equal(printedBy(temporaryDirectory(context), script), '-6 6 True False\n');
  },
);

test(
  'a resumed run detects that two functions with the same name were swapped @gate',
  { skip },
  (context) => {
    const script = `
for first, second in (a, b), (b, a):
    with flockstep.Executor("job", 1, rerun="changed") as pool:
        calls = [(partial(gap, first, second), 3), (gap, first, second, 3), (gap_of_globals, 3)]
        print(*(pool.submit(*each).result() for each in calls))
`;
    assert.equal(printedBy(temporaryDirectory(context), script), '-6 -6 -6\n6 6 6\n');
  },
);
