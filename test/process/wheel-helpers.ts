/** Builds the wheel and installs it, without a network. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../support/remove-tree.ts';
import { repository } from './targets/support.ts';

/** The distribution's Python, which every user can run. */
export const PYTHON = '/usr/bin/python3';

export const whyNoWheel = (): string | false =>
  spawnSync(PYTHON, ['-c', 'import cloudpickle, pip']).status !== 0 &&
  'needs the Debian packages python3-pip and python3-cloudpickle';

const buildWheel = (): string => {
  const directory = mkdtempSync(join(tmpdir(), 'flockstep-tmp-'));
  process.once('exit', () => removeTree(directory));
  const packer = join(repository, 'dist/test/tools/pack/wheel.js');
  const said = execFileSync(process.execPath, [packer, directory], { encoding: 'utf8' });
  execFileSync('chmod', ['-R', 'a+rX', directory]);
  return said.split('\n')[0] ?? '';
};

let built: string | undefined;

/**
 * Builds the wheel once per test file, and returns its path. The wheel is readable by all users.
 */
export const builtWheel = (): string => (built ??= buildWheel());

/** The new environment gets a copy of the distribution's cloudpickle, and no other package. */
const INSTALL = `
  ${PYTHON} -m venv --without-pip "$2"
  cp -r "$(${PYTHON} -c 'import cloudpickle; print(*cloudpickle.__path__)')"* "$2"/lib/*/site-packages
  ${PYTHON} -m pip --python "$2/bin/python" install --quiet --no-index --no-cache-dir --disable-pip-version-check "$1"`;

/** The command that makes the virtual environment `venv`, and installs the wheel there. */
export const installCommand = (wheel: string, venv: string): [string, ...string[]] => [
  'sh',
  '-ec',
  INSTALL,
  'sh',
  wheel,
  venv,
];
