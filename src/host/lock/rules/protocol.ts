/**
 * The rules of the lock (docs/internals/lock.md). Each change of state is one rename from the old
 * name to the new one. No name is used twice, so a rename succeeds only from the current state.
 */
import { type Free, type Held, type Holder, type State } from './names.ts';
import {
  LOCK_BEATS_PER_TTL,
  LOCK_HEARTBEAT_MS_MAX,
  LOCK_OVERDUE_BEATS,
  LOCK_RECORDED_SILENCE_MS_MIN,
  LOCK_TTL_MS,
  RECONNECT_MS_MAX,
} from '../../../base/records/timing.ts';

export const heartbeatMs = (ttlMs: number): number =>
  Math.min(LOCK_HEARTBEAT_MS_MAX, Math.floor(ttlMs / LOCK_BEATS_PER_TTL));

/** The time without a heartbeat after which the next one is late. */
export const overdueMs = (ttlMs: number): number => LOCK_OVERDUE_BEATS * heartbeatMs(ttlMs);

/** The state from which a new lock is claimed. Its token lets tokens rise across a deletion. */
export const initialState = (wallMs: number): Free => ({
  kind: 'free',
  token: Math.max(0, Math.floor(wallMs)),
  releaser: '',
});

export const isHeldBy = (state: State | null, { nonce }: Pick<Holder, 'nonce'>): boolean =>
  state?.kind === 'held' && state.holder.nonce === nonce;

export const heartbeat = (held: Held): Held => ({ ...held, beat: held.beat + 1, silentMs: 0 });

/** A waiter finds its own name if an earlier claim reported an error although it succeeded. */
export const claim = (state: State, holder: Holder): Held =>
  state.kind === 'held' && isHeldBy(state, holder)
    ? heartbeat(state)
    : {
        kind: 'held',
        token: state.token + 1,
        releaser: state.releaser,
        beat: 0,
        silentMs: 0,
        holder,
      };

/** The holder's own release, which leaves its nonce as a receipt. */
export const release = ({ token, holder }: Held): Free => ({
  kind: 'free',
  token,
  releaser: holder.nonce,
});

/** A release on behalf of a holder that is gone. It leaves no receipt. */
export const abandon = ({ token, releaser }: Held): Free => ({ kind: 'free', token, releaser });

/**
 * Why a holder's rename found no file, according to a later listing.
 *
 * - `renamed`: it still holds the lock, under the listed name.
 * - `stale`: the listing is older than what the holder knows.
 * - `released`: its own release succeeded, and only the reply was lost.
 * - `deleted`, `taken`: it has lost the lock, or cannot prove otherwise.
 */
export type Miss = 'renamed' | 'stale' | 'released' | 'deleted' | 'taken';

export const explainMiss = (held: Held, listed: State | null): Miss => {
  if (listed === null) return 'deleted';
  if (listed.releaser === held.holder.nonce) return 'released';
  if (listed.kind === 'free' || !isHeldBy(listed, held.holder))
    return listed.token < held.token ? 'stale' : 'taken';
  return (listed.beat - held.beat || listed.silentMs - held.silentMs) > 0 ? 'renamed' : 'stale';
};

/** The listed state that continues a holder's own, or else the newest. */
export const successorOf = (held: Held, states: readonly State[]): State | null =>
  states.findLast((state) => ['renamed', 'released'].includes(explainMiss(held, state))) ??
  states.at(-1) ??
  null;

/** What a waiter has seen. */
export interface Watch {
  /** The oldest listed state. */
  readonly state: State;
  /** Whether no other state was listed. */
  readonly isAlone: boolean;
  /** The time without a heartbeat, including what earlier waiters have recorded. */
  readonly silentMs: number;
  /** How much longer the silence may have lasted, while this waiter was absent or unanswered. */
  readonly unseenMs: number;
  /** Whether the last listing showed a new heartbeat or a new holder. */
  readonly hasMoved: boolean;
}

