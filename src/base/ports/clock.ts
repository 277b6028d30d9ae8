/** All protocol time is monotonic and local. The wall clock is for display only. */
export interface Clock {
  /** Monotonic milliseconds since an arbitrary origin of this process. */
  now(): number;
  /** Unix milliseconds. Never used for ordering, and never compared across hosts. */
  wall(): number;
  /** Resolves after `ms` (at once when <= 0) or when aborted; never rejects. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}
