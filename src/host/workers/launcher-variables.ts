/**
 * Removes a master's place among the tasks of its launcher from the environment of its commands. With
 * it, an MPI library in a command would join the masters' job, and compute together with other items.
 *
 * The variables are named one by one, because the user's settings have the same prefixes.
 */
import { type Environment, withoutVariables } from '../../base/records/environment.ts';
import { outsideRank } from '../process/rank-variables.ts';

const anyOf = (...patterns: readonly string[]): RegExp => new RegExp(`^(${patterns.join('|')})$`);

const OF_MPI = anyOf(
  // Open MPI 4: schizo_ompi.c and odls_base_default_fns.c. Open MPI 5: pmdl_ompi.c of PMIx.
  'OMPI_(COMM_WORLD_.*|WORLD_(LOCAL_)?SIZE|UNIVERSE_SIZE|APP_CTX_NUM_PROCS|NUM_APP_CTX|FIRST_RANKS)',
  'OMPI_(ARGV|COMMAND|FILE_LOCATION)',
  'OMPI_MCA_(ess|pmix|ess_base_.*|initial_wdir|num_procs|num_restarts|mpi_oversubscribe)',
  'OMPI_MCA_orte_(ess_.*|.*_uri|.*_session_dir|app_num|num_nodes|num_restarts|launch)',
  'OMPI_MCA_orte_(bound_at_launch|do_not_barrier|precondition_transports)',
  // Options of Open MPI 4's mpirun that place the masters or format their output. A command's own
  // mpirun would apply them to its ranks, and to its result.
  'OMPI_MCA_rmaps_(ppr_.*|base_((mapping|ranking)_policy|by.*|cpus_per_.*|display_.*))',
  'OMPI_MCA_orte_(rankfile|(tag|timestamp|xml)_output|xml_file|output_filename|display_.*)',
  'PRTE_(LAUNCHED|COMM_WORLD_SIZE)',
  // PMIx_server_setup_fork, under Open MPI, jsrun and `srun --mpi=pmix`.
  'PMIX_(ID|RANK|NAMESPACE|HOSTNAME|VERSION|SERVER_.*|DSTORE_.*_BASE_PATH)',
  'PMIX_(GDS_MODULE|SECURITY_MODE|BFROP_BUFFER_TYPE)',
  // Hydra's pmip_cb.c, and Slurm's plugins pmi2 and cray_shasta.
  'PMI_(FD|PORT|ID|RANK|SIZE|JOBID|HOSTNAME|SPAWNED|LOCAL_(RANK|SIZE)|UNIVERSE_SIZE)',
  'PMI_(CONTROL_PORT|SHARED_SECRET)|MPI_LOCAL(NRANKS|RANKID)|HYDI_CONTROL_FD',
  'PALS_(APID|APINFO|RANKID|LOCAL_RANKID|NODEID|SPOOL_DIR)',
  // The others by which jobs/site/launcher.ts knows a task.
  'MPIRUN_(RANK|NPROCS|ID)|JSM_NAMESPACE_.*|FLUX_(TASK_RANK|JOB_SIZE)',
  'LSF_PM_TASKID|_CONDOR_(PROCNO|NPROCS)',
);

/** Outside a launcher, a variable such as OMPI_MCA_pmix is the user's. */
const RANKS = anyOf(
  'OMPI_COMM_WORLD_RANK|PMIX_RANK|PMI_(RANK|ID)|JSM_NAMESPACE_RANK|FLUX_TASK_RANK',
  'LSF_PM_TASKID|_CONDOR_PROCNO',
);

/** The variables that Slurm sets only in a step (env.c). SLURM_STEP_ID alone makes Open MPI 4 join it. */
const OF_STEP = anyOf(
  'SLURM_STEP(_?ID|_NODELIST|_NUM_NODES|_NUM_TASKS|_TASKS_PER_NODE|_LAUNCHER_PORT|_RESV_PORTS)',
  'SLURM_(SRUN_COMM_(HOST|PORT)|LAUNCH_NODE_IPADDR|PTY_(PORT|WIN_COL|WIN_ROW))',
  'SLURM_PMI2_(SRUN_PORT|STEP_NODES|PROC_MAPPING)|SLURM_PMIXP?_(MAPPING_SERV|ABORT_AGENT_PORT)',
);

/** The variables of the allocation stay, so that a command can start a step of its own. */
const outsideStep = (environment: Environment): Environment => {
  // srun reads SLURM_CPU_BIND as its option, and the processors of this step are not those of the next.
  const hasMask = /mask_|map_/.test(environment['SLURM_CPU_BIND'] ?? '');
  const kept = withoutVariables(environment, OF_STEP, ...(hasMask ? [/^SLURM_CPU_BIND/] : []));
  // In a shell of `srun --pty`, SLURM_NTASKS is the user's request and not a count of masters.
  const isShell = environment['SLURM_PTY_PORT'] !== undefined;
  return {
    ...kept,
    SLURM_PROCID: '0',
    SLURM_LOCALID: '0',
    SLURM_NODEID: '0',
    SLURM_GTIDS: '0',
    ...(isShell ? {} : { SLURM_NTASKS: '1', SLURM_NPROCS: '1' }),
  };
};

export const withoutLauncher = (inherited: Environment): Environment => {
  const given = outsideRank(inherited);
  const environment = given['SLURM_STEP_ID'] === undefined ? given : outsideStep(given);
  const isTask = Object.keys(environment).some((name) => RANKS.test(name));
  return isTask ? withoutVariables(environment, OF_MPI) : environment;
};

/** No MPI library joins a job by one of these alone. */
const READABLE_RANKS = /\b(SLURM_(PROCID|LOCALID|NODEID)|OMPI_COMM_WORLD_(LOCAL_)?RANK)\b/g;

/**
 * The master's values of the rank variables that the command line names, as in
 * `CUDA_VISIBLE_DEVICES=$SLURM_LOCALID`. Such a line asks for the rank, and lines written for version
 * 0.1.0 rely on it.
 */
export const ranksNamedBy = (
  command: readonly string[],
  given: Environment,
): Record<string, string> =>
  Object.fromEntries(
    (command.join(' ').match(READABLE_RANKS) ?? []).flatMap((name) => {
      const value = given[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
