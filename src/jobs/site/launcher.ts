/**
 * Reads this process's rank and the number of tasks from a launcher's environment variables. It
 * also derives the run id, a string shared by all tasks of one launch, by which the masters
 * recognize each other.
 *
 * The result is either a valid rank and size, or an error that the user can override with --size. A
 * batch script's own environment is not mistaken for that of a launched task. If two launchers
 * contradict each other, the error names both. A launcher may still be wrong: two masters with the
 * same rank are rejected when they try to form a view.
 */
import { createHash } from 'node:crypto';
import type { Environment } from '../../base/records/environment.ts';
import { MASTERS_MAX } from '../../base/records/limits.ts';
import { isRunId } from '../../base/records/ids.ts';
import { readProcessEnvironment } from '../../host/process/process-group.ts';
import { processState } from '../../host/process/process-table.ts';
import { withoutRankVariables } from '../../host/process/rank-variables.ts';

/** The environment variables by which one launcher describes its tasks. */
interface Launcher {
  readonly name: string;
  /** The variable for the task's rank. */
  readonly rank: string;
  /** Variables for the total number of tasks. The first one that is set is used. */
  readonly size: readonly string[];
  /** The number of the first task, if it is not 0. LSF counts from 1. */
  readonly firstRank?: number;
  /** Variables that must all be set in a launched task. */
  readonly when?: readonly string[];
  /** Variables for the number of tasks on this host. The first one that is set is used. */
  readonly local?: readonly string[];
  /**
   * The variable for the number of hosts. Used if there is no `local`, assuming that the tasks are
   * spread evenly.
   */
  readonly hosts?: string;
  /**
   * Marks a batch system's own launcher, such as srun. MPI launchers use it to start one daemon per
   * node, so a task may inherit that daemon's rank, which legitimately differs from its MPI rank.
   * The variables of all other launchers describe the task itself, so they must agree with each
   * other.
   */
  readonly isBatchSystem?: true;
  /**
   * Lists of variables whose values together identify this run. The first list whose variables are
   * all set is used.
   */
  readonly run: readonly (readonly string[])[];
}

/**
 * Entries for `Launcher.run` that identify the enclosing batch job or step. They are the fallback
 * for a launch that has no id of its own.
 */
const BATCH_JOB_RUN_VARIABLES: readonly (readonly string[])[] = [
  ['SLURM_JOB_ID', 'SLURM_STEP_ID'],
  ['PBS_JOBID'],
  ['LSB_JOBID'],
];

/**
 * The known launchers, in order of precedence. The MPI launchers come first. Inside a Slurm
 * allocation, `mpirun` creates a job step to start one daemon per node, and the Slurm variables
 * that its tasks inherit describe that daemon rather than the task.
 */
