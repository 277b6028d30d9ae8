/**
 * A pure state machine that determines whether a member may contribute to the next collective
 * [P-290 to P-294]. A fault is a failure that blocks collectives until all members call `recover`.
 *
 *   from    event      to          cause
 *   ready   failed     unreported  an operation failed on this member only
 *   ready   diverged   unreported  a recovery showed that only some members got a result
 *   any     reported   broken      this member reported its fault, or root replied with one
 *   any     recovered  ready       this member received the outcome of a recovery
 *
 * Only a `ready` member contributes. In the other states, every collective is rejected with the
 * current fault. A further `failed` event leaves that fault unchanged, whereas `diverged` replaces
 * it. The fault is passed to a new root only in the `broken` state.
 *
 * A collective that fails because of a membership change causes no event, since it fails for every
 * surviving member.
 */
import type { Fault } from './round-coordinator.ts';

export type CollectiveState =
  | { readonly stage: 'ready'; readonly fault: null }
  | { readonly stage: 'unreported' | 'broken'; readonly fault: Fault };

export type CollectiveEvent =
  | { readonly type: 'failed' | 'diverged' | 'reported'; readonly fault: Fault }
  | { readonly type: 'recovered' };

export const READY: CollectiveState = { stage: 'ready', fault: null };

export const nextCollectiveState = (
  state: CollectiveState,
  event: CollectiveEvent,
): CollectiveState => {
  if (event.type === 'recovered') return READY;
  const { type, fault } = event;
  if (type === 'reported') return { stage: 'broken', fault };
  if (state.stage === 'ready') return { stage: 'unreported', fault };
  return type === 'diverged' ? { stage: state.stage, fault } : state;
};
