/**
 * Slurm as a BatchSystem, through sbatch, squeue, scancel and scontrol.
 *
 * Job numbers are unique only within a cluster. If a submission may use several clusters, ids
 * therefore have the form NUMBER.CLUSTER, and each command that takes a job number is sent to that
 * cluster only.
 */
import { open } from 'node:fs/promises';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import {
  SUSPENDED,
  type BatchJob,
  type BatchJobSelector,
  type BatchSystem,
  type BatchSubmitOptions,
} from '../batch-system.ts';
import { batchError, REQUEST_TIMEOUT_MS, runSubmit, sanitizeQueueReason } from '../program.ts';
import { locateInOwnPath } from '../../../host/process/locate-program.ts';
import {
  runSlurmCommand,
  isMultiCluster,
  onCluster,
  settingOf,
  slurmEnvironment,
} from './slurm-commands.ts';
import { exceededResources } from './slurm-limits.ts';
import { slurmResourcesOf } from './slurm-needs.ts';
import { sbatchOptionValue, withoutOptions } from './slurm-options.ts';
import { isSlurmJobCancelled, requeueSlurmJob, slurmJob } from './slurm-own-job.ts';
import { planSlurmAllocation } from './slurm-plan.ts';
import { diagnosePendingJob, type PendingDiagnosis } from './slurm-reasons.ts';

const OUTPUT_OPTION = '--output=';
/**
 * Only the end of the log is searched, because Slurm's messages come last and earlier parts may
 * predate a requeue.
 */
const TAIL_BYTES = 2048;
/**
 * Slurm's two out-of-memory messages. The first comes from OverMemoryKill (jobacct_gather.c,
 * job_mem_limit.c). The second comes from the cgroup plugin (task_cgroup_memory.c), whose older
 * versions write "oom-kill" instead of "oom_kill".
 */
const OUT_OF_MEMORY = /exceeded (?:job |virtual )?memory limit|Detected \d+ oom[-_]kill event/i;

/** A batch job's number and cluster. */
interface JobAddress {
  readonly number: string;
  readonly cluster: string | undefined;
}

const idOf = (jobs: BatchJobSelector, { number, cluster }: JobAddress): string =>
  isMultiCluster(jobs.cluster) && cluster !== undefined ? `${number}.${cluster}` : number;

const addressOf = (jobs: BatchJobSelector, id: string): JobAddress => {
  const [, number = id, cluster = jobs.cluster] = /^(\d+)\.(.+)$/.exec(id) ?? [];
  return { number, cluster };
};

const numbersByCluster = (
  jobs: BatchJobSelector,
  ids: readonly string[],
): [cluster: string | undefined, numbers: string[]][] => {
  const addresses = ids.map((id) => addressOf(jobs, id));
  return [...new Set(addresses.map(({ cluster }) => cluster))].map((cluster) => [
    cluster,
    addresses.filter((address) => address.cluster === cluster).map(({ number }) => number),
  ]);
};

const submitCommand = (
  jobs: BatchJobSelector,
  script: string,
  { ticket, isReplacement = false, after = [] }: BatchSubmitOptions,
): string[] => {
  const firstStartOnly = isReplacement ? ['dependency', 'begin', 'hold'] : [];
  const kept = withoutOptions(jobs.options, 'clusters', ...firstStartOnly);
  const userDependency = sbatchOptionValue(kept, 'dependency');
  // sbatch accepts only one --dependency option, so the jobs in `after` must be appended to the
  // user's value. That is impossible if the value uses `?` (any of) or is a bare job id, and
  // `after` is then ignored.
  const mayAdd = userDependency === undefined || /^[a-z][^?]*$/i.test(userDependency);
  // A batch job can depend only on batch jobs in the same cluster.
  const [awaited] = mayAdd ? numbersByCluster(jobs, after) : [];
  const conditions = awaited && [userDependency ?? [], `afterany:${awaited[1].join(':')}`].flat();
  return [
    'sbatch',
    '--parsable',
    `--job-name=${jobs.name}`,
    ...onCluster(awaited?.[0] ?? jobs.cluster),
    ...(conditions
      ? [`--dependency=${conditions.join()}`, ...withoutOptions(kept, 'dependency')]
      : kept),
    script,
    ticket,
  ];
};

