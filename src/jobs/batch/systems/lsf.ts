/**
 * Implements BatchSystem for IBM LSF and its descendant volclava, using bsub, bjobs, bkill, bhist,
 * bqueues, bhosts and bparams.
 *
 * With `-r`, LSF itself restarts a batch job whose host fails. In all other cases, a master submits
 * a successor batch job instead of requeueing its own, because volclava cannot requeue a job by its
 * exit status, and brequeue kills its caller.
 */
import { withoutVariables } from '../../../base/records/environment.ts';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { locateInOwnPath } from '../../../host/process/locate-program.ts';
import type { BatchSystem } from '../batch-system.ts';
import { runSubmit } from '../program.ts';
import { RESTARTS_VARIABLE, restartLine } from '../script.ts';
import { lsfEnvironment } from './lsf-commands.ts';
import { planLsfAllocation, lsfResourcesOf, lsfSubmitCommand } from './lsf-options.ts';
import { isLsfJobCancelled, lsfJob, ownLsfJobId } from './lsf-own-job.ts';
import { cancelLsfJobs, readLsfQueue, readLsfUserQueue } from './lsf-queue.ts';

/**
 * bsub passes its environment to the new job. These variables describe the current job, and LSF
 * would not reset them.
 */
const NOT_EXPORTED = new RegExp(`^(${RESTARTS_VARIABLE}|LSF_PM_TASKID)$`);

/**
 * After these errors the server may have queued the job, even though bsub prints "Job not
 * submitted".
 */
const UNANSWERED =
  /time-?out|timed out|XDR|protocol error|internal error|library call|system call|I\/O|end of file/i;

/** Strips the page of usage text that bsub appends to its error about an unknown option. */
const withoutUsage = (error: FlockstepError): FlockstepError => {
  const [cause = '', usage] = error.message.split(/; Usage:/);
  if (usage === undefined) return error;
  return new FlockstepError('E_BATCH', cause, { details: { ...error.details, stderr: cause } });
};

/** Whether it is certain that the failed bsub queued nothing. */
const isRefusal = (error: FlockstepError): boolean => {
  const { status = null, stderr = '' } = withoutUsage(error).details;
  return status !== null && !UNANSWERED.test(stderr);
};

const submit: BatchSystem['submit'] = (jobs, script, options) =>
  runSubmit(lsfSubmitCommand(jobs, script, options), options.environment, {
    environmentFor: (inherited) => withoutVariables(lsfEnvironment(inherited), NOT_EXPORTED),
    isRefusal,
    idIn: (lines) => /^Job <([0-9]+)> is submitted/m.exec(lines.join('\n'))?.[1],
  }).catch((error: FlockstepError) => {
    throw withoutUsage(error);
  });

const refusalKind: BatchSystem['refusalKind'] = (message) => {
  if (/Pending job (slots )?threshold reached|reached its job limit/.test(message))
    return 'job-limit';
  return /Request from non-LSF host rejected/.test(message) ? 'host-denied' : null;
};

const PREAMBLE = `# LSF sends INT and XCPU to every process. Trap them, because the batch job ends if this script exits.
trap 'warned=yes' INT XCPU
# flockstep set LSB_NTRIES only to limit bsub's retries; your commands should not inherit it.
unset LSB_NTRIES
`;

export const lsf: BatchSystem<'LSF'> = {
  ...lsfJob,
  script: {
    idVariable: 'LSB_JOBID',
    identity: '$1',
    ticket: '$2',
    preamble: PREAMBLE,
    requeueLine: restartLine,
  },
  capability: 'lsf',
  excludeHostAdvice: String.raw`--batch-option="-R \"select[hname!='HOST']\""`,
  // Check for bqueues too, because Slurm's LSF compatibility wrappers provide bsub and bjobs but
  // not bqueues.
  isInstalled: () =>
    ['bsub', 'bjobs', 'bqueues'].every((name) => locateInOwnPath(name).file !== null),
  plan: planLsfAllocation,
  roomOf: lsfResourcesOf,
  submitCommand: lsfSubmitCommand,
  submit,
  refusalKind,
  queue: readLsfQueue,
  queueOfUser: readLsfUserQueue,
  cancel: cancelLsfJobs,
  ownId: ownLsfJobId,
  isCancelled: isLsfJobCancelled,
  requeue: () => Promise.resolve('forbidden'),
};
