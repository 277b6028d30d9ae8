/**
 * Reads rank and size from the environment that a launcher sets.
 *
 * The result is a rank below its size, or a refusal that --size overrules. The environment of a
 * batch script is not taken for a launched task. If two launchers contradict each other, the
 * refusal names both. A launcher may still be wrong: two masters with one rank are refused at the
 * rendezvous.
 */
import { createHash } from 'node:crypto';
import type { Environment } from '../../base/records/environment.ts';
import { MASTERS_MAX } from '../../base/records/limits.ts';
import { isRunId } from '../../base/records/ids.ts';
import { variablesOf } from '../../host/process/process-group.ts';
import { processState } from '../../host/process/process-table.ts';
import { outsideRank } from '../../host/process/rank-variables.ts';

interface Launcher {
  readonly name: string;
  readonly rank: string;
  /** The first variable that is set counts. */
  readonly size: readonly string[];
  /** The number of the first task, if it is not 0. LSF counts from 1. */
  readonly firstRank?: number;
  /** Variables that must all be set in a launched task. */
  readonly when?: readonly string[];
  /** Variables for the number of tasks on this host. The first that is set counts. */
  readonly local?: readonly string[];
  /** Without `local`: the variable for the number of hosts, over which the tasks count as evenly spread. */
  readonly hosts?: string;
  /**
   * MPI launchers use the batch system to start one daemon on each node, so a batch system's task
   * need not be the MPI task. All other launchers describe the task itself and must agree.
   */
  readonly isBatchSystem?: true;
  /**
   * Lists of variables whose values together name this run. The first list that is completely set
   * counts.
   */
  readonly run: readonly (readonly string[])[];
}

const BATCH_JOBS: readonly (readonly string[])[] = [
  ['SLURM_JOB_ID', 'SLURM_STEP_ID'],
  ['PBS_JOBID'],
  ['LSB_JOBID'],
];

/**
 * In order of precedence. The MPI launchers come first: under `salloc` and `mpirun` the Slurm
 * variables describe mpirun's helper step, not its tasks.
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
      ...BATCH_JOBS,
    ],
  },
  {
    name: 'jsrun',
    rank: 'JSM_NAMESPACE_RANK',
    size: ['JSM_NAMESPACE_SIZE'],
    local: ['JSM_NAMESPACE_LOCAL_SIZE'],
    run: [['LSB_JOBID', 'JSM_NAMESPACE_ID'], ...BATCH_JOBS],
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
    // Intel MPI and MPICH; HPE's PALS.
    local: ['MPI_LOCALNRANKS', 'PMI_LOCAL_SIZE'],
    run: [['PMI_JOBID'], ['PALS_APID'], ...BATCH_JOBS],
  },
  {
    name: 'MVAPICH2',
    rank: 'PMI_ID',
    size: ['MPIRUN_NPROCS'],
    // Slurm's plugin for MVAPICH2 sets the size but not this rank.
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
    // PMIx gives no size in the environment; PRRTE's Open MPI 5 does, under its old name.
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

/** Only members read it. Other programs set RANK and WORLD_SIZE too, and mean something else. */
const TORCHRUN = {
  name: 'torchrun',
  rank: 'RANK',
  size: ['WORLD_SIZE'],
  local: ['LOCAL_WORLD_SIZE'],
  when: ['TORCHELASTIC_RUN_ID', 'RANK', 'WORLD_SIZE'],
  run: [],
} satisfies Launcher;

/**
 * Variables that name a batch job or an array, for tasks that are started one by one. `when` must
 * be set too.
 */
const JOBS: readonly { readonly run: string; readonly when?: string }[] = [
  { run: 'SLURM_ARRAY_JOB_ID' },
  { run: 'SLURM_JOB_ID' },
  { run: 'LSB_JOBID' },
  // pbsdsh gives no reliable rank: Torque gives no size, and in PBS Pro two tasks of one host share
  // PBS_NODENUM. The race on the directory decides the ranks there.
  { run: 'PBS_JOBID' },
  // Grid Engine sets SGE_TASK_ID outside arrays too, to 'undefined'.
  { run: 'JOB_ID', when: 'SGE_TASK_ID' },
];

export interface Placement {
  readonly launcher: string;
  readonly rank: number;
  readonly size: number;
  readonly run: string | null;
  /** The masters that divide this host's processors. Null if unknown, or if srun has divided them. */
  readonly localSize: number | null;
}

/** Words a refusal for the command whose `flag` gives the number of masters. */
type Reason = (flag: '--size' | '--masters') => string;

export type Launched =
  /** `job` names the enclosing batch job. */
  | { readonly kind: 'task'; readonly placement: Placement; readonly job: string | null }
  /** Not a task with a rank. `run` names the batch job, if there is one. */
  | { readonly kind: 'none'; readonly run: string | null }
  /** The environment is inconsistent. The refusal applies only if the number of masters is not given. */
  | { readonly kind: 'refused'; readonly reason: Reason; readonly run: string | null };

