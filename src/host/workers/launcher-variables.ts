/**
 * Removes the launcher's rank and connection variables from the environment of a master's commands.
 * Otherwise an MPI library in a command would attach to the MPI job that launched the masters, and
 * treat other items as its peers.
 *
 * Removing everything with a prefix such as OMPI_ would also remove the user's own settings, so the
 * variables are listed individually.
 */
import { type Environment, withoutVariables } from '../../base/records/environment.ts';
import { withoutRankVariables } from '../process/rank-variables.ts';

const anyOf = (...patterns: readonly string[]): RegExp => new RegExp(`^(${patterns.join('|')})$`);

const MPI_VARIABLES = anyOf(
  // Set by Open MPI 4 (see schizo_ompi.c and odls_base_default_fns.c in its source) and Open MPI 5
  // (see pmdl_ompi.c in PMIx).
  'OMPI_(COMM_WORLD_.*|WORLD_(LOCAL_)?SIZE|UNIVERSE_SIZE|APP_CTX_NUM_PROCS|NUM_APP_CTX|FIRST_RANKS)',
  'OMPI_(ARGV|COMMAND|FILE_LOCATION)',
  'OMPI_MCA_(ess|pmix|ess_base_.*|initial_wdir|num_procs|num_restarts|mpi_oversubscribe)',
  'OMPI_MCA_orte_(ess_.*|.*_uri|.*_session_dir|app_num|num_nodes|num_restarts|launch)',
  'OMPI_MCA_orte_(bound_at_launch|do_not_barrier|precondition_transports)',
  // Options of Open MPI 4's mpirun that place the masters or format their output. If a command ran
  // mpirun itself, it would inherit them, which would change the placement of its ranks and its
  // stored output.
  'OMPI_MCA_rmaps_(ppr_.*|base_((mapping|ranking)_policy|by.*|cpus_per_.*|display_.*))',
  'OMPI_MCA_orte_(rankfile|(tag|timestamp|xml)_output|xml_file|output_filename|display_.*)',
  'PRTE_(LAUNCHED|COMM_WORLD_SIZE)',
  // Set by PMIx (PMIx_server_setup_fork), under Open MPI, jsrun and `srun --mpi=pmix`.
  'PMIX_(ID|RANK|NAMESPACE|HOSTNAME|VERSION|SERVER_.*|DSTORE_.*_BASE_PATH)',
  'PMIX_(GDS_MODULE|SECURITY_MODE|BFROP_BUFFER_TYPE)',
  // Set by MPICH's Hydra launcher (pmip_cb.c), and by Slurm's pmi2 and cray_shasta plugins.
  'PMI_(FD|PORT|ID|RANK|SIZE|JOBID|HOSTNAME|SPAWNED|LOCAL_(RANK|SIZE)|UNIVERSE_SIZE)',
  'PMI_(CONTROL_PORT|SHARED_SECRET)|MPI_LOCAL(NRANKS|RANKID)|HYDI_CONTROL_FD',
  'PALS_(APID|APINFO|RANKID|LOCAL_RANKID|NODEID|SPOOL_DIR)',
  // The remaining variables that jobs/site/launcher.ts uses to detect a launcher.
  'MPIRUN_(RANK|NPROCS|ID)|JSM_NAMESPACE_.*|FLUX_(TASK_RANK|JOB_SIZE)',
  'LSF_PM_TASKID|_CONDOR_(PROCNO|NPROCS)',
);

/**
 * Variables that indicate a launcher. If none is set, a variable such as OMPI_MCA_pmix was set by
 * the user and must be preserved.
 */
const RANK_VARIABLES = anyOf(
  'OMPI_COMM_WORLD_RANK|PMIX_RANK|PMI_(RANK|ID)|JSM_NAMESPACE_RANK|FLUX_TASK_RANK',
  'LSF_PM_TASKID|_CONDOR_PROCNO',
);

/**
 * The variables that Slurm sets only in a job step (env.c). SLURM_STEP_ID alone is enough for Open
 * MPI 4 to attach to the step.
 */
const SLURM_STEP_VARIABLES = anyOf(
  'SLURM_STEP(_?ID|_NODELIST|_NUM_NODES|_NUM_TASKS|_TASKS_PER_NODE|_LAUNCHER_PORT|_RESV_PORTS)',
  'SLURM_(SRUN_COMM_(HOST|PORT)|LAUNCH_NODE_IPADDR|PTY_(PORT|WIN_COL|WIN_ROW))',
  'SLURM_PMI2_(SRUN_PORT|STEP_NODES|PROC_MAPPING)|SLURM_PMIXP?_(MAPPING_SERV|ABORT_AGENT_PORT)',
);

/**
 * Removes the Slurm step's variables but preserves the allocation's, so that a command can start
 * its own step.
 */
const withoutSlurmStep = (environment: Environment): Environment => {
  // A nested srun would read SLURM_CPU_BIND as an option, but this step's CPU mask does not apply
  // to a new step.
  const hasMask = /mask_|map_/.test(environment['SLURM_CPU_BIND'] ?? '');
  const remaining = withoutVariables(
    environment,
    SLURM_STEP_VARIABLES,
    ...(hasMask ? [/^SLURM_CPU_BIND/] : []),
  );
  // In an interactive shell started by `srun --pty`, leave SLURM_NTASKS alone: it is the number of
  // tasks that the user requested, not the number of masters.
  const isShell = environment['SLURM_PTY_PORT'] !== undefined;
  return {
    ...remaining,
    SLURM_PROCID: '0',
    SLURM_LOCALID: '0',
    SLURM_NODEID: '0',
    SLURM_GTIDS: '0',
    ...(isShell ? {} : { SLURM_NTASKS: '1', SLURM_NPROCS: '1' }),
  };
};

export const withoutLauncher = (inherited: Environment): Environment => {
  // If flockstep was started by a rank of a `flockstep.mpi` program, first undo the changes that
  // were made to that rank's environment.
  const given = withoutRankVariables(inherited);
  const environment = given['SLURM_STEP_ID'] === undefined ? given : withoutSlurmStep(given);
  const hasLauncher = Object.keys(environment).some((name) => RANK_VARIABLES.test(name));
  return hasLauncher ? withoutVariables(environment, MPI_VARIABLES) : environment;
};

/**
 * Rank variables that are safe to pass on: none of them alone makes an MPI library attach to a job.
 */
const HARMLESS_RANK_VARIABLES =
  /\b(SLURM_(PROCID|LOCALID|NODEID)|OMPI_COMM_WORLD_(LOCAL_)?RANK)\b/g;

/**
 * Returns the master's values for any rank variables that the command mentions, as in
 * `CUDA_VISIBLE_DEVICES=$SLURM_LOCALID`. Such a command explicitly wants the rank.
 */
export const ranksNamedBy = (
  command: readonly string[],
  given: Environment,
): Record<string, string> =>
  Object.fromEntries(
    (command.join(' ').match(HARMLESS_RANK_VARIABLES) ?? []).flatMap((name) => {
      const value = given[name];
      return value === undefined ? [] : [[name, value]];
    }),
  );
