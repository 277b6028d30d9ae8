/** Finds the clients that have become slow, from the delays that root has measured in its proofs. */
import type { ProofDelays } from '../../../base/records/generated/proof-delays.ts';

export type MeasuredDelays = Pick<ProofDelays, 'renewalDeadlineMs' | 'pollMs' | 'delays'>;

export interface SlowClient {
  /** The rank of the master that represents it. */
  readonly rank: number;
  /** Its delay in the last proof in which it had to read. */
  readonly ms: number;
  /** The last of its earlier delays that was not slow, or null. */
  readonly beforeMs: number | null;
}

export interface SlowClients {
  /** Slowest first. */
  readonly clients: readonly SlowClient[];
  /** True if no client but root's is quick. Root, which measures, may then be the slow one. */
  readonly areAll: boolean;
  readonly deadlineMs: number;
}

/**
 * A client is slow if its delay exceeds this many sleeps between polls. Polling alone explains up to
 * three: one of the reader, and two of root. By default a sleep is a hundredth of a renewal's
 * deadline, so its nine exchanges miss the deadline at about eleven sleeps each.
 */
const SLOW_SLEEPS = 4;
const SLOW_MS_MIN = 250;

/** `proofs` are those of one view, newest first. Null if no client is slow. */
export const slowClientsOf = (proofs: readonly MeasuredDelays[]): SlowClients | null => {
  const { renewalDeadlineMs: deadlineMs = 0, pollMs = 0 } = proofs[0] ?? {};
  const slowMs = Math.max(SLOW_MS_MIN, SLOW_SLEEPS * pollMs);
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
