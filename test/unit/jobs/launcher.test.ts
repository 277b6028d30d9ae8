/**
 * Tests the detection of ranks from a launcher's environment, with a case for each launcher and
 * each kind of incomplete environment.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { parse } from '../../../src/library/options/parse.ts';
import { parseCpuQuota } from '../../../src/host/process/control-group.ts';
import {
  isInSlurmShell,
  LAUNCHERS,
  memberPlacementOf,
  placementOf,
  runIdOf,
  type Launched,
} from '../../../src/jobs/site/launcher.ts';
import { allocatedMemoryBytes } from '../../../src/jobs/site/memory.ts';
import { ranksNamedBy, withoutLauncher } from '../../../src/host/workers/launcher-variables.ts';
import { allocatedCpus, availableCpus } from '../../../src/jobs/site/cpus.ts';
import { membershipOfMaster } from '../../../src/library/options/settings.ts';
import { isRunId } from '../../../src/base/records/ids.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { Notifier } from '../../../src/display/monitoring/notify.ts';

const SLURM = { SLURM_JOB_ID: '77', SLURM_STEP_ID: '0', SLURM_PROCID: '2', SLURM_NTASKS: '4' };

const TASKS = [
  ['Slurm step', SLURM, 'Slurm', 2, 4, '77.0', null],
  [
    'Slurm step smaller than its job',
    { ...SLURM, SLURM_STEP_NUM_TASKS: '3' },
    'Slurm',
    2,
    3,
    '77.0',
    null,
  ],
  ['PMI', { PMI_RANK: '0', PMI_SIZE: '2' }, 'PMI', 0, 2, null, null],
  [
    'PMI with a job id and a local size',
    { PMI_RANK: '1', PMI_SIZE: '2', PMI_JOBID: 'kvs_1', MPI_LOCALNRANKS: '2' },
    'PMI',
    1,
    2,
    'kvs_1',
    2,
  ],
  [
    'PMI under srun, with both sets of variables present',
    { ...SLURM, PMI_RANK: '2', PMI_SIZE: '4' },
    'PMI',
    2,
    4,
    '77.0',
    null,
  ],
  [
    'PMIx with the size given by PRRTE',
    { PMIX_RANK: '1', PMIX_NAMESPACE: 'ns7', PRTE_COMM_WORLD_SIZE: '2' },
    'PMIx',
    1,
    2,
    'ns7',
    null,
  ],
  [
    'Open MPI 4',
    {
      OMPI_COMM_WORLD_RANK: '3',
      OMPI_COMM_WORLD_SIZE: '4',
      OMPI_COMM_WORLD_LOCAL_SIZE: '2',
      OMPI_MCA_ess_base_jobid: '123',
    },
    'Open MPI',
    3,
    4,
    '123',
    2,
  ],
  [
    'Open MPI inside an allocation, where the Slurm step belongs to mpirun itself',
    {
      ...SLURM,
      SLURM_PROCID: '0',
      SLURM_NTASKS: '1',
      OMPI_COMM_WORLD_RANK: '3',
      OMPI_COMM_WORLD_SIZE: '4',
      OMPI_MCA_ess_base_jobid: '9',
    },
    'Open MPI',
    3,
    4,
    '9',
    null,
  ],
  [
    'MVAPICH2 mpirun_rsh, which passes the rank in PMI_ID',
    { PMI_ID: '1', PMI_PORT: 'a:4711', MPIRUN_NPROCS: '3', MPIRUN_ID: '815', MPIRUN_MPD: '0' },
    'MVAPICH2',
    1,
    3,
    '815',
    null,
  ],
  [
    'mpirun_rsh in a Slurm job',
    { SLURM_JOB_ID: '77', SLURM_PROCID: '0', PMI_ID: '0', MPIRUN_NPROCS: '2', MPIRUN_ID: '815' },
    'MVAPICH2',
    0,
    2,
    '77.815',
    null,
  ],
  [
    'the parallel universe of HTCondor',
    {
      _CONDOR_PROCNO: '3',
      _CONDOR_NPROCS: '4',
      _CONDOR_SCRATCH_DIR: '/execute/dir_9',
      _CONDOR_REMOTE_SPOOL_DIR: '/spool/12/0/cluster12.proc0.subproc0',
    },
    'HTCondor',
    3,
    4,
    runIdOf(['/spool/12/0/cluster12.proc0.subproc0']),
    null,
  ],
  [
    'LSF, which numbers tasks from 1',
    { LSB_JOBID: '8', LSB_JOBINDEX: '0', LSF_PM_TASKID: '1', LSB_DJOB_NUMPROC: '3' },
    'LSF',
    0,
    3,
    '8.0',
    null,
  ],
  [
    'jsrun',
    { LSB_JOBID: '8', JSM_NAMESPACE_ID: '1', JSM_NAMESPACE_RANK: '5', JSM_NAMESPACE_SIZE: '6' },
    'jsrun',
    5,
    6,
    '8.1',
    null,
  ],
  [
    'Flux',
    { FLUX_JOB_ID: '42', FLUX_TASK_RANK: '0', FLUX_JOB_SIZE: '2' },
    'Flux',
    0,
    2,
    '42',
    null,
  ],
] as const;

for (const [name, environment, launcher, rank, size, run, localSize] of TASKS)
  test(`reads the rank and size from a launcher's environment: ${name}`, () => {
    const answer = placementOf(environment);
    assert.equal(answer.kind, 'task');
    if (answer.kind === 'task')
      assert.deepEqual(answer.placement, { launcher, rank, size, run, localSize });
  });

/**
 * Complete environments, captured from real launchers or, where none was available, taken from
 * their documentation.
 */
