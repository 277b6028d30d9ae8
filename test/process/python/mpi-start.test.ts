/** Tests how flockstep.mpi starts its ranks, and the shell environment that `--env` sets up. */
import assert from 'node:assert/strict';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test, type TestContext } from 'node:test';
import { withoutRankVariables } from '../../../src/host/process/rank-variables.ts';
import { threadVariables } from '../../../src/host/workers/thread-variables.ts';
import { hasLaunchSpecificRunId, placementOf } from '../../../src/jobs/site/launcher.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { inDirectory } from '../mpi-helpers.ts';
import { start } from '../targets/support.ts';

type Texts = Record<string, string>;

const IMPORT = 'import os, subprocess, sys, time\nfrom mpi4py.MPI import COMM_WORLD as comm\n';
const SUM = `from mpi4py.MPI import COMM_WORLD as comm
total = comm.reduce(1)
if total: print(total)
`;
const STEP = 'SLURM_JOB_ID=7 SLURM_STEP_ID=0 SLURM_NTASKS=2 SLURM_PROCID=1 SLURM_LOCALID=0';

/** Share a bytecode cache, because compiling the package would dominate each process's run time. */
const cache = mkdtempSync(join(tmpdir(), 'flockstep-bytecode-'));
after(() => rmSync(cache, { recursive: true }));

/**
 * Runs `script` in a shell that has evaluated the output of `--env`. In the script, `$PY` is a
 * Python that cannot import flockstep, and `mpi` runs `python -m flockstep.mpi`.
 */
