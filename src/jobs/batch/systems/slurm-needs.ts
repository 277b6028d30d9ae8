/**
 * Computes the resources that a list of sbatch options provides, and adds options to meet the
 * items' requirements.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { Resources } from '../../../base/records/items/needs.ts';
import type { AllocationPlan, AllocationRequest } from '../batch-system.ts';
import { refuseOption, describeResourceShortage } from '../native-options.ts';
import { memoryRequests } from './slurm-memory.ts';
import {
  isWholeNode,
  parseSbatchOption,
  sbatchOptionValue,
  withoutOptions,
} from './slurm-options.ts';

const MEMORY_OPTIONS = ['mem', 'mem-per-cpu', 'mem-per-gpu'];
/** With these options, the number of CPUs depends on the node. */
const NODE_DEPENDENT_CPU_OPTIONS = [
  'cpus-per-gpu',
  'tres-per-task',
  'ntasks-per-gpu',
  'ntasks-per-socket',
];
/** Environment variables that sbatch reads as memory or GPU options (sbatch/opt.c). */
const VARIABLES = {
  SBATCH_MEM_PER_NODE: 'mem',
  SBATCH_MEM_PER_CPU: 'mem-per-cpu',
  SBATCH_MEM_PER_GPU: 'mem-per-gpu',
  SBATCH_GRES: 'gres',
  SBATCH_GPUS: 'gpus',
  SBATCH_GPUS_PER_NODE: 'gpus-per-node',
  SBATCH_GPUS_PER_TASK: 'gpus-per-task',
};

const hasAnyOption = (options: readonly string[], names: readonly string[]): boolean =>
  options.some((word) => names.includes(parseSbatchOption(word).name));

/** Undefined if the option is absent or 0, or if sbatch will refuse its value. */
const countIn = (options: readonly string[], name: string): number | undefined =>
  Number(sbatchOptionValue(options, name)) || undefined;

const bytesIn = (options: readonly string[], name: string): number | undefined => {
  const [, number, unit = 'M'] =
    /^(\d+)([KMGT])?B?$/i.exec(sbatchOptionValue(options, name) ?? '') ?? [];
  return Number(number) * 1024 ** ('KMGT'.indexOf(unit.toUpperCase()) + 1) || undefined;
};

const tasksIn = (options: readonly string[]): number | undefined =>
  countIn(options, 'ntasks') ?? countIn(options, 'ntasks-per-node');

/** The minimum number of CPUs that these options require on a node. */
const cpusAsked = (options: readonly string[]): number =>
  Math.max(
    (countIn(options, 'cpus-per-task') ?? 1) * (tasksIn(options) ?? 1),
    countIn(options, 'mincpus') ?? 0,
  );

/** The number of CPUs that the batch job gets. Undefined if the options do not determine it. */
const exactCpusIn = (options: readonly string[]): number | undefined => {
  const isCounted = (countIn(options, 'cpus-per-task') ?? tasksIn(options)) !== undefined;
  const dependsOnNode = isWholeNode(options) || hasAnyOption(options, NODE_DEPENDENT_CPU_OPTIONS);
  return isCounted && !dependsOnNode ? cpusAsked(options) : undefined;
};

/**
 * Counts the GPUs in a list such as "a100:2,1". An entry without a count, such as "a100", means one
 * GPU.
 */
const sumGpuCounts = (entries: readonly string[] = []): number | undefined =>
  entries.reduce((sum, entry) => sum + Number(/(?:^|:)(\d+)$/.exec(entry)?.[1] ?? 1), 0) ||
  undefined;

const gpusAsked = (options: readonly string[]): number | undefined => {
  const listOf = (name: string): string[] | undefined =>
    sbatchOptionValue(options, name)?.split(',');
  const perTask = sumGpuCounts(listOf('gpus-per-task'));
  return (
    sumGpuCounts(listOf('gpus')) ??
    sumGpuCounts(listOf('gpus-per-node')) ??
    (perTask && perTask * (tasksIn(options) ?? 1)) ??
    sumGpuCounts(listOf('gres')?.filter((entry) => /^(gres[:/])?gpu(:|$)/.test(entry)))
  );
};

export const slurmResourcesOf = (options: readonly string[]): Partial<Resources> => {
  const cpus = exactCpusIn(options);
  // A batch job that has the node to itself gets all its GPUs.
  const gpus = isWholeNode(options) ? undefined : gpusAsked(options);
  const bytesTimesCount = (name: string, count = NaN): number | undefined =>
    (bytesIn(options, name) ?? NaN) * count || undefined;
  const memoryBytes =
    bytesIn(options, 'mem') ??
    bytesTimesCount('mem-per-cpu', cpus) ??
    bytesTimesCount('mem-per-gpu', gpus);
  return { ...(cpus && { cpus }), ...(gpus && { gpus }), ...(memoryBytes && { memoryBytes }) };
};

