/** The environment variables that set how many CPUs a command's libraries use. */
import type { Environment } from '../../base/records/environment.ts';
import table from '../../python/flockstep/mpi/_rank/thread_variables.json' with { type: 'json' };

const OPENMP = 'OMP_NUM_THREADS';

/**
 * Maps each thread count variable to the other variables from which its library can also take the
 * count. If the user has set one of those, flockstep does not set the variable, which could
 * override the user's choice.
 */
const THREAD_VARIABLE_ALTERNATIVES: Readonly<Record<string, readonly string[]>> = table;

/** NumExpr refuses more threads unless NUMEXPR_MAX_THREADS is set. */
const NUMEXPR_THREADS_MAX = 64;

/**
 * The variables that turn off binding in Open MPI 4 and 5. By default, each `mpirun` binds its
 * ranks to the host's first cores, even if they are outside its own affinity mask.
 */
const BINDINGS = ['OMPI_MCA_hwloc_base_binding_policy', 'PRTE_MCA_hwloc_default_binding_policy'];

/**
 * Maps a variable that identifies a batch system to the variables that hold its batch job's CPU
 * count.
 */
const BATCH_COUNTS: Readonly<Record<string, readonly string[]>> = {
  SLURM_JOB_ID: ['SLURM_CPUS_PER_TASK', 'SLURM_CPUS_ON_NODE'],
  PBS_JOBID: ['NCPUS', 'PBS_NUM_PPN'],
  SGE_TASK_ID: ['NSLOTS'],
  LSB_JOBID: ['LSB_DJOB_NUMPROC'],
  _CONDOR_SLOT: ['CUBACORES', 'PYTHON_CPU_COUNT', 'ROOT_MAX_THREADS', 'TF_NUM_THREADS'],
};

/**
 * Whether a thread variable was set by the batch system for the whole batch job, rather than by the
 * user. PBS sets OMP_NUM_THREADS to NCPUS. HTCondor sets many variables, including CUBACORES, to
 * the same value (STARTER_NUM_THREADS_ENV_VARS).
 */
const isSetByBatchSystem = (name: string, environment: Environment, cpus: number): boolean => {
  const value = environment[name];
  const isSetByPbs =
    'PBS_JOBID' in environment && name === OPENMP && value === environment['NCPUS'];
  const isSetByCondor = '_CONDOR_SLOT' in environment && value === environment['CUBACORES'];
  return (isSetByPbs || isSetByCondor) && Number(value) > cpus;
};

/**
 * Lowers the batch system's CPU counts to `cpus`. Counts are never added or raised, because an
 * `srun -n 4` in the command would then request that many CPUs for each of its tasks.
 */
const loweredCounts = (cpus: number, environment: Environment): Record<string, string> => {
  const names = Object.entries(BATCH_COUNTS)
    .flatMap(([system, counts]) => (system in environment ? counts : []))
    .filter((name) => Number(environment[name]) > cpus);
  const lowered = Object.fromEntries(names.map((name) => [name, `${cpus}`]));
  // Since Slurm 23.11, srun fails if this variable disagrees with SLURM_CPUS_PER_TASK
  // (slurm_opt.c).
  const resources = environment['SLURM_TRES_PER_TASK'];
  if (resources !== undefined && 'SLURM_CPUS_PER_TASK' in lowered)
    lowered['SLURM_TRES_PER_TASK'] = resources.replace(/(?<=(?:^|,)cpu[=:])\d+/, `${cpus}`);
  return lowered;
};

/**
 * Returns the variables that limit a command to `cpus` threads, without overriding the user's own
 * settings. `common` is the environment shared by all commands, and `own` holds this command's
 * additional variables.
 */
export const threadVariables = (
  cpus: number,
  common: Environment,
  own: Environment,
): Record<string, string> => {
  const isSetByUser = (name: string): boolean =>
    own[name] !== undefined ||
    (common[name] !== undefined && !isSetByBatchSystem(name, common, cpus));
  const variables = loweredCounts(cpus, common);
  for (const [name, others] of Object.entries(THREAD_VARIABLE_ALTERNATIVES)) {
    const count = name === 'NUMEXPR_NUM_THREADS' ? Math.min(cpus, NUMEXPR_THREADS_MAX) : cpus;
    if (!isSetByUser(name) && !others.some(isSetByUser)) variables[name] = `${count}`;
  }
  if (!BINDINGS.some(isSetByUser)) for (const name of BINDINGS) variables[name] = 'none';
  return variables;
};
