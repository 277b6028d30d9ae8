/** Tests the detection of the CPUs, memory and GPUs that batch systems and cgroups allocate. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cgroupMemoryLimit, cgroupCpuQuota } from '../../../src/host/process/control-group.ts';
import { workersThatFit } from '../../../src/frontends/run/resource-flags.ts';
import { placementOf, type Launched } from '../../../src/jobs/site/launcher.ts';
import { allocatedCpus, localTaskCount, withTasksOfBlaunch } from '../../../src/jobs/site/cpus.ts';
import { devicesIn } from '../../../src/host/workers/devices.ts';

type Table = Record<string, string>;

const reading = (files: Table) => (path: string) => files[path] ?? '';

const HOST_FILES = reading({
  '/nodes': 'alpha\nbeta.site\nbeta.site\nbeta.site\n',
  '/slots': 'alpha 2 all.q@alpha UNDEFINED\nbeta 3 all.q@beta UNDEFINED\nbeta 4 long.q@beta 0,1\n',
});
const PBS = { PBS_JOBID: '5.head', PBS_NODEFILE: '/nodes' };
const GRID_ENGINE = { JOB_ID: '9', SGE_TASK_ID: 'undefined' };
const MPI = { OMPI_COMM_WORLD_RANK: '1', OMPI_COMM_WORLD_SIZE: '4' };

const GIVEN: readonly (readonly [string, Table, number | null])[] = [
  ['PBS: processes times threads', { ...PBS, NCPUS: '2', PBS_TASKNUM: '1' }, 6],
  ['PBS: a pbsdsh task counts as one process', { ...PBS, NCPUS: '2', PBS_TASKNUM: '0000000A' }, 2],
  ['PBS: mpirun', { ...PBS, ...MPI, NCPUS: '2', OMPI_COMM_WORLD_LOCAL_SIZE: '3' }, 6],
  ['PBS: the node file is on another host', { ...PBS, PBS_NODEFILE: '/none', NCPUS: '2' }, 2],
  ['Torque: nodes of different sizes', { ...PBS, PBS_NUM_PPN: '1' }, 3],
  ['LSF: a host named twice', { LSB_JOBID: '8', LSB_MCPU_HOSTS: 'beta 1 alpha 2 beta 4 ' }, 5],
  ['Grid Engine: one host', { ...GRID_ENGINE, NSLOTS: '4', NHOSTS: '1' }, 4],
  ['Grid Engine: two queues', { ...GRID_ENGINE, NSLOTS: '9', PE_HOSTFILE: '/slots' }, 7],
  ['Grid Engine: no host file', { ...GRID_ENGINE, NSLOTS: '9', NHOSTS: '2' }, 4],
  ['Grid Engine: no slots', GRID_ENGINE, null],
  ['NSLOTS is ignored outside a batch job', { NSLOTS: '1', JOB_ID: '9' }, null],
];

for (const [name, environment, expected] of GIVEN)
  test(`detects the allocated CPUs: ${name}`, () => {
    const launched = placementOf(environment);
    assert.equal(allocatedCpus(environment, launched, 'beta', HOST_FILES), expected);
  });

/** The number of masters that share the CPUs visible to this task. */
const dividedAmong = (launched: Launched): number => {
  assert.equal(launched.kind, 'task');
  return launched.placement.localSize ?? 1;
};

test("a task under Cray's srun has its own CPUs but shares its node's memory", () => {
  const step = { SLURM_JOB_ID: '7', SLURM_STEP_ID: '0', SLURM_CPUS_ON_NODE: '8' };
  const pmi = { PMI_RANK: '1', PMI_SIZE: '2', PMI_LOCAL_SIZE: '2' };
  const tasks = { SLURM_PROCID: '1', SLURM_STEP_NUM_TASKS: '2', SLURM_STEP_TASKS_PER_NODE: '2' };
  const ofSrun = { ...step, ...pmi, ...tasks, SLURM_CPUS_PER_TASK: '4' };
  const daemon = { SLURM_PROCID: '0', SLURM_STEP_NUM_TASKS: '1', SLURM_STEP_TASKS_PER_NODE: '1' };
  for (const environment of [ofSrun, { ...step, ...pmi, ...daemon }]) {
    const launched = placementOf(environment);
    const given = allocatedCpus(environment, launched, 'beta') ?? 0;
    assert.deepEqual(
      [given / dividedAmong(launched), localTaskCount(environment, launched)],
      [4, 2],
    );
  }
});

test('Flux tasks are assumed to be spread evenly across nodes', () => {
  const among = (FLUX_JOB_SIZE: string, FLUX_JOB_NNODES: string): number =>
    dividedAmong(
      placementOf({ FLUX_JOB_ID: 'f1', FLUX_TASK_RANK: '0', FLUX_JOB_SIZE, FLUX_JOB_NNODES }),
    );
  assert.deepEqual(
    [among('2', '1'), among('4', '4'), among('5', '2'), among('5', '0')],
    [2, 1, 3, 1],
  );
});