const WHOLE = JSON.parse(
  readFileSync(
    join(resolve(import.meta.dirname, '../../../..'), 'test/vectors/launcher-environments.json'),
    'utf8',
  ),
) as {
  name: string;
  source: string;
  environment: Record<string, string>;
  placement: Launched;
}[];

for (const { name, source, environment, placement } of WHOLE)
  test(`reads the placement from a full environment (${source}): ${name}`, () =>
    assert.deepEqual(placementOf(environment), placement));

test('the fixtures include at least ten captured launcher environments', () => {
  assert.ok(WHOLE.filter(({ source }) => source.startsWith('captured')).length >= 10);
});

const wholeOf = (name: string): Record<string, string> => {
  const found = WHOLE.find((each) => each.name === name);
  assert.ok(found !== undefined, name);
  return found.environment;
};

const CONTRADICTIONS = [
  [
    'srun in a shell of mpirun -n 1',
    {
      ...wholeOf('srun in a job of two nodes'),
      OMPI_COMM_WORLD_RANK: '0',
      OMPI_COMM_WORLD_SIZE: '1',
    },
    'Open MPI reports task 0 of 1, but Slurm reports task 1 of 2',
  ],
  [
    'mpiexec.hydra in a shell of mpirun',
    { ...wholeOf('mpirun on one host'), ...wholeOf('mpiexec.hydra on one host'), PMI_SIZE: '3' },
    'Open MPI reports task 1 of 2, but PMI reports task 1 of 3',
  ],
  [
    'equal sizes but different ranks',
    { ...wholeOf('mpirun on one host'), PMI_RANK: '0', PMI_SIZE: '2' },
    'Open MPI reports task 1 of 2, but PMI reports task 0 of 2',
  ],
  [
    'Flux in a shell of jsrun',
    {
      FLUX_JOB_ID: '42',
      FLUX_TASK_RANK: '0',
      FLUX_JOB_SIZE: '2',
      JSM_NAMESPACE_RANK: '5',
      JSM_NAMESPACE_SIZE: '6',
    },
    'jsrun reports task 5 of 6, but Flux reports task 0 of 2',
  ],
] as const;

