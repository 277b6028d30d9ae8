/**
 * Whether a member may contribute to the next round, as a pure state machine [P-290 to P-294].
 *
 *   from            event       to          cause
 *   ready           failed      unreported  an operation has failed on this member alone
 *   ready           diverged    unreported  a recovery shows that only some members got a result
 *   any             reported    broken      this member reports its fault, or root replies with one
 *   any             recovered   ready       this member learns the outcome of a recovery
 *
 * Only a member that is `ready` contributes. In the other states each collective is rejected with the
 * fault, which `failed` keeps and `diverged` replaces. A new root learns the fault only in `broken`.
 * A round that fails because the members have changed is no event, since it fails for every survivor.
 */
import type { Fault } from './round-keeper.ts';

export type CollectiveState =
  | { readonly stage: 'ready'; readonly fault: null }
  | { readonly stage: 'unreported' | 'broken'; readonly fault: Fault };

export type CollectiveEvent =
  | { readonly type: 'failed' | 'diverged' | 'reported'; readonly fault: Fault }
  | { readonly type: 'recovered' };

export const READY: CollectiveState = { stage: 'ready', fault: null };

export const nextState = (state: CollectiveState, event: CollectiveEvent): CollectiveState => {
  if (event.type === 'recovered') return READY;
  const { type, fault } = event;
  if (type === 'reported') return { stage: 'broken', fault };
  if (state.stage === 'ready') return { stage: 'unreported', fault };
  return type === 'diverged' ? { stage: state.stage, fault } : state;
};
