/** Statistics derived from the columns of a report: totals, progress, hosts and durations. */
import { compareNames } from '../../base/strings/name-order.ts';
import type { AttemptColumns, ReportData } from './data.ts';

/** An execution with a known start and duration. All times in this file are milliseconds. */
export interface Span {
  readonly start: number;
  readonly end: number;
  /** Index into the item columns; `host` is an index into the hosts. */
  readonly item: number;
  readonly host: number;
  readonly worker: number;
  /** `retried` is a failed attempt that was followed by another one. */
  readonly kind: 'done' | 'failed' | 'retried';
}

/** Returns every attempt that has a known start and duration, sorted by start. */
export const spansOf = ({ items, retried }: ReportData): Span[] => {
  const spans: Span[] = [];
  const addSpans = (
    { start, took, host, worker }: Omit<AttemptColumns, 'item'>,
    identify: (index: number) => { readonly item: number; readonly kind: Span['kind'] },
  ): void => {
    for (const [index, begun] of start.entries()) {
      const length = took[index] ?? -1;
      if (begun < 0 || length < 0) continue;
      const { item, kind } = identify(index);
      const [hostIndex = -1, workerIndex = -1] = [host[index], worker[index]];
      spans.push({
        start: begun,
        end: begun + length,
        item,
        host: hostIndex,
        worker: workerIndex,
        kind,
      });
    }
  };
  addSpans(items, (item) => ({ item, kind: items.status[item] === 'f' ? 'failed' : 'done' }));
  addSpans(retried, (index) => ({ item: retried.item[index] ?? -1, kind: 'retried' }));
  return spans.sort((a, b) => a.start - b.start);
};

/** A gap of this length in which nothing ran counts as a pause, such as that between two runs. */
const PAUSE_MS = 60_000;

/**
 * `stale` counts the done items that are not up to date, and `earlier` the results of items that
 * are not current.
 */
export type StatusCounts = Record<
  'done' | 'stale' | 'failed' | 'running' | 'waiting' | 'earlier',
  number
>;

export interface Totals extends StatusCounts {
  /** From the first start to the last end, or to the time of the report if the job is running. */
  readonly wallMs: number;
  /** The total length of the pauses (see `PAUSE_MS`). */
  readonly pausedMs: number;
  readonly commandMs: number;
  /** Mean number of concurrent commands, excluding pauses. */
  readonly atOnce: number;
}

export const statusCounts = (letters: string): StatusCounts => {
  const count = { d: 0, s: 0, f: 0, r: 0, w: 0, e: 0 };
  for (const letter of letters) count[letter as keyof typeof count] += 1;
  return {
    done: count.d + count.s,
    stale: count.s,
    failed: count.f,
    running: count.r,
    waiting: count.w,
    earlier: count.e,
  };
};

export const totalsOf = (
  { items, state, madeAt, from }: ReportData,
  spans: readonly Span[],
): Totals => {
  let commandMs = 0;
  let pausedMs = 0;
  let lastEndMs = 0;
  for (const { start, end } of spans) {
    if (start - lastEndMs >= PAUSE_MS) pausedMs += start - lastEndMs;
    commandMs += end - start;
    lastEndMs = Math.max(lastEndMs, end);
  }
  const wallMs = state === 'running' ? Math.max(lastEndMs, madeAt - from) : lastEndMs;
  // Average only up to the end of the last finished command. Commands that are still running are
  // missing from `commandMs`, so dividing by `wallMs` would understate the concurrency.
  const atOnce = lastEndMs > pausedMs ? commandMs / (lastEndMs - pausedMs) : 0;
  return {
    ...statusCounts(items.status),
    wallMs,
    pausedMs,
    commandMs,
    atOnce,
  };
};

export interface ProgressSeries {
  /** Evenly spaced times since the job began. */
  readonly at: readonly number[];
  /** Cumulative counts. */
  readonly done: readonly number[];
  readonly failed: readonly number[];
  /** Mean number of concurrent commands since the previous point. */
  readonly running: readonly number[];
}

const add = (sums: Float64Array, index: number, amount: number): void => {
  sums[index] = (sums[index] ?? 0) + amount;
};

const cumulativeSums = (changes: Float64Array): number[] => {
  let sum = 0;
  return Array.from(changes, (change) => (sum += change));
};

/** Divides `wallMs` into `steps` equal intervals, and samples the job at each boundary. */
export const progressOf = (
  spans: readonly Span[],
  wallMs: number,
  steps: number,
): ProgressSeries => {
  const step = Math.max(1, wallMs) / steps;
  const done = new Float64Array(steps + 1);
  const failed = new Float64Array(steps + 1);
  const busy = new Float64Array(steps + 1);
  /**
   * A difference array, which avoids visiting every interval that a long execution covers. For
   * example, an execution that completely covers intervals 3 to 7 adds `step` (the length of an
   * interval) at index 3, and subtracts it at index 8. A running sum over the array then gives the
   * busy time in each interval. The time in partly covered intervals is added to `busy` instead.
   */
  const changes = new Float64Array(steps + 1);
  const stepIndexOf = (at: number): number => Math.min(steps, Math.max(1, Math.ceil(at / step)));
  for (const { start, end, kind } of spans) {
    const first = stepIndexOf(start);
    const last = stepIndexOf(end);
    if (first === last) add(busy, first, end - start);
    else {
      add(busy, first, first * step - start);
      add(busy, last, end - (last - 1) * step);
      add(changes, first + 1, step);
      add(changes, last, -step);
    }
    if (kind !== 'retried') add(kind === 'failed' ? failed : done, last, 1);
  }
  const fullyCoveredMs = cumulativeSums(changes);
  return {
    at: Array.from(busy, (_, place) => place * step),
    done: cumulativeSums(done),
    failed: cumulativeSums(failed),
    running: Array.from(busy, (part, place) => (part + (fullyCoveredMs[place] ?? 0)) / step),
  };
};