for (const [name, environment, expected] of CONTRADICTIONS)
  test(`rejects conflicting launcher variables: ${name}`, () => {
    const answer = placementOf(environment);
    assert.equal(answer.kind, 'refused');
    const [, first = '', second = ''] = /Either (\w+) or (\w+)/.exec(answer.reason('--size')) ?? [];
    assert.ok(first !== second && first in environment && second in environment);
    assert.equal(
      answer.reason('--size'),
      `${expected}. Either ${first} or ${second} was inherited from an enclosing job; unset that launcher's variables, or pass --size`,
    );
    assert.equal(answer.run, 'SLURM_JOB_ID' in environment ? environment.SLURM_JOB_ID : null);
  });

test('variables from several launchers are accepted if they agree', () => {
  const answer = placementOf({
    FLUX_JOB_ID: '42',
    FLUX_TASK_RANK: '1',
    FLUX_JOB_SIZE: '2',
    PMI_RANK: '1',
    PMI_SIZE: '2',
  });
  assert.equal(answer.kind, 'task');
});

const NONE = [
  ['an empty environment', {}, null],
  ['a Slurm batch script', { SLURM_JOB_ID: '77', SLURM_PROCID: '0', SLURM_NTASKS: '4' }, '77'],
  [
    'a Slurm array element, which takes its run ID from the array',
    { SLURM_JOB_ID: '80', SLURM_ARRAY_JOB_ID: '77', SLURM_ARRAY_TASK_ID: '3' },
    '77',
  ],
  [
    'a Torque job script',
    { PBS_JOBID: '5.head', PBS_TASKNUM: '1', PBS_NODENUM: '0', PBS_VNODENUM: '0', PBS_NP: '4' },
    '5.head',
  ],
  [
    'Torque’s pbsdsh, which gives a rank but no size',
    { PBS_JOBID: '5.head', PBS_TASKNUM: '2', PBS_NODENUM: '1', PBS_VNODENUM: '1' },
    '5.head',
  ],
  ['a Grid Engine job', { JOB_ID: '42', SGE_TASK_ID: 'undefined', NSLOTS: '4' }, '42'],
  ['a Grid Engine array element', { JOB_ID: '42', SGE_TASK_ID: '3', SGE_TASK_LAST: '9' }, '42'],
  ['a JOB_ID variable not set by Grid Engine', { JOB_ID: '42' }, null],
  ['srun --mpi=mvapich without a rank', { MPIRUN_NPROCS: '2', MPIRUN_ID: '77' }, null],
  [
    'PBS Pro’s pbsdsh, which gives no rank',
    { PBS_JOBID: '5.head', PBS_TASKNUM: '3', PBS_NODENUM: '1' },
    '5.head',
  ],
  ['an LSF job script', { LSB_JOBID: '8', LSB_DJOB_NUMPROC: '4' }, '8'],
  ['empty variables count as absent', { PMI_RANK: '', PMI_SIZE: '', SLURM_STEP_ID: '' }, null],
] as const;

for (const [name, environment, run] of NONE)
  test(`detects no launcher task: ${name}`, () => {
    assert.deepEqual(placementOf(environment), { kind: 'none', run });
  });

test('only Slurm step IDs below 0xfffffff0 count as srun steps', () => {
  const shell = { ...SLURM, SLURM_PROCID: '0' };
  // The special step IDs of an salloc shell, of batch scripts in newer Slurm versions (also written
  // as -5), and others that Slurm reserves.
  for (const id of ['4294967290', '4294967291', '-5', '-6', '4294967280', '4294967295', 'batch'])
    assert.deepEqual(
      placementOf({ ...shell, SLURM_STEP_ID: id }),
      { kind: 'none', run: '77' },
      `${id} is no step`,
    );
  for (const id of ['0', '7', '4294967279'])
    assert.equal(placementOf({ ...SLURM, SLURM_STEP_ID: id }).kind, 'task', `${id} is a step`);
  const mpirun = { OMPI_COMM_WORLD_RANK: '1', OMPI_COMM_WORLD_SIZE: '2' };
  const answer = placementOf({ ...shell, ...mpirun, SLURM_STEP_ID: '4294967290' });
  assert.equal(answer.kind === 'task' && answer.placement.launcher, 'Open MPI');
});

