/** The leases that this master has claimed and that no worker has taken yet, in the order of start. */
import type { Lease } from '../ledger/ledger.ts';
import { inStartOrder } from '../ledger/rules/order.ts';
import type { WorkContext } from './context.ts';

const isRetry = ({ attempts }: Lease): boolean => attempts > 1;

export class LeaseQueue {
  private readonly context: WorkContext;
  private queue: Lease[] = [];
  /** Leases that a worker returned unstarted, after their {out} was made. */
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

  private sorted(leases: readonly Lease[]): Lease[] {
    if (this.context.options.maxFailures === undefined) return inStartOrder(leases);
    return [...leases.filter(isRetry), ...inStartOrder(leases.filter((lease) => !isRetry(lease)))];
  }

  add(leases: readonly Lease[]): void {
    this.queue = this.sorted([...this.queue, ...leases]);
  }

  /** Adds a lease that has had its turn and waited for its input. */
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

  /** Releases unstarted leases that have left the queue, and removes the stages of returned ones. */
  async release(leases: readonly Lease[]): Promise<void> {
    const { ledger, corpus } = this.context;
    await Promise.all(leases.map((lease) => ledger.releaseUnstarted(lease)));
    for (const lease of leases)
      if (this.staged.delete(lease)) await corpus.discard(lease.item, lease.token);
  }
}
