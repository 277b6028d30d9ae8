/** The memory and the time that an attempt gets: from the options, the item's columns and its past. */
import type { Lease } from '../../base/records/items/item.ts';
import { NO_RESOURCES, stepOf, type ItemNeeds } from '../../base/records/items/needs.ts';
import type { TaskOptions } from './options.ts';

type Item = Pick<Lease, 'parameters' | 'exhausted'>;

export type LimitOptions = Pick<
  TaskOptions,
  'needs' | 'timeoutMs' | 'laterTimeoutsMs' | 'memoryPerItemBytes'
>;

/** The values that an item takes in turn, for each resource. */
export type Steps = Readonly<Record<'memory' | 'timeout', readonly number[]>>;

/** 0 means that there is none. */
export interface Limits {
  readonly memoryBytes: number;
  readonly timeoutMs: number;
}

export const stepsOf = ({ parameters = [] }: Item, options: LimitOptions): Steps => {
  const { needs, timeoutMs, laterTimeoutsMs = [], memoryPerItemBytes = [] } = options;
  const found = needs?.of(parameters);
  const own = found === undefined || 'refusal' in found ? undefined : found;
  return {
    memory: own?.memorySteps ?? (own?.memoryBytes ? [own.memoryBytes] : memoryPerItemBytes),
    timeout:
      own?.timeoutSteps ??
      (own?.timeoutMs === undefined ? [timeoutMs, ...laterTimeoutsMs] : [own.timeoutMs]),
  };
};

export const limitsOf = (item: Item, options: LimitOptions): Limits => {
  const { memory, timeout } = stepsOf(item, options);
  return {
    memoryBytes: Math.ceil(stepOf(memory, item.exhausted?.memory)),
    timeoutMs: Math.ceil(stepOf(timeout, item.exhausted?.timeout)),
  };
};

/** An exploration has a memory limit of its own, at which an attempt does not fail. */
export const enforcesMemory = ({
  enforceMemory,
  explore,
}: Pick<TaskOptions, 'enforceMemory' | 'explore'>): boolean =>
  enforceMemory === true && explore === undefined;

/** The needs by which items are admitted; null if the number of workers is limit enough. */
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
