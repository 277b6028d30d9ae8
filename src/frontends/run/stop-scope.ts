/**
 * Decides whether the first stop signal stops the whole job, or only causes this master to leave. A
 * signal to `run` stops the job, unless the job also has masters that this `run` did not start.
 */
import type { Settings } from '../../library/options/settings.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';

export interface StopScope {
  /** Aborted to stop the whole job. */
  readonly drain: AbortSignal;
  /** Aborted to make only this master leave, while the others continue. */
  readonly leave: AbortSignal;
  onEvent(event: MasterEvent): void;
}

/**
 * Routes `request`, which is aborted on the first stop signal, to either `drain` or `leave`. The
 * setting `leaves` forces the latter.
 */
export const createStopScope = (
  { leaves, parent, master }: Pick<Settings, 'leaves' | 'parent' | 'master'>,
  request: AbortSignal,
): StopScope => {
  const [drain, leave] = [new AbortController(), new AbortController()];
  const ownMasters = parent === null ? 1 : (master.size ?? 1);
  let leavesOnly = leaves;
  const forwardRequest = (): void => (leavesOnly ? leave : drain).abort(request.reason);
  if (request.aborted) forwardRequest();
  else request.addEventListener('abort', forwardRequest, { once: true });
  return {
    drain: drain.signal,
    leave: leave.signal,
    onEvent: (event) => {
      if (event.kind === 'joined') leavesOnly ||= event.size > ownMasters;
      if (event.kind === 'view') leavesOnly ||= event.joined.length > 0;
    },
  };
};