const GIVEN = [
  ['srun -c4', { ...SLURM, SLURM_CPUS_PER_TASK: '4', SLURM_CPUS_ON_NODE: '16' }, 4],
  ['srun -c1', { ...SLURM, SLURM_CPUS_PER_TASK: '1', SLURM_CPUS_ON_NODE: '16' }, 1],
  ['srun --mpi=pmi2', { ...SLURM, PMI_RANK: '2', PMI_SIZE: '4', SLURM_CPUS_PER_TASK: '3' }, 3],
  ['srun with one task per node', { ...SLURM, SLURM_CPUS_ON_NODE: '16' }, 16],
  [
    'srun on nodes of different sizes',
    { ...SLURM, SLURM_CPUS_ON_NODE: '8', SLURM_STEP_TASKS_PER_NODE: '2(x3),4', SLURM_NODEID: '3' },
    2,
  ],
  [
    'a batch script gets the CPUs of all its tasks',
    { SLURM_JOB_ID: '7', SLURM_CPUS_PER_TASK: '2', SLURM_CPUS_ON_NODE: '8' },
    8,
  ],
  [
    'an salloc shell',
    { SLURM_JOB_ID: '7', SLURM_STEP_ID: '4294967290', SLURM_CPUS_ON_NODE: '8' },
    8,
  ],
  [
    'mpirun tasks in a batch job share the CPUs allocated on the node',
    {
      ...SLURM,
      SLURM_PROCID: '0',
      SLURM_CPUS_PER_TASK: '1',
      SLURM_CPUS_ON_NODE: '8',
      OMPI_COMM_WORLD_RANK: '1',
      OMPI_COMM_WORLD_SIZE: '4',
    },
    8,
  ],
  ['PBS Pro', { PBS_JOBID: '5.head', NCPUS: '8', OMP_NUM_THREADS: '8' }, 8],
  ['Torque', { PBS_JOBID: '5.head', PBS_NUM_PPN: '4', PBS_NP: '16' }, 4],
  ['LSF', { LSB_JOBID: '8', LSB_MCPU_HOSTS: 'alpha 2 beta.site 6', LSB_DJOB_NUMPROC: '8' }, 6],
  ['unknown if LSF does not list this host', { LSB_JOBID: '8', LSB_MCPU_HOSTS: 'alpha 2' }, null],
  ['unknown if the batch system sets no CPU count', { PBS_JOBID: '5.head' }, null],
  ['unknown if the CPU count is not a number', { PBS_JOBID: '5.head', NCPUS: 'all' }, null],
  [
    'unknown outside a batch system',
    { NCPUS: '8', OMP_NUM_THREADS: '1', SLURM_CPUS_PER_TASK: '1' },
    null,
  ],
] as const;

for (const [name, environment, expected] of GIVEN)
  test(`detects the allocated CPUs: ${name}`, () => {
    assert.equal(allocatedCpus(environment, placementOf(environment), 'beta'), expected);
  });

test('available CPUs are limited by the process affinity, the allocation and the cgroup quota', () => {
  const here = (environment: Record<string, string>): number =>
    availableCpus(environment, placementOf(environment));
  const most = here({});
  assert.ok(most >= 1 && most <= availableParallelism());
  const step = (count: number): number => here({ ...SLURM, SLURM_CPUS_PER_TASK: String(count) });
  assert.deepEqual([step(1), step(999)], [1, most]);
  assert.equal(parseCpuQuota('max 100000\n'), null);
  assert.equal(parseCpuQuota('250000 100000\n'), 2);
  assert.equal(parseCpuQuota('50000 100000\n'), 1);
});