const count = (value: string | undefined): number | null =>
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

/** PBS writes an element of an array as 123[4].server: the array itself is 123[].server. */
const batchRun = (environment: Environment): string | null => {
  for (const { run, when = run } of JOBS) {
    const [value] = valuesOf(environment, [run, when]) ?? [];
    if (value !== undefined) return runIdOf([value.replace(/\[[0-9]+\]/, '[]')]);
  }
  return null;
};

type Answer = Placement | { readonly refusal: Reason };

const refuse = (launcher: Launcher, what: string): Answer => ({
  refusal: (flag) => `the environment of ${launcher.name} is incomplete: ${what}; pass ${flag}`,
});

const firstSet = (environment: Environment, names: readonly string[]): string | undefined =>
  names.find((name) => (environment[name] ?? '') !== '');

const localSizeOf = (launcher: Launcher, environment: Environment, size: number): number | null => {
  const localName = firstSet(environment, launcher.local ?? []);
  if (localName !== undefined) return count(environment[localName]) || null;
  const hosts = launcher.hosts === undefined ? null : count(environment[launcher.hosts]);
  return hosts === null || hosts === 0 ? null : Math.ceil(size / hosts);
};

const readLauncher = (launcher: Launcher, environment: Environment): Answer | null => {
  const { name, firstRank = 0 } = launcher;
  const sizeName = firstSet(environment, launcher.size);
  const rankText = environment[launcher.rank] ?? '';
  const ownSize = launcher.size[0] ?? '';
  if (launcher.when !== undefined) {
    if (valuesOf(environment, launcher.when) === null) return null;
  } else if (rankText === '' && (environment[ownSize] ?? '') === '') return null;
  if (rankText === '') return refuse(launcher, `${launcher.rank} is not set`);
  if (sizeName === undefined) return refuse(launcher, `${launcher.size.join(' or ')} is not set`);
  const rank = count(rankText);
  const size = count(environment[sizeName]);
  if (rank === null)
    return refuse(launcher, `${launcher.rank}=${rankText.slice(0, 40)} is not a rank`);
  if (size === null || size < 1 || size > MASTERS_MAX)
    return refuse(
      launcher,
      `${sizeName}=${environment[sizeName]?.slice(0, 40) ?? ''} is not a number from 1 to ${MASTERS_MAX}`,
    );
  if (rank < firstRank || rank - firstRank >= size)
    return refuse(launcher, `${launcher.rank}=${rank} does not match ${sizeName}=${size}`);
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
 * A shell inherits the variables of the launcher that started it: `srun` in a shell of `mpirun -n
 * 1` gives each task that launcher's rank 0 of 1. Variables that do describe this task agree with
 * each other (srun --mpi=pmi2, Flux and jsrun set several families).
 */
const contradicts = (chosen: Placement, other: Placement, isBatchSystem: boolean): boolean =>
  isBatchSystem
    ? chosen.size === 1 && other.size > 1
    : chosen.rank !== other.rank || chosen.size !== other.size;

/** Slurm reserves step ids from this value on, for batch scripts, shells of `salloc` and others. */
const SLURM_STEP_IDS = 0xfffffff0;

/** Whether this process is a task of srun, or a descendant of one. */
export const isSlurmStep = (environment: Environment): boolean => {
  const id = environment['SLURM_STEP_ID'] ?? '';
  return /^[0-9]+$/.test(id) && Number(id) < SLURM_STEP_IDS;
};

/** Parses Slurm's "2(x3),1": the tasks on each node of the step, in the order of SLURM_NODEID. */
export const tasksOnNode = (environment: Environment): number => {
  const groups = (environment['SLURM_STEP_TASKS_PER_NODE'] ?? '').split(',');
  let before = 0;
  for (const group of groups) {
    const [, tasks, nodes = '1'] = /^([0-9]+)(?:\(x([0-9]+)\))?$/.exec(group) ?? [];
    before += Number(nodes);
    if (Number(environment['SLURM_NODEID'] ?? 0) < before) return Math.max(1, Number(tasks ?? 1));
  }
  return 1;
};

/**
 * Whether srun has started the task and set the variables of PMI too, as on an HPE Cray. The step of an
 * MPI launcher has only one task on each node.
 */
const isStartedBySrun = (chosen: Placement, other: Placement, environment: Environment): boolean =>
  other.launcher === 'Slurm' &&
  !contradicts(chosen, other, false) &&
  chosen.localSize !== 1 &&
  chosen.localSize === tasksOnNode(environment);

export const placementOf = (inherited: Environment): Launched => {
  const given = outsideRank(inherited);
  const environment = isSlurmStep(given) ? given : { ...given, SLURM_STEP_ID: undefined };
  const job = batchRun(environment);
  let chosen: Placement | null = null;
  let hasOwnShare = false;
  for (const launcher of LAUNCHERS) {
    const answer = readLauncher(launcher, environment);
    if (answer === null) continue;
    if ('refusal' in answer) {
      const run = runOf(environment, launcher.run) ?? job;
      if (chosen === null) return { kind: 'refused', reason: answer.refusal, run };
      continue;
    }
    if (chosen === null) chosen = answer;
    else if (contradicts(chosen, answer, launcher.isBatchSystem === true)) {
      const what = `${describe(chosen)}, but ${describe(answer)}: one was inherited from an enclosing job`;
      return { kind: 'refused', reason: (flag) => `${what}; unset it, or pass ${flag}`, run: job };
    } else hasOwnShare ||= isStartedBySrun(chosen, answer, environment);
  }
  if (chosen === null) return { kind: 'none', run: job };
  return { kind: 'task', placement: hasOwnShare ? { ...chosen, localSize: null } : chosen, job };
};

/**
 * Whether the variables of torchrun have come through a master, whose commands are each a job of their
 * own. Otherwise torchrun is a part of the command: an ancestor with its mark, and without these values.
 */
const hasTorchrunOfMaster = (environment: Environment): boolean => {
  if (environment['FLOCKSTEP_HOST'] === undefined) return false;
  const isIn = (variables: readonly string[], name: string): boolean =>
    environment[name] === undefined || variables.includes(`${name}=${environment[name]}`);
  for (let pid = process.ppid; ; pid = processState(pid)?.parent ?? 0) {
    const variables = variablesOf(pid);
    if (!isIn(variables, 'FLOCKSTEP_HOST')) return true;
    if (![...TORCHRUN.when, 'TORCHELASTIC_ERROR_FILE'].every((name) => isIn(variables, name)))
      return false;
  }
};

/**
 * The id of torchrun may be "none", so more must tell launches apart. Each torchrun has a random
 * directory of logs, which names the launch if there is only one host. MASTER_ADDR is left out, because
 * hosts may spell it differently. So is the count of restarts: each host keeps its own, and another run
 * would be refused while the agents from before the restart are still leaving.
 */
const runOfTorchrun = (environment: Environment, task: Placement, job: string | null): string => {
  const { TORCHELASTIC_RUN_ID: id = '', MASTER_PORT: port = '' } = environment;
  const [logs = ''] =
    /^.*(?=\/attempt_\d+\/)/.exec(environment['TORCHELASTIC_ERROR_FILE'] ?? '') ?? [];
  if (task.localSize === task.size) return runIdOf([id, port, logs]);
  return runIdOf(id === 'none' && job !== null ? [id, port, job] : [id, port]);
};

/**
 * The place of a member of a group. Another launcher starts one torchrun on each host, so it does not
 * describe the processes of that torchrun, unless there is only one.
 */
export const memberPlacementOf = (inherited: Environment): Launched => {
  const environment = outsideRank(inherited);
  const task = readLauncher(TORCHRUN, environment);
  if (task === null || environment['WORLD_SIZE'] === '1' || hasTorchrunOfMaster(environment))
    return placementOf(environment);
  const job = batchRun(environment);
  if ('refusal' in task) return { kind: 'refused', reason: task.refusal, run: job };
  return { kind: 'task', placement: { ...task, run: runOfTorchrun(environment, task, job) }, job };
};

/** False if the task's run is only the enclosing batch job or step, which may have several launches. */
export const isLaunchNamed = (environment: Environment, task: Placement): boolean => {
  const launcher = LAUNCHERS.find(({ name }) => name === task.launcher);
  if (launcher === undefined) return task.run !== null;
  const ownNames = launcher.run.filter((names) => !BATCH_JOBS.includes(names));
  return launcher.name !== 'LSF' && runOf(environment, ownNames) !== null;
};

/** An environment that contradicts itself counts, so that the contradiction is reported. */
export const isOneOfSeveral = (launched: Launched): boolean =>
  launched.kind === 'task' ? launched.placement.size > 1 : launched.kind === 'refused';

/**
 * Whether this process runs in the shell of `srun --pty`. That shell is task 0 of its step, but the other
 * tasks do not run what the user types. A later `srun` inherits the variable, but gives no terminal.
 */
export const isInSlurmShell = (environment: Environment, hasTerminal: boolean): boolean => {
  const launched = memberPlacementOf(environment);
  const isOfSlurm = launched.kind === 'task' && launched.placement.launcher === 'Slurm';
  return isOfSlurm && hasTerminal && environment['SLURM_PTY_PORT'] !== undefined;
};