export const LAUNCHERS: readonly Launcher[] = [
  {
    name: 'Open MPI',
    rank: 'OMPI_COMM_WORLD_RANK',
    size: ['OMPI_COMM_WORLD_SIZE'],
    local: ['OMPI_COMM_WORLD_LOCAL_SIZE'],
    run: [
      ['PMIX_NAMESPACE'],
      ['OMPI_MCA_ess_base_jobid'],
      ['OMPI_MCA_orte_ess_jobid'],
      ...BATCH_JOB_RUN_VARIABLES,
    ],
  },
  {
    name: 'jsrun',
    rank: 'JSM_NAMESPACE_RANK',
    size: ['JSM_NAMESPACE_SIZE'],
    local: ['JSM_NAMESPACE_LOCAL_SIZE'],
    run: [['LSB_JOBID', 'JSM_NAMESPACE_ID'], ...BATCH_JOB_RUN_VARIABLES],
  },
  {
    name: 'Flux',
    rank: 'FLUX_TASK_RANK',
    size: ['FLUX_JOB_SIZE'],
    hosts: 'FLUX_JOB_NNODES',
    run: [['FLUX_JOB_ID']],
  },
  {
    name: 'PMI',
    rank: 'PMI_RANK',
    size: ['PMI_SIZE'],
    // The first is set by Intel MPI and MPICH, and the second by HPE's PALS.
    local: ['MPI_LOCALNRANKS', 'PMI_LOCAL_SIZE'],
    run: [['PMI_JOBID'], ['PALS_APID'], ...BATCH_JOB_RUN_VARIABLES],
  },
  {
    name: 'MVAPICH2',
    rank: 'PMI_ID',
    size: ['MPIRUN_NPROCS'],
    // Require both, because Slurm's MVAPICH2 plugin sets MPIRUN_NPROCS without PMI_ID.
    when: ['PMI_ID', 'MPIRUN_NPROCS'],
    // MPIRUN_ID is only a process id, so the batch job's id is added where there is one.
    run: [['SLURM_JOB_ID', 'MPIRUN_ID'], ['PBS_JOBID', 'MPIRUN_ID'], ['MPIRUN_ID']],
  },
  {
    name: 'Slurm',
    isBatchSystem: true,
    rank: 'SLURM_PROCID',
    size: ['SLURM_STEP_NUM_TASKS', 'SLURM_NTASKS'],
    // A batch script has SLURM_PROCID=0 too, but it is not a task of a step.
    when: ['SLURM_JOB_ID', 'SLURM_STEP_ID'],
    run: [['SLURM_JOB_ID', 'SLURM_STEP_ID']],
  },
  {
    name: 'PMIx',
    rank: 'PMIX_RANK',
    // PMIx does not put the size in the environment, but Open MPI 5 (PRRTE) does, under the same
    // name as earlier versions.
    size: ['OMPI_COMM_WORLD_SIZE', 'PRTE_COMM_WORLD_SIZE'],
    when: ['PMIX_NAMESPACE'],
    run: [['PMIX_NAMESPACE']],
  },
  {
    name: 'LSF',
    isBatchSystem: true,
    rank: 'LSF_PM_TASKID',
    size: ['LSB_DJOB_NUMPROC', 'LSB_MAX_NUM_PROCESSORS'],
    firstRank: 1,
    when: ['LSB_JOBID', 'LSF_PM_TASKID'],
    run: [['LSB_JOBID', 'LSB_JOBINDEX'], ['LSB_JOBID']],
  },
  {
    name: 'HTCondor',
    isBatchSystem: true,
    rank: '_CONDOR_PROCNO',
    size: ['_CONDOR_NPROCS'],
    // Only the parallel universe sets these.
    when: ['_CONDOR_PROCNO', '_CONDOR_NPROCS'],
    // Tasks get no job id, but the spool directory is named after it.
    run: [['_CONDOR_REMOTE_SPOOL_DIR']],
  },
];

/**
 * Consulted only for group members, because other software also sets RANK and WORLD_SIZE, with
 * different meanings.
 */
const TORCHRUN = {
  name: 'torchrun',
  rank: 'RANK',
  size: ['WORLD_SIZE'],
  local: ['LOCAL_WORLD_SIZE'],
  when: ['TORCHELASTIC_RUN_ID', 'RANK', 'WORLD_SIZE'],
  run: [],
} satisfies Launcher;

/**
 * Variables that identify a batch job or job array. They provide the run id for tasks that were not
 * started by a launcher. If `when` is given, that variable must be set too.
 */
const JOB_ID_VARIABLES: readonly { readonly run: string; readonly when?: string }[] = [
  { run: 'SLURM_ARRAY_JOB_ID' },
  { run: 'SLURM_JOB_ID' },
  { run: 'LSB_JOBID' },
  // pbsdsh provides no reliable rank: Torque gives no size, and in PBS Pro two tasks on one host
  // share PBS_NODENUM. The masters then assign ranks through the shared directory.
  { run: 'PBS_JOBID' },
  // Grid Engine sets SGE_TASK_ID outside arrays too, to 'undefined'.
  { run: 'JOB_ID', when: 'SGE_TASK_ID' },
];

/** This process's position among the tasks that a launcher started. */
export interface Placement {
  readonly launcher: string;
  readonly rank: number;
  readonly size: number;
  /** The run id, or null if the launcher's variables provide none. */
  readonly run: string | null;
  /**
   * The number of masters that share this host's CPUs. Null if unknown, or if srun has already
   * divided the CPUs among them.
   */
  readonly localSize: number | null;
}

/**
 * Formats the error message. `flag` is the option that sets the number of masters in the current
 * command.
 */
type FormatRefusal = (flag: '--size' | '--masters') => string;

/** What the environment reveals about how this process was started. */
export type Launched =
  /** `job` names the enclosing batch job. */
  | { readonly kind: 'task'; readonly placement: Placement; readonly job: string | null }
  /** Not a task with a rank. `run` names the batch job, if there is one. */
  | { readonly kind: 'none'; readonly run: string | null }
  /**
   * The environment is inconsistent. This is an error only if the user has not given the number of
   * masters.
   */
  | { readonly kind: 'refused'; readonly reason: FormatRefusal; readonly run: string | null };