export interface HostFigures {
  readonly host: string;
  readonly done: number;
  readonly failed: number;
  /** Number of attempts that were followed by another one. */
  readonly retried: number;
  readonly commandMs: number;
}

/** Sorted by most failures, then by name in natural order: node9 before node10. */
export const hostsOf = ({ hosts, items, retried }: ReportData): HostFigures[] => {
  const figures = hosts.map((host) => ({ host, done: 0, failed: 0, retried: 0, commandMs: 0 }));
  for (const [index, hostIndex] of items.host.entries()) {
    const figure = figures[hostIndex];
    if (figure === undefined || items.status[index] === 'e') continue;
    if (items.status[index] === 'd' || items.status[index] === 's') figure.done += 1;
    if (items.status[index] === 'f') figure.failed += 1;
    figure.commandMs += Math.max(0, items.took[index] ?? 0);
  }
  for (const [index, hostIndex] of retried.host.entries()) {
    const figure = figures[hostIndex];
    if (figure === undefined) continue;
    figure.retried += 1;
    figure.commandMs += Math.max(0, retried.took[index] ?? 0);
  }
  return figures.sort((a, b) => b.failed - a.failed || compareNames(a.host, b.host));
};

export interface DurationStatistics {
  readonly count: number;
  readonly meanMs: number;
  readonly medianMs: number;
  readonly p90Ms: number;
  readonly p99Ms: number;
  /** A histogram; `fromMs` is inclusive and `toMs` exclusive. */
  readonly bins: readonly {
    readonly fromMs: number;
    readonly toMs: number;
    readonly count: number;
  }[];
  /** Item indexes, slowest first. */
  readonly slowest: readonly number[];
}

const SLOWEST_SHOWN = 10;

const [SECOND, MINUTE, HOUR] = [1000, 60_000, 3_600_000];
/** Candidates for the histogram's bin boundaries and widths, chosen to be round numbers. */
const ROUND_DURATIONS_MS = [
  1,
  2,
  5,
  10,
  20,
  50,
  100,
  200,
  500,
  ...[1, 2, 5, 10, 20].map((seconds) => seconds * SECOND),
  ...[1, 2, 5, 10, 20].map((minutes) => minutes * MINUTE),
  ...[1, 2, 5, 10, 24, 48, 120, 240].map((hours) => hours * HOUR),
];
/**
 * If the longest duration is at most this many times the shortest, the bins have equal widths.
 * Otherwise, they grow with the duration.
 */
const EQUAL_BINS_RATIO_MAX = 20;
const EQUAL_BINS_MAX = 12;

/** Returns the bin boundaries for a histogram of durations from `shortestMs` to `longestMs`. */
const boundariesOf = (shortestMs: number, longestMs: number): number[] => {
  if (longestMs > EQUAL_BINS_RATIO_MAX * Math.max(1, shortestMs)) {
    const from = ROUND_DURATIONS_MS.findLastIndex((step) => step <= shortestMs);
    const to = ROUND_DURATIONS_MS.findIndex((step) => step > longestMs);
    const chosen = ROUND_DURATIONS_MS.slice(Math.max(0, from), to < 0 ? undefined : to + 1);
    return [...(from < 0 ? [0] : []), ...chosen, ...(to < 0 ? [Infinity] : [])];
  }
  // The minimum bin width. Labels show rounded durations, so narrower bins would have identical
  // labels.
  const finest = longestMs < SECOND ? 1 : longestMs < 10 * SECOND ? SECOND / 10 : SECOND;
  const step =
    ROUND_DURATIONS_MS.find(
      (each) => each >= finest && (longestMs - shortestMs) / each <= EQUAL_BINS_MAX,
    ) ?? HOUR;
  const first = Math.floor(shortestMs / step);
  const count = Math.floor(longestMs / step) - first + 1;
  return Array.from({ length: count + 1 }, (_, part) => (first + part) * step);
};

/** Computes duration statistics for the current items that have finished. */
export const computeDurationStatistics = ({ items }: ReportData): DurationStatistics => {
  const times = items.took.map((took, item) => (items.status[item] === 'e' ? -1 : took));
  const sortedDurations = Float64Array.from(times.filter((took) => took >= 0)).sort();
  const quantile = (fraction: number): number =>
    sortedDurations[
      Math.min(sortedDurations.length - 1, Math.floor(sortedDurations.length * fraction))
    ] ?? 0;
  const boundaries = boundariesOf(quantile(0), quantile(1));
  const bins = boundaries
    .slice(1)
    .map((toMs, place) => ({ fromMs: boundaries[place] ?? 0, toMs, count: 0 }));
  let binIndex = 0;
  for (const took of sortedDurations) {
    while (took >= (bins[binIndex]?.toMs ?? Infinity)) binIndex += 1;
    const bin = bins[binIndex];
    if (bin !== undefined) bin.count += 1;
  }
  const sum = sortedDurations.reduce((total, took) => total + took, 0);
  const slowThresholdMs = sortedDurations.at(-SLOWEST_SHOWN) ?? 0;
  const slowest = times
    .flatMap((took, item) => (took >= slowThresholdMs ? [{ took, item }] : []))
    .sort((a, b) => b.took - a.took);
  return {
    count: sortedDurations.length,
    meanMs: sortedDurations.length === 0 ? 0 : sum / sortedDurations.length,
    medianMs: quantile(0.5),
    p90Ms: quantile(0.9),
    p99Ms: quantile(0.99),
    bins,
    slowest: slowest.slice(0, SLOWEST_SHOWN).map(({ item }) => item),
  };
};
