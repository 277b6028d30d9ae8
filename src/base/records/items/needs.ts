/** What single items need, where a column of their values says so, and what masters can offer. */
import type { Parameters } from './item.ts';

export const RESOURCES = ['cpus', 'memoryBytes', 'gpus'] as const;

export type Resources = Readonly<Record<(typeof RESOURCES)[number], number>>;

export const NO_RESOURCES: Resources = { cpus: 0, memoryBytes: 0, gpus: 0 };

export interface Needs extends Resources {
  /** Replaces the job's time limit of one attempt. */
  readonly timeoutMs?: number;
  /** The whole lists, if `memoryBytes` and `timeoutMs` are the first of several values. */
  readonly memorySteps?: readonly number[];
  readonly timeoutSteps?: readonly number[];
}

/** The value at this position of a list whose last value repeats; 0 if the list is empty. */
export const stepOf = (steps: readonly number[], position = 0): number =>
  steps[Math.min(position, steps.length - 1)] ?? 0;

/** What an item needs once it has run out of memory this often. */
export const raisedNeeds = (needs: Needs, times: number | undefined): Resources =>
  needs.memorySteps === undefined
    ? needs
    : { ...needs, memoryBytes: stepOf(needs.memorySteps, times) };

/** A flag that takes its value from a column of each item. */
export interface NeedColumn {
  readonly flag: string;
  readonly column: string;
}

export interface ItemNeeds {
  /** Stored with the job, so that `add` can check new items. */
  readonly columns?: readonly NeedColumn[];
  /** The needs of an item with these values, or why they cannot be read. */
  readonly of: (values: readonly Parameters[number][]) => Needs | { readonly refusal: string };
  /** A notice if one of these values probably means something else than its writer thinks. */
  readonly noticeOf?: (values: readonly Parameters[number][]) => string | null;
  /**
   * What the running commands of this master may hold together. It is 0, like the needs, for a
   * resource that no column gives, and absent if only the time limit comes from a column.
   */
  readonly capacity?: Resources;
  /**
   * This master's part of `capacity.cpus`, if other masters share the host. An item that needs more
   * runs alone on this master.
   */
  readonly cpuShare?: number;
  /** The column of the time limit, on which all masters must agree. */
  readonly timeoutColumn?: string;
}

/** Why the needs of one of these items cannot be read; null if all can. */
export const whyUnreadable = (
  needs: ItemNeeds | undefined,
  items: readonly { readonly name: string | null; readonly parameters?: Parameters }[],
): string | null => {
  for (const { name, parameters = [] } of items) {
    const found = needs?.of(parameters) ?? NO_RESOURCES;
    if ('refusal' in found) return `${found.refusal}, in item ${JSON.stringify(name)}`;
  }
  return null;
};

export const fitsInto = (needs: Resources, room: Resources): boolean =>
  RESOURCES.every((resource) => needs[resource] <= room[resource]);

const combined = (amountOf: (resource: keyof Resources) => number): Resources => ({
  cpus: amountOf('cpus'),
  memoryBytes: amountOf('memoryBytes'),
  gpus: amountOf('gpus'),
});

export const without = (room: Resources, needs: Resources): Resources =>
  combined((resource) => room[resource] - needs[resource]);

/** The capacities that no other one contains. They are few, however many hosts there are. */
export const largestOf = (capacities: readonly Resources[]): Resources[] => {
  let largest: Resources[] = [];
  for (const capacity of capacities)
    if (!largest.some((other) => fitsInto(capacity, other)))
      largest = [...largest.filter((other) => !fitsInto(other, capacity)), capacity];
  return largest;
};