/**
 * Adds a listing to what a waiter has seen. `elapsedMs` is the time since its previous listing. A
 * long gap counts as one heartbeat, and one with a failed call as nothing, because the directory may
 * have been unreachable for the holder too.
 */
export const observe = (
  watch: Watch | null,
  states: readonly State[],
  elapsedMs: number,
  hasFailed = false,
): Watch | null => {
  const [state] = states;
  if (state === undefined) return null;
  const listed = { state, isAlone: states.length === 1, hasMoved: false };
  if (state.kind === 'free') return { ...listed, silentMs: 0, unseenMs: 0 };
  if (watch === null) return { ...listed, silentMs: state.silentMs, unseenMs: Infinity };
  const before = watch.state;
  if (before.kind === 'free' || !isHeldBy(before, state.holder) || before.beat !== state.beat) {
    // The removal of an older state is no sign of life, and tells nothing about the next one.
    const unseenMs = watch.isAlone ? elapsedMs : Infinity;
    const hasMoved = watch.isAlone || isHeldBy(before, state.holder);
    return { ...listed, silentMs: state.silentMs, unseenMs, hasMoved };
  }
  const countedMs = hasFailed ? 0 : Math.min(elapsedMs, heartbeatMs(state.holder.ttlMs));
  const silentMs = Math.max(watch.silentMs + countedMs, state.silentMs);
  return { ...listed, silentMs, unseenMs: watch.unseenMs + elapsedMs - countedMs };
};

/**
 * Bounds a silence whose beginning the waiter missed, given the age of the state's name on the
 * server. A name with recorded silence is younger than the last heartbeat, and so gives no bound.
 */
export const date = (watch: Watch, ageMs: number): Watch =>
  watch.unseenMs === Infinity && watch.state.kind === 'held' && watch.state.silentMs === 0
    ? { ...watch, unseenMs: Math.max(0, ageMs - watch.silentMs) }
    : watch;

/**
 * The silence after which a holder loses the lock. The part that no waiter saw may have been an
 * outage, and a client that backs off can take as long again to reconnect.
 */
export const silenceLimitMs = ({ unseenMs }: Watch, ttlMs: number, isLocal: boolean): number =>
  isLocal || ttlMs < LOCK_TTL_MS.fallback
    ? ttlMs
    : Math.max(ttlMs, Math.min(unseenMs, RECONNECT_MS_MAX));

/** What the waiter's own kernel knows about the holder's process. A suspended one is alive. */
export type ProcessStatus = 'alive' | 'dead' | 'unknown';

/**
 * - `remove`: the state could be claimed, but is not the only one. Claiming it would lower the
 *   token, and claiming a newer one first would let two waiters claim one each.
 * - `busy`: the holder is known to be alive, which ends a single try.
 */
export type Decision = 'claim' | 'remove' | 'busy' | 'wait';

export const decide = (
  watch: Watch,
  waiter: Holder,
  status: ProcessStatus,
  isLocal: boolean,
): Decision => {
  const { state, silentMs, hasMoved } = watch;
  const take = watch.isAlone ? 'claim' : 'remove';
  if (state.kind === 'free' || isHeldBy(state, waiter)) return take;
  if (status === 'alive') return 'busy';
  if (status === 'dead' && state.holder.scope === 'process') return take;
  if (silentMs >= silenceLimitMs(watch, state.holder.ttlMs, isLocal)) return take;
  return hasMoved ? 'busy' : 'wait';
};

/** Whether a heartbeat is late. The waiter must then show that it can write to the directory. */
export const isOverdue = ({ state, silentMs }: Watch): boolean =>
  state.kind === 'held' && silentMs >= overdueMs(state.holder.ttlMs);

/**
 * The state in which a waiter that gives up passes on the silence that it has seen, or null if that
 * is too little. Without this, deadlines shorter than the TTL would never recover a dead host's lock.
 */
export const recordSilence = ({ state, silentMs }: Watch): Held | null =>
  state.kind === 'held' && silentMs - state.silentMs >= LOCK_RECORDED_SILENCE_MS_MIN
    ? { ...state, silentMs: Math.floor(silentMs) }
    : null;
