/**
 * Compares a waiting batch job with the limits of its account and QOS (quality of service), to find
 * out whether it can ever start.
 *
 * Unless the QOS has the DenyOnLimit flag, Slurm accepts a job that alone exceeds a limit, such as
 * one with 16 CPUs where a user may use 8 in total. It then shows the same pending reason as for a
 * job that only has to wait for the user's other jobs (_qos_job_runnable_post_select in
 * acct_policy.c).
 */
import { fieldIn, nodeGroups, scontrolShow } from './slurm-commands.ts';

/**
 * Slurm's limits on trackable resources (TRES): in total (Grp), and per job, node, user and
 * account.
 */
const LIMITS = ['GrpTRES', 'MaxTRESPJ', 'MaxTRESPN', 'MaxTRESPU', 'MaxTRESPA'];

/** Reads lists such as `cpu=4,mem=2G` and `cpu=8(0),mem=N(0)`. Memory is in megabytes. */
const amountsIn = (list = ''): Map<string, number> =>
  new Map(
    Array.from(
      list.matchAll(/([^,=]+)=([\d.]+)([MGTP])?/g),
      ([, name = '', number, unit = 'M']) => [name, Number(number) * 1024 ** 'MGTP'.indexOf(unit)],
    ),
  );

/**
 * Returns the job's resource request. For a pending whole-node job, Slurm shows only the CPUs named
 * in its options, so the size of the smallest suitable node is used instead.
 */
const requestOf = async (
  jobLine: string,
  cluster: string | undefined,
): Promise<Map<string, number>> => {
  const request = amountsIn(fieldIn(jobLine, '(?:Req)?TRES'));
  // Only recent releases of Slurm have this field.
  const exclusive = fieldIn(jobLine, 'Exclusive');
  const isWholeNode =
    exclusive === undefined ? fieldIn(jobLine, 'OverSubscribe') === 'NO' : exclusive === 'NODE';
  if (!isWholeNode) return request;
  const partitions = fieldIn(jobLine, 'Partition')?.split(',') ?? [];
  const sizes = (await nodeGroups(cluster))
    .filter(
      ({ partition, cpus }) => partitions.includes(partition) && cpus >= (request.get('cpu') ?? 0),
    )
    .map(({ cpus }) => cpus);
  return sizes.length === 0 ? request : request.set('cpu', Math.min(...sizes));
};

/**
 * For each partition of the batch job, returns the names of the QOS that apply there. `jobLine` is
 * the batch job's line from `scontrol show job`.
 */
const qosNamesOf = async (jobLine: string, cluster: string | undefined): Promise<string[][]> => {
  const partitions = fieldIn(jobLine, 'Partition')?.split(',') ?? [];
  return (await scontrolShow(cluster, 'partition'))
    .filter((line) => partitions.includes(fieldIn(line, 'PartitionName') ?? ''))
    .map((line) => [fieldIn(jobLine, 'QOS') ?? [], fieldIn(line, 'QoS') ?? []].flat());
};

/**
 * Returns the resources, such as `cpu` or `mem`, for which the batch job requests more than its
 * limits can ever allow.
 */
export const exceededResources = async (
  jobNumber: string,
  cluster: string | undefined,
): Promise<string[]> => {
  const [jobLine = ''] = await scontrolShow(cluster, 'job', jobNumber);
  if (fieldIn(jobLine, 'JobState') !== 'PENDING') return [];
  if (fieldIn(jobLine, 'Reason') === 'MaxMemPerLimit') return ['mem'];
  // A site without accounting has no QOS.
  if (fieldIn(jobLine, 'QOS') === '(null)') return [];
  const qosNames = await qosNamesOf(jobLine, cluster);
  if (qosNames.length === 0) return [];
  const filter = [`accounts=${fieldIn(jobLine, 'Account')}`, `qos=${qosNames.flat().join()}`];
  const records = await scontrolShow(cluster, 'assoc_mgr', 'flags=assoc,qos', ...filter);
  const associations = records.filter(
    (line) =>
      fieldIn(line, 'Account') === fieldIn(jobLine, 'Account') &&
      [undefined, fieldIn(jobLine, 'UserId')].includes(fieldIn(line, 'UserName')) &&
      [undefined, fieldIn(jobLine, 'Partition')].includes(fieldIn(line, 'Partition')),
  );
  const allowedAmount = (resource: string, limit: string, names: readonly string[]): number => {
    const limitsIn = (lines: readonly string[]): number[] =>
      lines.flatMap((line) => amountsIn(fieldIn(line, limit)).get(resource) ?? []);
    const qosLimits = limitsIn(
      records.filter((line) => names.some((name) => line.startsWith(`QOS=${name}(`))),
    );
    // A QOS limit overrides the limits of the user and the account (Slurm's associations). Slurm
    // does not show whether the job's or the partition's QOS takes precedence, so use the larger
    // limit.
    if (qosLimits.length > 0) return Math.max(...qosLimits);
    // GrpTRES, a limit on total usage, applies at both the account and the user level. The other
    // limits are read only from the user's record, which already shows the effective value, whether
    // inherited from the account or overridden.
    const binding = associations.filter(
      (line) => limit === 'GrpTRES' || fieldIn(line, 'UserName') !== undefined,
    );
    return Math.min(...limitsIn(binding));
  };
  return [...(await requestOf(jobLine, cluster))]
    .filter(([resource, amount]) =>
      qosNames.every((names) =>
        LIMITS.some((limit) => amount > allowedAmount(resource, limit, names)),
      ),
    )
    .map(([resource]) => resource);
};
