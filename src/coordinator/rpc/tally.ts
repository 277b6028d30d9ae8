/** Counts the retries of all calls of one master, across its views, requesters and repliers. */
import type { Replier } from './replier.ts';
import { REPLIER_SETTINGS } from './replier-options.ts';

/** What a master's calls have cost so far. */
export interface CallCounters {
  /** How often a call was resent because no reply arrived. */
  readonly resent: number;
  /** How often the cached reply of a call was sent again, because its requester still asked for it. */
  readonly replayed: number;
  /** The size of the cached replies now. */
  readonly cachedBytes: number;
  /** The size at which every slot holds the largest reply that is cached. */
  readonly cachedBytesMax: number;
}

export class CallTally {
  private resent = 0;
  private replayed = 0;
  private readonly repliers = new Set<Replier>();

  readonly onResent = (count: number): void => void (this.resent += count);
  readonly onReplayed = (): void => void (this.replayed += 1);

  /** Runs a replier, whose cache counts until it ends. */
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
      // A replier starts only with its first call.
      cachedBytesMax: Math.max(1, repliers.size) * slotBudget * cachedReplyBytesMax,
    };
  }
}
