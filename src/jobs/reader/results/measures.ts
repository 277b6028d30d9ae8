/**
 * The figures that are measured of a command. host/workers/command/starter.py gives each its key, and
 * the attempt's `usage` carries them unchanged through the worker, the ledger and the result. Each
 * row here is a field of `readResults` and a column of `results`.
 */
import type { Usage } from '../../../base/records/items/item.ts';
import { duration, sizeText } from '../../../base/strings/words.ts';

export interface Measure {
  readonly column: string;
  /** The figure in the column's unit. */
  readonly value: (figure: number) => number;
  /** The text in the terminal table. */
  readonly shown: (figure: number) => string;
}

export const MEASURES = {
  /** User and system time of the command and its children. Null where it could not be measured. */
  cpuMs: { column: 'cpu-time', value: (ms) => ms / 1000, shown: (ms) => duration(ms / 1000) },
  /** The peak resident memory of its largest process. Null also below about 12 MiB. */
  peakMemoryBytes: {
    column: 'peak-memory',
    value: (bytes) => bytes,
    shown: (bytes) => sizeText(bytes),
  },
} satisfies Record<keyof Usage, Measure>;

export type Measured = { readonly [Key in keyof typeof MEASURES]: number | null };

export const MEASURE_KEYS = Object.keys(MEASURES) as readonly (keyof Measured)[];

export const NOT_MEASURED = Object.fromEntries(MEASURE_KEYS.map((key) => [key, null])) as Measured;
