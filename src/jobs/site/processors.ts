/**
 * The number of processors of this process: the smallest of its affinity mask, the batch system's
 * allocation on this host, and the quota of its control group. Other processes may still use them.
 */
import { hostname } from 'node:os';
import type { Environment } from '../../base/records/environment.ts';
import { boundProcessors } from './binding.ts';
import { condorSlot } from './condor-slot.ts';
import { processorQuota, type ReadFile } from '../../host/process/control-group.ts';
import { outsideRank } from '../../host/process/rank-variables.ts';
import { textOrEmpty } from '../../host/process/small-file.ts';
import { isSlurmStep, tasksOnNode, type Launched } from './launcher.ts';

interface Node {
  readonly host: string;
  readonly read: ReadFile;
}

const count = (value: string | undefined): number | null =>
  value !== undefined && /^[1-9][0-9]{0,5}$/.test(value) ? Number(value) : null;

/** Under mpirun the step variables describe mpirun's helper step, and not this task. */
const isTaskOfStep = (inherited: Environment, launched: Launched): boolean => {
  const environment = outsideRank(inherited);
  if (!isSlurmStep(environment)) return false;
  if (launched.kind !== 'task') return true;
  const size = environment['SLURM_STEP_NUM_TASKS'] ?? environment['SLURM_NTASKS'];
  const { placement } = launched;
  return environment['SLURM_PROCID'] === `${placement.rank}` && size === `${placement.size}`;
};

/** The masters that share this host's memory and devices, this one included. */
export const tasksHere = (environment: Environment, launched: Launched): number => {
  const localSize = launched.kind === 'task' ? launched.placement.localSize : null;
  return localSize ?? (isTaskOfStep(environment, launched) ? tasksOnNode(environment) : 1);
};

/** A task of a step has its own share. A batch script and the tasks of mpirun have the node's. */
const ofSlurm = (environment: Environment, launched: Launched): number | null => {
  const onNode = count(environment['SLURM_CPUS_ON_NODE']);
  if (!isTaskOfStep(environment, launched)) return onNode;
  const perTask = count(environment['SLURM_CPUS_PER_TASK']);
  return perTask ?? (onNode && Math.max(1, Math.floor(onNode / tasksOnNode(environment))));
};

/** Sums the slots of this host in rows of a host name and a count. Null if no row names it. */
const slotsOn = (host: string, rows: readonly (readonly string[])[]): number | null => {
  const short = (name: string): string | undefined => name.toLowerCase().split('.')[0];
  const own = rows.filter(([name = '']) => short(name) === short(host));
  return own.reduce((sum, [, slots = '1']) => sum + (count(slots) ?? 0), 0) || null;
};

const rowsOf = (path: string | undefined, read: ReadFile): string[][] =>
  path === undefined
    ? []
    : read(path)
        .split('\n')
        .map((line) => line.trim().split(/\s+/));

/**
 * In PBS Pro and OpenPBS, NCPUS is the threads of one process (ompthreads), and the node file names
 * a host once for each process (mpiprocs); see pbs_resources(7B). Torque has no NCPUS, and names a
 * host once for each processor.
 */
const ofPbs = (
  environment: Environment,
  launched: Launched,
  { host, read }: Node,
): number | null => {
  const threads = count(environment['NCPUS']);
  const processes = slotsOn(host, rowsOf(environment['PBS_NODEFILE'], read));
  if (threads === null) return processes ?? count(environment['PBS_NUM_PPN']);
  // The masters of this host divide the result among them.
  if (launched.kind === 'task') return threads * (launched.placement.localSize ?? 1);
  // The job script is task 1. pbsdsh starts a further task for each process.
  const isScript = Number(environment['PBS_TASKNUM'] ?? 1) === 1;
  return isScript ? threads * (processes ?? 1) : threads;
};

/** LSB_MCPU_HOSTS is "alpha 4 beta 8": the slots on each host. */
const ofLsf = (environment: Environment, host: string): number | null => {
  const pairs = (environment['LSB_MCPU_HOSTS'] ?? '').matchAll(/(\S+)\s+(\S+)/g);
  return slotsOn(
    host,
    [...pairs].map((pair) => pair.slice(1)),
  );
};

/**
 * blaunch starts a task for each slot, unless it is given hosts, and no variable tells which it has done.
 * A run that expects a master for each slot of the job must have one for each slot of this host.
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
  return { ...launched, placement: { ...placement, localSize: ofLsf(environment, host) } };
};

/**
 * NSLOTS counts the slots on all NHOSTS hosts (qsub(1)). Each line of PE_HOSTFILE begins with a
 * host and its slots in one queue (sge_pe(5)).
 */
const ofGridEngine = (environment: Environment, { host, read }: Node): number | null => {
  const slots = count(environment['NSLOTS']);
  const share = slots && Math.max(1, Math.floor(slots / (count(environment['NHOSTS']) ?? 1)));
  return slotsOn(host, rowsOf(environment['PE_HOSTFILE'], read)) ?? share;
};

/** The batch system's allocation on this host, or null if the environment does not say. */
export const processorsGiven = (
  environment: Environment,
  launched: Launched,
  host: string,
  read: ReadFile = textOrEmpty,
): number | null => {
  // HTCondor comes first, because its slots may lie within a job of another batch system.
  const ofSlot = condorSlot(environment, 'Cpus', read);
  if (ofSlot !== null) return ofSlot;
  if (environment['SLURM_JOB_ID'] !== undefined) return ofSlurm(environment, launched);
  if (environment['PBS_JOBID'] !== undefined) return ofPbs(environment, launched, { host, read });
  if (environment['LSB_JOBID'] !== undefined) return ofLsf(environment, host);
  const isGridEngine = environment['JOB_ID'] !== undefined && 'SGE_TASK_ID' in environment;
  return isGridEngine ? ofGridEngine(environment, { host, read }) : null;
};

export const processorsHere = (environment: Environment, launched: Launched): number => {
  const given = processorsGiven(environment, launched, hostname());
  return Math.min(boundProcessors(launched), processorQuota(), given ?? Infinity);
};
