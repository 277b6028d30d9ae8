/**
 * A member's rank and group, and the view in which its program has last read them [P-300]. A program
 * cuts its share by what it has read, so its first collective must not count a member that has joined since.
 */
export interface Ranks {
  readonly view: number;
  readonly rank: number;
  readonly size: number;
  readonly members: readonly string[];
}

export class Membership {
  /** Reading this does not count as a look of the program. */
  current: Ranks = { view: 0, rank: 0, size: 1, members: [] };
  private viewOfRank: number | null = null;
  private viewOfMembers: number | null = null;

  /**
   * A rank stays the same when members join, so reading it again shows a program nothing new. It counts
   * only while the program has read neither the size nor the members.
   */
  get seenView(): number {
    return this.viewOfMembers ?? this.viewOfRank ?? this.current.view;
  }

  readRank(): number {
    this.viewOfRank = this.current.view;
    return this.current.rank;
  }

  readMembers(): Ranks {
    this.viewOfMembers = this.current.view;
    return this.current;
  }

  assign(fields: Partial<Ranks>): void {
    this.current = { ...this.current, ...fields };
  }
}
