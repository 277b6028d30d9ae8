/**
 * The lifecycle of a master as a pure state machine: each event yields the next state and a list of
 * effects.
 *
 *   from                         event        to
 *   opening                      proved       working
 *   opening, working             proof-lost   suspended, or failing if no other view can help
 *   opening, working, suspended  superseded   changing
 *   changing                     entered      opening
 *   suspended                    time         failing, once the deadline has passed
 *   any but failing              finished     finishing
 *   any                          failed       failing
 *
 * Guarantee: a result may be published only in `working`, or under the previous view's proof while
 * the next view opens. After the first proof, commands may start even while no proof is valid,
 * unless this master may have been evicted [P-174, P-175]. A stop request is never withdrawn, and
 * the first cause of a failure wins [P-80].
 *
 * A suspension is not guaranteed to end in a new view. If none arrives by the deadline, the master
 * fails.
 */
import { check } from '../../../base/errors/assert.ts';
import type { Frame } from '../../../base/records/record-kinds.ts';

export type LifecycleStage =
  /** The members prove the lock and open the job in the view. */
  | 'opening'
  | 'working'
  /** The proof of this view is no longer valid; results wait for the next view. */
  | 'suspended'
  /** A newer view includes this master, and messages from the old view are no longer valid. */
  | 'changing'
  /** No work is left for this master; the final statistics are exchanged. */
  | 'finishing'
  /** This master is shutting down after a failure. */
  | 'failing';

/**
 * The stop requests, from weakest to strongest. A stronger request replaces a weaker one.
 * - `leave`: this master finishes its running commands and exits; the job continues.
 * - `leave-now`: like `leave`, but the commands are killed.
 * - `drain`: all masters finish their running commands and exit.
 * - `now`: like `drain`, but the commands are killed.
 */
export const STOP_REQUESTS = ['none', 'leave', 'leave-now', 'drain', 'now'] as const;
export type StopRequest = (typeof STOP_REQUESTS)[number];

export interface LifecycleCause {
  readonly code: string;
  readonly message: string;
}

export interface LifecycleState {
  readonly stage: LifecycleStage;
  /** False if no further view can follow: with `--fail-fast` and no outage timeout [P-183]. */
  readonly mayChange: boolean;
  /**
   * True if the current view is the first of a run, rather than the result of a membership change.
   */
  readonly isFounded: boolean;
  readonly stopRequest: StopRequest;
  /** True once the master has worked in some view, and so may hold leases. */
  readonly hasWorked: boolean;
  /** True while items may be claimed and commands started. */
  readonly mayStart: boolean;
  /** True while results may be published, for as long as the last proved view's proof is valid. */
  readonly mayPublish: boolean;
  /** The cause of the suspension, and the deadline for the next view. */
  readonly suspension: { readonly cause: LifecycleCause; readonly untilMs: number } | null;
}

export type LifecycleEvent =
  /** The lock is proved and the job is open in the current view. */
  | { readonly kind: 'proved' }
  /**
   * The proof is no longer valid, although the lock has not failed: a member did not answer, the
   * proof expired or this master was stalled. `expectsViewChange` is true if a proof in a later
   * view could succeed, because a dead member may be evicted or the file server may recover. If
   * `cause` has the code E_EVICTED, this master may have lost its leases. `untilMs` is the deadline
   * for the next view.
   */
  | {
      readonly kind: 'proof-lost';
      readonly cause: LifecycleCause;
      readonly untilMs: number;
      readonly expectsViewChange: boolean;
    }
  /** A newer view that includes this master has been seen. */
  | { readonly kind: 'superseded' }
  /** This master has moved to that newer view. */
  | { readonly kind: 'entered' }
  /** Pauses any work that is still running from the previous view. */
  | { readonly kind: 'halted' }
  | { readonly kind: 'stop-requested'; readonly stopRequest: StopRequest }
  | { readonly kind: 'finished' }
  | { readonly kind: 'failed'; readonly cause: LifecycleCause }
  /** Reports the current time, so that a suspension can expire. */
  | { readonly kind: 'time'; readonly nowMs: number };

/** Effects are applied synchronously and in order. */
export type MasterEffect =
  /** Start or resume work. */
  | { readonly kind: 'work' }
  /** Start and publish nothing; running commands continue. */
  | { readonly kind: 'pause' }
  /** Start no new command, and release unstarted items. */
  | { readonly kind: 'drain' }
  /** Like `drain`, and also kill running commands. */
  | { readonly kind: 'kill' }
  | { readonly kind: 'fail'; readonly cause: LifecycleCause };

export interface MasterStep {
  readonly state: LifecycleState;
  readonly effects: readonly MasterEffect[];
}

export const initialState = (about: {
  mayChange: boolean;
  isFounded: boolean;
}): LifecycleState => ({
  ...about,
  stage: 'opening',
  stopRequest: 'none',
  hasWorked: false,
  mayStart: false,
  mayPublish: false,
  suspension: null,
});

const strengthOf = (stopRequest: StopRequest): number => STOP_REQUESTS.indexOf(stopRequest);

