/**
 * The version history of a simulated file's content or directory entry. The server holds the newest
 * version, and each client sees the newest version that has become visible to it.
 *
 * A client's view never moves backwards, and each version is visible to all clients after its
 * delay. Superseded versions are dropped, except for a few that are needed to simulate torn reads.
 */
export interface Version<T> {
  readonly value: T;
  readonly atMs: number;
  /** The client that wrote this version. */
  readonly writer: number;
  /**
   * For each client that sees this version late, the virtual time at which it becomes visible. All
   * other clients see it from `atMs`.
   */
  lateUntilMs: Map<number, number> | null;
  /** Whether this version survives a crash of its writer. */
  durable: boolean;
  /** Whether another client has seen this version. If so, it also survives a crash. */
  observed: boolean;
}

export const isSeenByAll = ({ lateUntilMs }: Version<unknown>, nowMs: number): boolean =>
  lateUntilMs === null || Math.max(...lateUntilMs.values()) <= nowMs;

/** How many versions that no client needs any more are kept for simulating torn reads. */
const SUPERSEDED_RETAINED = 2;
/** The maximum number of versions that are kept only because a crash could revert to them. */
const UNSYNCED_RETAINED = 64;

export class VersionHistory<T> {
  private versions: Version<T>[];

  constructor(first: Version<T>) {
    this.versions = [first];
  }

  push(version: Version<T>): void {
    this.versions.push(version);
    this.dropOldVersions(version.atMs);
  }

  get latest(): Version<T> {
    return this.versions[this.versions.length - 1] as Version<T>;
  }

  /**
   * Returns the index of the newest version that the client can see, or -1. Unless the client wrote
   * that version, it is marked as `observed`.
   */
  viewIndex(client: number, nowMs: number): number {
    for (let index = this.versions.length - 1; index >= 0; index -= 1) {
      const version = this.versions[index] as Version<T>;
      if ((version.lateUntilMs?.get(client) ?? version.atMs) <= nowMs) {
        if (client !== version.writer) version.observed = true;
        return index;
      }
    }
    return -1;
  }

  view(client: number, nowMs: number): Version<T> | null {
    return this.at(this.viewIndex(client, nowMs));
  }

  at(index: number): Version<T> | null {
    return this.versions[index] ?? null;
  }

  get count(): number {
    return this.versions.length;
  }

  /** Makes the newest version visible to a client that has asked the server directly. */
  reveal(client: number): void {
    this.latest.lateUntilMs?.delete(client);
  }

  makeDurable(): void {
    for (const version of this.versions) version.durable = true;
  }

  /**
   * Handles a crash of `client`. Its newest versions that are neither synced nor observed are at
   * risk: `choose` returns how many of them survive. Returns the dropped versions, oldest first.
   */
  dropUnsynced(client: number, choose: (candidates: number) => number): Version<T>[] {
    let firstAtRisk = this.versions.length;
    while (firstAtRisk > 1) {
      const version = this.versions[firstAtRisk - 1] as Version<T>;
      if (version.writer !== client || version.durable || version.observed) break;
      firstAtRisk -= 1;
    }
    const candidates = this.versions.length - firstAtRisk;
    if (candidates === 0) return [];
    return this.versions.splice(firstAtRisk + choose(candidates));
  }

  private dropOldVersions(nowMs: number): void {
    const oldestNeeded = Math.min(
      this.versions.findLastIndex((version) => isSeenByAll(version, nowMs)),
      // Also keep the versions that a crash can revert to: the last one that is sure to survive,
      // and all later ones. Their number is capped, as if the kernel had written the older ones to
      // disk in the background.
      Math.max(
        this.versions.findLastIndex((version) => version.durable || version.observed),
        this.versions.length - UNSYNCED_RETAINED,
      ),
    );
    const first = Math.max(0, oldestNeeded - SUPERSEDED_RETAINED);
    if (first > 0) this.versions.splice(0, first);
  }
}
