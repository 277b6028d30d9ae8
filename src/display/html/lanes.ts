/**
 * Assigns executions to the lanes of the report's timeline, one lane per worker of each host.
 * Several masters on one host use the same worker numbers, and results do not identify the master,
 * so overlapping executions with the same worker number get separate lanes.
 */
import { compareNames } from '../../base/strings/name-order.ts';
import type { Span } from './figures.ts';

export interface HostLanes {
  readonly host: string;
  /** The executions of each worker, in order of time. */
  readonly lanes: readonly (readonly Span[])[];
}

/**
 * Executions may overlap by this much and still share a lane, because times are rounded to
 * milliseconds and the host's clock may be adjusted.
 */
const OVERLAP_MS = 20;

/** `spans` must be sorted by start. */
export const assignLanes = (hosts: readonly string[], spans: readonly Span[]): HostLanes[] => {
  const lanesByHost = hosts.map(() => new Map<number, Span[][]>());
  for (const span of spans) {
    const lanesByWorker = lanesByHost[span.host];
    const lanes = lanesByWorker?.get(span.worker) ?? [];
    const free = lanes.find((lane) => (lane.at(-1)?.end ?? 0) <= span.start + OVERLAP_MS);
    if (free !== undefined) free.push(span);
    else if (lanes.push([span]) === 1) lanesByWorker?.set(span.worker, lanes);
  }
  return lanesByHost
    .map((lanesByWorker, index) => ({
      host: hosts[index] ?? '',
      lanes: [...lanesByWorker].toSorted(([a], [b]) => a - b).flatMap(([, lanes]) => lanes),
    }))
    .filter(({ lanes }) => lanes.length > 0)
    .toSorted((a, b) => compareNames(a.host, b.host));
};
