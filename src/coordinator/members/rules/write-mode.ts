/**
 * Chooses the write mode (stored as `carrier`) of a register, the file in which a master publishes
 * its state. Each update is a frame with a sequence number. It is written over the existing file
 * (`in-place`), to a new frame file (`fresh-name`), or both [P-15 to P-17].
 *
 * Neither mode is best everywhere. A rewrite appears late where clients cache data (a second on
 * GlusterFS and SMB), and a new name appears late where they cache listings (up to minutes on
 * NFSv3). So a writer starts with both, each reader compares them and reports which was late, and
 * the writer settles on a mode that was late for no reader.
 *
 * Guarantee: a mode counts as late only if a read misses a frame that the other mode has already
 * proved to exist. The delay is timed on the reader's own clock. A busy machine, slow server or
 * stalled writer therefore cannot make a mode look late. However, a mode that was on time during
 * the comparison may become late afterwards.
 */
import type { Frame } from '../../../base/records/record-kinds.ts';

/** The write mode that a writer announces for its subsequent frames. */
export type WriteMode = Frame['carrier']['uses'];
/**
 * A reader's report: its preferred write mode, 'either' if neither mode was late, or 'unknown' if
 * the comparison has not finished.
 */
export type WriteModeReport = Frame['carrier']['sees'];
export type SingleWriteMode = 'in-place' | 'fresh-name';
export const CARRIER_OPTIONS = ['auto', 'in-place', 'fresh-name', 'both'] as const;
export type CarrierOption = (typeof CARRIER_OPTIONS)[number];

/**
 * A mode is late if a write stays invisible for this long. This is several times the slowest round
 * trip.
 */
export const WRITE_MODE_LATE_MS = 100;
/**
 * Minimum duration of a comparison: long enough to expose a cache with a lifetime of one second.
 */
export const COMPARISON_WINDOW_MS = 1_000;
/** The minimum number of frames that a comparison must see in both modes. */
export const COMPARISON_FRAMES = 4;

/** How late one writer's frames become visible in one write mode. */
interface ModeDelay {
  /** The highest sequence number seen in this mode. */
  readonly shown: number;
  /**
   * A sequence number that is known to be written but is not yet visible (0 if none), and the time
   * at which that became known.
   */
  readonly due: number;
  readonly dueSinceMs: number;
  /** How long frame `due` is known to have been invisible so far. */
  readonly delayMs: number;
  /** The longest delay, and the sum of all completed delays. */
  readonly longestMs: number;
  readonly totalMs: number;
}

const NO_DELAY: ModeDelay = {
  shown: 0,
  due: 0,
  dueSinceMs: 0,
  delayMs: 0,
  longestMs: 0,
  totalMs: 0,
};

/** One reader's measurements of one writer that uses both modes. */
export interface WriteModeMeasurement {
  readonly inPlace: ModeDelay;
  readonly freshName: ModeDelay;
  /** The last frame seen in place that was also written to a frame file. */
  readonly lastInPlace: number;
  /**
   * The number of frames seen in both modes, the sequence number of the last, and the time of the
   * first.
   */
  readonly compared: number;
  readonly comparedTo: number;
  readonly comparedFromMs: number;
}

export const NO_MEASUREMENT: WriteModeMeasurement = {
  inPlace: NO_DELAY,
  freshName: NO_DELAY,
  lastInPlace: 0,
  compared: 0,
  comparedTo: 0,
  comparedFromMs: 0,
};

/** One read in one mode: when it started and ended, and the frame that it found. */
export interface WriteModeRead {
  /** The write mode whose files were read. */
  readonly way: SingleWriteMode;
  readonly beganMs: number;
  readonly endedMs: number;
  readonly sequence: number;
  /** The write mode that the frame announces. */
  readonly uses: WriteMode;
}

/**
 * Updates a mode's delays after a read in that mode, which either found the due frame or missed it.
 */
const updateDelay = (measurement: ModeDelay, { beganMs, sequence }: WriteModeRead): ModeDelay => {
  const shown = Math.max(measurement.shown, sequence);
  if (measurement.due === 0) return { ...measurement, shown };
  if (shown >= measurement.due)
    return {
      ...measurement,
      shown,
      due: 0,
      delayMs: 0,
      totalMs: measurement.totalMs + measurement.delayMs,
    };
  const delayMs = Math.max(measurement.delayMs, beganMs - measurement.dueSinceMs);
  return { ...measurement, delayMs, longestMs: Math.max(measurement.longestMs, delayMs) };
};

