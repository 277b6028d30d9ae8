/**
 * Builds the sbatch options that request memory. --exclusive grants all of a node's CPUs, but only
 * the site's default memory (sbatch(1)). If nodes differ in size, no fixed --mem value can request
 * all of their memory: it would rule out smaller nodes and cap the job on larger ones. Only the
 * special value --mem=0 does so.
 */
import type { AllocationRequest } from '../batch-system.ts';
import {
  fieldIn,
  isMultiCluster,
  nodeGroups,
  scontrolShow,
  type NodeGroup,
} from './slurm-commands.ts';
import { isWholeNode, sbatchOptionValue } from './slurm-options.ts';

const MEGABYTE = 2 ** 20;

interface LimitedGroup extends NodeGroup {
  /** The most memory that a job may request on one of these nodes. */
  readonly allowedMegabytes: number;
  /**
   * The default memory for a job that uses all of the node's CPUs. Undefined if the site has no
   * default.
   */
  readonly defaultMegabytes: number | undefined;
}

const firstHostOf = ({ hosts }: NodeGroup): string =>
  hosts.replaceAll(/\[(\d+)[^\]]*\]/g, '$1').replace(/,.*/, '');

/**
 * Adds the memory limit and default to each group of nodes. A partition's setting overrides the
 * site-wide one (_valid_pn_min_mem in Slurm's job_mgr.c).
 */
const withLimits = async (
  groups: readonly NodeGroup[],
  cluster: string | undefined,
): Promise<LimitedGroup[]> => {
  if (groups.length === 0) return [];
  const [partitions, site, nodes] = await Promise.all([
    scontrolShow(cluster, 'partition'),
    scontrolShow(cluster, 'config'),
    scontrolShow(cluster, 'node', groups.map(firstHostOf).join()),
  ]);
  return groups.map((group) => {
    const own = partitions.filter((line) => line.startsWith(`PartitionName=${group.partition} `));
    const setting = (kind: 'Def' | 'Max'): number | undefined => {
      const pattern = new RegExp(`\\b${kind}MemPer(Node|CPU) *= *([1-9]\\d*)`);
      const [, per, amount] = pattern.exec([...own, ...site].join('\n')) ?? [];
      return amount === undefined ? undefined : Number(amount) * (per === 'CPU' ? group.cpus : 1);
    };
    const node = nodes.find((line) => fieldIn(line, 'NodeName') === firstHostOf(group));
    // No job gets the memory that is reserved for the system.
    const megabytes = group.megabytes - Number((node && fieldIn(node, 'MemSpecLimit')) ?? 0);
    const allowedMegabytes = Math.min(megabytes, setting('Max') ?? Infinity);
    return { ...group, megabytes, allowedMegabytes, defaultMegabytes: setting('Def') };
  });
};

const memOption = (megabytes: number): string[] => [`--mem=${megabytes}M`];

/**
 * Returns the largest --mem or --mem-per-cpu request that every node allows, such as
 * `[['--mem=64000M']]`. The outer list lets the caller append it to other requests to try.
 *
 * Returns `[]` if the request would gain nothing: the items specify no memory (`neededMegabytes` is
 * 0), and the site's default gives at least as much.
 */
const largestRequest = (groups: readonly LimitedGroup[], neededMegabytes: number): string[][] => {
  const perNode = Math.min(...groups.map((group) => group.allowedMegabytes));
  const perCpu = Math.floor(
    Math.min(...groups.map((group) => group.allowedMegabytes / group.cpus)),
  );
  const total = (amountOf: (group: LimitedGroup) => number): number =>
    groups.reduce((sum, group) => sum + amountOf(group), 0);
  const byCpus = total(({ cpus }) => cpus * perCpu);
  const byNodes = groups.length * perNode;
  if (
    neededMegabytes === 0 &&
    total(({ defaultMegabytes = 0 }) => defaultMegabytes) >= Math.max(byNodes, byCpus)
  )
    return [];
  const isEnough = groups.every(({ cpus }) => cpus * perCpu >= neededMegabytes);
  return [isEnough && byCpus > byNodes ? [`--mem-per-cpu=${perCpu}M`] : memOption(perNode)];
};