const shell = async (context: TestContext, script: string, files: Texts = {}) => {
  const directory = temporaryDirectory(context);
  mkdirSync(join(directory, 'bin'));
  for (const [name, text] of Object.entries({ 'sum.py': SUM, ...files }))
    writeFileSync(join(directory, name), text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  const prelude = `export PY='${PYTHON}' PATH=$PWD/bin:$PATH PYTHONPYCACHEPREFIX='${cache}'
    unset PYTHONPATH PYTHONUNBUFFERED PYTHONDONTWRITEBYTECODE
    mpi() { PYTHONPATH='${PACKAGE_PATH}' "$PY" -m flockstep.mpi "$@"; }
    eval "$(mpi --env)"`;
  const line = [...inDirectory(directory), 'bash', '-c', `${prelude}\n${script}`];
  return { directory, ...(await start(context, line).ended) };
};

const printed = async (context: TestContext, script: string, files?: Texts): Promise<string[]> => {
  const { status, stdout, stderr } = await shell(context, script, files);
  assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
  return stdout.trimEnd().split('\n');
};

describe('flockstep.mpi startup', { concurrency: 2 }, () => {
  test("each rank gets its own launcher variables, but a nested flockstep sees the master's", async (context) => {
    const show = `-c 'import json, os; print(json.dumps(dict(os.environ)))'`;
    const script = `${STEP} SLURM_CPUS_PER_TASK=2 GOMAXPROCS=5 mpi --masters 1 -n 3 ${show}`;
    const ranks = (await printed(context, script)).map((line) => JSON.parse(line) as Texts);
    const last = ranks.find((each) => each['OMPI_COMM_WORLD_RANK'] === '2') ?? {};
    for (const name of ['OMPI_COMM_WORLD_LOCAL_RANK', 'PMI_RANK', 'SLURM_PROCID', 'SLURM_LOCALID'])
      assert.equal(last[name], '2', name);
    for (const name of ['OMPI_COMM_WORLD_SIZE', 'PMI_SIZE', 'SLURM_NTASKS'])
      assert.equal(last[name], '3', name);
    for (const [name, value] of Object.entries(threadVariables(1, process.env, {})))
      if (value === '1') assert.equal(last[name], name === 'GOMAXPROCS' ? '5' : '1', name);
    const step = Object.fromEntries(STEP.split(' ').map((each) => each.split('='))) as Texts;
    assert.deepEqual(placementOf(last), placementOf(step));
    const underMpirun = withoutRankVariables({ ...last, OMPI_NUM_APP_CTX: '1' });
    assert.equal(underMpirun['OMPI_COMM_WORLD_RANK'], '2');
    assert.equal(underMpirun['PMI_RANK'], undefined);
  });

  test('ranks are distributed by node slot count, and masters on one host split its CPUs', async (context) => {
    const program = `from flockstep.mpi._blocks import Blocks
from flockstep.mpi._master import options, processors, slurm_step
print([slurm_step.shares_of(options.Options([], ranks), [6, 2]) for ranks in (None, 4, 1)])
blocks = Blocks(6, 3, [1, 4, 6])
print([blocks.master_of(rank) for rank in range(6)])
processors._limits_of_job = processors._limits_of_process = list
sites = [processors.Site(host, list(range(12)), None, 12) for host in "aba"]
print(*map(tuple, processors.assignments_of(2, blocks, sites)))`;
    assert.deepEqual(await printed(context, 'mpi rules.py', { 'rules.py': program }), [
      '[[6, 2], [3, 1], [1]]',
      '[0, 1, 1, 1, 2, 2]',
      '(4, 6, 1, 3, 4, 15, 0) (5, 6, 2, 3, 4, 15, 0)',
    ]);
  });

  test('mpiexec counts slots as Open MPI and MPICH do', async (context) => {
    const program = `from flockstep.mpi._master import host_lists, mpiexec_options
host_lists.processors_here = lambda: 8
def slots(*words, lines=""):
    with open("hosts", "w") as file: file.write(lines.replace("H", "localhost"))
    print(mpiexec_options.parse_mpiexec([*words, "true"]).local_slots, end=" ")
for lines in "H # all", "H\\nH", "H:3", "H max_slots=4", "H max-slots=9 slots = 5":
    slots("-hostfile", "hosts", lines=lines)
slots("-f", "hosts", lines="H")
slots("-H", "localhost", "-host", "localhost:2,localhost:*")`;
    const lines = await printed(context, 'mpi rules.py', { 'rules.py': program });
    assert.deepEqual(lines, ['8 2 3 4 5 1 11']);
  });

  test('hints that name flockstep CLI options are rewritten to name the equivalent flockstep.mpi settings', async (context) => {
    const script = `mpi -c 'from flockstep.mpi._master.options import in_own_terms
print(in_own_terms("try --lock names. Use --size 2, as in \`qualify --size 2 --lock fcntl\`"))'`;
    assert.deepEqual(await printed(context, script), [
      'try FLOCKSTEP_LOCK=names. Use --masters 2, as in `qualify --size 2 --lock fcntl`',
    ]);
  });

  test('-genv reaches all programs of a run, and mpi4py has package metadata', async (context) => {
    const script = `mpiexec -env A own -n 1 sh -c 'echo $A' : -genv A all -n 1 sh -c 'echo $A' | sort
      "$PY" -c 'import importlib.metadata as m, mpi4py; print(m.version("mpi4py") == mpi4py.__version__)'`;
    assert.deepEqual(await printed(context, script), ['all', 'own', 'True']);
  });

  test("the srun step requests its nodes' GPUs and saves the batch job's variables for the ranks", async (context) => {
    const srun = `#!/bin/sh
      for word; do case $word in --gpus*) printf '%s ' "$word";; esac; done
      echo "$SLURM_GPUS$SLURM_GPU_BIND$SLURM_GPUS_ON_NODE $FLOCKSTEP_MPI_STEP"`;
    const script = `export SLURM_JOB_ID=7 SLURM_TASKS_PER_NODE=1,1 SLURM_GPUS_ON_NODE=4
      for each in GPUS=8 GPUS=a100:0 GPUS_PER_TASK=1 GPU_BIND=closest JOB_NAME=mine; do
        env SLURM_$each mpiexec -n 1 true
      done`;
    assert.deepEqual(await printed(context, script, { 'bin/srun': srun }), [
      '--gpus-per-socket=1 4 [[1], {"SLURM_GPUS": "8"}]',
      '4 [[1], {"SLURM_GPUS": "a100:0"}]',
      '--gpus-per-socket=1 4 [[1], {"SLURM_GPUS_PER_TASK": "1"}]',
      '4 [[1], {"SLURM_GPU_BIND": "closest"}]',
      '4 [[1], {"SLURM_JOB_NAME": "mine"}]',
    ]);
  });

  test('the colon that separates mpiexec programs is not passed to srun', async (context) => {
    const srun = `#!/bin/sh
      while [ "\${1#--}" != "$1" ]; do shift; done
      for word; do [ "$word" != : ] || exit 1; done
      exec "$@"`;
    const script = `SLURM_JOB_ID=7 SLURM_TASKS_PER_NODE=2 SLURM_SUBMIT_HOST=$(uname -n) \\
      mpiexec -n 1 echo a : -n 1 echo b | sort`;
    assert.deepEqual(await printed(context, script, { 'bin/srun': srun }), ['a', 'b']);
  });

  test('any command that runs Python can be a rank, and Python without a launcher has world size 1', async (context) => {
    const script = `"$PY" sum.py
      mpirun --oversubscribe --bind-to none -np 3 "$PY" sum.py
      mpi -n 2 twice
      mpiexec -n 2 "$PY" closing.py
      mpiexec -n 1 "$PY" nested.py
      module() { echo "$WORD \${PWD##*/}"; }; export -f module
      mpiexec -n 1 -x WORD=in -wdir bin bash -c module`;
    const lines = await printed(context, script, {
      'bin/twice': '#!/bin/sh\n"$PY" sum.py\n"$PY" -m mpi4py -rc threads=False sum.py\n',
      'closing.py': 'import subprocess, sys; subprocess.run([sys.executable, "sum.py"])',
      'nested.py': `import multiprocessing
early = multiprocessing.get_context("fork").Process(target=__import__, args=["mpi4py.MPI"])
early.start()
early.join()
${IMPORT}subprocess.run(["mpiexec", "-n", "4", "sum.py"])
child = subprocess.run([sys.executable, "sum.py"], capture_output=True, text=True)
print("a child process of a rank cannot communicate" in child.stderr)`,
    });
    assert.deepEqual(lines, ['1', '3', '2', '2', '2', '4', 'True', 'in bin']);
  });

  test('a rank started through a wrapper command reports its exception and flushes C output on Abort', async (context) => {
    const program = `${IMPORT}import ctypes
comm.barrier()
if comm.rank == 0: time.sleep(600)
exec(sys.argv[1])`;
    const script = `fail() { mpiexec -n 2 env "$PY" fails.py "$1"; echo " $?"; }
      fail '1 / 0'
      fail 'sys.excepthook = lambda *_: None; [].pop()'
      fail 'ctypes.CDLL(None).printf(b"last"); comm.Abort(7)'`;
    const { stdout, stderr } = await shell(context, script, { 'fails.py': program });
    assert.equal(stdout, ' 1\n 1\nlast 7\n');
    assert.match(stderr, /rank 1 on \S+ failed: ZeroDivisionError.*failed: IndexError/s);
    assert.equal(stderr.split('Traceback').length, 2);
  });

  test('an MPI program runs even if its files shadow standard Python modules such as queue and random', async (context) => {
    const script = 'mpi -n 2 queue.py; "$PY" queue.py';
    const files = {
      'queue.py': `import token\n${SUM}import random\nassert token.mine and random.mine`,
      'token.py': 'mine = True',
      'random.py': 'mine = True',
    };
    assert.deepEqual(await printed(context, script, files), ['2', '1']);
  });

  test('unsupported launch commands are rejected with a one-line error', async (context) => {
    const refusals = [
      ['mpiexec -n 1 sum.py : sum.py', 2, /by ":" needs its own -n/],
      ['mpirun -c 0 "$PY" sum.py', 2, /-c needs an integer/],
      ['mpirun --map-by PPR:1:socket sum.py', 2, /use ppr:RANKS:node/],
      ['mpirun --map-by slot:PE=2 sum.py', 2, /pass -n/],
      ['mpi --lock names sum.py', 2, /set FLOCKSTEP_LOCK instead/],
      ['mpiexec -host localhost,other.invalid sum.py', 2, /-host lists the host other/],
      ['mpirun -n 2 "$PY" -m flockstep.mpi sum.py', 2, /this mpiexec is a wrapper for/],
      ['mpi --master 2 sum.py', 2, /did you mean --masters\?/],
      ['mpiexec -n2 sum.py', 2, /did you mean -n 2\?/],
      ['mpi -n 100000 sum.py', 78, /cannot start 100000 ranks/],
      [`mpi -n ${'9'.repeat(5000)} sum.py`, 2, /-n needs an integer/],
      ['cc -o solver solver.c && mpiexec -n 2 env ./solver', 2, /linked with a real MPI/],
      [`${STEP} "$PY" sum.py`, 2, /2 tasks.*python -m flockstep\.mpi sum\.py/],
      ['LSB_MCPU_HOSTS="a 1 b 1" mpiexec -n 1 true', 0, /uses only this host/],
    ] as const;
    const script = refusals.map(([line]) => `${line}; echo $?`).join('\n');
    const files = { 'solver.c': 'void MPI_Init(void) {} int main(void) { MPI_Init(); }' };
    const { stdout, stderr } = await shell(context, script, files);
    assert.equal(stdout, refusals.map(([, status]) => `${status}\n`).join(''), stderr);
    for (const [index, [, , said]] of refusals.entries())
      assert.match(stderr.split('\n')[index] ?? '', said);
  });

  test('a rank that has loaded the real mpi4py fails the run', async (context) => {
    const program = `import mmap, os, time
mapped = mmap.mmap(os.open("bin/mpi4py/MPI.so", os.O_RDWR), 0)
while os.path.exists("bin/mpi4py/MPI.so"): time.sleep(0.1)`;
    const script = `mkdir bin/mpi4py; echo >bin/mpi4py/MPI.so
      mpi -n 2 sh -c '"$PY" maps.py; true'; echo $?
      mpi -n 2 sh -c 'timeout 90 "$PY" maps.py; true'; echo $?
      mpi -n 2 sh -c 'PYTHONPATH=src true'; echo $?
      rm -r bin/mpi4py`;
    const { stdout, stderr } = await shell(context, script, { 'maps.py': program });
    assert.equal(stdout, '1\n1\n0\n', stderr);
    assert.match(stderr, /^(flockstep: rank 0 on \S+ imported the real mpi4py.*\n){2}$/);
  });

  test('masters with different program arguments reject each other, and their directory has mode 0700', async (context) => {
    const script = `umask 0
      for gain in 1 2; do (mpi --masters 2 --dir meet sum.py $gain; echo $?) & done; wait`;
    const { directory, stdout, stderr } = await shell(context, script);
    assert.equal(stdout, '2\n2\n', stderr);
    assert.match(stderr, /runs 'sum\.py 1', but this one runs 'sum\.py 2'/);
    assert.equal(statSync(join(directory, 'meet')).mode & 0o777, 0o700);
  });

  test('a batch job ID is not enough to distinguish one MPI launch from another', () => {
    const pmi = { PMI_RANK: '0', PMI_SIZE: '2' };
    const step = { SLURM_JOB_ID: '7', SLURM_STEP_ID: '0', SLURM_PROCID: '0', SLURM_NTASKS: '2' };
    for (const [environment, isNamed] of [
      [{ ...pmi, PBS_JOBID: '41' }, false],
      [{ ...pmi, ...step }, false],
      [{ ...pmi, ...step, PMI_JOBID: '7.0' }, true],
      [step, true],
    ] as const) {
      const launched = placementOf(environment);
      assert.ok(launched.kind === 'task');
      assert.equal(hasLaunchSpecificRunId(environment, launched.placement), isNamed);
    }
  });

  test('--env works from a package copy with no execute bits and a quote in its path', async (context) => {
    const copy = join(temporaryDirectory(context), "it's a copy");
    cpSync(PACKAGE_PATH, copy, { recursive: true });
    const commands = join(copy, 'flockstep/mpi/_commands');
    for (const name of ['mpiexec', 'mpirun']) chmodSync(join(commands, name), 0o644);
    const script = `eval "$(XDG_CACHE_HOME=$PWD PYTHONPATH="${copy}" "$PY" -m flockstep.mpi --env)"
      mpirun -n 1 -c 'import flockstep; print(flockstep.__file__)'`;
    assert.deepEqual(await printed(context, script), [join(copy, 'flockstep/__init__.py')]);
  });

  test('--env never adds a directory to PATH that other users can modify', async (context) => {
    const script = `mkdir cache temporary; export XDG_CACHE_HOME=$PWD/cache TMPDIR=$PWD/temporary
      mpi -c 'import glob, os
from flockstep.mpi import _shell
_shell._COMMANDS = os.getcwd()
def show(): print(os.path.relpath(_shell._command_folder()).partition("/")[0])
show()
for path in "cache", "cache/*", "cache/*/*", "cache/*/*/mpirun":
    os.chmod(glob.glob(path)[0], 0o720)
    show()
    os.chmod(glob.glob(path)[0], 0o700)
os.chmod("cache", 0o1777)
show()
os.chmod(".", 0o777)
show()'`;
    const { stdout, stderr } = await shell(context, `umask 077; ${script}`);
    assert.equal(stdout, `cache\n${'temporary\n'.repeat(4)}cache\n`, stderr);
    assert.match(stderr, /another user can change it\)\. Set XDG_CACHE_HOME/);
  });
});
