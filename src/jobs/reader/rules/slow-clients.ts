/**
 * Finds the file system clients that have become slow, from the read delays that the root master
 * measures during lock proofs.
 */
import type { ProofDelays } from '../../../base/records/generated/proof-delays.ts';

export type MeasuredDelays = Pick<ProofDelays, 'renewalDeadlineMs' | 'pollMs' | 'delays'>;

export interface SlowClient {
  /** The rank of the master whose delay was measured for this client. */
  readonly rank: number;
  /** Its most recently measured delay. */
  readonly ms: number;
  /** Its most recent delay from before it became slow, or null. */
  readonly beforeMs: number | null;
}

export interface SlowClients {
  /** Slowest first. */
  readonly clients: readonly SlowClient[];
  /**
   * True if every client other than the root master's is slow. The root master takes the
   * measurements, so it may be the real cause.
   */
  readonly areAll: boolean;
  readonly deadlineMs: number;
}

/**
 * A client is slow if its delay reaches this many polling intervals. The value lies between two
 * bounds:
 *
 * - A healthy client can show a delay of up to three intervals from polling alone: one on the
 *   client and two on the root master.
 * - The warning must come before renewals of the proof time out. By default, a renewal has 100
 *   intervals for nine message exchanges, so it times out at a delay of about eleven.
 */
const SLOW_POLL_INTERVALS = 4;
const SLOW_MS_MIN = 250;

/** `proofs` are those of one view, newest first. Null if no client is slow. */
export const slowClientsOf = (proofs: readonly MeasuredDelays[]): SlowClients | null => {
  const { renewalDeadlineMs: deadlineMs = 0, pollMs = 0 } = proofs[0] ?? {};
  const slowMs = Math.max(SLOW_MS_MIN, SLOW_POLL_INTERVALS * pollMs);
  const byReader = new Map<number, number[]>();
  for (const { reader, ms } of proofs.flatMap(({ delays }) => delays))
    byReader.set(reader, [...(byReader.get(reader) ?? []), ms]);
  const all = [...byReader].map(([rank, [ms = 0, ...earlier]]) => ({
    rank,
    ms,
    beforeMs: earlier.find((each) => each < slowMs) ?? null,
  }));
  const clients = all.filter(({ ms }) => ms >= slowMs).toSorted((a, b) => b.ms - a.ms);
  if (clients.length === 0) return null;
  return { clients, areAll: all.every(({ rank, ms }) => rank === 0 || ms >= slowMs), deadlineMs };
};
