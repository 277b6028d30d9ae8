/** A replier's counters and sizes, for diagnostics and for tests of its limits. */
import type { ReplierLife } from './replier-life.ts';
import type { Inbox } from './inbox.ts';
import type { Publisher } from './publisher.ts';

export interface ReplierStatistics {
  readonly clients: number;
  readonly sessions: number;
  /** Total size of the reply cache. */
  readonly cachedBytes: number;
  readonly replies: number;
  readonly refusals: number;
  /** How many times an answer's name was already taken by other content. */
  readonly conflicts: number;
  readonly setAside: number;
}

export const statisticsOf = (
  life: ReplierLife | null,
  publisher: Publisher,
  inbox: Inbox,
): ReplierStatistics => {
  const table = life?.state.table;
  return {
    clients: table?.clients.size ?? 0,
    sessions: table?.sessions.size ?? 0,
    cachedBytes: table?.cachedBytes ?? 0,
    replies: publisher.count('reply'),
    refusals: publisher.count('refusal'),
    conflicts: publisher.conflicts,
    setAside: inbox.noise,
  };
};
