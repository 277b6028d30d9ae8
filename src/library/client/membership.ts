/**
 * Holds a member's rank and the list of members, and records which view was current when the
 * program last read them [P-300]. A program divides its work according to the values that it read.
 * If it read a size of 3 and a fourth member then joined, its first collective must not silently
 * include that member.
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
  private viewAtRankRead: number | null = null;
  private viewAtMembersRead: number | null = null;

  /**
   * The view on which the program's knowledge of the group is based. This is the view in which it
   * last read `size` or `members`. If it has read neither, it is the view in which it last read
   * `rank`, or else the current view. `rank` is only a fallback, because reading it does not reveal
   * that new members have joined.
   */
  get seenView(): number {
    return this.viewAtMembersRead ?? this.viewAtRankRead ?? this.current.view;
  }

  readRank(): number {
    this.viewAtRankRead = this.current.view;
    return this.current.rank;
  }

  readMembers(): Ranks {
    this.viewAtMembersRead = this.current.view;
    return this.current;
  }

  /** Overrides fields of the current membership, until the agent reports new ranks. */
  assign(fields: Partial<Ranks>): void {
    this.current = { ...this.current, ...fields };
  }
}
