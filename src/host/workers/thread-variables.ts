/** The variables that tell a command's libraries how many processors it has. */
import type { Environment } from '../../base/records/environment.ts';
import table from '../../python/flockstep/mpi/_rank/thread_variables.json' with { type: 'json' };

const OPENMP = 'OMP_NUM_THREADS';

/**
 * Each variable, with the others that its library reads for the same purpose. If the user has set
 * one of those, setting the variable would override that choice.
 */
const COUNTS: Readonly<Record<string, readonly string[]>> = table;

/** NumExpr refuses more threads unless NUMEXPR_MAX_THREADS is set. */
const NUMEXPR_THREADS_MAX = 64;

/**
 * For Open MPI 4 and 5. By default each `mpirun` binds its ranks to the first cores of the host,
 * even to those outside its own affinity.
 */
const BINDINGS = ['OMPI_MCA_hwloc_base_binding_policy', 'PRTE_MCA_hwloc_default_binding_policy'];

/** The key is a variable that shows a batch system. The values count the processors of its job. */
const BATCH_COUNTS: Readonly<Record<string, readonly string[]>> = {
  SLURM_JOB_ID: ['SLURM_CPUS_PER_TASK', 'SLURM_CPUS_ON_NODE'],
  PBS_JOBID: ['NCPUS', 'PBS_NUM_PPN'],
  SGE_TASK_ID: ['NSLOTS'],
  LSB_JOBID: ['LSB_DJOB_NUMPROC'],
  _CONDOR_SLOT: ['CUBACORES', 'PYTHON_CPU_COUNT', 'ROOT_MAX_THREADS', 'TF_NUM_THREADS'],
};

/**
 * Whether the batch system has set a thread variable, for its whole job. PBS gives OMP_NUM_THREADS the
 * value of NCPUS. HTCondor gives many the same value, among them CUBACORES (STARTER_NUM_THREADS_ENV_VARS).
 */
const isOfBatchJob = (name: string, environment: Environment, cpus: number): boolean => {
  const value = environment[name];
  const isOfPbs = 'PBS_JOBID' in environment && name === OPENMP && value === environment['NCPUS'];
  const isOfCondor = '_CONDOR_SLOT' in environment && value === environment['CUBACORES'];
  return (isOfPbs || isOfCondor) && Number(value) > cpus;
};

/**
 * Lowers the batch system's counts of processors to `cpus`. No count is added or raised, because an
 * `srun -n 4` in the command would then take that many processors for each of its tasks.
 */
const loweredCounts = (cpus: number, environment: Environment): Record<string, string> => {
  const names = Object.entries(BATCH_COUNTS)
    .flatMap(([system, counts]) => (system in environment ? counts : []))
    .filter((name) => Number(environment[name]) > cpus);
  const lowered = Object.fromEntries(names.map((name) => [name, `${cpus}`]));
  // Since 23.11, srun fails if this variable has another count (slurm_opt.c).
  const resources = environment['SLURM_TRES_PER_TASK'];
  if (resources !== undefined && 'SLURM_CPUS_PER_TASK' in lowered)
    lowered['SLURM_TRES_PER_TASK'] = resources.replace(/(?<=(?:^|,)cpu[=:])\d+/, `${cpus}`);
  return lowered;
};

/** `common` is the environment of all commands, and `own` what this one gets in addition. */
export const threadVariables = (
  cpus: number,
  common: Environment,
  own: Environment,
): Record<string, string> => {
  const isChosen = (name: string): boolean =>
    own[name] !== undefined || (common[name] !== undefined && !isOfBatchJob(name, common, cpus));
  const variables = loweredCounts(cpus, common);
  for (const [name, others] of Object.entries(COUNTS)) {
    const count = name === 'NUMEXPR_NUM_THREADS' ? Math.min(cpus, NUMEXPR_THREADS_MAX) : cpus;
    if (!isChosen(name) && !others.some(isChosen)) variables[name] = `${count}`;
  }
  if (!BINDINGS.some(isChosen)) for (const name of BINDINGS) variables[name] = 'none';
  return variables;
};