/**
 * Returns the ways to request all of a node's memory, best first. Each is a list of sbatch options,
 * and keeps the batch job off nodes that cannot provide `neededMegabytes`.
 */
const allMemoryRequests = (
  options: readonly string[],
  usable: readonly LimitedGroup[],
  neededMegabytes: number,
): string[][] => {
  const fitting = usable.filter((group) => group.allowedMegabytes >= neededMegabytes);
  const explicitRequests = largestRequest(fitting, neededMegabytes);
  // Slurm rejects --mem=0 if a node has more memory than a job is allowed.
  if (usable.some((group) => group.allowedMegabytes < group.megabytes)) return explicitRequests;
  const undersizedHosts = usable
    .filter((group) => !fitting.includes(group))
    .map(({ hosts }) => hosts);
  if (undersizedHosts.length === 0) return [['--mem=0'], ...explicitRequests];
  const excluded = sbatchOptionValue(options, 'exclude');
  // An --exclude value with a slash names a file, so hosts cannot be appended to it.
  if (excluded?.includes('/')) return explicitRequests;
  const hosts = [...new Set([excluded ?? [], undersizedHosts].flat())];
  return [['--mem=0', `--exclude=${hosts.join()}`], ...explicitRequests];
};

/**
 * Returns alternative lists of memory options to add to `options`, which must not specify memory
 * already. The first list is preferred, and the others are fallbacks in case the site rejects it.
 * An empty list accepts the site's default memory.
 */
export const memoryRequests = async (
  options: readonly string[],
  { least, wantedMemoryBytes = least.memoryBytes }: AllocationRequest,
  cluster: string | undefined,
): Promise<string[][]> => {
  const neededMegabytes = Math.ceil(least.memoryBytes / MEGABYTE);
  const wantedMegabytes = Math.ceil(wantedMemoryBytes / MEGABYTE);
  if (neededMegabytes === 0 && !isWholeNode(options)) return [];
  const groups = isMultiCluster(cluster) ? [] : await nodeGroups(cluster);
  // Slurm reports 1 MB for a node whose RealMemory is not configured. If that is true of all nodes,
  // any memory request would be rejected, so make none.
  if (groups.length > 0 && groups.every(({ megabytes }) => megabytes === 1)) return [];
  const partitionNames = (
    sbatchOptionValue(options, 'partition') ?? process.env['SBATCH_PARTITION']
  )?.split(',');
  const chosen = groups.filter(
    (group) => partitionNames?.includes(group.partition) ?? group.isDefault,
  );
  const usable = await withLimits(chosen, cluster);
  if (usable.length === 0)
    return neededMegabytes === 0 ? [['--mem=0'], []] : [memOption(wantedMegabytes)];
  const largestMegabytes = Math.max(...usable.map((group) => group.allowedMegabytes));
  // No node has enough memory, but request it anyway. Slurm will report that no node fits, unless
  // the site redirects the batch job to another partition.
  if (largestMegabytes < neededMegabytes) return [memOption(neededMegabytes)];
  if (!isWholeNode(options))
    return wantedMegabytes < largestMegabytes
      ? [memOption(wantedMegabytes)]
      : allMemoryRequests(options, usable, neededMegabytes);
  const isDefaultEnough = usable.every(
    (group) => (group.defaultMegabytes ?? group.allowedMegabytes) >= neededMegabytes,
  );
  return [
    ...allMemoryRequests(options, usable, neededMegabytes),
    ...(neededMegabytes > 0 && wantedMegabytes < largestMegabytes
      ? [memOption(wantedMegabytes)]
      : []),
    ...(isDefaultEnough ? [[]] : []),
  ];
};
