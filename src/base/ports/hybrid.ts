/** AFL++ beside an exploration: the shared sync directory, and the fuzzers of this host. */
import type { CoverageEntry, KeptInput } from '../records/exploration/entry.ts';
import type { View } from '../records/record-kinds.ts';
import type { LocalFile } from './children.ts';
import type { Clock } from './clock.ts';

/** What a master gives to its AFL++ side. */
export interface HybridContext {
  readonly epoch: string;
  readonly incarnation: string;
  readonly clock: Clock;
  readonly hasValidProof: () => boolean;
  /** True if this master has missed its heartbeats for so long that it may have been dropped. */
  readonly isSilent: () => boolean;
  /** True while a user has paused the job. */
  readonly isPaused: () => boolean;
  /** The entries of the coverage log that this master knows, from number `first` on. */
  readonly entries: (first: number) => AsyncIterable<CoverageEntry>;
  /** Null if the kept file cannot be seen on this host yet. */
  readonly pathOf: (input: KeptInput) => Promise<string | null>;
  /**
   * Has files judged like the children of an execution. Resolves to true when those that were kept
   * are durable, and to false if they must be offered again later. Only the offer that `isLast` is
   * taken during a drain, which waits for it.
   */
  readonly offer: (files: readonly LocalFile[], isLast: boolean) => Promise<boolean>;
  readonly warn: (text: string) => void;
  readonly fatal: (error: unknown) => void;
}

export interface HybridPort {
  /** Call this in each proved view. */
  enterView(view: View): void;
  /** Ends this master's fuzzers for good, and offers their last crashes. Never rejects. */
  stop(): Promise<void>;
}