const parseCount = (value: string | undefined): number | null =>
  value !== undefined && /^(0|[1-9][0-9]{0,8})$/.test(value) ? Number(value) : null;

/**
 * Makes a valid run id. If characters must be replaced by '-', a digest is appended, so that
 * "prterun-7@1" and "prterun-7-1" stay different.
 */
export const runIdOf = (parts: readonly string[]): string => {
  const joined = parts.join('.');
  const fits: boolean = isRunId(joined);
  if (fits) return joined;
  const digest = createHash('sha256').update(joined).digest('hex').slice(0, 12);
  return `${`run-${joined}`.replaceAll(/[^A-Za-z0-9._-]/g, '-').slice(0, 50)}-${digest}`;
};

/** The values of the variables, or null if any of them is unset or empty. */
const valuesOf = (environment: Environment, names: readonly string[]): string[] | null => {
  const values = names.map((name) => environment[name] ?? '');
  return values.includes('') ? null : values;
};

const runOf = (environment: Environment, lists: Launcher['run']): string | null => {
  for (const names of lists) {
    const values = valuesOf(environment, names);
    if (values !== null) return runIdOf(values);
  }
  return null;
};

/**
 * Derives a run id from the enclosing batch job. A PBS array element such as 123[4].server is
 * mapped to its array, 123[].server, so that all elements share the id.
 */
const batchJobRunId = (environment: Environment): string | null => {
  for (const { run, when = run } of JOB_ID_VARIABLES) {
    const [value] = valuesOf(environment, [run, when]) ?? [];
    if (value !== undefined) return runIdOf([value.replace(/\[[0-9]+\]/, '[]')]);
  }
  return null;
};

type LauncherReading = Placement | { readonly refusal: FormatRefusal };

const refuse = (launcher: Launcher, what: string): LauncherReading => ({
  refusal: (flag) =>
    `cannot get the rank and process count from ${launcher.name}, because ${what}; pass ${flag}`,
});

const firstSet = (environment: Environment, names: readonly string[]): string | undefined =>
  names.find((name) => (environment[name] ?? '') !== '');

const localSizeOf = (launcher: Launcher, environment: Environment, size: number): number | null => {
  const localName = firstSet(environment, launcher.local ?? []);
  if (localName !== undefined) return parseCount(environment[localName]) || null;
  const hosts = launcher.hosts === undefined ? null : parseCount(environment[launcher.hosts]);
  return hosts === null || hosts === 0 ? null : Math.ceil(size / hosts);
};

/** Reads one launcher's variables. Returns null if they show no sign of that launcher. */
const readLauncher = (launcher: Launcher, environment: Environment): LauncherReading | null => {
  const { name, firstRank = 0 } = launcher;
  const sizeName = firstSet(environment, launcher.size);
  const rankText = environment[launcher.rank] ?? '';
  const primarySizeName = launcher.size[0] ?? '';
  if (launcher.when !== undefined) {
    if (valuesOf(environment, launcher.when) === null) return null;
  } else if (rankText === '' && (environment[primarySizeName] ?? '') === '') return null;
  if (rankText === '') return refuse(launcher, `${launcher.rank} is not set`);
  if (sizeName === undefined) return refuse(launcher, `${launcher.size.join(' or ')} is not set`);
  const rank = parseCount(rankText);
  const size = parseCount(environment[sizeName]);
  if (rank === null)
    return refuse(launcher, `${launcher.rank}=${rankText.slice(0, 40)} is not a rank`);
  if (size !== null && size > MASTERS_MAX)
    return {
      refusal: (flag) =>
        `${name} started ${size} tasks (${sizeName}), but flockstep supports at most ` +
        `${MASTERS_MAX}; start fewer tasks, or pass ${flag}`,
    };
  if (size === null || size < 1)
    return refuse(
      launcher,
      `${sizeName}=${environment[sizeName]?.slice(0, 40) ?? ''} is not a number from 1 to ${MASTERS_MAX}`,
    );
  if (rank < firstRank || rank - firstRank >= size)
    return refuse(launcher, `${launcher.rank}=${rank} is out of range for ${sizeName}=${size}`);
  return {
    launcher: name,
    rank: rank - firstRank,
    size,
    run: runOf(environment, launcher.run),
    localSize: localSizeOf(launcher, environment, size),
  };
};

const describe = ({ launcher, rank, size }: Placement): string =>
  `${launcher} reports task ${rank} of ${size}`;

