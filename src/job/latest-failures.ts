/** The latest failures of a job without a live root, from the end of its ledger backwards. */
import { endingsBetween, type Ending } from '../ledger/endings.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import { FLAG } from '../ledger/rules/pack.ts';
import type { LedgerPorts } from '../ledger/types.ts';
import type { Overview } from '../records/record-kinds.ts';
import { displayFailure, displayHost } from '../work/work-status.ts';

type Ports = Pick<LedgerPorts, 'directory' | 'clock'>;

export type Failure = Pick<
  Overview['failures'][number],
  'host' | 'item' | 'name' | 'reason' | 'said' | 'agoMs'
>;

const FAILURES_MAX = 10;
/** The search begins with so many transactions, and then takes so many times more in each step. */
const FIRST_TRANSACTIONS = 64;
const GROWTH = 4;

/** A cancelled item has no ending, so a search for it would read the whole log. */
const countExpected = ({ items, selection }: ShardState): number => {
  const rows = items.packed.where(
    FLAG.failed,
    (pack, row) => pack.selection(row) >= selection && (pack.flags(row) & FLAG.cancelled) === 0,
  );
  let count = 0;
  for (const _ of rows) if (++count === FAILURES_MAX) break;
  return count;
};

const failureOf = (shard: ShardState, ending: Ending, nowMs: number): Failure | null => {
  const { item, token, result } = ending;
  const state = shard.failed.has(item) ? shard.items.get(item) : undefined;
  const { startedAt, durationMs, host = '' } = result;
  if (state?.grants !== token || startedAt === undefined) return null;
  const { reason = state.reason, last = '' } = ending;
  const shown = displayFailure({ item, name: state.name }, { reason, said: last });
  return { ...shown, host: displayHost(host), agoMs: Math.max(0, nowMs - startedAt - durationMs) };
};

const failuresIn = ({ directory }: Ports, shard: ShardState, nowMs: number): Failure[] => {
  const expected = countExpected(shard);
  const found = new Map<string, Failure>();
  let until = shard.number;
  for (let count = FIRST_TRANSACTIONS; until > 0 && found.size < expected; count *= GROWTH) {
    const after = Math.max(0, until - count);
    for (const ending of endingsBetween(directory, shard, { after, until, mentioning: [] })) {
      const failure = failureOf(shard, ending, nowMs);
      if (failure !== null) found.set(ending.item, failure);
    }
    until = after;
  }
  return [...found.values()];
};

/** Newest last. Omits items that failed because their masters died, since no command of theirs has ended. */
export const latestFailures = (ports: Ports, states: readonly ShardState[]): Failure[] => {
  const nowMs = ports.clock.wall();
  return states
    .flatMap((shard) => failuresIn(ports, shard, nowMs))
    .toSorted((a, b) => b.agoMs - a.agoMs)
    .slice(-FAILURES_MAX);
};
