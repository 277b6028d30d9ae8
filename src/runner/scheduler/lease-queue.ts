/**
 * The queue of leases that this master has claimed but not yet assigned to a worker, in the order
 * in which they will start.
 */
import type { Lease } from '../ledger/ledger.ts';
import { inStartOrder } from '../ledger/rules/order.ts';
import type { WorkContext } from './context.ts';

const isRetry = ({ attempts }: Lease): boolean => attempts > 1;

export class LeaseQueue {
  private readonly context: WorkContext;
  private queue: Lease[] = [];
  /**
   * Leases that a worker returned unstarted, and whose staging directory for {out} already exists.
   */
  private readonly staged = new WeakSet<Lease>();

  constructor(context: WorkContext) {
    this.context = context;
  }

  get length(): number {
    return this.queue.length;
  }

  get leases(): readonly Lease[] {
    return this.queue;
  }

  get retryCount(): number {
    return this.queue.filter(isRetry).length;
  }

  /**
   * Puts leases in start order. With `--max-failures`, retries go first, because an item counts
   * towards that limit only after its last attempt.
   */
  private sorted(leases: readonly Lease[]): Lease[] {
    if (this.context.options.maxFailures === undefined) return inStartOrder(leases);
    return [...leases.filter(isRetry), ...inStartOrder(leases.filter((lease) => !isRetry(lease)))];
  }

  add(leases: readonly Lease[]): void {
    this.queue = this.sorted([...this.queue, ...leases]);
  }

  /**
   * Puts a lease back at the front, after it left the queue to wait for its input to become
   * visible.
   */
  addFirst(lease: Lease): void {
    this.queue.unshift(lease);
  }

  /** Adds a lease that a worker has returned unstarted. */
  addReturned(lease: Lease): void {
    if (this.context.workload.stagesOut) this.staged.add(lease);
    this.queue = this.sorted([lease, ...this.queue]);
  }

  take(): Lease | undefined {
    return this.queue.shift();
  }

  /** Releases the last `count` leases. */
  async releaseLast(count: number): Promise<void> {
    await this.release(this.queue.splice(Math.max(0, this.queue.length - count)));
  }

  releaseAll(): Promise<void> {
    return this.releaseLast(this.queue.length);
  }

  /**
   * Releases unstarted leases that are no longer in the queue, and removes any staging directories
   * created for them.
   */
  async release(leases: readonly Lease[]): Promise<void> {
    const { ledger, corpus } = this.context;
    await Promise.all(leases.map((lease) => ledger.releaseUnstarted(lease)));
    for (const lease of leases)
      if (this.staged.delete(lease)) await corpus.discard(lease.item, lease.token);
  }
}
