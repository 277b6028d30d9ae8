/**
 * What messages need to know of recoveries: which one the program has completed last, and which members
 * wait in one. A member that waits there sends nothing, so waiting for it would never end.
 */
export class Recoveries {
  /** The outcome's number and the members of the last recovery. The number is 0 before the first. */
  last: { readonly number: number; readonly members: readonly string[] } = {
    number: 0,
    members: [],
  };
  onChange = (): void => {};
  private waiting: readonly string[] = [];
  /**
   * The number of the last outcome. A notice that was sent before it belongs to a recovery that is over.
   */
  private overBelow = 0;
  private ownRequests = 0;

  /** Whether this member keeps the member `id` waiting in a recovery. */
  isAwaitedBy(id: string): boolean {
    return this.ownRequests === 0 && this.waiting.includes(id);
  }

  noteWaiting({ after, members }: { readonly after: number; readonly members: string[] }): void {
    if (after < this.overBelow) return;
    // Notices may overtake each other.
    this.waiting = [...new Set([...this.waiting, ...members])];
    this.onChange();
  }

  noteOutcome(number: number): void {
    this.overBelow = number;
    this.waiting = [];
  }

  /** The program goes on from this recovery. */
  complete(number: number, members: readonly string[]): void {
    this.last = { number, members };
    this.onChange();
  }

  /** Counts this member as recovering until `request` settles. */
  during<T>(request: Promise<T>): Promise<T> {
    this.ownRequests += 1;
    return request.finally(() => {
      this.ownRequests -= 1;
      this.onChange();
    });
  }
}
