/**
 * Decides whether the first stop signal stops the whole job, or only causes this master to leave. A
 * signal to `run` stops the job, unless the job also has masters that this `run` did not start.
 */
import type { Settings } from '../../library/options/settings.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';

export interface StopScope {
  readonly drain: AbortSignal;
  readonly leave: AbortSignal;
  onEvent(event: MasterEvent): void;
}

export const stopScope = (
  { leaves, parent, master }: Pick<Settings, 'leaves' | 'parent' | 'master'>,
  request: AbortSignal,
): StopScope => {
  const [drain, leave] = [new AbortController(), new AbortController()];
  const ownMasters = parent === null ? 1 : (master.size ?? 1);
  let hasOthers = leaves;
  const pass = (): void => (hasOthers ? leave : drain).abort(request.reason);
  if (request.aborted) pass();
  else request.addEventListener('abort', pass, { once: true });
  return {
    drain: drain.signal,
    leave: leave.signal,
    onEvent: (event) => {
      if (event.kind === 'joined') hasOthers ||= event.size > ownMasters;
      if (event.kind === 'view') hasOthers ||= event.joined.length > 0;
    },
  };
};
