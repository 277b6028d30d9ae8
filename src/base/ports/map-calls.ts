/**
 * The types with which a master serves a program's `map`: each function call is added as an item,
 * and its outcome is read back.
 */

export interface MapCall {
  /** The item's key (base/records/items/map-call.ts). */
  readonly item: string;
  readonly name: string;
  /** The call's argument, shortened for display. */
  readonly shown: string;
}

/** How a call ended. */
export interface MapOutcome {
  /** The call's position in the map's list of calls. */
  readonly index: number;
  readonly stdout: string;
  /** The file that a finished call produced, with its path on this host. */
  readonly file?: { readonly path: string; readonly sha256: string };
  /** Present if the call has failed permanently. */
  readonly failure?: { readonly reason: string; readonly stderr: string };
}

/** Delivers the outcomes of a map's calls as they finish. */
export interface FollowedMap {
  /**
   * How many calls already had a result when the map started. Always 0 on a master that created the
   * job.
   */
  readonly reused: number;
  /**
   * Waits for more outcomes. Each is delivered once, in any order. Resolves to an empty list after
   * an abort. Calls to this method must not overlap.
   */
  next(signal: AbortSignal): Promise<MapOutcome[]>;
}
