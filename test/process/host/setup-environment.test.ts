/** The variables that `--setup` exports, changes or unsets reach the commands. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { Neighbours } from '../../../src/host/workers/neighbours.ts';
import {
  readChanges,
  SETUP_VARIABLE,
  setupArguments,
} from '../../../src/host/workers/setup-shell.ts';
import { linesIn, temporaryDirectory } from '../../support/fs.ts';
import { isRunning } from '../../support/processes.ts';
import { command } from '../../support/command.ts';
import { killAllWith, startPool } from '../workers-helpers.ts';

const writeProgram = (file: string, script: string): void => {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
};

const runSetup = (t: TestContext, command: string, variables: NodeJS.ProcessEnv = {}) => {
  const cwd = temporaryDirectory(t);
  const [program = '', ...words] = setupArguments(cwd);
  const env = { PATH: '/usr/bin:/bin', ...variables, [SETUP_VARIABLE]: command };
  const { status, stdout, stderr } = spawnSync(program, words, { cwd, env, encoding: 'utf8' });
  return { status, stdout, stderr, changes: readChanges(cwd) };
};

test('variables exported by --setup are captured regardless of how the script exits', (t) => {
  const endings = [
    '',
    '# a comment',
    'exit 0',
    'exec true',
    'trap "echo bye" EXIT',
    'trap "echo bye" EXIT; leave() { exit; }; leave',
    'echo "exec true" >file; source ./file',
    'trap - DEBUG; exit 0',
    '(export A=inner; exit 0); cd /',
    'exec >/dev/null 2>&1 3>&- 9>&-; set -euC; IFS=x',
  ];
  for (const ending of endings) {
    const { status, changes } = runSetup(t, `export A=1; B=2; unset C\n${ending}`, { C: '3' });
    assert.deepEqual([status, changes], [0, { A: '1', C: null }], ending);
  }
});

test('a variable that --setup exports or unsets is passed on even if its value did not change', (t) => {
  const script = `export A=1 N="x E"; eval 'B=1; export B'; export "C=1"; unset D; (export E=1); E=1 true`;
  const { changes } = runSetup(t, script, { A: '1', B: '1', C: '1', E: '1' });
  assert.deepEqual(changes, { A: '1', B: '1', C: '1', D: null, N: 'x E' });
});

test('a failure to capture the --setup environment is not mistaken for an unchanged environment', (t) => {
  assert.equal(runSetup(t, 'export A=1; trap - DEBUG EXIT; exit 0').changes, null);
  assert.equal(runSetup(t, 'printf "A=1\\0" >after; trap - DEBUG EXIT; kill -9 $$').changes, null);
});

test('a --setup script has the same output and exit status as under /bin/sh', (t) => {
  const scripts = [
    String.raw`echo "a\tb"; echo $#`,
    'false',
    'false; exit',
    'set -e; false; echo unreached',
    'trap "exit 5" EXIT',
    'exec sh -c "exit 7"',
  ];
  for (const script of scripts) {
    const { status, stdout } = spawnSync('/bin/sh', ['-c', script], { encoding: 'utf8' });
    const ran = runSetup(t, script);
    assert.deepEqual([ran.status, ran.stdout, ran.stderr], [status, stdout, ''], script);
  }
});

test('--setup can use module load and conda activate without initializing them first', (t) => {
  const home = temporaryDirectory(t);
  writeProgram(join(home, 'init/bash'), 'module() { export LOADED=$2; }');
  writeProgram(join(home, 'etc/profile.d/conda.sh'), 'conda() { export ACTIVE=$2; }');
  writeProgram(join(home, 'bin/conda'), `[ "$1" = info ] && echo "${home}" || echo "ran $1"`);
  const script = 'set -eu; module load gcc; conda list; conda activate sim';
  for (const conda of [{ CONDA_EXE: `${home}/bin/conda` }, { PATH: `${home}/bin:/usr/bin` }]) {
    const { stdout, changes } = runSetup(t, script, { MODULESHOME: home, ...conda });
    assert.deepEqual([stdout, changes], ['ran list\n', { LOADED: 'gcc', ACTIVE: 'sim' }]);
  }
  assert.equal(runSetup(t, 'command -v module').status, 1);
});

test('--setup can activate a mamba or micromamba environment, and fails if the environment is missing', (t) => {
  const home = temporaryDirectory(t);
  for (const name of ['micromamba', 'mamba']) {
    const program = join(home, 'bin', name);
    const answers =
      '"shell activate sim --shell bash") echo "export ACTIVE=sim";; list) echo ran;;';
    writeProgram(program, `case "$*" in ${answers} *) exit 3;; esac`);
    for (const found of [{ MAMBA_EXE: program }, { PATH: `${home}/bin:/usr/bin` }]) {
      const { stdout, changes } = runSetup(t, `set -eu; ${name} list; ${name} activate sim`, found);
      assert.deepEqual([stdout, changes], ['ran\n', { ACTIVE: 'sim' }]);
      assert.equal(runSetup(t, `${name} activate absent`, found).status, 3);
    }
  }
  assert.equal(runSetup(t, 'type -t micromamba | grep function').status, 1);
});

for (const starter of ['python', 'threads'] as const)
  test(`with the ${starter} spawner, commands of all masters get the --setup variables, and a daemon started by --setup keeps running`, async (t) => {
    const place = temporaryDirectory(t);
    t.after(() => killAllWith(place));
    writeProgram(join(place, 'bin/tool'), 'echo "tool $OMP_NUM_THREADS $GOMAXPROCS"');
    const setup = String.raw`cd ${place}; echo . >>runs
      export PATH=$PWD/bin:$PATH TEXT=$'a=\n\xff\n' OMP_NUM_THREADS=7; unset HOME
      greet() { echo "hello $1"; }; export -f greet
      setsid sh -c 'echo $$ >daemon; exec sleep 600' &
      until [ -s daemon ]; do sleep 0.01; done`;
    const neighbours = (): Neighbours => new Neighbours([place]);
    const resources = { job: 'job', command: ['tool'], setup, cpus: 2, neighbours };
    for (const own of [{ commands: { leftoverWaitMs: 10 } }, {}]) {
      const bench = await startPool(t, { starter, resources, ...own });
      const output = async (...argv: string[]): Promise<string> =>
        atob((await bench.run(argv)).stdoutBase64);
      assert.equal(await output('tool'), 'tool 7 2\n');
      const script = 'greet you; printf %s "$TEXT"; printenv HOME; pwd';
      assert.equal(await output('bash', '-c', script), `hello you\na=\n\xff\n${process.cwd()}\n`);
      assert.equal((await bench.run(['sleep', '600'], { timeoutMs: 1 })).timedOut, true);
    }
    assert.deepEqual(linesIn(join(place, 'runs')), ['.']);
    assert.ok(isRunning(Number(linesIn(join(place, 'daemon'))[0])));
  });

test('the command is looked up in PATH after --setup, and setup variables are not stored in the job', async (t) => {
  const cwd = temporaryDirectory(t);
  writeProgram(join(cwd, 'bin/tool'), 'echo "${#SECRET}"');
  writeFileSync(join(cwd, 'activate'), 'export PATH=$PWD/bin:$PATH SECRET=swordfish\n');
  const words = ['run', '--quiet', '--print', '--setup', 'source ./activate', '--'];
  const mistyped = await command([...words, 'tolo', ':::', 'a'], { cwd });
  assert.equal(mistyped.status, 2);
  assert.match(mistyped.stderr, /command: tolo is not found in PATH/);
  const ended = await command([...words, 'tool', ':::', 'a'], { cwd });
  assert.deepEqual([ended.status, ended.stdout], [0, '9\n'], ended.stderr);
  assert.equal(spawnSync('grep', ['-r', 'swordfish', join(cwd, 'flockstep-out')]).status, 1);
});