test('an HTCondor slot limits CPUs and memory', () => {
  const slot = { _CONDOR_MACHINE_AD: '.machine.ad' };
  const read = (): string => 'TotalCpus = 64.0\nCpus = 3\nDetectedMemory = 9999\nMemory = 2048\n';
  assert.equal(allocatedCpus(slot, placementOf(slot), 'beta', read), 3);
  assert.equal(allocatedMemoryBytes(slot, read), 2 ** 31);
});

test("launcher task variables are removed from a command's environment, but user settings are kept", () => {
  const settings = {
    OMPI_MCA_btl: 'self',
    OMPI_MCA_ess_singleton_isolated: '1',
    PMIX_MCA_gds: 'hash',
    PMI_DEBUG: '1',
    SLURM_STEP_GRES: 'none',
    SLURM_STEPMGR: 'n1',
    SLURM_CPU_BIND: 'none',
  };
  for (const { name, rank, size, when = [], firstRank = 0 } of LAUNCHERS) {
    const task = Object.fromEntries([...size, ...when].map((variable) => [variable, '2']));
    const given = { ...task, [rank]: `${firstRank}`, ...settings };
    const kept = withoutLauncher(given);
    assert.notEqual(placementOf(given).kind, 'none', name);
    assert.equal(placementOf(kept).kind, 'none', name);
    assert.deepEqual({ ...kept, ...settings }, kept, name);
  }
  const unlaunched = { OMPI_MCA_pmix: 'isolated', SLURM_JOB_ID: '7', SLURM_NTASKS: '8' };
  assert.deepEqual(withoutLauncher(unlaunched), unlaunched);
  const step = { ...unlaunched, SLURM_STEP_ID: '0', SLURM_CPU_BIND: 'quiet,mask_cpu:0x1,0x2' };
  const { SLURM_NTASKS, SLURM_CPU_BIND } = withoutLauncher(step);
  assert.deepEqual([SLURM_NTASKS, SLURM_CPU_BIND], ['1', undefined]);
  assert.equal(withoutLauncher({ ...step, SLURM_PTY_PORT: '1' })['SLURM_NTASKS'], '8');
});

test("launcher task variables are removed from the --notify command's environment", async (t) => {
  Object.assign(process.env, { PMIX_RANK: '3', OMPI_MCA_btl: 'self' });
  t.after(() => ['PMIX_RANK', 'OMPI_MCA_btl'].forEach((name) => delete process.env[name]));
  const said: string[] = [];
  const command = 'echo "rank=$PMIX_RANK btl=$OMPI_MCA_btl" >&2; exit 1';
  const notifier = new Notifier(command, { output: 'out', dir: 'dir' }, (line) => said.push(line));
  const counts = { done: 0, failed: 0, left: 0 };
  await notifier.send({ event: 'done', message: '', counts, exitStatus: 0 });
  assert.match(said.join(), /rank= btl=self/);
});

test("mpirun's placement and output options are not inherited by commands", () => {
  const names = [
    'rmaps_ppr_n_pernode',
    'rmaps_base_mapping_policy',
    'rmaps_base_display_map',
    'orte_rankfile',
    'orte_tag_output',
    'orte_timestamp_output',
    'orte_output_filename',
  ];
  const options = Object.fromEntries(names.map((name) => [`OMPI_MCA_${name}`, '1']));
  const kept = {
    OMPI_MCA_rmaps_base_oversubscribe: '1',
    OMPI_MCA_hwloc_base_binding_policy: 'none',
  };
  assert.deepEqual(withoutLauncher({ OMPI_COMM_WORLD_RANK: '0', ...options, ...kept }), kept);
  assert.deepEqual(withoutLauncher(options), options);
});

