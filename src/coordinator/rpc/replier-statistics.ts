/** A replier's counters and sizes, for diagnostics and for tests of its limits. */
import type { ReplierCounters } from './rules/replier/state.ts';
import type { ReplierLife } from './replier-life.ts';
import type { Inbox } from './inbox.ts';
import type { Publisher } from './publisher.ts';

export interface ReplierStatistics {
  /** 0 while the journal is being reopened. */
  readonly life: number;
  readonly counters: ReplierCounters | null;
  readonly clients: number;
  readonly sessions: number;
  /** Total size of the reply cache. */
  readonly cachedBytes: number;
  readonly pendingEffects: number;
  readonly replies: number;
  readonly refusals: number;
  /** How many times an answer's name was already taken by other content. */
  readonly conflicts: number;
  readonly setAside: number;
  readonly commits: number;
  readonly snapshots: number;
  /** How many times the journal failed and was reopened. */
  readonly reopened: number;
}

export const statisticsOf = (
  life: ReplierLife | null,
  publisher: Publisher,
  inbox: Inbox,
  reopened: number,
): ReplierStatistics => {
  const table = life?.state.table;
  return {
    life: table?.life ?? 0,
    counters: life === null ? null : { ...life.state.counters },
    clients: table?.clients.size ?? 0,
    sessions: table?.sessions.size ?? 0,
    cachedBytes: table?.cachedBytes ?? 0,
    pendingEffects: table?.pending.size ?? 0,
    replies: publisher.count('reply'),
    refusals: publisher.count('refusal'),
    conflicts: publisher.conflicts,
    setAside: inbox.noise,
    commits: life?.lines ?? 0,
    snapshots: life?.snapshots ?? 0,
    reopened,
  };
};