/** Returns the stop request if it applies to the whole job, and otherwise null. */
export const jobStopOf = ({
  stopRequest,
}: Pick<LifecycleState, 'stopRequest'>): 'drain' | 'now' | null =>
  stopRequest === 'drain' || stopRequest === 'now' ? stopRequest : null;

export const isLeaving = ({ stopRequest }: Pick<LifecycleState, 'stopRequest'>): boolean =>
  stopRequest === 'leave' || stopRequest === 'leave-now';

export const isExiting = ({ stage }: Pick<LifecycleState, 'stage'>): boolean =>
  stage === 'finishing' || stage === 'failing';

/** True if this master would lose leases by being evicted. */
export const holdsWork = (state: LifecycleState): boolean => state.hasWorked && !isExiting(state);

/** The lifecycle state to publish to the other masters, or null to leave it unchanged. */
export const publishedStateOf = (state: LifecycleState): Frame['lifecycle'] | null => {
  switch (state.stage) {
    case 'opening':
      return 'qualifying';
    case 'working':
      if (jobStopOf(state) !== null) return 'draining';
      return isLeaving(state) ? 'leaving' : 'running';
    case 'suspended':
      return 'suspended';
    case 'finishing':
      return 'stopping';
    case 'changing':
    case 'failing':
      return null;
  }
};

const NO_EFFECTS: readonly MasterEffect[] = [];
const PAUSED = { mayStart: false, mayPublish: false };
const withoutEffects = (state: LifecycleState): MasterStep => ({ state, effects: NO_EFFECTS });

const fail = (state: LifecycleState, cause: LifecycleCause): MasterStep => ({
  state: { ...state, ...PAUSED, stage: 'failing', suspension: null },
  effects: [{ kind: 'pause' }, { kind: 'fail', cause }],
});

const halt = (state: LifecycleState): MasterStep =>
  state.mayStart
    ? { state: { ...state, ...PAUSED }, effects: [{ kind: 'pause' }] }
    : withoutEffects(state);

const suspend = (
  state: LifecycleState,
  { cause, untilMs, expectsViewChange }: Extract<LifecycleEvent, { kind: 'proof-lost' }>,
): MasterStep => {
  const suspension = { cause, untilMs };
  // A further loss of the proof can extend the deadline, but the first cause is kept.
  if (state.stage === 'suspended')
    return untilMs > (state.suspension?.untilMs ?? 0)
      ? withoutEffects({ ...state, suspension: { ...(state.suspension ?? suspension), untilMs } })
      : withoutEffects(state);
  if (state.stage !== 'opening' && state.stage !== 'working')
    return withoutEffects(state.mayPublish ? { ...state, mayPublish: false } : state);
  if (!state.mayChange) return fail(state, cause);
  const isUnopened = state.stage === 'opening';
  // If a run's first view failed to open although all its members are alive, another view will not
  // help.
  const isRetryUseless = isUnopened && state.isFounded && !expectsViewChange;
  if (isRetryUseless) return fail(state, cause);
  return withoutEffects({ ...state, stage: 'suspended', mayPublish: false, suspension });
};

const stopEffects = (stopRequest: StopRequest): readonly MasterEffect[] => {
  if (stopRequest === 'none') return NO_EFFECTS;
  const isImmediate = stopRequest === 'now' || stopRequest === 'leave-now';
  return [{ kind: isImmediate ? 'kill' : 'drain' }];
};

const requestStop = (state: LifecycleState, stopRequest: StopRequest): MasterStep => {
  if (isExiting(state) || strengthOf(stopRequest) <= strengthOf(state.stopRequest))
    return withoutEffects(state);
  return { state: { ...state, stopRequest }, effects: stopEffects(stopRequest) };
};

export const stepMaster = (state: LifecycleState, event: LifecycleEvent): MasterStep => {
  switch (event.kind) {
    case 'proved':
      if (state.stage !== 'opening') return withoutEffects(state);
      return {
        state: {
          ...state,
          stage: 'working',
          hasWorked: true,
          mayStart: true,
          mayPublish: true,
        },
        // A stop request may have arrived before there was any work to stop.
        effects: [...stopEffects(state.stopRequest), { kind: 'work' }],
      };
    case 'proof-lost': {
      const step = suspend(state, event);
      return event.cause.code === 'E_EVICTED' && step.state.mayStart ? halt(step.state) : step;
    }
    case 'superseded':
      return withoutEffects(
        isExiting(state) ? state : { ...state, stage: 'changing', suspension: null },
      );
    case 'halted':
      return state.stage === 'working' ? withoutEffects(state) : halt(state);
    case 'entered':
      check(
        state.stage === 'changing',
        'a master must detect a membership change before applying it',
      );
      return withoutEffects({ ...state, stage: 'opening', isFounded: false });
    case 'stop-requested':
      return requestStop(state, event.stopRequest);
    case 'finished':
      return withoutEffects(
        isExiting(state) ? state : { ...state, ...PAUSED, stage: 'finishing', suspension: null },
      );
    case 'failed':
      return state.stage === 'failing' ? withoutEffects(state) : fail(state, event.cause);
    case 'time': {
      const { suspension } = state;
      const isLate = suspension !== null && event.nowMs >= suspension.untilMs;
      return isLate ? fail(state, suspension.cause) : withoutEffects(state);
    }
  }
};
