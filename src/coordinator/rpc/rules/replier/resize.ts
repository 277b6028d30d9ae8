/**
 * Adjusts how many slots (concurrent calls) an RPC session may use. A session has two limits: the
 * target, the highest slot that the caller is asked to use, and the enforced highest slot, above
 * which requests are refused.
 *
 * A session grows when it uses its highest slot. To shrink a session, the callee lowers the target,
 * and then either waits for the caller's acknowledgement or enforces the target. Each change has a
 * number, its `resizeGeneration`, so that a delayed reply cannot restore an older limit.
 *
 * A cached reply above the target is released here only after the caller has acknowledged the
 * newest generation and reported that it uses no higher slot. A slot's sequence id and request
 * digest last as long as the session.
 */
import { check } from '../../../../base/errors/assert.ts';
import { successor } from '../sequence.ts';
import { applyAndCollect, liveSession, type ReplierState, type RequestRun } from './state.ts';
import type { CallTableChange, SessionEntry, SessionRecord } from './table.ts';

/** A session grows by a fifth, and at least by one slot. */
const GROWTH_DIVISOR = 5;

const slotsInUse = (state: ReplierState, except: readonly string[] = []): number => {
  let sum = 0;
  for (const { record } of state.table.sessions.values())
    if (!except.includes(record.session))
      sum += Math.max(record.enforcedHighest, record.targetHighest) + 1;
  return sum;
};

/**
 * Discards the cached replies of all slots numbered higher than `above`. Slots in the state
 * `running` or `in-doubt` are left alone: their requests may have had external effects, and the
 * slot must keep recording that.
 */
const retireSlotsAbove = (
  { record: { session }, slots }: SessionEntry,
  above: number,
): CallTableChange[] =>
  slots.flatMap((record, slot): CallTableChange[] =>
    slot > above && (record.state === 'done' || record.state === 'uncached')
      ? [{ kind: 'slot', session, slot, record: { ...record, state: 'free', body: '' } }]
      : [],
  );

const withTarget = (record: SessionRecord, target: number): SessionRecord => ({
  ...record,
  targetHighest: target,
  // Growth takes effect at once. Shrinking waits for the acknowledgement.
  enforcedHighest: Math.max(record.enforcedHighest, target),
  resizeGeneration: successor(record.resizeGeneration),
});

/**
 * Computes how to resize a session after one of its requests has executed. If the request
 * acknowledges a new target, that target becomes the enforced limit. Otherwise, if the request used
 * the highest allowed slot, the session grows.
 */
export const resizeAfterRequest = (
  state: ReplierState,
  entry: SessionEntry,
  run: RequestRun,
): CallTableChange[] => {
  const { record } = entry;
  const acknowledgesLatestResize = run.acknowledgedGeneration === record.resizeGeneration;
  const awaitsAcknowledgement = record.acknowledgedGeneration !== record.resizeGeneration;
  if (acknowledgesLatestResize && awaitsAcknowledgement && run.highest <= record.targetHighest) {
    const { targetHighest: enforcedHighest, resizeGeneration: acknowledgedGeneration } = record;
    const acknowledged = { ...record, enforcedHighest, acknowledgedGeneration };
    return [{ kind: 'session', record: acknowledged }, ...retireSlotsAbove(entry, enforcedHighest)];
  }
  const usedHighestSlot =
    run.address?.slot === record.targetHighest && record.enforcedHighest === record.targetHighest;
  const ceiling = liveSession(state, record.session).growthCeiling;
  const wanted = Math.min(record.limits.slots - 1, ceiling) - record.targetHighest;
  if (!usedHighestSlot || wanted <= 0) return [];
  const room = state.rules.slotBudget - slotsInUse(state);
  const increment = Math.max(1, Math.floor((record.targetHighest + 1) / GROWTH_DIVISOR));
  const added = Math.min(wanted, room, increment);
  if (added <= 0) return [];
  return [{ kind: 'session', record: withTarget(record, record.targetHighest + added) }];
};

/** Sets the target highest slot, which the caller adopts once it sees it. Slot 0 always remains. */
export const setTarget = (
  state: ReplierState,
  session: string,
  target: number,
): readonly CallTableChange[] => {
  const record = state.table.sessions.get(session)?.record;
  if (record === undefined) return [];
  const bounded = Math.max(0, Math.min(Math.floor(target), record.limits.slots - 1));
  liveSession(state, session).growthCeiling = bounded;
  if (bounded === record.targetHighest) return [];
  return applyAndCollect(state, [{ kind: 'session', record: withTarget(record, bounded) }]);
};

/** Lowers the enforced highest slot to the target, for a caller that does not comply. */
export const enforce = (state: ReplierState, session: string): readonly CallTableChange[] => {
  const record = state.table.sessions.get(session)?.record;
  if (record === undefined || record.enforcedHighest === record.targetHighest) return [];
  const lowered = { ...record, enforcedHighest: record.targetHighest };
  return applyAndCollect(state, [{ kind: 'session', record: lowered }]);
};

/**
 * Decides how many slots a new session gets: as many as the budget shared by all sessions allows,
 * and at least one. If that is fewer than requested, lowers the targets of the sessions that exceed
 * an equal share. The sessions in `leaving` are about to end, and are not counted.
 */
export const grantSlots = (
  state: ReplierState,
  wanted: number,
  leaving: readonly string[],
): { readonly count: number; readonly changes: readonly CallTableChange[] } => {
  check(wanted >= 1, 'a session must allow at least one call at a time');
  const free = state.rules.slotBudget - slotsInUse(state, leaving);
  if (free >= wanted) return { count: wanted, changes: [] };
  const others = [...state.table.sessions.values()].filter(
    ({ record }) => !leaving.includes(record.session),
  );
  const share = Math.max(1, Math.floor(state.rules.slotBudget / (others.length + 1)));
  const changes = others.flatMap(({ record }): CallTableChange[] =>
    record.targetHighest + 1 > share
      ? [{ kind: 'session', record: withTarget(record, share - 1) }]
      : [],
  );
  // Grant only what is free now. The session can grow once the others have shrunk.
  return { count: Math.max(1, Math.min(wanted, free)), changes };
};
