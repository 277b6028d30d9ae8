/**
 * The resource usage measurements of a command. host/workers/command/starter.py defines their keys,
 * and the attempt's `usage` carries them unchanged through the worker, the ledger and the result.
 * Each is a field of `readResults`, and has a column in display/text/result-columns.ts.
 */
import type { AttemptUsage } from '../../../base/records/items/item.ts';

export const NOT_MEASURED = {
  /** User and system time of the command and its children. Null where it could not be measured. */
  cpuMs: null,
  /**
   * The peak resident memory of the command's largest process. Null if it could not be measured, or
   * is below about 12 MiB.
   */
  peakMemoryBytes: null,
} satisfies Record<keyof AttemptUsage, null>;

export type MeasuredUsage = { readonly [Key in keyof typeof NOT_MEASURED]: number | null };
