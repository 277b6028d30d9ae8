/**
 * Per-item resource requirements, which are read from the item's columns, and the capacities of
 * masters.
 */
import type { Parameters } from './item.ts';

export const RESOURCES = ['cpus', 'memoryBytes', 'gpus'] as const;

export type Resources = Readonly<Record<(typeof RESOURCES)[number], number>>;

export const NO_RESOURCES: Resources = { cpus: 0, memoryBytes: 0, gpus: 0 };

/** The resources and time limit that one item requires. */
export interface Needs extends Resources {
  /** Overrides the job's per-attempt time limit. */
  readonly timeoutMs?: number;
  /**
   * The increasing limits for successive attempts, if several values were given. An attempt that
   * exceeds one limit is retried with the next. `memoryBytes` and `timeoutMs` are the first entries
   * of these lists.
   */
  readonly memorySteps?: readonly number[];
  readonly timeoutSteps?: readonly number[];
}

/**
 * Returns the limit at `position`, the last limit if `position` is past the end, or 0 if the list
 * is empty.
 */
export const limitAtStep = (steps: readonly number[], position = 0): number =>
  steps[Math.min(position, steps.length - 1)] ?? 0;

/** An item's requirements after it has run out of memory `times` times. */
export const raisedNeeds = (needs: Needs, times: number | undefined): Resources =>
  needs.memorySteps === undefined
    ? needs
    : { ...needs, memoryBytes: limitAtStep(needs.memorySteps, times) };

/** A flag that takes its value from a column of each item. */
export interface NeedColumn {
  readonly flag: string;
  readonly column: string;
}

/** Tells a master how to derive each item's requirements, and how much it can run at once. */
export interface ItemNeeds {
  /** Stored with the job, so that `add` can check new items. */
  readonly columns?: readonly NeedColumn[];
  /** The needs of an item with these values, or why they cannot be read. */
  readonly of: (values: readonly Parameters[number][]) => Needs | { readonly refusal: string };
  /** Returns a warning if one of these values is probably not what the user intended. */
  readonly noticeOf?: (values: readonly Parameters[number][]) => string | null;
  /**
   * The total resources available to this master's running commands. For a resource that does not
   * come from a column, both the capacity and the requirements are 0. Absent if only the time limit
   * comes from a column.
   */
  readonly capacity?: Resources;
  /**
   * This master's part of `capacity.cpus`, if other masters share the host. An item that needs more
   * runs alone on this master.
   */
  readonly cpuShare?: number;
  /** The column that gives each item's time limit. All masters must use the same column. */
  readonly timeoutColumn?: string;
}

/**
 * Returns an error message for the first item whose requirements are invalid, or null if all are
 * valid.
 */
export const validateItemNeeds = (
  needs: ItemNeeds | undefined,
  items: readonly { readonly name: string | null; readonly parameters?: Parameters }[],
): string | null => {
  for (const { name, parameters = [] } of items) {
    const found = needs?.of(parameters) ?? NO_RESOURCES;
    if ('refusal' in found) return `${found.refusal} (item ${JSON.stringify(name)})`;
  }
  return null;
};

export const fitsCapacity = (needs: Resources, capacity: Resources): boolean =>
  RESOURCES.every((resource) => needs[resource] <= capacity[resource]);

const buildResources = (amountOf: (resource: keyof Resources) => number): Resources => ({
  cpus: amountOf('cpus'),
  memoryBytes: amountOf('memoryBytes'),
  gpus: amountOf('gpus'),
});

export const subtractResources = (room: Resources, needs: Resources): Resources =>
  buildResources((resource) => room[resource] - needs[resource]);

/**
 * Removes each capacity that another one equals or exceeds in every resource. The remaining ones
 * suffice to decide whether any master can run an item, and are few even if there are many hosts.
 */
export const largestOf = (capacities: readonly Resources[]): Resources[] => {
  let largest: Resources[] = [];
  for (const capacity of capacities)
    if (!largest.some((other) => fitsCapacity(capacity, other)))
      largest = [...largest.filter((other) => !fitsCapacity(other, capacity)), capacity];
  return largest;
};
