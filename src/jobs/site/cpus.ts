/**
 * Determines how many CPUs this process may use: the minimum of its affinity mask, the batch
 * system's allocation on this host, and its cgroup quota. The CPUs are not necessarily exclusive to
 * this process.
 */
import { hostname } from 'node:os';
import type { Environment } from '../../base/records/environment.ts';
import { boundCpus } from './binding.ts';
import { condorSlot } from './condor-slot.ts';
import { cgroupCpuQuota, type ReadFile } from '../../host/process/control-group.ts';
import { withoutRankVariables } from '../../host/process/rank-variables.ts';
import { textOrEmpty } from '../../host/process/small-file.ts';
import { isSlurmStep, tasksOnNode, type Launched } from './launcher.ts';

/** This host's name, and a function for reading the batch system's files on it. */
interface Node {
  readonly host: string;
  readonly read: ReadFile;
}

const parseCount = (value: string | undefined): number | null =>
  value !== undefined && /^[1-9][0-9]{0,5}$/.test(value) ? Number(value) : null;

/**
 * Whether this process is a task of a Slurm job step. A task of mpirun is not: it inherits Slurm's
 * variables from the step that mpirun creates to start one daemon per node, so they describe that
 * daemon rather than this task.
 */
const isTaskOfStep = (inherited: Environment, launched: Launched): boolean => {
  const environment = withoutRankVariables(inherited);
  if (!isSlurmStep(environment)) return false;
  if (launched.kind !== 'task') return true;
  const size = environment['SLURM_STEP_NUM_TASKS'] ?? environment['SLURM_NTASKS'];
  const { placement } = launched;
  return environment['SLURM_PROCID'] === `${placement.rank}` && size === `${placement.size}`;
};

/** The number of masters that share this host's memory and devices, including this one. */
export const localTaskCount = (environment: Environment, launched: Launched): number => {
  const localSize = launched.kind === 'task' ? launched.placement.localSize : null;
  return localSize ?? (isTaskOfStep(environment, launched) ? tasksOnNode(environment) : 1);
};

/**
 * Each task of a Slurm job step gets its own share of the CPUs. A batch script, or a task started
 * by mpirun, gets all CPUs allocated on the node.
 */
const slurmCpus = (environment: Environment, launched: Launched): number | null => {
  const onNode = parseCount(environment['SLURM_CPUS_ON_NODE']);
  if (!isTaskOfStep(environment, launched)) return onNode;
  const perTask = parseCount(environment['SLURM_CPUS_PER_TASK']);
  return perTask ?? (onNode && Math.max(1, Math.floor(onNode / tasksOnNode(environment))));
};

/**
 * Sums the slots of `host`, given rows of the form [host name, slot count]. Returns null if no row
 * matches.
 */
const slotsOn = (host: string, rows: readonly (readonly string[])[]): number | null => {
  const short = (name: string): string | undefined => name.toLowerCase().split('.')[0];
  const own = rows.filter(([name = '']) => short(name) === short(host));
  return own.reduce((sum, [, slots = '1']) => sum + (parseCount(slots) ?? 0), 0) || null;
};

const readRows = (path: string | undefined, read: ReadFile): string[][] =>
  path === undefined
    ? []
    : read(path)
        .split('\n')
        .map((line) => line.trim().split(/\s+/));

/**
 * In PBS Pro and OpenPBS, NCPUS is the number of threads per process (ompthreads), and the node
 * file lists a host once per process (mpiprocs); see pbs_resources(7B). Torque does not set NCPUS,
 * and lists a host once per CPU.
 */
const pbsCpus = (
  environment: Environment,
  launched: Launched,
  { host, read }: Node,
): number | null => {
  const threads = parseCount(environment['NCPUS']);
  const processes = slotsOn(host, readRows(environment['PBS_NODEFILE'], read));
  if (threads === null) return processes ?? parseCount(environment['PBS_NUM_PPN']);
  // Return the total for the host, because its masters divide that number among themselves.
  if (launched.kind === 'task') return threads * (launched.placement.localSize ?? 1);
  // PBS_TASKNUM is 1 in the job script, which may use all of the host's allocated CPUs. A task
  // started by pbsdsh gets only one process's share.
  const isScript = Number(environment['PBS_TASKNUM'] ?? 1) === 1;
  return isScript ? threads * (processes ?? 1) : threads;
};

/** LSB_MCPU_HOSTS is "alpha 4 beta 8": the slots on each host. */
const lsfCpus = (environment: Environment, host: string): number | null => {
  const pairs = (environment['LSB_MCPU_HOSTS'] ?? '').matchAll(/(\S+)\s+(\S+)/g);
  return slotsOn(
    host,
    [...pairs].map((pair) => pair.slice(1)),
  );
};

/**
 * Fills in the number of tasks on this host under LSF's launcher, blaunch.
 *
 * By default, blaunch starts one task for each slot (CPU) of the batch job. With a host list, it
 * may start a different number, and the environment does not show whether it had one. The number of
 * masters that the run expects (`size`) settles this. If it equals the batch job's total number of
 * slots, this host must have one master for each of its own slots. Otherwise, or with --join,
 * `launched` is returned unchanged.
 */
export const withTasksOfBlaunch = (
  environment: Environment,
  launched: Launched,
  {
    join = false,
    size,
  }: { readonly join?: boolean | undefined; readonly size?: number | undefined },
  host: string = hostname(),
): Launched => {
  if (launched.kind !== 'task' || launched.placement.launcher !== 'LSF') return launched;
  const { placement } = launched;
  if (join || (size ?? placement.size) !== placement.size) return launched;
  return { ...launched, placement: { ...placement, localSize: lsfCpus(environment, host) } };
};

/**
 * NSLOTS counts the slots on all NHOSTS hosts (qsub(1)). Each line of PE_HOSTFILE begins with a
 * host and its slots in one queue (sge_pe(5)).
 */
const gridEngineCpus = (environment: Environment, { host, read }: Node): number | null => {
  const slots = parseCount(environment['NSLOTS']);
  const share = slots && Math.max(1, Math.floor(slots / (parseCount(environment['NHOSTS']) ?? 1)));
  return slotsOn(host, readRows(environment['PE_HOSTFILE'], read)) ?? share;
};

/**
 * The number of CPUs that the batch system has allocated on this host, or null if the environment
 * does not specify it.
 */
export const allocatedCpus = (
  environment: Environment,
  launched: Launched,
  host: string,
  read: ReadFile = textOrEmpty,
): number | null => {
  // HTCondor is checked first, because an HTCondor slot may itself run inside another batch
  // system's job.
  const ofSlot = condorSlot(environment, 'Cpus', read);
  if (ofSlot !== null) return ofSlot;
  if (environment['SLURM_JOB_ID'] !== undefined) return slurmCpus(environment, launched);
  if (environment['PBS_JOBID'] !== undefined) return pbsCpus(environment, launched, { host, read });
  if (environment['LSB_JOBID'] !== undefined) return lsfCpus(environment, host);
  const isGridEngine = environment['JOB_ID'] !== undefined && 'SGE_TASK_ID' in environment;
  return isGridEngine ? gridEngineCpus(environment, { host, read }) : null;
};

export const availableCpus = (environment: Environment, launched: Launched): number => {
  const given = allocatedCpus(environment, launched, hostname());
  return Math.min(boundCpus(launched), cgroupCpuQuota(), given ?? Infinity);
};
