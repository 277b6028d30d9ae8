/**
 * Recognizes the pending reasons that mean a batch job will not start without intervention, and
 * suggests remedies. squeue prints either the name of a reason (job_state_reason.c) or the
 * controller's free-form text (state_desc in slurmctld).
 */
import type { BatchJob } from '../batch-system.ts';
import {
  fieldIn,
  parseSlurmMinutes,
  nodeGroups,
  settingOf,
  scontrolShow,
} from './slurm-commands.ts';
import { exceededResources } from './slurm-limits.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/**
 * What a reason implies for the batch job:
 *
 * - `job`: it can never start, in any partition.
 * - `partition`: it can never start in the partition that the controller tried last.
 * - `person`: it will start once someone intervenes, so it should stay in the queue.
 */
type ReasonKind = 'job' | 'partition' | 'person';

const OTHER_PARTITION = 'or with another --partition; `sinfo --long` shows the limits.';
const ASK_FOR_LESS =
  'Submit again with fewer resources per batch job (--cpus, --gpus, memory), or with another QOS or --account.';
const RELEASE = '`scontrol release JOB_ID`';

const REASONS: readonly (readonly [reason: RegExp, kind: ReasonKind, remedy: string])[] = [
  [/^PartitionTimeLimit$/, 'partition', `Submit again with a shorter --time, ${OTHER_PARTITION}`],
  [
    /^Partition(Config|NodeLimit)$/,
    'partition',
    'The partition has no usable node for this request. ' +
      'Submit again with less time, CPUs or memory, or with another --partition.',
  ],
  [
    /^MaxMemPerLimit$/,
    'partition',
    'Submit again with less memory (--batch-option=--mem=SIZE), more --cpus, or another --partition.',
  ],
  [
    /^BadConstraints$/,
    'partition',
    'No node has the requested resources. Submit again with other constraints, or another --partition.',
  ],
  [
    /^(QOS|Assoc)Max(WallDuration|\w+Minutes)PerJob/,
    'partition',
    'Submit again with a shorter --time, or with another QOS or --account.',
  ],
  [/^(QOS|Assoc)Max\w+Per(Job|Node)/, 'partition', ASK_FOR_LESS],
  [
    /^QOSMin/,
    'partition',
    'The request is below the minimum of the QOS. ' +
      'Submit again with more resources per batch job (--cpus, --gpus, memory), or with another QOS.',
  ],
  [
    /^(QOSNotAllowed$|Job's QOS not )/,
    'partition',
    'Submit again with another QOS (--batch-option=--qos=NAME), or another --partition.',
  ],
  [
    /^(AccountNotAllowed$|Job's account not |uid[ _]\d+[ _]not[ _]in[ _]group)/,
    'partition',
    'Submit again with another --account, or another --partition.',
  ],
  [/^InvalidQOS$/, 'job', 'Submit again with another QOS (--batch-option=--qos=NAME).'],
  [/^InvalidAccount$/, 'job', 'Submit again with another --account.'],
  [/^DependencyNeverSatisfied$/, 'job', 'Submit again without that dependency.'],
  [
    /^Reservation(Deleted$|Invalid$| .*(was deleted|is invalid))/,
    'job',
    'Submit again without that reservation.',
  ],
  [
    /^(JobHoldMaxRequeue$|BurstBufferOperation$|burst_buffer\/)|requeued held$|holding job\.$/,
    'job',
    `Batch jobs that fail to launch stay on hold. Release them with ${RELEASE}, or submit again.`,
  ],
  [
    /^(JobHeldUser|job requeued in (held|special exit) state)$/,
    'person',
    `To release a held batch job, run ${RELEASE}.`,
  ],
  [/^JobHeldAdmin$/, 'person', 'Ask the administrators to release the held batch jobs.'],
  [
    /^Partition(Down|Inactive)$/,
    'person',
    'Wait until the administrators open the partition, or submit again with another --partition.',
  ],
  [
    /^(QOS|Assoc)Grp(Wall|\w+(?<!Run)Minutes)(Limit)?$/,
    'person',
    'The remaining Slurm usage budget is too small for the batch jobs. ' +
      'Ask for a larger budget, or submit again with a shorter --time or another --account.',
  ],
];

export type PendingDiagnosis = Pick<BatchJob, 'isStuck' | 'remedy'>;

export interface PendingSlurmJob {
  readonly reason: string;
  /** The job's partitions, separated by commas. */
  readonly partitions: string;
  readonly cluster: string | undefined;
  /**
   * The Slurm job number. If several batch jobs are pending for the same reason, any one of them.
   */
  readonly number: string;
}

/**
 * Whether the job can start in none of its partitions, according to the limits that sinfo shows.
 * This check is needed because a job may list several partitions, but Slurm's pending reason
 * describes only one of them.
 *
 * `kind` is the kind of that reason, and decides how to treat a partition that is not up:
 *
 * - For 'person', the question is whether someone must intervene, so the partition is unusable.
 * - Otherwise, the question is whether the job can ever start. Only the partition's limits count
 *   then, because it may reopen.
 */
const fitsNoPartition = async (
  { partitions, cluster, number }: PendingSlurmJob,
  kind: ReasonKind,
): Promise<boolean> => {
  const [line = ''] = await scontrolShow(cluster, 'job', number);
  const field = (name: string): string => fieldIn(line, name) ?? '';
  const minutes = parseSlurmMinutes(field('TimeMin')) ?? parseSlurmMinutes(field('TimeLimit')) ?? 0;
  const cpus = Math.max(...['NumCPUs', 'MinCPUsNode'].map((name) => Number(field(name)) || 0));
  const groups = await nodeGroups(cluster);
  return partitions.split(',').every((name) => {
    const own = groups.filter(({ partition }) => partition === name);
    const fitting = own.filter((group) => minutes <= group.minutesMax && cpus <= group.cpus);
    return own.length > 0 && fitting.every(({ isUp }) => kind === 'person' && !isUp);
  });
};

/**
 * Whether the site requires jobs to have a valid account. If it does not, the reason InvalidAccount
 * is harmless: some Slurm releases show it while the job waits, and then start the job anyway.
 */
const enforcesAccounts = async ({ cluster }: PendingSlurmJob): Promise<boolean> => {
  const enforced = await settingOf('AccountingStorageEnforce', cluster).catch(
    onFailure<string[]>([]),
  );
  return enforced?.includes('associations') ?? true;
};

/** Reasons that refer to a limit on the combined resources of several batch jobs. */
const SHARED_LIMIT =
  /^(QOSMax|Max|QOSGrp|AssocGrp)(Cpu|Mem|Memory|Node|GRES|Billing)(PerUser|PerAccount)?(Limit)?$/;

const diagnoseSharedLimit = async ({
  number,
  cluster,
}: PendingSlurmJob): Promise<PendingDiagnosis> => {
  const [resource] = await exceededResources(number, cluster);
  if (resource === undefined) return { isStuck: false };
  return {
    isStuck: true,
    remedy: `One batch job alone exceeds the limit on ${resource}. ${ASK_FOR_LESS}`,
  };
};

export const diagnosePendingJob = async (waiting: PendingSlurmJob): Promise<PendingDiagnosis> => {
  const { reason, partitions } = waiting;
  if (SHARED_LIMIT.test(reason)) return diagnoseSharedLimit(waiting);
  const [, kind, remedy = ''] = REASONS.find(([pattern]) => pattern.test(reason)) ?? [];
  if (kind === undefined) return { isStuck: false };
  const isPartitionSpecific = kind === 'partition' || reason.startsWith('Partition');
  const mayStart =
    reason === 'InvalidAccount'
      ? !(await enforcesAccounts(waiting))
      : isPartitionSpecific && partitions.includes(',') && !(await fitsNoPartition(waiting, kind));
  return mayStart ? { isStuck: false } : { isStuck: kind !== 'person', remedy };
};
