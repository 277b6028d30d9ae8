/**
 * Tracks the status of one master's work for display. The master publishes the status in its
 * register (the state file that it rewrites on each heartbeat), and root merges it into the job
 * overview. Names and output are truncated to keep heartbeats small.
 */
import type { StatusReport } from '../ledger/rules/shard-owners.ts';
import { truncateToJsonBytes } from '../../base/strings/error-text.ts';
import type { Lease } from '../ledger/ledger.ts';
import type { Peers } from '../../coordinator/members/peers.ts';
import type { WorkContext } from './context.ts';

const ITEM_CHARACTERS = 12;
const NAME_BYTES_MAX = 48;
const REASON_BYTES_MAX = 40;
const OUTPUT_LINE_BYTES_MAX = 80;
const HOST_BYTES_MAX = 48;
const FAILURES_MAX = 2;
/** A worker counts as busy for this long between two commands. */
const BETWEEN_MS = 1_000;

type Item = Pick<Lease, 'item' | 'name'>;
type Failure = StatusReport['failures'][number];

/** A prefix of the item's ID, which `flockstep logs` accepts, and its name for display. */
const labelOf = ({ item, name }: Item): { readonly item: string; readonly name: string } => ({
  item: item.slice(0, ITEM_CHARACTERS),
  name: truncateToJsonBytes(name ?? '', NAME_BYTES_MAX, 'end'),
});

export const displayHost = (host: string): string =>
  truncateToJsonBytes(host, HOST_BYTES_MAX, 'beginning');

/** Shortens a failure for the status. `said` is the command's own error message. */
export const displayFailure = (
  item: Item,
  { reason, said }: { readonly reason: string; readonly said: string },
): Omit<Failure, 'number'> => ({
  ...labelOf(item),
  reason: truncateToJsonBytes(reason, REASON_BYTES_MAX, 'beginning'),
  said: truncateToJsonBytes(said, OUTPUT_LINE_BYTES_MAX, 'beginning'),
});

/**
 * The number of busy workers in the whole job: the root master's own count, `busy`, plus those that
 * its peers report. Returns null if any peer has not reported a count.
 */
export const totalBusyWorkers = (
  busy: number,
  peers: Pick<Peers, 'ranks' | 'frame'>,
): number | null => {
  const others = peers.ranks.map((rank) => peers.frame(rank)?.work?.shown?.busy ?? null);
  return others.reduce((sum, each) => (sum === null || each === null ? null : sum + each), busy);
};

export class WorkStatus {
  private readonly clock: WorkContext['clock'];
  private readonly workers: number;
  /** The start time of each assigned item, the oldest first. */
  private readonly running = new Map<Item, number>();
  /** When the last command of each worker ended. */
  private readonly endedAtMs = new Map<number, number>();
  private failures: readonly Failure[] = [];
  private failed = 0;

  constructor({ clock, pool }: Pick<WorkContext, 'clock' | 'pool'>) {
    this.clock = clock;
    this.workers = pool.size;
  }

  /**
   * Counts the workers that are running a command or are between two commands. A master usually
   * publishes its status just after a command has ended, so with quick items it would otherwise
   * always appear idle. `held` is the number of this master's leases.
   */
  busy(held: number): number {
    const sinceMs = this.clock.now() - BETWEEN_MS;
    const betweenCommands = [...this.endedAtMs.values()].filter(
      (endedMs) => endedMs > sinceMs,
    ).length;
    const { size } = this.running;
    return Math.min(size + betweenCommands, Math.max(size, held), this.workers);
  }

  noteStart(worker: number, item: Item): void {
    this.endedAtMs.delete(worker);
    this.running.set(item, this.clock.now());
  }

  ended(worker: number, item: Item): void {
    this.running.delete(item);
    this.endedAtMs.set(worker, this.clock.now());
  }

  noteFailure(item: Item, reason: string, said: string): void {
    this.failed += 1;
    const failure = { number: this.failed, ...displayFailure(item, { reason, said }) };
    this.failures = [...this.failures, failure].slice(-FAILURES_MAX);
  }

  /** `held` is the number of this master's leases. */
  report(held: number): StatusReport {
    const { workers } = this;
    const [oldest] = this.running;
    const report = { workers, busy: this.busy(held), held, failures: [...this.failures] };
    if (oldest === undefined) return report;
    const [item, beganMs] = oldest;
    const ranMs = Math.round(this.clock.now() - beganMs);
    return { ...report, slowest: { ...labelOf(item), ranMs } };
  }
}