/**
 * Converts SBATCH_ variables to options. As in sbatch, an explicit option overrides its variable,
 * and any memory option overrides all memory variables.
 */
const optionsOfVariables = (options: readonly string[]): Map<string, string> =>
  new Map(
    Object.entries(VARIABLES).flatMap(([variable, name]) => {
      const value = process.env[variable] ?? '';
      const overridingOptions = MEMORY_OPTIONS.includes(name) ? MEMORY_OPTIONS : [name];
      return value === '' || hasAnyOption(options, overridingOptions)
        ? []
        : [[variable, `--${name}=${value}`]];
    }),
  );

/** Like `slurmResourcesOf`, but includes the requested GPUs even for a whole node. */
const resourcesAsked = (options: readonly string[]): Partial<Resources> => {
  const gpus = gpusAsked(options);
  return { ...slurmResourcesOf(options), ...(gpus && { gpus }) };
};

/**
 * Throws E_USAGE if the options, or an SBATCH_ variable, request less than `least`, which is what
 * the largest item needs.
 */
const refuseShortage = (options: readonly string[], least: Resources): void => {
  const shortage = describeResourceShortage(resourcesAsked(options), least);
  if (shortage !== null) refuseOption(shortage);
  for (const [variable, option] of optionsOfVariables(options)) {
    const text = describeResourceShortage(resourcesAsked([option, ...options]), least);
    if (text !== null) refuseUsage(`${variable}: ${text}`);
  }
};

/**
 * Returns a --mincpus option if the options request too few CPUs for the largest item (`least`).
 * With --mem-per-cpu, the item's memory may require additional CPUs.
 */
const cpuOptionsFor = (options: readonly string[], least: Resources): string[] => {
  const perCpu = bytesIn(options, 'mem-per-cpu') ?? Infinity;
  const count = Math.max(least.cpus, Math.ceil(least.memoryBytes / perCpu));
  return count > cpusAsked(options) ? [`--mincpus=${count}`] : [];
};

/**
 * Returns a --gres option that requests `count` GPUs, unless the user has already requested GPUs.
 * It includes the user's own --gres value, because sbatch uses only the last one. With --gres=none,
 * which suits sites that do not manage GPUs, nothing is added.
 */
const gpuOptionsFor = (options: readonly string[], count: number): string[] => {
  const gres = sbatchOptionValue(options, 'gres');
  const isStated =
    gpusAsked(options) !== undefined ||
    hasAnyOption(options, ['gpus-per-socket']) ||
    sbatchOptionValue(options, 'tres-per-task')?.includes('gpu') === true;
  if (count === 0 || isStated || gres === 'none') return [];
  return [`--gres=${gres === undefined ? '' : `${gres},`}gpu:${count}`];
};

/**
 * Adds the options that the items require. Throws E_USAGE if the given options provide too little.
 */
export const addRequiredOptions = async (
  options: readonly string[],
  request: AllocationRequest,
  cluster: string | undefined,
): Promise<Pick<AllocationPlan, 'options' | 'fallbacks' | 'notice'>> => {
  const { least, gpus = least.gpus } = request;
  const withGpus = [...options, ...gpuOptionsFor(options, request.gpus ?? 0)];
  refuseShortage(withGpus, least);
  const all = [...optionsOfVariables(withGpus).values(), ...withGpus];
  const added = [
    ...withGpus.slice(options.length),
    ...cpuOptionsFor(all, least),
    ...gpuOptionsFor(all, gpus),
  ];
  const withMemory = (memory: readonly string[]): string[] => {
    const more = [...added, ...memory];
    return [
      ...withoutOptions(options, ...more.map((word) => parseSbatchOption(word).name)),
      ...more,
    ];
  };
  const [first = [], ...others] = hasAnyOption(all, MEMORY_OPTIONS)
    ? []
    : await memoryRequests(all, request, cluster);
  const isPartialMemory = isWholeNode(all) && others.length > 0 && first[0] !== '--mem=0';
  const notice = `each batch job requests ${first[0]}, which fits on every node (override with --batch-option)`;
  return {
    options: withMemory(first),
    ...(others.length > 0 && { fallbacks: others.map(withMemory) }),
    ...(isPartialMemory && { notice }),
  };
};
