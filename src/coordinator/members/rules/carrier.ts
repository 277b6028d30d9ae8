/**
 * Decides how a register's frames reach their readers: rewritten in place, as files with fresh
 * names found by listing, or both [P-15 to P-17].
 *
 * Neither carrier is best everywhere. A rewrite appears late where clients cache data (a second on
 * GlusterFS and SMB), and a new name appears late where they cache listings (up to minutes on
 * NFSv3). So a writer starts with both, each reader reports which carrier was late, and the writer
 * keeps one that was late for no reader.
 *
 * Guarantee: a carrier counts as late only if a read misses a frame that was written before one
 * which the other carrier had already shown, timed on the reader's own clock. A busy machine, a
 * slow server or a stalled writer therefore proves nothing. Not guaranteed: that a carrier which
 * was not late stays so.
 */
import type { Frame } from '../../../base/records/record-kinds.ts';

/** The carrier that a writer announces for its following frames. */
export type Carrier = Frame['carrier']['uses'];
/** A reader's report: the carrier that it prefers, 'either' or 'unknown'. */
export type CarrierReport = Frame['carrier']['sees'];
export type CarrierWay = 'in-place' | 'fresh-name';
export const CARRIER_OPTIONS = ['auto', 'in-place', 'fresh-name', 'both'] as const;
export type CarrierOption = (typeof CARRIER_OPTIONS)[number];

/**
 * A carrier that hides a write for this long is late. This is several times the slowest round trip.
 */
export const CARRIER_LATE_MS = 100;
/**
 * Minimum duration of a comparison: long enough to expose a cache with a lifetime of one second.
 */
export const CARRIER_WINDOW_MS = 1_000;
/** Minimum number of frames that a comparison must see on both carriers. */
export const CARRIER_FRAMES = 4;

interface WayDelay {
  /** Highest sequence number that this carrier has shown. */
  readonly shown: number;
  /**
   * A sequence number known to be written but not yet shown (0 if none), and since when that is
   * known.
   */
  readonly due: number;
  readonly dueSinceMs: number;
  /** The proven delay of `due` so far. */
  readonly delayMs: number;
  /** The longest delay, and the sum of all completed delays. */
  readonly longestMs: number;
  readonly totalMs: number;
}

const NO_DELAY: WayDelay = {
  shown: 0,
  due: 0,
  dueSinceMs: 0,
  delayMs: 0,
  longestMs: 0,
  totalMs: 0,
};

/** One reader's measurements of one writer that uses both carriers. */
export interface CarrierMeasurement {
  readonly inPlace: WayDelay;
  readonly freshName: WayDelay;
  /** The last frame seen in place that was also written to a frame file. */
  readonly lastInPlace: number;
  /**
   * Number of frames seen on both carriers, the last one's sequence number and the first one's
   * time.
   */
  readonly compared: number;
  readonly comparedTo: number;
  readonly comparedFromMs: number;
}

export const NO_MEASUREMENT: CarrierMeasurement = {
  inPlace: NO_DELAY,
  freshName: NO_DELAY,
  lastInPlace: 0,
  compared: 0,
  comparedTo: 0,
  comparedFromMs: 0,
};

/** One read of one carrier: when it began and ended, and the frame that it found. */
export interface CarrierRead {
  readonly way: CarrierWay;
  readonly beganMs: number;
  readonly endedMs: number;
  readonly sequence: number;
  readonly uses: Carrier;
}

const afterRead = (measurement: WayDelay, { beganMs, sequence }: CarrierRead): WayDelay => {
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
 * Records that `sequence` is known to be written to this carrier, so that missing it counts as
 * delay.
 */
const expect = (measurement: WayDelay, sequence: number, sinceMs: number): WayDelay =>
  measurement.due > 0 || measurement.shown >= sequence
    ? measurement
    : { ...measurement, due: sequence, dueSinceMs: sinceMs };

/**
 * Adds a read to the measurements. A writer that uses both carriers writes in place first. So a
 * frame found in a frame file is already written in place. A frame found in place may not have its
 * file yet, but the frame seen in place before it has.
 */
export const recordRead = (
  measurement: CarrierMeasurement,
  read: CarrierRead,
): CarrierMeasurement => {
  const { way, sequence, uses, endedMs } = read;
  if (way === 'fresh-name') {
    const freshName = afterRead(measurement.freshName, read);
    const inPlace =
      uses === 'both' ? expect(measurement.inPlace, sequence, endedMs) : measurement.inPlace;
    return compared({ ...measurement, freshName, inPlace }, endedMs);
  }
  const inPlace = afterRead(measurement.inPlace, read);
  if (uses === 'in-place' || sequence <= measurement.lastInPlace)
    return compared({ ...measurement, inPlace }, endedMs);
  const { lastInPlace } = measurement;
  const freshName =
    lastInPlace === 0 ? measurement.freshName : expect(measurement.freshName, lastInPlace, endedMs);
  return compared({ ...measurement, inPlace, freshName, lastInPlace: sequence }, endedMs);
};

const compared = (measurement: CarrierMeasurement, now: number): CarrierMeasurement => {
  const both = Math.min(measurement.inPlace.shown, measurement.freshName.shown);
  if (both <= measurement.comparedTo) return measurement;
  const comparedFromMs = measurement.compared === 0 ? now : measurement.comparedFromMs;
  return { ...measurement, compared: measurement.compared + 1, comparedTo: both, comparedFromMs };
};

const isSettled = (measurement: CarrierMeasurement, now: number): boolean =>
  measurement.compared >= CARRIER_FRAMES && now - measurement.comparedFromMs >= CARRIER_WINDOW_MS;

const isLate = (measurements: readonly WayDelay[]): boolean =>
  measurements.some(({ longestMs }) => longestMs >= CARRIER_LATE_MS);
const lateness = (measurements: readonly WayDelay[]): number =>
  measurements.reduce((sum, { totalMs, delayMs }) => sum + (totalMs + delayMs), 0);

/** A reader's report, from its measurements of all writers that it reads. */
export const carrierReport = (
  measurements: readonly CarrierMeasurement[],
  now: number,
): CarrierReport => {
  const inPlace = measurements.map((measurement) => measurement.inPlace);
  const freshName = measurements.map((measurement) => measurement.freshName);
  if (isLate(inPlace) && isLate(freshName))
    return lateness(inPlace) > lateness(freshName) ? 'fresh-name' : 'in-place';
  if (isLate(inPlace)) return 'fresh-name';
  if (isLate(freshName)) return 'in-place';
  return measurements.length > 0 && measurements.every((measurement) => isSettled(measurement, now))
    ? 'either'
    : 'unknown';
};

export interface CarrierFacts {
  /** Number of members on other clients, or null if not yet known. */
  readonly elsewhere: number | null;
  /** True if rereading a register is served locally, without a round trip to a server. */
  readonly readsQuickly: boolean;
  /** The readers' reports. */
  readonly reports: readonly CarrierReport[];
}

/** The carrier for a writer's following frames [P-17]. */
export const chooseCarrier = ({ elsewhere, readsQuickly, reports }: CarrierFacts): Carrier => {
  if (elsewhere === 0) return 'in-place';
  if (elsewhere === null) return readsQuickly ? 'in-place' : 'both';
  if (reports.includes('unknown')) return 'both';
  if (!reports.includes('fresh-name')) return 'in-place';
  return reports.includes('in-place') ? 'both' : 'fresh-name';
};
