/** MPI programs with a real Open MPI and a real Slurm: as commands of masters, and under flockstep.mpi. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { cleanEnvironment, CLI } from '../../support/processes.ts';
import { PACKAGE_PATH, PYTHON } from '../../support/python.ts';
import { isRoot } from '../batch/ordinary-user.ts';
import { missingSlurm } from '../slurm-cluster.ts';
import { Site } from '../slurm-site.ts';
import { missingPrograms } from '../targets/support.ts';

const SUM = String.raw`#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
int main(int count, char **words) {
  int own = atoi(words[1]), sum, rank;
  MPI_Init(&count, &words);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Allreduce(&own, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
  if (rank == 0) printf("%d\n", sum);
  return MPI_Finalize();
}`;

/**
 * Settings that a user would export for these commands. The last one prevents Open MPI from
 * starting a listening daemon.
 */
const SETTINGS = `export TMPDIR=$PWD OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1 \
  OMPI_MCA_pml=ob1 OMPI_MCA_btl=self,vader OMPI_MCA_ess_singleton_isolated=1`;
const ONCE = '--quiet --workers 1 --max-attempts 1 --timeout 60';

const compile = (directory: string): void => {
  writeFileSync(join(directory, 'sum.c'), SUM);
  execFileSync('mpicc', ['sum.c', '-o', 'sum'], { cwd: directory });
};

const lastLines = (output: string): string =>
  `flockstep results ${output} --columns last | sort -n | xargs`;

const missingMpi = missingPrograms({ mpicc: 'libopenmpi-dev', mpirun: 'openmpi-bin' });

/** mpirun listens on all interfaces, so it gets a network that has only loopback. */
const printedBy = (cwd: string, lines: string): string => {
  const script = `ip link set lo up; ${SETTINGS}; ln -sf ${CLI} flockstep; PATH=$PWD:$PATH; ${lines}`;
  const options = { cwd, env: cleanEnvironment, encoding: 'utf8', timeout: 240_000 } as const;
  const own = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const { status, stdout, stderr } = spawnSync('unshare', [...own, 'bash', '-ec', script], options);
  assert.equal(status, 0, stdout + stderr);
  return stdout;
};

describe('with Open MPI', { skip: isRoot ? missingMpi : 'needs root' }, () => {
  test('MPI programs run as independent items under both run and mpirun, and may call mpirun themselves @gate', (t) => {
    const cwd = temporaryDirectory(t);
    compile(cwd);
    const command = `sh -c '[ $0 = 100 ] && exec mpirun --oversubscribe -n 2 ./sum $0; ./sum $0' {}`;
    const lines = `flockstep run ${ONCE} --output alone -- ./sum {} ::: 1 10
      ${lastLines('alone')}
      mpirun --oversubscribe -n 2 flockstep master --create ${ONCE} --output out -- ${command} ::: 1 10 100
      ${lastLines('out')}`;
    assert.equal(printedBy(cwd, lines), '1 10\n1 10 200\n');
  });

  test('a rank of flockstep.mpi may call a real MPI program, mpirun and flockstep', (t) => {
    const cwd = temporaryDirectory(t);
    compile(cwd);
    const rank = `[ $PMI_RANK = 1 ] || exit 0; ./sum 3; mpirun --oversubscribe -n 2 ./sum 3
      flockstep run ${ONCE} --output out --print -- ./sum {} ::: 4`;
    const lines = `export PYTHONPATH=${PACKAGE_PATH}
      ${PYTHON} -B -m flockstep.mpi -n 2 sh -c '${rank}'
      ${PYTHON} -B -m flockstep.mpi -n 2 ./sum 1 || echo refused with $?`;
    assert.equal(printedBy(cwd, lines), '3\n6\n4\nrefused with 2\n');
  });

  const skip = availableParallelism() < 2 && 'needs two processors';
  test(
    'commands inherit an explicit mpirun CPU binding, but not the default one @gate',
    { skip },
    (t) => {
      const run = (options: string, output: string): string =>
        `mpirun ${options} -n 1 flockstep run ${ONCE} --output ${output} --print -- nproc --ignore={} ::: 0`;
      const lines = `nproc; ${run('', 'a')}; ${run('--use-hwthread-cpus --bind-to hwthread', 'b')}`;
      const [all, ...counts] = printedBy(temporaryDirectory(t), lines).trim().split('\n');
      assert.deepEqual(counts, [all, '1']);
    },
  );
});

test(
  'on Slurm, MPI programs run as independent items under both submit and srun, and may call srun themselves @gate',
  { skip: missingMpi || missingSlurm() },
  async (t) => {
    const site = await Site.open(t, { nodes: 2, items: 0 });
    compile(site.cluster.root);
    // The last item starts its own Slurm job step and counts that step's tasks.
    const command = `sh -c 'if [ $0 = 0 ]; then srun --overlap echo task | wc -l; else ./sum $0; fi' {}`;
    const items = `${ONCE} -- ${command} ::: 10 100 0`;
    const { stdout } = await site.run(`${SETTINGS}
      flockstep submit --nodes 1 --output queued ${items} >&2
      flockstep wait queued >&2
      ${lastLines('queued')}
      salloc --account lab --nodes 2 --ntasks-per-node 1 srun flockstep master --create --output tasks ${items} >&2
      ${lastLines('tasks')}`);
    assert.equal(stdout, '1 10 100\n1 10 100\n');
  },
);

const CHECKPOINTS = `import os, signal
from mpi4py.MPI import COMM_WORLD as comm
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR2, signal.SIGTERM])
for number in (signal.SIGUSR2, signal.SIGTERM):
    comm.barrier()
    if comm.rank == 0:
        os.kill(int(os.environ["MPIEXEC_PID"]), number)
    signal.sigwait([number])
nodes = comm.gather(os.environ["SLURM_NODEID"])
if nodes:
    print(*nodes)
`;

test(
  'on Slurm, mpiexec from flockstep.mpi --env uses both nodes, and its ranks survive SIGUSR2 and SIGTERM @gate',
  { skip: missingSlurm() },
  async (t) => {
    const site = await Site.open(t, { nodes: 2, items: 0 });
    cpSync(PACKAGE_PATH, join(site.cluster.root, 'python'), { recursive: true });
    writeFileSync(join(site.cluster.root, 'program.py'), CHECKPOINTS);
    const { stdout } = await site.run(`eval "$(PYTHONPATH=python ${PYTHON} -m flockstep.mpi --env)"
      salloc --account lab --nodes 2 --ntasks-per-node 1 \
        sh -c 'MPIEXEC_PID=$$ exec mpiexec -n 4 ${PYTHON} program.py' || true`);
    assert.equal(stdout, '0 0 1 1\n');
  },
);
