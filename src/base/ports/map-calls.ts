/** What a master does for the maps of its program: adds their calls as items, and reads their ends. */

export interface MapCall {
  /** The item's key (base/records/items/map-call.ts). */
  readonly item: string;
  readonly name: string;
  /** The value, shortened for display. */
  readonly shown: string;
}

/** How a call ended. */
export interface MapOutcome {
  readonly index: number;
  readonly stdout: string;
  /** The file that a finished call has left, by its path on this host. */
  readonly file?: { readonly path: string; readonly sha256: string };
  /** Present if the call has failed for good. */
  readonly failure?: { readonly reason: string; readonly stderr: string };
}

export interface FollowedMap {
  /** How many calls had a result when the map began. 0 for a founder of the job. */
  readonly reused: number;
  /**
   * Waits for further outcomes, which come once each and in any order. Resolves to none after an
   * abort. Calls must not overlap.
   */
  next(signal: AbortSignal): Promise<MapOutcome[]>;
}
