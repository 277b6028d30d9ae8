/**
 * The interface for running AFL++ alongside an exploration: the shared sync directory, and this
 * host's fuzzers.
 */
import type { CoverageEntry, KeptInput } from '../records/exploration/entry.ts';
import type { View } from '../records/record-kinds.ts';
import type { LocalFile } from './children.ts';
import type { Clock } from './clock.ts';

/** The services that a master provides to its AFL++ integration. */
export interface HybridContext {
  readonly epoch: string;
  readonly incarnation: string;
  readonly clock: Clock;
  readonly hasValidProof: () => boolean;
  /** True if this master has missed its heartbeats for so long that it may have been dropped. */
  readonly isSilent: () => boolean;
  /** True while a user has paused the job. */
  readonly isPaused: () => boolean;
  /**
   * The entries that this master has read from the coverage log (the shared record of kept inputs),
   * starting at number `first`.
   */
  readonly entries: (first: number) => AsyncIterable<CoverageEntry>;
  /** The path of a corpus input, or null if its file is not yet visible on this host. */
  readonly pathOf: (input: KeptInput) => Promise<string | null>;
  /**
   * Submits files to be evaluated like the children of an execution. Resolves to true once those
   * added to the corpus are durable, or to false if the files must be offered again later. A
   * stopping master accepts only the offer marked `isLast`, and waits for it.
   */
  readonly offer: (files: readonly LocalFile[], isLast: boolean) => Promise<boolean>;
  readonly warn: (text: string) => void;
  readonly fatal: (error: unknown) => void;
}

export interface HybridPort {
  /** Call this in each view, after the lock is proved. */
  enterView(view: View): void;
  /**
   * Stops this master's fuzzers permanently, and submits their remaining crashes through
   * `HybridContext.offer`. Never rejects.
   */
  stop(): Promise<void>;
}
