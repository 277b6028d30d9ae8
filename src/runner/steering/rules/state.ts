/** Computes the state that results from the log of requests, and which masters a stop applies to. */
import type { StoredRequest } from '../../../base/records/record-kinds.ts';

export type SteeringRequest = StoredRequest['request'];
export type SteeringRequestOf<K extends SteeringRequest['kind']> = Extract<
  SteeringRequest,
  { kind: K }
>;
export type RequestState = StoredRequest['state'];

/**
 * The state of an empty log. schemas/stored-request.json describes each field. `lastOnItems`,
 * `lastStop` and `lastStopNow` are the positions of the last item request, stop and `stop --now`,
 * or 0 if there was none.
 */
export const NO_REQUESTS: RequestState = {
  epoch: '',
  creator: '',
  view: 0,
  selection: 0,
  paused: false,
  lastOnItems: 0,
  needs: [],
  lastStop: 0,
  lastStopNow: 0,
  stoppedSubmission: '',
};

/** True for requests that change items in the ledger. The others change only the `RequestState`. */
export const isItemRequest = ({ kind }: SteeringRequest): boolean =>
  kind === 'cancel' || kind === 'add' || kind === 'retry';

/**
 * The state before a job's first log entry. Successive jobs in one directory share the log. The
 * fields that describe stop requests and file removal by `gc` (`removal`) are carried over from the
 * previous job, because they apply to the masters of any job in the directory.
 */
export const stateOfNewJob = (
  { lastStop, lastStopNow, stoppedSubmission, removal }: RequestState,
  job: Pick<RequestState, 'epoch' | 'paused'>,
): RequestState => ({
  ...NO_REQUESTS,
  ...job,
  lastStop,
  lastStopNow,
  stoppedSubmission,
  ...(removal === undefined ? {} : { removal }),
});

/**
 * Returns the state after `request` is stored at `position`. Besides the users' requests, the log
 * has `retire` entries, with which `gc` begins to retire the job, and `open` entries, which
 * flockstep appends for its own events, such as a new view.
 */
export const nextRequestState = (
  state: RequestState,
  request: SteeringRequest,
  position: number,
): RequestState => {
  switch (request.kind) {
    case 'stop': {
      const lastStopNow = request.now ? position : state.lastStopNow;
      return { ...state, paused: false, lastStop: position, lastStopNow };
    }
    case 'pause':
    case 'resume':
      return { ...state, paused: request.kind === 'pause' };
    case 'cancel':
      return { ...state, lastOnItems: position, ...(request.held && { hasHeldCancels: true }) };
    case 'add':
    case 'retry':
      return { ...state, lastOnItems: position };
    case 'retire':
      return { ...state, retired: true };
    case 'open': {
      const { retired: _, ...kept } = state;
      return kept;
    }
  }
};

export type OpenedView = Pick<RequestState, 'creator' | 'view' | 'selection' | 'needs'>;

/**
 * Returns the state after the root master opens the view `opened`, or null if a later view has
 * already been opened.
 */
export const stateOfView = (
  { retired: _, ...state }: RequestState,
  opened: OpenedView,
): RequestState | null => {
  // `creator` is the ID of the master that created the job. If the log names a different creator
  // than the view being opened, its state is left over from an earlier job that had the same epoch,
  // and that `gc` has retired. Start afresh in that case.
  if (state.creator !== '' && state.creator !== opened.creator)
    return { ...stateOfNewJob(state, { epoch: state.epoch, paused: false }), ...opened };
  return state.view > opened.view ? null : { ...state, ...opened };
};

export interface MasterStart {
  /** The last log position when the master started. */
  readonly position: number;
  /** The last log position when the master's first view opened; null until then. */
  readonly memberSince: number | null;
  /** The digest of the `flockstep submit` record whose batch job started the master. */
  readonly submission?: string | undefined;
}

export type Stop = 'leave' | 'drain' | 'now';

/**
 * Returns how a master must stop, or null if no stop applies. A stop applies if it was stored after
 * the master started, or after its batch job was submitted [P-249]. If it was stored before the
 * master became a member, only this master leaves, because the other members may belong to a later
 * run.
 */
export const stopFor = (
  { lastStop, lastStopNow, stoppedSubmission }: RequestState,
  { position, memberSince, submission }: MasterStart,
): Stop | null => {
  if (memberSince !== null && lastStop > memberSince)
    return lastStopNow > memberSince ? 'now' : 'drain';
  return lastStop > position || stoppedSubmission === submission ? 'leave' : null;
};