test("blaunch tasks split their host's slots only if the run has one master per slot", () => {
  const task = { LSB_JOBID: '8', LSF_PM_TASKID: '3', LSB_DJOB_NUMPROC: '6' };
  const environment = { ...task, LSB_MCPU_HOSTS: 'alpha 2 beta 4 ' };
  const among = (flags: { join?: boolean; size?: number }): number =>
    dividedAmong(withTasksOfBlaunch(environment, placementOf(environment), flags, 'beta'));
  assert.deepEqual([{}, { size: 6 }, { size: 2 }, { join: true }].map(among), [4, 4, 1, 1]);
});

test('the CPU quota is the smallest among a cgroup and its ancestors, in cgroup v1 and v2', () => {
  const quota = (path: string, microseconds: number): Table => ({
    [`/sys/fs/cgroup/cpu${path}/cpu.cfs_quota_us`]: `${microseconds}\n`,
    [`/sys/fs/cgroup/cpu${path}/cpu.cfs_period_us`]: '100000\n',
  });
  const groups = { '/proc/self/cgroup': '5:cpuset:/other\n4:cpu,cpuacct:/a/b\n0::/c\n' };
  const quotaOf = (files: Table): number => cgroupCpuQuota(reading({ ...groups, ...files }));
  assert.equal(quotaOf({ ...quota('/a/b', -1), ...quota('/other', 100_000) }), Infinity);
  assert.equal(quotaOf({ ...quota('/a/b', 800_000), ...quota('/a', 350_000) }), 3);
  assert.equal(quotaOf(quota('', 50_000)), 1, 'a container sees its group at the root');
  assert.equal(quotaOf({ '/sys/fs/cgroup/c/cpu.max': '200000 100000\n' }), 2);
  assert.equal(cgroupCpuQuota(reading({})), Infinity);
});

test('the memory limit is read from cgroup v1 and v2, treating unlimited as Infinity', () => {
  const limitOf = (first: string, second: string): number =>
    cgroupMemoryLimit(
      reading({
        '/proc/self/cgroup': '4:memory:/a/b\n0::/c\n',
        '/sys/fs/cgroup/memory/a/memory.limit_in_bytes': first,
        '/sys/fs/cgroup/c/memory.max': second,
      }),
    );
  assert.equal(limitOf('9223372036854771712\n', 'max\n'), Infinity);
  assert.equal(limitOf('4096\n', 'max\n'), 4096);
  assert.equal(limitOf('', '8192\n'), 8192);
});

const devicesOf = (environment: Table, listed = 0) => {
  const lines = Array.from({ length: listed }, (_, at) => `GPU ${at}: A100 (UUID: GPU-${at}a)\n`);
  const facts = { listing: () => lines.join(''), isAmd: false };
  const devices = devicesIn({ SLURM_JOB_ID: '1', ...environment }, facts);
  assert.ok(devices !== null);
  return devices;
};

test("commands get node-wide GPU indices only if the driver lists all of the node's GPUs", () => {
  const reported = (listed: number) =>
    devicesOf({ SLURM_JOB_GPUS: '2,3' }, listed).environment([0, 1]);
  assert.deepEqual(reported(2), { CUDA_VISIBLE_DEVICES: 'GPU-0a,GPU-1a' });
  assert.deepEqual(reported(4), { CUDA_VISIBLE_DEVICES: '2,3' });
});

test('Slurm steps that each number GPUs from 0 identify them by their node-wide index', () => {
  const job = { CUDA_VISIBLE_DEVICES: '0,1', SLURM_JOB_GPUS: '4,5,6' };
  const first = devicesOf({ ...job, SLURM_STEP_GPUS: '4,5' });
  const second = devicesOf({ ...job, SLURM_STEP_GPUS: '5,6' });
  assert.deepEqual([...first.ids, ...second.ids], ['1:4', '1:5', '1:5', '1:6']);
  assert.deepEqual(second.environment([1]), { CUDA_VISIBLE_DEVICES: '1' });
});

test("a task that sees only some of its Slurm step's GPUs has exclusive use of them", () => {
  const step = { SLURM_GPUS_ON_NODE: '2', SLURM_STEP_GPUS: '0,1' };
  const task = (rank: string) =>
    devicesOf({ ...step, CUDA_VISIBLE_DEVICES: '0', SLURM_PROCID: rank });
  assert.equal(task('0').isOfTask, true);
  assert.notDeepEqual(task('0').ids, task('1').ids);
  assert.equal(devicesOf({ ...step, CUDA_VISIBLE_DEVICES: '0,1' }).isOfTask, false);
});

test('the masters on a host together start at least one worker per GPU', () => {
  const room = { processors: 16, memory: Infinity, masters: 2 };
  const workers = (devices: number, more = {}): number =>
    workersThatFit({ 'gpus-per-item': 1 }, 16, { ...room, devices, ...more }).workers;
  assert.deepEqual([workers(4), workers(3), workers(2, { deviceMasters: 1 })], [2, 2, 2]);
});