test('the elements of a PBS array share one valid run ID', () => {
  const runOf = (id: string): string | null => {
    const answer = placementOf({ PBS_JOBID: id, PBS_ARRAY_INDEX: '4' });
    return answer.kind === 'none' ? answer.run : null;
  };
  assert.equal(runOf('12[4].head'), runOf('12[5].head'));
  assert.notEqual(runOf('12[4].head'), runOf('13[4].head'));
  assert.ok(isRunId(runOf('12[4].head')));
});

const REFUSED = [
  ['a rank without a size', { PMI_RANK: '0' }],
  ['a size without a rank', { OMPI_COMM_WORLD_SIZE: '2' }],
  ['PMIx without any size', { PMIX_RANK: '0', PMIX_NAMESPACE: 'n' }],
  ['a Slurm step without a rank', { ...SLURM, SLURM_PROCID: '' }],
  ['a non-numeric rank', { PMI_RANK: 'one', PMI_SIZE: '2' }],
  ['a negative rank', { PMI_RANK: '-1', PMI_SIZE: '2' }],
  ['a rank beyond the size', { PMI_RANK: '2', PMI_SIZE: '2' }],
  ['a size of 0', { PMI_RANK: '0', PMI_SIZE: '0' }],
  ['too many masters', { PMI_RANK: '0', PMI_SIZE: '1025' }],
  ['LSF task 0', { LSB_JOBID: '8', LSF_PM_TASKID: '0', LSB_DJOB_NUMPROC: '2' }],
] as const;

for (const [name, environment] of REFUSED)
  test(`rejects an invalid launcher environment: ${name}`, (t) => {
    const answer = placementOf(environment);
    assert.equal(answer.kind, 'refused');
    if (answer.kind === 'refused') {
      golden(t, answer.reason('--size'));
      assert.match(answer.reason('--masters'), /pass --masters$/);
      assert.ok(!answer.reason('--size').includes('\n'));
    }
  });

test('run IDs derived from arbitrary launcher strings are valid, stable and distinct', () => {
  assert.equal(runIdOf(['77', '0']), '77.0');
  const ids = ['prterun-h-7@1', 'prterun-h-7-1@', 'prterun-h-7.1@', 'x'.repeat(200)].map((text) =>
    runIdOf([text]),
  );
  for (const id of ids) assert.ok(isRunId(id), id);
  assert.equal(new Set(ids).size, ids.length);
  assert.equal(runIdOf(['a@1']), runIdOf(['a@1']));
});

const placed = (environment: Record<string, string>, ...words: string[]) => {
  const result = parse(['master', '--input', 'in', ...words, '--', 'true'], {});
  assert.ok(result.kind === 'command');
  const { rank, size, run } = membershipOfMaster(result.parsed.values, placementOf(environment));
  return [rank, size, run];
};

test('--size overrides an incomplete or conflicting launcher environment', (t) => {
  // PRRTE sets no size.
  const prrte = { PMIX_RANK: '1', PMIX_NAMESPACE: 'prterun-7' };
  assert.throws(() => placed(prrte), goldenError(t, 'E_USAGE'));
  assert.deepEqual(placed(prrte, '--size', '4'), [null, 4, 'prterun-7']);
  assert.deepEqual(placed(prrte, '--size', '4', '--rank', '2'), [2, 4, 'prterun-7']);
  const inherited = { ...SLURM, OMPI_COMM_WORLD_RANK: '0', OMPI_COMM_WORLD_SIZE: '1' };
  assert.throws(() => placed(inherited), goldenError(t, 'E_USAGE'));
  assert.deepEqual(placed(inherited, '--size', '4'), [null, 4, '77']);
  const torque = { PBS_JOBID: '5.head', PBS_TASKNUM: '2', PBS_VNODENUM: '1' };
  assert.deepEqual(placed(torque, '--size', '2'), [null, 2, '5.head']);
});

