/**
 * Implements BatchSystem for OpenPBS and PBS Professional, using qsub, qselect, qstat, qdel and
 * pbsnodes.
 *
 * With `-r y`, the server itself restarts a batch job whose node fails (node_fail_requeue). In all
 * other cases, an exiting master submits a new batch job to continue the work, because PBS does not
 * let ordinary users requeue one.
 */
import type { Environment } from '../../../base/records/environment.ts';
import { FlockstepError } from '../../../base/errors/errors.ts';
import type { BatchJobSelector, BatchSystem } from '../batch-system.ts';
import { asRefusal, runSubmit } from '../program.ts';
import { RESTARTS_VARIABLE, restartLine } from '../script.ts';
import { locateInOwnPath } from '../../../host/process/locate-program.ts';
import { pbsEnvironment, queryLiveJobs } from './pbs-commands.ts';
import {
  planPbsAllocation,
  pbsResourcesOf,
  pbsSubmitCommand,
  VARIABLES,
  variablesSetBy,
} from './pbs-options.ts';
import { isPbsJobCancelled, ownPbsJobId, checkPbsRequeue, pbsJob } from './pbs-own-job.ts';
import { cancelPbsJobs, JOB_ID, readPbsQueue, readPbsUserQueue } from './pbs-queue.ts';

/**
 * Variables that must not be passed to a new batch job. PBS_DPREFIX could turn comments in the
 * script into directives, and the others describe the batch job that this process runs in.
 */
const NOT_EXPORTED = /^PBS_(DPREFIX|JOB\w+|ARRAY_\w+|NODEFILE|ACCOUNT|WALLTIME)$/;

/**
 * The environment for -V to export. It omits the variables set by -v, because -V would override
 * them (set_job_env in qsub.c).
 */
const exportedFor = (jobs: BatchJobSelector, environment: Environment): NodeJS.ProcessEnv => {
  const explicitNames = new Set([
    ...Object.values(VARIABLES),
    RESTARTS_VARIABLE,
    ...variablesSetBy(jobs.options),
  ]);
  const kept = Object.entries(pbsEnvironment(jobs.cluster, environment)).filter(
    ([name]) => !NOT_EXPORTED.test(name) && !explicitNames.has(name),
  );
  const threads = environment['OMP_NUM_THREADS'];
  return { ...Object.fromEntries(kept), ...(threads && { [VARIABLES.threads]: threads }) };
};

/**
 * The exit statuses of qsub after which the server may still have queued the batch job: null (qsub
 * was killed or timed out), and the low bytes of the errors PBSE_SYSTEM and PBSE_PROTOCOL
 * (int_rdrpy.c in PBS's source).
 */
const UNANSWERED_STATUSES: ReadonlySet<unknown> = new Set([null, 15_010 % 256, 15_031 % 256]);

/** Whether it is certain that the failed qsub queued nothing. */
const isRefusal = ({ message, details }: FlockstepError): boolean =>
  message.includes('cannot connect to server') || !UNANSWERED_STATUSES.has(details.status);

const HOST_DENIED = /Access from host not allowed|Unauthorized Request|Bad UID for job execution/;

const refusalKind: BatchSystem['refusalKind'] = (message) => {
  if (/Maximum number of jobs|would exceed (?!.* resource mem).*limit/.test(message))
    return 'job-limit';
  return HOST_DENIED.test(message) ? 'host-denied' : null;
};

/**
 * Drops dependencies that have already ended. The server would accept a job that depends on an
 * unknown job, and then delete it.
 */
const withoutEndedJobs = async (
  { cluster }: BatchJobSelector,
  ids: readonly string[],
): Promise<string[]> => {
  const others = ids.filter((id) => id !== ownPbsJobId());
  const live = await queryLiveJobs(others, cluster).catch((error: FlockstepError) => {
    throw asRefusal(error);
  });
  return ids.filter((id) => id === ownPbsJobId() || live.has(id));
};

const submit: BatchSystem['submit'] = async (jobs, script, options) => {
  const after = await withoutEndedJobs(jobs, options.after ?? []);
  return runSubmit(pbsSubmitCommand(jobs, script, { ...options, after }), options.environment, {
    environmentFor: (inherited) => exportedFor(jobs, inherited),
    isRefusal,
    idIn: (lines) => lines.findLast((line) => JOB_ID.test(line)),
  });
};

/**
 * Shell code for the start of the batch script. It restores the submitter's PATH and
 * OMP_NUM_THREADS. For a whole node, it also raises NCPUS from the number of CPUs requested to the
 * number that the node has, because NCPUS determines the number of workers (jobs/site/cpus.ts).
 */
const PREAMBLE = `# Restore PATH and OMP_NUM_THREADS: PBS starts a login shell and sets the latter to the CPU count.
export PATH="\${PBS_O_PATH:-$PATH}" OMP_NUM_THREADS="\${${VARIABLES.threads}:-}"
[ -n "$OMP_NUM_THREADS" ] || unset OMP_NUM_THREADS
# When a whole node is allocated, use all of its CPUs, even if fewer were requested.
if [ -n "\${${VARIABLES.wholeNode}:-}" ] && read -r host <"$PBS_NODEFILE"; then
  all=$(timeout 10 pbsnodes "\${host%%.*}" 2>/dev/null | sed -n 's/^ *resources_available.ncpus = //p')
  [ "$all" -gt "$NCPUS" ] 2>/dev/null && export NCPUS="$all"
fi
`;

export const pbs: BatchSystem<'PBS'> = {
  ...pbsJob,
  script: {
    idVariable: 'PBS_JOBID',
    ticket: `$${VARIABLES.ticket}`,
    preamble: PREAMBLE,
    requeueLine: restartLine,
  },
  // Cancelling a job prevents its dependents from ever starting: they stay held if it was queued,
  // and are deleted if it was held (job_abt in PBS's job_func.c).
  losesDependents: true,
  // Grid Engine has no pbsnodes, and the wrappers that come with Slurm have no qselect.
  isInstalled: () =>
    ['qsub', 'qselect', 'pbsnodes'].every((name) => locateInOwnPath(name).file !== null),
  plan: planPbsAllocation,
  roomOf: pbsResourcesOf,
  submitCommand: pbsSubmitCommand,
  submit,
  refusalKind,
  queue: readPbsQueue,
  queueOfUser: readPbsUserQueue,
  cancel: cancelPbsJobs,
  ownId: ownPbsJobId,
  isCancelled: isPbsJobCancelled,
  requeue: checkPbsRequeue,
};
