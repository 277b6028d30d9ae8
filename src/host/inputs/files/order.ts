/**
 * Assigns each input its number (`{#}`) and its position in this run's list. Both start at 1, and
 * they are equal in a job's first run. An input that is added in a later run is numbered after
 * those that the job already has, wherever it appears in the list.
 *
 * Masters that list the same inputs assign the same positions. If files appear or disappear during
 * a scan, a position may be assigned twice.
 */
import type { FoundInput, ScanShare } from '../../../base/ports/inputs.ts';
import type { Parameters } from '../../../base/records/items/item.ts';
import { ITEM_NUMBER } from '../../../base/records/items/values.ts';

export interface Numbering {
  /** The value of `{#}`. */
  readonly number: number;
  /** The position in this run's list, which decides when the item starts. */
  readonly position: number;
}

export class InputOrder {
  /** True if the scan skips some inputs, and therefore cannot count list positions. */
  private readonly isFiltered: boolean;
  /** The inputs that the job had before this scan. */
  private readonly known: NonNullable<ScanShare['known']>;
  private lastPosition = 0;
  private newInputCount = 0;

  constructor({ known = { count: 0, has: () => false }, only }: Pick<ScanShare, 'known' | 'only'>) {
    this.isFiltered = only !== undefined;
    this.known = known;
  }

  /** Whether any input numbered so far is new to the job. */
  get hasNew(): boolean {
    return this.known.count === 0 || this.newInputCount > 0;
  }

  /**
   * Numbers the next input. `listed` is the input's position in the list. If it is omitted, the
   * position is found by counting calls, so this must then be called for every input in list order,
   * including those that other masters import.
   */
  next(name: string, origin?: string, listed = this.lastPosition + 1): Numbering {
    const { count, has } = this.known;
    this.lastPosition = listed;
    if (count === 0 || has(name, origin))
      return { number: this.lastPosition, position: this.lastPosition };
    this.newInputCount += 1;
    const number = count + this.newInputCount;
    return { number, position: this.isFiltered ? number : this.lastPosition };
  }
}

/**
 * Converts a numbering to the fields of a `FoundInput`. `values` are the item's other columns. The
 * position is omitted if it equals the number.
 */
export const numberingFields = (
  { number, position }: Numbering,
  values: readonly Parameters[number][] = [],
): Pick<FoundInput, 'parameters' | 'position'> => ({
  parameters: [{ name: ITEM_NUMBER, value: `${number}` }, ...values],
  ...(position === number ? {} : { position }),
});