/**
 * Whether two launchers' variables disagree, which means that one set was inherited from an
 * enclosing launch. For example, `srun` inside a shell started by `mpirun -n 1` passes mpirun's
 * "rank 0 of 1" to every task. Merely finding two sets is not an error: srun --mpi=pmi2, Flux and
 * jsrun each set the variables of several launchers, with consistent values.
 *
 * `isBatchSystem` says that `other` comes from a batch system's own launcher. Its values may then
 * describe an MPI launcher's daemon, so only a case like the example counts as a contradiction.
 */
const contradicts = (chosen: Placement, other: Placement, isBatchSystem: boolean): boolean =>
  isBatchSystem
    ? chosen.size === 1 && other.size > 1
    : chosen.rank !== other.rank || chosen.size !== other.size;

/** Slurm reserves step ids from this value on, for batch scripts, shells of `salloc` and others. */
const FIRST_RESERVED_STEP_ID = 0xfffffff0;

/** Whether this process is a task of srun, or a descendant of one. */
export const isSlurmStep = (environment: Environment): boolean => {
  const id = environment['SLURM_STEP_ID'] ?? '';
  return /^[0-9]+$/.test(id) && Number(id) < FIRST_RESERVED_STEP_ID;
};

/**
 * Returns the number of the Slurm step's tasks on this node. SLURM_STEP_TASKS_PER_NODE lists the
 * counts in SLURM_NODEID order: "2(x3),1" means two tasks on each of three nodes, then one.
 */
export const tasksOnNode = (environment: Environment): number => {
  const groups = (environment['SLURM_STEP_TASKS_PER_NODE'] ?? '').split(',');
  let nodesSeen = 0;
  for (const group of groups) {
    const [, tasks, nodes = '1'] = /^([0-9]+)(?:\(x([0-9]+)\))?$/.exec(group) ?? [];
    nodesSeen += Number(nodes);
    if (Number(environment['SLURM_NODEID'] ?? 0) < nodesSeen)
      return Math.max(1, Number(tasks ?? 1));
  }
  return 1;
};

/**
 * Whether srun started this task directly, and so has already divided the node's CPUs among its
 * tasks. Such a task may look like an MPI launcher's, because srun can set the PMI variables too,
 * as on an HPE Cray. The number of Slurm tasks on the node tells them apart: the step that an MPI
 * launcher creates has only one per node, the launcher's daemon.
 */
const isStartedBySrun = (chosen: Placement, other: Placement, environment: Environment): boolean =>
  other.launcher === 'Slurm' &&
  !contradicts(chosen, other, false) &&
  chosen.localSize !== 1 &&
  chosen.localSize === tasksOnNode(environment);

/**
 * Finds this process's rank and size. The first launcher in LAUNCHERS whose variables are present
 * is chosen, and the later ones are checked against it.
 */
export const placementOf = (inherited: Environment): Launched => {
  const given = withoutRankVariables(inherited);
  // Hide a reserved step id, so that a batch script or a `salloc` shell is not taken for a task.
  const environment = isSlurmStep(given) ? given : { ...given, SLURM_STEP_ID: undefined };
  const job = batchJobRunId(environment);
  let chosen: Placement | null = null;
  let chosenVariable = '';
  let hasSrunDividedCpus = false;
  for (const launcher of LAUNCHERS) {
    const answer = readLauncher(launcher, environment);
    if (answer === null) continue;
    if ('refusal' in answer) {
      const run = runOf(environment, launcher.run) ?? job;
      if (chosen === null) return { kind: 'refused', reason: answer.refusal, run };
      continue;
    }
    if (chosen === null) {
      chosen = answer;
      chosenVariable = launcher.rank;
    } else if (contradicts(chosen, answer, launcher.isBatchSystem === true)) {
      const what = `${describe(chosen)}, but ${describe(answer)}`;
      return {
        kind: 'refused',
        reason: (flag) =>
          `${what}. Either ${chosenVariable} or ${launcher.rank} was inherited from an ` +
          `enclosing job; unset that launcher's variables, or pass ${flag}`,
        run: job,
      };
    } else hasSrunDividedCpus ||= isStartedBySrun(chosen, answer, environment);
  }
  if (chosen === null) return { kind: 'none', run: job };
  return {
    kind: 'task',
    placement: hasSrunDividedCpus ? { ...chosen, localSize: null } : chosen,
    job,
  };
};