/** The variables that torchrun 2.14 sets for the second of two processes on one host. */
const TORCHRUN = {
  RANK: '1',
  WORLD_SIZE: '2',
  LOCAL_WORLD_SIZE: '2',
  MASTER_ADDR: 'localhost',
  MASTER_PORT: '29500',
  TORCHELASTIC_RUN_ID: 'none',
  TORCHELASTIC_RESTART_COUNT: '0',
  TORCHELASTIC_ERROR_FILE: '/tmp/torchelastic_a/none_b/attempt_0/1/error.json',
};

const underTorchrun = (more: Record<string, string>) =>
  membershipOfMaster({}, memberPlacementOf({ ...TORCHRUN, ...more }));

test('a member takes its rank and size from torchrun, even inside another launcher', () => {
  const mpirun = { OMPI_COMM_WORLD_RANK: '0', OMPI_COMM_WORLD_SIZE: '3' };
  for (const outer of [{}, SLURM, mpirun]) {
    const { rank, size } = underTorchrun(outer);
    assert.deepEqual([rank, size], [1, 2]);
  }
  assert.equal(isInSlurmShell({ ...SLURM, ...TORCHRUN, SLURM_PTY_PORT: '1' }, true), false);
  assert.throws(() => underTorchrun({ RANK: '2' }), /torchrun.*RANK=2 is out of range/);
  assert.equal(underTorchrun({ ...SLURM, RANK: '0', WORLD_SIZE: '1' }).size, 4);
  assert.equal(memberPlacementOf({ RANK: '1', WORLD_SIZE: '2' }).kind, 'none');
  assert.equal(placementOf(TORCHRUN).kind, 'none', 'a master ignores it');
});

test('each torchrun launch has its own run ID, which survives restarts', () => {
  const runOf = (more: Record<string, string>): string => underTorchrun(more).run;
  const withLogs = (path: string): string =>
    runOf({ TORCHELASTIC_ERROR_FILE: `/tmp/torchelastic_${path}/error.json` });
  assert.equal(withLogs('a/none_b/attempt_1/0'), runOf({}));
  assert.notEqual(withLogs('c/none_d/attempt_0/1'), runOf({}));
  const hosts = { WORLD_SIZE: '4', SLURM_JOB_ID: '7' };
  const other = { MASTER_ADDR: 'n1', TORCHELASTIC_RESTART_COUNT: '1', TORCHELASTIC_ERROR_FILE: '' };
  assert.equal(runOf({ ...hosts, ...other }), runOf(hosts));
  for (const name of ['SLURM_JOB_ID', 'MASTER_PORT', 'TORCHELASTIC_RUN_ID'])
    assert.notEqual(runOf({ ...hosts, [name]: '8' }), runOf(hosts), name);
  const named = { ...hosts, TORCHELASTIC_RUN_ID: 'train' };
  assert.equal(runOf({ ...named, SLURM_JOB_ID: '8' }), runOf(named));
});

test('distinguishes an srun --pty shell from the tasks that it starts', () => {
  const task = { SLURM_JOB_ID: '7', SLURM_STEP_ID: '0', SLURM_PROCID: '0', SLURM_NTASKS: '4' };
  const shell = { ...task, SLURM_PTY_PORT: '40000' };
  const ofMpirun = { ...shell, OMPI_COMM_WORLD_RANK: '0', OMPI_COMM_WORLD_SIZE: '2' };
  assert.equal(isInSlurmShell(shell, true), true);
  assert.equal(isInSlurmShell(shell, false), false);
  assert.equal(isInSlurmShell(task, true), false);
  assert.equal(isInSlurmShell(ofMpirun, true), false);
});

test('a command inherits only the launcher rank variables that it mentions', () => {
  const task = { ...SLURM, SLURM_LOCALID: '1', PMIX_RANK: '2' };
  const line = ['sh', '-c', 'x --gpu ${SLURM_LOCALID} $SLURM_NODEID $PMIX_RANK $MY_SLURM_PROCID'];
  assert.deepEqual(ranksNamedBy(line, task), { SLURM_LOCALID: '1' });
});
