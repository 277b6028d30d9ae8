/**
 * The most recent failures of a job, which the root master collects from the members' state files
 * for status displays. The list survives view changes, but a new root master starts with only the
 * failures still in those files.
 */
import type { StatusReport } from '../ledger/rules/shard-owners.ts';
import type { Overview } from '../../base/records/record-kinds.ts';

type Failure = Overview['failures'][number];

const FAILURES_MAX = 10;

export class LatestFailures {
  private recent: readonly (Omit<Failure, 'agoMs'> & { readonly atMs: number })[] = [];
  /**
   * The sequence number of the last failure collected from each member, by member ID (incarnation).
   * A member keeps reporting its latest failures, so this prevents duplicates.
   */
  private readonly lastNumbers = new Map<string, number>();

  collect(
    { incarnation, host }: { readonly incarnation: string; readonly host: string },
    failures: StatusReport['failures'],
    nowMs: number,
  ): void {
    const lastNumber = this.lastNumbers.get(incarnation) ?? 0;
    const fresh = failures.filter(({ number }) => number > lastNumber);
    if (fresh.length === 0) return;
    this.lastNumbers.set(incarnation, Math.max(...fresh.map(({ number }) => number)));
    const list = fresh.map(({ number: _, ...failure }) => ({ host, ...failure, atMs: nowMs }));
    this.recent = [...this.recent, ...list].slice(-FAILURES_MAX);
  }

  list(nowMs: number): Failure[] {
    return this.recent.map(({ atMs, ...failure }) => ({
      ...failure,
      agoMs: Math.round(nowMs - atMs),
    }));
  }
}
