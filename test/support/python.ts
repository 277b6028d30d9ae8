/**
 * Lets Python test programs use this repository's Python package, backed by the local build of
 * flockstep.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { repository } from '../process/targets/support.ts';

const interpreterOf = (name: string): string =>
  spawnSync(name, ['-c', 'import cloudpickle, sys; print(sys.executable)'], {
    encoding: 'utf8',
  }).stdout?.trim() ?? '';

/** An interpreter that has cloudpickle, or ''. */
export const PYTHON = interpreterOf('python3') || interpreterOf('/usr/bin/python3');

export const missingCloudpickle = PYTHON === '' && 'needs the package python3-cloudpickle';

const FIND_NUMERICS = `
from importlib.util import find_spec
assert all(map(find_spec, ["numpy", "scipy", "pandas", "numba"]))`;

export const missingNumerics = (): string | false =>
  missingCloudpickle ||
  (spawnSync(PYTHON, ['-c', FIND_NUMERICS]).status !== 0 &&
    'needs the packages python3-scipy, python3-pandas and python3-numba');

export const missingNumpy = (): string | false =>
  missingCloudpickle ||
  (spawnSync(PYTHON, ['-c', 'import numpy']).status !== 0 && 'needs the package python3-numpy');

export const PACKAGE_PATH = join(repository, 'src/python');