/**
 * Finds the new job's number and cluster in sbatch's output. Sites may print notices around them,
 * and a site's sbatch wrapper may drop --parsable.
 */
const addressIn = (lines: readonly string[]): JobAddress | undefined => {
  const pattern = /^(?:Submitted batch job )?([0-9]{1,20})(?:(?:;| on cluster )([\w.-]{1,40}))?$/;
  const [, number, cluster] =
    lines.map((line) => pattern.exec(line.trim())).findLast(Boolean) ?? [];
  return number === undefined ? undefined : { number, cluster: cluster?.toLowerCase() };
};

/**
 * Connection errors (slurm_errno.c, strerror), after which the controller may still have received
 * the request.
 */
const UNANSWERED = new RegExp(
  'submission failed: .*(timed? ?out|zero bytes|(send|receive|shutdown) failure|message|connection|' +
    'socket|protocol|credential|header|incompatible|broken pipe|transport|interrupted|' +
    'temporarily|no error|success)',
  'i',
);

/**
 * Matches "Unspecified error" when it stands for a connection error, after which the job may have
 * been queued. Slurm then first prints the name of the function that failed (slurm_protocol_api.c).
 * Without such a name, the message means that a submit plugin has rejected the job with
 * slurm.ERROR.
 */
const UNSPECIFIED_CONNECTION_ERROR = /\bslurm_(receive|unpack|send|msg)_[^]*Unspecified error/;

/**
 * Whether it is certain that the failed sbatch queued nothing. Two kinds of error leave that open:
 *
 * - A connection error, because the controller may have received the request.
 * - An error from a site's wrapper script, which may have failed after sbatch succeeded.
 *
 * sbatch's own errors are recognized by their format. It fails either before sending the request,
 * or with "Batch job submission failed" and the cause (sbatch.c).
 */
const isRefusal = ({ details }: FlockstepError): boolean => {
  const { status, stderr = '', lines = [] } = details;
  const last = stderr.trim().split('\n').at(-1) ?? '';
  const isFromSbatch = /^(\S*sbatch: (error|fatal): |Try "sbatch --help")/.test(last);
  const hasSbatchFailureStatus = status === 1 || status === 255;
  const isAnswered = !UNANSWERED.test(stderr) && !UNSPECIFIED_CONNECTION_ERROR.test(stderr);
  return hasSbatchFailureStatus && isFromSbatch && isAnswered && addressIn(lines) === undefined;
};

const refusalKind: BatchSystem['refusalKind'] = (message) => {
  if (/(Max|Grp)SubmitJob/.test(message)) return 'job-limit';
  return /Access\/permission denied/.test(message) ? 'host-denied' : null;
};

const cancelOn = async (
  { name }: BatchJobSelector,
  cluster: string | undefined,
  numbers: readonly string[],
): Promise<void> => {
  // --name avoids cancelling an unrelated job with the same number, which can exist on another
  // cluster or after Slurm loses its state.
  const command = ['scancel', '--quiet', ...onCluster(cluster), `--name=${name}`, ...numbers];
  await runSlurmCommand(command, REQUEST_TIMEOUT_MS).catch((error: FlockstepError) => {
    // With a filter, scancel silently exits with status 1 if any job has already ended, but still
    // cancels the rest.
    const { status, stderr } = error.details;
    if (status !== 1 || stderr !== '') throw error;
  });
};