/**
 * Records that `sequence` is known to have been written in this mode, so that a read that misses it
 * counts as a delay.
 */
const markDue = (measurement: ModeDelay, sequence: number, sinceMs: number): ModeDelay =>
  measurement.due > 0 || measurement.shown >= sequence
    ? measurement
    : { ...measurement, due: sequence, dueSinceMs: sinceMs };

/**
 * Adds a read to the measurements. A frame that is found in one mode tells the reader what it
 * should already be able to see in the other, because a writer that uses both modes always writes
 * in place first, and creates the frame file second. For example:
 * - If frame 8 is found in its frame file, it has also been written in place.
 * - If frame 8 is found in place, its frame file may not exist yet, but that of frame 7 must.
 */
export const recordRead = (
  measurement: WriteModeMeasurement,
  read: WriteModeRead,
): WriteModeMeasurement => {
  const { way, sequence, uses, endedMs } = read;
  if (way === 'fresh-name') {
    const freshName = updateDelay(measurement.freshName, read);
    const inPlace =
      uses === 'both' ? markDue(measurement.inPlace, sequence, endedMs) : measurement.inPlace;
    return advanceComparison({ ...measurement, freshName, inPlace }, endedMs);
  }
  const inPlace = updateDelay(measurement.inPlace, read);
  if (uses === 'in-place' || sequence <= measurement.lastInPlace)
    return advanceComparison({ ...measurement, inPlace }, endedMs);
  const { lastInPlace } = measurement;
  const freshName =
    lastInPlace === 0
      ? measurement.freshName
      : markDue(measurement.freshName, lastInPlace, endedMs);
  return advanceComparison({ ...measurement, inPlace, freshName, lastInPlace: sequence }, endedMs);
};

/** Advances the comparison if a new frame has now been seen in both modes. */
const advanceComparison = (
  measurement: WriteModeMeasurement,
  now: number,
): WriteModeMeasurement => {
  const seenInBoth = Math.min(measurement.inPlace.shown, measurement.freshName.shown);
  if (seenInBoth <= measurement.comparedTo) return measurement;
  const comparedFromMs = measurement.compared === 0 ? now : measurement.comparedFromMs;
  return {
    ...measurement,
    compared: measurement.compared + 1,
    comparedTo: seenInBoth,
    comparedFromMs,
  };
};

const isComparisonComplete = (measurement: WriteModeMeasurement, now: number): boolean =>
  measurement.compared >= COMPARISON_FRAMES &&
  now - measurement.comparedFromMs >= COMPARISON_WINDOW_MS;

const isLate = (measurements: readonly ModeDelay[]): boolean =>
  measurements.some(({ longestMs }) => longestMs >= WRITE_MODE_LATE_MS);
const totalDelayMs = (measurements: readonly ModeDelay[]): number =>
  measurements.reduce((sum, { totalMs, delayMs }) => sum + (totalMs + delayMs), 0);

/** A reader's report, from its measurements of all writers that it reads. */
export const writeModeReport = (
  measurements: readonly WriteModeMeasurement[],
  now: number,
): WriteModeReport => {
  const inPlace = measurements.map((measurement) => measurement.inPlace);
  const freshName = measurements.map((measurement) => measurement.freshName);
  if (isLate(inPlace) && isLate(freshName))
    return totalDelayMs(inPlace) > totalDelayMs(freshName) ? 'fresh-name' : 'in-place';
  if (isLate(inPlace)) return 'fresh-name';
  if (isLate(freshName)) return 'in-place';
  return measurements.length > 0 &&
    measurements.every((measurement) => isComparisonComplete(measurement, now))
    ? 'either'
    : 'unknown';
};

export interface WriteModeFacts {
  /** Number of members on other clients, or null if not yet known. */
  readonly elsewhere: number | null;
  /** True if rereading a register is served locally, without a round trip to a server. */
  readonly readsQuickly: boolean;
  /** The readers' reports. */
  readonly reports: readonly WriteModeReport[];
}

/** The write mode for a writer's subsequent frames [P-17]. */
export const chooseWriteMode = ({
  elsewhere,
  readsQuickly,
  reports,
}: WriteModeFacts): WriteMode => {
  if (elsewhere === 0) return 'in-place';
  if (elsewhere === null) return readsQuickly ? 'in-place' : 'both';
  if (reports.includes('unknown')) return 'both';
  if (!reports.includes('fresh-name')) return 'in-place';
  return reports.includes('in-place') ? 'both' : 'fresh-name';
};
