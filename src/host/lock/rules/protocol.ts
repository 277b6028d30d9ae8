/**
 * The rules of the lock (docs/internals/lock.md). Each change of state is one rename from the old
 * name to the new one. No name is used twice, so a rename succeeds only from the current state.
 */
import type { Free, Held, Holder, State } from './names.ts';

const HEARTBEAT_MS_MAX = 2_000;
/** Recording less would let impatient waiters change the name faster than its holder can find it. */
const RECORDED_SILENCE_MS_MIN = 500;

export const heartbeatMs = (ttlMs: number): number =>
  Math.min(HEARTBEAT_MS_MAX, Math.floor(ttlMs / 4));

/** The time without a heartbeat after which the next one is late. */
export const overdueMs = (ttlMs: number): number => 1.5 * heartbeatMs(ttlMs);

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

/** What a waiter has seen. */
export interface Watch {
  readonly state: State;
  /** The time without a heartbeat, including what earlier waiters have recorded. */
  readonly silentMs: number;
  /** Whether the last listing showed a new heartbeat or a new holder. */
  readonly hasMoved: boolean;
}

/**
 * Adds a listing to what a waiter has seen. `elapsedMs` is the time since its previous listing, or
 * 0 after an error. A long gap counts as one heartbeat, because the directory may have been
 * unreachable for the holder too.
 */
export const observe = (watch: Watch | null, state: State, elapsedMs: number): Watch => {
  if (state.kind === 'free') return { state, silentMs: 0, hasMoved: false };
  const before = watch?.state;
  const isSame =
    before?.kind === 'held' && isHeldBy(before, state.holder) && before.beat === state.beat;
  if (watch === null || !isSame)
    return { state, silentMs: state.silentMs, hasMoved: watch !== null };
  const silentMs = watch.silentMs + Math.min(elapsedMs, heartbeatMs(state.holder.ttlMs));
  return { state, silentMs: Math.max(silentMs, state.silentMs), hasMoved: false };
};

/** What the waiter's own kernel knows about the holder's process. */
export type ProcessStatus = 'running' | 'dead' | 'unknown';

/** `busy` means that the holder is known to be alive, which ends a single try. */
export type Decision = 'claim' | 'busy' | 'wait';

export const decide = (watch: Watch, waiter: Holder, status: ProcessStatus): Decision => {
  const { state, silentMs, hasMoved } = watch;
  if (state.kind === 'free' || isHeldBy(state, waiter)) return 'claim';
  if (status === 'dead' && state.holder.scope === 'process') return 'claim';
  if (silentMs >= state.holder.ttlMs) return 'claim';
  return hasMoved || status === 'running' ? 'busy' : 'wait';
};

/** Whether a heartbeat is late. The waiter must then show that it can write to the directory. */
export const isOverdue = ({ state, silentMs }: Watch): boolean =>
  state.kind === 'held' && silentMs >= overdueMs(state.holder.ttlMs);

/**
 * The state in which a waiter that gives up passes on the silence that it has seen, or null if that
 * is too little. Without this, deadlines shorter than the TTL would never recover a dead host's lock.
 */
export const recordSilence = ({ state, silentMs }: Watch): Held | null =>
  state.kind === 'held' && silentMs - state.silentMs >= RECORDED_SILENCE_MS_MIN
    ? { ...state, silentMs: Math.floor(silentMs) }
    : null;
