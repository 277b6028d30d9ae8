/** Counts one master's RPC retransmissions and reply cache usage, across all its views. */
import type { Replier } from './replier.ts';
import { REPLIER_SETTINGS } from './replier-options.ts';

/** The retransmission counts and reply cache size of a master's calls. */
export interface CallCounters {
  /** How often a call was resent because no reply arrived. */
  readonly resent: number;
  /** How often a cached reply was sent again because the caller was still waiting for it. */
  readonly replayed: number;
  /** The size of the cached replies now. */
  readonly cachedBytes: number;
  /** The maximum size of the cache, reached if every slot holds the largest cacheable reply. */
  readonly cachedBytesMax: number;
}

export class CallTally {
  private resent = 0;
  private replayed = 0;
  private readonly repliers = new Set<Replier>();

  readonly onResent = (count: number): void => void (this.resent += count);
  readonly onReplayed = (): void => void (this.replayed += 1);

  /**
   * Runs a replier (the callee side of RPC), and includes its cache in the counters until it stops.
   */
  async run(replier: Replier, signal: AbortSignal): Promise<void> {
    this.repliers.add(replier);
    try {
      await replier.run(signal);
    } finally {
      this.repliers.delete(replier);
    }
  }

  get counters(): CallCounters {
    const { resent, replayed, repliers } = this;
    const { slotBudget, cachedReplyBytesMax } = REPLIER_SETTINGS;
    return {
      resent,
      replayed,
      cachedBytes: [...repliers].reduce((sum, each) => sum + each.statistics().cachedBytes, 0),
      // Count at least one replier, because none is started until the first call arrives.
      cachedBytesMax: Math.max(1, repliers.size) * slotBudget * cachedReplyBytesMax,
    };
  }
}
