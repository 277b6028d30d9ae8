/**
 * Tracks `recover` calls for point-to-point messaging: the last recovery that the program
 * completed, and the members that are blocked in the current one. A blocked member sends nothing,
 * so waiting for its message would deadlock.
 */
export class Recoveries {
  /**
   * The sequence number and members of the last recovery. The number is 0 before the first
   * recovery.
   */
  last: { readonly number: number; readonly members: readonly string[] } = {
    number: 0,
    members: [],
  };
  onChange = (): void => {};
  /** The ids of the members that root has reported as blocked in the current recovery. */
  private waiting: readonly string[] = [];
  /**
   * The sequence number of the last recovery that root completed. Lists of blocked members that
   * root sent before then are obsolete.
   */
  private lastOutcomeNumber = 0;
  /** How many `recover` requests of this member's program are pending. */
  private pendingOwnRequests = 0;

  /** Whether member `id` is blocked in a recovery that this member has not yet joined. */
  isAwaitedBy(id: string): boolean {
    return this.pendingOwnRequests === 0 && this.waiting.includes(id);
  }

  /**
   * Records root's notice that `members` are blocked in a recovery. `after` is the sequence number
   * of the last collective or recovery that root had completed when it sent the notice.
   */
  noteWaiting({ after, members }: { readonly after: number; readonly members: string[] }): void {
    if (after < this.lastOutcomeNumber) return;
    // Merge with the known list, because root's notifications may arrive out of order.
    this.waiting = [...new Set([...this.waiting, ...members])];
    this.onChange();
  }

  /** Records that root has completed the recovery with this number, so no member is blocked. */
  noteOutcome(number: number): void {
    this.lastOutcomeNumber = number;
    this.waiting = [];
  }

  /** Records that the program has received the result of this recovery. */
  complete(number: number, members: readonly string[]): void {
    this.last = { number, members };
    this.onChange();
  }

  /** Counts this member as recovering until `request` settles. */
  during<T>(request: Promise<T>): Promise<T> {
    this.pendingOwnRequests += 1;
    return request.finally(() => {
      this.pendingOwnRequests -= 1;
      this.onChange();
    });
  }
}