/**
 * Whether this process must ignore torchrun's variables, because they describe an enclosing
 * flockstep master. A process that runs as part of a job's command can get them in two ways:
 *
 * - `torchrun … flockstep run -- CMD`: they describe the master, and CMD merely inherits them.
 * - `flockstep run -- torchrun …`: the command itself sets them, so they do apply.
 *
 * To tell the cases apart, this walks up the ancestors that belong to the command, which are those
 * with the same FLOCKSTEP_HOST. In the first case, all of them have the same torchrun values as
 * this process.
 */
const hasTorchrunOfMaster = (environment: Environment): boolean => {
  if (environment['FLOCKSTEP_HOST'] === undefined) return false;
  const isIn = (variables: readonly string[], name: string): boolean =>
    environment[name] === undefined || variables.includes(`${name}=${environment[name]}`);
  for (let pid = process.ppid; ; pid = processState(pid)?.parent ?? 0) {
    const variables = readProcessEnvironment(pid);
    if (!isIn(variables, 'FLOCKSTEP_HOST')) return true;
    if (![...TORCHRUN.when, 'TORCHELASTIC_ERROR_FILE'].every((name) => isIn(variables, name)))
      return false;
  }
};

/**
 * Builds a run id for a torchrun launch. It must be the same in all tasks, and should differ
 * between launches. torchrun's own id is not enough, because it may be just "none", so these are
 * added:
 *
 * - Always, torchrun's port.
 * - If all tasks are on one host, torchrun's randomly named log directory. It is of no use on
 *   several hosts, because each has a different one.
 * - On several hosts, the batch job's id, but only if torchrun's id is "none".
 *
 * MASTER_ADDR is omitted, because hosts may spell it differently. torchrun's restart count is
 * omitted too: each host keeps its own, and a new run id would be rejected while the flockstep
 * agents from before the restart are still exiting.
 */
const runOfTorchrun = (environment: Environment, task: Placement, job: string | null): string => {
  const { TORCHELASTIC_RUN_ID: id = '', MASTER_PORT: port = '' } = environment;
  const [logDirectory = ''] =
    /^.*(?=\/attempt_\d+\/)/.exec(environment['TORCHELASTIC_ERROR_FILE'] ?? '') ?? [];
  if (task.localSize === task.size) return runIdOf([id, port, logDirectory]);
  return runIdOf(id === 'none' && job !== null ? [id, port, job] : [id, port]);
};

/**
 * The rank and size of a group member. torchrun takes precedence unless it has only one process,
 * because an outer launcher starts one torchrun per host and does not describe the processes under
 * it.
 */
export const memberPlacementOf = (inherited: Environment): Launched => {
  const environment = withoutRankVariables(inherited);
  const task = readLauncher(TORCHRUN, environment);
  if (task === null || environment['WORLD_SIZE'] === '1' || hasTorchrunOfMaster(environment))
    return placementOf(environment);
  const job = batchJobRunId(environment);
  if ('refusal' in task) return { kind: 'refused', reason: task.refusal, run: job };
  return { kind: 'task', placement: { ...task, run: runOfTorchrun(environment, task, job) }, job };
};

/**
 * Whether the run id is specific to this launch. False if it identifies only the enclosing batch
 * job or step, which may contain several launches.
 */
export const hasLaunchSpecificRunId = (environment: Environment, task: Placement): boolean => {
  const launcher = LAUNCHERS.find(({ name }) => name === task.launcher);
  if (launcher === undefined) return task.run !== null;
  const ownNames = launcher.run.filter((names) => !BATCH_JOB_RUN_VARIABLES.includes(names));
  return launcher.name !== 'LSF' && runOf(environment, ownNames) !== null;
};

/**
 * Whether a launcher started this process as one of several tasks. Also true for an inconsistent
 * environment, so that the inconsistency gets reported.
 */
export const isOneOfSeveral = (launched: Launched): boolean =>
  launched.kind === 'task' ? launched.placement.size > 1 : launched.kind === 'refused';

/**
 * Whether this process runs in an interactive `srun --pty` shell. That shell is task 0 of its step,
 * but the other tasks do not run what the user types. Tasks of a nested `srun` inherit
 * SLURM_PTY_PORT, but have no terminal.
 */
export const isInSlurmShell = (environment: Environment, hasTerminal: boolean): boolean => {
  const launched = memberPlacementOf(environment);
  const isOfSlurm = launched.kind === 'task' && launched.placement.launcher === 'Slurm';
  return isOfSlurm && hasTerminal && environment['SLURM_PTY_PORT'] !== undefined;
};