/** Runs squeue for the user's batch jobs, and returns each output line with its cluster. */
const runSqueue = async (
  jobs: BatchJobSelector,
  words: readonly string[],
): Promise<{ line: string; cluster: string | undefined }[]> => {
  const chosen = jobs.cluster;
  // Without --all, jobs in hidden partitions are left out.
  const filter = ['--all', `--user=${jobs.user}`, ...onCluster(chosen), ...words];
  if (!isMultiCluster(chosen))
    return (await runSlurmCommand(['squeue', '--noheader', ...filter])).map((line) => ({
      line,
      cluster: chosen,
    }));
  // Keep the headers, because they are the only place where squeue prints the cluster.
  let cluster: string | undefined;
  const rows = (await runSlurmCommand(['squeue', ...filter])).map((line) => {
    cluster = /^CLUSTER: ([\w.-]{1,40})$/.exec(line)?.[1]?.toLowerCase() ?? cluster;
    return { line, cluster };
  });
  // squeue skips a cluster whose controller is not registered, and still exits with 0.
  const named = chosen === 'all' ? [] : (chosen?.split(',') ?? []);
  const skipped = named.find((name) => !rows.some((row) => row.cluster === name));
  if (skipped !== undefined) throw batchError(`squeue: no answer from the cluster ${skipped}`);
  return rows;
};

/**
 * Cancels the batch job and throws if a site's wrapper or plugin redirected it to a cluster that
 * flockstep would not query.
 */
const checkCluster = async (
  jobs: BatchJobSelector,
  { number, cluster }: JobAddress,
): Promise<void> => {
  const chosen = jobs.cluster;
  if (cluster === undefined || chosen === 'all' || chosen?.split(',').includes(cluster)) return;
  if (chosen === undefined) {
    const [own = cluster] =
      (await settingOf('ClusterName', undefined).catch(onFailure(null))) ?? [];
    if (own.toLowerCase() === cluster) return;
  }
  await cancelOn(jobs, cluster, [number]);
  const remedy = `to use that cluster, pass --batch-option=--clusters=${cluster}`;
  throw batchError(
    `cancelled batch job ${number}, because sbatch unexpectedly sent it to the cluster ` +
      `"${cluster}"; ${remedy}`,
    { remedy: null },
  );
};

const submit: BatchSystem['submit'] = async (jobs, script, options) => {
  const sbatch = { environmentFor: slurmEnvironment, isRefusal, idIn: addressIn };
  const address = await runSubmit(
    submitCommand(jobs, script, options),
    options.environment,
    sbatch,
  );
  await checkCluster(jobs, address);
  return idOf(jobs, address);
};

const STATES: Readonly<Record<string, BatchJob['state']>> = {
  PENDING: 'waiting',
  EXPEDITING: 'waiting',
  REQUEUED: 'waiting',
  REQUEUE_FED: 'waiting',
  REQUEUE_HOLD: 'waiting',
  RESV_DEL_HOLD: 'waiting',
  SPECIAL_EXIT: 'waiting',
  COMPLETING: 'ending',
};

/**
 * Throws if the batch jobs belong to another user and Slurm may hide them. With PrivateData=jobs,
 * squeue silently omits other users' jobs, unless it runs as the root user.
 */
const checkVisible = async (
  { user }: BatchJobSelector,
  clusters: readonly (string | undefined)[],
): Promise<void> => {
  if ([user, 0].includes(process.getuid?.() ?? 0)) return;
  for (const cluster of clusters)
    if ((await settingOf('PrivateData', cluster))?.includes('jobs') !== false)
      throw batchError(
        `the batch jobs belong to another user (UID ${user}), ` +
          'and the PrivateData setting hides them',
      );
};

