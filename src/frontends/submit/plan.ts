/**
 * Determines the resources that `submit` requests for each node, from its flags and the
 * requirements of the items.
 */
import type {
  AllocationPlan,
  AllocationRequest,
  BatchSystem,
} from '../../jobs/batch/batch-system.ts';
import { describeResourceShortage } from '../../jobs/batch/native-options.ts';
import { previewHost } from '../../library/api/preview.ts';
import { silentLog } from '../../base/ports/log.ts';
import { isFlockstepError, refuseUsage } from '../../base/errors/errors.ts';
import { commandsOn, isFraction } from '../../runner/scheduler/rules/device-shares.ts';
import {
  NO_RESOURCES,
  RESOURCES,
  raisedNeeds,
  type Resources,
} from '../../base/records/items/needs.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { firstPlainValue, plainValues } from '../../library/options/values.ts';
import type { Settings } from '../../library/options/settings.ts';

/** Extra memory for flockstep's own processes, which also count against the batch job's limit. */
const MASTER_BYTES = 256 * 2 ** 20;

interface Amounts {
  readonly largest: Resources;
  readonly mean: Resources;
  readonly items: number;
  /** Whether any item needs only a fraction of a GPU. */
  readonly hasFraction: boolean;
}

/**
 * Computes the largest and mean requirements of the items that still have to run. This covers only
 * the resources whose amount each item gives in a column. For any other resource, both figures are
 * 0.
 */
const amountsInColumns = async (settings: Settings): Promise<Amounts> => {
  const { needs } = settings.master;
  if (needs?.capacity === undefined)
    return { largest: NO_RESOURCES, mean: NO_RESOURCES, items: Infinity, hasFraction: false };
  const [largest, mean] = [{ ...NO_RESOURCES }, { ...NO_RESOURCES }];
  let items = 0;
  let hasFraction = false;
  await previewHost({ ...settings, log: silentLog }, settings.master, 0, (parameters) => {
    const found = needs.of(parameters);
    if ('refusal' in found) return;
    items += 1;
    hasFraction ||= isFraction(found.gpus);
    for (const resource of RESOURCES) {
      largest[resource] = Math.max(largest[resource], raisedNeeds(found, Infinity)[resource]);
      mean[resource] += (found[resource] - mean[resource]) / items;
    }
  });
  return { largest, mean, items, hasFraction };
};

/**
 * Derives a node's CPU and memory request from the needs of the items. Throws E_USAGE if --cpus or
 * --gpus is less than an item needs.
 */
const needsOfItems = async (
  settings: Settings,
  values: FlagValues,
): Promise<Pick<AllocationRequest, 'cpus' | 'least' | 'wantedMemoryBytes'>> => {
  const { largest, mean, items, hasFraction } = await amountsInColumns(settings);
  // Returns an item's needs. A flag with a fixed amount, such as --cpus-per-item 4, applies to all
  // items; otherwise, the value in `amounts` is used. --memory-per-item may list increasing limits
  // for retries, as in 4G,16G. A `memoryLimitIndex` of 0 selects the first limit, and -1 the last.
  const withFlagAmounts = (amounts: Resources, memoryLimitIndex: 0 | -1): Resources => ({
    cpus: firstPlainValue(values['cpus-per-item']) ?? amounts.cpus,
    memoryBytes: plainValues(values['memory-per-item']).at(memoryLimitIndex) ?? amounts.memoryBytes,
    gpus: firstPlainValue(values['gpus-per-item']) ?? amounts.gpus,
  });
  const [most, usual] = [withFlagAmounts(largest, -1), withFlagAmounts(mean, 0)];
  const least = { ...most, gpus: Math.ceil(most.gpus) };
  for (const flag of ['cpus', 'gpus'] as const) {
    const shortage = describeResourceShortage({ [flag]: values[flag] }, least);
    if (shortage !== null) refuseUsage(`--${flag}: ${shortage}`);
  }
  const { gpus = Infinity, workers = Infinity } = values;
  const sharesGpus = hasFraction || isFraction(firstPlainValue(values['gpus-per-item']) ?? 0);
  const commandsByGpus = sharesGpus ? commandsOn(gpus, usual.gpus) : gpus / usual.gpus;
  // By default, a batch job gets one CPU per GPU, but commands that share a GPU each need their own
  // CPU.
  const cpusForGpuSharing = Math.ceil(Math.min(commandsByGpus, workers) * Math.max(1, usual.cpus));
  const {
    cpus = sharesGpus && gpus < Infinity ? Math.max(least.cpus, cpusForGpuSharing) : undefined,
  } = values;
  if (least.memoryBytes === 0) return { cpus, least };
  const commandsByCpus = (cpus ?? values.gpus ?? values.workers ?? 1) / Math.max(1, usual.cpus);
  const atOnce = Math.floor(Math.min(commandsByCpus, commandsByGpus, workers, items));
  const bytes = Math.max(least.memoryBytes, Math.ceil(atOnce * usual.memoryBytes));
  return { cpus, least, wantedMemoryBytes: bytes + MASTER_BYTES };
};

/** Throws E_USAGE if the resource flags or batch options are invalid. */
export const planAllocation = async (
  system: BatchSystem,
  { settings, values, logs }: { settings: Settings; values: FlagValues; logs: string },
): Promise<AllocationPlan> => {
  const { time: timeMs, partition, account, gpus } = values;
  const { sbatch = [], 'batch-option': native = [] } = values;
  if (sbatch.length > 0 && system.submitProgram !== 'sbatch')
    refuseUsage(`--sbatch applies only to Slurm; use --batch-option for ${system.name} options`);
  const needs = await needsOfItems(settings, values);
  const more = [sbatch, native].flat();
  try {
    return await system.plan({ timeMs, partition, account, gpus, ...needs, more, logs });
  } catch (error) {
    const problem = isFlockstepError(error) ? error.details.batchOptionFault : undefined;
    if (problem === undefined || sbatch.length === 0) throw error;
    const flagNames = native.length === 0 ? '--sbatch' : '--sbatch or --batch-option';
    return refuseUsage(`${flagNames}: ${problem}`);
  }
};
