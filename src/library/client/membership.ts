/**
 * Holds a member's rank and group, and tracks the view in which the program last read them [P-300].
 * A program divides its work according to the values that it read, so its first collective must not
 * include a member that joined later.
 */
export interface Ranks {
  readonly view: number;
  readonly rank: number;
  readonly size: number;
  readonly members: readonly string[];
}

export class ObservedMembership {
  /** For internal use. Reading this field does not affect `seenView`. */
  current: Ranks = { view: 0, rank: 0, size: 1, members: [] };
  private viewOfRank: number | null = null;
  private viewOfMembers: number | null = null;

  /**
   * The view in which the program last read `size` or `members`. If it has read neither, the view
   * in which it last read `rank`, or else the current view. `rank` has lower priority because
   * reading it does not reveal that new members have joined.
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
