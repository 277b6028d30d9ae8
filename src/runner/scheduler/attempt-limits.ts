/**
 * Computes an attempt's memory and time limits from the options, the item's columns and its earlier
 * failures.
 */
import type { LimitName } from '../../base/records/items/accepted-ends.ts';
import type { Lease } from '../../base/records/items/item.ts';
import { NO_RESOURCES, limitAtStep, type ItemNeeds } from '../../base/records/items/needs.ts';
import { isResident } from '../template/resident.ts';
import type { CommandLimits } from '../changes/rules/command-limits.ts';
import type { TaskOptions } from './options.ts';

type Item = Pick<Lease, 'parameters' | 'exhausted'>;

export type LimitOptions = Pick<
  TaskOptions,
  'needs' | 'timeoutMs' | 'laterTimeoutsMs' | 'memoryPerItemBytes'
>;

/**
 * For each resource, the successive limits to try. An item moves to the next when it exceeds one.
 */
export type LimitSteps = Readonly<Record<'memory' | 'timeout', readonly number[]>>;

/** The limits of one attempt. 0 means no limit. */
export interface AttemptLimits {
  readonly memoryBytes: number;
  readonly timeoutMs: number;
  /** The limits that have a next value to try if the item exceeds them. */
  readonly raisable?: readonly LimitName[];
}

/**
 * An item's successive limits. Those from its own columns take precedence over the job's options.
 */
export const stepsOf = ({ parameters = [] }: Item, options: LimitOptions): LimitSteps => {
  const { needs, timeoutMs, laterTimeoutsMs = [], memoryPerItemBytes = [] } = options;
  const found = needs?.of(parameters);
  const itemNeeds = found === undefined || 'refusal' in found ? undefined : found;
  return {
    memory:
      itemNeeds?.memorySteps ??
      (itemNeeds?.memoryBytes ? [itemNeeds.memoryBytes] : memoryPerItemBytes),
    timeout:
      itemNeeds?.timeoutSteps ??
      (itemNeeds?.timeoutMs === undefined
        ? [timeoutMs, ...laterTimeoutsMs]
        : [itemNeeds.timeoutMs]),
  };
};

/**
 * The limits of the item's attempt. `exhausted` counts the values of each list that it has
 * exceeded.
 */
export const limitsOf = (item: Item, options: LimitOptions): AttemptLimits => {
  const steps = stepsOf(item, options);
  const { memory, timeout } = steps;
  const hasNext = (name: LimitName): boolean =>
    (item.exhausted?.[name] ?? 0) + 1 < steps[name].length;
  return {
    raisable: (['timeout', 'memory'] as const).filter(hasNext),
    memoryBytes: Math.ceil(limitAtStep(memory, item.exhausted?.memory)),
    timeoutMs: Math.ceil(limitAtStep(timeout, item.exhausted?.timeout)),
  };
};

/**
 * Whether exceeding the memory limit fails an attempt. It never does in an exploration, where the
 * inputs that the command generated before it was killed are still used.
 */
export const enforcesMemory = ({
  enforceMemory,
  explore,
}: Pick<TaskOptions, 'enforceMemory' | 'explore'>): boolean =>
  enforceMemory === true && explore === undefined;

/**
 * The current command line's accepted exit statuses and its final time and memory limits. Existing
 * results are checked against these to find the outdated ones. Null for `--feedback` and Python
 * executor jobs, which have their own rules for success.
 */
export const commandLimitsOf = (options: TaskOptions): CommandLimits | null => {
  const { acceptExit, feedback, command, needs, timeoutMs, laterTimeoutsMs } = options;
  if (feedback || isResident(command)) return null;
  const memory = enforcesMemory(options) ? options.memoryPerItemBytes?.at(-1) : 0;
  return {
    acceptExit,
    timeout:
      needs?.timeoutColumn === undefined ? Math.ceil(laterTimeoutsMs?.at(-1) ?? timeoutMs) : null,
    memory: memory === undefined ? null : Math.ceil(memory),
  };
};

/**
 * The items' resource requirements and this master's capacity, which together determine whether
 * another item can start. Null if the number of workers is the only constraint.
 */
export const admittedNeeds = ({
  needs,
  memoryPerItemBytes: memorySteps = [],
  memoryCapacityBytes,
}: TaskOptions): ItemNeeds | null => {
  const [memoryBytes] = memorySteps;
  if (memoryBytes === undefined || memoryCapacityBytes === undefined)
    return needs?.capacity === undefined ? null : needs;
  return {
    ...needs,
    of: (values) => ({ ...(needs?.of(values) ?? NO_RESOURCES), memoryBytes, memorySteps }),
    capacity: {
      ...(needs?.capacity ?? NO_RESOURCES),
      memoryBytes: Math.min(Number.MAX_SAFE_INTEGER, Math.floor(memoryCapacityBytes)),
    },
  };
};