const queue = async (jobs: BatchJobSelector): Promise<BatchJob[]> => {
  const rows = await runSqueue(jobs, [`--name=${jobs.name}`, '--format=%A|%T|%P|%S|%r']);
  const diagnoses = new Map<string, PendingDiagnosis>();
  const found: BatchJob[] = [];
  for (const { line, cluster } of rows) {
    const [number = '', slurmState = '', partitions = '', start = '', ...rest] = line.split('|');
    if (!/^[0-9]{1,20}$/.test(number)) continue;
    const state = STATES[slurmState] ?? 'running';
    const reasonIfRunning = slurmState === 'SUSPENDED' || slurmState === 'STOPPED' ? SUSPENDED : '';
    const reason = state === 'waiting' ? sanitizeQueueReason(rest.join('|')) : reasonIfRunning;
    const startsAt = state === 'waiting' && /^[0-9T:-]{19}$/.test(start) ? start : '';
    const key = [cluster, partitions, reason].join('|');
    const diagnosis =
      diagnoses.get(key) ?? (await diagnosePendingJob({ reason, partitions, cluster, number }));
    diagnoses.set(key, diagnosis);
    found.push({ id: idOf(jobs, { number, cluster }), state, reason, ...diagnosis, startsAt });
  }
  const answered = new Set(rows.flatMap(({ cluster }) => cluster ?? []));
  if (found.length === 0)
    await checkVisible(jobs, answered.size === 0 ? [jobs.cluster] : [...answered]);
  return found;
};

const queueOfUser: BatchSystem['queueOfUser'] = async (jobs) =>
  (await runSqueue(jobs, ['--format=%A %j'])).flatMap(({ line, cluster }) => {
    const [, number, name = ''] = /^([0-9]+) (.*)$/.exec(line) ?? [];
    return number === undefined ? [] : [{ id: idOf(jobs, { number, cluster }), name }];
  });

const ownId = (jobs: BatchJobSelector): string | undefined => {
  const { SLURM_JOB_ID: number, SLURM_CLUSTER_NAME: cluster } = process.env;
  return number && idOf(jobs, { number, cluster: cluster?.toLowerCase() });
};

const readTail = async (path: string): Promise<string> => {
  const file = await open(path);
  try {
    const position = Math.max(0, (await file.stat()).size - TAIL_BYTES);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(TAIL_BYTES), { position });
    return buffer.toString('latin1', 0, bytesRead);
  } finally {
    await file.close();
  }
};

/**
 * Searches a batch job's log for Slurm's out-of-memory messages. Unlike sacct, this works without
 * accounting.
 */
const logShowsOutOfMemory = async (
  options: readonly string[],
  number: string,
): Promise<boolean> => {
  const pattern =
    options.findLast((word) => word.startsWith(OUTPUT_OPTION))?.slice(OUTPUT_OPTION.length) ?? '';
  const path = pattern.replaceAll(/%[%j]/g, (found) => (found === '%j' ? number : '%'));
  return pattern.includes('%j') && OUT_OF_MEMORY.test(await readTail(path).catch(onFailure('')));
};

export const slurm: BatchSystem<'Slurm'> = {
  ...slurmJob,
  script: {
    idVariable: 'SLURM_JOB_ID',
    ticket: '$1',
    requeueLine: (max) =>
      `[ "\${SLURM_RESTART_COUNT:-0}" -ge ${max} ] || env -u SLURM_CLUSTERS scontrol requeue "$SLURM_JOB_ID"`,
  },
  excludeHostAdvice: '--batch-option=--exclude=HOST',
  loginVariables: ['SLURM_JWT'],
  isInstalled: () => locateInOwnPath('sbatch').file !== null,
  plan: planSlurmAllocation,
  roomOf: slurmResourcesOf,
  submitCommand,
  submit,
  refusalKind,
  exceedsMemoryLimit: async (jobs, id) => {
    const { number, cluster } = addressOf(jobs, id);
    return (await exceededResources(number, cluster)).includes('mem');
  },
  ranOutOfMemory: (jobs, id) => logShowsOutOfMemory(jobs.options, addressOf(jobs, id).number),
  queue,
  queueOfUser,
  ownId,
  cancel: async (jobs, ids) => {
    for (const [cluster, numbers] of numbersByCluster(jobs, ids))
      await cancelOn(jobs, cluster, numbers);
  },
  isCancelled: isSlurmJobCancelled,
  requeue: requeueSlurmJob,
};
